/**
 * A count per node, for example of the pods with certain labels. It uses memory only for nodes with a count
 * above 0. Plugins need to look up one node, to find the highest count, and sometimes to iterate over all
 * nodes in descending order of count.
 *
 * A hash table maps each node to its index in a list that is sorted by descending count. Counts change by 1,
 * so one swap keeps the list sorted. If there are many nodes and the list is not being read, the nodes with
 * count 1 are left out of the list until it is read again.
 */
import { NodeTable, Slot } from "./node-table.js";

const enum Listing {
  /** The list index that is stored for a node with count 1 while it is left out of the sorted list. */
  Unlisted = 2 ** 29,
  /** A list with fewer nodes than this is cheap to maintain and is always kept complete. */
  MinNodesToShorten = 64,
  /**
   * Updating the sorted list for one change costs about as much as scanning this many hash table slots when
   * rebuilding the list.
   */
  SlotsPerChange = 8,
  /**
   * With more slots per node than this, the hash table is too sparse to iterate over, so an iteration uses
   * the sorted list instead.
   */
  MaxSlotsPerNode = 16,
}

/**
 * An observer of a `NodeCounts`. `listed` is called after a node's count rose from 0, and `unlisted` after it
 * fell to 0.
 */
export interface NodeWatcher {
  listed(node: number): void;
  unlisted(node: number): void;
}

const NO_WATCHERS: readonly NodeWatcher[] = [];

export class NodeCounts extends NodeTable {
  /** The highest count of any node. Callers must not change it. */
  most = 0;
  #countAboveOne = 0;
  #isListComplete = true;
  /** The number of nodes added or removed since the list was last read. */
  #changesSinceRead = 0;
  #watchers = NO_WATCHERS;
  readonly #nodes: number[] = [];
  /**
   * `#counts[i]` is the count of `#nodes[i]`, for the nodes whose count is above 1. The array never shrinks,
   * and its remaining entries are 1.
   */
  readonly #counts: number[] = [];
  /**
   * At index n, for n of 2 or more: the number of nodes whose count is at least n. Missing entries at the end
   * mean 0.
   */
  readonly #withAtLeast: number[] = [0, 0, 0];
  /** The results of {@link above}, by threshold. */
  #above: Map<number, NodeCounts> | undefined;

  /** The nodes with a count above 0, in descending order of count. Valid until the next change. */
  get nodes(): readonly number[] {
    this.#changesSinceRead = 0;
    if (!this.#isListComplete) this.#listAll();
    return this.#nodes;
  }

  /**
   * Returns the count of the node at this index of {@link nodes}, or at this step of an iteration (see {@link
   * turns}).
   */
  countAt(index: number): number {
    return index >= this.#countAboveOne ? 1 : (this.#counts[index] as number);
  }

  /**
   * The number of steps needed to visit all nodes with {@link nodeAt}, in descending order of count. Unlike
   * {@link nodes}, such an iteration usually does not rebuild the sorted list, which suits callers that may
   * stop early. Valid until the next change or the next read of {@link nodes}.
   */
  get turns(): number {
    if (this.#isListComplete) return this.size;
    return this.size * Listing.MaxSlotsPerNode < this.slots
      ? this.nodes.length
      : this.#countAboveOne + this.slots;
  }

  /**
   * Returns the node at this step of an iteration (see {@link turns}), or -1 if the caller should skip the
   * step.
   */
  nodeAt(step: number): number {
    if (this.#isListComplete || step < this.#countAboveOne) return this.#nodes[step] as number;
    const slot = step - this.#countAboveOne;
    return this.valueIn(slot) === Listing.Unlisted ? this.nodeIn(slot) : -1;
  }

  /**
   * Returns the nodes whose count exceeds `threshold`, as a set that is kept up to date from now on. Use the
   * result only for membership, not for its counts.
   */
  above(threshold: number): NodeCounts {
    if (threshold === 0) return this;
    this.#above ??= new Map();
    let above = this.#above.get(threshold);
    if (above === undefined) {
      above = new NodeCounts(this.slabs);
      for (const node of this.#nodes.slice(0, this.#withAtLeast[threshold + 1] ?? 0)) above.add(node, 1);
      this.#above.set(threshold, above);
    }
    return above;
  }

  watch(watcher: NodeWatcher): void {
    this.#watchers = [...this.#watchers, watcher];
  }

  unwatch(watcher: NodeWatcher): void {
    this.#watchers = this.#watchers.filter((other) => other !== watcher);
  }

  of(node: number): number {
    return this.#countIn(this.slotOf(node));
  }

  add(node: number, delta: 1 | -1): void {
    const slot = this.slotOf(node);
    const before = this.#countIn(slot);
    if (before === 0) this.#insertNode(node, slot);
    else if (before + delta === 0) this.#deleteNode(node, slot);
    else this.#recount(node, slot, before, delta);
    if (
      this.#isListComplete &&
      this.size >= Listing.MinNodesToShorten &&
      this.#changesSinceRead * Listing.SlotsPerChange > this.slots
    )
      this.#shorten();
  }

  #countIn(slot: number): number {
    return this.nodeIn(slot) === Slot.Empty ? 0 : this.countAt(this.valueIn(slot));
  }

  #insertNode(node: number, slot: number): void {
    if (this.#isListComplete) this.#changesSinceRead++;
    this.insert(slot, node, this.#isListComplete ? this.#nodes.push(node) - 1 : Listing.Unlisted);
    if (this.most === 0) this.most = 1;
    for (const watcher of this.#watchers) watcher.listed(node);
  }

  #deleteNode(node: number, slot: number): void {
    if (this.#isListComplete) {
      this.#changesSinceRead++;
      this.#moveTo(this.size - 1, slot);
      this.#nodes.pop();
    }
    this.delete(slot);
    if (this.size === 0) this.most = 0;
    for (const watcher of this.#watchers) watcher.unlisted(node);
  }

  /**
   * Changes the count of a node by 1, where the count is positive before and after. To keep the list sorted,
   * the node is first swapped to the start (increase) or the end (decrease) of the nodes that have its old
   * count.
   */
  #recount(node: number, slot: number, before: number, delta: 1 | -1): void {
    if (this.valueIn(slot) === Listing.Unlisted) this.#list(slot);
    const higher = Math.max(before, before + delta);
    const withAtLeast = this.#withAtLeast;
    if (higher === withAtLeast.length) withAtLeast.push(0);
    const border = withAtLeast[higher] as number;
    const index = Math.min(border, border + delta);
    this.#moveTo(index, slot);
    this.#counts[index] = before + delta;
    withAtLeast[higher] = border + delta;
    this.most = this.#counts[0] as number;
    this.#countAboveOne = withAtLeast[2] as number;
    if (!this.#isListComplete) this.#shorten();
    this.#above?.get(higher - 1)?.add(node, delta);
  }

  /**
   * Swaps two nodes in the sorted list: the node in hash table slot `slot` and the node at list index
   * `index`. They must have the same count.
   */
  #moveTo(index: number, slot: number): void {
    const from = this.valueIn(slot);
    if (from === index) return;
    const other = this.#nodes[index] as number;
    this.#nodes[from] = other;
    this.#nodes[index] = this.nodeIn(slot);
    this.setValue(this.slotOf(other), from);
    this.setValue(slot, index);
  }

  #list(slot: number): void {
    this.setValue(slot, this.#nodes.push(this.nodeIn(slot)) - 1);
  }

  #listAll(): void {
    this.#isListComplete = true;
    for (let slot = 0; slot < this.slots; slot++)
      if (this.valueIn(slot) === Listing.Unlisted) this.#list(slot);
  }

  /**
   * Removes the nodes with count 1 from the sorted list, which makes later changes cheaper. They stay in the
   * hash table.
   */
  #shorten(): void {
    this.#isListComplete = false;
    while (this.#nodes.length > this.#countAboveOne)
      this.setValue(this.slotOf(this.#nodes.pop() as number), Listing.Unlisted);
  }
}
