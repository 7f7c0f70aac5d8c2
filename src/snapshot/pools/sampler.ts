/** Records where the replicas of the applications are in one placement, and after each of its drains. */
import type { KubernetesObject } from "../../kube/api/objects.js";
import { topControllers } from "../../kube/rules/snapshot/workloads.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import type { PlacementCluster } from "../cluster.js";
import { isDrained } from "../nodes.js";
import type { Layout } from "../sampling/placer.js";
import type { Sample } from "./gathering.js";
import type { ReplicaRule } from "./replica-rules.js";

export class Sampler {
  readonly #placed: PlacementCluster;
  /** The workload of each pod that a rule is about. A replacement keeps the key of its pod. */
  readonly #members = new Map<string, string>();
  readonly #drained = new Map<string, Layout>();

  constructor(placed: PlacementCluster, objects: readonly KubernetesObject[], rules: readonly ReplicaRule[]) {
    this.#placed = placed;
    const workloads = new Set(rules.flatMap((rule) => rule.workloads));
    const controllerAbove = topControllers(objects);
    for (const { key, object } of placed.pods) {
      const owner = controllerAbove(object);
      if (owner && workloads.has(subjectOf(owner))) this.#members.set(key, subjectOf(owner));
    }
  }

  /** Keeps the outcome of a drain that the caller has computed anyway. */
  record(nodes: readonly string[], drained: PlacementCluster): void {
    this.#drained.set(nodes.join(), this.#layoutOf(drained));
  }

  /** `drain` is called for the drains that are not recorded and can move a replica. */
  sample(drains: readonly string[][], drain: (nodes: readonly string[]) => PlacementCluster): Sample {
    const layout = this.#layoutOf(this.#placed);
    const after = (nodes: readonly string[]): Layout =>
      this.#drained.get(nodes.join()) ??
      (this.#mayMoveReplica(nodes) ? this.#layoutOf(drain(nodes)) : layout);
    return { layout, drained: drains.map(after) };
  }

  /** A drain schedules the evicted pods and the Pending ones. Each can be a replica, or preempt one. */
  #mayMoveReplica(nodes: readonly string[]): boolean {
    return [...this.#placed.pods].some(
      ({ key, object, info, node }) =>
        (node === undefined || (nodes.includes(node) && isDrained(object))) &&
        (this.#members.has(key) || this.#placed.cache.hasPodBelow(info.shape.priority)),
    );
  }

  #layoutOf({ pods }: PlacementCluster): Layout {
    return [...pods].flatMap(({ key, object, node }) => {
      const workload = this.#members.get(key);
      return workload === undefined || node === undefined
        ? []
        : { pod: object.metadata.name, workload, node };
    });
  }
}
