/** The value of one Service or store under one failure, with the state that the assessment has given it. */

import { openMisses } from "../../assessment/challenge/risk-reasons.ts";
import type { Risk, SubjectMiss } from "../../assessment/challenge/risks.ts";
import { reportedDoubt } from "../../assessment/doubts/findings.ts";
import { isMissed, isTested, type ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import type { Reason, ReasonKind } from "../../assessment/judgement/reasons.ts";
import { areObjectivesAssumed, type ScenarioResults } from "../../assessment/scenario-results.ts";
import { selects } from "../../base/failures/failure-selectors.ts";
import { amountText, shortBoundText, valueNearBoundText } from "../../base/metrics/metric-text.ts";
import { boundsAny } from "../../base/objective-subjects.ts";
import { failureOfRun } from "../../experiments/statistics/failure-runs.ts";
import { type FailureOutcome, isBeyondRepair } from "../../outages/types.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { doubtClause } from "../doubt-text.ts";
import { rtoCell, storeCell } from "../recovery-text.ts";
import { worstVerdict } from "../summary/objectives.ts";
import type { Summary } from "../summary/types.ts";
import { type CalleeDowntime, type CallGraph, calleeDowntimes, downtimeRank } from "./callee-outages.ts";
import { CELL_STATES, type CellState, urgencyOf } from "./service-states.ts";
import type { TableSubject } from "./service-subjects.ts";

export interface JudgedValue extends Value {
  readonly subject: TableSubject;
  readonly outcome: FailureOutcome;
  readonly state: CellState;
  /** The strictest bound that applies, such as `4m`, or "". */
  readonly objective: string;
  /** A clause that qualifies the state, such as `missed in 2 of 5 runs`, or "". */
  readonly note: string;
  /** The value as a fraction of that bound. It is 0 without one. */
  readonly usedFraction: number;
  /** The placement that puts the cell at risk, or those on which a missed one was missed. */
  readonly risks: readonly Risk[];
  /** Set if a doubt makes the state `atRisk`. It is a clause that begins with "If". */
  readonly doubt?: string;
  /** Set if the objective is met, but the challenge has not searched all placements for a miss. */
  readonly isUnsearched?: true;
}

interface Value {
  /** For example `1m 07s` or `until repair`. */
  readonly text: string;
  /** It is infinite for an outage without an end and for a loss without a copy, and null if nothing was tested. */
  readonly seconds: number | null;
  readonly replication: number | null;
  /** Set for a Service that is only called. */
  readonly downtime?: CalleeDowntime;
  /** Set for an outage that no repair ends, which is worse than one that waits for the repair. */
  readonly isBeyondRepair?: boolean;
}

/** Returns undefined if the runs of the failure say nothing about the subject. */
export function judgedValue(
  subject: TableSubject,
  outcome: FailureOutcome,
  input: ScenarioResults,
  summary: Summary,
): JudgedValue | undefined {
  const verdicts = input.objectives.filter(
    (verdict) =>
      verdict.policy === summary.policy &&
      verdict.objective.metric === subject.metric &&
      subject.aliases.includes(verdict.of) &&
      isUnder(verdict, outcome) &&
      !verdict.untested,
  );
  const verdict = worstVerdict(verdicts);
  const measured = measuredValue(subject, outcome, input, summary.policy);
  const value = verdict && needsOwnValue(verdict, measured) ? verdictValue(verdict, measured) : measured;
  if (value === undefined) return undefined;

  const objective = verdict && !verdict.met ? verdict.objective : strictestObjective(subject, outcome, input);
  const cell = { subject, outcome, input, summary, verdicts, value, objective };
  const {
    state,
    note = "",
    risk,
    doubt,
    isUnsearched,
  } = harmState(cell) ?? riskState(cell) ?? metState(cell);
  const bound = objective?.atMost;
  const { seconds, text } = value;
  const isPlain = seconds !== null && text === amountText(seconds, "s");
  return {
    ...value,
    // Rounding must not make a missed value look like its bound.
    ...(isPlain &&
      bound !== undefined &&
      seconds > bound && { text: valueNearBoundText(seconds, bound, "s") }),
    subject,
    outcome,
    state,
    note,
    risks: risk ? [risk] : state === "missed" ? risksOf(cell) : [],
    ...(doubt && { doubt }),
    ...(isUnsearched && { isUnsearched }),
    objective: objective ? boundOf(objective) : "",
    usedFraction: bound === undefined || !seconds ? 0 : Math.min(Number.MAX_VALUE, seconds / bound),
  };
}

/** A value that no objective covers comes before a met one that is lower, so that the met one never hides it. */
export function worseValueFirst(a: JudgedValue, b: JudgedValue): number {
  const rankOf = ({ state }: JudgedValue): number => CELL_STATES.indexOf(state);
  const [first, second] = [a.seconds ?? -1, b.seconds ?? -1];
  const longerFirst = Number(second > first) - Number(second < first);
  const endlessFirst = Number(b.isBeyondRepair === true) - Number(a.isBeyondRepair === true);
  return urgencyOf(a.state) - urgencyOf(b.state) || longerFirst || endlessFirst || rankOf(a) - rankOf(b);
}

function measuredValue(
  { of, kind, calls }: TableSubject,
  outcome: FailureOutcome,
  input: ScenarioResults,
  policy: string,
): Value | undefined {
  if (calls) return calleeValue(of, calls, outcome, input, policy);
  if (kind === "service") {
    const row = outcome.rows.find((one) => one.of === of);
    if (row === undefined || (row.rto === null && !row.wasDown && !row.didNotOccur)) return undefined;
    const seconds = row.rto?.course === "untilRepair" ? Infinity : (row.rto?.value ?? null);
    const replication = row.rto?.replication ?? null;
    return { text: rtoCell(row), seconds, replication, isBeyondRepair: isBeyondRepair(row.rto) };
  }
  const store = outcome.stores.find((one) => one.store === of);
  if (store === undefined) return undefined;
  const seconds = store.rpo?.censored ? Infinity : (store.rpo?.value ?? null);
  return { text: storeCell(store, outcome), seconds, replication: store.rpo?.replication ?? null };
}

/** How each kind of outage of a callee is written, and what it means. */
const DOWNTIME_TEXTS: Readonly<Record<CalleeDowntime["kind"], { text(time: string): string; note: string }>> =
  {
    measured: { text: (time) => time, note: "this is the time until it and all that it needs worked again" },
    atMost: {
      text: (time) => `up to ${time}`,
      note: "it may have been back earlier, but requests failed before they got to it",
    },
    unknown: {
      text: () => "not known",
      note: "requests still failed before they got to it when the run ended",
    },
    ongoing: {
      text: (time) => `> ${time}`,
      note: "it or something that it needs was still down when the run ended",
    },
  };

function calleeValue(
  of: string,
  calls: CallGraph,
  { failure }: FailureOutcome,
  { runs, separateFailures = [] }: ScenarioResults,
  policy: string,
): Value | undefined {
  const [longest] = runs
    .filter(
      (run) =>
        run.policy === policy && (failureOfRun(run.replication, separateFailures) ?? failure) === failure,
    )
    .flatMap((run) =>
      calleeDowntimes(of, run, calls).map((downtime) => ({
        downtime,
        seconds: downtimeRank(downtime),
        replication: run.replication,
      })),
    )
    .sort((a, b) => Number(b.seconds > a.seconds) - Number(b.seconds < a.seconds));
  if (longest === undefined) return undefined;
  const { kind, seconds } = longest.downtime;
  return { ...longest, text: DOWNTIME_TEXTS[kind].text(amountText(seconds, "s")) };
}

/** The recovery table has the longest outage of a run, which need not be that of the failure that the objective names. */
function needsOwnValue(verdict: ObjectiveMeasurement, measured: Value | undefined): boolean {
  return verdict.causedBy !== undefined || (!verdict.met && measured === undefined);
}

function verdictValue({ worst }: ObjectiveMeasurement, measured: Value | undefined): Value {
  const replication = measured?.replication ?? null;
  if (worst === null) return { text: "not measured", seconds: null, replication };
  return {
    text: `${worst.censored ? "> " : ""}${amountText(worst.value, "s")}`,
    seconds: worst.value,
    replication,
  };
}

/** A subject that no failure affected has no verdict, so the objectives are matched here. */
function strictestObjective(
  { of, kind, metric, aliases }: TableSubject,
  outcome: FailureOutcome,
  { objectives, trialFacts, separateFailures = [], recovery }: ScenarioResults,
): Objective | undefined {
  if (kind === "called") return undefined;
  const inEveryRun = recovery?.[0]?.sharedFailures ?? [];
  const failures = (trialFacts.failures ?? [])
    .filter(
      ({ name }) => separateFailures.length < 2 || name === outcome.failure || inEveryRun.includes(name),
    )
    .flatMap(({ classified }) => classified ?? []);
  const applies = (objective: Objective): boolean =>
    objective.metric === metric &&
    (kind === "cache" ? objective.of === of : boundsAny(objective, aliases)) &&
    (objective.under?.some((selector) => failures.some((failure) => selects(selector, failure))) ?? true);
  return [...new Set(objectives.map(({ objective }) => objective))]
    .filter(applies)
    .sort((a, b) => (a.atMost ?? 0) - (b.atMost ?? 0))[0];
}

function boundOf({ runsFraction, ...bound }: Objective): string {
  const text = shortBoundText(
    runsFraction === 1 || runsFraction === undefined ? bound : { ...bound, runsFraction },
    "s",
  );
  return text.replace("≤ ", "");
}

interface Cell {
  readonly subject: TableSubject;
  readonly outcome: FailureOutcome;
  readonly input: ScenarioResults;
  readonly summary: Summary;
  readonly verdicts: readonly ObjectiveMeasurement[];
  readonly value: Value;
  readonly objective: Objective | undefined;
}

interface State {
  readonly state: CellState;
  readonly note?: string;
  readonly risk?: Risk;
  readonly doubt?: string;
  readonly isUnsearched?: boolean;
}

function harmState(cell: Cell): State | undefined {
  const { subject, verdicts } = cell;
  const reasons = reasonsOf(cell);
  const isAboutMetric = (reason: Reason): boolean => "metric" in reason && reason.metric === subject.metric;
  const isOpen = (reason: Reason): boolean =>
    (reason.kind === "sharedRuns" && isAboutMetric(reason)) ||
    (reason.kind === "runTooShort" &&
      (reason.about === "data" ? subject.metric === "rpo" : isAboutMetric(reason)));
  const isCertain = reasons.some((reason) => reason.kind === "objective" && isAboutMetric(reason));
  if (!isCertain && reasons.some(isOpen))
    return { state: "undecided", note: "the runs do not decide it, which fails the scenario" };
  if (verdicts.some(isMissed)) return { state: "missed" };
  const missesRequirement = subject.kind === "service" && reasons.some(({ kind }) => kind === "requirement");
  return missesRequirement ? { state: "missed", note: "a requirement is missed" } : undefined;
}

/** The reasons against a PASS that concern the RTO or the RPO of their subject. */
const RISK_NOTES: Readonly<Record<TableSubject["metric"], Partial<Record<ReasonKind, string>>>> = {
  rto: {
    wasDown: "it was down before the failure",
    openOutage: "the run ended during the outage",
    lastingOutage: "it does not recover by itself",
    longOutage: "the outage is longer than any objective allows",
    uncoveredOutage: "no objective bounds this outage",
    internalHarm: "the input does not show who needs it",
    overload: "its pods are overloaded",
  },
  rpo: {
    dataLoss: "no objective bounds this loss",
    untestedStore: "the runs do not show whether it loses writes",
  },
};

function riskState(cell: Cell): State | undefined {
  const { subject, outcome, input, summary, objective } = cell;
  const risk = risksOf(cell).find((one) =>
    openMisses(one, turnOf(cell), input.objectives).some((miss) => concerns(miss, cell)),
  );
  if (risk) return { state: "atRisk", note: "it is missed on another placement or in another state", risk };
  const doubt = input.placements?.deciding?.find(
    ({ policy, miss }) => policy === summary.policy && concerns(miss, cell),
  );
  if (doubt)
    return {
      state: "atRisk",
      note: `it is met unless ${doubt.worse}`,
      doubt: doubtClause(reportedDoubt(doubt)),
    };

  const reasons = reasonsOf(cell);
  if (reasons.some((reason) => reason.kind === "missedRuns" && reason.metric === subject.metric))
    return { state: "atRisk", note: missedRunsText(cell) };
  if (reasons.some((reason) => reason.kind === "missedForPart" && reason.bounded === subject.metric))
    return { state: "atRisk", note: "it misses the objective for a larger loss" };
  const [note] = reasons.flatMap(({ kind }) => RISK_NOTES[subject.metric][kind] ?? []);
  if (note !== undefined) return { state: "atRisk", note };
  // After a FAIL, that is true of every cell, which one note under the table says.
  if (summary.verdict.status === "warn" && hasUntriedPlacement(cell))
    return { state: "atRisk", note: "a worse placement was not simulated" };

  for (const reason of summary.judgement.reasons) {
    if (objective === undefined || !isUnder(reason, outcome)) continue;
    if (reason.kind === "lateFailure")
      return { state: "atRisk", note: "the run ended too soon after the failure" };
    if (reason.kind !== "simplification" || !reason.metrics.includes(subject.metric)) continue;
    if (reason.subjects?.some((one) => subject.aliases.includes(one)) ?? true)
      return { state: "atRisk", note: `this assumes that ${reason.text}` };
  }
  return undefined;
}

function risksOf(cell: Cell): Risk[] {
  return (cell.input.placements?.risks ?? []).filter(
    ({ policy, misses }) => policy === cell.summary.policy && misses.some((miss) => concerns(miss, cell)),
  );
}

function concerns(miss: SubjectMiss, cell: Cell): boolean {
  return (
    miss.failure === (turnOf(cell) ?? miss.failure) &&
    cell.subject.aliases.includes(miss.of) &&
    (miss.objective?.metric ?? "rto") === cell.subject.metric
  );
}

/** Returns undefined unless the failures take turns. */
function turnOf({ input, outcome }: Cell): string | undefined {
  return (input.separateFailures ?? []).length > 1 ? outcome.failure : undefined;
}

function metState(cell: Cell): State {
  const { subject, outcome, input, summary, verdicts, value, objective } = cell;
  if (value.downtime) return { state: "unjudged", note: DOWNTIME_TEXTS[value.downtime.kind].note };
  if (objective === undefined) return { state: "unjudged" };
  const isEvaluated = verdicts.every(({ judged }) => judged !== false);
  // A Service that was not harmed has no verdict, but a store without one was not tested.
  const wasTested =
    value.seconds !== null && (verdicts.some(isTested) || (subject.metric === "rto" && value.seconds === 0));
  if (!isEvaluated || !wasTested)
    return { state: "unjudged", note: "the runs have not tested the objective" };
  if (areObjectivesAssumed(input))
    return { state: "unjudged", note: "the objective is generated, and not yours" };

  const row = outcome.rows.find((one) => one.of === subject.of || one.store === subject.of);
  const hasEndedEarly = summary.objectives.some(({ isUnsearched }) => isUnsearched);
  const isUnsearched =
    row?.isUnsearched || (hasEndedEarly && !row?.isSearched) || summary.verdict.challenged === false;
  return {
    state: "met",
    note: missedRunsText(cell),
    isUnsearched: isUnsearched || hasUntriedPlacement(cell),
  };
}

function hasUntriedPlacement(cell: Cell): boolean {
  return reasonsOf(cell).some(({ kind }) => kind === "untriedPlacement");
}

function missedRunsText({ verdicts }: Cell): string {
  const { missedRuns = 0, runs = 0 } = worstVerdict(verdicts) ?? {};
  return missedRuns > 0 ? `it is exceeded in ${missedRuns} of ${runs} runs` : "";
}

function reasonsOf({ subject, outcome, summary }: Cell): Reason[] {
  return summary.judgement.reasons.filter(
    (reason) => subject.aliases.includes(reason.of) && isUnder(reason, outcome),
  );
}

/** A verdict or a reason without a failure is about all of them. */
function isUnder({ failure }: { readonly failure?: string | undefined }, outcome: FailureOutcome): boolean {
  return failure === undefined || failure === outcome.failure;
}
