/** The facts that are metrics: those that the scenario asks for, and those that suit it. */

import { greatest } from "d3-array";
import type { ObjectiveMeasurement } from "../../../assessment/judgement/judge.ts";
import { isMissed } from "../../../assessment/judgement/judge.ts";
import { importantStoreFirst } from "../../../assessment/judgement/recovery-order.ts";
import { REQUEST_METRICS } from "../../../assessment/judgement/requirements.ts";
import { areObjectivesAssumed, resultsUnder } from "../../../assessment/scenario-results.ts";
import { LOG_METRICS } from "../../../base/metrics/job-metrics.ts";
import { METRICS } from "../../../base/metrics/metric-table.ts";
import { boundText, shortBoundText } from "../../../base/metrics/metric-text.ts";
import type { MetricRef } from "../../../base/metrics/ranking.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { DAY } from "../../../base/units/time.ts";
import { ninesText } from "../../../base/words.ts";
import { DATA_METRICS } from "../../../experiments/runner/objectives.ts";
import { measuredText } from "../../recovery-text.ts";
import { objectiveHealth, worstVerdict } from "../objectives.ts";
import { isHarmed } from "../services.ts";
import { metricPhrase, metricTitle, metricTitleParts, PolicyResults, runValueText } from "../spread.ts";
import type { KeyNumber, Spread } from "../types.ts";
import {
  durationNumber,
  type Fact,
  type FactNumber,
  type FactSources,
  type Outage,
  outcomeIn,
  type Severity,
  worstNumber,
} from "./fact.ts";
import { isJobLog } from "./jobs.ts";
import { replicaRecovery } from "./recovery.ts";

export function askedMetricFacts(sources: FactSources): Fact[] {
  const [primary] = sources.input.declaredMetrics ?? [];
  return askedMetrics(sources).flatMap((name) =>
    metricFacts(sources, name, "answer").map((fact) =>
      primary !== undefined && isSame(name, primary)
        ? { ...fact, sentences: sentencesOf(sources, name) }
        : fact,
    ),
  );
}

/** The metrics under `also` are among the first numbers, but their sentences follow those about any problem. */
export function furtherMetricFacts(sources: FactSources): Fact[] {
  return (sources.input.declaredMetrics ?? []).slice(1).flatMap((name): Fact[] => {
    const sentences = sentencesOf(sources, name);
    return sentences.length === 0 ? [] : [{ severity: "result", of: name.of, sentences, isEssential: true }];
  });
}

export function usualMetricFacts(sources: FactSources): Fact[] {
  const hasHarm = sources.services.some(isHarmed);
  return unasked(sources, usualMetrics(sources)).flatMap((name) => {
    if (!hasHarm || !REQUEST_METRICS.includes(name.metric)) return metricFacts(sources, name, "detail");
    const facts = metricFacts(sources, name, name.metric === "requestsLost" ? "result" : "answer");
    // The success rate of a whole run hides a short outage, so the pages show the lowest one instead.
    return name.metric === "availability" ? facts.map((fact) => ({ ...fact, number: undefined })) : facts;
  });
}

/** Every scenario has these, and they fill the places that are left. */
export function generalMetricFacts(sources: FactSources): Fact[] {
  return unasked(sources, generalMetrics(sources)).flatMap((name) => metricFacts(sources, name, "detail"));
}

/** The shortest measured period for which availability is extrapolated to downtime per year. */
const YEARLY_MIN_US = 7 * DAY;

export function ninesFacts({ input, results }: FactSources): Fact[] {
  const row = results.row({ metric: "availability", of: "cluster" });
  if (row?.mean == null || input.horizonUs - input.warmUpUs < YEARLY_MIN_US) return [];
  const { mean, ci95Low, ci95High } = row;
  const interval =
    ci95Low === null || ci95High === null
      ? ""
      : ` (95 % interval: ${ninesText(ci95Low)} to ${ninesText(ci95High)})`;
  const downtime = durationText((1 - mean) * 365 * DAY);
  const sentence = `Availability is ${ninesText(mean)} nines${interval}, or ${downtime} of downtime a year.`;
  return [{ severity: "detail", sentences: [sentence], isFinding: true }];
}

/** The metric of a missed objective, the declared metrics, and the others that have an objective. */
export function askedMetrics(sources: FactSources): MetricRef[] {
  const { input, results } = sources;
  const missed = worstVerdict(
    input.objectives.filter((one) => one.policy === results.policy && isMissed(one)),
  );
  return [
    ...(missed ? [{ metric: missed.objective.metric, of: missed.of }] : []),
    ...(input.declaredMetrics ?? []),
    ...[...usualMetrics(sources), ...dataMetrics(sources), ...generalMetrics(sources)].filter(
      (name) => objectiveOn(sources, name) !== undefined,
    ),
  ].filter((name, index, all) => all.findIndex((one) => isSame(one, name)) === index);
}

function unasked(sources: FactSources, names: readonly MetricRef[]): MetricRef[] {
  const asked = askedMetrics(sources);
  return names.filter((name) => !asked.some((one) => isSame(one, name)));
}

function usualMetrics(sources: FactSources): MetricRef[] {
  const {
    results,
    services: [service],
  } = sources;
  const firstNonZero = (metric: string, subjects: readonly string[]): MetricRef[] =>
    subjects
      .map((of) => ({ metric, of }))
      .filter((name) => (results.spread(name)?.worst.value ?? 0) > 0)
      .slice(0, 1);
  const { unrecovered, slowest } = replicaRecovery(results);
  const capacity = unrecovered[0] ?? slowest;
  const requests =
    service === undefined
      ? []
      : [
          { metric: "availability", of: service.of },
          ...firstNonZero("rto", service.workloads),
          { metric: "requestsLost", of: service.of },
        ];
  const jobs = isJobLog(sources) ? LOG_METRICS.map((metric) => ({ metric, of: "cluster" })) : [];
  return [
    ...requests,
    ...jobs,
    ...longestWithoutPods(sources),
    ...(capacity ? [{ metric: "fullCapacity", of: capacity.of }] : []),
    ...firstNonZero("deviceAllocationMean", results.subjects("deviceAllocationMean")),
    ...firstNonZero("utilisationAtEnd", results.subjects("utilisationAtEnd").filter(isGpu)),
    ...firstNonZero("cost", ["cluster"]),
  ];
}

/** A value of 0 is shown too, because it says that every workload keeps running. */
function longestWithoutPods({ results }: FactSources): MetricRef[] {
  const names = results.subjects("timeWithoutPods").map((of) => ({ metric: "timeWithoutPods", of }));
  const longest = greatest(names, (name) => results.spread(name)?.worst.value);
  return longest === undefined ? [] : [longest];
}

/** The store whose RPO matters most. */
function dataMetrics({ recovery }: FactSources): MetricRef[] {
  const [first] = (recovery?.failures ?? []).flatMap(({ stores }) => stores).sort(importantStoreFirst);
  return first === undefined ? [] : [{ metric: "rpo", of: first.store }];
}

function generalMetrics({ results }: FactSources): MetricRef[] {
  const resources = results.subjects("utilisationAtEnd").filter((of) => !isGpu(of));
  return [
    ...["podsPendingAtEnd", "podsPlaced", "schedulingWaitP99"].map((metric) => ({ metric, of: "cluster" })),
    ...resources.map((of) => ({ metric: "utilisationAtEnd", of })),
  ];
}

function isGpu(resource: string): boolean {
  return /gpu/i.test(resource);
}

function isSame(a: MetricRef, b: MetricRef): boolean {
  return a.metric === b.metric && a.of === b.of;
}

/** Of objectives that name their failures, it is the one under the failure with the worst value, unless only another is missed. */
function objectiveOn({ input, results }: FactSources, name: MetricRef): ObjectiveMeasurement | undefined {
  const all = input.objectives.filter(
    ({ policy, of, objective, untested }) =>
      policy === results.policy && isSame({ metric: objective.metric, of }, name) && untested === undefined,
  );
  const worst = worstVerdict(all);
  if (worst?.objective.under === undefined) return worst;
  const failure = results.spread(name)?.failure;
  const own = worstVerdict(all.filter((one) => one.failure === failure));
  return own !== undefined && own.met === worst.met ? own : worst;
}

/** Returns nothing if the runs did not measure the metric. */
function metricFacts(sources: FactSources, { metric: name, of }: MetricRef, severity: Severity): Fact[] {
  const verdict = objectiveOn(sources, { metric: name, of });
  const [definition, spread] = [
    METRICS.Scenario.find(name),
    spreadFor(sources, { metric: name, of }, verdict),
  ];
  if (definition === undefined || spread === null) return [];
  const { label, unit, better } = definition;
  const objective = verdict ? { bound: boundText(verdict.objective, unit), met: verdict.met } : null;
  const metric: KeyNumber = {
    metric: name,
    of,
    label: metricTitle({ metric: name, of }),
    unit,
    ...spread,
    objective,
  };
  const { median, runs } = spread;
  // A metric that only describes a run has no worst value.
  const value =
    better === "neither"
      ? {
          value: median.value,
          unit,
          text: runValueText(median, unit),
          notes: runs > 1 ? [`median of ${runs} runs`] : [],
        }
      : worstNumber(label, spread, unit);
  const isTotalLoss = DATA_METRICS.includes(name) && spread.worst.censored;
  const number = {
    ...value,
    ...(isTotalLoss && { text: "all" }),
    ...((name === "rto" || name === "fullCapacity") &&
      durationNumber(label, spread, outageOf(sources, metric))),
    ...titleOf(sources, metric, label),
  };
  return [
    {
      severity,
      of,
      metric,
      number: verdict ? withObjective(sources, number, verdict) : withHealth(number, metric),
    },
  ];
}

/** A figure beside an objective that applies to only some failures must come from one of them. */
function spreadFor(
  { input, results, recovery }: FactSources,
  name: MetricRef,
  verdict?: ObjectiveMeasurement,
): Spread | null {
  const failure = (verdict?.objective.under ?? recovery?.addedFailures) && verdict?.failure;
  if (failure === undefined || !results.takesTurns) return results.spread(name);
  const spread = new PolicyResults(resultsUnder(input, failure), results.policy).spread(name);
  return spread && { ...spread, failure };
}

/** Returns what the recovery table has for the worst value of a recovery time. */
function outageOf(
  sources: FactSources,
  { metric, of, worst, failure }: KeyNumber,
): Outage | null | undefined {
  const outcome = outcomeIn(sources, failure);
  if (outcome === undefined) return undefined;
  if (metric === "fullCapacity")
    return worst.censored ? outcome.capacity : worst.untilRepair && { course: "untilRepair" };
  if (worst.censored) {
    const open = outcome.rows.flatMap(({ rto }) => (rto?.censored ? rto : []));
    return open.find(({ course }) => course === "unknown") ?? open[0] ?? { course: "untilRepair" };
  }
  const backends = sources.results.run(worst.replication)?.backends ?? {};
  return outcome.rows
    .filter((row) => row.of === of || backends[row.of]?.includes(of))
    .find((row) => row.rto?.value === worst.value)?.rto;
}

function titleOf(
  { input }: FactSources,
  { metric, of }: MetricRef,
  label: string,
): Pick<FactNumber, "label" | "subject"> {
  if (metric === "cost")
    return {
      label: metricTitle({ metric, of }),
      subject: `price × node-hours in ${measuredText(input)}`,
    };
  return metricTitleParts({ metric, of, label: metric === "availability" ? `${label} overall` : label });
}

function withHealth(number: FactNumber, { metric, worst }: KeyNumber): FactNumber {
  return worst.censored ? { ...number, health: metric === "rto" ? "down" : "degraded" } : number;
}

function withObjective(
  { input }: FactSources,
  number: FactNumber,
  verdict: ObjectiveMeasurement,
): FactNumber {
  const { objective, missedRuns, runs } = verdict;
  const isAssumed = areObjectivesAssumed(input);
  const health = objectiveHealth(verdict, isAssumed);
  const notes = [
    ...number.notes,
    `${isAssumed ? "assumed " : ""}objective ${shortBoundText(objective, number.unit)}`,
    ...(missedRuns > 0 && runs > 1 ? [`missed in ${missedRuns} of ${runs} runs`] : []),
  ];
  return { ...number, notes, ...(health !== "unknown" && { health }) };
}

/**
 * For example "The lowest number of replicas of web was 3 (worst run: 2)." Other facts cover the metrics of
 * requests and of lost data, and the sentences of a comparison's rankings cover all declared metrics.
 */
function sentencesOf(sources: FactSources, name: MetricRef): string[] {
  const { input, results } = sources;
  if (name.of === "cluster" && LOG_METRICS.includes(name.metric) && isJobLog(sources)) return [];
  const [metric, spread] = [METRICS.Scenario.find(name.metric), results.spread(name)];
  if (input.policies.length > 1 || [...REQUEST_METRICS, ...DATA_METRICS].includes(name.metric)) return [];
  if (metric === undefined || spread === null) return [];
  const { unit, better } = metric;
  const [usual, worst] = [runValueText(spread.median, unit), runValueText(spread.worst, unit)];
  const value = better === "neither" || usual === worst ? usual : `${usual} (worst run: ${worst})`;
  const under = spread.failure === undefined ? "" : ` under ${spread.failure}`;
  return [`The ${metricPhrase(metric, name.of)} was ${value}${under}.`];
}
