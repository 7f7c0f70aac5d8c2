/** Finds what a recovery was waiting for when the bound of its objective ran out. */
import { type CauseRow, rowsWithin } from "../../base/metrics/causes.ts";
import { type FailureRow, outageStartUs } from "../../base/metrics/replication.ts";
import { type Wait, waitsAt } from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { mainCause } from "./main-cause.ts";
import { RunConditions } from "./run-conditions.ts";
import { nextReplacementStep, type OutageStage } from "./stages.ts";
import type { DiagnosedRun } from "./types.ts";
import { explainWait, type WaitCause } from "./waits.ts";

export interface Expiry {
  /** The workload that was not back, which can be a callee of the objective's workload. */
  readonly object: string;
  /** Why requests were failing. */
  readonly cause?: CauseRow | undefined;
  readonly wait?: (Wait & WaitCause) | undefined;
  /** The step that the replacement of its lost pods had yet to reach. */
  readonly step?: OutageStage | undefined;
  /** Whether the diagnosis of the outage's main cause says the same. */
  readonly repeatsMainCause?: boolean;
}

/** Returns undefined if no request was failing at that time. */
export function rtoExpiry(run: DiagnosedRun, row: FailureRow, boundUs: Micros): Expiry | undefined {
  const fromUs = outageStartUs(row);
  const [atUs, untilUs] = [fromUs + boundUs, fromUs + (row.rtoUs ?? Number.POSITIVE_INFINITY)];
  const own = (run.causes ?? []).filter(({ of }) => run.backends?.[of]?.includes(row.workload));
  const current = own.filter((one) => one.fromUs <= atUs && atUs < one.untilUs);
  const instant = rowsWithin(current, { fromUs: atUs, untilUs: atUs + 1 });
  const main = mainCause(instant);
  const cause = main && current[instant.indexOf(main)];
  if (cause === undefined) return undefined;
  const { object, effect, cluster } = cause;
  // While requests go to a dead pod, or fail on their way, no other pod is what they lack.
  const lacksPods = effect === "noReadyPod" || effect === "overload";
  const lost = run.failures?.find(
    ({ failure, workload }) => failure === cause.failure && workload === object,
  );
  const step = lacksPods && lost ? nextReplacementStep(lost, atUs) : undefined;
  const wait = lacksPods ? podWaitAt(run, object, atUs, step, cluster) : undefined;
  const all = rowsWithin(own, { fromUs, untilUs });
  const hasOthers =
    step === undefined
      ? mainCause(all)?.kind !== cause.kind
      : all.some((one) => one.failedRequests >= 1 && (one.kind !== cause.kind || one.object !== object));
  return { object, cause, wait, step, repeatsMainCause: wait === undefined && !hasOthers };
}

export function capacityExpiry(run: DiagnosedRun, row: FailureRow, boundUs: Micros): Expiry {
  const [object, atUs] = [row.workload, row.atUs + boundUs];
  const step = nextReplacementStep(row, atUs);
  return { object, step, wait: podWaitAt(run, object, atUs, step) };
}

function podWaitAt(
  run: DiagnosedRun,
  of: string,
  atUs: Micros,
  step: OutageStage | undefined,
  cluster?: string,
): Expiry["wait"] {
  // Until the lost pods are evicted, the pods that wait are not their replacements.
  if (step === "noticed" || step === "tainted" || step === "evicted") return undefined;
  const log = (run.facts?.waitLog ?? []).filter((one) => one.cluster === (cluster ?? one.cluster));
  const wait = (["creation", "pods"] as const)
    .flatMap((part) => waitsAt(log, { of, part }, atUs))
    .find(({ reason }) => reason.kind !== "lostNode");
  if (wait === undefined) return undefined;
  const conditions = new RunConditions(run.conditions ?? []);
  // A scheduler that is down cannot withdraw its last answer.
  const chain =
    wait.reason.kind === "unschedulable"
      ? conditions.controlPlaneChain({ ...wait, fromUs: atUs, untilUs: atUs }, ["kube-scheduler", "etcd"])
      : [];
  return {
    ...wait,
    ...(chain.length > 0 ? { chain } : explainWait(wait.reason, { ...wait, of }, conditions)),
  };
}
