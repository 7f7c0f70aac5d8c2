/**
 * The total resource requests of the pods that must run. It is used to reject node counts that are too small
 * without scheduling any pod: if the requests exceed the nodes' total capacity, the pods cannot all fit.
 * Enough total capacity, however, does not guarantee that they fit.
 */
import type { Node } from "../../kube/api/objects.js";
import { compileNode } from "../../policies/framework/node.js";
import type { ResourceTable } from "../../policies/framework/resources.js";
import type { PlacedPod, PlacementCluster } from "../snapshot/cluster.js";
import type { Loss } from "./survivals.js";

export class Demand {
  readonly #resources: ResourceTable;
  /** The total requests by resource id, in the scheduler's units. */
  readonly #amounts: number[] = [];
  #pods = 0;

  /**
   * `mustRun` returns whether a pod must be running on a healthy node after a failure. Only those pods are
   * counted.
   */
  constructor(cluster: PlacementCluster, mustRun: (pod: PlacedPod) => boolean) {
    this.#resources = cluster.cache.resources;
    for (const pod of cluster.pods) {
      if (!mustRun(pod)) continue;
      this.#pods++;
      for (const { resource, amount } of pod.info.shape.requests) {
        this.#amounts[resource] = (this.#amounts[resource] ?? 0) + amount;
      }
    }
  }

  /**
   * Whether the pods need more than the nodes' total capacity, either with all nodes up or after one of the
   * failures in `losses`.
   */
  exceeds(nodes: readonly Node[], losses: readonly Loss[]): boolean {
    const compiled = nodes.map((node) => {
      const { name, labels } = node.metadata;
      return compileNode({ ...node, name, labels }, 0, this.#resources);
    });
    return [{ nodes: [] }, ...losses].some((loss) => {
      const lost = new Set(loss.nodes);
      const capacity: number[] = [];
      let podsMax = 0;
      for (const { info, allocatable, podsMax: ofNode } of compiled) {
        if (lost.has(info.name)) continue;
        podsMax += ofNode;
        for (const { resource, amount } of allocatable)
          capacity[resource] = (capacity[resource] ?? 0) + amount;
      }
      return (
        this.#pods > podsMax || this.#amounts.some((amount, resource) => amount > (capacity[resource] ?? 0))
      );
    });
  }
}
