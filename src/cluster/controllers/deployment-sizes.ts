/**
 * Pure functions that compute how many pods each ReplicaSet of a Deployment should have
 * (pkg/controller/deployment/util).
 */

import { resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import type { DeploymentRecord, ReplicaSetRecord } from "../store/records.ts";

/** A new size for a ReplicaSet. */
export interface Resize {
  readonly replicaSet: ReplicaSetRecord;
  readonly replicas: number;
}

/**
 * Resolves maxSurge (rounded up) and maxUnavailable (rounded down). If both are 0, maxUnavailable becomes 1
 * (ResolveFenceposts).
 */
export function rollingLimits(deployment: Strategy & Pick<DeploymentRecord, "replicas">): {
  surge: number;
  unavailable: number;
} {
  return rollingLimitsFor(deployment, deployment.replicas);
}

type Strategy = Pick<DeploymentRecord, "recreate" | "maxSurge" | "maxUnavailable">;

function rollingLimitsFor(deployment: Strategy, replicas: number): { surge: number; unavailable: number } {
  if (deployment.recreate || replicas === 0) return { surge: 0, unavailable: 0 };
  const surge = resolveIntOrPercent(deployment.maxSurge, replicas, "up");
  const rounded = resolveIntOrPercent(deployment.maxUnavailable, replicas, "down");
  const unavailable = surge === 0 && rounded === 0 ? 1 : rounded;
  return { surge, unavailable: Math.min(unavailable, replicas) };
}

export function totalReplicas(replicaSets: readonly ReplicaSetRecord[]): number {
  return replicaSets.reduce((sum, { replicas }) => sum + replicas, 0);
}

export function totalAvailable(replicaSets: readonly ReplicaSetRecord[]): number {
  return replicaSets.reduce((sum, { status }) => sum + status.availableReplicas, 0);
}

/**
 * Returns the size of the new ReplicaSet, given its `current` size and the total size of `all` ReplicaSets
 * (NewRSNewReplicas).
 */
export function newReplicaSetSize(deployment: DeploymentRecord, current: number, all: number): number {
  if (deployment.recreate) return deployment.replicas;
  const headroom = deployment.replicas + rollingLimits(deployment).surge - all;
  return headroom <= 0 ? current : current + Math.min(headroom, deployment.replicas - current);
}

/**
 * Returns the new sizes of the old ReplicaSets in a rolling update (reconcileOldReplicaSets). Their unhealthy
 * replicas are removed first, and then as many healthy ones as maxUnavailable allows. Returns "stale" if a
 * ReplicaSet's status lags behind its spec, in which case the sync has to be retried.
 */
export function shrinkOld(
  deployment: DeploymentRecord,
  newest: ReplicaSetRecord,
  allOld: readonly ReplicaSetRecord[],
): Resize[] | "stale" {
  // A ReplicaSet that was scaled to zero may still report pods, which do not count.
  const old = allOld.filter(({ replicas }) => replicas > 0);
  const minAvailable = deployment.replicas - rollingLimits(deployment).unavailable;
  const newUnavailable = newest.replicas - newest.status.availableReplicas;
  const shrinkMax = totalReplicas(old) + newest.replicas - minAvailable - newUnavailable;
  if (old.length === 0 || shrinkMax <= 0) return [];
  const sizes = new Map(old.map((replicaSet) => [replicaSet, replicaSet.replicas]));
  let cleaned = 0;
  for (const replicaSet of old) {
    const unhealthy = replicaSet.replicas - replicaSet.status.availableReplicas;
    if (cleaned >= shrinkMax) break;
    if (unhealthy === 0) continue;
    const count = Math.min(shrinkMax - cleaned, unhealthy);
    if (count < 0) return "stale";
    sizes.set(replicaSet, replicaSet.replicas - count);
    cleaned += count;
  }
  let surplus = totalAvailable([...old, newest]) - minAvailable;
  for (const replicaSet of old) {
    if (surplus <= 0) break;
    const size = sizes.get(replicaSet) ?? 0;
    const count = Math.min(size, surplus);
    sizes.set(replicaSet, size - count);
    surplus -= count;
  }
  return resizes(sizes);
}

/**
 * Returns the new ReplicaSet sizes after the Deployment's `replicas` changed (`scale` in sync.go). If only
 * one ReplicaSet is active, it gets all replicas. If the newest ReplicaSet is already fully available, the
 * old ones are scaled to zero. Otherwise, in a rolling update, the active ReplicaSets are scaled
 * proportionally.
 */
export function scaledSizes(
  deployment: DeploymentRecord,
  newest: ReplicaSetRecord | undefined,
  old: readonly ReplicaSetRecord[],
): Resize[] {
  const all = newest === undefined ? old : [...old, newest];
  const active = all.filter(({ replicas }) => replicas > 0);
  if (active.length <= 1) {
    const only = active[0] ?? newest ?? old.at(-1);
    return only === undefined ? [] : [{ replicaSet: only, replicas: deployment.replicas }];
  }
  if (newest !== undefined && isSaturated(deployment, newest)) {
    return active
      .filter((replicaSet) => replicaSet !== newest)
      .map((replicaSet) => ({ replicaSet, replicas: 0 }));
  }
  return deployment.recreate ? [] : proportionalSizes(deployment, active);
}

function isSaturated(deployment: DeploymentRecord, newest: ReplicaSetRecord): boolean {
  const { replicas } = deployment;
  return (
    newest.replicas === replicas &&
    newest.desiredReplicas === replicas &&
    newest.status.availableReplicas === replicas
  );
}

function proportionalSizes(deployment: DeploymentRecord, active: readonly ReplicaSetRecord[]): Resize[] {
  const allowed = deployment.replicas > 0 ? deployment.replicas + rollingLimits(deployment).surge : 0;
  const toAdd = allowed - totalReplicas(active);
  // The largest ReplicaSet comes first. Among ReplicaSets of equal size, the newer one grows first and the
  // older one shrinks first.
  const ordered = [...active].sort(
    (a, b) => b.replicas - a.replicas || (toAdd > 0 ? b.revision - a.revision : a.revision - b.revision),
  );
  let added = 0;
  const proportions = ordered.map((replicaSet) => {
    const fraction = toAdd === added ? 0 : fractionOf(deployment, replicaSet);
    const proportion = toAdd > 0 ? Math.min(fraction, toAdd - added) : Math.max(fraction, toAdd - added);
    added += proportion;
    return proportion;
  });
  return ordered.map((replicaSet, index) => {
    const leftover = index === 0 ? toAdd - added : 0;
    return { replicaSet, replicas: Math.max(0, replicaSet.replicas + (proportions[index] ?? 0) + leftover) };
  });
}

function fractionOf(deployment: DeploymentRecord, replicaSet: ReplicaSetRecord): number {
  if (deployment.replicas === 0) return -replicaSet.replicas;
  const before = replicaSet.desiredReplicas < 0 ? deployment.replicas : replicaSet.desiredReplicas;
  const maxBefore = before + rollingLimitsFor(deployment, before).surge;
  const maxNow = deployment.replicas + rollingLimits(deployment).surge;
  return Math.round((replicaSet.replicas * maxNow) / maxBefore) - replicaSet.replicas;
}

function resizes(sizes: ReadonlyMap<ReplicaSetRecord, number>): Resize[] {
  const changed: Resize[] = [];
  for (const [replicaSet, replicas] of sizes) {
    if (replicas !== replicaSet.replicas) changed.push({ replicaSet, replicas });
  }
  return changed;
}
