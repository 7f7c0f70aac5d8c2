/**
 * Lists the designs to try. The list depends on which stores the objectives name, but never on their bounds, so a
 * stricter objective chooses among the same designs as a looser one.
 */

import { boundedBy } from "../../base/objective-subjects.ts";
import { canPerform } from "../../cluster/applications/rules/recovery-steps.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { hasOneCluster, inTurn, primaryCluster, recoversHome } from "../../scenario/designs/arrangement.ts";
import { effectiveReplication, replicationOf } from "../../scenario/designs/replication.ts";
import { type DesignStore, replicasIn, type StoreChoice, spreadOver } from "../../scenario/designs/stores.ts";
import { guaranteeingChoice } from "../../scenario/designs/synchronous.ts";
import { REQUEST_TIME_METRICS, WRITE_TIME_METRICS } from "../../scenario/objectives.ts";
import { LAYOUTS, type Layout, REPLICATIONS } from "../../scenario/schema/layouts.ts";
import type { DesignBasis } from "./basis.ts";
import { type Design, TODAY } from "./design.ts";
import type { Goal } from "./goal.ts";
import { liftedRules } from "./lifted-rules.ts";

/** Why a layout has no design. */
export type LayoutOmission =
  | {
      readonly layout: Layout;
      readonly cause: "excluded" | "centres" | "managed" | "noRecovery" | "noTimes" | "choices";
    }
  | { readonly layout: Layout; readonly cause: "noBackup" | "noRestore"; readonly of: string };

const DESIGNS_MAX = 2_000;
/** The members of an etcd that keeps its quorum through the loss of one machine, and of two. */
const [SMALL_ETCD, LARGE_ETCD] = [3, 5];

/** Today's design comes first, and the others follow from the simplest. */
export function candidatesOf(
  basis: DesignBasis,
  goal: Goal,
): { designs: Design[]; omitted: LayoutOmission[] } {
  const [designs, omitted] = [[TODAY], [] as LayoutOmission[]];
  for (const layout of LAYOUTS) {
    const omission = omissionOf(layout, basis, goal);
    const own = omission === undefined ? designsOf(layout, basis, goal) : [];
    if (own.length === 0) omitted.push(omission ?? { layout, cause: "choices" });
    designs.push(...own);
    checkCount(designs.length, basis);
  }
  return { designs, omitted };
}

function omissionOf(layout: Layout, basis: DesignBasis, goal: Goal): LayoutOmission | undefined {
  const { choices, home, remote, stores, times, model } = basis;
  if (choices.only?.includes(layout) === false || choices.exclude?.includes(layout))
    return { layout, cause: "excluded" };
  if (layout === "homeOnly") return undefined;
  // With one centre at home and one elsewhere, a hot standby is a cluster in each centre.
  if (layout === "clusterPerCentre")
    return home.length === 1 && remote.length === 1 ? { layout, cause: "centres" } : undefined;
  if (remote.length === 0 || (layout === "witness" && home.length < 2)) return { layout, cause: "centres" };
  if (layout === "witness") return basis.hasEtcd ? undefined : { layout, cause: "managed" };
  // A provider's control plane lives in one region, although the simulation lets it survive everything.
  if (layout === "stretched")
    return (model.clusters?.[0]?.model ?? model).controlPlane.isManaged
      ? { layout, cause: "managed" }
      : undefined;
  if (
    !recoversHome(basis, goal) &&
    !goal.recovered.includes("anyCluster") &&
    layout !== "warmStandby" &&
    layout !== "hotStandby"
  )
    return { layout, cause: "noRecovery" };
  if (layout !== "hotStandby" && times.decide === undefined) return { layout, cause: "noTimes" };
  const restored = layout === "backups" ? stores.filter(({ application }) => !application.isCache) : [];
  const lost = restored.find(({ application }) => !canPerform(application, "restoreData"));
  if (lost !== undefined) return { layout, cause: "noRestore", of: lost.of };
  const unsaved = restored.find(({ backupIn }) => !backupIn.some((one) => remote.includes(one)));
  return unsaved && { layout, cause: "noBackup", of: unsaved.of };
}

function designsOf(layout: Layout, basis: DesignBasis, goal: Goal): Design[] {
  const canAdd =
    basis.times.decide !== undefined &&
    basis.times.addNodes !== undefined &&
    recoversHome(basis, goal) &&
    ["backups", "stretched", "coldStandby", "warmStandby"].includes(layout);
  const stores = storeChoices(layout, basis, goal);
  return (canAdd ? [false, true] : [false]).flatMap((addsNodes) =>
    etcdChoices(layout, basis, goal)
      .flatMap((etcd) => stores.map((own) => ({ layout, etcd, stores: own, addsNodes })))
      .map((design) => ({ design, changes: storeChangeCount(design, basis) }))
      .sort((a, b) => a.changes - b.changes)
      .map(({ design }) => design),
  );
}

/**
 * Among equal prices the earlier design wins, so those that change the stores least come first. Writes that wait for a
 * remote centre count as a change too. Otherwise a design would win that saves a replica at their expense.
 */
function storeChangeCount(design: Design, basis: DesignBasis): number {
  return design.stores.flatMap((choice) => {
    const { forbidden, sharesDomain } = liftedRules(choice, design, basis);
    return [
      forbidden.length > 0,
      sharesDomain,
      choice.replicas !== choice.store.replicas,
      choice.replication !== "asToday",
      replicationOf(choice, design, basis).confirmations >= replicasIn(choice, basis.home)[0],
    ].filter(Boolean);
  }).length;
}

function etcdChoices(layout: Layout, basis: DesignBasis, goal: Goal): (Counts | undefined)[] {
  const { choices, hasEtcd, home, remote } = basis;
  if (!hasEtcd || layout === "clusterPerCentre") return [undefined];
  const reachesOut = layout === "witness" || layout === "stretched";
  const isOutside = (members: Counts): boolean => remote.some((centre) => (members[centre] ?? 0) > 0);
  const fixed = choices.etcd?.filter((one) => layout === "stretched" || isOutside(one) === reachesOut);
  if (fixed !== undefined && (fixed.length > 0 || hasOneCluster({ layout }))) return fixed;
  const inHome = inTurn(SMALL_ETCD, home);
  if (layout === "homeOnly")
    return distinct([inHome, inTurn(SMALL_ETCD, home.length === 2 ? home.toReversed() : home)]);
  if (!reachesOut) return [inHome];
  const spread = [
    inTurn(SMALL_ETCD, [...home.slice(0, 2), ...remote]),
    inTurn(LARGE_ETCD, quorumCentres(basis)),
  ];
  if (layout !== "stretched") return distinct(spread);
  // With its majority outside, etcd needs no runbook when the home site is lost.
  const outside = recoversHome(basis, goal)
    ? [inTurn(SMALL_ETCD, [...remote.slice(0, 2), ...home.slice(0, 1)])]
    : [];
  return distinct([...spread, inHome, ...outside]);
}

/** The home site and one more centre, or as many more as make three. */
function quorumCentres({ home, remote }: DesignBasis): string[] {
  return [...home, ...remote].slice(0, Math.max(3, home.length + 1));
}

/** Stores that have the same objectives get the same kind of choice. Otherwise each store would multiply the designs. */
function storeChoices(layout: Layout, basis: DesignBasis, { objectives }: Goal): StoreChoice[][] {
  const objectivesOn = ({ of, application }: DesignStore): number[] =>
    objectives.flatMap((objective, index) => {
      const isOnData =
        DATA_METRICS.includes(objective.metric) && (!application.isCache || objective.of === of);
      return (isOnData || WRITE_TIME_METRICS.includes(objective.metric)) && boundedBy(objective)(of)
        ? index
        : [];
    });
  const groups = Map.groupBy(basis.stores, (store) => (store.fixed ? store.of : objectivesOn(store).join()));
  let combinations: StoreChoice[][] = [[]];
  for (const group of groups.values()) {
    // Fewer synchronous replicas can be what an objective on the time of requests needs.
    const delaysRequests =
      objectives.some(({ metric }) => REQUEST_TIME_METRICS.includes(metric)) &&
      group.some(({ application }) => application.replication.confirmations !== 0);
    const options = group.map((store) =>
      optionsOf(store, delaysRequests || objectivesOn(store).length > 0, layout, basis),
    );
    const together = (options[0] ?? []).map((_, index) => options.flatMap((own) => own[index] ?? []));
    const unique = [...new Map(together.map((one) => [choicesKey(one), one])).values()];
    checkCount(combinations.length * unique.length, basis);
    combinations = combinations.flatMap((before) => unique.map((own) => [...before, ...own]));
  }
  const order = (one: StoreChoice): number => basis.stores.indexOf(one.store);
  return combinations
    .filter((one) => !savesNoCentre(one, basis))
    .map((one) => one.toSorted((a, b) => order(a) - order(b)));
}

function choicesKey(choices: readonly StoreChoice[]): string {
  return JSON.stringify(
    choices.map(({ centres, replicas, replication }) => [centres, replicas, replication]),
  );
}

/** All stores of a group get equally long lists, so a choice that means nothing for one of them repeats another. */
function optionsOf(
  store: DesignStore,
  hasObjective: boolean,
  layout: Layout,
  basis: DesignBasis,
): StoreChoice[] {
  const replications = store.fixed?.replication ?? (hasObjective ? REPLICATIONS : (["asToday"] as const));
  const options = placementsOf(store, layout, basis).flatMap((placement) =>
    replications.flatMap((wanted): StoreChoice | [] => {
      const choice = { store, ...placement, replication: wanted };
      const replication = effectiveReplication(choice, layout, basis);
      if (store.fixed?.replication === undefined) return { ...choice, replication: replication ?? "asToday" };
      return replication === undefined ? [] : { ...choice, replication };
    }),
  );
  // A standby is also tried as `init --sites` writes it, which can take one more replica.
  const isStandby = layout === "coldStandby" || layout === "warmStandby" || layout === "hotStandby";
  return isStandby && hasObjective && !store.fixed
    ? [...options, guaranteeingChoice(store, layout, basis)]
    : options;
}

function placementsOf(
  store: DesignStore,
  layout: Layout,
  basis: DesignBasis,
): Pick<StoreChoice, "centres" | "replicas">[] {
  const usable = primaryCluster({ layout }, basis);
  const home = usable.filter((centre) => basis.home.includes(centre));
  const over = (centres: readonly string[], least = 1) => {
    if (!store.isPlaced) return { centres: undefined, replicas: store.replicas };
    const needed = Math.max(least, centres.length);
    // One more voter costs a node and adds no tolerance.
    const raised = store.votes && needed % 2 === 0 ? needed + 1 : needed;
    return { centres, replicas: needed > store.replicas ? raised : store.replicas };
  };
  const fixed = store.fixed?.centres?.filter((set) => set.every((centre) => usable.includes(centre)));
  if (fixed !== undefined && (fixed.length > 0 || hasOneCluster({ layout })))
    return fixed.map((set) => over([...new Set(set)]));
  const atHome = [spreadOver(store, home), over(home, 2)];
  if (layout !== "stretched") return atHome;
  const fewest = [...home.slice(0, Math.max(1, store.replicas - 1)), ...basis.remote.slice(0, 1)];
  return [over(quorumCentres(basis)), over(fewest), over(pairOf(basis)), ...atHome];
}

/** The centre at home with the cheapest nodes, and the nearest one outside. */
function pairOf({ home, remote, pools, prices }: DesignBasis): string[] {
  const priceIn = (centre: string): number =>
    pools.reduce((sum, { zone, name }) => sum + (zone === centre ? (prices[name] ?? 0) : 0), 0);
  return [...home.toSorted((a, b) => priceIn(a) - priceIn(b)).slice(0, 1), ...remote.slice(0, 1)];
}

/** Moving one store out of a centre saves nodes only if the other stores leave that centre too. */
function savesNoCentre(choices: readonly StoreChoice[], basis: DesignBasis): boolean {
  const pair = pairOf(basis);
  const isInPair = ({ store, centres }: StoreChoice): boolean =>
    !store.fixed?.centres && store.replicas > pair.length && centres?.join() === pair.join();
  return (
    basis.remote.length > 0 &&
    choices.some(isInPair) &&
    choices.some(({ centres = [] }) => centres.some((centre) => !pair.includes(centre)))
  );
}

function distinct(choices: readonly Counts[]): Counts[] {
  const keyOf = (one: Counts): string => Object.entries(one).sort().join();
  return [...new Map(choices.map((one) => [keyOf(one), one])).values()];
}

function checkCount(count: number, { opened }: DesignBasis): void {
  if (count <= DESIGNS_MAX) return;
  throw new BadInput([
    `${opened.file}: for --layouts, expected at most ${DESIGNS_MAX} designs, got ${count} or more; fix some choices in spec.plan.layouts, or give several stores one objective with *`,
  ]);
}
