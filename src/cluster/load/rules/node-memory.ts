/**
 * Decides which pods the kernel kills on a node that runs out of memory before the kubelet evicts one. Follows
 * pkg/kubelet/qos/policy.go, and the kernel's mm/oom_kill.c (oom_badness).
 */
import type { QosClass } from "../../../kube/api/qos.ts";

export interface MemoryUser {
  readonly usedBytes: number;
  readonly requestBytes: number;
  readonly priority: number;
  readonly qos: QosClass;
}

/**
 * The default of --eviction-hard for memory.available. The kubelet evicts pods when less memory than this is
 * available.
 */
export const EVICTION_HARD_BYTES = 100 * 2 ** 20;

/** system-node-critical (pkg/apis/scheduling). */
const NODE_CRITICAL_PRIORITY = 2_000_001_000;

/** oom_score_adj values, in thousandths of the node's memory. */
const PROTECTED_ADJUSTMENT = -997;
const BEST_EFFORT_ADJUSTMENT = 1_000;

/**
 * Returns the pod whose containers the kernel kills first, or undefined if there are no pods. On a tie, the
 * first one is chosen.
 */
export function oomVictim<User extends MemoryUser>(
  users: readonly User[],
  capacityBytes: number,
): User | undefined {
  let victim: User | undefined;
  let highest = Number.NEGATIVE_INFINITY;
  for (const user of users) {
    const score = (1_000 * user.usedBytes) / capacityBytes + oomScoreAdjustment(user, capacityBytes);
    if (score <= highest) continue;
    victim = user;
    highest = score;
  }
  return victim;
}

/** Returns the oom_score_adj of a pod's containers (GetContainerOOMScoreAdjust). */
export function oomScoreAdjustment(
  { qos, priority, requestBytes }: Omit<MemoryUser, "usedBytes">,
  capacityBytes: number,
): number {
  if (priority >= NODE_CRITICAL_PRIORITY || qos === "Guaranteed") return PROTECTED_ADJUSTMENT;
  if (qos === "BestEffort") return BEST_EFFORT_ADJUSTMENT;
  // The adjustment of a Burstable pod is clamped to lie between those of Guaranteed and BestEffort pods.
  const adjustment = 1_000 - Math.floor((1_000 * requestBytes) / capacityBytes);
  return Math.min(BEST_EFFORT_ADJUSTMENT - 1, Math.max(1_000 + PROTECTED_ADJUSTMENT, adjustment));
}
