/** Samples the placements that a scenario's clusters can have when a failure begins. */

import { range } from "d3-array";
import type { Micros } from "../../base/units/time.ts";
import type { Model, PolicyModel } from "../../cluster/model/model.ts";
import { simulatedUntil } from "../../cluster/simulate.ts";
import type { PlacementHistory, RepairedSite } from "../../outages/placement-kinds.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import { HARD_ORDERS } from "../orders.ts";
import { settleDescheduler } from "./descheduling.ts";
import { buildInOrder, canHave, HISTORIES } from "./histories.ts";
import type { PodLayout } from "./placer.ts";
import { type CountedPods, RACE_WINS } from "./races.ts";
import { Rehearsal } from "./rehearsal.ts";
import type { AssignedRoles } from "./roles.ts";
import {
  type DomainLoss,
  drainsWithLosses,
  LossProofs,
  type LossShortage,
  shortagesOf,
} from "./shortages.ts";
import { type ReplacedPod, type StartedCluster, startedClusters } from "./started-cluster.ts";

export interface ClusterPlacement {
  readonly layout: PodLayout;
  /** The nodes of the roles in each store or shard. */
  readonly roles: readonly {
    readonly of: string;
    readonly primary: string;
    readonly synchronous: readonly string[];
  }[];
  /** They are known only for a placement without a simulated start. */
  readonly shortages?: readonly LossShortage[];
  readonly updatedDaemonSets?: readonly string[];
}

export interface SampledPlacement {
  readonly history: PlacementHistory;
  readonly clusters: readonly ClusterPlacement[];
  /** Set after the history `siteLoss`. */
  readonly repair?: RepairedSite;
  /** Set if the placement is that of the scenario's first run with this seed. */
  readonly seed?: string;
  /** Set if a run on this placement has a seed of its own, which does not move the pods. */
  readonly runSeed?: string;
}

export interface SampleOptions {
  readonly model: Model;
  readonly policy: PolicyModel;
  readonly registry: ReadonlyMap<string, PluginFactory>;
  readonly atUs: Micros;
  readonly hasHistory: boolean;
  /** Set if the samples of new clusters have been taken already. Each history still begins with one. */
  readonly omitsNewClusters?: boolean;
  readonly countsPods: boolean;
  /** For each cluster. Without it, only a race for all pods of a workload is found. */
  readonly countedPods?: readonly CountedPods[];
  /**
   * Whether a sample needs its shortage after this loss, which takes a copy of the cluster. Without it, every loss is
   * rehearsed, even one that counting decides.
   */
  readonly needsShortage?: ((loss: DomainLoss, history: PlacementHistory) => boolean) | undefined;
}

/**
 * With 100 samples, a placement with a probability of 5 % is overlooked once in 170 times. An outage or a rollout has
 * fewer different outcomes than a start or an upgrade.
 */
const SAMPLE_COUNTS: ReadonlyMap<PlacementHistory, number> = new Map([
  ["new", 100],
  ["upgrade", 100],
  ["rollout", 20],
  ["scaleDown", 100],
  ["daemonUpdate", 50],
  ["nodeLoss", 20],
  ["centreLoss", 30],
  ["siteLoss", 20],
  ["several", 10],
]);

const SIMPLEST_FIRST = [...SAMPLE_COUNTS.keys()];

/** With more replicas than these, the numbers of samples shrink in proportion. */
const [REPLICAS_MAX, REPLICAS_WITH_HISTORY_MAX] = [1000, 300];
const SAMPLES_MIN = 3;

/** A simulated start costs about this many times as much as the scheduler alone. */
const START_COST = 10;

export function startedIn(
  { model, policy, atUs, registry }: Pick<SampleOptions, "model" | "policy" | "atUs" | "registry">,
  round: number,
  seed = model.seed,
): StartedCluster[] {
  return startedClusters(simulatedUntil({ ...model, seed, failures: [] }, policy, round, atUs, registry));
}

/** Returns the placement that the simulation itself has produced. */
export function actualPlacement(started: readonly StartedCluster[]): SampledPlacement {
  const clusters = started.map((one) =>
    placementOf(one, one.roles, ({ key }) => one.replicas.get(key)?.node),
  );
  return { history: "new", clusters };
}

/**
 * Returns the steps that each take a few samples. They are independent, so any thread can run any of them. Their random
 * numbers do not depend on the scenario's seed, so that the seed does not decide a verdict.
 */
export function samplingSteps(
  started: readonly StartedCluster[],
  options: SampleOptions,
): (() => SampledPlacement[])[] {
  const { model, policy, registry, hasHistory, omitsNewClusters, countsPods, countedPods, needsShortage } =
    options;
  const workloads = started.flatMap((one) => one.workloads);
  const size = workloads.reduce((sum, { replicas }) => sum + replicas.length, 0);
  if (size === 0) return [];
  const countOf = (history: PlacementHistory, cost = 1): number => {
    const fraction = Math.min(
      1,
      (history === "new" ? REPLICAS_MAX : REPLICAS_WITH_HISTORY_MAX) / (size * cost),
    );
    return Math.max(SAMPLES_MIN, Math.ceil(fraction * (SAMPLE_COUNTS.get(history) ?? 0)));
  };
  const drains = drainsWithLosses(model);
  const empty = started.map((one) => Rehearsal.of(one, { profiles: policy.profiles, registry }));
  const actual = empty.map(asSimulated);
  const proofs = actual.map(({ cluster }) => new LossProofs(cluster, drains));
  const after = (
    history: PlacementHistory,
    index: number,
    before: readonly Rehearsal[],
    event = HISTORIES[history],
  ) => {
    const rehearsals = before.map((one) => one.fork({ seed: `${history}/${index}` }));
    for (const one of rehearsals) {
      event(one, index);
      settleDescheduler(one);
    }
    if (rehearsals.some((one) => one.isStuck && (history !== "new" || one.started.scalesUp)))
      return undefined;
    const clusters = rehearsals.map((one, cluster) => ({
      ...placementOf(one.started, one.roles, (replica) => one.nodeOf(replica)),
      ...(one.updatedDaemonSets && { updatedDaemonSets: one.updatedDaemonSets }),
      shortages: shortagesOf(
        one,
        countsPods || one.updatedDaemonSets !== undefined,
        drains,
        (loss, nodes, hasStatefulSets) =>
          needsShortage === undefined ||
          (needsShortage(loss, history) && (hasStatefulSets || !proofs[cluster]?.survives(nodes))),
        countedPods?.[cluster],
      ),
    }));
    // The update has moved no pod, so anything else that the sample shows is true of a new cluster.
    if (
      history === "daemonUpdate" &&
      !clusters.some(({ shortages }) => shortages.some(({ daemons }) => daemons))
    )
      return undefined;
    const [repair] = rehearsals.flatMap((rehearsal) => rehearsal.repair ?? []);
    return { rehearsals, sample: { history, clusters, ...(repair && { repair }) } };
  };
  const histories = (hasHistory ? SIMPLEST_FIRST.slice(1) : []).filter((history) =>
    actual.some((rehearsal) => canHave(history, rehearsal)),
  );

  const isFixed = workloads.every(({ isPinned }) => isPinned);
  const isRehearsed = !isFixed && started.every((one) => isUpToScheduler(one, model, options.atUs));
  const starts = range(isFixed || isRehearsed ? 0 : countOf("new", START_COST)).map((index) => () => {
    const seed = `placement-${index}`;
    return [{ ...actualPlacement(startedIn(options, 0, seed)), seed }];
  });
  const rehearsed = range(countOf("new")).map((index) => () => {
    const due = histories.filter((history) => index < countOf(history));
    if (omitsNewClusters && due.length === 0) return [];
    const built = isRehearsed ? after("new", index, empty) : undefined;
    const later = due.flatMap((history) => after(history, index, built?.rehearsals ?? actual)?.sample ?? []);
    return built && !omitsNewClusters ? [built.sample, ...later] : later;
  });
  // A plan rejects the node counts on which these orders fail, so the challenge must be able to show that.
  const orders = isRehearsed && countsPods && proofs.some((one) => one.dependsOnOrder) ? HARD_ORDERS : [];
  const hard = orders.map((order, index) => () => {
    const built = after("new", countOf("new") + index, empty, (one) => buildInOrder(one, order));
    return built ? [built.sample] : [];
  });
  // A simulated start has no shortages, and pinned pods have no other sample, but their replacements can race all the same.
  const racing = () => {
    const sample = after("new", 0, actual, () => {})?.sample;
    return sample && hasRace(sample) ? range(RACE_WINS).map(() => sample) : [];
  };
  return omitsNewClusters ? rehearsed : [...starts, ...rehearsed, ...hard, ...(isRehearsed ? [] : [racing])];
}

export function simplestFirst(samples: readonly SampledPlacement[]): SampledPlacement[] {
  return samples.toSorted((a, b) => SIMPLEST_FIRST.indexOf(a.history) - SIMPLEST_FIRST.indexOf(b.history));
}

function hasRace({ clusters }: SampledPlacement): boolean {
  return clusters
    .flatMap(({ shortages = [] }) => shortages)
    .some(({ race, stopped }) => race !== undefined || stopped.some(({ isRace }) => isRace));
}

/** Nodes that join late and manual actions decide a placement too, and only a simulation has them. */
function isUpToScheduler(
  { model: { topology }, objects }: StartedCluster,
  { actors }: Model,
  atUs: Micros,
): boolean {
  const late = new Set(
    topology.nodes.flatMap(({ name, joinsAtUs }) => (joinsAtUs === undefined ? [] : name)),
  );
  return (
    !objects.some(({ kind, metadata }) => kind === "Node" && late.has(metadata.name)) &&
    // A sample has no failure, so it lacks the actors that come with one.
    !actors.some(
      ({ trigger, onlyWith }) =>
        !onlyWith && trigger.kind === "at" && trigger.timesUs.some((us) => us < atUs),
    )
  );
}

/** Returns a copy in which each replica is where the simulation has put it. */
export function asSimulated(empty: Rehearsal): Rehearsal {
  const rehearsal = empty.fork({ seed: "actual" });
  for (const { replicas } of empty.started.workloads)
    for (const replica of replicas) rehearsal.create(replica, undefined, replica.node);
  return rehearsal;
}

function placementOf(
  { workloads }: StartedCluster,
  roles: readonly AssignedRoles[],
  nodeOf: (replica: Pick<ReplacedPod, "key">) => string | undefined,
): ClusterPlacement {
  return {
    layout: workloads.flatMap(({ name, replicas }) =>
      replicas.flatMap((one) => {
        const node = nodeOf(one);
        return node === undefined ? [] : { pod: one.revisions[0].metadata.name, workload: name, node };
      }),
    ),
    roles: roles.flatMap(({ group, primary, synchronous }) => {
      const node = nodeOf(primary);
      const standbys = synchronous.flatMap((one) => nodeOf(one) ?? []);
      return node === undefined ? [] : { of: group.application.name, primary: node, synchronous: standbys };
    }),
  };
}
