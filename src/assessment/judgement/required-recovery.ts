/** Compares the harms of an outcome with the recovery that is required. */
import { type FailureSelector, selects } from "../../base/failures/failure-selectors.js";
import { qualifiedName } from "../../base/metrics/subject.js";
import { namePattern } from "../../base/name-pattern.js";
import { EXCUSABLE_HARMS } from "../../cluster/model/requirements.js";
import type { RequiredRecovery } from "../../outages/trial-facts.js";
import type { JudgedHarm } from "./harms.js";
import type { PolicyOutcome } from "./judge.js";
import type { Reason } from "./reasons.js";
import type { Requirements } from "./requirements.js";

export function unmetRequirements(outcome: PolicyOutcome, { recovery }: Requirements): Reason[] {
  if (recovery === undefined || !hasRequirement(outcome, recovery)) return [];
  const needsRecovery = mustRecover(outcome, recovery);
  const exceptions = recovery.except.filter(({ under }) => isUnder(under, outcome));
  // The capacity has fields of its own.
  const isExcused = ({ kind, of }: JudgedHarm): boolean =>
    exceptions.some(
      (one) => (one.harms ?? EXCUSABLE_HARMS).some((harm) => harm === kind) && namePattern(one.of).test(of),
    );
  return (outcome.harms ?? [])
    .filter(({ kind }) => needsRecovery || kind === "capacity" || kind === "growth")
    .flatMap((harm) => (isExcused(harm) ? [] : (excessOf(harm, outcome, recovery) ?? [])))
    .map((harm) => {
      if (harm.isLate) return { kind: "lateHarm", of: harm.of, harm };
      if (!harm.isOpen) return { kind: "requirement", of: harm.of, harm };
      if (harm.atRepair) return { kind: "earlyRepair", of: harm.of, harm };
      return { kind: "runTooShort", about: "requirement", of: harm.of, harm };
    });
}

export function failsRequirement(
  reason?: Reason,
): reason is Extract<Reason<"requirement" | "runTooShort">, { harm: JudgedHarm }> {
  return reason?.kind === "requirement" || (reason?.kind === "runTooShort" && reason.about === "requirement");
}

/** Returns a doubt for each requirement whose failure none of the outcomes had. */
export function untriedRequirements(
  outcomes: readonly PolicyOutcome[],
  { recovery }: Requirements,
): Reason[] {
  const { recoverFrom = [], sites = [], needsLoss } = recovery ?? {};
  const required = outcomes.filter((one) => mustRecover(one, recovery));
  const measured = required.flatMap(({ harms = [] }) => harms.filter((harm) => harm.kind === "capacity"));
  const hasLoss =
    measured.length > 0 || required.some((one) => isUnder(["anyCentre", "anySite", "anyIsolation"], one));
  const places = sites.flatMap((site) => (measured.some((one) => one.sites?.includes(site)) ? [] : { site }));
  return [
    ...untriedRecoveries(outcomes, recoverFrom),
    ...doubt("capacity", needsLoss && !hasLoss ? ["anyCentre", "anySite"] : untried(places, outcomes)),
  ];
}

export function untriedRecoveries(
  outcomes: readonly PolicyOutcome[],
  required: readonly FailureSelector[],
): Reason[] {
  return doubt("recovery", untried(required, outcomes));
}

function untried(
  selectors: readonly FailureSelector[],
  outcomes: readonly PolicyOutcome[],
): FailureSelector[] {
  return selectors.filter((one) => !outcomes.some((outcome) => isUnder([one], outcome)));
}

function doubt(about: "recovery" | "capacity", failures: FailureSelector[]): Reason[] {
  return failures.length === 0 ? [] : [{ kind: "untriedRequirement", about, of: "cluster", failures }];
}

/** `capacityWithout` applies to the loss of its sites, even if no recovery from that is required. */
export function hasRequirement(
  outcome: Pick<PolicyOutcome, "failure" | "occurred">,
  recovery: RequiredRecovery | undefined,
): boolean {
  return mustRecover(outcome, recovery) || isUnder(recovery?.sites?.map((site) => ({ site })) ?? [], outcome);
}

/** What must work after a failure must also work without one. */
export function mustRecover(
  outcome: Pick<PolicyOutcome, "failure" | "occurred">,
  recovery: Pick<RequiredRecovery, "recoverFrom"> | undefined,
): boolean {
  return recovery !== undefined && (outcome.failure === undefined || isUnder(recovery.recoverFrom, outcome));
}

/** Without a load model, a few pods answer all requests. A recovery counts only once there is capacity for the others. */
export function secondsUntilCapacity(outcome: PolicyOutcome, recovery: RequiredRecovery): number {
  const capacity = capacityUnder(outcome, recovery) ?? 0;
  const times = outcome.harms?.map((harm) =>
    harm.kind === "growth" ? (stepTo(capacity, harm)?.seconds ?? 0) : 0,
  );
  return Math.max(0, ...(times ?? []));
}

/** The patterns match the names of pods, so the workload is represented by its first pod. */
export function mayStayPending(workload: string, { allowPending }: RequiredRecovery): boolean {
  return allowPending.some((pattern) => namePattern(pattern).test(`${qualifiedName(workload)}-0`));
}

/** Returns the part of the harm that is not allowed. */
function excessOf(
  harm: JudgedHarm,
  outcome: PolicyOutcome,
  recovery: RequiredRecovery,
): JudgedHarm | undefined {
  const capacity = capacityUnder(outcome, recovery);
  const waiting = outcome.failure === undefined ? [] : recovery.allowPending.map(namePattern);
  const mayWait = (pod: string): boolean => waiting.some((pattern) => pattern.test(pod));
  switch (harm.kind) {
    case "pending": {
      if (harm.isIdle && recovery.standbys.includes(harm.cluster ?? "")) return undefined;
      if ((capacity ?? 1) < 1 && harm.isCounted) return undefined;
      const names = harm.names?.filter((pod) => !mayWait(pod));
      if (names === undefined) return harm;
      return names.length > 0 ? { ...harm, names, pods: names.length } : undefined;
    }
    case "unreplaced":
      return outcome.failure !== undefined && mayStayPending(harm.of, recovery) ? undefined : harm;
    case "capacity":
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

/** Returns the step from which the required capacity stays available, or the final capacity if that is less. */
function stepTo(capacity: number, { steps }: JudgedHarm<"growth">) {
  const needed = Math.min(capacity, steps.at(-1)?.fraction ?? 0) - ROUNDING;
  return steps[steps.findLastIndex(({ fraction }) => fraction < needed) + 1];
}

/** If failures share their runs, the capacity is what the largest of them leaves. */
function capacityUnder(
  { occurred = [] }: PolicyOutcome,
  { capacities }: RequiredRecovery,
): number | undefined {
  const own = capacities.filter(({ failure }) => occurred.some(({ name }) => name === failure));
  return own.length === 0 ? undefined : Math.min(...own.map(({ fraction }) => fraction));
}

function isUnder(
  selectors: readonly FailureSelector[] | undefined,
  { occurred = [] }: Pick<PolicyOutcome, "occurred">,
): boolean {
  return selectors?.some((selector) => occurred.some((failure) => selects(selector, failure))) ?? true;
}
