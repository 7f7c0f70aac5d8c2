/** Numbers on a few nodes, 0 on all others: what tells a node apart from its group in one attempt. */
export class NodeMarks {
  /** By node id. */
  values = new Float64Array(0);
  #marked: number[] = [];

  /** All 0 again, with room for nodes below `nodeIdsEnd`. */
  clear(nodeIdsEnd: number): void {
    if (this.values.length < nodeIdsEnd) this.values = new Float64Array(2 * nodeIdsEnd);
    else for (const node of this.#marked) this.values[node] = 0;
    this.#marked = [];
  }

  add(node: number, amount: number): void {
    this.#marked.push(node);
    this.values[node] = (this.values[node] as number) + amount;
  }

  /** Sets bits. */
  flag(node: number, bits: number): void {
    this.#marked.push(node);
    this.values[node] = (this.values[node] as number) | bits;
  }
}
