import { assert } from "../../base/assert.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import { labelOf } from "../../kube/api/selectors.ts";
import { LABEL_REGION, LABEL_ZONE } from "../../topology/topology.ts";

/**
 * The scheduler's node tree (pkg/scheduler/backend/cache/node_tree.go). Zones are kept in order of first
 * appearance, and the nodes of a zone in order of addition. The node order takes one node from each zone in
 * turn, and skips zones that have none left.
 */
export class NodeTree {
  /** A zone that loses its last node is removed. If it returns, it comes last. */
  readonly #zones = new Map<string, number[]>();
  #size = 0;

  add(node: number, zone: string): void {
    this.#zones.getOrInsert(zone, []).push(node);
    this.#size++;
  }

  remove(node: number, zone: string): void {
    const nodes = this.#zones.get(zone);
    const at = nodes?.indexOf(node) ?? -1;
    assert(nodes !== undefined && at >= 0, `node ${node} is in zone ${zone}`);
    nodes.splice(at, 1);
    if (nodes.length === 0) this.#zones.delete(zone);
    this.#size--;
  }

  /** Returns the node order as a new array. */
  list(): Int32Array {
    const order = new Int32Array(this.#size);
    const zones = [...this.#zones.values()];
    let filled = 0;
    for (let round = 0; filled < order.length; round++) {
      for (const nodes of zones) {
        const node = nodes[round];
        if (node !== undefined) order[filled++] = node;
      }
    }
    return order;
  }
}

/** Combines region and zone into one key. A missing label counts as an empty string. */
export function zoneKeyOf(labels: Labels): string {
  return `${labelOf(labels, LABEL_REGION) ?? ""}\u0000${labelOf(labels, LABEL_ZONE) ?? ""}`;
}
