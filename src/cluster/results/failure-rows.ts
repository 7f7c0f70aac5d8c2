/** Turns the tracked occurrences of failures into the rows of failures.csv, with their recovery breakdowns. */

import { present } from "../../base/assert.ts";
import { occurrenceName } from "../../base/failures/occurrence-names.ts";
import { scopeText } from "../../base/failures/target-names.ts";
import { isMachine } from "../../base/failures/targets.ts";
import type { Milestone, StageSpan, UserStage } from "../../base/metrics/recovery-breakdown.ts";
import {
  type FailureRow,
  type InjectedFailure,
  STAGES,
  type StageName,
} from "../../base/metrics/replication.ts";
import type { RunbookRun } from "../../base/metrics/runbooks.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { isStep } from "../../base/step-kinds.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Suspect } from "../attribution/counterfactuals.ts";
import { RunBlame } from "../attribution/run-blame.ts";
import type { SuspectedStep } from "../attribution/step-trials.ts";
import { locationsOf, nameOf } from "../failures/failure-targets.ts";
import type { FailureModel } from "../model/failures.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns, UserRecord } from "../paired-runs.ts";
import { hasTraitOf, type Occurrence, repairedAfter, SETTLE_US } from "./occurrence.ts";
import type { FaultTimes } from "./recovery-causes.ts";
import { differingRecoveries, recoveryOf, slowestOf } from "./recovery-time.ts";
import type { WorkloadLoss } from "./workload-loss.ts";

export interface RowContext {
  readonly model: Model;
  /** The longest node monitor grace period. */
  readonly longestGraceUs: Micros;
  readonly record: UserRecord;
  readonly paired: PairedRuns | undefined;
  readonly runbooks?: readonly RunbookRun[];
  /** The workloads that receive traffic. */
  readonly workloads: readonly string[];
  /** Returns the Services with traffic that a workload backs. */
  servicesOf(workload: string): readonly string[];
  /** Splits the recovery time that users saw (`rtoUs`) into stages. */
  userBreakdownOf(workload: string, fault: FaultTimes, rtoUs: Micros): readonly StageSpan<UserStage>[];
  shortfallOf(loss: WorkloadLoss): number;
}

export function failureRows(
  occurrences: readonly Occurrence[],
  context: RowContext,
): { failures: FailureRow[]; harmless: FailureRow[]; blame: RunBlame } {
  const { model, record, paired, runbooks, longestGraceUs, shortfallOf } = context;
  const all = occurrences.map((open) => {
    const leaders = controlPlaneMilestones(open);
    const losses = Array.from(open.workloads, ([workload, loss]) => {
      if (!hasTraitOf(model, open, "disruptsPods")) loss.excludeReadyPods();
      return { workload, capacity: loss.capacity(leaders, loss.isRecovered ? 0 : shortfallOf(loss)) };
    });
    const injected = describeFailure(model, open);
    const { atUs, endedUs } = open;
    const fullUs = losses.reduce((last, { capacity }) => Math.max(last, capacity.fullUs ?? Infinity), 0);
    const suspect: Suspect = {
      failure: injected.failure,
      index: open.failure,
      atUs,
      overUs: Math.max(endedUs ?? Infinity, atUs + fullUs),
      ...(injected.slow && injected.slow.loss < 1 && { degradesUntilUs: endedUs ?? Infinity }),
      mayNeedRunbook:
        (!open.targets.every(isMachine) && !hasTraitOf(model, open, "degradesNetwork")) ||
        holdsEtcd(model, open) ||
        losses.some(
          ({ workload, capacity }) => capacity.lostPods > 0 && parseSubject(workload).kind !== "daemonset",
        ),
      impactsUs: [atUs, atUs + (model.failures[open.failure]?.spot?.noticeUs ?? 0)],
    };
    return { open, injected, losses, suspect };
  });
  const blame = new RunBlame(
    model,
    record,
    all.map(({ suspect }) => suspect),
    longestGraceUs + SETTLE_US,
    paired,
    runbooks,
  );
  const failures = all.flatMap(({ open, injected, losses, suspect }) =>
    losses.map(({ workload, capacity }) => ({
      ...injected,
      workload,
      ...userRecovery(courseOf(open, workload), suspect, workload, blame, context),
      capacity,
    })),
  );
  const ofSteps = blame.steps.flatMap((one) =>
    blame.hasCausedOutage(one) ? stepRows(one, blame, context) : [],
  );
  const harmless = model.failures.length + ofSteps.length === 0 ? harmlessRows(blame, context) : [];
  return { failures: [...failures, ...ofSteps], harmless, blame };
}

function stepRows(suspect: SuspectedStep, blame: RunBlame, context: RowContext): FailureRow[] {
  const { failure, atUs, step } = suspect;
  const fault = { targets: [], atUs, endedUs: null, leaders: [], milestonesOfPod: () => undefined };
  return context.workloads.map((workload) => ({
    failure,
    kind: "step",
    scope: step.text,
    atUs,
    endedUs: null,
    workload,
    ...userRecovery({ fault, reached: {} }, suspect, workload, blame, context),
  }));
}

/**
 * In a scenario without failures, steps that fail no request have an RTO of 0. If the run ended too soon to show their
 * harm, the rows have no scope, like those of a failure that found no target.
 */
function harmlessRows(blame: RunBlame, context: RowContext): FailureRow[] {
  const {
    steps,
    context: { rules, detectionUs, warmUpUs },
  } = blame;
  const last = steps.findLast(({ step, atUs }) => isStep(step.kind, "interrupts") && atUs >= warmUpUs);
  if (last === undefined) return [];
  const isOver = context.runbooks?.every(
    ({ endUs, steps: own }) => endUs !== null && own.every(({ refusal }) => refusal === undefined),
  );
  const isTested = isOver && (last.step.endUs ?? Infinity) + detectionUs <= rules.horizonUs;
  return stepRows(last, blame, context).map((row) => (isTested ? row : { ...row, scope: "" }));
}

/** What the cluster went through after a failure or a step. */
interface Course {
  readonly fault: FaultTimes;
  readonly reached: Partial<Record<StageName, Micros>>;
}

function courseOf(open: Occurrence, workload: string): Course {
  const loss = present(open.workloads.get(workload), "the row is of a tracked workload");
  const fault: FaultTimes = {
    ...open,
    leaders: controlPlaneMilestones(open),
    milestonesOfPod: (pod) => loss.milestonesOfPod(pod),
  };
  return { fault, reached: { ...loss.reached, ...open.leaders } };
}

function holdsEtcd(model: Model, open: Occurrence): boolean {
  const lost = hasTraitOf(model, open, "disruptsPods")
    ? open.targets.flatMap((target) => locationsOf(model, target))
    : [];
  return model.controlPlane.etcd.members.some(({ centre }) => lost.includes(centre));
}

function userRecovery(
  { fault, reached }: Course,
  suspect: Suspect,
  workload: string,
  blame: RunBlame,
  { servicesOf, userBreakdownOf }: RowContext,
): Omit<FailureRow, keyof InjectedFailure | "workload" | "capacity"> {
  const names = servicesOf(workload);
  const recoveryIn = (...services: readonly string[]) =>
    recoveryOf(blame.of(...services), suspect, blame.context.rules);
  const byService = new Map(names.map((of) => [of, recoveryIn(of)]));
  // Weighted by requests, the outage of a Service with few of them could stay within the threshold.
  const { censoredAtUs, ...recovery } = slowestOf([
    ...(names.length > 1 ? [recoveryIn(...names)] : []),
    ...byService.values(),
  ]);
  const { rtoUs, outageAfterUs = 0 } = recovery;
  const recoveredUs = rtoUs === null ? null : outageAfterUs + rtoUs;
  const stages = Object.fromEntries(STAGES.map((stage) => [stage, reached[stage] ?? null])) as Record<
    StageName,
    Micros | null
  >;
  const services = differingRecoveries(byService);
  return {
    stages: { ...stages, recovered: recoveredUs },
    ...recovery,
    censored: censoredAtUs !== null,
    ...(censoredAtUs !== null && { rtoAtLeastUs: censoredAtUs }),
    lostRequests: [...byService.values()].reduce((sum, { lostRequests }) => sum + lostRequests, 0),
    ...(services && { services }),
    users: (recoveredUs === null ? [] : userBreakdownOf(workload, fault, recoveredUs)).flatMap((span) =>
      span.toUs > outageAfterUs ? { ...span, fromUs: Math.max(outageAfterUs, span.fromUs) } : [],
    ),
  };
}

export function describeFailure(model: Model, open: Occurrence): InjectedFailure {
  const { name, kind, controlPlaneOf, slow } = model.failures[open.failure] as FailureModel;
  const lostClusters = open.lostClusters.flatMap((cluster) => model.clusters?.[cluster]?.name ?? []);
  return {
    failure: occurrenceName(name, open.occurrence),
    kind,
    scope: scopeText(
      controlPlaneOf === undefined
        ? open.targets.map((target) => nameOf(model, target))
        : [{ kind: "controlPlane", name: controlPlaneOf }],
    ),
    atUs: open.atUs,
    endedUs: open.endedUs,
    ...(open.repairDueUs === undefined ? {} : { repairDueUs: open.repairDueUs }),
    ...(slow && { slow }),
    ...(lostClusters.length > 0 && hasTraitOf(model, open, "stopsNodes") && { lostClusters }),
  };
}

/**
 * Returns the stages that the control plane went through until it worked again. The repair is one of them if
 * the new leaders were elected only after it.
 */
function controlPlaneMilestones(open: Occurrence): Milestone<"repaired" | "controlPlane">[] {
  const { etcdLeader, kcmLeader } = open.leaders;
  const electedUs = Math.max(etcdLeader ?? 0, kcmLeader ?? 0);
  const repairedUs = repairedAfter(open) ?? Number.POSITIVE_INFINITY;
  return [
    ...(repairedUs <= electedUs ? [{ stage: "repaired", atUs: repairedUs } as const] : []),
    ...[electedUs, ...open.resumptionsUs].map((atUs) => ({ stage: "controlPlane", atUs }) as const),
  ];
}
