/**
 * Decides whether runs pass. `run`, `compare`, `plan` and `drill` share {@link judge}, so that they apply the same rules.
 * ../worst-case/schedule-trials.ts calls it too, but differs in two ways that it explains. `check` has rules of its own.
 *
 * Met objectives are not enough for a pass: the failure may have found no target, or it may have taken down a Service on
 * which nobody set an objective. Nor is all harm a reason to warn, because an objective may allow it. The decision therefore
 * has two inputs. An outcome says what happened, whatever was asked for, and the requirements say what was asked for.
 *
 * 1. Each verdict that is not a plain pass gives a reason, and so does each miss of `spec.requirements`.
 * 2. The outcome's own reasons are added, except those that the requirements make irrelevant.
 * 3. The objectives also serve as a yardstick for other Services (long-outages.ts) and for smaller losses (lost-parts.ts).
 * 4. The harm to an internal Service counts for less, or not at all (internal-services.ts).
 * 5. The reason with the highest rank (reasons.ts) decides the result. Without any reason, the result is `met`.
 *
 * For example, `web` has an RTO objective of 240 seconds:
 * - It recovers in 60 seconds. Its outage is a reason in the outcome, but the objective bounds it. The status is `pass`.
 * - It recovers in time, but `db` is down for 9 seconds and has no objective. That outage stays a reason: `warn`.
 * - It recovers in 300 seconds. The result is `missed`, and the status is `fail`.
 * - It has been down for 100 seconds when the run ends. The result is `undecided`, and the status is `fail` too.
 */

import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import { POD_RETURN_METRICS } from "../../base/metrics/scenario-metrics.ts";
import { boundsAny } from "../../base/objective-subjects.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { DATA_METRICS, isTested, type Verdict } from "../../experiments/runner/objectives.ts";
import type { CalleeOutage, RecoveryCourse } from "../../outages/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { isCovered } from "./coverage.ts";
import { harmKindOf } from "./harm-kind.ts";
import type { JudgedHarm } from "./harms.ts";
import { withInternalServices } from "./internal-services.ts";
import {
  calleeOutagesField,
  type EndedServiceOutage,
  longCalleeOutages,
  longOutageReasons,
} from "./long-outages.ts";
import { type PartHarm, partReasons } from "./lost-parts.ts";
import {
  type FullReasonKind,
  fullKindOf,
  type JudgedResult,
  REASONS,
  RESULTS,
  type Reason,
  ranked,
} from "./reasons.ts";
import { mustRecover, unmetRequirements } from "./required-recovery.ts";
import { REQUEST_METRICS, type Requirements, requiresAnything } from "./requirements.ts";

export { isTested };

/** A measured value beside the bound of its objective. */
export type ObjectiveMeasurement = Omit<Verdict, "mean" | "detail">;

/** An objective, with one of the subjects that it matches. */
export type SubjectBound = Pick<ObjectiveMeasurement, "of" | "objective">;

/**
 * What the runs of one policy showed under one failure, or without any. The shards of studies and the journals of designs
 * store it, so a key can be renamed only if ../released-reasons.ts translates it.
 */
export interface PolicyOutcome {
  /** It is absent if nothing failed. Failures that share their runs share an outcome, with their names joined. */
  readonly failure?: string;
  /** Set if the failures take turns, so that each has runs of its own. */
  readonly hasOwnRuns?: true;
  /** The failures that occurred in the runs. */
  readonly occurred?: readonly ClassifiedFailure[];
  /** The failure whose turn it was, if it did not occur. */
  readonly absent?: ClassifiedFailure;
  readonly verdicts: readonly ObjectiveMeasurement[];
  /** The worst course of the Services and the quorums. */
  readonly course?: RecoveryCourse | undefined;
  /** The course of the missing and Pending pods. */
  readonly capacityCourse?: RecoveryCourse | undefined;
  /** The reasons that may count against the outcome, depending on the requirements. */
  readonly reasons?: readonly Reason[];
  /** What may miss `spec.requirements`. */
  readonly harms?: readonly JudgedHarm[];
  /** The outages that may be too long for a Service without an objective. */
  readonly endedOutages?: readonly EndedServiceOutage[];
  /** The outages that may be too long for a Service that is only called. */
  readonly calleeOutages?: readonly CalleeOutage[];
  /** The harms that may miss the objective for a larger place. */
  readonly partHarms?: readonly PartHarm[];
}

export interface Judgement {
  readonly result: JudgedResult;
  /** They are ranked, and the first decides the result. */
  readonly reasons: readonly Reason[];
  /**
   * The lost data and the lasting outages under failures that nothing covers, if there are any. They are reported, but do
   * not change the result. The worst comes first.
   */
  readonly uncovered?: readonly Reason[];
  /** The Services that are only called, and fail for longer than any RTO allowed. They do not change the result either. */
  readonly calleeOutages?: readonly CalleeOutage[];
}

/** A simplification that makes one of these look too good can do the same to a required recovery. */
const RECOVERY_METRICS: readonly string[] = ["rto", "podsPendingAtEnd"];

/** These are reported even under a failure that nothing covers. The worst comes first. */
const GRAVE_KINDS: readonly FullReasonKind[] = ["lastingOutage/requests", "dataLoss", "lastingOutage/quorum"];

export function judge(outcome: PolicyOutcome, requirements: Requirements): Judgement {
  const hasRequirements = requiresAnything(requirements);
  const reasons = reasonsFor(outcome, requirements).filter(
    ({ kind }) => hasRequirements || REASONS[kind].always,
  );
  const [weightiest] = reasons;
  const resultWithoutReason = hasRequirements ? "met" : "none";
  const { failure = "", reasons: outcomeReasons = [] } = outcome;
  const uncovered = isCovered(outcome, requirements)
    ? []
    : outcomeReasons.map((reason) => ({ ...reason, failure }));
  return {
    result: weightiest ? REASONS[weightiest.kind].result : resultWithoutReason,
    reasons,
    ...graveAmong(uncovered),
    ...calleeOutagesField(longCalleeOutages(outcome, requirements.objectives)),
  };
}

/** Returns the ranked reasons, including those that {@link judge} counts only if something is required. */
export function reasonsFor(outcome: PolicyOutcome, requirements: Requirements): Reason[] {
  const { failure, verdicts, reasons: outcomeReasons = [] } = outcome;
  const relevant = isCovered(outcome, requirements)
    ? outcomeReasons.filter((reason) => !isMinor(reason) && isRelevant(reason, outcome, requirements))
    : [];
  const reasons = ranked([
    ...verdicts.flatMap((verdict) => reasonOfVerdict(verdict, outcome) ?? []),
    ...unmetRequirements(outcome, requirements),
    ...withInternalServices(
      [...relevant, ...longOutageReasons(outcome, requirements.objectives)],
      objectivesUnder(outcome, requirements.objectives),
      requirements,
    ),
    ...partReasons(outcome, requirements.objectives),
  ]);
  return failure === undefined ? reasons : reasons.map((reason) => ({ ...reason, failure }));
}

/** Returns the judgement of a whole, such as all failures of a scenario. It is as bad as its worst part. */
export function combined(parts: readonly Judgement[]): Judgement {
  return {
    result: RESULTS.find((result) => parts.some((part) => part.result === result)) ?? "none",
    reasons: ranked(parts.flatMap(({ reasons }) => reasons)),
    ...graveAmong(parts.flatMap(({ uncovered = [] }) => uncovered)),
    ...calleeOutagesField(parts.flatMap(({ calleeOutages = [] }) => calleeOutages)),
  };
}

/**
 * Adds reasons that concern no single outcome, such as input that is not simulated. They are judged without requirements,
 * so only the kinds that `always` count have an effect.
 */
export function withReasons(judgement: Judgement, reasons: readonly Reason[]): Judgement {
  return combined([judgement, judge({ verdicts: [], reasons }, { objectives: [] })]);
}

/** Marks the reasons as those of one policy, variant or layout of a comparison. */
export function ofCandidate({ reasons, uncovered = [], ...rest }: Judgement, candidate: string): Judgement {
  const mark = (reason: Reason): Reason => ({ ...reason, candidate });
  return { ...rest, reasons: reasons.map(mark), ...graveAmong(uncovered.map(mark)) };
}

export function reliesOn({ reasons }: Judgement, name: SimplificationName): boolean {
  return reasons.some((reason) => reason.kind === "simplification" && reason.name === name);
}

/** A minor reason, such as pods that only wait for a repair, changes no result. A PASS lists it as an assumption. */
export function isMinor(reason: Reason): boolean {
  return "isMinor" in reason && reason.isMinor === true;
}

/** A verdict that could not be judged is neither met nor missed. */
export function isMissed({ met, judged }: ObjectiveMeasurement): boolean {
  return !met && judged !== false;
}

/** Whether the objective bounds one of `metrics`, for the cluster or one of `subjects`. Without those, any subject will do. */
export function isAbout(
  objective: Objective,
  metrics: readonly string[],
  subjects?: readonly string[],
): boolean {
  if (!metrics.includes(objective.metric)) return false;
  return subjects === undefined || boundsAny(objective, ["cluster", ...subjects]);
}

/** A repair ends an outage, but brings back no store whose every copy is lost, so such a loss comes before all others. */
function graveAmong(reasons: readonly Reason[]): Pick<Judgement, "uncovered"> {
  const isTotalLoss = (reason: Reason): boolean => reason.kind === "dataLoss" && reason.isTotal === true;
  const uncovered = GRAVE_KINDS.flatMap((kind) =>
    reasons.filter((reason) => fullKindOf(reason) === kind),
  ).sort((a, b) => Number(isTotalLoss(b)) - Number(isTotalLoss(a)));
  return uncovered.length > 0 ? { uncovered } : {};
}

/** Returns undefined if the objective is met in every run. */
function reasonOfVerdict(verdict: ObjectiveMeasurement, outcome: PolicyOutcome): Reason | undefined {
  const { objective, of, met, judged, sharedWith, untested, missedRuns } = verdict;
  const { metric } = objective;
  if (untested) return { kind: "noSuchFailure", of, failures: untested };
  if (sharedWith) return { kind: "sharedRuns", of, metric };
  if (judged === false) return { kind: "noRun", of };
  if (met) return missedRuns > 0 ? { kind: "missedRuns", of, metric } : undefined;
  return couldHoldInLongerRun(verdict, outcome)
    ? { kind: "runTooShort", about: "objective", of, metric }
    : { kind: "objective", of, metric };
}

/** That needs a value which was still within its bound when the run ended, and harm that does not wait for the repair. */
function couldHoldInLongerRun(
  { objective, worst }: ObjectiveMeasurement,
  { course, capacityCourse }: PolicyOutcome,
): boolean {
  const { metric, atMost = 0 } = objective;
  // Lost data is censored if no copy is left, which a longer run does not change.
  if (DATA_METRICS.includes(metric)) return false;
  const endedWithinBound = worst?.censored === true && worst.value <= atMost;
  if (!endedWithinBound) return false;
  if (metric === "rto") return course === "unknown";
  return course !== "untilRepair" && capacityCourse !== "untilRepair";
}

/** Whether one of the outcome's own reasons counts, given what is required. Most kinds always do. */
function isRelevant(reason: Reason, outcome: PolicyOutcome, requirements: Requirements): boolean {
  const { verdicts } = outcome;
  const isOnItsData = ({ of, objective }: ObjectiveMeasurement): boolean =>
    of === reason.of && DATA_METRICS.includes(objective.metric);
  switch (reason.kind) {
    case "dataLoss":
      // If an objective bounds the loss, its verdict decides.
      return !verdicts.some(isOnItsData);
    case "runTooShort":
      // Only the loss of data is found without an objective, and it matters only to one that seems to be met.
      return verdicts.some((verdict) => verdict.met && isOnItsData(verdict));
    case "untriedWayBack":
      // Unless an objective seems to allow the writes that a second primary loses, that loss is a reason itself.
      return (
        reason.splitStore === undefined ||
        verdicts.some(
          ({ of, objective, met }) =>
            met && of === reason.splitStore && DATA_METRICS.includes(objective.metric),
        )
      );
    case "wasDown":
      // A failure that misses an RTO objective has tested something after all. See `withOverridingMisses`.
      return !verdicts.some(
        (verdict) =>
          verdict.objective.metric === "rto" &&
          isMissed(verdict) &&
          reason.unlessMissed !== undefined &&
          (verdict.of === reason.of || reason.unlessMissed.includes(verdict.of)),
      );
    case "untestedStore":
      // A store whose pods never ran accepts no write. Their state is then the reason, unless an objective needs the test.
      return verdicts.some(isOnItsData) || !outcome.reasons?.some((other) => isBadStateOf(reason.of, other));
    case "uncoveredOutage":
      return !isBounded(reason, outcome, requirements);
    case "noRunningPod":
      // If an objective bounds that time, its verdict decides.
      return !verdicts.some(
        ({ of, objective }) => of === reason.of && POD_RETURN_METRICS.includes(objective.metric),
      );
    case "atRisk":
      return isRequired(reason.objective, requirements);
    case "doubt":
      return isRequired(reason.miss.objective, requirements);
    case "simplification":
      return canHideMiss(reason, outcome, requirements);
    default:
      return true;
  }
}

function isBadStateOf(workload: string, reason: Reason): boolean {
  return reason.of === workload && harmKindOf(reason) === "state" && !isMinor(reason);
}

/** A miss that the challenge has found names its objective. Without one, it is a miss of `spec.requirements`. */
function isRequired(missed: Objective | undefined, { objectives, recovery }: Requirements): boolean {
  if (missed === undefined) return recovery !== undefined;
  return objectives.some((objective) => isDeepEqual(objective, missed));
}

/** Whether an objective on the Service, or on a workload behind it, says how much of an outage is acceptable. */
function isBounded(
  { of, workloads, secondsAnyway }: Reason<"uncoveredOutage">,
  outcome: PolicyOutcome,
  { objectives }: Requirements,
): boolean {
  const isOnService = (objective: Objective): boolean =>
    isAbout(objective, REQUEST_METRICS, [of, ...workloads]);
  if (secondsAnyway === undefined) return objectivesUnder(outcome, objectives).some(isOnService);
  // The RTO does not measure an outage that no failure caused, but its bound still says how long one may last.
  return objectives.some(
    (objective) =>
      isOnService(objective) && (objective.metric !== "rto" || secondsAnyway <= (objective.atMost ?? 0)),
  );
}

/** A simplification matters only to a requirement that seems to hold, and that it can make look better than it is. */
function canHideMiss(
  { metrics, subjects, worstSeconds }: Reason<"simplification">,
  outcome: PolicyOutcome,
  { objectives, recovery }: Requirements,
): boolean {
  // A required recovery has no time limit, so a known worst time cannot miss it.
  const canHideLastingHarm =
    worstSeconds === undefined && metrics.some((metric) => RECOVERY_METRICS.includes(metric));
  if (canHideLastingHarm && mustRecover(outcome, recovery)) return true;
  // What brings back all pods too early can do the same for the first.
  const flattered = metrics.includes("fullCapacity") ? [...metrics, ...POD_RETURN_METRICS] : metrics;
  return objectivesUnder(outcome, objectives).some((objective) => {
    const allowsWorstCase = (objective.atMost ?? 0) >= (worstSeconds ?? Infinity);
    return (
      isAbout(objective, flattered, subjects) &&
      !allowsWorstCase &&
      !outcome.verdicts.some((verdict) => verdict.objective === objective && isMissed(verdict))
    );
  });
}

/**
 * Returns the objectives that apply to the outcome's failure. One without `under` always does, although it has no verdict
 * under a failure that did not affect its subject.
 */
function objectivesUnder({ verdicts }: PolicyOutcome, objectives: readonly Objective[]): Objective[] {
  return objectives.filter(
    (objective) => !objective.under || verdicts.some((verdict) => isDeepEqual(verdict.objective, objective)),
  );
}
