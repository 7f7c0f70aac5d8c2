/** Whether the pods found nodes, how long they waited, and how much of the cluster they used. */

import type { ScenarioResults } from "../../../assessment/scenario-results.ts";
import { METRICS } from "../../../base/metrics/metric-table.ts";
import { amountText } from "../../../base/metrics/metric-text.ts";
import { pendingReasonSet } from "../../../base/metrics/pending-reasons.ts";
import type { QueueRow } from "../../../base/metrics/queues.ts";
import { reasonsOfCondition } from "../../../base/metrics/reasons-from-messages.ts";
import { SECOND } from "../../../base/units/time.ts";
import { boundsText, countText, nameText } from "../../../base/words.ts";
import { shortReason } from "../../playback/map-data.ts";
import { type PolicyResults, runValueText } from "../spread.ts";
import type { Spread } from "../types.ts";
import { type Fact, type FactSources, type HighlightRow, rowsFact, titleFor } from "./fact.ts";

/** A scenario without Services is about the placement of its pods. */
export function placementFacts({ input, results, services }: FactSources): Fact[] {
  const isDeclared = input.declaredMetrics?.some(({ metric }) => metric === "podsPendingAtEnd");
  if (services.length > 0 || (isDeclared && input.policies.length === 1)) return [];
  const [created = [], pending = []] = ["podsCreated", "podsPendingAtEnd"].map((metric) =>
    results.values({ metric, of: "cluster" }).map(({ value }) => value),
  );
  if (created.length === 0 || pending.length === 0) return [];
  return [{ severity: "result", sentences: [placementSentence(created, pending)] }];
}

/** The counts are those of each run. */
function placementSentence(created: readonly number[], pending: readonly number[]): string {
  const [createdMax, pendingMax] = [Math.max(...created), Math.max(...pending)];
  const range = (counts: readonly number[]): string =>
    boundsText(counts, (count) => amountText(count, "pods"));
  if (createdMax === 0) return "The scenario creates no pods.";
  if (createdMax === 1 && Math.min(...pending) === pendingMax)
    return `The only pod was ${pendingMax === 0 ? "not " : ""}Pending at the end.`;
  if (pendingMax === 0) return `None of the ${range(created)} pods was Pending at the end.`;
  return `Of ${range(created)} pods, ${range(pending)} ${pendingMax === 1 ? "was" : "were"} Pending at the end.`;
}

export function capacityFacts({ results, services }: FactSources): Fact[] {
  const table = (title: string, which: string, rows: readonly HighlightRow[]): Fact[] =>
    rowsFact(services.length === 0 ? "result" : "detail", titleFor(results, title, which), rows);
  const pending = pendingGroups(results.runs).map(({ reason, pods }) => ({
    label: reason,
    value: amountText(pods, "pods"),
  }));
  return [
    ...table("Mean wait for admission", "worst run", queueRows(results)),
    ...table("Waiting", "worst run", services.length === 0 ? waitRows(results) : []),
    ...table("Node pools", "median run", poolRows(results)),
    ...table("Allocation", "median run", allocationRows(results)),
    ...table("Pending at the end", "worst run", pending),
  ];
}

/** The bars are scaled to the longest wait. */
function queueRows(results: PolicyResults): HighlightRow[] {
  const waits = meanWaits(results)
    .flatMap(({ queue, meanWait }) => (meanWait ? { queue, ...meanWait.worst } : []))
    .sort((a, b) => b.value - a.value);
  const longest = waits[0]?.value || 1;
  return waits.map((wait) => ({
    label: wait.queue,
    value: runValueText(wait, "s"),
    fraction: wait.value / longest,
  }));
}

function poolRows(results: PolicyResults): HighlightRow[] {
  return results.subjects("nodesMax").flatMap((of) => {
    const [nodes, hours] = ["nodesMax", "nodeHours"].map((metric) => results.spread({ metric, of })?.median);
    if (nodes === undefined || hours === undefined) return [];
    const value = `up to ${countText(nodes.value, "node")}, ${runValueText(hours, "hours")} node-hours`;
    return { label: nameText(of), value };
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

export interface PendingGroup {
  readonly reason: string;
  readonly pods: number;
}

/** Groups the pods that were Pending at the end by their reason, in the run that had the most of them. */
export function pendingGroups(runs: ScenarioResults["runs"]): PendingGroup[] {
  const total = (rows: readonly { readonly amount: number }[]): number =>
    rows.reduce((sum, { amount }) => sum + amount, 0);
  const [rows = []] = runs
    .map((run) => (run.conditions ?? []).filter(({ condition }) => condition === "unscheduled"))
    .sort((a, b) => total(b) - total(a));
  const byReason = Map.groupBy(
    rows.toSorted((a, b) => b.amount - a.amount),
    (row) => `${row.cluster} ${pendingReasonSet(reasonsOfCondition(row))}`,
  );
  const groups = [...byReason.values()].map((same) => ({
    reason: withCluster(
      shortReason(same.slice(0, 1).flatMap(reasonsOfCondition)) || "no scheduling attempt was made",
      same[0]?.cluster,
    ),
    pods: total(same),
  }));
  return groups.sort((a, b) => b.pods - a.pods);
}

function withCluster(label: string, cluster: string | undefined): string {
  return cluster === undefined ? label : `${label} (cluster ${cluster})`;
}

/** In seconds. It is null if the queue had no Workload. */
function meanWaits(results: PolicyResults): { queue: string; meanWait: Spread | null }[] {
  const nameOf = ({ clusterQueue, cluster }: QueueRow): string => withCluster(clusterQueue, cluster);
  // A run has one row for each flavor and resource of a queue, and they all have the same counts and waits.
  const rows = results.runs.flatMap(({ replication, queues = [] }) =>
    [...new Map(queues.map((row) => [nameOf(row), row])).values()].map((row) => ({
      ...row,
      replication,
    })),
  );
  return Array.from(Map.groupBy(rows, nameOf), ([queue, ofQueue]) => {
    const waits = ofQueue.flatMap(({ replication, waitMeanUs }) =>
      waitMeanUs === null ? [] : { replication, value: waitMeanUs / SECOND, censored: false },
    );
    return { queue, meanWait: results.spreadOf(waits, "lower") };
  });
}

/** The resources that any pod requested. */
function requestedResources(results: PolicyResults): string[] {
  return results
    .subjects("utilisationMax")
    .filter((of) => (results.spread({ metric: "utilisationMax", of })?.worst.value ?? 0) > 0);
}
