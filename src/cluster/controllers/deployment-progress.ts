/**
 * Whether a Deployment's roll-out gets on: its condition Progressing (pkg/controller/deployment/progress.go). Pure: what the
 * status said before and the counts of now in, the new condition out.
 */
import type { Micros } from "../../base/units/time.js";

/** What a Deployment's status counts of its pods. */
export interface RolloutCounts {
  /** Of the newest ReplicaSet. */
  readonly updated: number;
  /** Of all. */
  readonly replicas: number;
  readonly ready: number;
  readonly available: number;
}

/** The condition's reason, with the moment from which the deadline runs. */
export interface RolloutProgress {
  readonly reason: "ReplicaSetUpdated" | "NewReplicaSetAvailable" | "ProgressDeadlineExceeded";
  /** lastUpdateTime */
  readonly sinceUs: Micros;
  readonly counts: RolloutCounts;
}

/**
 * The condition after a sync. `before`: undefined for a new Deployment and for one that just got a new ReplicaSet. A roll-out that
 * was complete once is not measured again, whatever happens to its pods.
 */
export function progressAfter(
  before: RolloutProgress | undefined,
  counts: RolloutCounts,
  wanted: number,
  deadlineUs: Micros,
  nowUs: Micros,
): RolloutProgress {
  const reached = before?.reason === "NewReplicaSetAvailable";
  if (reached && counts.replicas === counts.updated) return recounted(before, counts);
  if (counts.updated === wanted && counts.replicas === wanted && counts.available === wanted) {
    return reached ? recounted(before, counts) : { reason: "NewReplicaSetAvailable", sinceUs: nowUs, counts };
  }
  if (before === undefined || hasAdvanced(before.counts, counts)) {
    return { reason: "ReplicaSetUpdated", sinceUs: nowUs, counts };
  }
  const isOverdue = before.reason === "ReplicaSetUpdated" && nowUs > before.sinceUs + deadlineUs;
  return isOverdue
    ? { reason: "ProgressDeadlineExceeded", sinceUs: nowUs, counts }
    : recounted(before, counts);
}

/** Field by field: V8 is slow to spread what was spread itself. */
function recounted({ reason, sinceUs }: RolloutProgress, counts: RolloutCounts): RolloutProgress {
  return { reason, sinceUs, counts };
}

/** More new pods, fewer old ones, or more that are Ready or available (DeploymentProgressing). */
function hasAdvanced(before: RolloutCounts, now: RolloutCounts): boolean {
  return (
    now.updated > before.updated ||
    now.replicas - now.updated < before.replicas - before.updated ||
    now.ready > before.ready ||
    now.available > before.available
  );
}
