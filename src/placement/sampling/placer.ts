/**
 * Places pods with the real scheduler, while no time passes. `check`, `plan` and `--each-failure` each compile one
 * cluster, and take every sample of a placement on a fork of it.
 */

import type { ClusterOptions, PlacedPod, PlacementCluster } from "../cluster.ts";
import type { Sorting } from "../orders.ts";
import { schedulePending } from "../schedule.ts";

/** The pods that have a node. `pod` is the name without the namespace. */
export type PodLayout = readonly { readonly pod: string; readonly workload: string; readonly node: string }[];

export class Placer {
  readonly cluster: PlacementCluster;
  /** The pods that a sample is about, by their keys. A replacement keeps the key of its pod. */
  readonly tracked: ReadonlyMap<string, { readonly workload: string }>;
  #pending: string[] = [];

  constructor(cluster: PlacementCluster, tracked: Placer["tracked"]) {
    this.cluster = cluster;
    this.tracked = tracked;
  }

  /** Returns an independent copy with another seed or scheduler. See {@link PlacementCluster.copy} for `attempts`. */
  fork(variation: Partial<ClusterOptions>, attempts?: number): Placer {
    return new Placer(this.cluster.copy(attempts, variation), this.tracked);
  }

  /** The keys of the pods that were queued and have no node. */
  get pending(): readonly string[] {
    return this.#pending;
  }

  /** Queues Pending pods of the cluster. Their order decides between those that the scheduler ranks alike. */
  enqueue(pods: readonly PlacedPod[]): void {
    for (const { key } of pods) this.#pending.push(key);
  }

  schedule(order: Sorting = (pods) => [...pods]): void {
    const { cluster } = this;
    const waiting = (keys: readonly string[]) =>
      [...new Set(keys)].flatMap((key) => cluster.find(key) ?? []).filter(({ node }) => node === undefined);
    const { evicted } = schedulePending(cluster, order(waiting(this.#pending)));
    const preempted = [...evicted.keys()].filter((key) => this.tracked.has(key));
    this.#pending = waiting([...this.#pending, ...preempted]).map(({ key }) => key);
  }

  /** Returns the tracked pods of the cluster, or of a changed copy of it, in order of creation. */
  layout({ pods } = this.cluster): PodLayout {
    return [...pods].flatMap(({ key, object: { metadata }, node }) => {
      const workload = this.tracked.get(key)?.workload;
      return workload === undefined || node === undefined ? [] : { pod: metadata.name, workload, node };
    });
  }
}
