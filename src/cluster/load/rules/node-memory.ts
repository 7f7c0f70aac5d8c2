/**
 * A node that runs short of memory: whom its kubelet evicts, and whom the kernel kills where that comes too late. Rules:
 * pkg/kubelet/eviction/helpers.go (rankMemoryPressure), pkg/kubelet/qos/policy.go, and the kernel's mm/oom_kill.c (oom_badness).
 */
import type { QosClass } from "../../../kube/api/qos.js";
import { CRITICAL_PRIORITY } from "../../../kube/api/well-known.js";

export interface MemoryUser {
  readonly usedBytes: number;
  readonly requestBytes: number;
  readonly priority: number;
  readonly qos: QosClass;
}

/** --eviction-hard, memory.available: with less than this left the kubelet evicts. */
export const EVICTION_HARD_BYTES = 100 * 2 ** 20;

/** system-node-critical (pkg/apis/scheduling). */
const NODE_CRITICAL_PRIORITY = 2_000_001_000;

/** Adjustments of the kernel's score, in thousandths of the node's memory. */
const PROTECTED_ADJUSTMENT = -997;
const BEST_EFFORT_ADJUSTMENT = 1_000;

/**
 * In which order the kubelet evicts: those that use more than they requested, then by priority from the lowest, then by how much
 * they are above their requests. The QoS class follows from that alone. Critical pods stay. Equal ones in the order given.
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

/** Whose containers the kernel kills first; the first of equals. undefined: there is nobody. */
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

/** oom_score_adj of a pod's containers (GetContainerOOMScoreAdjust). */
export function oomScoreAdjustment(
  { qos, priority, requestBytes }: Omit<MemoryUser, "usedBytes">,
  capacityBytes: number,
): number {
  if (priority >= NODE_CRITICAL_PRIORITY || qos === "Guaranteed") return PROTECTED_ADJUSTMENT;
  if (qos === "BestEffort") return BEST_EFFORT_ADJUSTMENT;
  // Between the two others, whatever is requested.
  const adjustment = 1_000 - Math.floor((1_000 * requestBytes) / capacityBytes);
  return Math.min(BEST_EFFORT_ADJUSTMENT - 1, Math.max(1_000 + PROTECTED_ADJUSTMENT, adjustment));
}

function excessOf({ usedBytes, requestBytes }: MemoryUser): number {
  return usedBytes - requestBytes;
}
