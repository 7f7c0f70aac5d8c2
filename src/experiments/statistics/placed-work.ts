/**
 * Finds the candidates that did less of the work. A policy that leaves pods Pending needs fewer nodes, and one that drops
 * jobs shortens the wait of the others, so neither may win by that.
 */
import { isJobMetric } from "../../base/metrics/job-metrics.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { Criterion } from "./choice.ts";
import { isClearlyLower, testedDifference } from "./clearly-better.ts";
import { hasExactValue, NEGLIGIBLE } from "./ranking.ts";
import { byPair, pairedDifference } from "./statistics.ts";
import type { SummaryRow } from "./summary.ts";

/** `policy` names the candidate. */
export type WorkRow = Pick<SummaryRow, "policy" | "metric" | "of" | "mean" | "runs">;

export const PENDING_METRIC = "podsPendingAtEnd";
/** After a failure, a lost pod and its replacement both count as allocated. */
const EARLIER_ALLOCATION = "utilisationBeforeFailure";

/**
 * Requires a candidate to place as much of the requested resources as any other. Counting pods would favour one that
 * places only small ones, so they are counted only if the allocations cannot be compared, or if another places all.
 * `hasPlaceholders` means that some pods are meant to stay Pending. If the `primary` metric itself measures the placed
 * work, as the GPU allocation does, its ranking compares the allocations, and a second test could only contradict it.
 */
export function placingAsMuch(
  rows: readonly WorkRow[],
  hasPlaceholders = false,
  primary?: MetricRef,
): Criterion<string, "placement"> {
  const pending = rowsOf(rows, PENDING_METRIC);
  const [fewest] = pending;
  const resources = allocationsOf(rows);
  const comparisons = pending.length - 1;
  const isWorkAsked = primary?.metric === "podsPlaced" || primary?.metric === "utilisationAtEnd";
  // The allocations are then those before the failure, which do not show the pods that it leaves Pending.
  const hasFailures = resources[0]?.[0]?.metric === EARLIER_ALLOCATION;
  const leavesMorePods = (own: WorkRow): boolean =>
    fewest !== undefined &&
    ((fewest.mean === 0 && own.runs?.every(({ value }) => value > 0) === true) ||
      ((resources.length === 0 || (hasFailures && !isWorkAsked)) &&
        isClearlyBelow(fewest, own, comparisons)));
  // A lower allocation is no unplaced work if nearly every run places all pods. Another policy may repeat preempted jobs.
  const oftenLeavesPods = (own: WorkRow): boolean => {
    const { runs = [] } = own;
    const runsWithPending = runs.filter(({ value }) => value > 0).length;
    return 2 * runsWithPending >= runs.length || isClearlyBelow(fewest, own, comparisons);
  };
  const allocatesLess = (policy: string): boolean =>
    resources.some((resource) => {
      const most = resource.at(-1)?.policy ?? policy;
      const isBelow = (own: readonly WorkRow[], a: string, b: string, gap?: number): boolean =>
        isClearlyBelow(rowOf(own, a), rowOf(own, b), comparisons, gap);
      // To place less CPU and more GPUs is a trade, and not less work.
      return isBelow(resource, policy, most) && !resources.some((other) => isBelow(other, most, policy, 0));
    });
  const unallocated = (policy: string): number =>
    Math.max(
      Number.EPSILON,
      ...resources.map((own) => (own.at(-1)?.mean ?? 0) - (rowOf(own, policy)?.mean ?? 0)),
    );
  const short = new Map(
    pending
      .filter((own) => own.mean !== 0)
      .filter(
        (own) =>
          (!hasPlaceholders && leavesMorePods(own)) ||
          (!isWorkAsked && oftenLeavesPods(own) && allocatesLess(own.policy)),
      )
      .map(({ policy, mean }) => [policy, resources.length > 0 ? unallocated(policy) : mean]),
  );
  return { merit: "placement", cost: (name) => short.get(name) ?? 0 };
}

/** Requires a candidate to complete as many jobs as any other. */
export function completingAsMany(rows: readonly WorkRow[]): Criterion<string, "jobs"> {
  const completed = rowsOf(rows, "jobsCompleted");
  return {
    merit: "jobs",
    cost: (name) => Number(isClearlyBelow(rowOf(completed, name), completed.at(-1), completed.length - 1)),
  };
}

/** The metrics whose runs {@link workingAsMuch} needs. */
export const WORK_METRICS = [
  "podsPending",
  "podsReady",
  "jobsCompleted",
  "utilisation",
  EARLIER_ALLOCATION,
  "availability",
];

/** Less work than by this fraction can be the price of a real gain, such as that of a slower autoscaler. */
const WORK_GAP = 0.05;

/**
 * Requires a candidate to do as much work during the run, which the state at its end does not show. It fails if it
 * completes fewer jobs, or if it keeps more pods waiting and therefore runs or allocates less. To allocate more of some
 * resource instead is a trade. A `primary` metric that itself measures the waiting or the service needs no such guard.
 */
export function workingAsMuch(rows: readonly WorkRow[], primary = ""): Criterion<string, "work"> {
  if (isJobMetric(primary) || /^(?:availability$|rto$|schedulingWait)/.test(primary))
    return { merit: "work", cost: () => 0 };
  const [waiting, completed] = [rowsOf(rows, "podsPending"), rowsOf(rows, "jobsCompleted")];
  const resources = allocationsOf(rows);
  const isBelow = (own: readonly WorkRow[], a = "", b = ""): boolean =>
    isClearlyBelow(rowOf(own, a), rowOf(own, b), waiting.length - 1, WORK_GAP);
  const doesLess = (name: string, rival: WorkRow | undefined, measures: readonly WorkRow[][]): boolean =>
    measures.some((own) => isBelow(own, name, rival?.policy)) &&
    !resources.some((own) => (rowOf(own, name)?.mean ?? 0) > (rowOf(own, rival?.policy ?? "")?.mean ?? 0));
  const [quickest] = waiting;
  // A count of pods favours small ones, so it is the last resort.
  const running = resources.length + completed.length > 0 ? resources : [rowsOf(rows, "podsReady")];
  const idle = waiting.filter(({ policy, mean }) => {
    const isLate = (mean ?? 0) >= (quickest?.mean ?? 0) + 1 && isBelow(waiting, quickest?.policy, policy);
    return doesLess(policy, completed.at(-1), [completed]) || (isLate && doesLess(policy, quickest, running));
  });
  // Only the requests that succeed have a time, so losing the slow ones improves it.
  const served = /^(?:responseTime|latencyP)/.test(primary)
    ? rowsOf(rows, "availability").filter(({ of }) => of === "cluster")
    : [];
  const servesFewer = (name: string): boolean =>
    isClearlyBelow(rowOf(served, name), served.at(-1), served.length - 1);
  return { merit: "work", cost: (name) => Number(rowOf(idle, name) !== undefined || servesFewer(name)) };
}

/** A chosen candidate that left pods Pending at the end of some runs, although `rival` never did. */
export interface PendingRisk {
  readonly name: string;
  readonly rival: string;
  readonly runsWithPending: number;
  readonly runs: number;
}

/** The runs can be too few to rule such a candidate out, but that does not show that it is harmless. */
export function pendingRisk(rows: readonly WorkRow[], chosen: readonly string[]): PendingRisk | undefined {
  const pending = rowsOf(rows, PENDING_METRIC).filter(({ of }) => of === "cluster");
  const [fewest] = pending;
  const { policy: name, runs = [] } =
    pending.findLast(({ policy, mean }) => mean !== 0 && chosen.includes(policy)) ?? {};
  if (name === undefined || fewest?.mean !== 0) return undefined;
  return {
    name,
    rival: fewest.policy,
    runsWithPending: runs.filter(({ value }) => value > 0).length,
    runs: runs.length,
  };
}

/** Returns the rows of each resource. An allocation is a fraction of the nodes, so there are none if their number changes. */
function allocationsOf(rows: readonly WorkRow[]): WorkRow[][] {
  const isResized = rowsOf(rows, "nodeScalings").some(({ mean }) => mean !== 0);
  const metric = rowsOf(rows, EARLIER_ALLOCATION).length > 0 ? EARLIER_ALLOCATION : "utilisation";
  return isResized ? [] : [...Map.groupBy(rowsOf(rows, metric), ({ of }) => of).values()];
}

/** The lowest mean comes first. */
function rowsOf(rows: readonly WorkRow[], metric: string): WorkRow[] {
  return rows
    .filter((row) => row.metric === metric && row.mean !== null)
    .sort((a, b) => (a.mean ?? 0) - (b.mean ?? 0));
}

function rowOf(rows: readonly WorkRow[], name: string): WorkRow | undefined {
  return rows.find(({ policy }) => policy === name);
}

/** The means must also differ by the fraction `gap`, because a faster scheduler has its pods bound for a moment longer. */
function isClearlyBelow(
  row: WorkRow | undefined,
  other: WorkRow | undefined,
  comparisons: number,
  gap = NEGLIGIBLE,
): boolean {
  if (row?.mean == null || other?.mean == null || row.mean >= (1 - gap) * other.mean) return false;
  if (hasExactValue(row) && hasExactValue(other)) return true;
  const difference = pairedDifference(byPair(row.runs), byPair(other.runs));
  const { margin, significant } = testedDifference(difference, comparisons);
  return margin === null ? isClearlyLower(row.mean, other.mean) : significant;
}
