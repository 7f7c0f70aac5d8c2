/**
 * The total requests of the pods that must run, for rejecting node counts without a placement. If the demand
 * exceeds the capacity, no placement can succeed. The converse does not hold.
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

  /** `mustRun` returns whether a pod needs a healthy node after any loss. */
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

  /** Whether the demand exceeds the capacity, either without a loss or after one of the losses. */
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
