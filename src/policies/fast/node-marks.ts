/**
 * A number per node that is 0 for all but a few nodes, so that it is cheap to clear. It records which nodes
 * the constraints over hostnames affect in one scheduling attempt.
 */
export class NodeMarks {
  /** Indexed by node id. */
  values = new Float64Array(0);
  #marked: number[] = [];

  /** Resets all values to 0 and makes the array long enough for ids below `nodeIdsEnd`. */
  clear(nodeIdsEnd: number): void {
    if (this.values.length < nodeIdsEnd) this.values = new Float64Array(2 * nodeIdsEnd);
    else for (const node of this.#marked) this.values[node] = 0;
    this.#marked = [];
  }

  add(node: number, amount: number): void {
    this.#marked.push(node);
    this.values[node] = (this.values[node] as number) + amount;
  }

  /** Sets the given bits in the node's value. */
  flag(node: number, bits: number): void {
    this.#marked.push(node);
    this.values[node] = (this.values[node] as number) | bits;
  }
}
