/** Summarises the verdicts of each objective over all its subjects and policies. */

import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import { isMissed, isTested } from "../../assessment/judgement/judge.ts";
import { judgeObjective, NO_TEST } from "../../assessment/judgement/judge-scenario.ts";
import { fails, statusOf, worseStatusFirst } from "../../assessment/label.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { present } from "../../base/assert.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { boundText } from "../../base/metrics/metric-text.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { listText, nameText } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { failureTurnsOf } from "../../experiments/statistics/failure-runs.ts";
import { repairOutlookOf } from "../../outages/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { Health } from "../data/report.ts";
import { type EntryOrder, entryOrderOf } from "./entry-order.ts";
import { calleesText, measuredText, objectiveCells, objectiveSentence } from "./objective-text.ts";
import type { ObjectiveResult } from "./types.ts";

/**
 * Returns one result for each objective, the missed ones first. Meeting objectives that the user did not choose
 * is no pass. In a comparison, only the reasons against the `chosen` policies count.
 */
export function objectiveResults(
  verdicts: readonly ObjectiveMeasurement[],
  input: ScenarioResults,
  chosen?: readonly string[],
): ObjectiveResult[] {
  const hasPolicies = new Set(verdicts.map(({ policy }) => policy)).size > 1;
  const groups = Map.groupBy(verdicts, ({ objective }) => JSON.stringify(objective));
  const entries = entryOrderOf(input);
  return [...groups.values()]
    .map((group) => group.toSorted((a, b) => entries.placeOf(a.of) - entries.placeOf(b.of)))
    .flatMap((group) => statedForUsers(group, { hasPolicies, input, chosen, entries }))
    .sort(
      (a, b) =>
        Number(a.hasNoSubject ?? false) - Number(b.hasNoSubject ?? false) ||
        worseStatusFirst(a.status, b.status),
    );
}

/**
 * Returns the tested objectives that a verdict can state: the missed ones first, and then those on the recovery. An internal
 * Service comes after users and data, and of the met objectives the one with the least margin comes first.
 */
export function statedObjectives(results: readonly ObjectiveResult[]): ObjectiveResult[] {
  const rank = ({ status, metric, untested, isUndecided }: ObjectiveResult): number =>
    (status === "fail" ? (isUndecided ? 2 : 0) : status === "warn" && !untested ? 4 : 6) +
    Number(metric !== "rto" && metric !== "rpo");
  return results
    .filter(({ status, untested, hasNoSubject }) => status !== "none" && untested !== "all" && !hasNoSubject)
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        (a.status === "pass" && b.status === "pass"
          ? usedFraction(b) - usedFraction(a)
          : Number(a.isInternal === true) - Number(b.isInternal === true)),
    )
    .slice(0, STATED_MAX);
}

const STATED_MAX = 2;

/** Only a bound above 0 on a time after a failure has a margin to compare. */
function usedFraction({ spareSeconds, objective }: ObjectiveResult): number {
  if (spareSeconds === undefined) return 0;
  return 1 - spareSeconds / present(objective.atMost, "only an upper bound has time to spare");
}

/** Returns the verdict that is furthest from meeting its objective. */
export function worstVerdict(verdicts: readonly ObjectiveMeasurement[]): ObjectiveMeasurement | undefined {
  const excess = ({
    objective: { atLeast, atMost = 0 },
    value,
    missedRuns,
  }: ObjectiveMeasurement): number => {
    if (value === null) return missedRuns > 0 ? Number.MAX_VALUE : -Number.MAX_VALUE;
    return atLeast === undefined ? value - atMost : atLeast - value;
  };
  const rank = (one: ObjectiveMeasurement): number =>
    isMissed(one) ? 3 : one.sharedWith ? 2 : Number(one.missedRuns > 0);
  return verdicts.toSorted(
    (a, b) =>
      rank(b) - rank(a) ||
      excess(b) - excess(a) ||
      b.missedRuns - a.missedRuns ||
      Number(isTested(b)) - Number(isTested(a)),
  )[0];
}

/** Of equally bad verdicts, that under a failure which leaves no node says the least about the design. */
function survivableFirst(
  group: readonly ObjectiveMeasurement[],
  { runs }: ScenarioResults,
): ObjectiveMeasurement[] {
  const total = new Set(
    runs.flatMap(({ causes }) =>
      causes.flatMap(({ failure, facts }) => (facts?.hasLostAllNodes && failure) || []),
    ),
  );
  const isTotal = ({ failure }: ObjectiveMeasurement): boolean => failure !== undefined && total.has(failure);
  return group.toSorted((a, b) => Number(isTotal(a)) - Number(isTotal(b)));
}

interface Context {
  readonly hasPolicies: boolean;
  readonly input: ScenarioResults;
  readonly chosen: readonly string[] | undefined;
  readonly entries: EntryOrder;
}

/** The value that an objective has reached is its worst, but its sentence is about a miss that users see if there is one. */
function statedForUsers(group: readonly ObjectiveMeasurement[], context: Context): ObjectiveResult[] {
  const isInternal = ({ objective, of }: ObjectiveMeasurement): boolean =>
    !DATA_METRICS.includes(objective.metric) && context.entries.isInternal(of);
  const ofUsers = group.filter((verdict) => isMissed(verdict) && !isInternal(verdict));
  return resultOf(group, group, context).map((result) => {
    if (!group.some((verdict) => verdict.of === result.worst.of && isInternal(verdict))) return result;
    const [forUsers] = result.status === "fail" ? resultOf(group, ofUsers, context) : [];
    return forUsers
      ? { ...result, stated: forUsers.stated, sentence: forUsers.sentence }
      : { ...result, isInternal: true };
  });
}

/** The result names the worst of `candidates`, which are a part of `group`. */
function resultOf(
  group: readonly ObjectiveMeasurement[],
  candidates: readonly ObjectiveMeasurement[],
  { hasPolicies, input, chosen }: Context,
): ObjectiveResult[] {
  const { separateFailures = [], terms, recovery = [] } = input;
  const judgement = judgeObjective(input, group, chosen);
  const [first] = judgement.reasons;
  const open = candidates.filter(
    ({ of, failure = first?.failure }) =>
      first?.kind === "runTooShort" && first.about === "data" && of === first.of && failure === first.failure,
  );
  const worst = worstVerdict(open.length > 0 ? open : survivableFirst(candidates, input));
  if (worst === undefined) return [];
  const { metric, of, under } = worst.objective;
  const definition = METRICS.Scenario.find(metric) ?? METRICS.EtcdStudy.find(metric);
  const unit = group.find((one) => one.unit !== "")?.unit ?? definition?.unit ?? "";
  const bound = boundText(worst.objective, unit);
  const missed = group.filter(isMissed);
  const unevaluated = [
    ...new Set(
      group.flatMap(({ judged, sharedWith, policy }) => (judged === false && !sharedWith ? policy : [])),
    ),
  ];
  const outcomeOf = (verdict: ObjectiveMeasurement) =>
    recovery
      .find(({ policy }) => policy === verdict.policy)
      ?.failures.find(({ failure }) => failure === (verdict.failure ?? failure));
  const [isFailed, isOpen] = [fails(judgement), judgement.result === "undecided"];
  const isUnharmed = worst.unharmed === true && !judgement.reasons.some(({ kind }) => NO_TEST.includes(kind));
  // Only the verdict for an objective's exceptions has no subject of its own.
  const hasNoSubject =
    isUnharmed && worst.objective.except !== undefined && group.every((verdict) => verdict.of === of);
  const hasResult = worst.runs > 0 || (isUnharmed && !hasNoSubject);
  const callees = failedCallees(worst.objective, isUnharmed, input);
  const isOwn = (row: string): boolean =>
    row === worst.of || input.runs.some(({ backends }) => backends?.[row]?.includes(worst.of));
  const outages =
    outcomeOf(worst)?.rows.flatMap((row) => (row.missed.includes("rto") && isOwn(row.of) && row.rto) || []) ??
    [];
  // The worst verdict is about an outage that did not end, or else about the longest one.
  const deciding = outages.some(({ censored }) => censored)
    ? outages.filter(({ censored }) => censored)
    : outages.toSorted((a, b) => b.value - a.value).slice(0, 1);
  const needsRepair =
    worst.causedBy === undefined &&
    deciding.length > 0 &&
    deciding.every(({ course }) => course === "untilRepair");
  const words = {
    worst,
    group,
    missed,
    hasPolicies,
    failureCount: failureTurnsOf(separateFailures).length,
    unit,
    terms,
    needsRepair,
    ...repairOutlookOf(...deciding),
    damaged: outcomeOf(worst)?.stores.flatMap(({ store, damage }) => (damage ? store : [])) ?? [],
    excludesAdded: under === undefined && recovery.some(({ addedFailures }) => addedFailures),
    isOnlyFailure: input.trialFacts.failures?.length === 1,
    hadRunbook: (outcomeOf(worst)?.timeline?.steps.length ?? 0) > 0,
    isUnharmed,
    hasNoSubject,
    callees,
    awaitsRunbook: open.length > 0,
  };
  const untested = worst.untested ? undefined : group.find((one) => one.untested)?.untested;
  const notes = [
    ...(unevaluated.length === 0
      ? []
      : [`not evaluated with ${listText(unevaluated)}, because no run finished`]),
    ...(untested ? [`not tested for ${selectorsText(untested, terms)}`] : []),
    ...(callees.length > 0 && !hasNoSubject ? [calleesText(callees)] : []),
  ];
  const measured = [measuredText(words), ...notes].join("; ");
  const outcome = hasResult
    ? `${isOpen ? "not decided" : isFailed ? "missed" : "met"} (${measured})`
    : measured;
  const title = `${metric}${of === "cluster" ? "" : ` of ${nameText(of)}`} ${bound}${under ? ` for ${selectorsText(under, terms)}` : ""}`;
  const { atMost = 0 } = worst.objective;
  // The summary states a simplification beside the verdict, but a risk leaves no time to spare.
  const isMet =
    judgement.result === "met" ||
    (judgement.result === "warn" && judgement.reasons.every(({ kind }) => kind === "simplification"));
  const firstKind = first?.kind;
  const hasSpare = isMet && definition?.onlyAfterFailure && unit === "s" && atMost > 0;
  const named = {
    of: worst.of,
    ...(worst.failure !== undefined && { failure: worst.failure }),
    ...(worst.causedBy !== undefined && { causedBy: worst.causedBy }),
  };
  return [
    {
      objective: worst.objective,
      worst: named,
      stated: named,
      ...(hasSpare && worst.value !== null && { spareSeconds: Number((atMost - worst.value).toFixed(6)) }),
      metric,
      of,
      bound,
      status: statusOf(judgement),
      ...(isOpen && { isUndecided: true }),
      ...(hasNoSubject && { hasNoSubject }),
      ...(worst.untested && { untested: "all" }),
      ...(untested && !isFailed && worst.missedRuns === 0 && hasResult && { untested: "some" }),
      ...((firstKind === "simplification" || firstKind === "doubt") && { isSimplified: true }),
      ...(!isFailed && judgement.reasons.some(({ kind }) => kind === "atRisk") && { atRisk: true }),
      ...(!isFailed &&
        input.placements?.searches?.some((search) => search.hasEndedAtFail) && { isUnsearched: true }),
      title,
      ...objectiveCells(words),
      measured,
      outcome,
      text: `${title}: ${outcome}.`,
      sentence: objectiveSentence(words),
    },
  ];
}

/**
 * An RTO is measured only at Services with users. A reader would take "the others", or "not affected", to include the Services that
 * are only called, so this returns those at which requests have failed.
 */
function failedCallees(
  { metric, of, except }: Objective,
  isUnharmed: boolean,
  { runs, recovery = [] }: ScenarioResults,
): string[] {
  if (metric !== "rto" || of !== "*" || (except === undefined && !isUnharmed)) return [];
  const withUsers = new Set(runs.flatMap(({ backends = {} }) => Object.keys(backends)));
  const failed = [
    ...runs.flatMap(({ causes }) => causes.flatMap(({ via, failure }) => (failure && via) || [])),
    ...recovery.flatMap(({ failures }) =>
      failures.flatMap(({ calleeOutages = [] }) => calleeOutages.map((outage) => outage.of)),
    ),
  ];
  return sortTexts([...new Set(failed)]).filter(
    (name) => parseSubject(name).kind === "service" && !withUsers.has(name),
  );
}

/** An objective counts as healthy only if the user chose it and every run met it. */
export function objectiveHealth(verdict: ObjectiveMeasurement, isAssumed: boolean): Health {
  if (verdict.judged === false) return "unknown";
  if (!verdict.met) return "down";
  if (verdict.missedRuns > 0) return "degraded";
  return isAssumed || !isTested(verdict) ? "unknown" : "ok";
}
