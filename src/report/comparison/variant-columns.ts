/** Fills the table of a study. Its columns are the metrics that the study declares, and the nodes in use. */

import { countsNodesInUse, NODES_IN_USE } from "../../assessment/choice/policies/screen-metrics.ts";
import { present } from "../../base/assert.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import { infiniteText, untilRepairText } from "../../base/metrics/run-values.ts";
import { cutDifference } from "../../base/metrics/value-bounds.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { labelsOf } from "../../experiments/execution/study-plan.ts";
import { rankedMetric, variantNamer } from "../../experiments/results/rankings.ts";
import { comparisonsAmong, testedDifference } from "../../experiments/statistics/clearly-better.ts";
import {
  isOf,
  type StudySummary,
  type VariantComparison,
  type VariantRow,
} from "../../experiments/statistics/study-summary.ts";
import type { StudyDetails } from "../experiment-details.ts";
import { tieSentences } from "../summary/ranking-text.ts";
import { closeAmountText, runValueText } from "../summary/spread.ts";
import {
  CUT_NOTE,
  cutEstimate,
  differenceText,
  estimateText,
  NONE,
  neverNotes,
} from "../terminal/estimates.ts";
import { INTERVAL_WIDTH, type OfferedColumn, withinFirstScreen } from "./column-budget.ts";
import { CENSORED_NOTE, intervalNote, meanColumn, POINTS_NOTE, REPAIR_NOTE } from "./metric-columns.ts";
import { resultColumn } from "./result-column.ts";
import type { ComparisonCell, ComparisonColumn, ComparisonTable } from "./types.ts";

/** A candidate is a variant with a policy. Its row of the summary is that of the primary metric. */
interface NamedRow extends VariantRow {
  readonly name: string;
}

/** The terminal wraps a longer name of a parameter. */
const HEADING_WIDTH_MAX = 14;
/** The first screen has space for a second block of this many rows, and so for all declared metrics. */
const SMALL_STUDY_MAX = 6;

export function variantComparisonTable(details: StudyDetails): ComparisonTable | undefined {
  const { head, answer, summary, recommended = [] } = details;
  const nameOf = variantNamer(head);
  const measured = new Map(
    summary.rows.filter((row) => isOf(head.primary, row)).map((row) => [nameOf(row), row]),
  );
  const order = new Set([
    ...(answer.choice?.chosen ?? []),
    ...(answer.rankings[0]?.rows.map(({ name }) => name) ?? []),
  ]);
  const candidates = [...order].flatMap((name): NamedRow | [] => {
    const row = measured.get(name);
    return row ? { ...row, name } : [];
  });
  if (candidates.length === 0) return undefined;
  const labels = labelsOf(head);
  const namesPolicy = head.policies.length > 1 || head.axes.length === 0;
  const parameters = [...head.axes.map(({ name }) => name), ...(namesPolicy ? ["Policy"] : [])];
  const rows = candidates.map(({ name, variant, policy }) => ({
    name,
    values: [...present(labels[variant], "every variant has labels"), ...(namesPolicy ? [policy] : [])],
    isChosen: recommended.includes(name),
    isKept: variant === 0 && policy === head.policies[0],
  }));
  const widths = parameters.map((title, index) =>
    Math.max(
      Math.min(title.length, HEADING_WIDTH_MAX),
      ...rows.map(({ values }) => values[index]?.length ?? 0),
    ),
  );
  return {
    noun: ["variant", "variants"],
    parameters,
    rows,
    columns: withinFirstScreen(
      offeredColumns(details, candidates),
      widths.reduce((sum, width) => sum + 2 + width),
    ),
    notes: [...basisSentences(details, candidates), ...tieNotes(details)],
    file: "summary.csv",
  };
}

function basisSentences({ head }: StudyDetails, candidates: readonly NamedRow[]): string[] {
  const counts = candidates.map(({ n, censored }) => n + censored);
  const [fewest, most] = [Math.min(...counts), Math.max(...counts)];
  const under = head.separateFailures ? ", under the failure that is worst for that variant and metric" : "";
  if (most === 1) return [`One run each${under}.`];
  return [`Means of ${fewest === most ? "" : `${fewest} to `}${counted(most, "run")}${under}.`];
}

/** More runs are of no use against a variant that is ruled out for another reason. */
function tieNotes({ answer: { rankings, choice } }: StudyDetails): string[] {
  const [ranking] = rankings;
  if (ranking === undefined || ranking.isExact) return [];
  const open = ranking.rows.filter(
    ({ name, tie }) => tie?.replications && [name, tie.with].every((tied) => choice?.chosen.includes(tied)),
  );
  return tieSentences({ ...ranking, rows: open }).slice(0, 1);
}

function offeredColumns(details: StudyDetails, candidates: readonly NamedRow[]): OfferedColumn[] {
  const { head, results, worstRtos } = details;
  const { primary, also, policies } = head;
  const names = candidates.map(({ name }) => name);
  const textColumn = (id: string, title: string, textOf: (row: NamedRow) => string): ComparisonColumn => ({
    id,
    title,
    cells: candidates.map((row) => ({ text: textOf(row) })),
  });
  const estimate = (name: MetricRef, priority: number): OfferedColumn => ({
    column: estimateColumn(name, details, candidates),
    priority: countsNodesInUse(name) ? 0 : priority,
    width: INTERVAL_WIDTH - 2,
  });
  const difference = (baseline: "variant" | "policy"): OfferedColumn => ({
    column: studyDifferenceColumn(baseline, details, candidates),
    priority: 0,
    width: INTERVAL_WIDTH,
  });
  const failures = textColumn("worstFailure", "Worst failure", ({ worstFailure }) => worstFailure ?? NONE);
  const runs = textColumn("runs", "Runs", ({ n, censored }) => String(n + censored));
  const recoveries = textColumn("worstRto", "Worst RTO", ({ name }) => rtoText(name, worstRtos));
  const judged = results && names.map((name) => present(results[name], "every candidate is judged"));
  const riskNotes = judged?.some(({ isAtRisk }) => isAtRisk)
    ? ['"at risk" is met only in some runs, on some placements or under an assumption.']
    : [];
  return [
    ...(head.separateFailures ? [{ column: failures, priority: 0 }] : []),
    ...(head.until ? [{ column: runs, priority: 3, width: 4 }] : []),
    estimate(primary, 0),
    ...(labelsOf(head).length > 1 ? [difference("variant")] : []),
    ...(policies.length > 1 ? [difference("policy")] : []),
    ...(head.tunedAxes && hasFailures(details) ? [{ column: recoveries, priority: 0 }] : []),
    ...also.map((name) => estimate(name, candidates.length <= SMALL_STUDY_MAX ? 0 : 2)),
    ...([primary, ...also].some(countsNodesInUse) ? [] : [nodesColumn(details, candidates)]),
    ...(judged ? [{ column: resultColumn(judged, riskNotes), priority: 0 }] : []),
  ];
}

/** The variants of a sweep are read against each other, so each mean has its own interval. */
function estimateColumn(
  name: MetricRef,
  { summary }: StudyDetails,
  candidates: readonly NamedRow[],
): ComparisonColumn {
  const rows = summaryRowsOf(name, summary, candidates);
  const column = meanColumn(name, []);
  return {
    ...column,
    cells: rows.map((row) => ({ text: estimateText(row) })),
    notes: [
      ...(rows.some((row) => row?.ci95High != null) ? [intervalNote(1)] : []),
      ...(rows.some((row) => row && cutEstimate(row)) ? [CUT_NOTE] : []),
      ...(rows.some((row) => row?.censored && !row.infinite) ? [CENSORED_NOTE] : []),
      ...(rows.some((row) => row?.untilRepair) ? [REPAIR_NOTE] : []),
      ...(column.notes ?? []),
      ...neverNotes(rows).map((note) => `${note}.`),
    ],
  };
}

/**
 * A node that is down is not in use, so under a failure this figure says little about a parameter such as a timer. It then
 * needs space beside the other columns, and starts no second block.
 */
function nodesColumn({ head, summary }: StudyDetails, candidates: readonly NamedRow[]): OfferedColumn {
  const name = rankedMetric(NODES_IN_USE, summary.rows);
  const cells = summaryRowsOf(name, summary, candidates).map((row) => ({
    text: row?.mean == null ? NONE : closeAmountText(row.mean, row.unit),
  }));
  const includesFailure = isOf(NODES_IN_USE, name) && hasFailures({ summary });
  const comparesPolicies = head.policies.length > 1 || head.tunedAxes !== undefined;
  const column = {
    ...meanColumn(name, []),
    cells,
    ...(includesFailure && { notes: ["The nodes in use are a mean that includes the failure."] }),
  };
  return { column, priority: includesFailure && !comparesPolicies ? 1 : 0, width: 6 };
}

/** A run with a failure has the metric `rto`, even if no Service was affected. */
function hasFailures({ summary }: Pick<StudyDetails, "summary">): boolean {
  return summary.rows.some(({ metric }) => metric === "rto");
}

function summaryRowsOf(
  name: MetricRef,
  { rows }: StudySummary,
  candidates: readonly NamedRow[],
): (VariantRow | undefined)[] {
  const byCandidate = new Map(rows.filter((row) => isOf(name, row)).map((row) => [keyOf(row), row]));
  return candidates.map((candidate) => byCandidate.get(keyOf(candidate)));
}

/** Compares each candidate with the first variant under the same policy, or with the first policy in the same variant. */
function studyDifferenceColumn(
  baseline: "variant" | "policy",
  { head, summary, tuning }: StudyDetails,
  candidates: readonly NamedRow[],
): ComparisonColumn {
  // New seeds give the same runs, so an interval would claim a certainty that only holds for this workload.
  const isRepeated =
    tuning !== undefined &&
    "isRepeated" in tuning &&
    tuning.isRepeated &&
    summary.primary.every(({ difference }) => difference.pValue === null);
  const comparisons = comparisonsAmong(summary.primary);
  const pairs = summary.primary.filter(
    (row) => (row.baselineVariant !== row.variant) === (baseline === "variant"),
  );
  const byCandidate = new Map(pairs.map((row) => [keyOf(row), row]));
  const cells = candidates.map((candidate): ComparisonCell => {
    const pair = byCandidate.get(keyOf(candidate));
    const isBaseline =
      baseline === "variant" ? candidate.variant === 0 : candidate.policy === head.policies[0];
    if (pair === undefined) return { text: isBaseline ? "" : NONE };
    if (!isRepeated) return correctedCell(pair, comparisons);
    return {
      text: differenceText({ ...pair.difference, ci95High: null, significant: false }, pair.unit).trimEnd(),
    };
  });
  const first = listText(
    head.axes.flatMap(({ values }) => values.slice(0, 1)),
    head.axes.length,
  );
  const corrected = comparisons > 1 ? `, corrected for ${comparisons} comparisons,` : "";
  return {
    id: `difference:${baseline}`,
    title: `vs ${baseline === "policy" ? head.policies[0] : head.axes.length === 1 ? first : "first variant"}`,
    cells,
    notes: [
      ...(baseline === "variant" && head.axes.length > 1
        ? [`The first variant is the one with ${first}.`]
        : []),
      ...(pairs.some(({ unit }) => unit === "share") ? [POINTS_NOTE] : []),
      ...(!isRepeated && pairs.some((pair) => isCut(pair, comparisons)) ? [CUT_NOTE] : []),
      ...(cells.some(({ isClear }) => isClear)
        ? [`A star (*) marks a clear difference: its 95 % interval${corrected} excludes 0.`]
        : []),
    ],
  };
}

/** A difference from the baseline, with its interval corrected for that many comparisons. */
export function correctedCell(
  { difference, unit, metric }: VariantComparison,
  comparisons: number,
): ComparisonCell {
  const { margin, significant } = testedDifference(difference, comparisons);
  const ci95High = margin === null || difference.mean === null ? null : difference.mean + margin;
  const text = differenceText({ ...difference, ci95High, significant: false }, unit, metric).trimEnd();
  return {
    text,
    ...(significant && difference.mean !== null && !difference.untilRepair && { isClear: true }),
  };
}

function isCut(row: VariantComparison, comparisons: number): boolean {
  const { mean, baselineMean } = row.difference;
  const { margin } = testedDifference(row.difference, comparisons);
  return mean !== null && cutDifference({ mean, margin, baselineMean }, row) !== undefined;
}

function keyOf({ variant, policy }: Pick<VariantRow, "variant" | "policy">): string {
  return `${variant}/${policy}`;
}

function rtoText(name: string, worstRtos: StudyDetails["worstRtos"] = []): string {
  const { rto, isLessSafe } = worstRtos.find((recovery) => recovery.name === name) ?? {};
  if (rto === undefined) return NONE;
  const time = rto.noRecovery
    ? infiniteText("rto")
    : runValueText({ value: rto.value, censored: rto.censored === true }, "s");
  return `${rto.untilRepair ? untilRepairText() : time}${isLessSafe ? " (less safe)" : ""}`;
}
