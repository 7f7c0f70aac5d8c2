/**
 * Decides which pod the kubelet evicts from a node that is short of memory or disk space, and which workload is
 * responsible for the shortage. rankMemoryPressure and rankDiskPressureFunc in pkg/kubelet/eviction/helpers.go
 * apply the same order to both resources.
 */
import type { ResourceHolder } from "../../../base/metrics/cause-facts.ts";

/** A pod's use of one resource. */
export interface ResourceUser {
  /** The pod's workload. For a Job of a CronJob, it is the CronJob. */
  readonly of: string;
  readonly usedBytes: number;
  readonly requestBytes: number;
  /** The parts of `usedBytes` that have built up with the pod's age, and that belong to its unfinished requests. */
  readonly ageBytes: number;
  readonly queueBytes: number;
  readonly priority: number;
  readonly isCritical: boolean;
}

/**
 * Returns the pods in the kubelet's eviction order. Pods that use more than they request come first.
 * Within each group, pods are sorted by ascending priority, and then by how far their usage exceeds their
 * request, largest first. Ties keep their input order, and the QoS class plays no direct part. Critical pods
 * are left out, because they are never evicted.
 */
export function evictionOrder<User extends ResourceUser>(users: readonly User[]): User[] {
  return users
    .filter(({ isCritical }) => !isCritical)
    .sort(
      (a, b) =>
        Number(excessOf(b) > 0) - Number(excessOf(a) > 0) ||
        a.priority - b.priority ||
        excessOf(b) - excessOf(a),
    );
}

/**
 * Returns the workload whose pods exceed their requests by the most, with the amounts of its largest pod and the
 * excess of all. Returns undefined if no pod exceeds its request. On a tie, the first workload is chosen.
 */
export function largestHolder(
  users: readonly ResourceUser[],
): { readonly holder: ResourceHolder; readonly excessBytes: number } | undefined {
  const workloads = new Map<string, { readonly largest: ResourceUser; readonly excessBytes: number }>();
  for (const user of users.filter((one) => excessOf(one) > 0)) {
    const { largest = user, excessBytes = 0 } = workloads.get(user.of) ?? {};
    workloads.set(user.of, {
      largest: excessOf(user) > excessOf(largest) ? user : largest,
      excessBytes: excessBytes + excessOf(user),
    });
  }
  const [first] = [...workloads.values()].sort((a, b) => b.excessBytes - a.excessBytes);
  return first && { holder: holderOf(first.largest), excessBytes: first.excessBytes };
}

/** Describes a pod that uses more than `allowedBytes`, which is its request or its limit. */
export function holderOf(user: ResourceUser, allowedBytes = user.requestBytes): ResourceHolder {
  const { of, usedBytes, requestBytes, ageBytes, queueBytes } = user;
  const isGrowing = Math.max(ageBytes, queueBytes) > (usedBytes - allowedBytes) / 2;
  return {
    of,
    usedBytes: Math.round(usedBytes),
    requestBytes,
    ...(isGrowing && { growsWith: ageBytes > queueBytes ? "age" : "queue" }),
  };
}

function excessOf({ usedBytes, requestBytes }: ResourceUser): number {
  return usedBytes - requestBytes;
}
