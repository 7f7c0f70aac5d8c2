/**
 * Computes a Deployment's Progressing condition (pkg/controller/deployment/progress.go) as a pure function of
 * the previous condition and the current counts.
 */
import type { Micros } from "../../base/units/time.ts";

/** The pod counts in a Deployment's status. */
export interface RolloutCounts {
  /** The number of pods of the newest ReplicaSet. */
  readonly updated: number;
  /** The number of pods of all ReplicaSets. */
  readonly replicas: number;
  readonly ready: number;
  readonly available: number;
}

/**
 * The reason of a Deployment's Progressing condition, and the time from which `progressDeadlineSeconds`
 * counts.
 */
export interface RolloutProgress {
  readonly reason: "ReplicaSetUpdated" | "NewReplicaSetAvailable" | "ProgressDeadlineExceeded";
  /** The condition's `lastUpdateTime`. */
  readonly sinceUs: Micros;
  readonly counts: RolloutCounts;
}

/**
 * Returns the Progressing condition after a sync. `before` is undefined for a new Deployment and for one that
 * has just got a new ReplicaSet. Once a rollout is complete, the progress deadline no longer applies, even if
 * pods become unavailable later.
 */
export function progressAfter(
  before: RolloutProgress | undefined,
  counts: RolloutCounts,
  wanted: number,
  deadlineUs: Micros,
  nowUs: Micros,
): RolloutProgress {
  const wasComplete = before?.reason === "NewReplicaSetAvailable";
  if (wasComplete && counts.replicas === counts.updated) return withCounts(before, counts);
  if (counts.updated === wanted && counts.replicas === wanted && counts.available === wanted) {
    return wasComplete
      ? withCounts(before, counts)
      : { reason: "NewReplicaSetAvailable", sinceUs: nowUs, counts };
  }
  if (before === undefined || hasAdvanced(before.counts, counts)) {
    return { reason: "ReplicaSetUpdated", sinceUs: nowUs, counts };
  }
  const isOverdue = before.reason === "ReplicaSetUpdated" && nowUs > before.sinceUs + deadlineUs;
  return isOverdue
    ? { reason: "ProgressDeadlineExceeded", sinceUs: nowUs, counts }
    : withCounts(before, counts);
}

/**
 * Returns a copy with new counts. It copies field by field, because V8 is slow to spread (`...`) an object
 * that was itself built by a spread.
 */
function withCounts({ reason, sinceUs }: RolloutProgress, counts: RolloutCounts): RolloutProgress {
  return { reason, sinceUs, counts };
}

/**
 * Returns whether there are more new pods, fewer old pods, or more Ready or available pods
 * (DeploymentProgressing).
 */
function hasAdvanced(before: RolloutCounts, now: RolloutCounts): boolean {
  return (
    now.updated > before.updated ||
    now.replicas - now.updated < before.replicas - before.updated ||
    now.ready > before.ready ||
    now.available > before.available
  );
}
