/** Fills the table of a comparison of policies. `screen-metrics.ts` chooses its metrics. */

import type { PolicyChoice, PolicyFault } from "../../assessment/choice/policies/policy-choice.ts";
import type { PolicyRow, PolicyTable } from "../../assessment/choice/policies/policy-table.ts";
import { countsNodesInUse } from "../../assessment/choice/policies/screen-metrics.ts";
import { present } from "../../base/assert.ts";
import { wholeRunMetric } from "../../base/metrics/before-failure.ts";
import { isJobMetric } from "../../base/metrics/job-metrics.ts";
import type { MetricRef, Ranking } from "../../base/metrics/ranking.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { PENDING_METRIC } from "../../experiments/statistics/placed-work.ts";
import { isOf } from "../../experiments/statistics/study-summary.ts";
import { awaitsRepair } from "../phrases/lasting.ts";
import { lossesText } from "../plan/words.ts";
import { POLICIES_FILE } from "../policies-csv.ts";
import { rtoCell } from "../recovery-text.ts";
import { EXACT_SENTENCES, tieSentences } from "../summary/ranking-text.ts";
import { waitText } from "../summary/spread.ts";
import type { Summary } from "../summary/types.ts";
import { NONE } from "../terminal/estimates.ts";
import { INTERVAL_WIDTH, type OfferedColumn, withinFirstScreen } from "./column-budget.ts";
import { differenceColumn, meanColumn, REPAIR_NOTE, worstRunColumn } from "./metric-columns.ts";
import { resultColumn } from "./result-column.ts";
import type { ComparisonCell, ComparisonColumn, ComparisonTable } from "./types.ts";

const TIES_MAX = 2;
const FAILURES_MAX = 3;
/** A comparison of job logs shows the metrics that papers publish, under their names there. */
const LOG_TITLES: Readonly<Record<string, string>> = {
  jobWaitMean: "Mean wait",
  jobSlowdown: "Bounded slowdown",
  fairness: "Fairness",
};

export function policyComparisonTable({
  choice,
  policyTable: table,
  terms,
}: Pick<Summary, "choice" | "policyTable" | "terms">): ComparisonTable | undefined {
  const [deciding] = table?.metrics ?? [];
  if (table === undefined || choice === undefined || deciding === undefined) return undefined;
  const baseline = deciding.rows.find(({ isBaseline }) => isBaseline)?.name;
  const { recommended = [] } = choice;
  const rows = table.rows.map(({ policy }) => ({
    name: policy,
    isChosen: recommended.includes(policy) && recommended.length < table.rows.length,
    isKept: policy === baseline,
  }));
  const namesWidth = Math.max(...rows.map(({ name }) => name.length));
  // More runs are of no use against a policy that is ruled out for another reason.
  const contenders = deciding.rows.filter(({ name, tie }) =>
    [name, tie?.with ?? name].every((policy) => choice.chosen.includes(policy)),
  );
  return {
    noun: ["policy", "policies"],
    rows,
    columns: withinFirstScreen(offeredColumns(table, choice, terms), namesWidth),
    notes: [
      ...(deciding.isExact ? EXACT_SENTENCES : [basisSentence(table, deciding)]),
      ...tieSentences({ ...deciding, rows: contenders }).slice(0, TIES_MAX),
    ],
    file: POLICIES_FILE,
  };
}

function basisSentence(table: PolicyTable, { rows }: Ranking): string {
  const runs = Math.max(...rows.map((row) => row.runs));
  const under = worstFailuresText(table);
  if (runs > 1) return `Means of ${counted(runs, "run")}${under}.`;
  return `One run${under || " each"}.`;
}

/** For example ` under the failure that is worst for each: a for default; b for BestFit`. */
function worstFailuresText({ rows }: PolicyTable): string {
  const measured = rows.filter(({ failure }) => failure !== undefined);
  const groups = [...Map.groupBy(measured, ({ failure }) => failure)];
  if (groups.length === 0) return "";
  if (groups.length === 1) return ` under ${measured[0]?.failure}, the worst failure for each`;
  if (groups.length > FAILURES_MAX) return ` under the failure that is worst for each (${POLICIES_FILE})`;
  const parts = groups.map(
    ([failure, same]) => `${failure} for ${listText(same.map(({ policy }) => policy))}`,
  );
  return ` under the failure that is worst for each: ${parts.join("; ")}`;
}

function offeredColumns(table: PolicyTable, choice: PolicyChoice, terms: Summary["terms"]): OfferedColumn[] {
  const { rows, metrics, shownMetrics, hasRecovery, hasObjectives } = table;
  const names = rows.map(({ policy }) => policy);
  const leadName = present(shownMetrics[0], "every table has the nodes in use");
  const rankingOf = (name: MetricRef): Ranking | undefined => metrics.find((ranking) => isOf(name, ranking));
  const lead = rankingOf(leadName);
  const isLog = isJobMetric(leadName.metric) && rows.some(({ worstUser }) => lead?.isExact || worstUser);
  const hasDifference = lead !== undefined && !lead.isExact;
  const withFault = (fault: PolicyFault, column: ComparisonColumn): ComparisonColumn => {
    const faultOf = (index: number) =>
      choice.steps.find(({ removed }) => removed.includes(names[index] ?? ""))?.merit;
    const cells = column.cells.map((cell, index) =>
      faultOf(index) === fault ? { ...cell, isFault: true } : cell,
    );
    return { ...column, cells };
  };
  const mean = (name: MetricRef, hasStars = true): ComparisonColumn => {
    const column = meanColumn(rankingOf(name) ?? name, names, hasStars);
    const title = (isLog && name.of === "cluster" && LOG_TITLES[name.metric]) || column.title;
    return name.metric === PENDING_METRIC ? withFault("placement", column) : { ...column, title };
  };
  const priorityOf = (name: MetricRef): number => {
    if (countsNodesInUse(name)) return 0;
    if (name.metric === PENDING_METRIC) return hasRecovery || isLog ? Infinity : 3;
    // A failure is about the recovery, and leaves the cost of fixed nodes as it is.
    if (hasRecovery && wholeRunMetric(name.metric) === "cost") return Infinity;
    return isLog && !(name.metric in LOG_TITLES) ? 5 : 2;
  };
  const always = (columns: readonly ComparisonColumn[]): OfferedColumn[] =>
    columns.map((column) => ({ column, priority: 0 }));
  const hasSeveralRuns = lead?.rows.some(({ runs }) => runs > 1) === true;
  return [
    ...always(
      needColumns(rows).map((column, index) => (index === 0 ? withFault("survival", column) : column)),
    ),
    ...always([mean(leadName, !hasDifference)]),
    ...(hasDifference
      ? [{ column: differenceColumn(lead, names), priority: isLog ? 4.5 : 1, width: INTERVAL_WIDTH }]
      : []),
    ...(hasSeveralRuns && !hasRecovery ? [{ column: worstRunColumn(lead, names), priority: 6 }] : []),
    ...always(hasRecovery ? [withFault("recovery", recoveryColumn(rows, choice, terms))] : []),
    ...shownMetrics.slice(1).map((name) => ({ column: mean(name), priority: priorityOf(name) })),
    ...(isLog ? userColumns(rows).map((column) => ({ column, priority: 4, width: INTERVAL_WIDTH })) : []),
    ...always(isolationColumns(rows).map((column) => withFault("isolation", column))),
    ...always(hasObjectives ? [resultColumn(rows, riskNotes(rows))] : []),
  ];
}

function recoveryColumn(
  rows: readonly PolicyRow[],
  choice: PolicyChoice,
  terms: Summary["terms"],
): ComparisonColumn {
  const { survivals = [], policies = [] } = choice.challenge ?? {};
  const owners = policies.length === choice.ranked.length ? "It" : `For ${listText(policies, 4)}, it`;
  const losses =
    policies.length === 0 ? "" : ` ${owners} covers the loss of ${lossesText(survivals, terms)}.`;
  const hasSampled = rows.some(({ sampledRuns, slowest }) => sampledRuns > 0 || slowest?.isSampled);
  return {
    id: "worstRecovery",
    title: "Worst recovery",
    cells: cellsOf(rows, ({ slowest }) => slowest && rtoCell(slowest)),
    notes: [
      `The worst recovery is the longest that requests to a Service failed in any run${hasSampled ? ", also on sampled placements" : ""}.${losses}`,
      ...(rows.some(({ slowest }) => awaitsRepair(slowest)) ? [REPAIR_NOTE] : []),
    ],
  };
}

function needColumns(rows: readonly PolicyRow[]): ComparisonColumn[] {
  if (rows.every(({ need }) => need === undefined)) return [];
  const nodes = cellsOf(rows, ({ need }) =>
    need?.nodes == null ? undefined : `${need.nodes}${need.isUnconfirmed ? " (not confirmed)" : ""}`,
  );
  const price = rows.find(({ need }) => need?.price)?.need?.price;
  const title = price?.perMonth === null ? "Price" : "Price a month";
  return [
    { id: "neededNodes", title: "Nodes needed", cells: nodes },
    ...(price ? [{ id: "price", title, cells: cellsOf(rows, ({ need }) => need?.price?.text) }] : []),
  ];
}

function userColumns(rows: readonly PolicyRow[]): ComparisonColumn[] {
  if (rows.every(({ worstUser }) => worstUser === undefined)) return [];
  const cells = cellsOf(
    rows,
    ({ worstUser }) => worstUser && `${waitText(worstUser)} (user ${worstUser.user})`,
  );
  return [{ id: "worstUser", title: "Mean wait of the worst-served user", cells }];
}

function isolationColumns(rows: readonly PolicyRow[]): ComparisonColumn[] {
  if (rows.every(({ brokenRules }) => brokenRules === undefined)) return [];
  const cells = cellsOf(rows, ({ brokenRules }) => brokenRules && String(brokenRules.length));
  return [{ id: "brokenRules", title: "Isolation rules broken", cells }];
}

function cellsOf(
  rows: readonly PolicyRow[],
  textOf: (row: PolicyRow) => string | null | undefined,
): ComparisonCell[] {
  return rows.map((row) => ({ text: textOf(row) ?? NONE }));
}

function riskNotes(rows: readonly PolicyRow[]): string[] {
  const conditions = new Set(rows.flatMap(({ isAtRisk, reason }) => (isAtRisk ? conditionOf(reason) : [])));
  return conditions.size === 0 ? [] : [`"at risk" is met only ${[...conditions].join(", or ")}.`];
}

function conditionOf(reason: PolicyRow["reason"]): string {
  switch (reason) {
    case "atRisk":
    case "untriedPlacement":
      return "on some placements";
    case "missedRuns":
      return "in some runs";
    case "unlimitedPods":
      return "if the pods that remain carry the load";
    default:
      return "under an assumption (--details)";
  }
}
