/** The data of the report on an etcd study. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import type { MetricRef, Ranking } from "../../base/metrics/ranking.ts";
import type { RunValue } from "../../base/metrics/replication.ts";
import type { EtcdReplication } from "../../etcd/standalone/results.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import { etcdComparison, etcdVariantTable } from "../comparison/etcd.ts";
import { comparisonTexts, pageVerdictOf } from "../comparison/notes.ts";
import type { ComparisonTable, ComparisonView } from "../comparison/types.ts";
import type { EtcdDetails } from "../experiment-details.ts";
import { lowerCased, runValueText } from "../summary/spread.ts";
import { meanText, spreadNote } from "./chart-text.ts";
import type { AnyChart } from "./chart-types.ts";
import { estimateOf, worseRunFirst } from "./estimate.ts";
import { type EtcdMatrix, etcdMatrix } from "./etcd-matrix.ts";
import { EtcdResults, etcdMetricTitle } from "./etcd-results.ts";
import { etcdTimelineOf } from "./etcd-timeline.ts";
import { limitFor, objectiveMatrix, objectiveNumber } from "./objective-matrix.ts";
import { meanNotes, rankingChart } from "./ranking-chart.ts";
import type { LargeNumber, Note, ReportBase } from "./report.ts";
import type { TimelineData } from "./timeline-types.ts";

export interface EtcdReport extends ReportBase {
  readonly kind: "etcd";
  /** The metric that decides comes first. */
  readonly rankings: readonly AnyChart[];
  readonly matrix: EtcdMatrix | undefined;
  readonly comparison: ComparisonView;
  /** Set if a row of the comparison stands for several variants. */
  readonly allVariants: ComparisonTable | undefined;
  /** The titles of each client's `values`. */
  readonly clientColumns: readonly string[];
  readonly variants: readonly EtcdVariantData[];
  /** The variant whose timeline is shown at first: the worst case of the best choice. */
  readonly firstVariant: number;
  readonly method: readonly Note[];
  readonly objectives: readonly AnyChart[];
}

export interface EtcdVariantData {
  readonly name: string;
  /** It is empty for a variant without a timeline. */
  readonly clients: readonly { readonly name: string; readonly values: readonly TableValue[] }[];
  /** Says which run the timeline shows, or why there is none. */
  readonly note: string;
  readonly timeline?: TimelineData;
}

/** A mean, and the worst run. */
export interface TableValue {
  readonly text: string;
  readonly note: string;
}

const WRITE_OUTAGE: MetricRef = { metric: "writeOutage", of: "clients" };
const FALSE_ELECTIONS: MetricRef = { metric: "falseElections", of: "group" };
/** The metrics that are shown besides the ranked ones, if any run has them, in order of importance. */
const GENERAL_METRICS: readonly MetricRef[] = [
  { metric: "writeOutageLongest", of: "clients" },
  WRITE_OUTAGE,
  { metric: "lostWrites", of: "clients" },
  FALSE_ELECTIONS,
  { metric: "elections", of: "group" },
  { metric: "leaderless", of: "group" },
  { metric: "linearizableReadOutage", of: "clients" },
];
const CLIENT_METRICS = ["answered", "latencyP50", "latencyP99", "outage", "outageLongest", "staleAgeMax"];
const LARGE_NUMBERS_MAX = 3;
/** The segments and marks of all timelines together. They take about 2 MB in the page. */
const TIMELINE_ITEMS_MAX = 25_000;

/** `command` repeats the study in its folder. */
export function etcdReport(
  etcdDetails: EtcdDetails,
  verdicts: readonly VariantVerdict[],
  command?: string,
): EtcdReport {
  const { answer, result } = etcdDetails;
  const results = new EtcdResults(result);
  const { study } = result;
  const [ranking] = answer.rankings;
  const metrics = shownMetrics(results, answer.rankings);
  const [primary = WRITE_OUTAGE] = metrics;
  const secondary = answer.rankings[1] ?? metrics.slice(1).find((metric) => metric === FALSE_ELECTIONS);
  const best = ranking?.rows[0]?.name ?? "";
  const firstVariant = results.ratedVariant(best, primary) ?? 0;
  // After a single outage, the total and the longest outage are the same number.
  const numbers = metrics
    .flatMap((metric) => largeNumber(results, best, metric))
    .filter(
      ({ value }, index, all) =>
        index < answer.rankings.length || all.findIndex((one) => one.value === value) === index,
    )
    .slice(0, LARGE_NUMBERS_MAX);
  const details = variantDetails(results, result.runs, primary, firstVariant);
  const candidates = Map.groupBy(verdicts, ({ variant = "" }) => variant);
  const comparison = etcdComparison(etcdDetails, verdicts);
  const variants = study.cells.map(({ name }, variant) => ({
    name,
    ...(details.get(variant) ?? { clients: [], note: "" }),
  }));
  return {
    kind: "etcd",
    name: study.name,
    verdict: pageVerdictOf(comparison, [...numbers, ...objectiveNumber(candidates, "Variants")]),
    text: comparisonTexts(comparison),
    comparison,
    allVariants: etcdVariantTable(etcdDetails, verdicts),
    rankings: answer.rankings.map((one) => {
      const rowOf = (name: string) => results.row(results.ratedVariant(name, one) ?? -1, one);
      return rankingChart({ ranking: one, rowOf, limit: limitFor(one, verdicts) }, study.rankBy ?? "variant");
    }),
    matrix: etcdMatrix(results, primary, secondary, verdicts),
    clientColumns: CLIENT_METRICS.map((metric) => etcdMetricTitle({ metric, of: "client" })),
    variants,
    firstVariant,
    method: [
      { text: `The seed is "${study.seed}".` },
      ...(command === undefined ? [] : [{ text: "Repeat the study in its folder:", command }]),
    ],
    objectives: objectiveMatrix(candidates, "variant", METRICS.EtcdStudy),
  };
}

function shownMetrics(results: EtcdResults, rankings: readonly Ranking[]): MetricRef[] {
  const isRanked = ({ metric, of }: MetricRef): boolean =>
    rankings.some((one) => one.metric === metric && one.of === of);
  return [...rankings, ...GENERAL_METRICS.filter((metric) => !isRanked(metric) && results.isNonZero(metric))];
}

function tableValue(results: EtcdResults, variant: number, metric: MetricRef): TableValue {
  const row = results.row(variant, metric);
  const [estimate, quantity] = [estimateOf(row), { unit: row?.unit ?? "" }];
  return { text: meanText(estimate, quantity), note: spreadNote(estimate, quantity) };
}

/** The mean of the best choice in its worst variant, as in the headline, and the worst run of that variant. */
function largeNumber(results: EtcdResults, best: string, metric: MetricRef): LargeNumber[] {
  const variant = results.ratedVariant(best, metric);
  const row = results.row(variant ?? -1, metric);
  if (row === undefined) return [];
  const estimate = estimateOf(row);
  const notes = [...(results.study.cells.length > 1 ? [`with ${best}`] : []), ...meanNotes(estimate, row)];
  return [{ label: etcdMetricTitle(metric), value: meanText(estimate, row), notes }];
}

type VariantDetail = Pick<EtcdVariantData, "clients" | "note" | "timeline">;

/** Gives the variants a timeline of their worst run for as long as the page has room, `firstVariant` first. */
function variantDetails(
  results: EtcdResults,
  runs: readonly EtcdReplication[],
  primary: MetricRef,
  firstVariant: number,
): Map<number, VariantDetail> {
  const { name: study, cells } = results.study;
  const runsByVariant = Map.groupBy(runs, ({ cell }) => cell);
  let itemsLeft = TIMELINE_ITEMS_MAX;
  const detailOf = (index: number): VariantDetail => {
    const variant = cells[index];
    const own = runsByVariant.get(variant?.name ?? "") ?? [];
    const run = worstRun(own, primary);
    const without = (note: string): VariantDetail => ({ clients: [], note });
    if (variant === undefined || run === undefined) return without("No run of this variant finished.");
    if (itemsLeft <= 0)
      return without(
        `The report has no room for this timeline. To see it, run the study with --variant ${index} --replication ${run.replication}.`,
      );
    const timeline = etcdTimelineOf(
      cells.length > 1 ? `${study}, ${variant.name}` : study,
      variant,
      run,
      run.history,
    );
    itemsLeft -= timeline.lanes.reduce((sum, { segments }) => sum + segments.length, timeline.marks.length);
    const clients = variant.clients.map(({ name }) => ({
      name,
      values: CLIENT_METRICS.map((metric) => tableValue(results, index, { metric, of: `client/${name}` })),
    }));
    return { clients, note: runNote(run, own.length, primary), timeline };
  };
  return new Map([...new Set([firstVariant, ...cells.keys()])].map((index) => [index, detailOf(index)]));
}

/** The write outage decides between runs that are equal in the primary metric, or that lack it. */
function worstRun(runs: readonly EtcdReplication[], primary: MetricRef): EtcdReplication | undefined {
  const byMetric =
    (metric: MetricRef) =>
    (a: EtcdReplication, b: EtcdReplication): number => {
      const [first, second] = [runValue(a, metric), runValue(b, metric)];
      if (first === undefined || second === undefined)
        return Number(first === undefined) - Number(second === undefined);
      return worseRunFirst(metric.metric)({ ...first, replication: 0 }, { ...second, replication: 0 });
    };
  return runs.toSorted((a, b) => byMetric(primary)(a, b) || byMetric(WRITE_OUTAGE)(a, b))[0];
}

function runValue(
  run: EtcdReplication,
  { metric, of }: MetricRef,
): (RunValue & { unit: string }) | undefined {
  const found = run.metrics.find((one) => one.metric === metric && one.of === of);
  return found && { ...found, replication: run.replication, censored: found.censored === true };
}

function runNote(run: EtcdReplication, runCount: number, primary: MetricRef): string {
  const value = runValue(run, primary);
  const which = runCount > 1 ? `the worst of ${runCount} runs` : "the only run";
  const measured = value && `: ${lowerCased(etcdMetricTitle(primary))} ${runValueText(value, value.unit)}`;
  return `Replication ${run.replication}, ${which}${measured ?? ""}.`;
}
