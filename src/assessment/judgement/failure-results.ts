/**
 * Decides the result that the recovery table shows for one failure, and for each Service and store under it.
 *
 * A label covers the whole scenario, but the reader of the table needs to know which Service misses what under which
 * failure. Each measured row is therefore judged by itself, with the rules of judge.ts, against the objectives on its subject
 * and on the workloads behind it. The failure is then judged against all of its objectives, and last against
 * `spec.requirements`. A result covers only what the table shows, so a scenario can be a WARN although every row is `met`.
 *
 * For example, the loss of a centre takes `web` down for 300 seconds and `admin` for 9, and only `web` has an objective: an
 * RTO of at most 240 seconds. The row of `web` is `missed`, that of `admin` is `none`, and the failure is `missed`.
 *
 * The order of the keys is visible in the JSON output.
 */

import { present } from "../../base/assert.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { injectedIn } from "../../experiments/statistics/failure-runs.ts";
import { busiestIn } from "../../outages/aftermath.ts";
import {
  measureFailure,
  measureRows,
  measureStores,
  NO_DATA,
  type RowWithBackends,
  type RunsUnderFailure,
  rowWithoutValues,
  slowerRowFirst,
} from "../../outages/failure-effects.ts";
import { disasterResults } from "../../outages/timeline.ts";
import type { FailureFacts } from "../../outages/trial-facts.ts";
import {
  type FailureOutcome,
  type MeasuredRow,
  REQUIREMENTS,
  type RecoveryRow,
  type StoreOutcome,
} from "../../outages/types.ts";
import { isChosen } from "../challenge/chosen-runs.ts";
import { harmsIn } from "./harms.ts";
import {
  isMissed,
  type ObjectiveMeasurement,
  type PolicyOutcome,
  reasonsFor,
  type SubjectBound,
} from "./judge.ts";
import { REASONS, type Reason } from "./reasons.ts";
import { decidingRow, importantStoreFirst, worseRowFirst } from "./recovery-order.ts";
import { failsRequirement, hasRequirement, unmetRequirements } from "./required-recovery.ts";
import { rowReasons } from "./run-reasons.ts";
import { type SearchedRuns, wasSearched } from "./searched-rows.ts";

export interface FailureToJudge extends RunsUnderFailure {
  readonly failure: string;
  /** It is undefined if several failures share the runs, or if only the step of a runbook caused an outage. */
  readonly failureFacts: FailureFacts | undefined;
  /** The verdicts on the objectives that the runs have tested. */
  readonly verdicts: readonly ObjectiveMeasurement[];
  /** The objectives that apply. A subject that the failure did not affect has no verdict, and meets its objective. */
  readonly bounds: readonly SubjectBound[];
  /** See coverage.ts. */
  readonly isCovered: boolean;
  /** The reasons that count against every row. */
  readonly sharedReasons: readonly Reason[];
  readonly search: SearchedRuns | undefined;
  /** Every failure shows the yearly downtime of this one Service, so that the column adds up to its total. */
  readonly yearlyService: string | undefined;
}

type ResultColumns = Pick<RecoveryRow, "result" | "missed" | "bounded" | "isUndecided">;

export function judgeFailure(subject: FailureToJudge): FailureOutcome {
  const outcome = judgeByObjectives(subject);
  const { facts, didOccur, runs } = subject;
  return facts.recovery && didOccur && injectedIn(runs).length > 0
    ? withRequirements(outcome, subject)
    : outcome;
}

function judgeByObjectives(subject: FailureToJudge): FailureOutcome {
  const { runs, facts, didOccur, verdicts } = subject;
  const stores = judgeStores(subject);
  const rows = rowsToShow(subject, stores)
    .map((row) => judgeRow(row, subject))
    .sort(worseRowFirst);
  const { noQuorum, manualAction, course, settlingHorizon, quorums, capacity } = measureFailure(
    subject,
    rows,
  );
  const { isUndecided, ...result } = resultColumns(
    { verdicts, course, capacityCourse: capacity.course, reasons: reasonsAgainst(rows, subject) },
    subject.bounds,
  );

  const downtimePerYear = rows.find(({ of }) => of === subject.yearlyService)?.downtimePerYear;
  const explainedRow = decidingRow({ ...result, rows }) ?? slowestOf(rows);
  const disaster = didOccur ? disasterResults(runs, explainedRow, facts) : {};
  const undecidedMark = isUndecided && { isUndecided };
  const capacityMark = disaster.carriedLoad?.isAssumed && ({ assumesCapacity: true } as const);
  return {
    ...describeFailure(subject),
    ...worstValues(rows, stores, didOccur),
    noQuorum,
    manualAction,
    ...result,
    ...(downtimePerYear && { downtimePerYear }),
    ...undecidedMark,
    ...(result.result !== "missed" &&
      rows.some(({ isUnsearched }) => isUnsearched) && { isUnsearched: true }),
    course,
    ...(settlingHorizon !== undefined && { settlingHorizon }),
    quorums,
    stores,
    capacity,
    ...busiestIn(runs),
    ...disaster,
    ...capacityMark,
    rows: rows.map((row) => ({
      ...row,
      ...(row.result === "missed" && undecidedMark),
      ...(row.rto && capacityMark),
    })),
  };
}

function describeFailure({
  failure,
  failureFacts,
  isCovered,
  runs,
}: FailureToJudge): Pick<
  FailureOutcome,
  "failure" | "kind" | "class" | "standsFor" | "losesOnlySite" | "isUncovered" | "runs" | "sampledRuns"
> {
  const sampledRuns = runs.filter(isChosen).length;
  return {
    failure,
    ...(failureFacts?.kind && { kind: failureFacts.kind }),
    ...(failureFacts?.class && { class: failureFacts.class }),
    ...(failureFacts?.standsFor && { standsFor: failureFacts.standsFor }),
    ...(failureFacts?.losesOnlySite && { losesOnlySite: true }),
    ...(!isCovered && { isUncovered: true }),
    runs: runs.length,
    ...(sampledRuns > 0 && { sampledRuns }),
  };
}

/** A failure shows the RTO of its slowest row, and the loss of its first store. The worst of `rows` comes first. */
function worstValues(
  rows: readonly RecoveryRow[],
  [store]: readonly StoreOutcome[],
  didOccur: boolean,
): Omit<MeasuredRow, "manualAction"> {
  const slowest = slowestOf(rows);
  const loss = store ?? NO_DATA;
  return {
    of: slowest.rto === null ? present(rows[0], "a failure has a row").of : slowest.of,
    rto: slowest.rto,
    failing: slowest.failing,
    ...(slowest.peakFailing !== undefined && { peakFailing: slowest.peakFailing }),
    wasDown: rows.some(({ wasDown }) => wasDown),
    ...(!didOccur && { didNotOccur: true }),
    store: loss.store,
    ...(store?.isCache && { isCache: true }),
    rpo: loss.rpo,
    lostWrites: loss.lostWrites,
  };
}

/** If a Service and an external store are equally slow, this returns the Service. */
function slowestOf(rows: readonly RecoveryRow[]): RecoveryRow {
  const [slowest] = rows.toSorted(
    (a, b) => slowerRowFirst(a, b) || Number(isPlacedStore(a.of)) - Number(isPlacedStore(b.of)),
  );
  return present(slowest, "a failure has a row");
}

function judgeStores(subject: FailureToJudge): StoreOutcome[] {
  const { verdicts, bounds, failureFacts } = subject;
  const stores = measureStores(subject, failureFacts?.untestedStores).map((measured): StoreOutcome => {
    const isOnItsData = ({ of, objective }: SubjectBound): boolean =>
      of === measured.store && DATA_METRICS.includes(objective.metric);
    if (!bounds.some(isOnItsData)) return measured;
    return { ...measured, objective: verdicts.filter(isOnItsData).some(isMissed) ? "missed" : "met" };
  });
  return stores
    .map(
      (store): StoreOutcome =>
        isBoundedElsewhere(store, stores) ? { ...store, isBoundedElsewhere: true } : store,
    )
    .sort(importantStoreFirst);
}

/** A damaged storage class and the workloads on it report the same loss, so either may have the objectives. */
function isBoundedElsewhere(
  { store, rpo, objective, damage }: StoreOutcome,
  stores: readonly StoreOutcome[],
): boolean {
  if (objective !== undefined || rpo === null || rpo.censored) return false;
  const boundsIt = (other: StoreOutcome): boolean =>
    other.objective !== undefined && other.rpo !== null && other.rpo.value >= rpo.value;
  if (damage?.workloads === undefined)
    return stores.some((other) => other.damage?.workloads?.includes(store) && boundsIt(other));
  return damage.workloads.every((workload) =>
    stores.some((other) => other.store === workload && boundsIt(other)),
  );
}

/** Every objective that is not met gets a row, even if it is about something without traffic or data, such as the cluster. */
function rowsToShow(subject: FailureToJudge, stores: readonly StoreOutcome[]): RowWithBackends[] {
  const { verdicts } = subject;
  const lateSubjects = verdicts
    .filter((verdict) => verdict.objective.metric === "rto" && isMissed(verdict))
    .map(({ of }) => of);
  const measured = measureRows(subject, stores, lateSubjects);
  const shown = new Set(measured.flatMap(({ row, workloads }) => [row.of, ...workloads]));
  const lacking = new Set(verdicts.filter(({ of, met }) => !met && !shown.has(of)).map(({ of }) => of));
  const rows = [...measured, ...Array.from(lacking, rowWithoutValues)];
  return rows.length > 0 ? rows : [rowWithoutValues("cluster")];
}

function judgeRow({ row, workloads }: RowWithBackends, subject: FailureToJudge): RecoveryRow {
  const { verdicts, didOccur, isCovered, search, facts } = subject;
  const isOfRow = ({ of }: SubjectBound): boolean => of === row.of || workloads.includes(of);
  const bounds = subject.bounds.filter(isOfRow);
  const measured: MeasuredRow = { ...row, ...(!didOccur && { didNotOccur: true }) };
  const rowVerdicts = verdicts.filter(isOfRow);
  // Whether a longer run could decide a miss depends on the course of the whole failure, so the caller adds that.
  const { isUndecided: _, ...result } = resultColumns(
    { verdicts: rowVerdicts, reasons: reasonsAgainst([measured], subject) },
    bounds.filter(({ objective }) => !isWorstUncovered(objective.metric, rowVerdicts)),
  );
  const isSearched = didOccur && wasSearched(search, bounds, verdicts, facts.recovery !== undefined);
  // The requirements are judged later, and apply to every row.
  const hasMetSomething =
    result.result === "met" || (result.result === "none" && facts.recovery !== undefined);
  return {
    ...measured,
    ...result,
    ...(!isCovered && { isUncovered: true }),
    ...(isSearched && { isSearched }),
    ...(didOccur && search && !isSearched && hasMetSomething && { isUnsearched: true }),
  };
}

/** A row shows the worst value of failures in turn. It has not met a bound if the objectives apply only to the milder ones. */
function isWorstUncovered(metric: string, verdicts: readonly ObjectiveMeasurement[]): boolean {
  const onMetric = verdicts.filter(({ objective }) => objective.metric === metric);
  return onMetric.length > 0 && onMetric.every(({ met, causedBy }) => met && causedBy !== undefined);
}

function reasonsAgainst(
  rows: readonly MeasuredRow[],
  { isCovered, sharedReasons }: FailureToJudge,
): Reason[] {
  return isCovered ? [...rows.flatMap(rowReasons), ...sharedReasons] : [];
}

const COLUMN_VALUES = { missed: "missed", undecided: "missed", untested: "warn", warn: "warn" } as const;

/** Unlike a label, the column warns of every reason even if the scenario has no objectives. */
function resultColumns(outcome: PolicyOutcome, bounds: readonly SubjectBound[]): ResultColumns {
  const bounded = metricsOf(bounds);
  const missed = metricsOf(outcome.verdicts.filter(isMissed));
  const [weightiest] = reasonsFor(outcome, { objectives: [] });
  if (weightiest === undefined) return { result: bounded.length > 0 ? "met" : "none", missed, bounded };
  const { result } = REASONS[weightiest.kind];
  return {
    result: COLUMN_VALUES[result],
    missed,
    bounded,
    ...(result === "undecided" && { isUndecided: true }),
  };
}

function metricsOf(bounds: readonly SubjectBound[]): string[] {
  return [...new Set(bounds.map(({ objective }) => objective.metric))];
}

/** Adds the result of `spec.requirements`. A harm that belongs to no row, such as a Pending pod, counts against all rows. */
function withRequirements(judged: FailureOutcome, { runs, verdicts, facts }: FailureToJudge): FailureOutcome {
  const { recovery, failures = [] } = facts;
  const injected = injectedIn(runs);
  const occurred = failures
    .filter(({ name }) => injected.includes(name))
    .flatMap(({ classified }) => classified ?? []);
  const outcome = { failure: judged.failure, occurred, verdicts, harms: harmsIn(runs, judged, facts) };
  if (!hasRequirement(outcome, recovery)) return judged;

  const misses = unmetRequirements(outcome, { objectives: [], recovery }).filter(failsRequirement);
  const areAllOpen = misses.every(({ kind }) => kind === "runTooShort");
  const harmed = misses.map(({ of }) => of);
  const missesAllRows = harmed.some((of) => !judged.rows.some((row) => row.of === of));
  const rows = judged.rows.map((row) =>
    missesAllRows || harmed.includes(row.of)
      ? missingRequirements(row, areAllOpen)
      : meetingRequirements(row),
  );
  const whole = misses.length > 0 ? missingRequirements(judged, areAllOpen) : meetingRequirements(judged);
  return { ...whole, rows: rows.sort(worseRowFirst) };
}

function meetingRequirements<Row extends RecoveryRow>(row: Row): Row {
  return {
    ...row,
    result: row.result === "none" ? "met" : row.result,
    bounded: [...row.bounded, REQUIREMENTS],
  };
}

/** `isOpen` means that a longer run could still meet the requirements. */
function missingRequirements<Row extends RecoveryRow>(row: Row, isOpen: boolean): Row {
  const missesObjectiveForCertain = row.result === "missed" && !row.isUndecided;
  return {
    ...row,
    result: "missed",
    missed: row.missed.length > 0 ? row.missed : [REQUIREMENTS],
    bounded: [...row.bounded, REQUIREMENTS],
    isUndecided: (isOpen && !missesObjectiveForCertain) || undefined,
  };
}
