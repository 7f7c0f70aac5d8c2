/** Collects the rows of conditions.csv that belong in one sentence, and orders these groups by severity. */

import { present } from "../base/assert.ts";
import { isPending, ownerOf } from "../base/metrics/bad-states.ts";
import type { ConditionRow, LaunchOutcome } from "../base/metrics/conditions.ts";
import { pendingReasonSet } from "../base/metrics/pending-reasons.ts";
import { reasonsOfCondition } from "../base/metrics/reasons-from-messages.ts";
import type { Replication } from "../base/metrics/replication.ts";
import type { DiagnosedRun } from "../outages/diagnosis/types.ts";

/** A run of a Scenario or of an EtcdStudy. */
export type ConditionRun = DiagnosedRun & Pick<Replication, "replication" | "endUs">;

/**
 * Rows of conditions.csv that describe the same problem and cause, collected from the runs of one policy.
 * Each group becomes one sentence.
 */
export interface ConditionGroup {
  /** The first of the rows. */
  readonly row: ConditionRow;
  /** The run that `row` is from. */
  readonly run: ConditionRun;
  readonly rows: readonly ConditionRow[];
  /** The `amount` of each row. The Pending pods of all workloads add up within a run. */
  readonly amounts: readonly number[];
  /**
   * The distinct workloads, nodes or Services that the rows are about. There can be several only for the
   * conditions in {@link MERGED_ACROSS_SUBJECTS}.
   */
  readonly subjects: readonly string[];
  readonly runs: number;
  /** The first row of each run. */
  readonly firstOfRuns: readonly { readonly row: ConditionRow; readonly run: ConditionRun }[];
}

/** Returns the groups of one policy's runs, the most severe first. */
export function conditionGroups(runs: readonly ConditionRun[]): ConditionGroup[] {
  return groupsOf(runs).sort((a, b) => rankOf(a.row) - rankOf(b.row));
}

function groupsOf(runs: readonly ConditionRun[]): ConditionGroup[] {
  const entries = runs.flatMap((run) => {
    const conditions = run.conditions?.filter(({ facts }) => facts?.isClusterLost !== true) ?? [];
    return largestPendingFirst(conditions.flatMap(splitByOutcome)).map((row) => ({
      row,
      run,
      key: keyOf(row, conditions),
    }));
  });
  return [...Map.groupBy(entries, ({ key }) => key).values()].map((same) => {
    const rows = same.map(({ row }) => row);
    const { row, run } = present(same[0], "a group has a row");
    const byRun = [...Map.groupBy(same, ({ run }) => run).values()];
    const amounts = isPending(row)
      ? byRun.map((own) => own.reduce((sum, one) => sum + one.row.amount, 0))
      : rows.map(({ amount }) => amount);
    return {
      row,
      run,
      rows,
      amounts,
      subjects: [...new Set(rows.map(ownerOf))],
      runs: byRun.length,
      firstOfRuns: byRun.flatMap((own) => own.slice(0, 1)),
    };
  });
}

/**
 * The conditions that are reported in one sentence for all affected nodes or Services, instead of one
 * sentence for each.
 */
const MERGED_ACROSS_SUBJECTS: ReadonlySet<ConditionRow["condition"]> = new Set([
  "notStarted",
  "defragmenting",
  "drain",
  "nodeRepair",
  "shutOut",
  "unscheduled",
  "scheduledLate",
]);

/** Gives the requested nodes one row for each outcome, because only those that joined were added. */
function splitByOutcome(row: ConditionRow): ConditionRow[] {
  if (row.facts?.launches === undefined) return [row];
  return [...Map.groupBy(row.facts.launches, ({ outcome }) => outcome).values()].map((launches) => ({
    ...row,
    amount: launches.reduce((sum, { count }) => sum + count, 0),
    facts: { ...row.facts, launches },
  }));
}

export function launchOutcomeOf({ facts }: ConditionRow): LaunchOutcome | undefined {
  return facts?.launches?.[0]?.outcome;
}

/** The first row of a group supplies its message, which should be that of the most pods. */
function largestPendingFirst(rows: readonly ConditionRow[]): ConditionRow[] {
  const pendingPods = (row: ConditionRow): number => (isPending(row) ? row.amount : 0);
  return rows.toSorted((a, b) => pendingPods(b) - pendingPods(a));
}

/** Returns a key that is equal for the rows that belong in one sentence. */
function keyOf(row: ConditionRow, rowsOfRun: readonly ConditionRow[]): string {
  const { condition, cause, of, fromUs, untilUs } = row;
  // A condition that ended in one run and lasted in another needs two sentences.
  const parts: unknown[] = [
    condition,
    cause,
    row.cluster,
    untilUs === null,
    launchOutcomeOf(row),
    MERGED_ACROSS_SUBJECTS.has(condition) ? "" : ownerOf(row),
  ];
  // A non-empty `detail` means that the subject waited for a Service that was created late. Each such subject
  // gets its own sentence, because they can discover the Service in different ways (DNS or environment
  // variables).
  if (condition === "notStarted" && row.detail !== "") parts.push(of);
  if (isPending(row)) parts.push(pendingReasonSet(reasonsOfCondition(row)));
  parts.push(row.facts?.problem?.kind, row.facts?.problem?.detail, row.facts?.latency?.bound.metric);
  if (row.facts?.reason !== undefined) parts.push(row.facts.reason);
  // Without a cause, the detail is the centre of the best remaining copy.
  if (condition === "dataLost" && cause === null && of !== "etcd") parts.push(row.detail);
  if (condition === "catchingUp") parts.push(row.detail);
  if (row.facts?.repair !== undefined) parts.push(row.facts.repair.provider);
  if (condition === "rollOut") parts.push(fromUs);
  if (condition === "unanswered") parts.push(fromUs === 0);
  if (condition === "drain" && untilUs !== null) {
    // An operator starts a drain at a different time in each run, and possibly on a different node. Drains
    // are therefore matched across runs by their order.
    const started = new Set(rowsOfRun.filter((one) => one.condition === "drain").map((one) => one.fromUs));
    parts.push([...started].sort((a, b) => a - b).indexOf(fromUs));
  }
  return parts.join("\n");
}

const SEVERITY_ORDER: readonly ConditionRow["condition"][] = [
  "unanswered",
  "noNames",
  "stepRefused",
  "twoWriters",
  "dataLost",
  "dataDamaged",
  "noQuorum",
  "noPrimary",
  "noSpace",
  "noLeader",
  "notRecovered",
  "ranTwice",
  "noAccess",
  "requestFailed",
  "notReady",
  "notReplaced",
  "jobFailed",
  "notComplete",
  "shutOut",
  "missedRuns",
  "restarts",
  "evicted",
  "unready",
  "preempted",
  "unscheduled",
  "slowResponses",
  "cannotScale",
  "providerWait",
  "noNewNode",
  "noRange",
  "writeRefused",
  "refused",
  "notAdmitted",
  "overQuota",
  "tooManyRequests",
  "image",
  "address",
  "volume",
  "drainTimeout",
  "upgrade",
  "drain",
  "catchingUp",
  "defragmenting",
  "nodeRepair",
  "rollOut",
  "rollOutFailed",
  "scheduledLate",
  "unprobed",
  "stoppedEarly",
  "notStarted",
  "nodesAdded",
  "nodesRemoved",
  "nodesKept",
  "intervention",
];

function rankOf(row: ConditionRow): number {
  const { condition, detail } = row;
  if ((launchOutcomeOf(row) ?? "joined") !== "joined") return SEVERITY_ORDER.indexOf("noNewNode");
  // A `notStarted` row with a `detail` means that requests failed while waiting for another Service. That
  // ranks as an outage, and not as the harmless startup of an empty cluster.
  return SEVERITY_ORDER.indexOf(condition === "notStarted" && detail !== "" ? "unanswered" : condition);
}
