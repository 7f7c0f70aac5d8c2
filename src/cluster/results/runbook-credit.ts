/**
 * Decides whether a step of a runbook helped to end an outage.
 *
 * The cluster does not record why its state changed, and a step that happens during an outage need not have anything
 * to do with it. A step therefore counts only if the Service was waiting for the kind of thing that the step provides,
 * and that thing followed it at once.
 */
import type { CauseRow } from "../../base/metrics/causes.js";
import { type ConditionRow, isOfClusterRole } from "../../base/metrics/conditions.js";
import type { UserStage } from "../../base/metrics/recovery-breakdown.js";
import type { PodRow } from "../../base/metrics/replication.js";
import { interventionOf, type RunbookStep } from "../../base/metrics/runbooks.js";
import { qualifiedName } from "../../base/metrics/subject.js";
import { type Micros, SECOND } from "../../base/units/time.js";

/** What is known about an outage that ended. */
export interface OutageEvidence {
  /** The stages by which the cluster recovered. */
  readonly stages: readonly UserStage[];
  /** The causes of the requests that failed. */
  readonly causes: readonly CauseRow[];
  /** The conditions of etcd, and of the workloads that the requests need. */
  readonly conditions: readonly ConditionRow[];
  /** The pods of those workloads that became Ready during the outage. */
  readonly pods: readonly PodRow[];
}

/** A change reaches the proxies within this time. */
const PROPAGATION_US = 5 * SECOND;
/** An eviction can have to wait for the election of a controller manager, and for its first pass over the nodes. */
const EVICTION_US = 30 * SECOND;
/** The slowest reaction of a controller: the pod garbage collector waits 40s for a deleted node, and runs every 20s. */
export const REACTION_US = 90 * SECOND;

type Step = RunbookStep & { readonly actedUs: Micros };
type InCluster = { readonly cluster?: string | undefined };
type Test = (step: Step, outage: OutageEvidence) => boolean;

/** The other kinds of step, such as `wait`, `backup` and `fence`, end no outage. */
const TESTS: Readonly<Record<string, readonly Test[]>> = {
  forceNewCluster: [restoredEtcd],
  restore: [restoredEtcd],
  addMember: [restoredEtcd],
  promote: [restoredEtcd],
  removeMember: [restoredEtcd],
  deleteKeys: [freedSpace],
  compact: [freedSpace],
  defragment: [freedSpace],
  disarm: [restoredEtcd],
  promoteReplica: [restoredStore],
  relaxReplication: [restoredStore],
  forceQuorum: [restoredStore],
  restoreData: [restoredStore],
  rebuildReplica: [restoredStore],
  switchover: [restoredStore],
  shiftTrafficFrom: [movedTraffic],
  restoreTrafficTo: [movedTraffic],
  addNodes: [placedPod],
  uncordon: [placedPod],
  inService: [placedPod],
  reconfigure: [placedPod],
  scale: [createdPod, placedPod],
  scaleUp: [createdPod, placedPod],
  rolloutUndo: [createdPod, placedPod],
  deletePods: [createdPod, placedPod, releasedPod],
  deleteNode: [createdPod, releasedPod],
  outOfService: [createdPod, releasedPod],
  drain: [createdPod, releasedPod],
  upgrade: [createdPod, releasedPod],
};

export function hasHelped(step: RunbookStep, all: OutageEvidence): boolean {
  const { kind, actedUs, refusal } = step;
  if (actedUs === undefined || refusal !== undefined) return false;
  const inReach = <Row extends InCluster>(rows: readonly Row[]) =>
    rows.filter((row) => isSameCluster(step, row));
  const outage = { ...all, conditions: inReach(all.conditions), pods: inReach(all.pods) };
  return (TESTS[kind] ?? []).some((test) => test({ ...step, actedUs }, outage));
}

/**
 * Whether a step could not end before that of another runbook. A `waitUntil` can wait for whatever steps provide, and
 * other steps only for the API.
 */
export function hasAwaited(step: RunbookStep, other: RunbookStep): boolean {
  const { kind, actedUs, endUs } = step;
  if (kind === "wait" || actedUs === undefined || endUs === null) return false;
  if (other.endUs === null || other.refusal !== undefined || !isSameCluster(step, other)) return false;
  const tests = TESTS[other.kind] ?? [];
  const canProvide = kind === "waitUntil" ? tests.length > 0 : tests.includes(restoredEtcd);
  return canProvide && other.endUs > actedUs && other.endUs < endUs && endUs - other.endUs <= REACTION_US;
}

function restoredEtcd(step: Step, outage: OutageEvidence): boolean {
  const isRestored = ({ of, condition, untilUs }: ConditionRow): boolean =>
    of === "etcd" &&
    (condition === "noLeader" || condition === "noSpace") &&
    follows(untilUs, step, REACTION_US);
  return outage.conditions.some(isRestored) && awaitedApi(step, outage);
}

/** These steps prepare the end of the alarm, which may come much later. */
function freedSpace(step: Step, outage: OutageEvidence): boolean {
  const isPrepared = ({ condition, fromUs, untilUs }: ConditionRow): boolean =>
    condition === "noSpace" && fromUs < step.actedUs && step.actedUs < (untilUs ?? 0);
  return outage.conditions.some(isPrepared) && awaitedApi(step, outage);
}

function awaitedApi(step: Step, { stages, causes }: OutageEvidence): boolean {
  const needsApi = ({ kind, effect, facts, untilUs }: CauseRow): boolean =>
    untilUs > step.actedUs &&
    (effect !== "direct" ||
      kind === "noCentreLeft" ||
      kind === "noHealthyCentre" ||
      facts?.outage === "noApiAccess" ||
      facts?.outage === "noOperator");
  return stages.includes("controlPlane") || causes.some(needsApi);
}

/**
 * An automatic failover needs no help. A step that directly follows another can remove an obstacle before it shows, as
 * when replication is relaxed at the moment of a promotion.
 */
function restoredStore(step: Step, { conditions, causes }: OutageEvidence): boolean {
  const change = interventionOf(step, conditions);
  if (change === undefined) return false;
  const atUs = step.kind === "rebuildReplica" ? (change.untilUs ?? Infinity) : change.fromUs;
  // A primary that is only cut off from its clients, or is in another cluster, has no outage of its own.
  const reconnects = ({ kind, facts, object, fromUs, untilUs }: CauseRow): boolean =>
    (kind === "partition" || isOfClusterRole(facts?.outage)) &&
    object === change.of &&
    (kind === "partition" ? fromUs < atUs : fromUs <= atUs) &&
    follows(untilUs, step, REACTION_US);
  if (step.kind !== "rebuildReplica" && causes.some(reconnects)) return true;
  return conditions.some(
    ({ of, condition, cause, fromUs, untilUs }) =>
      of === change.of &&
      (condition === "noPrimary" || condition === "noQuorum") &&
      cause !== "failover" &&
      fromUs < atUs &&
      (untilUs ?? Infinity) >= atUs - REACTION_US,
  );
}

function movedTraffic(step: Step, { stages, causes }: OutageEvidence): boolean {
  return stages.includes("shifted") || causes.some(({ untilUs }) => follows(untilUs, step, PROPAGATION_US));
}

function createdPod(step: Step, outage: OutageEvidence): boolean {
  return awaitedPods(outage).some(
    ({ workload, createdUs }) => concerns(step, workload) && follows(createdUs, step, REACTION_US),
  );
}

/** Whether a pod that had been Pending got a node. */
function placedPod(step: Step, outage: OutageEvidence): boolean {
  return awaitedPods(outage).some(
    ({ createdUs, scheduledUs }) =>
      createdUs < step.actedUs - PROPAGATION_US && follows(scheduledUs, step, REACTION_US),
  );
}

/** Whether a lost pod gave up its place among the endpoints, or its volume. */
function releasedPod(step: Step, { causes }: OutageEvidence): boolean {
  return causes.some(({ kind, effect, object, untilUs, cluster }) => {
    if (!concerns(step, object) || !isSameCluster(step, { cluster })) return false;
    if (kind === "volume" || kind === "multiAttach") return follows(untilUs, step, REACTION_US);
    return effect === "deadEndpoint" && follows(untilUs, step, EVICTION_US);
  });
}

/** More pods do not stop the requests that go to a lost pod or centre. */
function awaitedPods({ pods, causes }: OutageEvidence): PodRow[] {
  const waits = causes.filter(({ kind, effect }) => effect !== "deadEndpoint" && kind !== "entryFailover");
  return pods.filter(({ readyUs }) => waits.some(({ untilUs }) => untilUs >= (readyUs ?? Infinity)));
}

/** What belongs to no cluster, such as a step on data or the state of an application, concerns all of them. */
function isSameCluster(a: InCluster, b: InCluster): boolean {
  return a.cluster === undefined || b.cluster === undefined || a.cluster === b.cluster;
}

function concerns({ of }: Step, workload: string): boolean {
  return of === undefined || of === qualifiedName(workload);
}

/** A step that has to retry, or that handles several objects, takes effect as late as its end. */
function follows(atUs: Micros | null, { actedUs, endUs }: Step, withinUs: Micros): boolean {
  if (atUs === null || atUs < actedUs) return false;
  return atUs - actedUs <= withinUs || (endUs !== null && Math.abs(atUs - endUs) <= withinUs);
}
