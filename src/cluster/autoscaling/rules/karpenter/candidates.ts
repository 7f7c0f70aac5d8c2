/** Which nodes Karpenter may disrupt, in which order, and how many at a time (pkg/controllers/disruption). */
import { MINUTE, type Micros } from "../../../../base/units/time.ts";
import { resolveIntOrPercent } from "../../../../kube/api/int-or-percent.ts";
import {
  type DisruptionReason,
  DO_NOT_DISRUPT,
  LABEL_CAPACITY_TYPE,
  type NodePoolBudget,
} from "../../../../kube/api/karpenter.ts";
import { podDeletionCost } from "../../../../kube/api/pods.ts";
import { LABEL_ZONE } from "../../../../kube/api/well-known.ts";
import type { KarpenterCluster } from "./cluster.ts";
import { isMovable, protectedUntilUs } from "./pods.ts";
import type { ClaimState, KarpenterState, NodeState, PodState, PoolState } from "./types.ts";

export type Method = "empty" | "multi" | "single";

export type StayReason =
  | "not-managed"
  | "no-node"
  | "not-initialized"
  | "deleting"
  | "nominated"
  | "node-do-not-disrupt"
  | "no-nodepool"
  | "pod-do-not-disrupt"
  | "pdb"
  | "several-pdbs"
  | "static"
  | "unknown-type"
  | "consolidation-disabled"
  | "policy-when-empty"
  | "consolidate-after"
  | "pool-minimum"
  | "budget"
  | "budget-prevents-multi"
  | "pods-would-not-schedule"
  | "several-replacements"
  | "no-cheaper-node"
  | "unknown-price"
  | "no-spot-offering"
  | "min-values"
  | "spot-to-spot-off"
  | "spot-to-spot-too-few-types"
  | "other-command-first";

/** Why a node is not removed. `detail` names the pod, budget or number behind the reason. */
export interface Stay {
  readonly reason: StayReason;
  readonly detail?: string;
}

export interface DisruptionCandidate {
  readonly node: NodeState;
  readonly claim: ClaimState;
  readonly pool: PoolState;
  readonly isEmpty: boolean;
  /** The disruption cost. It depends on the node's pods and age, and not on its price or utilisation. */
  readonly cost: number;
}

/** Returns the node as a candidate for a method, or the first reason why it is none. */
export function candidateOf(
  cluster: KarpenterCluster,
  node: NodeState,
  method: Method,
): DisruptionCandidate | Stay {
  const { nowUs } = cluster.state;
  const managed = disruptable(node, nowUs);
  if ("reason" in managed) return managed;
  const { claim, pool } = managed;
  const blocked = blockingPod(cluster, node);
  if (blocked !== undefined) return blocked;
  const { isStatic, consolidateAfterUs, consolidationPolicy } = pool.object;
  if (isStatic) return { reason: "static" };
  const isKnown = claim.instanceType && LABEL_ZONE in node.labels && LABEL_CAPACITY_TYPE in node.labels;
  if (method !== "empty" && !isKnown) return { reason: "unknown-type" };
  if (consolidateAfterUs === undefined) return { reason: "consolidation-disabled" };
  if (method !== "empty" && consolidationPolicy === "WhenEmpty") return { reason: "policy-when-empty" };
  if (nowUs < claim.lastPodEventUs + consolidateAfterUs) return { reason: "consolidate-after" };
  if (claim.minimum !== undefined && claim.minimum.spare <= 0) return { reason: "pool-minimum" };
  const age = claim.expireAfterUs === undefined ? 0 : (nowUs - claim.createdUs) / claim.expireAfterUs;
  const cost = node.pods.reduce((sum, pod) => sum + evictionCost(pod), 0) * clamp(1 - age || 0, 0, 1);
  return { node, claim, pool, isEmpty: !node.pods.some(isMovable), cost };
}

/** The conditions that a node must meet for any method (ValidateNodeDisruptable). */
export function disruptable(
  node: NodeState,
  nowUs: Micros,
): Pick<DisruptionCandidate, "claim" | "pool"> | Stay {
  const { claim, pool } = node;
  if (claim === undefined) return { reason: "not-managed" };
  if (!node.hasNode) return { reason: "no-node" };
  if (!node.isInitialized) return { reason: "not-initialized" };
  if (node.isDeleting) return { reason: "deleting" };
  if (claim.nominatedUntilUs > nowUs) return { reason: "nominated" };
  if (node.annotations[DO_NOT_DISRUPT] === "true") return { reason: "node-do-not-disrupt" };
  return pool === undefined ? { reason: "no-nodepool" } : { claim, pool };
}

export function podName({ namespace, name }: Pick<PodState, "namespace" | "name">): string {
  return `${namespace}/${name}`;
}

/** One allowed disruption is enough for any number of pods, because the drain evicts them one after another. */
export function blockingPod(cluster: KarpenterCluster, { pods }: NodeState): Stay | undefined {
  const annotated = pods.find((pod) => protectedUntilUs(pod) > cluster.state.nowUs);
  if (annotated !== undefined) return { reason: "pod-do-not-disrupt", detail: podName(annotated) };
  for (const pod of pods) {
    const names = cluster
      .blockingBudgets(pod, ({ disruptionsAllowed }) => disruptionsAllowed === 0)
      .map(podName);
    if (names.length > 0)
      return { reason: names.length > 1 ? "several-pdbs" : "pdb", detail: names.join(", ") };
  }
  return undefined;
}

function evictionCost({ annotations, spec }: PodState): number {
  return clamp(1 + podDeletionCost(annotations) / (1 << 27) + (spec.priority ?? 0) / (1 << 25), -10, 10);
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}

/** Returns how many more nodes each NodePool's budgets allow to be disrupted. Infinity means no limit. */
export function allowedDisruptions(state: KarpenterState, reason: DisruptionReason): Map<PoolState, number> {
  const applies = ({ reasons, window }: NodePoolBudget): boolean =>
    (reasons.length === 0 || reasons.includes(reason)) &&
    (window === undefined ||
      state.firesWithin(window.schedule, state.nowUs - window.durationUs, state.nowUs));
  return new Map(
    state.nodePools.map((pool) => {
      const nodes = state.nodes.filter(
        (node) => node.pool === pool && node.isInitialized && node.claim?.isTerminating === false,
      );
      const limits = pool.object.budgets
        .filter(applies)
        .map((one) => resolveIntOrPercent(one.nodes, nodes.length, "up"));
      const disrupted = nodes.filter(({ isReady, isDeleting }) => !isReady || isDeleting).length;
      return [pool, Math.max(0, Math.min(...limits) - disrupted)];
    }),
  );
}

/** Keeps the first candidates of each NodePool, as many as its budget and the minimum of their pool allow. */
export function withinBudgets(
  candidates: readonly DisruptionCandidate[],
  allowed: ReadonlyMap<PoolState, number>,
): DisruptionCandidate[] {
  const left = new Map(allowed);
  const spares = new Map<string, number>();
  return candidates.filter(({ pool, claim }) => {
    const { group = "", spare = Number.POSITIVE_INFINITY } = claim.minimum ?? {};
    const [ofPool, ofGroup] = [left.get(pool) ?? 0, spares.get(group) ?? spare];
    if (ofPool <= 0 || ofGroup <= 0) return false;
    left.set(pool, ofPool - 1);
    spares.set(group, ofGroup - 1);
    return true;
  });
}

/** Returns the next time at which the candidates or the budgets can change although no object does. */
export function nextTimedChangeUs({ nowUs, nodes, nodePools }: KarpenterState): Micros {
  const hasSchedule = nodePools.some(({ object }) =>
    object.budgets.some(({ window }) => window !== undefined),
  );
  let nextUs = hasSchedule ? nowUs - (nowUs % MINUTE) + MINUTE : Number.POSITIVE_INFINITY;
  for (const { claim, pool, pods } of nodes) {
    if (claim === undefined) continue;
    const consolidatableUs = claim.lastPodEventUs + (pool?.object.consolidateAfterUs ?? 0);
    for (const timeUs of [claim.nominatedUntilUs, consolidatableUs, ...pods.map(protectedUntilUs)])
      if (timeUs > nowUs) nextUs = Math.min(nextUs, timeUs);
  }
  return nextUs;
}
