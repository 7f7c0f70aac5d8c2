/** Compares the harms of an outcome with the recovery that is required. */
import { type FailureSelector, selects } from "../../base/failures/failure-selectors.js";
import { qualifiedName } from "../../base/metrics/subject.js";
import { namePattern } from "../../base/name-pattern.js";
import { EXCUSABLE_HARMS } from "../../cluster/model/requirements.js";
import type { RequiredRecovery } from "../trial-facts.js";
import type { Harm } from "./harms.js";
import type { Outcome } from "./judge.js";
import type { Reason } from "./reasons.js";
import type { Requirements } from "./requirements.js";

export function unmetRequirements(outcome: Outcome, { recovery }: Requirements): Reason[] {
  if (recovery === undefined || !mustRecover(outcome, recovery)) return [];
  const exceptions = recovery.except.filter(({ under }) => isUnder(under, outcome));
  // The capacity has fields of its own.
  const isExcused = ({ kind, of }: Harm): boolean =>
    exceptions.some(
      (one) => (one.harms ?? EXCUSABLE_HARMS).some((harm) => harm === kind) && namePattern(one.of).test(of),
    );
  return (outcome.harms ?? [])
    .flatMap((harm) => (isExcused(harm) ? [] : (excessOf(harm, outcome, recovery) ?? [])))
    .map((harm) => ({ kind: "requirement", of: harm.of, harm }));
}

/** Returns a doubt if the requirements name a failure that none of the outcomes had. */
export function untriedRequirements(outcomes: readonly Outcome[], { recovery }: Requirements): Reason[] {
  const untried =
    recovery?.recoverFrom?.filter((one) => !outcomes.some((outcome) => isUnder([one], outcome))) ?? [];
  return untried.length === 0 ? [] : [{ kind: "untriedRecovery", of: "cluster", failures: untried }];
}

/** What must work after a failure must also work without one. */
export function mustRecover(
  outcome: Pick<Outcome, "failure" | "occurred">,
  recovery: Pick<RequiredRecovery, "recoverFrom"> | undefined,
): boolean {
  return recovery !== undefined && (outcome.failure === undefined || isUnder(recovery.recoverFrom, outcome));
}

/** Without a load model, a few pods answer all requests. A recovery counts only once there is capacity for the others. */
export function secondsUntilCapacity(outcome: Outcome, recovery: RequiredRecovery): number {
  const capacity = capacityUnder(outcome, recovery) ?? 0;
  const times = outcome.harms?.map((harm) =>
    harm.kind === "growth" ? (stepTo(capacity, harm)?.seconds ?? 0) : 0,
  );
  return Math.max(0, ...(times ?? []));
}

/** Returns the part of the harm that is not allowed. */
function excessOf(harm: Harm, outcome: Outcome, recovery: RequiredRecovery): Harm | undefined {
  const capacity = capacityUnder(outcome, recovery);
  const waiting = outcome.failure === undefined ? [] : recovery.allowPending.map(namePattern);
  const mayWait = (pod: string): boolean => waiting.some((pattern) => pattern.test(pod));
  switch (harm.kind) {
    case "pending": {
      if (harm.isIdle && recovery.standbys.includes(harm.cluster ?? "")) return undefined;
      if ((capacity ?? 1) < 1 && outcome.harms?.some(({ kind }) => kind === "capacity")) return undefined;
      const names = harm.names?.filter((pod) => !mayWait(pod));
      if (names === undefined) return harm;
      return names.length > 0 ? { ...harm, names, pods: names.length } : undefined;
    }
    case "unreplaced":
      // The patterns match the names of pods, and a pod that was never created has none.
      return mayWait(`${qualifiedName(harm.of)}-0`) ? undefined : harm;
    case "capacity":
      // The pods that may stay Pending are part of the load, so the other Pending pods decide instead.
      if (capacity === 1 && waiting.length > 0 && !harm.lacksReplicas) return undefined;
      return harm.fraction < (capacity ?? 0) - ROUNDING ? harm : undefined;
    case "growth": {
      const step = capacity === undefined ? undefined : stepTo(capacity, harm);
      if (step === undefined) return undefined;
      const isLate = outcome.verdicts.some(
        ({ value, objective: { metric, atMost = Infinity } }) =>
          metric === "rto" && value !== null && step.seconds > atMost,
      );
      return isLate ? { ...harm, steps: [step] } : undefined;
    }
    default:
      return harm;
  }
}

/** A percentage and the same ratio of two requests can differ in their last bit. */
const ROUNDING = 1e-9;

/** Returns the step from which the capacity is there for good, or else as much of it as there will be. */
function stepTo(capacity: number, { steps }: Harm<"growth">) {
  const needed = Math.min(capacity, steps.at(-1)?.fraction ?? 0) - ROUNDING;
  return steps[steps.findLastIndex(({ fraction }) => fraction < needed) + 1];
}

/** If failures share their runs, the capacity is what the largest of them leaves. */
function capacityUnder({ occurred = [] }: Outcome, { capacities }: RequiredRecovery): number | undefined {
  const own = capacities.filter(({ failure }) => occurred.some(({ name }) => name === failure));
  return own.length === 0 ? undefined : Math.min(...own.map(({ fraction }) => fraction));
}

function isUnder(
  selectors: readonly FailureSelector[] | undefined,
  { occurred = [] }: Pick<Outcome, "occurred">,
): boolean {
  return selectors?.some((selector) => occurred.some((failure) => selects(selector, failure))) ?? true;
}
