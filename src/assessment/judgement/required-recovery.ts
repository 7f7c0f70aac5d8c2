/**
 * Compares the harms of an outcome (harms.ts) with `spec.requirements`.
 *
 * The requirements forbid every lasting harm, and then list what they allow: exceptions, pods that may stay Pending, and a
 * capacity below 100 %. This module removes what is allowed, and makes a reason of each harm that remains. It also finds the
 * requirements that no failure has tested, because the absence of harm proves nothing about those.
 *
 * For example, 60 % of the load must fit after the loss of a centre, and the RTO objective is 120 seconds. In the minutes
 * after the failure, 20 %, 50 %, 60 % and 100 % fit. The capacity is there from 120 seconds on, which meets the requirement.
 * With 20 %, 70 %, 50 % and 70 %, it stays only from 180 seconds on, which misses it.
 */

import { type FailureSelector, selects, untestedSelectors } from "../../base/failures/failure-selectors.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { namePattern, podSelection } from "../../base/name-pattern.ts";
import { EXCUSABLE_HARMS } from "../../cluster/model/requirements.ts";
import type { RequiredRecovery } from "../../outages/trial-facts.ts";
import type { CapacityStep, JudgedHarm } from "./harms.ts";
import type { PolicyOutcome } from "./judge.ts";
import type { Reason } from "./reasons.ts";
import type { Requirements } from "./requirements.ts";

type OutcomeFailure = Pick<PolicyOutcome, "failure" | "occurred">;

/** A percentage and the same ratio of two requests can differ in their last bit. */
const ROUNDING = 1e-9;

export function unmetRequirements(outcome: PolicyOutcome, { recovery }: Requirements): Reason[] {
  if (recovery === undefined || !hasRequirement(outcome, recovery)) return [];
  // If no recovery from this failure is required, only `capacityWithout` applies.
  const needsRecovery = mustRecover(outcome, recovery);
  const exceptions = recovery.except.filter(({ under }) => isUnder(under, outcome));
  return (outcome.harms ?? [])
    .filter(({ kind }) => needsRecovery || kind === "capacity" || kind === "growth")
    .filter((harm) => !exceptions.some((exception) => excuses(exception, harm)))
    .flatMap((harm) => forbiddenPartOf(harm, outcome, recovery) ?? [])
    .map(reasonOfHarm);
}

/** Whether the reason is a harm that makes `spec.requirements` fail, for certain or because the run ended too early. */
export function failsRequirement(
  reason?: Reason,
): reason is Extract<Reason<"requirement" | "runTooShort">, { harm: JudgedHarm }> {
  return reason?.kind === "requirement" || (reason?.kind === "runTooShort" && reason.about === "requirement");
}

/** Returns reasons for the requirements whose failure none of the outcomes had. */
export function untriedRequirements(
  outcomes: readonly PolicyOutcome[],
  { recovery }: Requirements,
): Reason[] {
  if (recovery === undefined) return [];
  return [
    ...untriedRecoveries(outcomes, recovery.recoverFrom ?? []),
    ...untriedCapacities(outcomes, recovery),
  ];
}

export function untriedRecoveries(
  outcomes: readonly PolicyOutcome[],
  recoverFrom: readonly FailureSelector[],
): Reason[] {
  return untriedReasons("recovery", untestedBy(outcomes, recoverFrom));
}

/** `capacityWithout` applies to the loss of its sites, even if no recovery from that is required. */
export function hasRequirement(outcome: OutcomeFailure, recovery: RequiredRecovery | undefined): boolean {
  const siteLosses = recovery?.sites?.map((site) => ({ site })) ?? [];
  return mustRecover(outcome, recovery) || isUnder(siteLosses, outcome);
}

/** What must work after a failure must also work without one. */
export function mustRecover(
  outcome: OutcomeFailure,
  recovery: Pick<RequiredRecovery, "recoverFrom"> | undefined,
): boolean {
  return recovery !== undefined && (outcome.failure === undefined || isUnder(recovery.recoverFrom, outcome));
}

/**
 * Returns the time from the failure until the required capacity is there. Without a load model, a few pods answer all
 * requests, so the RTO alone can be shorter.
 */
export function secondsUntilCapacity(outcome: PolicyOutcome, recovery: RequiredRecovery): number {
  const required = requiredFraction(outcome, recovery) ?? 0;
  const times = (outcome.harms ?? []).flatMap((harm) =>
    harm.kind === "growth" ? (stepToFraction(required, harm)?.seconds ?? []) : [],
  );
  return Math.max(0, ...times);
}

/** For a pattern that names pods, the workload is represented by its first pod. */
export function mayStayPending(
  workload: string,
  { allowPending }: Pick<RequiredRecovery, "allowPending">,
): boolean {
  const name = qualifiedName(workload);
  return podSelection(allowPending)(`${name}-0`, name);
}

/** No exception covers a lack of capacity, which has fields of its own. */
function excuses({ of, harms }: RequiredRecovery["except"][number], harm: JudgedHarm): boolean {
  return (harms ?? EXCUSABLE_HARMS).some((kind) => kind === harm.kind) && namePattern(of).test(harm.of);
}

/** Returns undefined if all of the harm is allowed. */
function forbiddenPartOf(
  harm: JudgedHarm,
  outcome: PolicyOutcome,
  recovery: RequiredRecovery,
): JudgedHarm | undefined {
  switch (harm.kind) {
    case "pending":
      return forbiddenPendingPods(harm, outcome, recovery);
    case "unreplaced":
      return outcome.failure !== undefined && mayStayPending(harm.of, recovery) ? undefined : harm;
    case "capacity": {
      const required = requiredFraction(outcome, recovery);
      return required !== undefined && harm.fraction < required - ROUNDING ? harm : undefined;
    }
    case "growth":
      return lateGrowth(harm, outcome, recovery);
    default:
      return harm;
  }
}

function forbiddenPendingPods(
  harm: JudgedHarm<"pending">,
  outcome: PolicyOutcome,
  recovery: RequiredRecovery,
): JudgedHarm | undefined {
  if (harm.isIdle && recovery.standbys.includes(harm.cluster ?? "")) return undefined;
  // If less than the whole load must fit, the harm `capacity` decides about the pods that are part of the load.
  if (harm.isCounted && (requiredFraction(outcome, recovery) ?? 1) < 1) return undefined;
  if (harm.names === undefined) return harm;
  // `allowPending` applies only after a failure.
  const isAllowed = podSelection(outcome.failure === undefined ? [] : recovery.allowPending);
  const names = harm.names.filter((pod) => !isAllowed(pod, qualifiedName(harm.of)));
  return names.length > 0 ? { ...harm, names, pods: names.length } : undefined;
}

/** The required capacity must be there within the bound of every RTO objective. The result has only the step that is late. */
function lateGrowth(
  harm: JudgedHarm<"growth">,
  outcome: PolicyOutcome,
  recovery: RequiredRecovery,
): JudgedHarm | undefined {
  const required = requiredFraction(outcome, recovery);
  const step = required === undefined ? undefined : stepToFraction(required, harm);
  if (step === undefined) return undefined;
  const isLate = outcome.verdicts.some(
    ({ value, objective: { metric, atMost = Infinity } }) =>
      metric === "rto" && value !== null && step.seconds > atMost,
  );
  return isLate ? { ...harm, steps: [step] } : undefined;
}

/** Returns the step from which the required fraction keeps fitting, or the final fraction if that is less. */
function stepToFraction(required: number, { steps }: JudgedHarm<"growth">): CapacityStep | undefined {
  const target = Math.min(required, steps.at(-1)?.fraction ?? 0) - ROUNDING;
  return steps[steps.findLastIndex(({ fraction }) => fraction < target) + 1];
}

/** Returns the fraction of the load that must fit. If failures share their runs, it is the lowest that any of them requires. */
function requiredFraction(
  { occurred = [] }: PolicyOutcome,
  { capacities }: RequiredRecovery,
): number | undefined {
  const applying = capacities.filter(({ failure }) => occurred.some(({ name }) => name === failure));
  return applying.length === 0 ? undefined : Math.min(...applying.map(({ fraction }) => fraction));
}

/** A harm that could still have ended is no certain miss. Its reason says what cut the time short. */
function reasonOfHarm(harm: JudgedHarm): Reason {
  const { of } = harm;
  if (harm.isLate) return { kind: "lateHarm", of, harm };
  if (!harm.isOpen) return { kind: "requirement", of, harm };
  if (harm.atRepair) return { kind: "earlyRepair", of, harm };
  return { kind: "runTooShort", about: "requirement", of, harm };
}

/** `capacity` needs the loss of any centre or site, and `capacityWithout` that of each site which it names. */
function untriedCapacities(outcomes: readonly PolicyOutcome[], recovery: RequiredRecovery): Reason[] {
  const { sites = [], needsLoss } = recovery;
  const mustRecoverOutcomes = outcomes.filter((outcome) => mustRecover(outcome, recovery));
  const measurements = mustRecoverOutcomes.flatMap(({ harms = [] }) =>
    harms.filter((harm) => harm.kind === "capacity"),
  );
  const hasLoss =
    measurements.length > 0 ||
    mustRecoverOutcomes.some((outcome) => isUnder(["anyCentre", "anySite", "anyIsolation"], outcome));
  if (needsLoss && !hasLoss) return untriedReasons("capacity", ["anyCentre", "anySite"]);

  const unmeasuredSites = sites
    .filter((site) => !measurements.some((measurement) => measurement.sites?.includes(site)))
    .map((site) => ({ site }));
  return untriedReasons("capacity", untestedBy(outcomes, unmeasuredSites));
}

function untriedReasons(about: "recovery" | "capacity", failures: FailureSelector[]): Reason[] {
  return failures.length === 0 ? [] : [{ kind: "untriedRequirement", about, of: "cluster", failures }];
}

/** Returns what the selectors ask for, and no outcome has tested. */
function untestedBy(
  outcomes: readonly PolicyOutcome[],
  selectors: readonly FailureSelector[],
): FailureSelector[] {
  return untestedSelectors(
    selectors,
    outcomes.flatMap(({ occurred = [] }) => occurred),
  );
}

/** Whether a selector matches a failure of the outcome. A field that the scenario omits matches every outcome. */
function isUnder(
  selectors: readonly FailureSelector[] | undefined,
  { occurred = [] }: OutcomeFailure,
): boolean {
  if (selectors === undefined) return true;
  return selectors.some((selector) => occurred.some((failure) => selects(selector, failure)));
}
