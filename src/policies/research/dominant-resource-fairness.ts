import { present } from "../../base/assert.js";
import type { SchedulerCache } from "../framework/cache.js";
import { followPods } from "../framework/follow-pods.js";
import type { PluginFactory, PodInfo, QueuedPod } from "../framework/types.js";
import { comparePriority } from "../kubernetes/priority-sort.js";

/**
 * Dominant-resource fairness (Ghodsi et al., NSDI 2011): next is a pod of the namespace whose largest share of any resource of
 * the cluster is the smallest. Pods of higher priority go first all the same.
 */
export const dominantResourceFairness: PluginFactory = {
  name: "DominantResourceFairness",
  description: "Takes next a pod of the namespace that has least of what it has most of.",
  origin: "research",
  ordersQueue: true,
  create: (_, { cache }) => {
    const shares = new Shares(present(cache, "who orders a queue sees the cluster"));
    return {
      name: "DominantResourceFairness",
      dependsOn: "cluster",
      queueSort: (a: QueuedPod, b: QueuedPod) =>
        b.pod.shape.priority - a.pod.shape.priority ||
        shares.of(a.pod.shape.namespace) - shares.of(b.pod.shape.namespace) ||
        comparePriority(a, b),
      queueSortMoves: true,
    };
  },
};

/** What namespaces have of a cluster's resources. */
class Shares {
  /** By resource id. */
  readonly #total: number[] = [];
  readonly #used = new Map<string, number[]>();

  constructor(cache: SchedulerCache) {
    followPods(cache, {
      node: (node, by) => {
        for (let resource = 0; resource < cache.resources.count; resource++)
          add(this.#total, resource, by * cache.allocatable(node, resource));
      },
      pod: (pod, by) => this.#count(pod, by),
    });
  }

  /** The dominant share, 0 to 1. */
  of(namespace: string): number {
    let dominant = 0;
    for (const [resource, used] of (this.#used.get(namespace) ?? []).entries()) {
      const total = this.#total[resource] ?? 0;
      if (total > 0) dominant = Math.max(dominant, used / total);
    }
    return dominant;
  }

  #count({ shape }: PodInfo, by: 1 | -1): void {
    let used = this.#used.get(shape.namespace);
    if (used === undefined) {
      used = [];
      this.#used.set(shape.namespace, used);
    }
    for (const { resource, amount } of shape.requests) add(used, resource, by * amount);
  }
}

function add(amounts: number[], resource: number, amount: number): void {
  while (amounts.length <= resource) amounts.push(0);
  amounts[resource] = (amounts[resource] ?? 0) + amount;
}
