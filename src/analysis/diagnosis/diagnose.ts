/**
 * Explains what a run recorded. Every command that says why requests failed, or why pods wait, gets its answer here.
 *
 * The simulation attributes each failed request to a cause, such as "pods were Pending", and records the facts behind
 * it. A diagnosis follows these facts and the conditions of the same period to the root: "Pending, because every node
 * is cordoned, because a budget blocks the upgrade". The root decides which field is blamed.
 */
import { causeKind } from "../../base/metrics/cause-kinds.js";
import type { CauseRow } from "../../base/metrics/causes.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { PendingReasons } from "../../base/metrics/pending-reasons.js";
import { placeOfSetting, type Setting } from "../../base/metrics/settings.js";
import { subjectOf } from "../../base/metrics/subject.js";
import { bindingOf } from "./binding.js";
import { fieldOfRoot } from "./blame.js";
import { mainCause, rowsWithin } from "./main-cause.js";
import { stagesOf } from "./stages.js";
import type {
  BlamedField,
  DiagnosedRun,
  Diagnosis,
  Explanation,
  OutageDiagnosis,
  Period,
  Root,
} from "./types.js";

/** Explains the requests that failed for one cause. */
export function diagnose(run: DiagnosedRun, cause: CauseRow): Diagnosis {
  const { object } = cause;
  const chain = chainOf(conditionsDuring(run, cause), cause);
  const root = chain.at(-1);
  return { cause, object, chain, field: root ? fieldOfRoot(root, object) : fieldOfCause(cause) };
}

/** Explains the periods in which a Service was down. It returns undefined if no request failed in them. */
export function diagnoseOutage(
  run: DiagnosedRun,
  service: string,
  periods: readonly Period[],
): OutageDiagnosis | undefined {
  const own = (run.causes ?? []).filter(({ of }) => of === service);
  const rows = periods.flatMap((period) => rowsWithin(own, period));
  const [main, last] = [mainCause(rows), periods.at(-1)];
  if (main === undefined || last === undefined) return undefined;
  const lasting = last.ongoing
    ? mainCause(rows.filter(({ untilUs }) => untilUs === last.untilUs))
    : undefined;
  return {
    ...diagnose(run, main),
    stages: stagesOf(run, own, periods),
    atEnd: lasting && diagnose(run, lasting),
  };
}

/** Explains why pods of a workload found no node in a period. */
export function diagnosePending(
  run: DiagnosedRun,
  workload: string,
  reasons: PendingReasons,
  period: Pick<Period, "fromUs" | "untilUs">,
): Explanation {
  const chain = pendingChain(conditionsDuring(run, period), reasons);
  const root = chain.at(-1);
  return { object: workload, chain, field: root && fieldOfRoot(root, workload) };
}

/** Returns the conditions that held for more than half of a period. */
function conditionsDuring(
  { conditions = [] }: DiagnosedRun,
  { fromUs, untilUs }: Pick<Period, "fromUs" | "untilUs">,
): ConditionRow[] {
  return conditions.filter(
    (row) =>
      Math.min(untilUs, row.untilUs ?? untilUs) - Math.max(fromUs, row.fromUs) > (untilUs - fromUs) / 2,
  );
}

function chainOf(
  conditions: readonly ConditionRow[],
  { kind, effect, object, facts = {} }: CauseRow,
): Root[] {
  const { placement, eviction, pending, replicas, autoscaler, maxReplicas } = facts;
  if (kind === "unschedulable") return pending ? pendingChain(conditions, pending) : [];
  if (kind === "notCreated") return admissionChain(conditions.filter(({ of }) => of === object));
  if (eviction !== undefined && eviction.by !== "drain") return [{ kind: "evicted", ...eviction }];
  if (autoscaler !== undefined && maxReplicas !== undefined)
    return [{ kind: "maxReplicas", autoscaler, maxReplicas }];
  const staysListed =
    effect === "deadEndpoint" &&
    (kind === "nodeFailure" || kind === "allReplicasLost") &&
    conditions.some(({ condition, of }) => condition === "noLeader" && of !== "kube-scheduler");
  const chain: Root[] = staysListed ? [{ kind: "noLeader" }] : [];
  // More replicas help only if they could run elsewhere.
  const isConfined = placement?.kind === "pinned" || placement?.kind === "nowhereElse";
  if (replicas === 1 && !isConfined && (kind === "allReplicasLost" || kind === "drain"))
    return [...chain, { kind: "oneReplica", autoscaler }];
  return placement === undefined ? chain : [...chain, placement];
}

function pendingChain(conditions: readonly ConditionRow[], reasons: PendingReasons): Root[] {
  const binding = bindingOf(reasons);
  if (binding === undefined) return [];
  if (binding.reasons.some(({ code }) => code !== "cordon")) return [{ kind: "rejected", ...binding }];
  const cordoned: Root = { kind: "cordoned", nodes: binding.nodes };
  const drains = conditions.filter(({ condition, facts }) => condition === "drain" && facts?.blockedBy);
  const budgets = new Map(drains.flatMap(({ facts }) => facts?.blockedBy ?? []).map((one) => [one.of, one]));
  if (budgets.size === 0) return [cordoned];
  return [
    cordoned,
    { kind: "blockedDrain", budgets: [...budgets.values()], nodes: drains.map(({ of }) => of) },
  ];
}

function admissionChain(conditions: readonly ConditionRow[]): Root[] {
  const quota = conditions.find(({ condition }) => condition === "overQuota");
  if (quota !== undefined) return [{ kind: "overQuota", quota: quota.facts?.quota }];
  const webhook = conditions.find(({ condition }) => condition === "refused");
  return webhook === undefined ? [] : [{ kind: "webhook", webhook: webhook.detail }];
}

function fieldOfCause(cause: CauseRow): BlamedField | undefined {
  const { kind, object, of, via, facts = {} } = cause;
  const [budget] = facts.eviction?.by === "drain" ? facts.eviction.budgets : [];
  if (budget !== undefined) return { object: budget.of, setting: budget.field };
  const setting = kind === "rollout" ? strategyOf(object) : settingOf(cause);
  if (setting === undefined) return undefined;
  if (setting === "spec.replicas" && kind === "overloaded" && facts.autoscaler !== undefined)
    return { object: facts.autoscaler, setting: "minReplicas" };
  return { object: placeOfSetting(setting)?.[0] === "service" ? (via ?? of) : object, setting };
}

function settingOf({ kind, effect, facts }: CauseRow): Setting | undefined {
  const { setting } = causeKind(kind);
  if (setting !== "node-monitor-grace-period") return setting;
  // The survivors are overloaded however soon the loss is noticed.
  if (effect === "overload") return "spec.replicas";
  return facts?.isControlPlaneManaged ? undefined : setting;
}

function strategyOf(workload: string): Setting {
  return subjectOf(workload).kind === "deployment" ? "strategy" : "updateStrategy";
}
