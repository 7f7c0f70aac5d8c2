import { NodeTable, Slot } from "./node-table.js";

const enum Listing {
  /** The place of a node that is not in the list. */
  Nowhere = 2 ** 29,
  /** A list of fewer costs next to nothing. */
  ShortFromNodes = 64,
  /** To keep the list through a change costs about as much as to pass so many slots when it is made anew. */
  SlotsAChange = 8,
  /** With more slots a node the table is too empty to be looked through. */
  MostSlotsANode = 16,
}

/** Hears of a node after it got its first one, and after it lost its last. */
export interface NodeWatcher {
  listed(node: number): void;
  unlisted(node: number): void;
}

const NOBODY: readonly NodeWatcher[] = [];

/**
 * How many of something are on which nodes, for as few nodes as there are. The table has each node's place in a list, in which nodes with
 * more come first. Where they are many and nobody reads the list, those that have one are left out of it until somebody does.
 */
export class NodeCounts extends NodeTable {
  /** On the node that has most. Read only. */
  most = 0;
  #withSeveral = 0;
  #isListWhole = true;
  /** Nodes that came or went since the list was read. */
  #unread = 0;
  #watchers = NOBODY;
  readonly #nodes: number[] = [];
  /** Beside those that have several. It never gets shorter: the rest is ones. */
  readonly #counts: number[] = [];
  /** By number from 2 on: how many nodes have as many or more; missing at the end: none. */
  readonly #withMost: number[] = [0, 0, 0];
  /** By number, where somebody has asked. */
  #above: Map<number, NodeCounts> | undefined;

  /** All of them, those with more first. Valid until the next change. */
  get nodes(): readonly number[] {
    this.#unread = 0;
    if (!this.#isListWhole) this.#listAll();
    return this.#nodes;
  }

  /** On the node at this place of {@link nodes}, or whose turn this is. */
  countAt(place: number): number {
    return place >= this.#withSeveral ? 1 : (this.#counts[place] as number);
  }

  /** For who may not need all {@link nodes}: each has one of so many turns, those with more first. Valid until a change, or until the list is read. */
  get turns(): number {
    if (this.#isListWhole) return this.size;
    return this.size * Listing.MostSlotsANode < this.slots
      ? this.nodes.length
      : this.#withSeveral + this.slots;
  }

  /** Whose turn it is; -1: nobody's. */
  nodeAt(turn: number): number {
    if (this.#isListWhole || turn < this.#withSeveral) return this.#nodes[turn] as number;
    const slot = turn - this.#withSeveral;
    return this.valueIn(slot) === Listing.Nowhere ? this.nodeIn(slot) : -1;
  }

  /** The nodes that have more than so many, kept from now on; its counts mean nothing. */
  above(most: number): NodeCounts {
    if (most === 0) return this;
    this.#above ??= new Map();
    let above = this.#above.get(most);
    if (above === undefined) {
      above = new NodeCounts(this.slabs);
      for (const node of this.#nodes.slice(0, this.#withMost[most + 1] ?? 0)) above.add(node, 1);
      this.#above.set(most, above);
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
    if (before === 0) this.#enter(node, slot);
    else if (before + delta === 0) this.#leave(node, slot);
    else this.#recount(node, slot, before, delta);
    if (
      this.#isListWhole &&
      this.size >= Listing.ShortFromNodes &&
      this.#unread * Listing.SlotsAChange > this.slots
    )
      this.#shorten();
  }

  #countIn(slot: number): number {
    return this.nodeIn(slot) === Slot.Empty ? 0 : this.countAt(this.valueIn(slot));
  }

  #enter(node: number, slot: number): void {
    if (this.#isListWhole) this.#unread++;
    this.insert(slot, node, this.#isListWhole ? this.#nodes.push(node) - 1 : Listing.Nowhere);
    if (this.most === 0) this.most = 1;
    for (const watcher of this.#watchers) watcher.listed(node);
  }

  #leave(node: number, slot: number): void {
    if (this.#isListWhole) {
      this.#unread++;
      this.#moveTo(this.size - 1, slot);
      this.#nodes.pop();
    }
    this.delete(slot);
    if (this.size === 0) this.most = 0;
    for (const watcher of this.#watchers) watcher.unlisted(node);
  }

  /** The node becomes first or last of those that have as many: there it may have one more or less. */
  #recount(node: number, slot: number, before: number, delta: 1 | -1): void {
    if (this.valueIn(slot) === Listing.Nowhere) this.#list(slot);
    const higher = Math.max(before, before + delta);
    const withMost = this.#withMost;
    if (higher === withMost.length) withMost.push(0);
    const border = withMost[higher] as number;
    const place = Math.min(border, border + delta);
    this.#moveTo(place, slot);
    this.#counts[place] = before + delta;
    withMost[higher] = border + delta;
    this.most = this.#counts[0] as number;
    this.#withSeveral = withMost[2] as number;
    if (!this.#isListWhole) this.#shorten();
    this.#above?.get(higher - 1)?.add(node, delta);
  }

  /** The slot's node changes places with another one that has as many. */
  #moveTo(place: number, slot: number): void {
    const from = this.valueIn(slot);
    if (from === place) return;
    const other = this.#nodes[place] as number;
    this.#nodes[from] = other;
    this.#nodes[place] = this.nodeIn(slot);
    this.setValue(this.slotOf(other), from);
    this.setValue(slot, place);
  }

  #list(slot: number): void {
    this.setValue(slot, this.#nodes.push(this.nodeIn(slot)) - 1);
  }

  #listAll(): void {
    this.#isListWhole = true;
    for (let slot = 0; slot < this.slots; slot++)
      if (this.valueIn(slot) === Listing.Nowhere) this.#list(slot);
  }

  /** To the nodes that have several. */
  #shorten(): void {
    this.#isListWhole = false;
    while (this.#nodes.length > this.#withSeveral)
      this.setValue(this.slotOf(this.#nodes.pop() as number), Listing.Nowhere);
  }
}
