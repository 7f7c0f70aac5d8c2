/**
 * The only place that decides whether runs pass. An outcome says what happened, whatever was asked for, and the
 * requirements say what was asked for. Every command calls {@link judge} with the two.
 */

import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import { namePattern } from "../../base/name-pattern.js";
import type { SimplificationName } from "../../base/simplification-names.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import { DATA_METRICS, type Verdict } from "../../experiments/runner/objectives.js";
import type { RecoveryCourse } from "../../outages/types.js";
import type { Objective } from "../../scenario/objectives.js";
import { isCovered } from "./coverage.js";
import type { JudgedHarm } from "./harms.js";
import { type JudgedResult, REASONS, RESULTS, type Reason, ranked } from "./reasons.js";
import { mustRecover, unmetRequirements } from "./required-recovery.js";
import { type Requirements, requiresAnything } from "./requirements.js";

/** A measured value beside the bound of its objective. */
export type ObjectiveMeasurement = Omit<Verdict, "mean" | "detail">;

/** An objective, with one of the subjects that it matches. */
export type SubjectBound = Pick<ObjectiveMeasurement, "of" | "objective">;

/** What the runs of one policy showed under one failure, or without any. It is plain data. */
export interface PolicyOutcome {
  /** Failures that share their runs share an outcome, with their names joined. */
  readonly failure?: string;
  /** Set if the failures take turns. */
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
  /** What may count against the outcome, depending on the objectives. */
  readonly doubts?: readonly Reason[];
  readonly harms?: readonly JudgedHarm[];
}

export interface Judgement {
  readonly result: JudgedResult;
  /** The first decides the result. */
  readonly reasons: readonly Reason[];
  /** The lost data and the lasting outages under failures that nothing covers, if there are any. The worst comes first. */
  readonly uncovered?: readonly Reason[];
}

/** The objectives on these metrics bound the outages of a Service. */
export const REQUEST_METRICS: readonly string[] = ["availability", "requestsLost", "rto"];

/** What flatters one of these can also flatter a required recovery. */
const RECOVERY_METRICS: readonly string[] = ["rto", "podsPendingAtEnd"];

export function judge(outcome: PolicyOutcome, requirements: Requirements): Judgement {
  const isRequired = requiresAnything(requirements);
  const reasons = reasonsFor(outcome, requirements).filter(({ kind }) => isRequired || REASONS[kind].always);
  const [first] = reasons;
  const { failure = "", doubts = [] } = outcome;
  const uncovered = isCovered(outcome, requirements) ? [] : doubts.map((one) => ({ ...one, failure }));
  return {
    result: first ? REASONS[first.kind].result : isRequired ? "met" : "none",
    reasons,
    ...gravest(uncovered),
  };
}

const GRAVE_KINDS: readonly Reason["kind"][] = ["dataLoss", "lastingOutage", "noQuorum"];

function gravest(doubts: readonly Reason[]): Pick<Judgement, "uncovered"> {
  const uncovered = GRAVE_KINDS.flatMap((kind) => doubts.filter((one) => one.kind === kind));
  return uncovered.length > 0 ? { uncovered } : {};
}

/** The ranked reasons, including those that count only if something is required. */
export function reasonsFor(outcome: PolicyOutcome, requirements: Requirements): Reason[] {
  const { failure, verdicts } = outcome;
  const doubts = isCovered(outcome, requirements)
    ? (outcome.doubts ?? []).filter((one) => !isMinor(one))
    : [];
  return ranked([
    ...verdicts.flatMap((verdict) => reasonOf(verdict, outcome) ?? []),
    ...unmetRequirements(outcome, requirements),
    ...doubts.filter((doubt) => counts(doubt, outcome, requirements)),
  ]).map((reason) => (failure === undefined ? reason : { ...reason, failure }));
}

/** Returns the judgement of a whole, such as all failures of a scenario. It is as bad as its worst part. */
export function combined(parts: readonly Judgement[]): Judgement {
  return {
    result: RESULTS.find((result) => parts.some((part) => part.result === result)) ?? "none",
    reasons: ranked(parts.flatMap(({ reasons }) => reasons)),
    ...gravest(parts.flatMap(({ uncovered = [] }) => uncovered)),
  };
}

/** Adds doubts that concern no single outcome, such as input that is not simulated. */
export function withReasons(judgement: Judgement, doubts: readonly Reason[]): Judgement {
  return combined([judgement, judge({ verdicts: [], doubts }, { objectives: [] })]);
}

/** Marks the reasons as those of one policy, variant or layout of a comparison. */
export function ofCandidate({ result, reasons, uncovered = [] }: Judgement, candidate: string): Judgement {
  const marked = (some: readonly Reason[]): Reason[] => some.map((reason) => ({ ...reason, candidate }));
  return { result, reasons: marked(reasons), ...gravest(marked(uncovered)) };
}

/** The label of a verdict. There is none if nothing is required and nothing is in doubt. */
export type VerdictStatus = "pass" | "warn" | "fail" | "none";

const STATUSES: Readonly<Record<JudgedResult, VerdictStatus>> = {
  missed: "fail",
  undecided: "fail",
  untested: "warn",
  warn: "warn",
  met: "pass",
  none: "none",
};

export function statusOf({ result }: Pick<Judgement, "result">): VerdictStatus {
  return STATUSES[result];
}

export function fails(judgement: Pick<Judgement, "result">): boolean {
  return statusOf(judgement) === "fail";
}

/** A state is no harm. Under a PASS, it is listed as an assumption. */
export function isMinor(doubt: Reason): boolean {
  return (
    ("isMinor" in doubt && doubt.isMinor === true) ||
    ("measuredBy" in doubt && doubt.measuredBy !== undefined)
  );
}

export function isAtRisk({ reasons }: Judgement): boolean {
  return reasons.some(({ kind }) => kind === "atRisk" || kind === "unchallenged");
}

export function reliesOn({ reasons }: Judgement, name: SimplificationName): boolean {
  return reasons.some((one) => one.kind === "simplification" && one.name === name);
}

export function isMissed({ met, judged }: ObjectiveMeasurement): boolean {
  return !met && judged !== false;
}

export function isTested({ runs, unharmed, met }: ObjectiveMeasurement): boolean {
  return runs > 0 || unharmed === true || !met;
}

function reasonOf(
  verdict: ObjectiveMeasurement,
  { course, capacityCourse }: PolicyOutcome,
): Reason | undefined {
  const { objective, of, met, judged, sharedWith, untested, missedRuns, worst } = verdict;
  const { metric, atMost = 0 } = objective;
  if (untested) return { kind: "noSuchFailure", of, failures: untested };
  if (sharedWith) return { kind: "sharedRuns", of, metric };
  if (judged === false) return { kind: "noRun", of };
  if (met) return missedRuns > 0 ? { kind: "missedRuns", of, metric } : undefined;
  // Lost data is censored if no copy is left, which a longer run does not change.
  const isCutShort = worst?.censored === true && worst.value <= atMost && !DATA_METRICS.includes(metric);
  const mayStillHold =
    isCutShort &&
    (metric === "rto" ? course === "unknown" : ![course, capacityCourse].includes("untilRepair"));
  return mayStillHold
    ? { kind: "runTooShort", about: "objective", of, metric }
    : { kind: "objective", of, metric };
}

/** Harm that an objective bounds is that objective's business. A simplification matters only to what it can flatter. */
function counts(doubt: Reason, outcome: PolicyOutcome, { objectives, recovery }: Requirements): boolean {
  const { verdicts } = outcome;
  const needsRecovery = mustRecover(outcome, recovery);
  // An objective for all failures has no verdict under one that did not affect its subject.
  const applying = objectives.filter(
    (one) => !one.under || verdicts.some(({ objective }) => isDeepEqual(objective, one)),
  );
  switch (doubt.kind) {
    case "dataLoss":
      return !verdicts.some(
        ({ of, objective }) => of === doubt.of && DATA_METRICS.includes(objective.metric),
      );
    case "runTooShort":
      // Only the loss of data is found without an objective, and it matters only to one that seems to be met.
      return verdicts.some(
        ({ of, objective, met }) => met && of === doubt.of && DATA_METRICS.includes(objective.metric),
      );
    case "wasDown":
      return !verdicts.some(
        (one) => one.objective.metric === "rto" && isMissed(one) && doubt.unlessMissed?.includes(one.of),
      );
    case "uncoveredOutage":
      // The RTO does not measure an outage that no failure caused, but still says how long one may last.
      return !(doubt.secondsAnyway === undefined ? applying : objectives).some(
        (one) =>
          isAbout(one, REQUEST_METRICS, [doubt.of, ...doubt.workloads]) &&
          (one.metric !== "rto" || (doubt.secondsAnyway ?? 0) <= (one.atMost ?? 0)),
      );
    case "atRisk":
    case "doubt": {
      const { objective } = doubt.kind === "doubt" ? doubt.miss : doubt;
      return objective ? objectives.some((one) => isDeepEqual(one, objective)) : recovery !== undefined;
    }
    case "simplification":
      if (
        needsRecovery &&
        doubt.worstSeconds === undefined &&
        doubt.metrics.some((metric) => RECOVERY_METRICS.includes(metric))
      )
        return true;
      return applying.some(
        (one) =>
          isAbout(one, doubt.metrics, doubt.subjects) &&
          (one.atMost ?? 0) < (doubt.worstSeconds ?? Infinity) &&
          !verdicts.some((verdict) => verdict.objective === one && isMissed(verdict)),
      );
    default:
      return true;
  }
}

export function isAbout(
  { metric, of }: Objective,
  metrics: readonly string[],
  subjects?: readonly string[],
): boolean {
  if (!metrics.includes(metric)) return false;
  const pattern = namePattern(of);
  return subjects === undefined || ["cluster", ...subjects].some((subject) => pattern.test(subject));
}

export function worseStatusFirst(a: VerdictStatus, b: VerdictStatus): number {
  const order = RESULTS.map((result) => STATUSES[result]);
  return order.indexOf(a) - order.indexOf(b);
}
