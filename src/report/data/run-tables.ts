/** The tables below the first screen of the report, with every value formatted. */

import { isChosen } from "../../assessment/challenge/chosen-runs.js";
import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.js";
import { areObjectivesAssumed, type ScenarioResults } from "../../assessment/scenario-results.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import { boundText } from "../../base/metrics/metric-text.js";
import { isOneCluster, qualifiedName } from "../../base/metrics/subject.js";
import { capitalised, listText } from "../../base/words.js";
import { chosenRunClause } from "../state-text.js";
import { pendingGroups, queueResults, requestedResources } from "../summary/facts/capacity.js";
import { isolationResults } from "../summary/facts/isolation.js";
import { objectiveHealth } from "../summary/objectives.js";
import { serviceState } from "../summary/services.js";
import { metricTitle, PolicyResults, runValueText } from "../summary/spread.js";
import type { Spread, Summary } from "../summary/types.js";
import { NO_VALUE } from "./chart-text.js";
import { verdictValueText } from "./objective-matrix.js";
import type { Health } from "./report.js";
import { titleUnder } from "./run-failures.js";

export interface ResultTable {
  /** The tables about the outcome come before the causes, and those about capacity after them. */
  readonly place: "outcome" | "capacity";
  readonly title: string;
  readonly note: string;
  readonly columns: readonly { readonly title: string; readonly numeric?: boolean }[];
  readonly rows: readonly (readonly Cell[])[];
}

/** `note` is a second, smaller line. A cell with `health` is shown as a badge. */
export type Cell = string | { readonly text: string; readonly note?: string; readonly health?: Health };

/** The CSV files have the rest. */
const ROWS_MAX = 500;

/** The tables that cover all failures. */
export function overallTables(input: ScenarioResults): ResultTable[] {
  return shownTables([objectiveTable(input)]);
}

/** The tables about the runs of one failure. */
export function resultTables(
  input: ScenarioResults,
  summary: Summary,
  results: PolicyResults,
): ResultTable[] {
  return shownTables([
    serviceTable(summary),
    isolationTable(input),
    queueTable(results),
    pendingTable(results),
    subjectTable(results, "Clusters", "Cluster", results.subjects("podsCreated").filter(isOneCluster), [
      "nodesUsedMax",
      "podsCreated",
      "podsPendingAtEnd",
      "cost",
    ]),
    subjectTable(results, "Allocation", "Resource", requestedResources(results), [
      "utilisation",
      "utilisationMax",
      "utilisationAtEnd",
      "imbalance",
      "fragmentation",
    ]),
    subjectTable(results, "Node pools", "Pool", results.subjects("nodesMax"), ["nodesMax", "nodeHours"]),
    clusterTable(input, results),
  ]);
}

/** Leaves out the tables that would be empty. */
function shownTables(tables: readonly ResultTable[]): ResultTable[] {
  return tables
    .filter(({ rows }) => rows.length > 0)
    .map(({ rows, note, ...table }) => ({
      ...table,
      note: rows.length > ROWS_MAX ? `${note} These are the first ${ROWS_MAX} of ${rows.length} rows.` : note,
      rows: rows.slice(0, ROWS_MAX),
    }));
}

function numeric(...titles: readonly string[]): ResultTable["columns"] {
  return titles.map((title) => ({ title, numeric: true }));
}

function worstNote(runs: number): string {
  return runs > 1
    ? `Each value is that of the worst of ${runs} runs, with the median below it if it differs.`
    : "";
}

function spreadCell(spread: Spread | null, unit: string): Cell {
  if (spread === null) return NO_VALUE;
  const [worst, median] = [runValueText(spread.worst, unit), runValueText(spread.median, unit)];
  return worst === median ? worst : { text: worst, note: `median ${median}` };
}

function serviceTable({ services, runs }: Summary): ResultTable {
  return {
    place: "outcome",
    title: "Services",
    note: worstNote(runs),
    columns: [
      { title: "Service" },
      { title: "State" },
      ...numeric("Lowest success rate", "Recovery time", "Failed requests", "Success rate overall"),
    ],
    rows: services.map((service) => [
      service.name,
      {
        ...serviceState(service),
        ...(service.outageRuns > 0 && runs > 1 && { note: `down in ${service.outageRuns} of ${runs} runs` }),
      },
      spreadCell(service.lowestSuccess, "share"),
      spreadCell(service.recovery, "s"),
      spreadCell(service.failedRequests, "requests"),
      spreadCell(service.successRate, "share"),
    ]),
  };
}

const WORST_FIRST: readonly Health[] = ["down", "degraded", "unknown", "ok"];

function objectiveTable(input: ScenarioResults): ResultTable {
  const hasPolicies = input.policies.length > 1;
  const areAssumed = areObjectivesAssumed(input);
  const rows = input.objectives
    .map((verdict) => ({ verdict, health: objectiveHealth(verdict, areAssumed) }))
    .sort((a, b) => WORST_FIRST.indexOf(a.health) - WORST_FIRST.indexOf(b.health))
    .map(({ verdict, health }) => {
      const { policy, of, failure, objective, runs, missedRuns } = verdict;
      const { unit = "" } = METRICS.Scenario.find(objective.metric) ?? {};
      return [
        titleUnder(metricTitle({ metric: objective.metric, of }), failure),
        ...(hasPolicies ? [policy] : []),
        { text: objectiveResultText(verdict), health },
        boundText(objective, unit),
        verdictValueText(verdict),
        `${missedRuns} of ${runs}`,
      ];
    });
  return {
    place: "outcome",
    title: "Objectives in detail",
    note: areAssumed
      ? "These objectives were assumed, so meeting them is not a pass. Replace them with yours."
      : "",
    columns: [
      { title: "Objective" },
      ...(hasPolicies ? [{ title: "Policy" }] : []),
      { title: "Result" },
      ...numeric("Target", "Mean", "Runs that missed"),
    ],
    rows,
  };
}

function objectiveResultText({
  judged,
  met,
  runs,
  unharmed,
  missedRuns,
  objective,
}: ObjectiveMeasurement): string {
  if (judged === false) return "not evaluated";
  if (!met) return "missed";
  if (runs === 0 && !unharmed) return "not tested";
  if (missedRuns === 0) return "met";
  return objective.runsFraction === undefined ? "met on average" : "met in enough runs";
}

function isolationTable(input: ScenarioResults): ResultTable {
  const byPolicy = input.policies.map((policy) => isolationResults(new PolicyResults(input, policy)));
  const rules = [...new Set(byPolicy.flat().map(({ rule }) => rule))];
  return {
    place: "outcome",
    title: "Isolation rules",
    note: "The worst run of each rule. isolation.csv says which workload broke a rule, and when.",
    columns: ["Rule", ...input.policies].map((title) => ({ title })),
    rows: rules.map((rule) => [
      rule,
      ...byPolicy.map((own): Cell => {
        const result = own.find((one) => one.rule === rule);
        return result === undefined ? NO_VALUE : { text: result.text, health: result.health };
      }),
    ]),
  };
}

function queueTable(results: PolicyResults): ResultTable {
  return {
    place: "outcome",
    title: "Kueue queues",
    note: worstNote(results.runs.length),
    columns: [
      { title: "ClusterQueue" },
      ...numeric("Mean wait", "Longest wait", "Waiting at the end", "Preemptions"),
    ],
    rows: queueResults(results).map(({ queue, meanWait, longestWait, waitingAtEnd, preemptions }) => [
      queue,
      spreadCell(meanWait, "s"),
      spreadCell(longestWait, "s"),
      spreadCell(waitingAtEnd, "times"),
      spreadCell(preemptions, "times"),
    ]),
  };
}

function pendingTable({ runs }: PolicyResults): ResultTable {
  const { replication, groups } = pendingGroups(runs);
  const worst = runs.find((run) => run.replication === replication);
  return {
    place: "capacity",
    title: "Pending pods at the end",
    note:
      runs.length > 1
        ? `${isChosen(worst) ? capitalised(chosenRunClause(worst?.facts?.state)) : `In replication ${replication}`}, which had the most.`
        : "",
    columns: [{ title: "Reason" }, ...numeric("Pods"), { title: "Workloads" }],
    rows: groups.map(({ reason, pods, workloads, message }) => [
      message === "" ? reason : { text: reason, note: `For example: ${message}` },
      String(pods),
      listText(workloads),
    ]),
  };
}

/** A table of medians with one row for each subject and one column for each metric that was measured. */
function subjectTable(
  results: PolicyResults,
  title: string,
  subjectTitle: string,
  subjects: readonly string[],
  names: readonly string[],
): ResultTable {
  const runs = results.runs.filter((run) => !isChosen(run)).length;
  const metrics = names
    .flatMap((name) => METRICS.Scenario.find(name) ?? [])
    .filter(({ name }) => subjects.some((of) => results.spread({ metric: name, of })));
  return {
    place: "capacity",
    title,
    note: runs > 1 ? `Medians of ${runs} runs.` : "",
    columns: [{ title: subjectTitle }, ...numeric(...metrics.map(({ label }) => label))],
    rows: subjects.map((of) => [
      qualifiedName(of),
      ...metrics.map(({ name, unit }) => {
        const spread = results.spread({ metric: name, of });
        return spread === null ? NO_VALUE : runValueText(spread.median, unit);
      }),
    ]),
  };
}

/** The declared metrics, and those of the whole cluster that were not always zero. */
function clusterTable({ declaredMetrics = [] }: ScenarioResults, results: PolicyResults): ResultTable {
  const isDeclared = (metric: string): boolean =>
    declaredMetrics.some((one) => one.metric === metric && one.of === "cluster");
  const others = METRICS.Scenario.all
    .map(({ name }) => ({ metric: name, of: "cluster" }))
    .filter((name) => !isDeclared(name.metric) && results.values(name).some(({ value }) => value !== 0));
  const hasRuns = results.runs.length > 1;
  return {
    place: "capacity",
    title: "Metrics",
    note: "summary.csv has all metrics, with their means and confidence intervals.",
    columns: [{ title: "Metric" }, ...(hasRuns ? numeric("Median", "Worst run") : numeric("Value"))],
    rows: [...declaredMetrics, ...others].flatMap((name) => {
      const [metric, spread] = [METRICS.Scenario.find(name.metric), results.spread(name)];
      if (metric === undefined || spread === null) return [];
      const worst = metric.better === "neither" ? NO_VALUE : runValueText(spread.worst, metric.unit);
      const label = metricTitle({ metric: metric.name, of: name.of });
      return [[label, runValueText(spread.median, metric.unit), ...(hasRuns ? [worst] : [])]];
    }),
  };
}
