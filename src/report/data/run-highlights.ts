/**
 * Chooses what the panel beside the topology shows until the reader selects something. Together with the verdict
 * it answers the scenario's question, so the blocks that the scenario is about come first.
 */
import { METRICS } from "../../base/metrics/metric-table.js";
import { amountText } from "../../base/metrics/metric-text.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { countText, nameText } from "../../base/words.js";
import { incidentClause, incidentsOf } from "../incidents.js";
import type { Selection } from "../playback/selection.js";
import { isHarmed } from "../summary/services.js";
import { type PolicyResults, runValueText } from "../summary/spread.js";
import type { ServiceRow, Summary } from "../summary/types.js";
import type { Health } from "./report.js";
import type { Breakdown } from "./run-breakdowns.js";
import type { Cause } from "./run-causes.js";
import {
  isolationResults,
  pendingGroups,
  queueResults,
  requestedResources,
  serviceState,
} from "./run-facts.js";
import type { StageGroup } from "./timeline-types.js";

export interface Highlight {
  readonly title: string;
  readonly rows: readonly HighlightRow[];
  readonly sentences: readonly string[];
}

export interface HighlightRow {
  readonly label: string;
  readonly value: string;
  readonly health?: Health;
  /** A second line. */
  readonly note?: string | undefined;
  /** The length of a bar, from 0 to 1. */
  readonly fraction?: number;
  /** Gives the bar its colour. */
  readonly stage?: StageGroup;
  /** What a click on the row selects. */
  readonly selection?: Selection;
}

interface Sources {
  readonly summary: Summary;
  /** The results and the runs of the policy that the summary describes. */
  readonly results: PolicyResults;
  readonly runs: readonly CompactRun[];
  readonly causes: readonly Cause[];
  readonly breakdowns: readonly Breakdown[];
}

const ROWS_MAX = 4;
const RULES_MAX = 12;
const FINDINGS_MAX = 4;
/** A stage is listed if it takes at least this fraction of the recovery. */
const STAGE_FRACTION_MIN = 0.05;

export function highlightsOf({ summary, results, runs, causes, breakdowns }: Sources): Highlight[] {
  const worst = summary.runs > 1 ? ", worst run" : "";
  const median = summary.runs > 1 ? ", median run" : "";
  const hasHarm = summary.services.some(isHarmed);
  const failures = block(
    `${summary.failures[0]?.name} under each failure${worst}`,
    summary.failures.map((harm) => ({
      ...serviceRow(harm),
      label: harm.failure,
      note: failureNote(results, harm),
    })),
  );
  // One row for all failures would join the depth of one outage with the length of another.
  const services = block(
    `${failures.length === 0 ? "Services" : "Other Services"}${summary.runs > 1 ? ", worst values" : ""}`,
    summary.services.slice(failures.length).map(serviceRow),
  );
  const replicas = block(`Replicas${median}`, replicaRows(results));
  const findings = sentences("Findings", summary.findings.slice(0, FINDINGS_MAX));
  const stages = breakdowns.flatMap(stageBlock);
  const capacity = [
    ...block(`Mean wait for admission${worst}`, queueRows(results, runs)),
    ...(summary.services.length > 0 ? [] : block(`Waiting${worst}`, waitRows(results))),
    ...block(`Node pools${median}`, poolRows(results)),
    ...block(`Allocation${median}`, allocationRows(results)),
    ...block(`Pending at the end${worst}`, pendingRows(results)),
  ];
  const rules = isolationResults(results).map(({ rule, text, health }) => ({
    label: rule,
    value: text,
    health,
  }));
  return [
    ...block(`Isolation rules${worst}`, rules, RULES_MAX),
    ...(hasHarm
      ? [...failures, ...services, ...causeBlocks(summary, causes), ...replicas, ...stages, ...findings]
      : []),
    ...(!hasHarm && summary.services.length > 0
      ? [...findings, ...replicas, ...stages, ...failures, ...services]
      : []),
    ...capacity,
    ...(summary.services.length === 0 ? [...stages, ...findings] : []),
  ];
}

function block(title: string, rows: readonly HighlightRow[], max = ROWS_MAX): Highlight[] {
  if (rows.length === 0) return [];
  const shown = rows.length > max + 1 ? rows.slice(0, max) : rows;
  const more = rows.length - shown.length;
  return [{ title, rows: shown, sentences: more === 0 ? [] : [`${more} more below`] }];
}

function sentences(title: string, texts: readonly string[]): Highlight[] {
  return texts.length === 0 ? [] : [{ title, rows: [], sentences: texts }];
}

function serviceRow(service: ServiceRow): HighlightRow {
  const { name, of, lowestSuccess, recovery } = service;
  const { health, text } = serviceState(service);
  const parts = [
    ...(lowestSuccess ? [`fell to ${runValueText(lowestSuccess.worst, "share")}`] : []),
    ...(recovery?.worst.censored ? [text] : []),
    ...(recovery?.worst.censored === false && recovery.worst.value > 0
      ? [`back in ${runValueText(recovery.worst, "s")}`]
      : []),
  ];
  const value = isHarmed(service) && parts.length > 0 ? parts.join(", ") : text;
  return { label: name, value, health, selection: { kind: "service", name: of } };
}

/** Says what the failure does, which its name may not. */
function failureNote(results: PolicyResults, { failedRequests }: ServiceRow): string | undefined {
  const runs = results.runs.filter(({ replication }) => replication === failedRequests.worst.replication);
  return incidentClause(incidentsOf({ runs }), true, results.terms);
}

/** Leaves out the sentence of a cause that the verdict already has. */
function causeBlocks({ verdict }: Summary, causes: readonly Cause[]): Highlight[] {
  const [cause] = causes;
  if (cause === undefined) return [];
  const fix = cause.remedy === "" ? [] : [cause.remedy];
  if (verdict.text.includes(cause.sentence.split(". ")[0] ?? "")) return sentences("What to change", fix);
  return sentences(`Cause of ${Math.round(100 * cause.fraction)} % of the failed requests`, [
    cause.sentence,
    ...fix.map((remedy) => `Fix: ${remedy}`),
  ]);
}

function stageBlock({ kind, bars }: Breakdown): Highlight[] {
  const [bar] = bars.toSorted((a, b) => (b.slowest?.seconds ?? 0) - (a.slowest?.seconds ?? 0));
  if (bar?.slowest == null) return [];
  const { seconds: total, stages } = bar.slowest;
  const rows = stages
    .filter(({ seconds }) => seconds >= STAGE_FRACTION_MIN * total)
    .map(({ label, group, seconds }) => ({
      label,
      value: amountText(seconds, "s"),
      fraction: seconds / total,
      stage: group,
    }));
  const what = kind === "users" ? "recovery" : "replacement";
  const completed = bars.some(({ unrecoveredRuns }) => unrecoveredRuns > 0) ? " completed" : "";
  return block(`Slowest${completed} ${what}: ${bar.workload}, ${amountText(total, "s")}`, rows, rows.length);
}

/** Scales the bars to the largest amount. */
function bars(rows: readonly { label: string; value: string; amount: number }[]): HighlightRow[] {
  const sorted = rows.toSorted((a, b) => b.amount - a.amount);
  const largest = sorted[0]?.amount || 1;
  return sorted.map(({ label, value, amount }) => ({ label, value, fraction: amount / largest }));
}

function queueRows(results: PolicyResults, runs: readonly CompactRun[]): HighlightRow[] {
  return bars(
    queueResults(results, runs).flatMap(({ queue, meanWait }) =>
      meanWait
        ? { label: queue, value: runValueText(meanWait.worst, "s"), amount: meanWait.worst.value }
        : [],
    ),
  );
}

function poolRows(results: PolicyResults): HighlightRow[] {
  return results.subjects("nodesMax").flatMap((of) => {
    const [nodes, hours] = ["nodesMax", "nodeHours"].map((metric) => results.spread({ metric, of })?.median);
    if (nodes === undefined || hours === undefined) return [];
    const value = `up to ${countText(nodes.value, "node")}, ${runValueText(hours, "hours")} node-hours`;
    return { label: nameText(of), value };
  });
}

/** The workloads whose number of replicas changed. */
function replicaRows(results: PolicyResults): HighlightRow[] {
  return results.subjects("replicasMin").flatMap((of) => {
    const [lowest, peak] = ["replicasMin", "replicasMax"].map(
      (metric) => results.spread({ metric, of })?.median.value,
    );
    return lowest === peak ? [] : { label: nameText(of), value: `between ${lowest} and ${peak}` };
  });
}

/** Jobs wait for their quota and their nodes, and other pods only for the scheduler. */
function waitRows(results: PolicyResults): HighlightRow[] {
  const rowsOf = (names: readonly string[]): HighlightRow[] =>
    names.flatMap((metric) => {
      const worst = results.spread({ metric, of: "cluster" })?.worst;
      const label = METRICS.Scenario.find(metric)?.label ?? metric;
      // A shorter wait is the scheduler's own work.
      return worst === undefined || worst.value < 1 ? [] : { label, value: runValueText(worst, "s") };
    });
  const ofJobs = rowsOf(["jobWaitMean", "jobWaitMax"]);
  return ofJobs.length > 0 ? ofJobs : rowsOf(["schedulingWaitMean", "schedulingWaitMax"]);
}

function allocationRows(results: PolicyResults): HighlightRow[] {
  const rowsOf = (metric: string, subjects: readonly string[], statistic: string) =>
    subjects.map((of) => {
      const fraction = results.spread({ metric, of })?.median.value ?? 0;
      return {
        label: `${of.replace(/^.*\//, "")}, ${statistic}`,
        value: amountText(fraction, "share"),
        fraction,
      };
    });
  return [
    ...rowsOf("deviceAllocationMean", results.subjects("deviceAllocationMean"), "mean"),
    ...rowsOf("utilisationMax", requestedResources(results), "peak").sort((a, b) => b.fraction - a.fraction),
  ];
}

function pendingRows({ runs }: PolicyResults): HighlightRow[] {
  return pendingGroups(runs).groups.map(({ reason, pods }) => ({
    label: reason,
    value: amountText(pods, "pods"),
  }));
}
