/** Lists what a plan for several pools assumes. */

import { counted } from "../base/text-table.js";
import { groupedBy } from "../base/units/lists.js";
import { listText } from "../base/words.js";
import { hasKueue } from "../kube/api/kueue.js";
import { workloadsWithAdditions } from "../kube/rules/snapshot/pod-additions.js";
import { storageAssumptions } from "../kube/rules/storage-assumptions.js";
import { podSpecOf } from "../kube/rules/workload-kinds.js";
import { centreOfPool } from "../placement/pools/counts.js";
import type { PlanCluster } from "../placement/pools/plan-cluster.js";
import { strictestDrivers } from "../placement/pools/volume-limits.js";
import { clusterAssumptions } from "./cluster-assumptions.js";
import { peakAssumptions } from "./peak-traffic.js";
import { fixedPricesOf, type PlanPool } from "./pools.js";
import type { CountSearchResult } from "./search/search.js";
import type { PlanSetup } from "./setup.js";
import type { Proof } from "./verifier.js";

export function assumptionsOf(
  setup: PlanSetup,
  { counts }: CountSearchResult,
  proofs: readonly Proof[],
): string[] {
  const { pools, task, sizing, opened, cluster } = setup;
  const sized = pools.filter(({ isControlPlane, max }) => isControlPlane !== true && max > 0);
  const unpriced = [
    ...new Set(sized.filter(({ priced }) => priced === "none").map(({ type, group }) => type ?? group)),
  ];
  const inZone = (zone: string | undefined): number =>
    pools.reduce((sum, { name }) => sum + (centreOfPool(name) === zone ? (counts?.[name] ?? 0) : 0), 0);
  const isKept = task.keepsZones === true && pools.some(({ name }) => inZone(centreOfPool(name)) === 1);
  const isEqual = sized.every(({ priced }) => priced === "none");
  const { fixedPrices } = fixedPricesOf(setup.model);
  const costs = sized.every(({ priced }) => priced === "hourly") ? "costs other than the total" : "costs";
  const hasPriceFile = (opened.options.prices ?? opened.parsed.scenario.spec.topology?.prices) !== undefined;
  const { utilisation } = task;
  const isMonthly = (opened.options.months ?? opened.options.forecast) !== undefined;
  const { spec } = opened.parsed.scenario;
  return [
    ...setup.priceDoubts,
    ...(isEqual && hasPriceFile && unpriced.length > 0
      ? [`every node costs the same, because the price file has no price for ${unpriced.join(", ")}`]
      : []),
    ...(isEqual && !hasPriceFile && unpriced.length > 1
      ? ["every node costs the same (set each pool's price, or use --prices)"]
      : []),
    ...(!isEqual && unpriced.length > 0
      ? [`a price of 1 for ${unpriced.join(", ")}, for which none is given`]
      : []),
    ...(setup.currency === "" && sized.some(({ priced }) => priced === "hourly")
      ? ["costs are in the currency of the prices, which is not named (--currency)"]
      : []),
    ...controlPlaneAssumptions(setup),
    ...(fixedPrices?.controlPlane
      ? [`${costs} leave out controlPlane.price, which is the same for any number of nodes`]
      : []),
    ...(fixedPrices?.external
      ? [`${costs} leave out the prices in spec.external, which are the same for any number of nodes`]
      : []),
    ...(isKept ? ["no zone is left without nodes (spec.plan.pools)"] : []),
    ...(utilisation === undefined
      ? []
      : [
          `requests stay within ${Number((utilisation * 100).toFixed(1))}% of allocatable, also after a loss (--utilisation)`,
        ]),
    ...([spec, ...(spec.clusters ?? [])].some(({ autoscaling }) => autoscaling?.nodes !== undefined)
      ? [`the node autoscaler adds no nodes${isMonthly ? " during a failure" : ""}`]
      : []),
    ...(opened.options.hpaMax && !isMonthly && !opened.options.load && setup.model.load?.costs.size
      ? ["the traffic is today's (--load raises it)"]
      : []),
    ...clusterAssumptions(setup, proofs),
    ...(cluster.survive.length > 0 ? peakAssumptions(sizing.applyTo(setup.model)) : []),
    ...new Set(cluster.parts.flatMap(kueueAssumptions)),
    ...podAssumptions(setup),
    ...setup.assumedDisks,
    ...sizing.assumptions,
  ];
}

export function decidingAssumptionsOf({ opened }: PlanSetup): { decidingAssumptions?: string[] } {
  const { assumptions = [] } = opened.parsed.scenario.spec;
  const deciding = assumptions.filter(({ field, decidesResult }) => field === "plan" && decidesResult);
  return deciding.length === 0 ? {} : { decidingAssumptions: deciding.map(({ text }) => text) };
}

function podAssumptions({ cluster: { objects, survive }, opened }: PlanSetup): string[] {
  const extended = workloadsWithAdditions(objects);
  const stateful = objects.flatMap(({ kind, metadata }) =>
    kind === "StatefulSet" ? `${metadata.namespace}/${metadata.name}` : [],
  );
  const hasClaims = objects.some((object) =>
    podSpecOf(object)?.volumes.some((one) => one.claimName ?? one.ephemeral ?? one.volumeClaimTemplate),
  );
  const limits = strictestDrivers(objects).flatMap(({ name, volumesMax }) =>
    volumesMax === undefined ? [] : `${volumesMax} volumes of ${name}`,
  );
  const volumes =
    limits.length > 0
      ? `a node of any type attaches ${listText(limits)}`
      : "a node attaches any number of volumes (add the CSINode objects)";
  return [
    ...(opened.parsed.scenario.spec.assumptions ?? []).flatMap(({ field, text }) =>
      field === "plan" ? text : [],
    ),
    ...(extended.length === 0
      ? []
      : [
          `new pods of ${listText(extended)} are like the largest in the snapshot, with what admission added`,
        ]),
    ...(stateful.length === 0 || survive.length === 0
      ? []
      : [`pods of ${listText(stateful)} wait for a failed node, so they get no capacity on another`]),
    ...(hasClaims ? [volumes] : []),
    ...storageAssumptions(objects),
  ];
}

/** A managed control plane never fails in the simulation, so the plan says if a loss would stop the real one. */
function controlPlaneAssumptions({ pools, opened, cluster: { survive } }: PlanSetup): string[] {
  const servers = pools.filter(({ isControlPlane }) => isControlPlane);
  if (servers.length === 0) return [];
  const kept = "the control-plane nodes stay as they are";
  if (opened.parsed.scenario.spec.controlPlane?.managed !== true) return [kept];
  const countOf = (some: readonly PlanPool[]): number => some.reduce((sum, { min }) => sum + min, 0);
  const total = countOf(servers);
  const zones = survive.includes("anyCentre")
    ? [...groupedBy(servers, ({ name }) => centreOfPool(name))]
    : [];
  const losses = [
    ...zones.map(([zone, inZone]) => ({ what: zone, count: countOf(inZone) })),
    ...(survive.length > 0 ? [{ what: "one node", count: 1 }] : []),
  ];
  const fatal = losses.find(({ count }) => 2 * count >= total);
  if (fatal === undefined) return [kept];
  return [
    kept,
    `the control plane stays available, although losing ${fatal.what} stops ${fatal.count} of its ${counted(total, "node")} (without an etcd quorum, no lost pod is replaced)`,
  ];
}

/** A Job that Kueue does not admit has no pods, so the plan has no capacity for it. */
function kueueAssumptions(cluster: PlanCluster): string[] {
  if (!hasKueue(cluster.objects)) return [];
  const [first, ...others] = cluster.expand({}).queued.filter(({ outcome }) => outcome === "waiting");
  const rule = "only the Jobs that Kueue admits under the current quotas need nodes";
  if (first === undefined) return [rule];
  const verb = others.length === 0 ? "is" : `and ${others.length} more are`;
  return [`${rule} (${first.namespace}/${first.name} ${verb} not admitted)`];
}
