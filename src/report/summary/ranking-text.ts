/** Puts a ranking into words. A sentence claims a difference only where the runs support it. */

import { wholeRunMetric } from "../../base/metrics/before-failure.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { isSkew } from "../../base/metrics/packing-metrics.ts";
import type { RankedRow, Ranking, Tie } from "../../base/metrics/ranking.ts";
import { untilRepairText } from "../../base/metrics/run-values.ts";
import { sumOf } from "../../base/units/lists.ts";
import { boundsText, capitalised, listText, nameText } from "../../base/words.ts";
import { COUNT_UNITS, closeAmountText, lowerCased, metricPhrase, metricTitle } from "./spread.ts";

/** Whether the runs separate any candidate from the best, or some candidates have a value and others never do. */
export function showsDifference({ rows }: Ranking): boolean {
  const unfinished = rows.filter(lacksMean).length;
  return (
    rows.some((row) => row.isBehindBest || row.isAlwaysBehind) || (unfinished > 0 && unfinished < rows.length)
  );
}

/** Whether a run ended too soon or waited for the repair. */
export function lacksMean({ mean, runs }: RankedRow): boolean {
  return mean === null && runs > 0;
}

/** `noun` is what is ranked, in the plural. The first sentence stands alone, and any other qualifies it. */
function sentencesOf(ranking: Ranking, noun: string, isFirst: boolean): string[] {
  const { rows, unit } = ranking;
  const title = metricTitle(ranking);
  const measured = rows.filter(({ mean }) => mean !== null);
  const [best] = measured;
  const unfinished = unfinishedText(ranking);
  const phrase = phraseOf(ranking);
  if (best === undefined && unfinished !== "" && ranking.metric in WAIT_CLAUSES)
    return [
      `The ${noun} cannot be ranked, because only lower bounds of the ${phrase} are known.`,
      `${capitalised(unfinished)}.`,
    ];
  if (best === undefined && rows.some(({ infinite, untilRepair }) => infinite || untilRepair))
    return [`The ${phrase} has no mean: ${unfinished}.`];
  if (best === undefined) return [`${title}: not measured${unfinished === "" ? "" : `; ${unfinished}`}.`];
  if (rows.length === 1) {
    const [mean, worst] = [meansText([best], unit), closeAmountText(best.worst?.value ?? 0, unit)];
    return [`${title}: ${mean}${worst === mean ? "" : ` on average, ${worst} in the worst run`}.`];
  }
  // A difference that is too small to print is no answer, however certain it is.
  const leaders = leadersOf(measured, unit);
  if (measured.some((row) => row.isBehindBest && !leaders.includes(row)))
    return [
      ...leadSentences(ranking, measured, isFirst),
      ...(unfinished === "" ? [] : [`${capitalised(unfinished)}${unrankedText(ranking)}.`]),
    ];
  if (measured.some(({ isAlwaysBehind }) => isAlwaysBehind)) {
    const [lead = "", ...caveats] = leadSentences(ranking, observedRows(measured), isFirst);
    return [lead, unconfirmedSentence(best, ranking), ...caveats];
  }
  const range = meansText(measured, unit);
  if (unfinished !== "" && ranking.metric === "rto" && measured.length <= rows.length / 2) {
    const slowest = closeAmountText(Math.max(...measured.map(({ worst }) => worst?.value ?? 0)), unit);
    const lead = `${nameText(ranking.of)} recovers in every run only with ${namesText(measured)}, within ${slowest}.`;
    return [lead, `${capitalised(unfinished)}.`];
  }
  const bestMean = isFirst ? bestMeanSentences(measured, unit) : [];
  if (unfinished !== "")
    return [
      `The ${phrase} is ${range} with ${namesText(measured)}.`,
      ...bestMean,
      `${capitalised(unfinished)}${unrankedText(ranking)}.`,
    ];
  if (ranking.isExact) return [`The ${measured.length} ${noun} give the same ${phrase} (${range}).`];
  if (measured.every(({ runs }) => runs < 2))
    return [
      `One run cannot show whether the ${noun} differ in ${phrase} (${range}); about ${replicationsText(FEW_RUNS, ranking)} would test it.`,
    ];
  if (measured.slice(1).every(({ tie }) => tie?.isIdentical === true && tie.with === best.name))
    return [
      `The ${measured.length} ${noun} give the same ${phrase} in each of ${best.runs} runs (${range}).`,
    ];
  // Without the number of runs, a reader would take means that are far apart to be equivalent.
  const opening =
    best.runs <= FEW_RUNS && areFarApart(measured, unit) ? `With only ${best.runs} runs, the` : "The";
  return [
    `${opening} ${measured.length} ${noun} show no clear difference in ${phrase} (${range}).`,
    ...bestMean,
  ];
}

/** Says what would confirm the lead of `best`, which held in each of too few runs. */
export function unconfirmedSentence({ name, runs }: RankedRow, ranking: Ranking): string {
  const held = `That held in ${runs === 1 ? "the only run" : `each of ${runs} runs`}`;
  const [needed = Math.max(FEW_RUNS, 2 * runs)] = ranking.rows
    .filter((row) => row.isAlwaysBehind && row.tie?.with === name)
    .flatMap(({ tie }) => tie?.replications ?? [])
    .sort((a, b) => b - a);
  return `${held}; about ${replicationsText(needed, ranking)} would test it.`;
}

/** Names the metric after "the". */
export function phraseOf(ranking: Ranking): string {
  const metric = METRICS.Scenario.find(ranking.metric);
  return metric !== undefined && ranking.metric in WAIT_CLAUSES
    ? metricPhrase(metric, ranking.of)
    : lowerCased(metricTitle(ranking));
}

/** A censored candidate is last in the table, but it is known to be worse only if its lower bound is, or a value is infinite. */
function unrankedText({ rows, better }: Ranking): string {
  const best = rows[0]?.mean ?? 0;
  const open = rows.filter(
    ({ meanAtLeast, infinite }) => better === "lower" && !infinite && (meanAtLeast ?? best) < best,
  );
  return open.length === 0 ? "" : `, so ${namesText(open)} may be better or worse`;
}

/** Says what it would take to separate the candidates that tie. */
export function tieSentences(ranking: Ranking): string[] {
  const ties = ranking.rows.flatMap((row) => (row.tie === undefined ? [] : { row, tie: row.tie }));
  return [...Map.groupBy(ties, ({ tie }) => tieSentence([], tie, ranking)).values()].flatMap((same) =>
    same.slice(0, 1).map(({ tie }) =>
      tieSentence(
        same.map(({ row }) => row),
        tie,
        ranking,
      ),
    ),
  );
}

function tieSentence(
  rows: readonly RankedRow[],
  { with: other, isIdentical, isNegligible, replications }: Tie,
  ranking: Ranking,
): string {
  const names = namesText(rows);
  const subject = `${names} ${rows.length === 1 ? "is" : "are"}`;
  // Candidates that agree in one metric can still place their pods differently.
  if (isIdentical)
    return `${names} ${rows.length === 1 ? "has" : "have"} the same ${phraseOf(ranking)} as ${other} in every run.`;
  if (isNegligible) return `${subject} within 1 % of ${other}.`;
  if (replications === null) return `${subject} too close to ${other} to estimate the replications needed.`;
  return `About ${replicationsText(replications, ranking)} might separate ${names} from ${other} in ${phraseOf(ranking)}, if the difference is real.`;
}

/** The number to give to `--replications`, so that each mean has about `runs` runs. */
function replicationsText(runs: number, { replicationsPerRun = 1 }: Ranking): string {
  return `${amountText(Math.ceil(Number(runs.toPrecision(2)) * replicationsPerRun), "times")} replications`;
}

/** If the runs are too few for significance, a candidate counts as behind if it was so in each of them. */
function observedRows(rows: readonly RankedRow[]): RankedRow[] {
  return rows.map((row) => ({ ...row, isBehindBest: row.isAlwaysBehind === true }));
}

/** Returns the rows whose means read the same as that of the first. */
function leadersOf(rows: readonly RankedRow[], unit: string): RankedRow[] {
  return rows.filter((row) => meansText([row], unit) === meansText(rows.slice(0, 1), unit));
}

/** A single run has no variance from which to estimate the runs that a test needs, so it is told to try this many. */
const FEW_RUNS = 5;

/** Whether the means differ by two percentage points, or for other units by half of the smallest. */
function areFarApart(rows: readonly RankedRow[], unit: string): boolean {
  const means = rows.map(({ mean }) => mean ?? 0);
  const [low, high] = [Math.min(...means), Math.max(...means)];
  return high - low > (unit === "share" ? 0.02 : low / 2);
}

/** Names the candidates with the best mean, unless all means read the same. */
function bestMeanSentences(measured: readonly RankedRow[], unit: string): string[] {
  const leaders = leadersOf(measured, unit);
  const runs = leaders[0]?.runs ?? 0;
  if (leaders.length === measured.length || runs < 2) return [];
  const verb = leaders.length === 1 ? "has" : "have";
  return [`${namesText(leaders)} ${verb} the best mean, which ${runs} runs cannot confirm.`];
}

/** Names the candidates that the runs do not separate from the leaders. Those that are `scattered` have much worse means. */
export function runnerUpSentences(
  close: readonly RankedRow[],
  scattered: readonly RankedRow[],
  leaders: readonly RankedRow[],
  where = "",
): string[] {
  return [
    ...(close.length === 0
      ? []
      : [`${namesText(close)} ${close.length === 1 ? "is" : "are"} not clearly behind${where}.`]),
    ...(scattered.length === 0
      ? []
      : [
          `The runs of ${namesText(scattered)} vary too much${where} to confirm a difference from ${namesText(leaders)}.`,
        ]),
  ];
}

/** Contrasts the best candidate with the baseline, or else with the worst, and names those that may be as good. */
function leadSentences(ranking: Ranking, measured: readonly RankedRow[], isFirst: boolean): string[] {
  const { label, unit, better } = ranking;
  const tied = measured.filter(({ isBehindBest }) => !isBehindBest);
  const leaders = leadersOf(tied, unit);
  const behind = measured.filter(({ isBehindBest }) => isBehindBest);
  // A candidate whose mean is far off, or worse than that of one that is clearly behind, is no close second.
  const firstBehind = measured.findIndex(({ isBehindBest }) => isBehindBest);
  const close = tied
    .slice(leaders.length)
    .filter((row) => measured.indexOf(row) < firstBehind && !areFarApart([...leaders, row], unit));
  const where = isFirst ? "" : ` in ${lowerCased(label)}`;
  const scattered = tied
    .slice(leaders.length)
    .filter((row) => row === measured.at(-1) || areFarApart([...leaders, row], unit));
  const caveats = runnerUpSentences(close, scattered, leaders, where);
  const others = behind.some(({ isBaseline }) => isBaseline)
    ? behind.filter(({ isBaseline }) => isBaseline)
    : behind.slice(-1);
  const least = unit === "s" && ranking.metric in WAIT_CLAUSES ? "shortest" : "lowest";
  const [low, high] =
    COUNT_UNITS.includes(unit) && !isSkew(ranking) ? ["fewest", "most"] : [least, "highest"];
  const lead = `${namesText(leaders)} ${leaders.length === 1 ? "has" : "have"} the ${better === "lower" ? low : high}`;
  const change = (leaders[0]?.mean ?? 0) / (others[0]?.mean ?? 0) - 1;
  // A relative difference does not help for fractions, or if the values are far apart.
  const contrast =
    leaders.length === 1 && unit !== "share" && Math.abs(change) < 0.9
      ? `${amountText(Number(Math.abs(change).toPrecision(2)), "share")} ${change < 0 ? "less" : "more"} than ${namesText(others)} (${meansText(others, unit)})`
      : `against ${meansText(others, unit)} with ${namesText(others)}`;
  return [`${lead} ${phraseOf(ranking)}: ${meansText(leaders, unit)}, ${contrast}.`, ...caveats];
}

function namesText(rows: readonly RankedRow[]): string {
  return listText(
    rows.map(({ name }) => name),
    rows.length === 4 ? 4 : 3,
  );
}

/** The range of the rows' means, such as `50s to 58s`. */
function meansText(rows: readonly RankedRow[], unit: string): string {
  return boundsText(
    rows.map(({ mean }) => mean ?? 0),
    (mean) => closeAmountText(mean, unit),
  );
}

export function unfinishedText(ranking: Ranking): string {
  const waiting = ranking.rows.filter(({ untilRepair }) => untilRepair);
  const clauses = [...Map.groupBy(waiting, waitedText)].map(
    ([text, same]) => `with ${namesText(same)}, it lasted ${text}`,
  );
  return [infiniteClause(ranking), ...clauses, censoredText(ranking)]
    .filter((text) => text !== "")
    .join("; ");
}

export function waitedText({ untilRepair, runs }: RankedRow): string {
  return `${untilRepairText()}${runs > 1 ? ` in ${untilRepair} of ${runs} runs` : ""}`;
}

function infiniteClause({ rows, metric }: Ranking): string {
  const lost = rows.filter(({ infinite }) => infinite);
  if (lost.length === 0) return "";
  const [infinite, runs] = [sumOf(lost, ({ infinite = 0 }) => infinite), sumOf(lost, (row) => row.runs)];
  const outcome = metric === "rto" ? "there is no recovery" : "no copy of the data is left";
  return `with ${namesText(lost)}, ${outcome}${infinite < runs ? ` in ${infinite} of ${runs} runs` : ""}`;
}

function censoredText({ rows, metric }: Ranking): string {
  const unfinished = rows.filter(({ censored, infinite }) => censored > 0 && !infinite);
  if (unfinished.length === 0) return "";
  const sum = (count: (row: RankedRow) => number): number =>
    unfinished.reduce((all, row) => all + count(row), 0);
  const [censored, runs] = [sum((row) => row.censored), sum((row) => row.runs)];
  if (wholeRunMetric(metric) === "cost") return `with ${namesText(unfinished)}, it is unknown`;
  const count = censored < runs ? `${censored} of ${runs} runs` : "any run";
  return `with ${namesText(unfinished)}, ${UNFINISHED_CLAUSES[metric] ?? "it was not reached"} in ${count}`;
}

const STILL_WAITING = "the queue did not empty";

/** The metrics that are censored because pods or jobs were left at the end of a run. */
const WAIT_CLAUSES: Readonly<Record<string, string>> = {
  jobWaitMean: STILL_WAITING,
  jobWaitP95: STILL_WAITING,
  jobSlowdown: STILL_WAITING,
  admissionWaitMean: STILL_WAITING,
  schedulingWaitMean: STILL_WAITING,
  schedulingWaitP99: STILL_WAITING,
  makespan: "the last job did not finish",
};

/** What it means that a run ended before a metric could be measured. */
const UNFINISHED_CLAUSES: Readonly<Record<string, string>> = {
  ...WAIT_CLAUSES,
  rto: "it did not recover",
  timeToWrite: "writes did not resume",
  writeOutageLongest: "writes did not resume",
};

/**
 * The sentences of the first ranking, followed by those of the next one that shows a difference. If the user chose
 * the metrics (`areDeclared`), the absence of a difference is an answer too.
 */
export function rankingSentences(
  [first, ...others]: readonly Ranking[],
  noun: string,
  areDeclared = false,
): string[] {
  const second = others.find(showsDifference) ?? (areDeclared ? others[0] : undefined);
  return [first, second].flatMap((ranking, index) =>
    ranking ? sentencesOf(ranking, noun, index === 0) : [],
  );
}

export const EXACT_SENTENCES = [
  "The result is exact for this workload, because no random number affected it.",
  "Other workloads may differ; to sample some, import the log with --resample.",
];
