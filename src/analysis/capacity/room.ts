/**
 * Too few nodes, seen without placing anything: what has to run asks for more than what is left of them has, wherever the
 * pods would go. Never wrong when it says so; that there is room enough says nothing.
 */
import type { Node } from "../../kube/api/objects.js";
import { compileNode } from "../../policies/framework/node.js";
import type { ResourceTable } from "../../policies/framework/resources.js";
import type { PlacedPod, PlacementCluster } from "../snapshot/cluster.js";
import type { Loss } from "./survivals.js";

export class Demand {
  readonly #resources: ResourceTable;
  /** By resource id, in the scheduler's units. */
  readonly #amounts: number[] = [];
  #pods = 0;

  /** `counts`: has the pod to run on a living node, whatever is lost? */
  constructor(cluster: PlacementCluster, counts: (pod: PlacedPod) => boolean) {
    this.#resources = cluster.cache.resources;
    for (const pod of cluster.pods) {
      if (!counts(pod)) continue;
      this.#pods++;
      for (const { resource, amount } of pod.info.shape.requests) {
        this.#amounts[resource] = (this.#amounts[resource] ?? 0) + amount;
      }
    }
  }

  /** Is any loss, or none, more than the nodes can take? */
  exceeds(nodes: readonly Node[], losses: readonly Loss[]): boolean {
    const compiled = nodes.map((node) => {
      const { name, labels } = node.metadata;
      return compileNode({ ...node, name, labels }, 0, this.#resources);
    });
    return [{ nodes: [] }, ...losses].some((loss) => {
      const lost = new Set(loss.nodes);
      const room: number[] = [];
      let podsMax = 0;
      for (const { info, allocatable, podsMax: ofNode } of compiled) {
        if (lost.has(info.name)) continue;
        podsMax += ofNode;
        for (const { resource, amount } of allocatable) room[resource] = (room[resource] ?? 0) + amount;
      }
      return this.#pods > podsMax || this.#amounts.some((amount, resource) => amount > (room[resource] ?? 0));
    });
  }
}
