/** Turns rankings of policies or variants into charts and into the large numbers of a verdict. */
import type { RankedRow, Ranking } from "../../base/metrics/ranking.js";
import type { MetricSummary } from "../report-input.js";
import { showsDifference } from "../summary/ranking-text.js";
import { metricTitle } from "../summary/spread.js";
import { countText, listText } from "../words.js";
import { changeText, differenceText, meanText, significanceText, spreadNote } from "./chart-text.js";
import type { AnyChart, Estimate, Limit } from "./chart-types.js";
import { betterOf, estimateOf, outcomeOf } from "./estimate.js";
import type { LargeNumber } from "./report.js";

/** A ranking with the statistics of its candidates. */
export interface RankingSource {
  readonly ranking: Ranking;
  readonly rowOf: (name: string) => MetricSummary | undefined;
  readonly limit?: Limit | undefined;
}

const ROWS_MAX = 16;

/** `rowTitle` says what is ranked, such as "policy". Of many candidates, the best ones and the baseline are shown. */
export function rankingChart({ ranking, rowOf, limit }: RankingSource, rowTitle: string): AnyChart {
  const { label, of, unit, rows } = ranking;
  const shown = rows.filter(({ isBaseline }, rank) => rank < ROWS_MAX || isBaseline);
  const isRated = betterOf(ranking.metric) !== "neither";
  const runs = Math.max(...rows.map((row) => row.runs));
  const notes = [
    isRated ? `${ranking.better === "lower" ? "Lower" : "Higher"} is better.` : "The highest comes first.",
    runs > 1 ? `Mean and 95 % interval of ${runs} runs; small dots are runs.` : "One run each.",
    ...(rows.some(isBehind) ? ["Grey rows are behind the first."] : []),
    ...(shown.length < rows.length ? [`summary.csv has ${rows.length - shown.length} more.`] : []),
  ];
  return {
    type: "ranked",
    title: metricTitle(label, of),
    note: notes.join(" "),
    unit,
    rowTitle,
    baseline: rows.find(({ isBaseline }) => isBaseline)?.name,
    limit,
    rows: shown.map((row) => ({
      name: row.name,
      estimate: estimateOf(rowOf(row.name)),
      difference: row.difference,
      isLeading: row.mean !== null && !isBehind(row),
    })),
  };
}

/** Returns the best value of the deciding metric, its difference from the baseline, and the best values of the others. */
export function rankingNumbers([first, ...others]: readonly RankingSource[]): LargeNumber[] {
  if (first === undefined) return [];
  const differing = others.toSorted((a, b) => Number(showsDifference(b.ranking)) - Number(showsDifference(a.ranking)));
  return [...bestNumber(first), ...contrastNumber(first), ...differing.flatMap(bestNumber)];
}

function isBehind({ isBehindBest, isAlwaysBehind }: RankedRow): boolean {
  return isBehindBest || isAlwaysBehind === true;
}

function bestNumber({ ranking, rowOf }: RankingSource): LargeNumber[] {
  const [best] = ranking.rows;
  if (best === undefined || best.runs === 0) return [];
  const estimate = estimateOf(rowOf(best.name));
  const value = meanText(estimate, ranking);
  const equal = ranking.rows.filter(({ name }) => meanText(estimateOf(rowOf(name)), ranking) === value);
  const names = listText(equal.map(({ name }) => name), 1);
  const owner = equal.length === ranking.rows.length ? `the same for all ${equal.length}` : `with ${names}`;
  return [
    {
      label: metricTitle(ranking.label, ranking.of),
      value,
      notes: [...(ranking.rows.length > 1 ? [owner] : []), ...meanNotes(estimate, ranking)],
      ...(best.mean === null && { health: "down" }),
    },
  ];
}

/** Contrasts the best candidate with the baseline. If the baseline is the best, it shows how far the last is behind. */
function contrastNumber({ ranking, rowOf }: RankingSource): LargeNumber[] {
  const { rows, metric } = ranking;
  const baseline = rows.find(({ isBaseline }) => isBaseline);
  if (baseline === undefined || rows.length < 2 || rows[0]?.mean == null) return [];
  const other = rows[0] === baseline ? rows.at(-1) : rows[0];
  if (other?.difference == null) {
    const unfinished = [baseline, other].find((row) => (row?.censored ?? 0) > 0);
    if (unfinished === undefined) return [];
    const estimate = estimateOf(rowOf(unfinished.name));
    return [{ label: `With ${unfinished.name}`, value: meanText(estimate, ranking), notes: meanNotes(estimate, ranking), health: "down" }];
  }
  const { difference } = other;
  const outcome = outcomeOf(metric, difference);
  if (outcome === "same") return [];
  const interval = differenceText(difference, ranking).split(" ± ")[1];
  return [
    {
      label: other === rows[0] ? `Against ${baseline.name}` : `${other.name} against ${baseline.name}`,
      value: changeText(difference.mean, ranking),
      notes: [...(interval === undefined ? [] : [`± ${interval}`]), significanceText(difference)],
      ...(outcome === "better" && { health: "ok" }),
    },
  ];
}

function meanNotes(estimate: Estimate, ranking: Ranking): string[] {
  const note = spreadNote(estimate, ranking);
  if (note === "") return [];
  return estimate.mean === null ? [note] : [`mean of ${countText(estimate.runCount, "run")}; ${note.replace(" run", "")}`];
}
