/**
 * Decides which pods the kubelet evicts from a node under memory pressure, and which the kernel kills if
 * eviction is too slow. Follows pkg/kubelet/eviction/helpers.go (rankMemoryPressure),
 * pkg/kubelet/qos/policy.go, and the kernel's mm/oom_kill.c (oom_badness).
 */
import type { QosClass } from "../../../kube/api/qos.js";
import { CRITICAL_PRIORITY } from "../../../kube/api/well-known.js";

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
 * Returns the pods in the kubelet's eviction order. Pods that use more memory than they request come first.
 * Within each group, pods are sorted by ascending priority, and then by how far their usage exceeds their
 * request, largest first. Ties keep their input order, and the QoS class plays no direct part. Critical pods
 * are left out, because they are never evicted.
 */
export function evictionOrder<User extends MemoryUser>(users: readonly User[]): User[] {
  return users
    .filter(({ priority }) => priority < CRITICAL_PRIORITY)
    .sort(
      (a, b) =>
        Number(excessOf(b) > 0) - Number(excessOf(a) > 0) ||
        a.priority - b.priority ||
        excessOf(b) - excessOf(a),
    );
}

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

function excessOf({ usedBytes, requestBytes }: MemoryUser): number {
  return usedBytes - requestBytes;
}
