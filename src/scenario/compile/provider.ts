/** What `spec.provider` adds to a scenario: spare nodes for upgrades, the settings of its pools, and its timers as assumptions. */

import { listText } from "../../base/words.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { ActorModel } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { repairAssumptions, upgradeAssumptions } from "../../kube/providers/assumptions.ts";
import { poolFinder, takesSettings } from "../../kube/providers/pools.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { addAssumption } from "../assumptions.ts";
import { durationUs } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";

export function compileProviderOutage({
  providerOutage: outage,
}: ScenarioSpec): Pick<Model, "providerOutage"> {
  if (outage === undefined) return {};
  const { launches = "refused" } = outage;
  return {
    providerOutage: { launches, forUs: durationUs(outage.for), isInOwnSite: outage.in === "sameSite" },
  };
}

export function compileProvider({
  provider,
  nodeUpgrades,
}: ScenarioSpec): Pick<Model, "provider" | "nodeUpgrades"> {
  const settings = nodeUpgrades?.map(({ pool, drainsAtOnce: atOnce, drainTimeout }) => ({
    pool,
    drainsAtOnce:
      typeof atOnce === "string"
        ? { percent: Number.parseInt(atOnce, 10) }
        : atOnce
          ? { absolute: atOnce }
          : undefined,
    drainTimeoutUs: drainTimeout === undefined ? undefined : durationUs(drainTimeout),
  }));
  return { ...(provider && { provider }), ...(settings && { nodeUpgrades: settings }) };
}

/** `place` is the location of `spec`. */
export function checkProvider(model: Model, place: Place, problems: Problems): void {
  const { failures, actors } = model;
  warnOfUnusedSettings(model, place, problems);
  const losesNode = failures.some(
    ({ kind, targets }) =>
      kind === "power" && targets.some((one) => one.kind === "node" || one.kind === "nodeOf"),
  );
  const upgrades = ({ steps }: ActorModel) =>
    steps.some((step) => step.kind === "upgrade" && step.byProvider);
  const texts = clustersWithProvider(model).flatMap((own) => [
    ...(losesNode ? repairAssumptions(own, own.topology.nodes) : []),
    ...(actors.some(upgrades) ? upgradeAssumptions(own, own.topology.nodes) : []),
  ]);
  for (const text of new Set(texts)) addAssumption(place, ["provider"], text, problems);
}

function clustersWithProvider(model: Model): Model[] {
  return clustersOf(model).flatMap((one) => (one.model.provider === undefined ? [] : one.model));
}

/** This is no error, because the trial of one workload may have only some of a cluster's pools. */
function warnOfUnusedSettings(model: Model, place: Place, problems: Problems): void {
  const nodeUpgrades = clustersOf(model)[0]?.model.nodeUpgrades;
  if (nodeUpgrades === undefined) return;
  const pools = clustersWithProvider(model).flatMap((own) => {
    const poolOf = poolFinder(own);
    return own.topology.nodes.map(({ labels }) => poolOf(labels));
  });
  const names = new Set(pools.filter(({ provider }) => takesSettings(provider)).map(({ name }) => name));
  for (const [index, { pool }] of nodeUpgrades.entries()) {
    if (pool === undefined ? names.size > 0 : names.has(pool)) continue;
    const known = listText([...names].filter((name) => name !== ""));
    const reason =
      names.size === 0
        ? "no node has the provider eks, gke or aks"
        : `no node is in the pool ${pool}${known && ` (expected one of ${known})`}`;
    const message = `an entry of nodeUpgrades has no effect: ${reason}`;
    addProblem(place, ["nodeUpgrades", index], { message, warning: "unsimulatedField" }, problems);
  }
}

/** Whether an upgrade may add nodes, for which the topology then needs spares. */
export function hasSurgeUpgrade({ provider, actors = [] }: ScenarioSpec): boolean {
  return actors.some((actor) =>
    actor.do.some(
      ({ upgrade }) => upgrade && (upgrade.maxSurge ?? (provider && upgrade.concurrency === undefined)),
    ),
  );
}
