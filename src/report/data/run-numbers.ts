/** Chooses and formats the four large numbers of a scenario's verdict. */
import type { ConditionName, ConditionRow } from "../../base/metrics/conditions.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import type { MetricRef } from "../../base/metrics/ranking.js";
import { subjectOf } from "../../base/metrics/subject.js";
import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import { rankCauses } from "../causes.js";
import type { ReportInput } from "../report-input.js";
import { isolationRules, jobCounts } from "../summary/outcome.js";
import { isHarmed } from "../summary/services.js";
import { PolicyResults, runValueText } from "../summary/spread.js";
import type { KeyNumber, ServiceRow, Spread, Summary } from "../summary/types.js";
import type { LargeNumber } from "./report.js";
import { areObjectivesAssumed, objectiveHealth } from "./verdict.js";

const NUMBERS_MAX = 4;
/** An ordinary election after the loss of a leader is shorter than this. */
const LONG_LEADERLESS_SECONDS = 10;

/** The summary uses these metrics when it has nothing better. */
const GENERAL_METRICS: readonly string[] = ["podsPendingAtEnd", "podsPlaced", "schedulingWaitP99"];

/**
 * The summary's key numbers are all metrics. Facts that are not metrics, such as an unfinished rollout, take the
 * place of those that the scenario did not ask for and that say little.
 */
export function largeNumbersOf(summary: Summary, input: ReportInput): LargeNumber[] {
  const results = new PolicyResults(input, summary.policy);
  const isAsked = (number: KeyNumber): boolean =>
    number.objective !== null || (input.declaredMetrics ?? []).some((one) => isSame(one, number));
  const saysLittle = ({ metric, worst }: KeyNumber): boolean =>
    GENERAL_METRICS.includes(metric) || worst.value === 0;
  const [service] = summary.services.filter(isHarmed);
  const lowest = service === undefined ? [] : lowestSuccess(service, results);
  const numbersOf = (isIncluded: (number: KeyNumber) => boolean): LargeNumber[] =>
    summary.keyNumbers.filter(isIncluded).map((number) => metricNumber(number, results, input));
  // The success rate of a whole run depends on the run's length and hides a short outage.
  const isReplaced = ({ metric }: KeyNumber): boolean => metric === "availability" && lowest.length > 0;
  const hasOverallRate = summary.keyNumbers.some((one) => one.metric === "availability" && isAsked(one));
  const leaderless = periodsOf(
    results,
    ({ condition, of }) => condition === "noLeader" && of === "etcd",
    input,
  );
  const rollouts = periodsOf(results, ({ condition }) => condition === "rollOut", input);
  return [
    ...rulesHeld(results),
    ...numbersOf(isAsked),
    ...(hasOverallRate ? [] : lowest),
    ...numbersOf((one) => !isAsked(one) && one.metric === "rto"),
    ...entryPointOutage(summary, results),
    ...lostWrites(summary, results),
    ...((leaderless?.worst.value ?? 0) < LONG_LEADERLESS_SECONDS
      ? []
      : period("etcd without a leader", leaderless, "down")),
    ...numbersOf((one) => !isAsked(one) && one.metric !== "rto" && !saysLittle(one) && !isReplaced(one)),
    ...period("Longest rollout", rollouts, rollouts?.worst.censored ? "degraded" : undefined),
    ...stuckPods(results),
    ...jobsCompleted(results),
    ...(hasOverallRate ? lowest : []),
    ...numbersOf((one) => !isAsked(one) && one.metric !== "rto" && saysLittle(one) && !isReplaced(one)),
  ].slice(0, NUMBERS_MAX);
}

function isSame(a: MetricRef, b: MetricRef): boolean {
  return a.metric === b.metric && a.of === b.of;
}

function metricNumber(number: KeyNumber, { policy }: PolicyResults, input: ReportInput): LargeNumber {
  const { metric, of, unit, objective, median, worst, runs } = number;
  // A metric that only describes a run has no worst value.
  const { value, notes } =
    METRICS.Scenario.find(metric)?.better === "neither"
      ? { value: runValueText(median, unit), notes: runs > 1 ? [`median of ${runs} runs`] : [] }
      : worstValue(number, unit);
  const title = titleOf(number, input);
  const verdict = input.objectives.find(
    (one) => one.policy === policy && one.of === of && one.objective.metric === metric,
  );
  if (verdict === undefined || objective === null)
    return {
      ...title,
      value,
      notes,
      ...(worst.censored && { health: metric === "rto" ? "down" : "degraded" }),
      ...(metric === "writesLost" && Math.round(worst.value) > 0 && { health: "down" }),
    };
  const isAssumed = areObjectivesAssumed(input);
  const health = objectiveHealth(verdict, isAssumed);
  const bound = objective.bound.replace("at most", "≤").replace("at least", "≥").replace(" in every run", "");
  const missed =
    verdict.missedRuns > 0 && runs > 1 ? [`missed in ${verdict.missedRuns} of ${verdict.runs} runs`] : [];
  return {
    ...title,
    value,
    notes: [...notes, `${isAssumed ? "assumed " : ""}objective ${bound}`, ...missed],
    ...(health !== "unknown" && { health }),
  };
}

function titleOf(
  { metric, of, label }: KeyNumber,
  input: ReportInput,
): Pick<LargeNumber, "label" | "subject"> {
  if (metric === "cost")
    return { label, subject: `price × node-hours in ${durationText(input.horizonUs - input.warmUpUs)}` };
  const suffix = ` of ${nameText(of)}`;
  const title = label.endsWith(suffix)
    ? { label: label.slice(0, -suffix.length), subject: nameText(of) }
    : { label };
  return metric === "availability" ? { ...title, label: `${title.label} overall` } : title;
}

function worstValue(
  { worst, median, runs, failure }: Spread,
  unit: string,
): Pick<LargeNumber, "value" | "notes"> {
  const [value, usual] = [runValueText(worst, unit), runValueText(median, unit)];
  if (runs === 1) return { value, notes: [] };
  if (failure !== undefined)
    return { value, notes: [`worst run: ${failure}`, ...(value === usual ? [] : [`its median: ${usual}`])] };
  return { value, notes: [value === usual ? `worst of ${runs} runs` : `worst of ${runs}, median ${usual}`] };
}

/** The timeline looks different from the number if its lowest point is higher by this much. */
const VISIBLE_DIFFERENCE = 0.03;

function lowestSuccess(service: ServiceRow, results: PolicyResults): LargeNumber[] {
  const { of, name, lowestSuccess: spread } = service;
  if (spread === null) return [];
  const { value, notes } = worstValue(spread, "share");
  const { columns = [], rows = [], intervalUs = 0 } = results.run(spread.worst.replication)?.series ?? {};
  const column = columns.indexOf(`availability/${subjectOf(of).name}`);
  const isAveragedAway =
    column >= 0 &&
    rows
      .slice(Math.ceil(results.warmUpUs / intervalUs))
      .every((row) => (row[column] ?? 1) > spread.worst.value + VISIBLE_DIFFERENCE);
  return [
    {
      label: "Lowest success rate",
      subject: name,
      value,
      notes: [...notes, ...(isAveragedAway ? [`brief; chart has ${durationText(intervalUs)} means`] : [])],
      ...(service.outageRuns > 0 && { health: "down" }),
    },
  ];
}

function rulesHeld(results: PolicyResults): LargeNumber[] {
  const { rules, broken } = isolationRules(results);
  if (rules.length === 0) return [];
  const value = `${rules.length - broken.length} of ${rules.length}`;
  const notes = results.runs.length > 1 ? [`in all ${results.runs.length} runs`] : [];
  return [{ label: "Isolation rules held", value, notes, health: broken.length === 0 ? "ok" : "down" }];
}

/** The time for which an entry point lost requests, if that is one of the main causes. */
function entryPointOutage({ causes }: Summary, results: PolicyResults): LargeNumber[] {
  const [entryPoint] = causes.find(({ kind, matters }) => kind === "entryPoint" && matters)?.objects ?? [];
  if (entryPoint === undefined) return [];
  const values = results.runs.map((run) => {
    const own = (run.causes ?? []).filter(
      ({ kind, object }) => kind === "entryPoint" && object === entryPoint,
    );
    const durationUs = rankCauses([{ ...run, causes: own }])[0]?.worst.durationUs ?? 0;
    return {
      replication: run.replication,
      value: durationUs / SECOND,
      censored: own.some(({ ongoing }) => ongoing),
    };
  });
  return period("Entry point outage", results.spreadOf(values, "lower"), undefined).map((number) => ({
    ...number,
    subject: nameText(entryPoint),
  }));
}

/** The acknowledged writes that an application lost, unless the scenario already asks for that number. */
function lostWrites({ keyNumbers }: Summary, results: PolicyResults): LargeNumber[] {
  if (keyNumbers.some(({ metric }) => metric === "writesLost")) return [];
  const losses = results.subjects("writesLost").flatMap((of): LargeNumber[] => {
    const spread = results.spread({ metric: "writesLost", of });
    if (of === "etcd" || spread === null || (!spread.worst.censored && Math.round(spread.worst.value) === 0))
      return [];
    const { value, notes } = worstValue(spread, "writes");
    return [
      {
        label: "Lost writes",
        subject: nameText(of),
        value: spread.worst.censored ? "all" : value,
        notes: spread.worst.censored ? ["no copy was left", ...notes] : notes,
        health: "down",
      },
    ];
  });
  return losses.slice(0, 1);
}

const START_OBSTACLES: readonly ConditionName[] = ["address", "image", "volume"];

/** These pods have a node, so the metric of Pending pods does not count them. */
function stuckPods(results: PolicyResults): LargeNumber[] {
  const values = results.runs.map(({ replication, conditions = [] }) => ({
    replication,
    value: conditions
      .filter(({ condition, untilUs }) => untilUs === null && START_OBSTACLES.includes(condition))
      .reduce((sum, { amount }) => sum + amount, 0),
    censored: false,
  }));
  const spread = results.spreadOf(values, "lower");
  if (spread === null || spread.worst.value === 0) return [];
  return [{ label: "Pods that did not start", ...worstValue(spread, "pods"), health: "degraded" }];
}

function jobsCompleted(results: PolicyResults): LargeNumber[] {
  const counts = jobCounts(results);
  if (counts === undefined) return [];
  const [value = "", all] = counts.text.split(" of ");
  return [{ label: "Jobs completed", value, notes: [`of ${all}, by the end`] }];
}

/**
 * The longest period of a condition in each run, in seconds. It is null if no run had the condition. A row that
 * merges repeated periods is left out, because it includes the times between them.
 */
function periodsOf(
  results: PolicyResults,
  matches: (row: ConditionRow) => boolean,
  { horizonUs }: ReportInput,
): Spread | null {
  const values = results.runs.map(({ replication, conditions = [] }) => {
    const periods = conditions
      .filter((row) => matches(row) && !(row.unit === "times" && row.amount > 1))
      .map(({ fromUs, untilUs }) => ({
        replication,
        value: ((untilUs ?? horizonUs) - fromUs) / SECOND,
        censored: untilUs === null,
      }));
    return results.spreadOf(periods, "lower")?.worst ?? { replication, value: 0, censored: false };
  });
  return values.some(({ value }) => value > 0) ? results.spreadOf(values, "lower") : null;
}

function period(label: string, spread: Spread | null, health: LargeNumber["health"]): LargeNumber[] {
  return spread === null ? [] : [{ label, ...worstValue(spread, "s"), ...(health && { health }) }];
}
