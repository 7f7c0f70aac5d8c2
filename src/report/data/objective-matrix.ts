/** Shows which policies or variants meet which objectives. */

import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import { isMissed } from "../../assessment/judgement/judge.ts";
import { METRICS, type MetricTable } from "../../base/metrics/metric-table.ts";
import { boundText, valueNearBoundText } from "../../base/metrics/metric-text.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import { exceptionText, type ObjectiveSubjects } from "../../base/objective-subjects.ts";
import { listText, nameText } from "../../base/words.ts";
import { objectiveHealth, worstVerdict } from "../summary/objectives.ts";
import { metricTitle } from "../summary/spread.ts";
import { NO_VALUE } from "./chart-text.ts";
import type { AnyChart, HeatCell, Limit } from "./chart-types.ts";
import { limitOf } from "./estimate.ts";
import type { LargeNumber } from "./report.ts";
import { titleUnder } from "./run-failures.ts";
import { resultWord } from "./service-states.ts";

const OBJECTIVE_STATES = {
  ok: resultWord("met"),
  degraded: `${resultWord("atRisk")}: missed in some runs`,
  down: resultWord("missed"),
  unknown: "not tested, or not set by you",
} as const;

const ROWS_MAX = 40;

/** The verdicts of each policy or variant, by its name. */
export type Candidates = ReadonlyMap<string, readonly ObjectiveMeasurement[]>;

/** An objective with a wildcard is shown for the subject that is furthest from meeting it. */
export function objectiveMatrix(
  candidates: Candidates,
  rowTitle: string,
  metrics: MetricTable,
  areAssumed = false,
): AnyChart[] {
  const objectives = [...byObjective([...candidates.values()].flat())];
  if (objectives.length === 0) return [];
  const more = candidates.size > ROWS_MAX ? ` objectives.csv has ${candidates.size - ROWS_MAX} more.` : "";
  return [
    {
      type: "heatMap",
      title: "Objectives",
      note: `The value that decides each objective: the mean, unless the objective is about single runs.${more}`,
      rowTitle,
      states: OBJECTIVE_STATES,
      columns: objectives.map(([, verdicts]) => objectiveTitle(verdicts, metrics)),
      rows: [...candidates].slice(0, ROWS_MAX).map(([name, verdicts]) => {
        const own = byObjective(verdicts);
        return { name, cells: objectives.map(([key]) => objectiveCell(own.get(key) ?? [], areAssumed)) };
      }),
    },
  ];
}

/** `plural` is what the candidates are, such as "Policies". */
export function objectiveNumber(candidates: Candidates, plural: string): LargeNumber[] {
  if (candidates.size === 0) return [];
  const passing = [...candidates]
    .filter(([, verdicts]) => verdicts.every(({ met }) => met))
    .map(([name]) => name);
  const isMixed = passing.length > 0 && passing.length < candidates.size;
  return [
    {
      label: `${plural} that meet every objective`,
      value: `${passing.length} of ${candidates.size}`,
      notes: isMixed ? [listText(passing, 2)] : [],
      ...(passing.length === 0 && [...candidates.values()].flat().some(isMissed) && { health: "down" }),
    },
  ];
}

/** The line of the first objective on this metric and subject, if there is one. */
export function limitFor(
  { metric, of }: MetricRef,
  verdicts: readonly ObjectiveMeasurement[],
): Limit | undefined {
  const verdict = verdicts.find((one) => one.objective.metric === metric && one.of === of && one.unit !== "");
  return verdict && limitOf(verdict.objective, boundText(verdict.objective, verdict.unit));
}

export function byObjective<Verdict extends ObjectiveMeasurement>(
  verdicts: readonly Verdict[],
): Map<string, Verdict[]> {
  return Map.groupBy(verdicts, ({ objective }) => JSON.stringify(objective));
}

/** For example `Success rate of web`. A wildcard is left out, because the cells name their subjects. */
export function objectiveSubject(
  { metric, of, except }: MetricRef & ObjectiveSubjects,
  metrics: MetricTable = METRICS.Scenario,
): string {
  const label = metrics.find(metric)?.label ?? metric;
  return metricTitle({ metric, of: of === "*" ? "cluster" : of, label }) + exceptionText(of, except);
}

/** The value that was compared with the bound, with enough digits to tell them apart. */
export function verdictValueText({ value, missedRuns, unit, objective }: ObjectiveMeasurement): string {
  if (value === null) return missedRuns > 0 ? "not reached" : NO_VALUE;
  return valueNearBoundText(value, objective.atLeast ?? objective.atMost ?? 0, unit);
}

function objectiveTitle(verdicts: readonly ObjectiveMeasurement[], metrics: MetricTable): string {
  const verdict = verdicts.find(({ unit }) => unit !== "") ?? verdicts[0];
  return verdict
    ? `${objectiveSubject(verdict.objective, metrics)}: ${boundText(verdict.objective, verdict.unit)}`
    : "";
}

function objectiveCell(verdicts: readonly ObjectiveMeasurement[], areAssumed: boolean): HeatCell | null {
  const worst = worstVerdict(verdicts);
  if (worst === undefined) return null;
  const { value, runs, missedRuns, of, failure } = worst;
  const missed = missedRuns > 0 && runs > 1 ? [`missed in ${missedRuns} of ${runs} runs`] : [];
  const subject = verdicts.length > 1 ? [titleUnder(nameText(of), failure)] : [];
  return {
    text: verdictValueText(worst),
    value,
    note: [...subject, ...missed][0],
    details: subject.length > 0 ? missed : [],
    health: objectiveHealth(worst, areAssumed),
  };
}
