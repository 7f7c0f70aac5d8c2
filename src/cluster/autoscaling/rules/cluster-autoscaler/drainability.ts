/** Whether a pod may leave its node for the autoscaler's sake. Rule: simulator/drainability/rules; the first that fits wins. */
import { SelectorIndex } from "../../../../kube/api/selector-index.js";
import type { DisruptionBudget, PodInfo } from "../../../../policies/framework/types.js";
import type { PodFacts } from "./types.js";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const SAFE_LOCAL_VOLUMES = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
const DAEMON_SET_POD = "cluster-autoscaler.kubernetes.io/daemonset-pod";
const MIRROR_POD = "kubernetes.io/config.mirror";
const SYSTEM_NAMESPACE = "kube-system";

/** A pod that goes for longer than its grace period and this is taken for gone (PodLongTerminatingExtraThreshold). */
const LONG_TERMINATING_US = 30_000_000;
/** A pod of kube-system without a budget keeps its node for this long (--bsp-disruption-timeout). */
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
  /** As if it were not there. */
  | { readonly kind: "skip" }
  /** Ends with the node. */
  | { readonly kind: "daemonSet" }
  /** Needs a place elsewhere. */
  | { readonly kind: "move" }
  /** The node stays until it has ended. */
  | { readonly kind: "onCompletion" }
  | { readonly kind: "blocked"; readonly reason: BlockingReason };

/** What is left of the disruption budgets while nodes are taken out one after the other. */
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

  /** Could all these pods be evicted at once? */
  allowsTogether(pods: readonly PodInfo[]): boolean {
    const taken = new Map<number, number>();
    for (const budget of pods.flatMap((pod) => this.matching(pod))) {
      taken.set(budget, (taken.get(budget) ?? 0) + 1);
    }
    return [...taken].every(([budget, count]) => count <= (this.#allowed[budget] ?? 0));
  }

  take(pods: readonly PodInfo[]): void {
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
    // An old one may go, whatever else it says.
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

/** Before this moment time alone changes nothing of what {@link drainabilityOf} and {@link isLongTerminating} say of a pod. */
export function drainabilityHoldsUntilUs({ shape }: PodInfo, facts: PodFacts, nowUs: number): number {
  const oldUs = shape.namespace === SYSTEM_NAMESPACE ? facts.createdAtUs + SYSTEM_POD_US : NEVER;
  const goneUs = takenForGoneUs(facts);
  return Math.min(oldUs < nowUs ? NEVER : oldUs, goneUs < nowUs ? NEVER : goneUs);
}

export function isDaemonSetPod({ owner, annotations }: PodFacts): boolean {
  return owner?.kind === "DaemonSet" || annotations[DAEMON_SET_POD] === "true";
}

export function isLongTerminating(facts: PodFacts, nowUs: number): boolean {
  return takenForGoneUs(facts) < nowUs;
}

function takenForGoneUs({ deleted }: PodFacts): number {
  return deleted === undefined ? NEVER : deleted.atUs + deleted.gracePeriodUs + LONG_TERMINATING_US;
}

function hasEnded({ phase, restartPolicy }: PodFacts): boolean {
  return phase === "Failed" || (phase === "Succeeded" && restartPolicy !== "Always");
}
