/**
 * Evaluates objectives. An objective sets a lower or upper limit on a metric: on its mean over the runs, on
 * every run, or on a fraction of the runs. Its `of` field selects what is measured, such as a workload, and
 * may contain the wildcard `*`.
 */

import { assert } from "../../base/assert.ts";
import {
  type FailureSelector,
  selectorsText,
  untestedSelectors,
} from "../../base/failures/failure-selectors.ts";
import { type StateName, stateKey } from "../../base/metrics/cluster-state.ts";
import { SUBJECT_FORMS } from "../../base/metrics/metric-definition.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { boundText, valueNearBoundText } from "../../base/metrics/metric-text.ts";
import type { PartOfFailure, RunValue } from "../../base/metrics/replication.ts";
import { worseFirst } from "../../base/metrics/run-values.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { isWaitOfGroup } from "../../base/metrics/waits.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import { listText } from "../../base/words.ts";
import { isRtoOfService, type Objective } from "../../scenario/objectives.ts";
import { rowsByFailure } from "../statistics/failure-runs.ts";
import { type SummaryRow, summaryRow } from "../statistics/summary.ts";
import { coveredFailures, coveredRuns, NO_CONTEXT, type ObjectiveContext } from "./objective-context.ts";

/** The result of one objective for one row of the summary. */
export interface Verdict {
  readonly objective: Objective;
  readonly policy: string;
  readonly of: string;
  /** If the failures have `separateRuns`: the one whose runs were evaluated. */
  readonly failure?: string;
  readonly met: boolean;
  /**
   * False if no run of the policy finished, or if `sharedWith` is set. `met` is then false as well. It is true if the runs have
   * other failures too, whose harm could be told apart.
   */
  readonly judged?: boolean;
  /** The items of the objective's `under` for which no failure occurred. The verdict then has no runs. */
  readonly untested?: readonly FailureSelector[];
  /** Set if the failures hit their targets and did the subject no harm. That meets the objective, without a value. */
  readonly unharmed?: true;
  /** Set if runs exceeded the bound, but these failures, to which the objective does not apply, may have had a part in that. */
  readonly sharedWith?: readonly string[];
  /** The failure whose outage or loss gives the worst value. It is set only if another failure in that run has a worse one. */
  readonly causedBy?: string;
  /**
   * The value that was compared with the bound: the mean, or the value of the run that decides an objective
   * with `runsFraction`. It is null if a run ended before the value could be measured (a censored value), if
   * no run produced the metric, or if no failure affected the subject.
   */
  readonly value: number | null;
  /** The mean over the runs, or null as for `value`. */
  readonly mean: number | null;
  /** The value of the worst run, or null if no run has one. */
  readonly worst: Omit<RunValue, "replication"> | null;
  /** Set if that run started in another state than the written one. */
  readonly state?: StateName;
  /** The number of runs that were evaluated, including those in which no failure affected the subject. */
  readonly runs: number;
  /** How many of them were outside the bound or ended before the value could be measured. */
  readonly missedRuns: number;
  /** The part of these two counts that are runs of the challenge, if there are any. They are no random sample. */
  readonly sampled?: { readonly runs: number; readonly missedRuns: number };
  readonly unit: string;
  /** The measured value and the objective's limit, as a sentence without a full stop. */
  readonly detail: string;
}

/** Returns the counts of a verdict without the runs of the challenge. */
export function ownRunCounts({
  runs,
  missedRuns,
  sampled = { runs: 0, missedRuns: 0 },
}: Pick<Verdict, "runs" | "missedRuns" | "sampled">): Pick<Verdict, "runs" | "missedRuns"> {
  return { runs: runs - sampled.runs, missedRuns: missedRuns - sampled.missedRuns };
}

/**
 * Returns a verdict for each objective, each policy, and each subject (such as a workload) that the
 * objective's `of` matches. An objective counts as missed if no run produced its metric. It also counts as
 * missed if a run ended before the metric could be measured, because there is then no mean. A policy without
 * a finished run gets a verdict with `judged: false`.
 *
 * If failures take turns, an objective must hold under each of them, or under those that it names. There is then one
 * verdict for each failure that affected the subject. `scenario` can be just the names of those failures, if no
 * objective names failures and no store is a cache.
 */
export function evaluateObjectives(
  objectives: readonly Objective[],
  policies: readonly string[],
  summary: readonly SummaryRow[],
  scenario: ObjectiveContext | readonly string[] = [],
): Verdict[] {
  const context = "failures" in scenario ? scenario : { ...NO_CONTEXT, separateFailures: scenario };
  // Some metrics exist in every run, so the largest count is the number of finished runs.
  const finished = new Map<string, number>();
  for (const { policy, n, censored } of summary)
    finished.set(policy, Math.max(finished.get(policy) ?? 0, n + censored));
  const verdicts = objectives.flatMap((objective) => {
    const matches = boundedBy({ of: objective.of });
    // Only some groups are measured unless they are named, and placeholder pods are meant to wait.
    const matching = summary
      .filter((row) => row.metric === objective.metric && matches(row.of))
      .filter((row) => objective.of !== "*" || !isWaitOfGroup(row))
      // The RTO of a workload already covers its Services.
      .filter((row) => objective.of !== "*" || !isRtoOfService(row));
    return policies.flatMap((policy) => {
      const runs = finished.get(policy);
      if (runs === undefined) return [unevaluated(objective, policy)];
      const rows = matching.filter((row) => row.policy === policy);
      const ofRows = verdictsWithExceptions(objective, policy, rows, runs, context);
      const isEmpty = rows.some(isAboutPods) && hadNoPod(summary, policy) && ofRows.every(({ met }) => met);
      return isEmpty ? [notTested(objective, policy, "no run had a pod")] : ofRows;
    });
  });
  // A failure that found no target has harmed nothing either.
  if (!("failures" in scenario) || context.failures.length > 0) return verdicts;
  return verdicts.map(({ unharmed, ...one }) =>
    unharmed
      ? { ...one, detail: `${subjectText({ ...one.objective, of: one.of })}: not tested, ${NEVER_AFFECTED}` }
      : one,
  );
}

/** A cluster without pods meets every upper bound on these. */
function isAboutPods({ unit, of }: SummaryRow): boolean {
  return unit === "pods" || parseSubject(of).kind === "resource";
}

const POD_COUNTS: readonly string[] = ["podsCreated", "podsReady", "podsPendingMax"];

function hadNoPod(summary: readonly SummaryRow[], policy: string): boolean {
  const counts = summary.filter(
    (row) => row.policy === policy && row.of === "cluster" && POD_COUNTS.includes(row.metric),
  );
  return counts.length === POD_COUNTS.length && counts.every(({ mean }) => mean === 0);
}

/**
 * An exception removes a subject's values, but not the test that the subject has given the objective. For example, an RPO for
 * "*" matches a database and etcd, and the loss of a node affects only the database. With the database as its exception, the
 * objective is still met, because nothing else lost data. `rows` are all that `of` matches.
 */
function verdictsWithExceptions(
  objective: Objective,
  policy: string,
  rows: readonly SummaryRow[],
  finishedRuns: number,
  context: ObjectiveContext,
): Verdict[] {
  const isBounded = boundedBy(objective);
  const remaining = rows.filter(({ of }) => isBounded(of));
  const verdicts = verdictsOfRows(objective, policy, remaining, finishedRuns, context);
  if (remaining.length === rows.length) return verdicts;

  const hasSubject = remaining.some((row) => !isExempt(row, objective, context));
  const ofRemaining = hasSubject ? verdicts : untestedVerdicts(objective, policy, context);
  if (ofRemaining.some(isTested)) return ofRemaining;
  if (verdictsOfRows(objective, policy, rows, finishedRuns, context).some(isTested))
    return [harmedOnlyExceptions(objective, policy), ...ofRemaining];
  return hasSubject ? ofRemaining : [notTested(objective, policy, NEVER_AFFECTED), ...ofRemaining];
}

function verdictsOfRows(
  objective: Objective,
  policy: string,
  rows: readonly SummaryRow[],
  finishedRuns: number,
  context: ObjectiveContext,
): Verdict[] {
  const bounded = rows.filter((row) => !isExempt(row, objective, context));
  if (rows.length > 0 && bounded.length === 0)
    return [notTested(objective, policy, "it matches only caches")];
  if (objective.under !== undefined) return verdictsUnder(objective, policy, bounded, finishedRuns, context);
  const { failures, separateFailures } = context;
  const added = new Set<string | undefined>(failures.flatMap(({ name, isAdded }) => (isAdded ? name : [])));
  // The runs are then those of one added failure, as in a trial.
  if (added.size > 0 && separateFailures.length < 2) return [];
  if (rows.length === 0) return [missing(objective, policy)];
  return bounded.flatMap((row) => {
    const verdicts = verdictsOf(objective, row, finishedRuns, separateFailures);
    const inOwnRuns = verdicts.filter(({ failure }) => !added.has(failure));
    return inOwnRuns.length > 0 ? inOwnRuns : withoutOwnValue(objective, policy, row.of, context);
  });
}

/** Only the added failures have given the subject a value. The file's own have tested the objective, if it has any. */
function withoutOwnValue(
  objective: Objective,
  policy: string,
  of: string,
  context: ObjectiveContext,
): Verdict {
  return context.failures.some(({ isAdded }) => !isAdded)
    ? unaffected(objective, policy, of, NEVER_AFFECTED)
    : { ...notTested({ ...objective, of }, policy, "the file has no failure"), objective };
}

/** A cache may lose data, unless the objective names it. */
function isExempt({ of }: SummaryRow, objective: Objective, { caches }: ObjectiveContext): boolean {
  return DATA_METRICS.includes(objective.metric) && objective.of !== of && caches.includes(of);
}

/** It is false for an objective that is met only because no run has a value for it. */
export function isTested({ runs, unharmed, met }: Pick<Verdict, "runs" | "unharmed" | "met">): boolean {
  return runs > 0 || unharmed === true || !met;
}

const NEVER_AFFECTED = "no failure affected it in any run";

export const DATA_METRICS: readonly string[] = ["rpo", "writesLost"];

/**
 * Whether the objective could not be tested. That is the case if its metric exists only after a failure, like
 * a recovery time, and none of these runs produced the metric.
 */
export function isUntested({ metric, of }: Objective, summary: readonly SummaryRow[]): boolean {
  if (METRICS.Scenario.find(metric)?.onlyAfterFailure !== true) return false;
  const matches = boundedBy({ of });
  return !summary.some((row) => row.metric === metric && matches(row.of));
}

const NO_VALUE = { value: null, mean: null, worst: null, runs: 0, missedRuns: 0 } as const;

/** Evaluates an objective that names its failures. Each of them has a verdict, even if it affected nothing. */
function verdictsUnder(
  objective: Objective,
  policy: string,
  rows: readonly SummaryRow[],
  finishedRuns: number,
  context: ObjectiveContext,
): Verdict[] {
  const groups = coveredRuns(objective.under ?? [], context);
  const covered = coveredFailures(objective.under ?? [], context);
  const verdictsFor = (counted: RunReading): Verdict[] =>
    rows.flatMap((row) =>
      verdictsOf(objective, readAs(row, counted), finishedRuns, context.separateFailures),
    );
  const all = verdictsFor((run) => atMostUnder(covered, run, objective));
  const canTellApart = rows.some(({ runs = [] }) => runs.some(({ byFailure }) => byFailure));
  const certain = canTellApart ? verdictsFor((run) => atLeastUnder(covered, run, objective)) : [];
  const verdicts = groups.flatMap(({ failure, others }) => {
    if (rows.length === 0) return [missing(objective, policy)];
    return rows.map((row): Verdict => {
      const { of } = row;
      const isWanted = (verdict: Verdict): boolean =>
        verdict.of === of && (verdict.failure ?? failure) === failure;
      const verdict = all.find(isWanted) ?? unaffected(objective, policy, of, `${failure} did not affect it`);
      const ofFailure = { ...verdict, ...(failure !== undefined && { failure }) };
      const toldApart = canTellApart && others.length > 0 && { judged: true };
      // A shared value is that of the worst failure, so a bound that holds for it holds for each of them.
      if (ofFailure.met || others.length === 0)
        return withCause({ ...ofFailure, ...toldApart }, row, covered);
      const certainMiss = certain.find((candidate) => isWanted(candidate) && !candidate.met);
      if (certainMiss) return withCause({ ...certainMiss, ...toldApart }, row, covered);
      const detail = `${objective.metric} of ${of}: not decided, the runs that exceed the bound also have ${listText(others)}`;
      return { ...ofFailure, ...NO_VALUE, judged: false, sharedWith: others, detail };
    });
  });
  return [...verdicts, ...untestedVerdicts(objective, policy, context)];
}

/** Returns a verdict if some of the failures that the objective names did not occur. */
export function untestedVerdicts(
  objective: Objective,
  policy: string,
  { failures }: ObjectiveContext,
): Verdict[] {
  const untested = untestedSelectors(objective.under ?? [], failures);
  if (untested.length === 0) return [];
  return [
    {
      ...notTested(objective, policy, `no failure that occurred matches ${selectorsText(untested)}`),
      untested,
    },
  ];
}

function verdictsOf(
  objective: Objective,
  row: SummaryRow,
  finishedRuns: number,
  separateFailures: readonly string[],
): Verdict[] {
  const rows = separateFailures.length > 1 ? [...rowsByFailure(row, separateFailures)] : [];
  if (rows.length === 0) return [verdictOf(objective, row, finishedRuns)];
  const runsEach = Math.floor(finishedRuns / separateFailures.length);
  return rows.map(([failure, own]) => {
    const verdict = verdictOf(objective, own, Math.max(runsEach, own.n + own.censored));
    return { ...verdict, failure, detail: `under ${failure}, ${verdict.detail}` };
  });
}

function withCause(
  verdict: Verdict,
  { runs = [], chosenRuns = [] }: SummaryRow,
  covered: readonly string[],
): Verdict {
  const { value = 0 } = verdict.worst ?? {};
  const part = [...runs, ...chosenRuns]
    .flatMap(({ byFailure = [] }) => (byFailure.some((other) => other.value > value) ? byFailure : []))
    .find((candidate) => covered.includes(candidate.failure) && candidate.value === value);
  return part === undefined ? verdict : { ...verdict, causedBy: part.failure };
}

type RunReading = (run: RunValue) => RunValue;

/** Only a run with several failures, or with the outage of a step, has more than one reading. */
function readAs(row: SummaryRow, reading: RunReading): SummaryRow {
  const { runs = [], chosenRuns } = row;
  if (![...runs, ...(chosenRuns ?? [])].some(({ ofFailures, byFailure }) => ofFailures ?? byFailure))
    return row;
  return {
    ...summaryRow(row.policy, row, new Map(runs.map((run) => [run.replication, reading(run)]))),
    ...(chosenRuns && { chosenRuns: chosenRuns.map(reading) }),
  };
}

/**
 * The most that the `covered` failures can have caused: their outages, and those of the failures from which they cannot be told
 * apart. An objective that names failures does not cover the outage that a runbook's step causes without them.
 */
function atMostUnder(covered: readonly string[], run: RunValue, objective: Objective): RunValue {
  const { byFailure = [], ofFailures } = run;
  const shared = byFailure.flatMap(({ failure, sharedWith }) =>
    covered.includes(failure) ? sharedWith : [],
  );
  const parts = byFailure.filter(({ failure }) => covered.includes(failure) || shared.includes(failure));
  return parts.length === byFailure.length ? { ...run, ...ofFailures } : valueOfParts(parts, run, objective);
}

/** What the `covered` failures have caused without any other. */
function atLeastUnder(covered: readonly string[], run: RunValue, objective: Objective): RunValue {
  const parts = (run.byFailure ?? []).filter(({ failure, sharedWith }) =>
    [failure, ...sharedWith].every((name) => covered.includes(name)),
  );
  return valueOfParts(parts, run, objective);
}

/** Lost writes add up, except in a store whose losses are only possible ones, of which the run reports the worst. */
function valueOfParts(parts: readonly PartOfFailure[], run: RunValue, { metric }: Objective): RunValue {
  const worst = worstOf(parts, run);
  if (metric !== "writesLost") return worst;
  const writes = parts.reduce((sum, { value }) => sum + value, 0);
  return { ...worst, value: Math.min(writes, run.value) };
}

/** A harmless failure just before the end of the run is censored at 0, which must not make the others' RTO unknown. */
function worstOf(parts: readonly PartOfFailure[], { replication }: RunValue): RunValue {
  return {
    replication,
    value: parts.reduce((longest, { value }) => Math.max(longest, value), 0),
    censored: parts.some(({ value, censored }) => censored && value > 0),
  };
}

/** A run without an outage must not make up for a slow recovery in another. */
function withOutagesOnly(row: SummaryRow): SummaryRow {
  const outages = row.runs?.filter(({ value, censored }) => value > 0 || censored) ?? [];
  if (row.metric !== "rto" || outages.length === 0) return row;
  return summaryRow(row.policy, row, new Map(outages.map((run) => [run.replication, run])));
}

/** Below this expected number, the probability that any request fails is less than 1 %. */
const NEGLIGIBLE_REQUESTS = 0.01;

/** Requests are a continuous flow, so the tail of their durations leaves a remainder that no design can remove. */
function withoutRemainders(row: SummaryRow): SummaryRow {
  const isRemainder = ({ value }: RunValue): boolean => value > 0 && value < NEGLIGIBLE_REQUESTS;
  if (row.metric !== "requestsLost" || !row.runs?.some(isRemainder)) return row;
  const rounded = (run: RunValue): RunValue => (isRemainder(run) ? { ...run, value: 0 } : run);
  return {
    ...summaryRow(row.policy, row, new Map(row.runs.map((run) => [run.replication, rounded(run)]))),
    ...(row.chosenRuns && { chosenRuns: row.chosenRuns.map(rounded) }),
  };
}

/**
 * The own runs of another state, such as the peak, are a sample of their own. They are few, so they decide an objective on the
 * mean or on a fraction of the runs only if each of them misses it.
 */
function verdictOf(objective: Objective, row: SummaryRow, finishedRuns: number): Verdict {
  const verdict = verdictOfSample(objective, row, finishedRuns);
  if (!verdict.met || objective.runsFraction === 1) return verdict;
  const inStates = (row.chosenRuns ?? []).filter(({ state }) => state?.isOwnRun);
  const byState = Array.from(Map.groupBy(inStates, ({ state }) => stateKey(state)).values(), (runs) => {
    const sample = summaryRow(row.policy, row, new Map(runs.map((run) => [run.replication, run])));
    const inState = verdictOfSample(objective, sample, runs.length);
    return { ...inState, sampled: { runs: inState.runs, missedRuns: inState.missedRuns } };
  });
  return byState.find(({ met, runs, missedRuns }) => !met && missedRuns === runs) ?? verdict;
}

function verdictOfSample(objective: Objective, all: SummaryRow, finishedRuns: number): Verdict {
  const { atLeast, atMost, runsFraction } = objective;
  const row = withoutRemainders(runsFraction === undefined ? withOutagesOnly(all) : all);
  assert((atLeast === undefined) !== (atMost === undefined), "an objective has exactly one bound");
  const { policy, metric, of, unit, mean, n, censored } = row;
  const chosen = runsFraction === 1 ? (row.chosenRuns ?? []) : [];
  const values = row.runs && [...row.runs, ...chosen];
  if (n + censored + chosen.length === 0)
    return { ...unaffected(objective, policy, of, NEVER_AFFECTED), unit };
  assert(row.runs !== undefined || runsFraction === undefined, "an objective over runs needs their values");
  const isWithin = (value: number): boolean => value >= (atLeast ?? value) && value <= (atMost ?? value);
  // A run in which no failure affected the subject has no value, and is within the bound.
  const runs =
    chosen.length + (METRICS.Scenario.find(metric)?.onlyAfterFailure === true ? finishedRuns : n + censored);
  const isMiss = (run: RunValue): boolean => run.censored || !isWithin(run.value);
  const missedRuns = values?.filter(isMiss).length ?? censored;
  const sampled = chosen.length > 0 && { runs: chosen.length, missedRuns: chosen.filter(isMiss).length };
  const worstFirst = [...(values ?? [])].sort(worseFirst(atLeast === undefined ? "lower" : "higher"));
  const [first] = worstFirst;
  const worst = first === undefined ? null : { value: first.value, censored: first.censored };
  const counts = {
    mean,
    worst,
    runs,
    missedRuns,
    ...(sampled && { sampled }),
    ...(first?.state && { state: first.state.name }),
  };
  const expected = `expected ${boundText(objective, unit)}`;
  if (runsFraction === undefined) {
    const measured =
      mean === null
        ? `${censored} of ${n + censored} replications ended before it could be measured`
        : meanText(mean, row, atLeast ?? atMost ?? 0);
    const missed =
      mean === null || missedRuns === 0 || runs === 1 ? "" : `; missed in ${missedRuns} of ${runs} runs`;
    const detail = `${metric} of ${of}: ${measured}, ${expected}${missed}`;
    return {
      objective,
      policy,
      of,
      met: mean !== null && isWithin(mean),
      value: mean,
      ...counts,
      unit,
      detail,
    };
  }
  const allowed = runs - Math.ceil(runsFraction * runs - ROUNDING);
  const spared =
    atLeast === undefined && worstFirst.length < runs ? { value: 0, censored: false } : undefined;
  const deciding = worstFirst[allowed] ?? spared ?? worstFirst.at(-1);
  const value = deciding === undefined || deciding.censored ? null : deciding.value;
  const open = metric === "rto" && censored > 0 ? `; ${censored} ended before the recovery` : "";
  const detail = `${metric} of ${of}: missed in ${missedRuns} of ${runs} runs, ${expected}${open}`;
  return { objective, policy, of, met: missedRuns <= allowed, value, ...counts, unit, detail };
}

/** Keeps a product such as 0.07 × 100 from being rounded up to the next whole run. */
const ROUNDING = 1e-9;

/** A time after a failure has no value if there was no harm. Lost data has none if the store accepted no write. */
function unaffected(objective: Objective, policy: string, of: string, reason: string): Verdict {
  const { metric, atMost } = objective;
  const verdict = { ...notTested({ ...objective, of }, policy, reason), objective };
  return atMost !== undefined &&
    METRICS.Scenario.find(metric)?.onlyAfterFailure &&
    !DATA_METRICS.includes(metric)
    ? { ...verdict, unharmed: true, detail: `${metric} of ${of}: ${reason}` }
    : verdict;
}

function notTested(objective: Objective, policy: string, reason: string): Verdict {
  const detail = `${subjectText(objective)}: not tested, ${reason}`;
  return { objective, policy, of: objective.of, met: true, ...NO_VALUE, unit: "", detail };
}

function subjectText({ metric, of }: Pick<Objective, "metric" | "of">): string {
  return of === "*" ? metric : `${metric} of ${of}`;
}

/** The failures have tested the objective, and have harmed only subjects that it leaves out. */
function harmedOnlyExceptions(objective: Objective, policy: string): Verdict {
  const detail = `${subjectText(objective)}: only its exceptions were affected`;
  const unit = METRICS.Scenario.find(objective.metric)?.unit ?? "";
  return { ...notTested(objective, policy, ""), unharmed: true, unit, detail };
}

function missing(objective: Objective, policy: string): Verdict {
  // A bound on everything does not say that anything exists, as a bound on a named subject does.
  if (objective.of === "*") return notTested(objective, policy, "no run produced this metric");
  // etcd loses objects only if it is restored, so these metrics are absent from runs that lost none.
  if (objective.of === SUBJECT_FORMS.etcdObjects)
    return notTested(objective, policy, "etcd was not restored in any run");
  const detail = `${objective.metric} of ${objective.of}: no run produced this metric`;
  return { objective, policy, of: objective.of, met: false, ...NO_VALUE, unit: "", detail };
}

function unevaluated(objective: Objective, policy: string): Verdict {
  const detail = `${objective.metric} of ${objective.of}: not evaluated, no run finished`;
  return { objective, policy, of: objective.of, met: false, judged: false, ...NO_VALUE, unit: "", detail };
}

/** The interval is limited to the values that the metric can have. */
function meanText(mean: number, { ci95Low, ci95High, unit }: SummaryRow, bound: number): string {
  const text = (value: number): string => valueNearBoundText(value, bound, unit);
  if (ci95Low === null || ci95High === null) return `mean ${text(mean)}`;
  const high = unit === "share" && mean <= 1 ? Math.min(1, ci95High) : ci95High;
  return `mean ${text(mean)} (95 % interval ${text(Math.max(0, ci95Low))} to ${text(high)})`;
}
