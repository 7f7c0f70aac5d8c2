/** Turns rankings of policies or variants into charts and into the large numbers of a verdict. */

import type { MetricSummary } from "../../assessment/scenario-results.ts";
import type { RankedRow, Ranking } from "../../base/metrics/ranking.ts";
import { capitalised, listText } from "../../base/words.ts";
import { lacksMean, showsDifference, tieSentences } from "../summary/ranking-text.ts";
import { metricTitle } from "../summary/spread.ts";
import { differenceParts, meanText, quantityText, significanceText, spreadNote } from "./chart-text.ts";
import type { AnyChart, Estimate, Limit, Quantity } from "./chart-types.ts";
import { betterOf, estimateOf, outcomeOf } from "./estimate.ts";
import type { LargeNumber } from "./report.ts";

/** A ranking with the statistics of its candidates. */
export interface RankingSource {
  readonly ranking: Ranking;
  readonly rowOf: (name: string) => MetricSummary | undefined;
  readonly limit?: Limit | undefined;
  /** The candidates that miss an objective, whichever metric it is about. */
  readonly failing?: readonly string[];
  /** Explains a unit that the values do not show. */
  readonly unitNote?: string | undefined;
}

const ROWS_MAX = 16;
const TIES_MAX = 2;

/** `rowTitle` says what is ranked, such as "policy". Of many candidates, the best ones and the baseline are shown. */
export function rankingChart({ ranking, rowOf, limit, unitNote }: RankingSource, rowTitle: string): AnyChart {
  const { unit, rows } = ranking;
  const shown = rows.filter(({ isBaseline }, rank) => rank < ROWS_MAX || isBaseline);
  const isRated = betterOf(ranking.metric) !== "neither";
  const runs = Math.max(...rows.map((row) => row.runs));
  const isLimitDrawn = limit !== undefined && isNear(limit, rows);
  const notes = [
    ...(unitNote === undefined ? [] : [`${capitalised(unitNote)}.`]),
    isRated ? `${ranking.better === "lower" ? "Lower" : "Higher"} is better.` : "The highest comes first.",
    ranking.isExact
      ? "Exact for this workload."
      : runs > 1
        ? `Mean, 95 % interval and ${runs} runs.`
        : "One run each.",
    ...(rows.some(isBehind) ? ["Blue: best or tied."] : []),
    ...tieSentences(ranking).slice(0, TIES_MAX),
    ...(rows.some(({ censored, infinite = 0 }) => censored > infinite)
      ? ["Red rings: the run ended before the value was reached."]
      : []),
    ...(limit && !isLimitDrawn ? [`${capitalised(limit.label)}.`] : []),
    ...(shown.length < rows.length ? [`summary.csv has ${rows.length - shown.length} more.`] : []),
  ];
  return {
    type: "ranked",
    title: metricTitle(ranking),
    note: notes.join(" "),
    unit,
    rowTitle,
    baseline: rows.find(({ isBaseline }) => isBaseline)?.name,
    limit: isLimitDrawn ? limit : undefined,
    rows: shown.map((row, rank) => ({
      name: row.name,
      estimate: estimateOf(rowOf(row.name)),
      meanAtLeast: row.infinite ? undefined : row.meanAtLeast,
      difference: row.difference,
      isLeading: row.mean !== null && !shown.slice(0, rank + 1).some(isBehind),
    })),
  };
}

/** Returns the best value of the deciding metric, its difference from the baseline, and the best values of the others. */
export function rankingNumbers([first, ...others]: readonly RankingSource[]): LargeNumber[] {
  if (first === undefined) return [];
  return [...bestNumber(first), ...contrastNumber(first), ...bestNumbers(others)];
}

/** Returns the best value of each metric that varies. Those with a significant difference come first. */
function bestNumbers(sources: readonly RankingSource[]): LargeNumber[] {
  return sources
    .filter(({ ranking }) => varies(ranking))
    .sort((a, b) => Number(showsDifference(b.ranking)) - Number(showsDifference(a.ranking)))
    .flatMap(bestNumber);
}

/** Whether the candidates' values do not all read the same. */
export function varies({ rows, unit }: Ranking): boolean {
  const texts = rows.map(({ mean }) => (mean === null ? "" : quantityText(mean, { unit })));
  return new Set(texts).size > 1 || rows.some(lacksMean);
}

/** A line far from all values would squeeze them into a corner of the chart. */
function isNear({ value }: Limit, rows: readonly RankedRow[]): boolean {
  const values = rows.flatMap(({ mean, worst }) =>
    [mean ?? [], worst && !worst.infinite ? worst.value : []].flat(),
  );
  const [low, high] = [Math.min(...values), Math.max(...values)];
  return Math.max(low - value, value - high) <= 2 * (high - low);
}

function isBehind({ isBehindBest, isAlwaysBehind }: RankedRow): boolean {
  return isBehindBest || isAlwaysBehind === true;
}

function bestNumber({ ranking, rowOf, failing = [], unitNote }: RankingSource): LargeNumber[] {
  const [best] = ranking.rows;
  if (best === undefined || best.runs === 0) return [];
  const estimate = estimateOf(rowOf(best.name));
  const value = meanText(estimate, ranking);
  const equal = ranking.rows.filter(({ name }) => meanText(estimateOf(rowOf(name)), ranking) === value);
  const names = listText(
    equal.map(({ name }) => shortName(name)),
    2,
  );
  const owner = equal.length === ranking.rows.length ? `the same for all ${equal.length}` : `with ${names}`;
  return [
    {
      label: metricTitle(ranking),
      value,
      notes: [
        ...(ranking.rows.length > 1 ? [owner] : []),
        ...(equal.every(({ name }) => failing.includes(name))
          ? ["misses an objective"]
          : meanNotes(estimate, ranking)),
        ...(unitNote === undefined ? [] : [unitNote]),
      ],
      ...(best.mean === null && { health: "down" }),
    },
  ];
}

/** Contrasts the best candidate with the baseline. If the baseline is the best, it shows how far the last is behind. */
function contrastNumber({ ranking, rowOf, failing = [] }: RankingSource): LargeNumber[] {
  const { rows, metric } = ranking;
  const baseline = rows.find(({ isBaseline }) => isBaseline);
  if (baseline === undefined || rows.length < 2 || rows[0]?.mean == null) return [];
  const other = rows[0] === baseline ? rows.at(-1) : rows[0];
  if (other?.difference == null) {
    const unfinished = [baseline, other].find((row) => row && lacksMean(row));
    if (unfinished === undefined) return [];
    const estimate = estimateOf(rowOf(unfinished.name));
    return [
      {
        label: `With ${shortName(unfinished.name)}`,
        value: meanText(estimate, ranking),
        notes: meanNotes(estimate, ranking),
        health: "down",
      },
    ];
  }
  const { difference } = other;
  const outcome = outcomeOf(metric, difference);
  if (outcome === "same") return [];
  const [value, interval] = differenceParts(difference, ranking);
  return [
    {
      label: `${other === rows[0] ? "Against" : `${shortName(other.name)} against`} ${shortName(baseline.name)}`,
      value,
      notes: [`${interval === undefined ? "" : `${interval}, `}${significanceText(difference)}`],
      ...(outcome === "better" && !failing.includes(other.name) && { health: "ok" }),
    },
  ];
}

/** The note below a large number that is a mean. */
export function meanNotes(estimate: Estimate, quantity: Quantity): string[] {
  const note = spreadNote(estimate, quantity);
  if (note === "") return [];
  return [estimate.mean === null ? note : `mean; ${note}`];
}

const NAME_LENGTH_MAX = 24;

/**
 * Drops the first words of a parameter's name if it is too long for a large number, as in `…GracePeriod=20s`. A word
 * joiner keeps the ellipsis on its line.
 */
function shortName(name: string): string {
  if (name.length <= NAME_LENGTH_MAX) return name;
  const start = name.slice(-NAME_LENGTH_MAX).search(/[A-Z]/);
  return start < 0 || name.includes(" ") ? name : `…\u2060${name.slice(start - NAME_LENGTH_MAX)}`;
}
