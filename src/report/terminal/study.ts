/**
 * The terminal report of a Study. It shows the primary metric for each variant and policy, and which of the
 * varied parameters (axes) affect that metric most.
 */

import { placeholderSentences } from "../../base/assumption.js";
import { counted } from "../../base/text-table.js";
import { nameText } from "../../base/words.js";
import type { StudyPlan } from "../../experiments/execution/study-plan.js";
import { labelsOf } from "../../experiments/execution/study-plan.js";
import { variantNamer } from "../../experiments/results/rankings.js";
import { TUNED_FILE } from "../../experiments/results/tuned-file.js";
import { comparisonsAmong, testedDifference } from "../../experiments/statistics/clearly-better.js";
import { isOf, type VariantComparison, type VariantRow } from "../../experiments/statistics/study-summary.js";
import type { StudyDetails } from "../experiment-details.js";
import { type RankingTable, rankingTable } from "../ranking-table.js";
import { assumptionsText } from "../summary/prose.js";
import { runValueText } from "../summary/spread.js";
import {
  differenceText,
  estimateText,
  NONE,
  neverNotes,
  plainValueText,
  shortest,
  significanceNote,
} from "./estimates.js";
import { rankingLines } from "./ranking.js";
import { setupLines, type VariantTables } from "./variant-output.js";
import { headedBlocks, proseLines } from "./wrap.js";

/** The maximum number of rows in a printed table. The CSV files have all rows. */
const ROWS_MAX = 40;
const ASSUMPTIONS_MAX = 2;

export function studyTables(
  results: StudyDetails,
  folder: string,
  files: readonly string[],
  width: number,
  showAll: boolean,
): VariantTables {
  const { head: plan, summary } = results;
  const tornado = plan.axes.length === 0 ? [] : tornadoLines(plan, results, width);
  const assumed = assumptionsText(
    { assumptions: plan.caveats?.assumptions ?? [] },
    showAll ? undefined : ASSUMPTIONS_MAX,
  );
  return {
    main: primaryLines(plan, results, width),
    best: (rowsMax) => rankingLines(variantTable(results), width, "VARIANT", rowsMax),
    further: [
      tornado,
      proseLines(powerLines(summary.primary, summary.rows, plan), width),
      setupLines(plan.question, setupText(results), folder, files, width),
    ],
    caveats: [
      ...proseLines([...placeholderSentences(plan.caveats?.assumptions), assumed], width),
      ...(files.includes(TUNED_FILE) ? [`Configuration: ${folder}/${TUNED_FILE}`] : []),
    ],
  };
}

function variantTable({ answer, worstRtos = [] }: StudyDetails): RankingTable | undefined {
  const table = rankingTable(answer.rankings);
  if (table === undefined || worstRtos.length === 0) return table;
  const cells = table.names.map((name) => rtoText(name, worstRtos));
  return { ...table, columns: [...table.columns, { kind: "rto", title: "Worst RTO", cells }] };
}

function rtoText(name: string, worstRtos: StudyDetails["worstRtos"] = []): string {
  const { rto, isLessSafe } = worstRtos.find((one) => one.name === name) ?? {};
  if (rto === undefined) return NONE;
  const time = runValueText({ value: rto.value, censored: rto.censored === true }, "s");
  return `${rto.untilRepair ? "until repair" : time}${isLessSafe ? " (less safe)" : ""}`;
}

function setupText({ head: plan, runs }: StudyDetails): string {
  const variants = new Set(runs.map(({ variant }) => variant)).size;
  const variesVersion = plan.axes.some(({ values }) => values.some((value) => /^v?1\.3[0-9]\b/.test(value)));
  const counts = [
    counted(variants, "variant"),
    counted(plan.policies.length, "policy", "policies"),
    counted(runs.length, "run"),
    ...(plan.kubernetesVersion === undefined
      ? []
      : [`Kubernetes ${plan.kubernetesVersion}${variesVersion ? " in the first variant" : ""}`]),
  ];
  return `${plan.name}: ${counts.join(", ")}`;
}

function titleOf({ metric, of }: StudyPlan["primary"]): string {
  const name = metric.replace(/BeforeFailure$/, " before a failure");
  return of === "cluster" ? name : `${name} of ${nameText(of)}`;
}

function primaryLines(
  plan: StudyPlan,
  { summary, tuning, worstRtos = [] }: StudyDetails,
  width: number,
): string[] {
  const isRepeated =
    tuning !== undefined &&
    "isRepeated" in tuning &&
    tuning.isRepeated &&
    summary.primary.every(({ difference }) => difference.pValue === null);
  const labels = labelsOf(plan);
  const { primary, also } = plan;
  const own = summary.rows.filter((row) => isOf(primary, row));
  const [baseline] = plan.policies;
  const compared = comparisonsAmong(summary.primary);
  const differences = new Map(
    summary.primary.map((row) => [
      `${row.variant}/${row.policy}/${row.baselineVariant !== row.variant}`,
      row,
    ]),
  );
  const difference = (row: VariantRow, isToVariant: boolean): string => {
    const found = differences.get(`${row.variant}/${row.policy}/${isToVariant}`);
    if (found === undefined) return NONE;
    if (!isRepeated) return correctedText(found, compared);
    return differenceText({ ...found.difference, ci95High: null, significant: false }, found.unit);
  };
  const others = new Map(
    summary.rows.map((row) => [`${row.variant}/${row.policy}/${row.metric}/${row.of}`, row]),
  );
  const nameOf = variantNamer(plan);
  const hasVariants = labels.length > 1;
  const hasPolicies = plan.policies.length > 1;
  const labelHeader = [
    ...plan.axes.map(({ name }) => name),
    ...(hasPolicies || !hasVariants ? ["policy"] : []),
    ...(plan.separateFailures ? ["worst failure"] : []),
  ];
  const rows = own
    .slice(0, ROWS_MAX)
    .map((row) => [
      ...(labels[row.variant] ?? []),
      ...(hasPolicies || !hasVariants ? [row.policy] : []),
      ...(plan.separateFailures ? [row.worstFailure ?? NONE] : []),
      String(row.n + row.censored),
      estimateText(row),
      ...(hasVariants ? [difference(row, true)] : []),
      ...(hasPolicies ? [difference(row, false)] : []),
      ...(worstRtos.length > 0 ? [rtoText(nameOf(row), worstRtos)] : []),
      ...also.map(({ metric, of }) =>
        estimateText(others.get(`${row.variant}/${row.policy}/${metric}/${of}`)),
      ),
    ]);
  const header = [
    ...labelHeader,
    "runs",
    titleOf(primary),
    ...(hasVariants ? ["vs first variant"] : []),
    ...(hasPolicies ? [`vs ${baseline}`] : []),
    ...(worstRtos.length > 0 ? ["worst RTO"] : []),
    ...also.map(titleOf),
  ];
  const lines = headedBlocks({ header, rows, labelColumns: labelHeader.length }, width);
  if (own.length > ROWS_MAX) lines.push(`… ${own.length - ROWS_MAX} more in summary.csv`);
  const notes = [
    ...(summary.primary.length > 0 && !isRepeated ? [significanceNote(compared)] : []),
    ...neverNotes(summary.rows.filter((row) => [primary, ...also].some((name) => isOf(name, row)))),
  ];
  return [...lines, ...proseLines(notes, width)];
}

/** Formats a difference from the baseline, with its interval corrected for that many comparisons. */
function correctedText({ difference, unit }: VariantComparison, comparisons: number): string {
  const { margin, significant } = testedDifference(difference, comparisons);
  const ci95High = margin === null ? null : (difference.mean ?? 0) + margin;
  return differenceText({ ...difference, ci95High, significant }, unit);
}

function tornadoLines(plan: StudyPlan, { summary }: StudyDetails, width: number): string[] {
  const metrics = [plan.primary, ...plan.also];
  const labels = labelsOf(plan);
  const rows = plan.policies.flatMap((policy) => {
    const own = summary.tornado.filter((row) => row.policy === policy);
    const steps = [...new Set(own.map(({ comparison }) => comparison.variant))];
    return steps.map((variant) => {
      const cells = own.filter(({ comparison }) => comparison.variant === variant);
      const axis = cells[0]?.axis ?? 0;
      const from = `${plan.axes[axis]?.name} ${labels[0]?.[axis]} → ${labels[variant]?.[axis]}`;
      return [
        plan.policies.length > 1 ? `${from}  ${policy}` : from,
        ...metrics.map((name) => {
          const cell = cells.find(({ comparison }) => isOf(name, comparison));
          return cell === undefined
            ? NONE
            : correctedText(cell.comparison, comparisonsAmong(summary.primary));
        }),
      ];
    });
  });
  // With one parameter, the main table already has these differences.
  if (rows.length < 2 || plan.axes.length < 2) return [];
  const header = ["one change at a time, largest effect first", ...metrics.map(titleOf)];
  return headedBlocks({ header, rows: rows.slice(0, ROWS_MAX) }, width);
}

/** States the smallest difference that the study had the statistical power to detect. */
function powerLines(
  primary: readonly VariantComparison[],
  rows: readonly VariantRow[],
  plan: StudyPlan,
): string[] {
  const worst = primary
    .map(({ difference, unit }) => ({ ...difference, unit }))
    .filter(({ detectable }) => detectable !== null)
    .sort((a, b) => (b.detectable ?? 0) - (a.detectable ?? 0))[0];
  const mean = rows.find((row) => isOf(plan.primary, row))?.mean;
  if (worst?.detectable == null) return [];
  const { detectable, unit, n } = worst;
  const relative = mean
    ? ` (${shortest(Number(((100 * detectable) / Math.abs(mean)).toPrecision(2)))} % of the first mean)`
    : "";
  const size = plainValueText(Number(detectable.toPrecision(2)), unit);
  return [
    `With ${plan.separateFailures ? `${counted(n, "run")} of each failure` : counted(n, "replication")}, a difference of ${size}${relative} is detected with 80 % probability; smaller ones are detected less often.`,
  ];
}
