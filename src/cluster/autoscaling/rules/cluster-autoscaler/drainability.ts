/**
 * Decides whether the autoscaler may evict a pod to remove its node. Follows simulator/drainability/rules:
 * the first matching rule wins.
 */
import { SelectorIndex } from "../../../../kube/api/selector-index.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../../../../policies/framework/post-filter.ts";
import type { PodFacts } from "./types.ts";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const SAFE_LOCAL_VOLUMES = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
const DAEMON_SET_POD = "cluster-autoscaler.kubernetes.io/daemonset-pod";
const MIRROR_POD = "kubernetes.io/config.mirror";
const SYSTEM_NAMESPACE = "kube-system";

/**
 * A pod that is still terminating this long after its grace period is ignored
 * (PodLongTerminatingExtraThreshold).
 */
const LONG_TERMINATING_US = 30_000_000;
/**
 * A kube-system pod without a PodDisruptionBudget blocks scale-down until it reaches this age
 * (--bsp-disruption-timeout).
 */
const SYSTEM_POD_US = 3_600_000_000;
const NEVER = Number.POSITIVE_INFINITY;

const REPLICATED: ReadonlySet<string> = new Set([
  "ReplicationController",
  "Job",
  "ReplicaSet",
  "StatefulSet",
]);

export type BlockingReason =
  | "ControllerNotFound"
  | "NotReplicated"
  | "UnmovableKubeSystemPod"
  | "NotSafeToEvictAnnotation"
  | "LocalStorageRequested"
  | "NotEnoughPdb";

export type Drainability =
  /**
   * The pod does not affect the removal of its node, because it is a mirror pod or has been terminating for
   * too long.
   */
  | { readonly kind: "skip" }
  /** The pod is removed together with the node. */
  | { readonly kind: "daemonSet" }
  /** The pod must be rescheduled on another node. */
  | { readonly kind: "move" }
  /** The node cannot be removed until the pod completes. */
  | { readonly kind: "onCompletion" }
  | { readonly kind: "blocked"; readonly reason: BlockingReason };

/** Tracks how many disruptions each PodDisruptionBudget still allows as nodes are removed one by one. */
export class RemainingBudgets {
  readonly #index: SelectorIndex;
  readonly #allowed: number[];

  constructor(budgets: readonly DisruptionBudget[]) {
    this.#index = new SelectorIndex(budgets);
    this.#allowed = budgets.map(({ disruptionsAllowed }) => disruptionsAllowed);
  }

  matching({ shape }: PodInfo): readonly number[] {
    return this.#index.matching(shape.namespace, shape.labels);
  }

  allows(budget: number): boolean {
    return (this.#allowed[budget] ?? 0) >= 1;
  }

  /** Whether the budgets allow all these pods to be evicted at once. */
  allowsTogether(pods: readonly PodInfo[]): boolean {
    const taken = new Map<number, number>();
    for (const budget of pods.flatMap((pod) => this.matching(pod))) {
      taken.set(budget, (taken.get(budget) ?? 0) + 1);
    }
    return [...taken].every(([budget, count]) => count <= (this.#allowed[budget] ?? 0));
  }

  consume(pods: readonly PodInfo[]): void {
    for (const pod of pods) {
      for (const budget of this.matching(pod)) this.#allowed[budget] = (this.#allowed[budget] ?? 0) - 1;
    }
  }
}

export function drainabilityOf(
  pod: PodInfo,
  facts: PodFacts,
  budgets: RemainingBudgets,
  nowUs: number,
): Drainability {
  const { owner, annotations } = facts;
  if (annotations[MIRROR_POD] !== undefined || isLongTerminating(facts, nowUs)) return { kind: "skip" };
  if (owner?.exists === false) return { kind: "blocked", reason: "ControllerNotFound" };
  if (isDaemonSetPod(facts)) return { kind: "daemonSet" };
  if (annotations[SAFE_TO_EVICT] === "true" || hasEnded(facts)) return { kind: "move" };
  if (annotations[SAFE_TO_EVICT] === "on-completion") return { kind: "onCompletion" };
  if (owner === undefined || !REPLICATED.has(owner.kind)) return { kind: "blocked", reason: "NotReplicated" };
  const matching = budgets.matching(pod);
  if (pod.shape.namespace === SYSTEM_NAMESPACE && matching.length === 0) {
    // Once the pod is old enough it can be evicted, and the remaining rules do not apply.
    if (nowUs > facts.createdAtUs + SYSTEM_POD_US) return { kind: "move" };
    return { kind: "blocked", reason: "UnmovableKubeSystemPod" };
  }
  if (annotations[SAFE_TO_EVICT] === "false") return { kind: "blocked", reason: "NotSafeToEvictAnnotation" };
  const safe = new Set((annotations[SAFE_LOCAL_VOLUMES] ?? "").split(","));
  if (facts.localVolumes.some((volume) => !safe.has(volume))) {
    return { kind: "blocked", reason: "LocalStorageRequested" };
  }
  if (!matching.every((budget) => budgets.allows(budget))) return { kind: "blocked", reason: "NotEnoughPdb" };
  return { kind: "move" };
}

/**
 * Returns the time until which {@link drainabilityOf} and {@link isLongTerminating} give the same answers for
 * an unchanged pod. The answers change when a kube-system pod becomes old enough to evict, or when a pod has
 * been terminating for too long.
 */
export function drainabilityHoldsUntilUs({ shape }: PodInfo, facts: PodFacts, nowUs: number): number {
  const oldUs = shape.namespace === SYSTEM_NAMESPACE ? facts.createdAtUs + SYSTEM_POD_US : NEVER;
  const ignoredAfterUs = longTerminatingAfterUs(facts);
  return Math.min(oldUs < nowUs ? NEVER : oldUs, ignoredAfterUs < nowUs ? NEVER : ignoredAfterUs);
}

export function isDaemonSetPod({ owner, annotations }: PodFacts): boolean {
  return owner?.kind === "DaemonSet" || annotations[DAEMON_SET_POD] === "true";
}

export function isLongTerminating(facts: PodFacts, nowUs: number): boolean {
  return longTerminatingAfterUs(facts) < nowUs;
}

function longTerminatingAfterUs({ deleted }: PodFacts): number {
  return deleted === undefined ? NEVER : deleted.atUs + deleted.gracePeriodUs + LONG_TERMINATING_US;
}

function hasEnded({ phase, restartPolicy }: PodFacts): boolean {
  return phase === "Failed" || (phase === "Succeeded" && restartPolicy !== "Always");
}
