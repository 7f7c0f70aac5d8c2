/**
 * Decides which conditions of a run (the rows of conditions.csv) count against it.
 *
 * A cluster can answer every request and still be in trouble: a rollout is stuck, a Job has failed, or a workload without
 * traffic has no pod left. No RTO shows that, so such conditions are reasons of their own. But pods that wait for a lost centre
 * are to be expected after its loss. They are only a minor reason, as long as enough other pods of their workload run.
 *
 * For example, `web` has three pods that must be in different centres, and no load model. After the loss of one centre, a pod
 * is Pending and two run, which a PASS lists as an assumption. After the loss of two, less than half of the pods run, and the
 * label is WARN.
 */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import { isQueueing, ownerOf } from "../../base/metrics/bad-states.ts";
import type { ConditionName, ConditionRow } from "../../base/metrics/conditions.ts";
import { isProviderRepair } from "../../base/metrics/outage-ends.ts";
import type { FailureRow } from "../../base/metrics/replication.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import type { RolloutWait } from "../../base/metrics/wait-reasons.ts";
import { sumOf } from "../../base/units/lists.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { diagnoseStates } from "../../outages/diagnosis/states.ts";
import type { StateDiagnosis } from "../../outages/diagnosis/types.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import { CAPACITY_MIN, isUnlimited } from "../../simplifications/shared/busy-limit.ts";
import { dependentsOf } from "../../simplifications/shared/run-queries.ts";
import { NOTICEABLE_FRACTION_MIN, overloadPeriodsIn } from "./overload-periods.ts";
import type { Reason } from "./reasons.ts";
import { mayStayPending } from "./required-recovery.ts";

/** These hold back the replacement of a pod until its node, its centre or its volume is back. */
const WAITS_FOR_REPAIR: readonly ConditionName[] = ["unscheduled", "volume"];

/** These keep a pod that has a node from starting, so the metric of Pending pods does not count it. */
export const START_OBSTACLES: readonly ConditionName[] = ["address", "image", "volume"];

const OBSTACLES: readonly ConditionName[] = [
  ...START_OBSTACLES,
  "refused",
  "notAdmitted",
  "overQuota",
  "drain",
];

/** Every rollout waits for these. */
const ORDINARY_WAITS: readonly RolloutWait["waitsFor"][] = ["newPods", "oldPods", "minReadySeconds"];

/** The default of progressDeadlineSeconds. A rollout that only waits is not stuck before then. */
const PROGRESS_DEADLINE_US = 10 * MINUTE;

export function conditionReasons(run: OutageRun, facts: TrialFacts): Reason[] {
  const conditions = (run.conditions ?? []).filter(isOfSurvivingCluster);
  const states = badStatesIn(run, facts);
  const minorRows = new Set<ConditionRow>(
    states
      .filter(({ isCaused, row }) => isCaused && WAITS_FOR_REPAIR.includes(row.condition))
      .map(({ row }) => row)
      .filter(({ of }) => hasEnoughPods(of, run, facts) && !staysTooBusy(of, run, facts)),
  );
  const detailsOf = (row: ConditionRow) => ({
    condition: row.condition,
    ...(minorRows.has(row) && ({ isMinor: true } as const)),
  });
  return [
    ...stoppedWorkloads(conditions, run, facts).map((of): Reason => ({ kind: "noRunningPod", of })),
    ...states.map(({ object, row }): Reason => ({ kind: "badState", of: object, ...detailsOf(row) })),
    ...conditions
      .filter(isObstacle)
      .map((row): Reason => ({ kind: "obstacle", of: ownerOf(row), ...detailsOf(row) })),
  ];
}

/** A state needs attention if it lasts at the end. A kill or eviction for lack of memory or disk does even if it has ended. */
export function needsAttention({ row, chain }: StateDiagnosis, endUs: Micros): boolean {
  const { condition, untilUs, facts } = row;
  // An objective judges the latency itself, and a ResourceQuota is a limit that the user chose.
  if (condition === "slowResponses" || condition === "overQuota" || isQueueing(row)) return false;
  const root = chain.at(-1);
  if (root?.kind === "rolloutWait" && ORDINARY_WAITS.includes(root.waitsFor))
    return untilUs === null && endUs - (facts?.rollout?.progressUs ?? 0) >= PROGRESS_DEADLINE_US;
  return untilUs === null || facts?.problem?.shortage !== undefined;
}

/** Whether requests still failed at the end, a runbook stopped at a step, a Job failed, or pods were stuck. */
export function isObstacle(row: ConditionRow): boolean {
  // A ResourceQuota is a limit that the user chose, so the pods that it holds back are not stuck.
  const hasStuckPods = isLastingObstacle(row) && row.condition !== "overQuota";
  return (
    row.condition === "unanswered" || row.condition === "stepRefused" || isJobFailure(row) || hasStuckPods
  );
}

/** Whether the row is an obstacle that still kept pods from starting or leaving when the run ended. */
export function isLastingObstacle({ condition, untilUs }: ConditionRow): boolean {
  return untilUs === null && OBSTACLES.includes(condition);
}

export function isJobFailure({ condition }: ConditionRow): boolean {
  return condition === "jobFailed";
}

function isOfSurvivingCluster({ facts }: ConditionRow): boolean {
  return facts?.isClusterLost !== true;
}

/** Leaves out the pods that are meant to wait, and those that may stay Pending after a failure. */
function badStatesIn(run: OutageRun, facts: TrialFacts): StateDiagnosis[] {
  const { horizonUs, placeholders = [] } = facts;
  const endUs = run.endUs ?? horizonUs;
  const isAllowed = ({ isCaused, row }: StateDiagnosis): boolean =>
    isCaused && row.condition === "unscheduled" && (isOfCronJob(row) || isAllowedToWait(row.of, run, facts));
  return diagnoseStates(run, endUs).filter(
    (state) =>
      isOfSurvivingCluster(state.row) &&
      !placeholders.includes(state.object) &&
      needsAttention(state, endUs) &&
      !isAllowed(state),
  );
}

/** Returns the workloads without traffic that have no running pod until a repair or the end. The RTO shows what becomes of the others. */
function stoppedWorkloads(conditions: readonly ConditionRow[], run: OutageRun, facts: TrialFacts): string[] {
  const { placeholders = [] } = facts;
  // A StatefulSet does not replace the pod of a lost node, so it has the cause `waitsForNode` and no Pending pod.
  const lastingWaits = conditions
    .filter((row) => !isOfCronJob(row))
    .filter(
      ({ condition, cause, untilUs }) =>
        untilUs === null && (cause === "waitsForNode" || WAITS_FOR_REPAIR.includes(condition)),
    );
  const withTraffic = Object.values(run.backends ?? {}).flat();
  const atEnd = [...new Set(lastingWaits.map(({ of }) => of))].filter(
    (workload) => runningFraction(workload, run, facts) === 0,
  );
  return [...new Set([...atEnd, ...stoppedUntilRepair(run, facts)])].filter(
    (workload) =>
      !withTraffic.includes(workload) &&
      !placeholders.includes(workload) &&
      !isAllowedToWait(workload, run, facts),
  );
}

/** If requests need a workload, the RTO of their Service shows its outage. */
function stoppedUntilRepair(run: OutageRun, facts: TrialFacts): string[] {
  const rows = run.failures.filter(
    (row) => !row.lostClusters && firstPodAwaitedRepair(row, facts) && !isProviderRepair(run, row.endedUs),
  );
  const stoppedWithPeers = ({ workload, failure }: FailureRow): boolean =>
    peersOf(workload, facts).every((peer) =>
      rows.some((row) => row.workload === peer && row.failure === failure),
    );
  return rows
    .filter(stoppedWithPeers)
    .map(({ workload }) => workload)
    .filter((of) => workloadKindOfSubject(of)?.size === "replicas" && !servesRequests(of, run, facts));
}

/** After an early repair, that needs a replacement which waited for it. Otherwise one could still have started elsewhere. */
function firstPodAwaitedRepair(row: FailureRow, { failures }: TrialFacts): boolean {
  const { failure, atUs, endedUs, capacity, stages } = row;
  if (endedUs === null || capacity?.firstPodUs === undefined) return false;
  const repairedUs = endedUs - atUs;
  if ((capacity.firstPodUs ?? Infinity) < repairedUs) return false;
  const { settlingUs = Infinity } = failures?.find(({ name }) => name === failureNameOf(failure)) ?? {};
  const wasEvicted = (stages.evicted ?? Infinity) < repairedUs;
  return repairedUs >= settlingUs || (wasEvicted && capacity.spans.some(({ stage }) => stage === "repaired"));
}

/** The workloads of one store or one Service, such as one for each zone, count together. The result includes `workload`. */
function peersOf(workload: string, { simplifications }: TrialFacts): string[] {
  const { stores, interchangeable = [] } = simplifications;
  const groups = [...stores.map(({ workloads }) => workloads), ...interchangeable];
  return [...new Set([workload, ...groups.filter((group) => group.includes(workload)).flat()])];
}

/** The pods of a CronJob may always wait after a failure, as they do when a replacement has preempted them. */
function isOfCronJob(row: ConditionRow): boolean {
  return parseSubject(ownerOf(row)).kind === "cronjob";
}

/** `allowPending` accepts that pods wait. It does not say that a Service can do without them. */
function isAllowedToWait(workload: string, run: OutageRun, facts: TrialFacts): boolean {
  const { recovery } = facts;
  return (
    recovery !== undefined && mayStayPending(workload, recovery) && !servesRequests(workload, run, facts)
  );
}

/**
 * A load model and the rules of a store simulate what too few pods mean, so one running pod is enough. Without them, a
 * workload that serves requests needs half of its pods.
 */
function hasEnoughPods(workload: string, run: OutageRun, facts: TrialFacts): boolean {
  const fraction = runningFraction(workload, run, facts);
  if (fraction === undefined || fraction === 0) return false;
  if (fraction >= CAPACITY_MIN) return true;
  return !servesRequests(workload, run, facts) || !isUnlimited(workload, facts.simplifications);
}

/** Too few requests may fail for an RTO to show it, but they do so for as long as the pods wait. */
function staysTooBusy(workload: string, run: OutageRun, facts: TrialFacts): boolean {
  // An outage that lasts is a reason of its own.
  if (run.conditions?.some(({ condition }) => condition === "unanswered")) return false;
  return overloadPeriodsIn(run, facts, NOTICEABLE_FRACTION_MIN)
    .flat()
    .some(({ object, kind, ongoing }) => object === workload && kind === "unschedulable" && ongoing);
}

/** Whether a Service with traffic needs the workload, directly or through calls. */
function servesRequests(workload: string, run: OutageRun, { simplifications }: TrialFacts): boolean {
  return dependentsOf([workload], run, simplifications).some((dependent) => run.backends?.[dependent]);
}

/**
 * Returns the fraction of the pods of the workload and its peers that runs at the end. It is undefined if the failures took none
 * of its pods, or took its whole cluster.
 */
function runningFraction(workload: string, run: OutageRun, facts: TrialFacts): number | undefined {
  const podCounts = new Map(run.facts.workloadPods?.map(({ of, countBefore }) => [of, countBefore]));
  const podCount = podCounts.get(workload) ?? 0;
  const lostItsCluster = run.failures.some((row) => row.workload === workload && row.lostClusters);
  if (podCount === 0 || lostItsCluster) return undefined;

  const members = peersOf(workload, facts);
  // A run counts only the workloads that lost pods, so another member is taken to be as large as this one.
  const sizeOf = (member: string): number => podCounts.get(member) ?? podCount;
  const runningPods = sumOf(members, (member) => Math.max(0, sizeOf(member) - absentPods(member, run)));
  return runningPods / sumOf(members, sizeOf);
}

/** A lost pod whose replacement waits is in both counts, so they are not added. */
function absentPods(workload: string, { failures, conditions = [] }: OutageRun): number {
  const missingPods = sumOf(failures, (row) =>
    row.workload === workload ? (row.capacity?.missingPods ?? 0) : 0,
  );
  const waits = conditions.filter(
    ({ of, condition, untilUs }) =>
      of === workload && untilUs === null && WAITS_FOR_REPAIR.includes(condition),
  );
  return Math.max(
    missingPods,
    sumOf(waits, ({ amount }) => amount),
  );
}
