/** The table of a comparison, for the terminal and the page: a row for each policy or variant. */

import { wholeRunMetric } from "../base/metrics/before-failure.js";
import { isJobMetric } from "../base/metrics/job-metrics.js";
import type { RankedRow, Ranking } from "../base/metrics/ranking.js";
import { counted } from "../base/text-table.js";
import { listText } from "../base/words.js";
import { PENDING_METRIC } from "../experiments/statistics/placed-work.js";
import type { Fault, PolicyChoice, PolicyFigures } from "../outages/choices/policy-choice.js";
import { gainOf } from "../outages/choices/policy-doubts.js";
import { lossesText } from "./plan/words.js";
import { rtoCell } from "./recovery-text.js";
import { EXACT_SENTENCES, showsDifference, tieSentences } from "./summary/ranking-text.js";
import { closeAmountText, metricTitle, runValueText, waitText } from "./summary/spread.js";
import type { Summary } from "./summary/types.js";
import { differenceText, NONE, SIGNIFICANT, significanceNote } from "./terminal/estimates.js";

export interface RankingTable {
  /** The best comes first. */
  readonly names: readonly string[];
  /** Those that matter least come last. */
  readonly columns: readonly RankingColumn[];
  readonly notes: readonly string[];
}

export interface RankingColumn {
  readonly kind: "deciding" | "difference" | "rto" | "figure" | "user" | "objectives" | "optional";
  readonly title: string;
  readonly cells: readonly string[];
  /** The fault that this figure shows. */
  readonly fault?: Fault | undefined;
  /** The one of the table's notes that explains these cells, and is left out with them. */
  readonly note?: string | undefined;
}

const TIES_MAX = 2;
const COST_NOTE = "The cost is price × node-hours, in the currency of the prices.";
const LOG_TITLES: Readonly<Record<string, string>> = {
  jobWaitMean: "Mean wait",
  jobSlowdown: "Bounded slowdown",
  fairness: "Fairness",
};

/** It starts with the metric that decided the `choice`, or else with the first. */
export function rankingTable(
  rankings: readonly Ranking[],
  {
    choice,
    rankedUnder,
    runs: replications,
    terms,
  }: Partial<Pick<Summary, "choice" | "rankedUnder" | "runs" | "terms">> = {},
): RankingTable | undefined {
  const first = (choice && gainOf(choice, rankings)?.ranking) ?? rankings[0];
  if (first === undefined) return undefined;
  const names = choice?.ranked ?? first.rows.map(({ name }) => name);
  const column = (
    kind: RankingColumn["kind"],
    title: string,
    { rows }: Ranking,
    cell: (row: RankedRow) => string,
  ): RankingColumn => {
    const byName = new Map(rows.filter(({ runs }) => runs > 0).map((row) => [row.name, cell(row)]));
    return { kind, title, cells: names.map((name) => byName.get(name) ?? NONE) };
  };
  const isLog = isJobLog(first, choice);
  const isMain = ({ metric, of }: Ranking): boolean => isLog && of === "cluster" && metric in LOG_TITLES;
  const meanColumn = (kind: RankingColumn["kind"], ranking: Ranking): RankingColumn => {
    const title = (isMain(ranking) && LOG_TITLES[ranking.metric]) || metricTitle(ranking.label, ranking.of);
    const isMarked = kind !== "deciding" && !first.isExact;
    const cell = (row: RankedRow): string =>
      isMarked ? withMark(meanCell(row, ranking), row) : meanCell(row, ranking);
    return {
      ...column(kind, title, ranking, cell),
      ...(wholeRunMetric(ranking.metric) === "cost" && { note: COST_NOTE }),
    };
  };
  const figures = figureColumns(choice?.figures ?? [], first, isLog);
  const hasRto = figures.some(({ kind }) => kind === "rto");
  // Beside the figures of a failure, a metric without a clear difference would only distract.
  const others = rankings
    .filter((one) => one !== first && !figures.some(({ metric }) => metric === one.metric))
    .filter((one) => !hasRto || showsDifference(one));
  const baseline = first.rows.find(({ isBaseline }) => isBaseline)?.name;
  // For jobs, the p95 of the wait and the makespan say more.
  const hasWorst = !hasRto && !(isJobMetric(first.metric) && others.length > 0);
  const runs = Math.max(...first.rows.map((row) => row.runs));
  // More runs are of no use against a policy that is ruled out for another reason.
  const contenders = first.rows.filter(({ name, tie }) =>
    [name, tie?.with ?? name].every((one) => choice?.chosen.includes(one) ?? true),
  );
  const marks = significanceNote(first.comparisons);
  const columns = [
    ...needColumns(choice?.figures ?? []),
    meanColumn("deciding", first),
    ...(first.isExact
      ? []
      : [
          {
            ...column("difference", `vs ${baseline}`, first, (row) => differenceCell(row, first)),
            note: marks,
          },
        ]),
    ...(hasWorst && runs > 1 ? [column("optional", "Worst run", first, (row) => worstCell(row, first))] : []),
    ...others.filter(isMain).map((ranking) => meanColumn("figure", ranking)),
    ...figures,
    ...others.filter((ranking) => !isMain(ranking)).map((ranking) => meanColumn("optional", ranking)),
  ];
  const pending = figures.some(({ fault }) => fault === "placement")
    ? "; Pending pods are counted at the end"
    : "";
  const turns =
    rankedUnder === undefined ? "" : ` (the ${replications} replications are divided among the failures)`;
  const basis =
    runs > 1
      ? [`Means of ${counted(runs, "paired run")}${turns}${pending}.`, marks]
      : [`One run each${turns}.`];
  const runsNoun = rankedUnder === undefined ? "runs" : "runs of each failure";
  return {
    names,
    columns,
    notes: [
      ...(first.isExact ? EXACT_SENTENCES : basis),
      ...(hasRto ? challengeNotes(choice, terms) : []),
      ...(columns.some(({ note }) => note === COST_NOTE) ? [COST_NOTE] : []),
      ...([first, ...others].some(({ rows }) => rows.some(({ censored }) => censored > 0))
        ? ["> is a lower bound: the runs in parentheses ended too early."]
        : []),
      ...tieSentences({ ...first, rows: contenders }, runsNoun).slice(0, TIES_MAX),
    ],
  };
}

function challengeNotes(choice: PolicyChoice | undefined, terms: Summary["terms"]): string[] {
  const { survivals = [], policies = [] } = choice?.challenge ?? {};
  const owners = policies.length === choice?.ranked.length ? "" : ` of ${listText(policies, 4)}`;
  return policies.length === 0
    ? []
    : [`The worst RTO${owners} covers the loss of ${lossesText(survivals, terms)}.`];
}

function needColumns(figures: readonly PolicyFigures[]): RankingColumn[] {
  const needs = figures.flatMap(({ need }) => need ?? []);
  const price = needs.find((one) => one.price)?.price;
  const nodes = needs.map((one) =>
    one.nodes === null ? NONE : `${one.nodes}${one.isUnconfirmed ? " (not confirmed)" : ""}`,
  );
  const columns: RankingColumn[] = [
    { kind: "figure", title: "Nodes needed", fault: "survival", cells: nodes },
    {
      kind: "figure",
      title: price?.perMonth === null ? "Price" : "Price a month",
      cells: needs.map((one) => one.price?.text ?? NONE),
    },
  ];
  return needs.length === 0 ? [] : columns.slice(0, price ? 2 : 1);
}

/** Such a comparison shows the metrics that papers publish. */
function isJobLog({ metric, isExact }: Ranking, choice: PolicyChoice | undefined): boolean {
  return isJobMetric(metric) && choice?.figures.some(({ worstUser }) => isExact || worstUser) === true;
}

/** The figures that every comparison of policies shows, as far as they were measured. */
function figureColumns(
  figures: readonly PolicyFigures[],
  first: Ranking,
  isLog: boolean,
): (RankingColumn & { metric: string })[] {
  const hasMisses = figures.some(({ missedObjectives }) => missedObjectives > 0);
  const hasPending =
    !(isLog || figures.some(({ slowest }) => slowest)) || figures.some(({ pendingPods }) => pendingPods);
  const cellsOf = (text: (one: PolicyFigures) => string | null): string[] =>
    figures.map((one) => text(one) ?? NONE);
  const columns: (RankingColumn & { metric: string })[] = [
    {
      kind: "rto",
      title: "Worst RTO",
      metric: "rto",
      fault: "recovery",
      cells: cellsOf(({ slowest }) => slowest && rtoCell(slowest)),
    },
    {
      kind: "figure",
      title: "Success rate",
      metric: "availability",
      cells: cellsOf(({ successRate }) => textOf(successRate, "share")),
    },
    {
      kind: "user",
      title: "Mean wait of the worst-served user",
      metric: "",
      cells: cellsOf(({ worstUser }) =>
        isLog && worstUser ? `${waitText(worstUser)} (user ${worstUser.user})` : null,
      ),
    },
    {
      kind: "figure",
      title: "Pending pods",
      metric: PENDING_METRIC,
      fault: "placement",
      cells: cellsOf(({ pendingPods }) => (hasPending ? textOf(pendingPods, "pods") : null)),
    },
    {
      kind: "objectives",
      title: "Objectives missed",
      metric: "",
      fault: "objectives",
      cells: cellsOf(({ missedObjectives, isUndecided }) =>
        isUndecided ? "unknown" : hasMisses ? String(missedObjectives) : null,
      ),
    },
  ];
  return columns
    .filter(({ kind, metric }) => kind === "rto" || metric !== first.metric || first.of !== "cluster")
    .filter(({ cells }) => cells.some((text) => text !== NONE));
}

function textOf(value: number | null, unit: string): string | null {
  return value === null ? null : closeAmountText(value, unit);
}

function withMark(text: string, { difference }: RankedRow): string {
  return `${text} ${difference?.significant === true ? SIGNIFICANT : " "}`;
}

function meanCell({ mean, meanAtLeast = 0, censored, runs }: RankedRow, { unit }: Ranking): string {
  const text = closeAmountText(mean ?? meanAtLeast, unit);
  return mean === null ? `> ${text} (${censored} of ${runs})` : text;
}

function worstCell({ worst }: RankedRow, { unit }: Ranking): string {
  if (worst === null) return NONE;
  return worst.censored ? runValueText(worst, unit) : closeAmountText(worst.value, unit);
}

/** Waits, nodes and costs are usually compared relative to the baseline's mean, unless one is a multiple of it. */
function differenceCell(row: RankedRow, { metric, unit, rows }: Ranking): string {
  if (row.difference === null) return "";
  const { mean, margin, significant } = row.difference;
  const base = rows.find(({ isBaseline }) => isBaseline)?.mean ?? 0;
  const isRelative = isJobMetric(metric) || unit === "nodes" || unit === "money";
  if (isRelative && base > 0 && rows.every((one) => (one.mean ?? 0) < 3 * base)) {
    const percent = (value: number): number => {
      const size = (100 * Math.abs(value)) / base;
      return Number(size.toFixed(size < 10 ? 1 : 0));
    };
    const sign = percent(mean) === 0 ? "" : mean > 0 ? "+" : "−";
    return withMark(`${sign}${percent(mean)} %${margin === null ? "" : ` ± ${percent(margin)}`}`, row);
  }
  const ci95High = margin === null ? null : mean + margin;
  return differenceText({ mean, ci95High, significant, censored: 0, n: 0 }, unit);
}
