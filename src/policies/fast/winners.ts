/**
 * Collects the nodes with the highest total score so far during a search. This file also defines the
 * interfaces that tell the search which range of nodes to consider and which nodes lose points because of
 * their pods, and the interface through which tie-breaking reads the result.
 */
import { withLength } from "../../base/units/columns.js";
import type { SchedulerCache } from "../framework/cache.js";
import { kthSmallest } from "./kth-smallest.js";
import { Entry } from "./layout.js";

export interface NodeSet {
  has(node: number): boolean;
}

/** A contiguous range of the node order, wrapping at the end. */
export interface PositionRange {
  readonly start: number;
  readonly length: number;
  /** Returns true if the node is in the range. The node must be in the scheduler cache. */
  includes(node: number): boolean;
  hasPosition(position: number): boolean;
}

/**
 * A list of nodes, with the group of equivalent nodes that each belongs to. Only the first `count` entries of
 * the arrays are valid.
 */
export interface Candidates {
  readonly count: number;
  readonly nodes: Int32Array;
  readonly groups: Int32Array;
}

/**
 * The points that individual nodes lose in one scheduling attempt. Plugins compute one score for a whole
 * group of equivalent nodes. A node may score lower than that because of the pods on it, for example through
 * spreading over hostnames.
 */
export interface Penalty {
  /** Lists of the nodes that may lose points because of the pods on them. No other node loses any. */
  readonly lists: readonly (readonly number[])[];
  /** The total length of the lists. */
  readonly listed: number;
  /**
   * Returns how many points the node loses against the score of its group of equivalent nodes. The result is
   * never negative.
   */
  of(node: number): number;
  /**
   * Sets `marks[i]` to 1 if the i-th candidate node scores lower than its group of equivalent nodes. The
   * candidates must be feasible. This method must not be called while a k-d tree of node usage is being
   * searched.
   */
  mark(candidates: Candidates, marks: Uint8Array): void;
  /**
   * True if the score computed for a group of equivalent nodes may be too high. Any node may then score lower
   * than its group, and only {@link mark} can tell which ones do.
   */
  readonly isRough: boolean;
}

/** The nodes that share the best total score. The tie-break chooses among them. */
export interface TiedNodes {
  readonly count: number;
  /**
   * Returns the `k`-th tied node (from 0) in node order, counting from position `start` and wrapping at the
   * end. It may be called only once.
   */
  nth(k: number, start: number): number;
  /** Returns all tied nodes, in any order. */
  all(): Int32Array;
}

const UNKNOWN = -1;
/** A value above every possible CPU and memory score. */
const UNREACHABLE_SCORE = 2 ** 29;

/** The nodes with the best total score so far in one search. */
export class Winners {
  best = Number.NEGATIVE_INFINITY;
  count = 0;
  /** The first `count` entries are the nodes with the best score so far, in any order. */
  nodes = new Int32Array(64);
  /** For each entry of `nodes`, its position in the scheduler's node order, or {@link UNKNOWN}. */
  positions = new Int32Array(64);
  /**
   * For each entry of `nodes`, its group of equivalent nodes. An entry is valid only after {@link setGroup}
   * has recorded it.
   */
  groups = new Int32Array(64);
  /** A reused buffer that is all 0 between calls. */
  #marks = new Uint8Array(0);
  /** Nodes that the search must skip, because they are scored elsewhere. */
  #excluded: NodeSet | undefined;
  #penalty: Penalty | undefined;
  /**
   * The range of nodes evaluated under `percentageOfNodesToScore`, if the attempt has one. Cluster nodes that
   * a k-d tree search finds outside this range are ignored.
   */
  #within: PositionRange | undefined;
  /**
   * True if `#excluded`, `#penalty` and `#within` are all undefined, so that offered nodes need no checks.
   */
  #isUnrestricted = true;

  begin(excluded: NodeSet | undefined, penalty: Penalty | undefined, within?: PositionRange): void {
    this.best = Number.NEGATIVE_INFINITY;
    this.count = 0;
    this.#excluded = excluded;
    this.#penalty = penalty;
    this.#within = within;
    this.#isUnrestricted = (excluded ?? penalty ?? within) === undefined;
  }

  /** Returns the nodes with the best score, valid until the next search. */
  all(): Int32Array {
    return this.nodes.subarray(0, this.count);
  }

  /**
   * Adds the node to the best nodes if it is not excluded and its score is at least the best so far. `total`
   * is the node's score before the points that it loses because of its pods (`#penalty`) are subtracted.
   */
  offer(node: number, total: number, position = UNKNOWN): void {
    if (total < this.best || this.#excluded?.has(node) === true) return;
    this.add(node, this.#penalty === undefined ? total : total - this.#penalty.of(node), position);
  }

  /**
   * Returns the CPU and memory score that a node needs in order to tie with the best total so far.
   * `baseScore` is the sum of the node's other scores.
   */
  minScoreFor(baseScore: number): number {
    const lead = this.best - baseScore;
    if (lead > UNREACHABLE_SCORE) return UNREACHABLE_SCORE;
    return lead > 0 ? lead | 0 : 0;
  }

  /**
   * Compares the nodes that `FixedPointScorer.scoreEach` wrote to `scored` with the winners so far, and keeps
   * the best. A node's total score is `baseScore` plus its score in `scored`.
   */
  offerEach(entries: Int32Array, scored: Int32Array, end: number, baseScore: number): void {
    let minScore = this.minScoreFor(baseScore);
    if (!this.#isUnrestricted) {
      for (let i = 0; i < end; i += 2) {
        const score = scored[i + 1] as number;
        if (score >= minScore) this.#offerEntry(entries, scored[i] as number, baseScore + score);
      }
      return;
    }
    this.#reserve(end);
    const { nodes, positions } = this;
    for (let i = 0; i < end; i += 2) {
      const at = scored[i] as number;
      const score = scored[i + 1] as number;
      if (score < minScore) continue;
      if (baseScore + score > this.best) {
        minScore = score;
        this.best = baseScore + score;
        this.count = 0;
      }
      nodes[this.count] = entries[at + Entry.Node] as number;
      positions[this.count++] = entries[at + Entry.Position] as number;
    }
  }

  /**
   * Like {@link offer}, for `count` consecutive cluster nodes in a leaf of the k-d tree that all have the
   * score `total`. That score must not be below the best one so far.
   */
  offerAll(entries: Int32Array, from: number, count: number, total: number): void {
    const end = from + count * Entry.Size;
    if (!this.#isUnrestricted) {
      for (let at = from; at < end; at += Entry.Size) this.#offerEntry(entries, at, total);
      return;
    }
    this.#reserve(count);
    const { nodes, positions } = this;
    let found = total > this.best ? 0 : this.count;
    for (let at = from | 0; at < end; at += Entry.Size) {
      nodes[found] = entries[at + Entry.Node] as number;
      positions[found++] = entries[at + Entry.Position] as number;
    }
    this.count = found;
    this.best = total;
  }

  /** Records that the entries of `nodes` from index `from` on belong to this group of equivalent nodes. */
  setGroup(group: number, from: number): void {
    for (let i = from; i < this.count; i++) this.groups[i] = group;
  }

  /**
   * Removes those of the best nodes that `marker.mark` flags, such as nodes that lose points because of the
   * pods on them. Returns false if no node is left.
   */
  drop(marker: Pick<Penalty, "mark">): boolean {
    const { nodes, positions } = this;
    if (this.#marks.length < this.count) this.#marks = new Uint8Array(nodes.length);
    const marks = this.#marks;
    marker.mark(this, marks);
    let kept = 0;
    for (let i = 0; i < this.count; i++) {
      positions[kept] = positions[i] as number;
      nodes[kept] = nodes[i] as number;
      this.groups[kept] = this.groups[i] as number;
      kept += 1 - (marks[i] as number);
      marks[i] = 0;
    }
    this.count = kept;
    return kept > 0;
  }

  add(node: number, total: number, position = UNKNOWN): void {
    if (total < this.best) return;
    if (total > this.best) {
      this.best = total;
      this.count = 0;
    }
    this.#reserve(1);
    this.positions[this.count] = position;
    this.nodes[this.count++] = node;
  }

  #offerEntry(entries: Int32Array, at: number, total: number): void {
    const position = entries[at + Entry.Position] as number;
    if (this.#within?.hasPosition(position) !== false)
      this.offer(entries[at + Entry.Node] as number, total, position);
  }

  #reserve(more: number): void {
    if (this.count + more <= this.nodes.length) return;
    this.nodes = withLength(this.nodes, 2 * (this.count + more));
    this.groups = withLength(this.groups, this.nodes.length);
    this.positions = withLength(this.positions, this.nodes.length);
  }
}

/** Presents the winners of a search as {@link TiedNodes}, for the tie-break. */
export class ListedTies implements TiedNodes {
  readonly #cache: SchedulerCache;
  readonly #winners: Winners;

  constructor(cache: SchedulerCache, winners: Winners) {
    this.#cache = cache;
    this.#winners = winners;
  }

  get count(): number {
    return this.#winners.count;
  }

  nth(k: number, start: number): number {
    const { nodes, positions, count } = this.#winners;
    if (count === 1) return nodes[0] as number;
    const { nodeOrder } = this.#cache;
    const total = nodeOrder.length;
    for (let i = 0; i < count; i++) {
      const stored = positions[i] as number;
      const distance = (stored === UNKNOWN ? this.#cache.nodePosition(nodes[i] as number) : stored) - start;
      // Wraps around the end of the order: adds `total` if the distance is negative, without a branch.
      positions[i] = distance + (total & (distance >> 31));
    }
    return nodeOrder[(kthSmallest(positions, count, k, total) + start) % total] as number;
  }

  all(): Int32Array {
    return this.#winners.all();
  }
}
