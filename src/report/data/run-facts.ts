/** Results of one policy that both the first screen and the tables of the report show. */

import { pendingReasonSet } from "../../base/metrics/pending-reasons.js";
import { reasonsOfCondition } from "../../base/metrics/reasons-from-messages.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { subjectOf } from "../../base/metrics/subject.js";
import { groupedBy } from "../../base/units/lists.js";
import { SECOND } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import { shortReason } from "../playback/map-data.js";
import type { ReportInput } from "../report-input.js";
import { isHarmed, isUnrecovered } from "../summary/services.js";
import { type PolicyResults, runValueText } from "../summary/spread.js";
import type { ServiceRow, Spread } from "../summary/types.js";
import type { Health } from "./report.js";

/** The state of a Service in its worst run. */
export function serviceState(service: ServiceRow): { health: Health; text: string } {
  if (service.successRate === null) return { health: "unknown", text: "no requests" };
  if (!isHarmed(service)) return { health: "ok", text: "available" };
  if (isUnrecovered(service)) return { health: "down", text: "not recovered" };
  return service.outageRuns > 0
    ? { health: "down", text: "outage" }
    : { health: "degraded", text: "degraded" };
}

export interface RuleResult {
  readonly rule: string;
  readonly health: Health;
  /** Describes the worst run. */
  readonly text: string;
}

/** The required isolation rules come first, and then the preferred ones. */
export function isolationResults(results: PolicyResults): RuleResult[] {
  const rulesOf = (metric: string, result: (spread: Spread, of: string) => Omit<RuleResult, "rule">) =>
    results.subjects(metric).flatMap((of) => {
      const spread = results.spread({ metric, of });
      return spread === null ? [] : { rule: subjectOf(of).name, ...result(spread, of) };
    });
  return [
    ...rulesOf("violation", ({ worst }, of) => {
      const broken = results.values({ metric: "violation", of }).filter(({ value }) => value > 0).length;
      if (broken === 0) return { health: "ok", text: "held" };
      return { health: "down", text: `broken for ${runValueText(worst, "s")}${results.inRuns(broken)}` };
    }),
    ...rulesOf("preferenceKept", ({ worst }) => ({
      health: worst.value === 1 ? "ok" : "degraded",
      text: `preferred, ${runValueText(worst, "share")} satisfied`,
    })),
  ];
}

export interface PendingGroup {
  readonly reason: string;
  readonly pods: number;
  readonly workloads: readonly string[];
  /** The scheduler's most frequent message for the largest of the workloads. */
  readonly message: string;
}

/** Groups the pods that were Pending at the end by their reason, in the run that had the most of them. */
export function pendingGroups(runs: ReportInput["runs"]): { replication: number; groups: PendingGroup[] } {
  const total = (rows: readonly { readonly amount: number }[]): number =>
    rows.reduce((sum, { amount }) => sum + amount, 0);
  const [{ replication, rows } = { replication: 0, rows: [] }] = runs
    .map((run) => ({
      replication: run.replication,
      rows: (run.conditions ?? []).filter(({ condition }) => condition === "unscheduled"),
    }))
    .sort((a, b) => total(b.rows) - total(a.rows));
  const byReason = groupedBy(
    rows.toSorted((a, b) => b.amount - a.amount),
    (row) => pendingReasonSet(reasonsOfCondition(row)),
  );
  const groups = [...byReason.values()].map((same) => ({
    reason: shortReason(same.slice(0, 1).flatMap(reasonsOfCondition)) || "no scheduling attempt was made",
    pods: total(same),
    workloads: [...new Set(same.map(({ of }) => nameText(of)))],
    message: same[0]?.facts?.filterMessage ?? same[0]?.detail ?? "",
  }));
  return { replication, groups: groups.sort((a, b) => b.pods - a.pods) };
}

export interface QueueResult {
  readonly queue: string;
  /** In seconds. They are null if the queue had no Workload. */
  readonly meanWait: Spread | null;
  readonly longestWait: Spread | null;
  readonly waitingAtEnd: Spread | null;
  readonly preemptions: Spread | null;
}

export function queueResults(
  results: PolicyResults,
  runs: readonly Pick<CompactRun, "replication" | "queues">[],
): QueueResult[] {
  // A run has one row for each flavor and resource of a queue, and they all have the same counts and waits.
  const rows = runs.flatMap(({ replication, queues = [] }) =>
    [...new Map(queues.map((row) => [row.clusterQueue, row])).values()].map((row) => ({
      ...row,
      replication,
    })),
  );
  return [...groupedBy(rows, ({ clusterQueue }) => clusterQueue)].map(([queue, own]) => {
    const spread = (field: "waitMeanUs" | "waitMaxUs" | "waitingAtEnd" | "preemptions", scale = 1) =>
      results.spreadOf(
        own.flatMap(({ replication, [field]: value }) =>
          value === null ? [] : { replication, value: value / scale, censored: false },
        ),
        "lower",
      );
    return {
      queue,
      meanWait: spread("waitMeanUs", SECOND),
      longestWait: spread("waitMaxUs", SECOND),
      waitingAtEnd: spread("waitingAtEnd"),
      preemptions: spread("preemptions"),
    };
  });
}

/** The resources that any pod requested. */
export function requestedResources(results: PolicyResults): string[] {
  return results
    .subjects("utilisationMax")
    .filter((of) => (results.spread({ metric: "utilisationMax", of })?.worst.value ?? 0) > 0);
}
