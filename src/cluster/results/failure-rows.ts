/** Turns the tracked occurrences of failures into the rows of failures.csv, with their recovery breakdowns. */

import { recordedKind } from "../../base/failures/failure-kinds.js";
import { scopeText } from "../../base/failures/target-names.js";
import type { CauseRow } from "../../base/metrics/causes.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { isDown } from "../../base/metrics/down.js";
import type { Milestone, StageSpan, UserStage } from "../../base/metrics/recovery-breakdown.js";
import {
  type FailureRow,
  type InjectedFailure,
  STAGES,
  type StageName,
} from "../../base/metrics/replication.js";
import type { RunbookRun } from "../../base/metrics/runbooks.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import { nameOf } from "../failures/failure-targets.js";
import type { FailureModel } from "../model/failures.js";
import type { Model } from "../model/model.js";
import type { SuccessHistory } from "../requests/success-history.js";
import { responsesTo, withLaterOutages } from "./later-outages.js";
import { hasTraitOf, type Occurrence, repairedAfter, SETTLE_US } from "./occurrence.js";
import { recoveryAfterNotice } from "./recovery-after-notice.js";
import type { FaultTimes } from "./recovery-causes.js";
import {
  differingRecoveries,
  downSinceUs,
  type Recovery,
  recoveryOf,
  type WorkloadHistory,
  workloadHistory,
} from "./recovery-time.js";
import type { WorkloadLoss } from "./workload-loss.js";

export interface RowContext {
  readonly model: Model;
  /** The longest node monitor grace period. */
  readonly longestGraceUs: Micros;
  readonly horizonUs: Micros;
  readonly causes: readonly CauseRow[];
  readonly runbooks: readonly RunbookRun[];
  readonly conditions: readonly ConditionRow[];
  /** Returns the success rate over time of each Service with traffic that a workload backs. */
  historiesOf(workload: string): ReadonlyMap<string, SuccessHistory>;
  /** Splits the recovery time that users saw (`rtoUs`) into stages. */
  userBreakdownOf(workload: string, fault: FaultTimes, rtoUs: Micros): readonly StageSpan<UserStage>[];
  shortfallOf(loss: WorkloadLoss): number;
}

export function failureRows(
  occurrences: readonly Occurrence[],
  {
    model,
    longestGraceUs,
    horizonUs,
    causes,
    runbooks,
    conditions,
    historiesOf,
    userBreakdownOf,
    shortfallOf,
  }: RowContext,
): FailureRow[] {
  const histories = new Map<string, WorkloadHistory | undefined>();
  const historyOf = (workload: string): WorkloadHistory | undefined => {
    if (!histories.has(workload))
      histories.set(workload, workloadHistory([...historiesOf(workload).values()]));
    return histories.get(workload);
  };
  const byFailure = groupedBy(causes, ({ failure }) => failure);
  const byService = groupedBy(causes, ({ of }) => of);
  const leaderless = conditions.filter(({ condition }) => condition === "noLeader");
  const promotionDelaysUs = (model.applications ?? []).flatMap(
    (one) => one.acrossClusters?.promoteAfterUs ?? [],
  );
  return occurrences.flatMap((open, index) => {
    if (!hasTraitOf(model, open, "disruptsPods"))
      for (const loss of open.workloads.values()) loss.excludeReadyPods();
    // A drop in the success rate that begins after the next failure is attributed to this one only by its causes.
    const nextUs = occurrences[index + 1]?.atUs ?? horizonUs;
    const impactDeadlineUs = (faultUs: Micros): Micros =>
      Math.min(nextUs, faultUs + longestGraceUs + SETTLE_US);
    const noticeUs = model.failures[open.failure]?.spot?.noticeUs ?? 0;
    const leaders = controlPlaneMilestones(open);
    const firstRecoveryIn = (history: WorkloadHistory): Recovery =>
      recoveryAfterNotice(open.atUs + noticeUs < horizonUs ? noticeUs : 0, (delayUs) => {
        const faultUs = open.atUs + delayUs;
        return recoveryOf(history, faultUs, horizonUs, model.metrics, impactDeadlineUs(faultUs));
      });
    const injected = describeFailure(model, open);
    const responsesUs = responsesTo(injected, runbooks, model.actors, promotionDelaysUs);
    // An outage that no failure caused, such as that of a rollout, is in no other row. A failure that takes pods
    // during it would go unmeasured, so the level to return to is the one before that outage.
    const recoveryDuringOutage = (history: WorkloadHistory, services: readonly string[]) => {
      const { atUs } = open;
      const isInAnotherRow = services
        .flatMap((of) => byService.get(of) ?? [])
        .some(({ failure, fromUs, untilUs }) => failure !== undefined && fromUs < atUs && untilUs >= atUs);
      const levelAtUs = isInAnotherRow ? undefined : downSinceUs(history, model.warmUpUs, atUs, horizonUs);
      return levelAtUs === undefined
        ? undefined
        : recoveryOf(history, atUs, horizonUs, model.metrics, atUs, levelAtUs);
    };
    const harmed = new Set(byFailure.get(injected.failure)?.map(({ of }) => of));
    const capacityOf = (loss: WorkloadLoss) =>
      loss.capacity(leaders, loss.isRecovered ? 0 : shortfallOf(loss));
    return [...open.workloads].map(([workload, loss]) => {
      const recoveryIn = (history: WorkloadHistory, services: readonly string[]): Recovery => {
        let first = firstRecoveryIn(history);
        if (isDown(first.preShare) && capacityOf(loss).lostPods > 0)
          first = recoveryDuringOutage(history, services) ?? first;
        if (!services.some((of) => harmed.has(of))) return first;
        const aftermath = {
          ...injected,
          responsesUs,
          leaderless: leaderless.filter(
            ({ fromUs }) => fromUs >= open.atUs && fromUs <= open.atUs + SETTLE_US,
          ),
          causes: services.flatMap((of) => byService.get(of) ?? []).sort((a, b) => a.fromUs - b.fromUs),
          replacedUs: ({ object }: CauseRow) =>
            open.atUs + (capacityOf(open.workloads.get(object) ?? loss).fullUs ?? horizonUs),
        };
        return withLaterOutages(first, history, aftermath, horizonUs, model.metrics);
      };
      const history = historyOf(workload);
      const recovery = history && recoveryIn(history, [...historiesOf(workload).keys()]);
      const afterUs = recovery?.outageAfterUs ?? 0;
      const services = differingRecoveries(historiesOf(workload), recoveryIn);
      const stages = Object.fromEntries(
        STAGES.map((stage) => [stage, open.leaders[stage] ?? loss.reached[stage] ?? null]),
      ) as Record<StageName, Micros | null>;
      stages.recovered = recovery?.rtoUs == null ? null : afterUs + recovery.rtoUs;
      return {
        ...injected,
        workload,
        stages,
        rtoUs: recovery?.rtoUs ?? null,
        censored: recovery !== undefined && recovery.censoredAtUs !== null,
        ...(recovery === undefined || recovery.censoredAtUs === null
          ? {}
          : { rtoAtLeastUs: recovery.censoredAtUs }),
        ...(afterUs > 0 && { outageAfterUs: afterUs }),
        lostRequests: recovery?.lostRequests ?? 0,
        preShare: recovery?.preShare ?? 0,
        minShare: recovery?.minShare ?? 0,
        ...(services && { services }),
        users:
          recovery?.rtoUs == null
            ? []
            : userBreakdownOf(
                workload,
                { ...open, leaders, milestonesOfPod: (pod) => loss.milestonesOfPod(pod) },
                afterUs + recovery.rtoUs,
              ).flatMap((span) =>
                span.toUs > afterUs ? { ...span, fromUs: Math.max(afterUs, span.fromUs) } : [],
              ),
        capacity: capacityOf(loss),
      };
    });
  });
}

export function describeFailure(model: Model, open: Occurrence): InjectedFailure {
  const { name, kind, controlPlaneOf } = model.failures[open.failure] as FailureModel;
  const lostClusters = open.lostClusters.flatMap((cluster) => model.clusters?.[cluster]?.name ?? []);
  return {
    failure: open.occurrence === 0 ? name : `${name}#${open.occurrence + 1}`,
    kind: recordedKind(kind),
    scope: scopeText(
      controlPlaneOf === undefined
        ? open.targets.map((target) => nameOf(model, target))
        : [{ kind: "controlPlane", name: controlPlaneOf }],
    ),
    atUs: open.atUs,
    endedUs: open.endedUs,
    ...(open.repairDueUs === undefined ? {} : { repairDueUs: open.repairDueUs }),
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
