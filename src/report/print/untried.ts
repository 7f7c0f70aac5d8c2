/** Names the failures about which a prediction says nothing. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { termFor } from "../../base/topology-terms.ts";
import { listText, nameText } from "../../base/words.ts";
import { storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { damagesOf, type FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { failureCount } from "../failure-groups.ts";

export interface Untried {
  /** Each is a phrase such as `a failed link`. */
  readonly failures: readonly { readonly kind: UntriedKind; readonly text: string }[];
  /** Sentences about the stores whose data was not damaged. */
  readonly damage: readonly string[];
  readonly hasDamage: boolean;
  readonly hasAttack: boolean;
  /** A sentence if only some of the nodes were lost. */
  readonly nodes: readonly string[];
}

export type UntriedKind =
  "node" | "centre" | "site" | "link" | "isolation" | "slow" | "storage" | "supplier" | "overlap" | "wayBack";

const REPLICAS_COPY_IT = "Replicas copy such damage, so the RPO does not apply to it.";

export function untriedOf(
  model: Model,
  { trialFacts, terms }: ScenarioResults,
  outcomes: readonly FailureOutcome[],
): Untried {
  const { centres, sites } = model.topology;
  const absent = outcomes.flatMap(({ failure, didNotOccur }) => (didNotOccur ? failure : []));
  const tried = (trialFacts.failures ?? []).filter(
    ({ name }) => outcomes.length > 0 && !absent.includes(name),
  );
  const damages = model.failures.filter(
    ({ name, damage }) => damage && tried.some((other) => other.name === name),
  );
  const classified = tried.flatMap(({ classified }) => classified ?? []);
  const lacks = (wanted: string): boolean =>
    classified.every(({ classes }) => !classes.some((one) => one === wanted));
  const places = (kind: "centre" | "site", all: readonly { readonly name: string }[]): string | false => {
    const names = all.flatMap(({ name }) => (classified.some((one) => one[kind] === name) ? [] : name));
    return (
      names.length > 0 && `the loss of ${termFor(kind, terms)} ${listText(names, 6).replace(" and ", " or ")}`
    );
  };
  const hits = (kind: string): boolean =>
    model.failures.some(({ targets }) => targets.some((one) => one.kind === kind));
  const untried: Record<UntriedKind, string | false> = {
    node: lacks("anyNode") && "the loss of a node",
    centre: places("centre", centres),
    site: places("site", sites),
    link: centres.length > 1 && lacks("anyLink") && "a failed link",
    isolation: centres.length > 1 && lacks("anyIsolation") && `an isolated ${termFor("centre", terms)}`,
    slow: tried.every(({ kind }) => kind !== "slow") && "slow nodes, disks or links",
    storage: !hits("storageClass") && "a fault of the storage system alone",
    supplier: !hits("external") && model.providerOutage === undefined && "an outage of a supplier",
    overlap:
      (model.failures.length < 2 || model.failures.every((one) => one.separateRuns || one.expected)) &&
      "two failures at once",
    wayBack:
      centres.length > 1 &&
      outcomes.every(({ timeline }) => !timeline?.wayBack) &&
      "the way back to normal operation after a disaster",
  };
  const partial = partialNodeLosses(model, outcomes);
  return {
    failures: Object.entries(untried).flatMap(([kind, text]) =>
      text ? { kind: kind as UntriedKind, text } : [],
    ),
    damage: damageSentences(model, damages),
    hasDamage: damages.length > 0,
    hasAttack: damages.some(({ damage }) => damage?.destroysBackups),
    nodes: partial ? [`The loss of each node in turn. The simulated losses stand for ${partial}.`] : [],
  };
}

/** For example `1 of the 6 nodes`. It is undefined if the lost nodes stand for all, or if none was lost. */
export function partialNodeLosses(
  { topology }: Model,
  outcomes: readonly FailureOutcome[],
): string | undefined {
  const lost = failureCount(outcomes.filter((outcome) => outcome.class === "anyNode"));
  const count = topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined).length;
  return lost > 0 && lost < count ? `${lost} of the ${count} nodes` : undefined;
}

/** Damage counts for each store by itself. A wrong DELETE does not show that the backups survive ransomware. */
function damageSentences(model: Model, simulated: readonly FailureModel[]): string[] {
  if (simulated.length === 0)
    return [`Corrupted, deleted or maliciously encrypted data. ${REPLICAS_COPY_IT}`];
  const stores = [
    ...storeRulesOf(model).map(({ name, isCache }) => ({ of: name, isCache })),
    ...(model.singleStores ?? []),
    ...(model.data ?? []).filter(({ source }) => source !== undefined),
  ].flatMap(({ of, isCache }) => (isCache ? [] : of));
  // A store is damaged with the storage system that has its volumes.
  const damagesTo = (store: string) =>
    [
      store,
      ...(model.storage ?? []).flatMap(({ of, workloads }) => (workloads.includes(store) ? of : [])),
    ].flatMap((of) => damagesOf(of, simulated));
  const namesOf = (some: readonly string[]): string => listText([...new Set(some)].map(nameText), 6);
  const undamaged = stores.filter((store) => damagesTo(store).length === 0);
  const unattacked = stores.filter(
    (store) =>
      !undamaged.includes(store) && damagesTo(store).every(({ destroysBackups }) => !destroysBackups),
  );
  return [
    undamaged.length > 0 &&
      `Corrupted, deleted or maliciously encrypted data in ${namesOf(undamaged)}. ${REPLICAS_COPY_IT}`,
    unattacked.length > 0 && `Ransomware that also destroys the backups of ${namesOf(unattacked)}.`,
  ].filter((text) => text !== false);
}
