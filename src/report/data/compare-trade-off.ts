/** Sets the two metrics in which the policies differ most against each other. */
import type { MetricName } from "../../base/metrics/metric-table.ts";
import type { Ranking } from "../../base/metrics/ranking.ts";
import { listText } from "../../base/words.ts";
import type { StudyDetails } from "../experiment-details.ts";
import { showsDifference } from "../summary/ranking-text.ts";
import { metricTitle } from "../summary/spread.ts";
import type { AnyChart, TradeOffAxis } from "./chart-types.ts";
import { betterOf, estimateOf, exactEstimate } from "./estimate.ts";
import type { RankingSource } from "./ranking-chart.ts";

/** The metrics of one list measure much the same thing. A name also covers those that start with it. */
const TOPICS: readonly (readonly MetricName[])[] = [
  [
    "schedulingWaitMean",
    "schedulingWaitP99",
    "schedulingWaitMax",
    "startupP99",
    "jobWaitMean",
    "jobWaitP95",
    "jobWaitMax",
    "jobSlowdown",
    "admissionWaitMean",
    "podsPending",
    "podsPlaced",
    "workloadsWaitingAtEnd",
    "jobsCompleted",
  ],
  ["availability", "requestsLost", "rto", "responseTime", "fullCapacity"],
  ["cost", "nodeHours", "nodesUsed"],
  ["rpo", "writesLost"],
];

/** Policies whose values are closer together than this fraction do not differ enough to be traded off. */
const SPREAD_MIN = 0.01;

/** Returns nothing unless the policies differ in two metrics that are about different things. */
export function tradeOffChart(sources: readonly RankingSource[], policies: readonly string[]): AnyChart[] {
  const candidates = sources
    .filter(({ ranking }) => spreadOf(ranking) >= SPREAD_MIN)
    .map((source) => ({ source, topic: topicOf(source.ranking), weight: weightOf(source.ranking) }));
  const byWeight = candidates.toSorted((a, b) => b.weight - a.weight);
  const topics = [...new Set(byWeight.map(({ topic }) => topic))].slice(0, 2);
  // The sources are in order of importance, so the first one of a topic stands for it.
  const [y, x] = topics.map((topic) => candidates.find((one) => one.topic === topic)?.source);
  if (x === undefined || y === undefined) return [];
  return [
    {
      type: "tradeOff",
      title: "Trade-off",
      note: `${conclusionOf(x.ranking, y.ranking)}${x.ranking.isExact ? "" : " Lines are 95 % intervals."}`,
      x: axisOf(x),
      y: axisOf(y),
      points: policies.map((name) => ({ name, x: estimateOf(x.rowOf(name)), y: estimateOf(y.rowOf(name)) })),
    },
  ];
}

/** For a study that tunes the scheduler. */
export function gainAgainstRto(
  primary: RankingSource | undefined,
  worstRtos: StudyDetails["worstRtos"] = [],
): AnyChart[] {
  if (primary === undefined || worstRtos.length === 0) return [];
  return [
    {
      type: "tradeOff",
      title: "Gain against RTO",
      note: "The RTO is that of the study's own failures. A variant can also be less safe under another loss.",
      x: axisOf(primary),
      y: { title: "Worst RTO", unit: "s", hint: "lower is better" },
      points: worstRtos.map(({ name, rto, isLessSafe }) => ({
        name: `${name}${rto.censored ? " (not recovered)" : isLessSafe ? " (less safe)" : ""}`,
        x: estimateOf(primary.rowOf(name)),
        y: exactEstimate(rto.value),
      })),
    },
  ];
}

function topicOf({ metric }: Ranking): string {
  return TOPICS.find((names) => names.some((name) => metric.startsWith(name)))?.[0] ?? metric;
}

/** A difference that the runs do not confirm counts half. */
function weightOf(ranking: Ranking): number {
  return spreadOf(ranking) / (showsDifference(ranking) ? 1 : 2);
}

/** The range of the policies' means as a fraction of the largest, or 0 if one of them is unknown. */
function spreadOf({ metric, unit, rows }: Ranking): number {
  const means = rows.flatMap(({ mean }) => mean ?? []);
  // What matters in a success rate is the part that fails.
  const sizes = metric === "availability" ? means.map((mean) => 1 - mean) : means;
  const [low, high] = [Math.min(...sizes), Math.max(...sizes)];
  if (means.length < rows.length || high <= 0 || (unit === "s" && high < 1)) return 0;
  return (high - low) / high;
}

function axisOf({ ranking: { metric, label, of, unit } }: RankingSource): TradeOffAxis {
  const better = betterOf(metric);
  return {
    title: metricTitle({ metric, of, label }),
    unit,
    hint: better === "neither" ? "" : `${better} is better`,
  };
}

function conclusionOf(x: Ranking, y: Ranking): string {
  if (!showsDifference(x) || !showsDifference(y))
    return "The differences in at least one metric are not significant.";
  const leaders = ({ rows }: Ranking): string[] =>
    rows.filter((row) => !row.isBehindBest && !row.isAlwaysBehind).map(({ name }) => name);
  const both = leaders(x).filter((name) => leaders(y).includes(name));
  if (both.length === 0) return "No policy leads in both metrics.";
  return `${listText(both)} ${both.length === 1 ? "leads or ties" : "lead or tie"} in both metrics.`;
}
