/**
 * Splits an outage into consecutive stages, each of which ends with an event of the run.
 *
 * If the outage ended with the recovery from a failure, the recovery breakdown (ledgers.csv) supplies the events. The
 * steps by which lost pods were replaced, and the ends of the waits in causes.csv, divide it further. They are all that
 * there is for a drain, a rollout, or an outage that never ended. Every instant of the outage belongs to the next event,
 * so the stages add up to its length.
 */
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import type { CauseName } from "../../base/metrics/conditions.ts";
import { type Milestone, spansUpTo, type UserStage } from "../../base/metrics/recovery-breakdown.ts";
import type { FailureRow, StageName } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { PROPAGATION_US } from "../propagation.ts";
import type { DiagnosedPeriod, DiagnosedRun } from "./types.ts";

/** A stage is named after the event that ends it. report/phrases/stages.ts describes each event. */
export type OutageStage =
  | UserStage
  | "restarted"
  | "terminated"
  | "clusterUp"
  | "tainted"
  | "evicted"
  | "created"
  | "launched"
  | "scheduled"
  | "attached"
  | "storage"
  | "pulled"
  | "addressed"
  | "quorum"
  | "primary"
  | "writable"
  | "restored"
  | "serving"
  | "recovered";

export interface TimedStage {
  readonly stage: OutageStage;
  readonly durationUs: Micros;
  /** Set on the last stage of an outage that did not end. Its event never came. */
  readonly isOpen?: true;
}

/** The causes that are a wait for one event. */
const WAITS: Partial<Record<CauseKindName, OutageStage>> = {
  notCreated: "created",
  unschedulable: "scheduled",
  storageDown: "storage",
  volume: "attached",
  multiAttach: "attached",
  providerVolume: "attached",
  imagePull: "pulled",
  imagePullAlways: "pulled",
  imagePullQueue: "pulled",
  slowImagePull: "pulled",
  noAddress: "addressed",
  noQuorum: "quorum",
  noPrimary: "failover",
  partitionsUnavailable: "writable",
  entryFailover: "clients",
  noHealthyCentre: "clients",
  manualFailback: "clients",
};

/** The outages without a primary that do not end with a failover. */
const OTHER_WAITS: Partial<Record<CauseName, OutageStage>> = {
  noFailover: "primary",
  memberLost: "writable",
  noSyncReplica: "writable",
};

const STORE_STAGES: readonly OutageStage[] = ["failover", "quorum", "primary", "writable"];

/** The steps by which Kubernetes replaces the pods of a failed node, with their columns in failures.csv. */
const REPLACEMENT: readonly (readonly [OutageStage, StageName])[] = [
  ["noticed", "nodeUnknown"],
  ["tainted", "noExecute"],
  ["evicted", "evicted"],
  ["created", "replacementCreated"],
  ["scheduled", "scheduled"],
];

const LOST_PODS: readonly CauseKindName[] = [
  "nodeFailure",
  "allReplicasLost",
  "spotInterruption",
  "nodeNotReady",
];

/** A load model notices a recovery only at its next step. */
const SAME_TIME_US = SECOND / 10;

/** `rows` are the causes of the Service's failed requests in `periods`, which are disjoint and in order. */
export function stagesOf(
  run: DiagnosedRun,
  rows: readonly CauseRow[],
  periods: readonly DiagnosedPeriod[],
): TimedStage[] {
  const last = periods.at(-1);
  if (last === undefined) return [];
  const milestones = periods.flatMap((period) =>
    withNodeRepair(run, rows, period, milestonesOf(run, rows, period)),
  );
  const stages = new Map<OutageStage, Micros>();
  let open: TimedStage | undefined;
  for (const period of periods) {
    let fromUs = period.fromUs;
    for (const { stage, atUs } of milestones) {
      if (atUs <= fromUs || atUs > period.untilUs) continue;
      if (period.ongoing && atUs === period.untilUs)
        open = { stage, durationUs: atUs - fromUs, isOpen: true };
      else stages.set(stage, (stages.get(stage) ?? 0) + atUs - fromUs);
      fromUs = atUs;
    }
  }
  return [...Array.from(stages, ([stage, durationUs]) => ({ stage, durationUs })), ...(open ? [open] : [])];
}

/**
 * Rounds the stages to multiples of `stepUs` so that they add up to their rounded total. Those with the largest
 * remainders are rounded up, so a timer of exactly 10s stays 10s.
 */
export function roundedStages(stages: readonly TimedStage[], stepUs: Micros): TimedStage[] {
  const stepsOf = ({ durationUs }: TimedStage): number => Math.floor(durationUs / stepUs);
  const remainderUs = stages.reduce((sum, { durationUs }) => sum + (durationUs % stepUs), 0);
  const missing = Math.round(remainderUs / stepUs);
  const roundedUp = stages
    .toSorted((a, b) => (b.durationUs % stepUs) - (a.durationUs % stepUs))
    .slice(0, missing);
  return stages
    .map((stage) => ({ ...stage, durationUs: (stepsOf(stage) + Number(roundedUp.includes(stage))) * stepUs }))
    .filter(({ durationUs, isOpen }) => durationUs > 0 || isOpen);
}

/** Returns the events of a period in order, with absolute times. The last one is at its end. */
function milestonesOf(
  run: DiagnosedRun,
  all: readonly CauseRow[],
  period: DiagnosedPeriod,
): Milestone<OutageStage>[] {
  const { fromUs, untilUs, ongoing } = period;
  const rows = all.filter((row) => row.fromUs < untilUs && row.untilUs > fromUs);
  const lost = lostPodsRow(run, rows);
  const steps = [
    ...replacementSteps(lost, rows),
    ...rows.flatMap((row) => {
      const stage = run.clusters && row.kind === "noCentreLeft" ? "clusterUp" : waitOf(row);
      return stage === undefined ? [] : [{ stage, atUs: row.untilUs }];
    }),
  ]
    .filter(({ atUs }) => atUs > fromUs && atUs < untilUs - SAME_TIME_US)
    .map((step) => namingLaunch(run, step));
  const recovery = ongoing ? undefined : recoveryRow(run, rows, period);
  if (recovery?.users === undefined) {
    const leaderUs = Math.max(lost?.stages.etcdLeader ?? 0, lost?.stages.kcmLeader ?? 0);
    const leader =
      lost && leaderUs > 0 ? [{ stage: "controlPlane", atUs: lost.atUs + leaderUs } as const] : [];
    const earlier = inOrder([...leader.filter(({ atUs }) => atUs < untilUs), ...steps]);
    return [...earlier, { stage: lastStage(rows, lost, period), atUs: untilUs }];
  }
  const milestones = recovery.users.flatMap(({ stage, ...span }) => {
    const [startUs, endUs] = [recovery.atUs + span.fromUs, recovery.atUs + span.toUs];
    const within = steps.filter(({ atUs }) => atUs > startUs && atUs < endUs);
    // A load balancer or a health check that has lost all its pods can only switch to their replacements.
    const isChecked = stage === "balancer" || stage === "checks";
    const waitsForPods =
      stage === "podsReady" || (isChecked && within.some((one) => one.stage === "evicted"));
    // Nor can a check pass while the Service behind it waits for a store. A shorter wait belongs to the event before it.
    const isAwaited = (step: Milestone<OutageStage>): boolean =>
      waitsForPods ||
      step.stage === "clusterUp" ||
      (stage === "checks" && STORE_STAGES.includes(step.stage) && step.atUs > startUs + PROPAGATION_US);
    return [...inOrder(within.filter(isAwaited)), { stage, atUs: endUs }];
  });
  // One of a workload's Services can recover before the workload does, between two events of the breakdown.
  const last = milestones.findLast(({ atUs }) => Math.abs(atUs - untilUs) <= SAME_TIME_US);
  const earlier = milestones.filter((one) => one !== last && one.atUs < untilUs);
  return [...earlier, { stage: last?.stage ?? lastStage(rows, lost, period), atUs: untilUs }];
}

/**
 * A provider's action ends the failure, but the node is not back yet, so the stage is named after the action. The pods
 * of a StatefulSet and a volume always wait for it. Other pods are replaced whether it comes or not.
 */
function withNodeRepair(
  run: DiagnosedRun,
  rows: readonly CauseRow[],
  period: DiagnosedPeriod,
  milestones: Milestone<OutageStage>[],
): Milestone<OutageStage>[] {
  const repair = nodeRepairIn(run, period);
  if (repair === undefined) return milestones;
  const { atUs } = repair;
  const lost = lostPodsRow(run, rows);
  const others = milestones.filter((one) => one.stage !== "repaired" || one.atUs !== atUs);
  const waits =
    lost?.endedUs === atUs &&
    (workloadKindOfSubject(lost.workload)?.controller === "StatefulSet" ||
      rows.some(({ kind }) => kind === "volume" || kind === "providerVolume"));
  if (!waits && others.length === milestones.length) return milestones;
  return inOrder([...others, { stage: repair.action === "restart" ? "restarted" : "terminated", atUs }]);
}

/** Returns the first repair of a node by its provider within the period. */
export function nodeRepairIn(
  { conditions = [] }: DiagnosedRun,
  { fromUs, untilUs }: Pick<DiagnosedPeriod, "fromUs" | "untilUs">,
) {
  const row = conditions.find((one) => one.facts?.repair && one.fromUs > fromUs && one.fromUs < untilUs);
  return row?.facts?.repair && { ...row.facts.repair, atUs: row.fromUs };
}

/** A wait for the scheduler that ended when a launched node got its first pod was a wait for that node. */
function namingLaunch(
  { conditions = [] }: DiagnosedRun,
  step: Milestone<OutageStage>,
): Milestone<OutageStage> {
  const isLaunch =
    step.stage === "scheduled" &&
    conditions.some(({ facts }) =>
      facts?.firstPodsUs?.some((us) => Math.abs(us - step.atUs) <= PROPAGATION_US),
    );
  return isLaunch ? { ...step, stage: "launched" } : step;
}

function waitOf({ kind, facts }: CauseRow): OutageStage | undefined {
  return (facts?.outage && OTHER_WAITS[facts.outage]) ?? WAITS[kind];
}

/** Returns the record of the pods whose loss made most of the requests fail. */
function lostPodsRow({ failures = [] }: DiagnosedRun, rows: readonly CauseRow[]): FailureRow | undefined {
  const [main] = rows
    .filter(({ kind }) => LOST_PODS.includes(kind))
    .sort((a, b) => b.failedRequests - a.failedRequests);
  return (
    main &&
    failures.find(
      ({ kind, failure, workload }) =>
        kind !== "step" && failure === main.failure && workload === main.object,
    )
  );
}

/** A step belongs to the outage only if requests were failing for want of those pods at the time. */
function replacementSteps(lost: FailureRow | undefined, rows: readonly CauseRow[]): Milestone<OutageStage>[] {
  if (lost === undefined) return [];
  const own = rows.filter(({ object, effect }) => object === lost.workload && effect !== "direct");
  return REPLACEMENT.flatMap(([stage, column]) => {
    const afterUs = lost.stages[column];
    const atUs = lost.atUs + (afterUs ?? 0);
    return afterUs !== null && own.some((row) => row.fromUs <= atUs && atUs <= row.untilUs)
      ? [{ stage, atUs }]
      : [];
  });
}

/** Returns the failure whose recovery ended the period. */
function recoveryRow(
  { failures = [], backends }: DiagnosedRun,
  rows: readonly CauseRow[],
  { fromUs, untilUs }: DiagnosedPeriod,
): FailureRow | undefined {
  const service = rows[0]?.of ?? "";
  const ended = failures.filter((row) => {
    const { workload, atUs, services, users = [] } = row;
    const { rtoUs, outageAfterUs = 0 } = services?.find(({ of }) => of === service) ?? row;
    const ownUs = outageAfterUs + (rtoUs ?? 0);
    const isBackend = backends?.[service]?.includes(workload) ?? true;
    return users.length > 0 && isBackend && Math.abs(atUs + ownUs - untilUs) <= SAME_TIME_US;
  });
  return ended.find(({ atUs }) => atUs === fromUs) ?? ended[0];
}

/** Names the event that ended the period, or for which it was still waiting. */
function lastStage(
  rows: readonly CauseRow[],
  lost: FailureRow | undefined,
  { untilUs, ongoing }: DiagnosedPeriod,
): OutageStage {
  const endUs = rows.reduce((latest, row) => Math.max(latest, Math.min(row.untilUs, untilUs)), 0);
  const rateOf = (row: CauseRow): number => row.failedRequests / Math.max(1, row.untilUs - row.fromUs);
  const [last] = rows.filter((row) => row.untilUs >= endUs).sort((a, b) => rateOf(b) - rateOf(a));
  if (last === undefined) return "recovered";
  const wait = waitOf(last);
  if (wait !== undefined) return wait;
  if (ongoing && lost !== undefined && LOST_PODS.includes(last.kind))
    return stepAfter(lost, untilUs) ?? "serving";
  const hadNoPod = rows.some((row) => row.effect === "noReadyPod" && row.untilUs >= endUs - PROPAGATION_US);
  return hadNoPod ? "serving" : "recovered";
}

/** Returns the step that the replacement of a failed node's pods had yet to reach, unless the node had returned. */
export function nextReplacementStep(lost: FailureRow, atUs: Micros): OutageStage | undefined {
  const isNodeLost = lost.stages.nodeUnknown !== null && (lost.endedUs ?? atUs) >= atUs;
  return isNodeLost ? stepAfter(lost, atUs) : undefined;
}

function stepAfter(lost: FailureRow, atUs: Micros): OutageStage | undefined {
  const reached = REPLACEMENT.findLastIndex(([, column]) => lost.atUs + (lost.stages[column] ?? atUs) < atUs);
  return REPLACEMENT[reached + 1]?.[0];
}

function inOrder(milestones: readonly Milestone<OutageStage>[]): Milestone<OutageStage>[] {
  return milestones.toSorted((a, b) => a.atUs - b.atUs);
}

/** Splits the time from a fault until a workload has a Ready pod again. It needs no requests. */
export function replacementStages(row: FailureRow | undefined, readyUs: Micros): TimedStage[] {
  const milestones = REPLACEMENT.flatMap(([stage, column]) => {
    const atUs = row?.stages[column] ?? readyUs;
    return atUs < readyUs ? [{ stage, atUs }] : [];
  });
  return spansUpTo<OutageStage>([...milestones, { stage: "podsReady", atUs: readyUs }], readyUs).map(
    ({ stage, fromUs, toUs }) => ({ stage, durationUs: toUs - fromUs }),
  );
}
