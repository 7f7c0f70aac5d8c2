/** The record that the recovery tracker (recovery.ts) keeps for each occurrence of a failure. */
import type { FailureTrait } from "../../base/failures/failure-kind.ts";
import { hasTrait, targetsAtRisk } from "../../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { StageName } from "../../base/metrics/replication.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { controlCentresOf, nodesOf } from "../failures/failure-targets.ts";
import type { FailureModel } from "../model/failures.ts";
import type { Model } from "../model/model.ts";
import { clusterAt } from "../network/rules/locations.ts";
import type { PodRecord } from "../store/records.ts";
import { lostClustersOf } from "./lost-clusters.ts";
import type { WorkloadLoss } from "./workload-loss.ts";

/**
 * Effects are attributed to a failure until the node monitor grace period plus this time has passed since its
 * repair.
 */
export const SETTLE_US = MINUTE;

/** For each component, the stage of the recovery that is reached when it elects a new leader. */
export const LEADER_STAGES = {
  etcd: "etcdLeader",
  "kube-controller-manager": "kcmLeader",
  "kube-scheduler": "schedulerLeader",
} as const satisfies Record<string, StageName>;

/** One occurrence of one failure. */
export interface Occurrence {
  readonly failure: number;
  readonly occurrence: number;
  readonly targets: readonly FailureTarget[];
  readonly atUs: Micros;
  endedUs: Micros | null;
  readonly repairDueUs: Micros | undefined;
  readonly affectedNodes: ReadonlySet<number>;
  /**
   * For each component whose leader the fault affected, the time at which a new leader was elected, in µs
   * after the fault.
   */
  readonly leaders: Partial<Record<StageName, Micros>>;
  /**
   * The times at which the control plane resumed after an outage of any cause, in µs after the fault. They
   * matter because a new controller manager restarts the grace period of every node.
   */
  readonly resumptionsUs: Micros[];
  /** For each component, the clusters in which its leader was in an affected centre, and may therefore have been lost. */
  readonly lostLeaders: Map<StageName, readonly number[]>;
  /** The clusters that the fault leaves alone while it affects another. What happens in them is no part of its repair. */
  readonly otherClusters: readonly number[];
  /** The clusters that lose all their pods, while another remains. */
  readonly lostClusters: readonly number[];
  /**
   * Whether so much time has passed since the repair that new effects are no longer attributed to this
   * failure.
   */
  settled: boolean;
  readonly workloads: Map<string, WorkloadLoss>;
  /** For each affected node, the entries of `workloads` that had pods on it. */
  readonly byNode: Map<number, Set<WorkloadLoss>>;
  /** For each service, the entries of `workloads` whose lost or new pods back it. */
  readonly byService: Map<number, Set<WorkloadLoss>>;
}

/** The location of each component's current leader in each cluster. */
export type LeaderCentres = Partial<Record<StageName, readonly number[]>>;

export type Injection = Pick<Occurrence, "failure" | "occurrence" | "targets" | "repairDueUs">;

/** Returns a record without any lost pods yet. */
export function createOccurrence(
  model: Model,
  { failure, occurrence, targets, repairDueUs }: Injection,
  now: Micros,
  leaderCentres: LeaderCentres,
): Occurrence {
  const { kind } = model.failures[failure] as FailureModel;
  const lost = targetsAtRisk(kind, targets);
  const affectedCentres = new Set(lost.flatMap((target) => controlCentresOf(model, target)));
  const affectedNodes = new Set(lost.flatMap((target) => nodesOf(model.topology, target)));
  const lostLeaders = Object.values(LEADER_STAGES).map((stage): [StageName, number[]] => [
    stage,
    leaderCentres[stage]?.flatMap((centre, cluster) => (affectedCentres.has(centre) ? cluster : [])) ?? [],
  ]);
  return {
    failure,
    occurrence,
    targets,
    atUs: now,
    endedUs: null,
    repairDueUs,
    affectedNodes,
    leaders: {},
    resumptionsUs: [],
    lostLeaders: new Map(lostLeaders),
    otherClusters: unaffectedClusters(model, affectedCentres, affectedNodes),
    lostClusters: hasTrait(kind, "disruptsPods")
      ? lostClustersOf(model, (node) => affectedNodes.has(node))
      : [],
    settled: false,
    workloads: new Map(),
    byNode: new Map(),
    byService: new Map(),
  };
}

function unaffectedClusters(
  model: Model,
  locations: ReadonlySet<number>,
  nodes: ReadonlySet<number>,
): number[] {
  if (model.clusters === undefined || locations.size + nodes.size === 0) return [];
  const centres = model.topology.nodes.flatMap(({ id, centre }) => (nodes.has(id) ? centre : []));
  const affected = new Set([...locations, ...centres].map((location) => clusterAt(model, location)));
  return [...model.clusters.keys()].filter((cluster) => !affected.has(cluster));
}

export function hasTraitOf({ failures }: Model, { failure }: Occurrence, trait: FailureTrait): boolean {
  return hasTrait((failures[failure] as FailureModel).kind, trait);
}

export function indexByService(
  byService: Map<number, Set<WorkloadLoss>>,
  pod: PodRecord,
  loss: WorkloadLoss,
): void {
  for (const service of pod.services) {
    const losses = byService.get(service);
    if (losses === undefined) byService.set(service, new Set([loss]));
    else losses.add(loss);
  }
}

/**
 * Whether tracking can end, because no new effects are attributed to the occurrence and all its lost pods are
 * back or replaced.
 */
export function isClosed({ settled, workloads }: Occurrence): boolean {
  if (!settled) return false;
  for (const loss of workloads.values()) if (!loss.isRecovered) return false;
  return true;
}

/** Returns the time of the repair, in µs after the fault. */
export function repairedAfter({ atUs, endedUs }: Occurrence): Micros | undefined {
  return endedUs === null ? undefined : endedUs - atUs;
}

/** A Ready pod that was bound after the failure runs on a new instance, which has the name of a terminated one. */
export function hasTaken({ affectedNodes, atUs }: Occurrence, { node, boundUs }: PodRecord): boolean {
  return affectedNodes.has(node) && boundUs <= atUs;
}
