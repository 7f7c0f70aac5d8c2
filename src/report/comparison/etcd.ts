/** Describes an etcd study, with a row for each variant, or with `rankBy` for each value of that parameter. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import type { MetricRef, Ranking } from "../../base/metrics/ranking.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { countText, listText, rangeText } from "../../base/words.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import type { EtcdExperimentResult } from "../../experiments/results/etcd-result.ts";
import { etcdRankedName, etcdRankings } from "../../experiments/results/rankings.ts";
import { isOf } from "../../experiments/statistics/study-summary.ts";
import type { EtcdCause } from "../etcd-causes.ts";
import type { EtcdDetails } from "../experiment-details.ts";
import { verdictOf } from "../summary/prose.ts";
import { tieSentences } from "../summary/ranking-text.ts";
import type { Answer } from "../summary/types.ts";
import { LEAST_FAVOURABLE_SENTENCE } from "../summary/variants.ts";
import { SummaryIndex } from "../summary-index.ts";
import { furtherSentences, missNotes, requiredNotes } from "./answer-notes.ts";
import { INTERVAL_WIDTH, type OfferedColumn, withinFirstScreen } from "./column-budget.ts";
import { differenceColumn, meanColumn, worstRunColumn } from "./metric-columns.ts";
import { answerParts, rankedNotes } from "./notes.ts";
import { type CandidateResult, resultColumn } from "./result-column.ts";
import type { ComparisonColumn, ComparisonNote, ComparisonTable, ComparisonView } from "./types.ts";

/** These metrics follow the ones that the study names, in order of importance. */
const GENERAL_METRICS: readonly MetricRef[] = [
  { metric: "writeOutageLongest", of: "clients" },
  { metric: "writeOutage", of: "clients" },
  { metric: "falseElections", of: "group" },
  { metric: "elections", of: "group" },
  { metric: "lostWrites", of: "clients" },
  { metric: "lostAge", of: "clients" },
  { metric: "leaderless", of: "group" },
  { metric: "linearizableReadOutage", of: "clients" },
  { metric: "serializableReadOutage", of: "clients" },
];
/** These events cause no outage, so the time to the next write after them is not shown. */
const HARMLESS_EVENTS: readonly string[] = ["backup", "moveLeader", "start", "addMember", "removeMember"];
const CAUSE_RANKS = [0, 2, 4];

export function etcdComparison(details: EtcdDetails, verdicts: readonly VariantVerdict[]): ComparisonView {
  const { result } = details;
  const { runs, jobs, complete } = result;
  const answer = tableAnswer(details.answer, verdictsByRow(result, verdicts));
  const parts = answerParts(answer);
  return {
    ...parts,
    caveats: [
      ...parts.caveats,
      ...(complete ? [] : [`Incomplete: ${runs.length} of ${jobs.length} runs finished.`]),
    ],
    simulated: [{ text: simulatedText(result), rank: 0 }, ...requiredNotes(verdicts, METRICS.EtcdStudy)],
    table: etcdTable(result, answer, verdicts),
    reasons: [
      furtherSentences(answer),
      causeNotes(details.answer.causes),
      rankedNotes([slownessText(result)], [1]),
      missNotes(verdicts),
    ],
  };
}

/** With `rankBy`, a row stands for several variants. This table then has each of them. */
export function etcdVariantTable(
  { result }: EtcdDetails,
  verdicts: readonly VariantVerdict[],
): ComparisonTable | undefined {
  const { rankBy, ...study } = result.study;
  if (rankBy === undefined || study.axes.length < 2) return undefined;
  const byVariant = { ...result, study };
  const [primary] = etcdRankings(byVariant);
  return etcdTable(byVariant, { rankings: primary ? [primary] : [] }, verdicts, false);
}

function verdictsByRow(
  { study }: EtcdExperimentResult,
  verdicts: readonly VariantVerdict[],
): Map<string | undefined, VariantVerdict[]> {
  const rowNames = new Map(study.cells.map(({ name }, variant) => [name, etcdRankedName(study, variant)]));
  return Map.groupBy(verdicts, ({ variant = "" }) => rowNames.get(variant));
}

/**
 * The label is that of all variants, so the verdict must say which of them fail if the choice does not. What the figures
 * are is left to the note below the table.
 */
function tableAnswer(
  answer: Answer,
  verdicts: ReadonlyMap<string | undefined, readonly VariantVerdict[]>,
): Answer {
  const { verdict } = answer;
  const failing = [...verdicts].flatMap(([name = "", ofRow]) => (ofRow.some(({ met }) => !met) ? name : []));
  const misses =
    failing.length === 0 || failing.length === verdicts.size
      ? []
      : [`${listText(failing, 3)} ${failing.length === 1 ? "misses" : "miss"} an objective.`];
  const sentences = verdict.sentences
    .filter((text) => text !== LEAST_FAVOURABLE_SENTENCE)
    .toSpliced(1, 0, ...misses);
  return { ...answer, verdict: { ...verdict, ...verdictOf(verdict.status, sentences) } };
}

function simulatedText({ study: { cells, replications }, complete }: EtcdExperimentResult): string {
  const lengths = new Set(cells.map(({ horizonUs, warmUpUs }) => durationText(horizonUs - warmUpUs)));
  const runs = `${complete ? "" : "up to "}${countText(replications, "run")} of ${[...lengths].join(" or ")} after the warm-up`;
  return cells.length === 1 ? `Simulated: ${runs}.` : `Simulated: ${cells.length} variants, each in ${runs}.`;
}

function etcdTable(
  result: EtcdExperimentResult,
  { rankings, choice }: Pick<Answer, "rankings" | "choice">,
  verdicts: readonly VariantVerdict[],
  isCompared = true,
): ComparisonTable | undefined {
  const [primary, ...also] = rankings;
  if (primary === undefined) return undefined;
  const { study } = result;
  const chosen = choice?.chosen ?? [];
  const names = [...new Set([...chosen, ...primary.rows.map(({ name }) => name)])];
  const hasRivals = isCompared && names.length > 1;
  const byRow = verdictsByRow(result, verdicts);
  const columnOf = (ranking: Ranking, hasStars: boolean): ComparisonColumn => {
    const column = meanColumn(ranking, names, hasStars);
    const isMiss = (row: number): boolean =>
      byRow.get(names[row])?.some(({ met, objective, of }) => !met && isOf(ranking, { ...objective, of })) ===
      true;
    return { ...column, cells: column.cells.map((cell, row) => ({ ...cell, isMiss: isMiss(row) })) };
  };
  const bounded = rankingsOf(
    result,
    verdicts.map(({ objective, of }) => ({ metric: objective.metric, of })),
    rankings,
  );
  const declared = isCompared ? [] : (study.declaredMetrics ?? []);
  const general = rankingsOf(
    result,
    [...declared, ...GENERAL_METRICS, ...eventMetrics(result)],
    [...rankings, ...bounded],
  );
  const offered: OfferedColumn[] = [
    { column: columnOf(primary, false), priority: 0 },
    ...(hasRivals ? [{ column: differenceColumn(primary, names), priority: 1, width: INTERVAL_WIDTH }] : []),
    ...(study.replications > 1 ? [{ column: worstRunColumn(primary, names), priority: 3 }] : []),
    ...also.map((ranking) => ({ column: columnOf(ranking, true), priority: 2 })),
    ...bounded.map((ranking) => ({ column: columnOf(ranking, false), priority: 1 })),
    ...general.map((ranking) => ({ column: columnOf(ranking, false), priority: 4 })),
    ...(verdicts.length === 0
      ? []
      : [{ column: objectivesColumn(names.map((name) => byRow.get(name) ?? [])), priority: 0 }]),
  ];
  const contenders = primary.rows.filter(({ name, tie }) => tie && chosen.includes(name));
  return {
    noun: study.rankBy === undefined ? ["variant", "variants"] : ["value", "values"],
    heading: study.rankBy,
    rows: names.map((name) => ({
      name: name || study.name,
      isChosen: choice?.passes === true && chosen.includes(name) && chosen.length < names.length,
      isKept: primary.rows.some((row) => row.name === name && row.isBaseline),
    })),
    columns: withinFirstScreen(offered, Math.max(...names.map((name) => (name || study.name).length))),
    notes: [
      `${meansText(result, primary)}${study.cells.length > names.length ? ", each in the value's least favourable variant" : ""}.`,
      ...tieSentences({ ...primary, rows: contenders }).slice(0, 1),
    ],
    file: "summary.csv",
  };
}

function meansText({ study, complete }: EtcdExperimentResult, { rows }: Ranking): string {
  const counts = complete ? [study.replications] : rows.map(({ runs }) => runs);
  return counts.every((count) => count === 1) ? "One run each" : `Means of ${rangeText(counts, "run")}`;
}

/** Ranks by each of the `metrics` once, unless it is among those that are `shown`, or no run has it. */
function rankingsOf(
  result: EtcdExperimentResult,
  metrics: readonly MetricRef[],
  shown: readonly MetricRef[],
): Ranking[] {
  const wanted = metrics.filter(
    (metric, index) =>
      ![...shown, ...metrics.slice(0, index)].some((other) => isOf(metric, other)) &&
      result.summary.some((row) => isOf(metric, row)),
  );
  return wanted.length === 0
    ? []
    : etcdRankings({ ...result, study: { ...result.study, declaredMetrics: wanted } });
}

function eventMetrics({ study }: EtcdExperimentResult): MetricRef[] {
  return study.cells
    .flatMap(({ events }) => events)
    .filter(({ action }) => !HARMLESS_EVENTS.includes(action.kind))
    .map(({ name }) => ({ metric: "timeToWrite", of: `event/${name}` }));
}

function objectivesColumn(verdictsOfRows: readonly (readonly VariantVerdict[])[]): ComparisonColumn {
  const results = verdictsOfRows.map((verdicts): CandidateResult => {
    if (verdicts.length === 0) return { result: "untested", isAtRisk: false };
    const unmet = verdicts.filter(({ met }) => !met);
    if (unmet.length > 0)
      return {
        result: unmet.some(({ judged }) => judged !== false) ? "missed" : "untested",
        isAtRisk: false,
      };
    return { result: "met", isAtRisk: verdicts.some(({ missedRuns }) => missedRuns > 0) };
  });
  return resultColumn(
    results,
    results.some(({ isAtRisk }) => isAtRisk) ? ['"at risk" is met only in some runs.'] : [],
  );
}

function causeNotes(causes: readonly EtcdCause[]): ComparisonNote[] {
  return causes.map(({ text, advice }, index) => {
    const isRepeated = causes.slice(0, index).some((earlier) => earlier.advice.join() === advice.join());
    return { text: [text, ...(isRepeated ? [] : advice)].join(" "), rank: CAUSE_RANKS[index], isCause: true };
  });
}

/**
 * The write outage is the sum of all gaps between responses that exceed a threshold. If every response is slightly slower
 * than that, the gaps add up to a long outage although writes kept succeeding. Returns "" unless a variant looks like this.
 */
function slownessText({ study, summary }: EtcdExperimentResult): string {
  const rows = new SummaryIndex(summary);
  const slow = study.cells.filter(({ name, outageGapUs }) => {
    const [longest, total] = ["writeOutageLongest", "writeOutage"].map(
      (metric) => rows.row(name, metric, "clients")?.mean,
    );
    return (
      longest != null &&
      total != null &&
      longest > 0 &&
      longest * SECOND < 2 * outageGapUs &&
      total > 3 * longest
    );
  });
  if (slow.length === 0) return "";
  const gaps = [...new Set(slow.map(({ outageGapUs }) => durationText(outageGapUs)))];
  return `The total write outage sums all gaps between responses above ${gaps.join(" or ")}. Where the longest is barely above that, writes were slow but available.`;
}
