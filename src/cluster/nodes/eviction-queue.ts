/**
 * A zone's queue of nodes that wait for their NoExecute taint, and the token bucket that limits its rate
 * (RateLimitedTimedQueue in pkg/controller/nodelifecycle/scheduler).
 */
import { type Micros, SECOND } from "../../base/units/time.ts";

/** A token bucket with a burst of one. Its whole state is the time at which it is full again. */
export class EvictionBucket {
  #perSecond: number;
  /** The time from which the token is available. */
  #fullAtUs: Micros = 0;

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  get perSecond(): number {
    return this.#perSecond;
  }

  /** The time from which a token can be taken, or Infinity at rate 0. */
  get readyUs(): Micros {
    return this.#perSecond > 0 ? this.#fullAtUs : Number.POSITIVE_INFINITY;
  }

  /** Takes the token if it is available. */
  tryAccept(now: Micros): boolean {
    if (now < this.readyUs) return false;
    this.#fullAtUs = now + Math.ceil(SECOND / this.#perSecond);
    return true;
  }

  /**
   * Changes the rate by replacing the token bucket (SwapLimiter). The new bucket starts empty if the old one
   * had no token available, and full otherwise.
   */
  swap(perSecond: number, now: Micros): void {
    if (perSecond === this.#perSecond) return;
    const drained = now < this.readyUs;
    this.#perSecond = perSecond;
    this.#fullAtUs = drained && perSecond > 0 ? now + Math.ceil(SECOND / perSecond) : now;
  }
}

/**
 * A FIFO queue of nodes. A node that has been added cannot be added again until `remove` is called for it.
 */
export class EvictionQueue {
  readonly bucket: EvictionBucket;
  readonly #waiting = new Set<number>();
  /**
   * All nodes that were added and not removed. A processed node stays in this set, so that it is not queued
   * again.
   */
  readonly #known = new Set<number>();

  constructor(perSecond: number) {
    this.bucket = new EvictionBucket(perSecond);
  }

  get size(): number {
    return this.#waiting.size;
  }

  head(): number | undefined {
    for (const node of this.#waiting) return node;
    return undefined;
  }

  /** Whether the node was added and not removed, even if it has been processed. */
  has(node: number): boolean {
    return this.#known.has(node);
  }

  /** Returns false if the node was already added. */
  add(node: number): boolean {
    if (this.#known.has(node)) return false;
    this.#known.add(node);
    this.#waiting.add(node);
    return true;
  }

  /** Removes the node, so that it can be added again. */
  remove(node: number): void {
    this.#known.delete(node);
    this.#waiting.delete(node);
  }

  /** Adds the node behind all others, even if it is waiting or has been processed. */
  moveToEnd(node: number): void {
    this.remove(node);
    this.add(node);
  }

  /** Marks the node as processed. */
  done(node: number): void {
    this.#waiting.delete(node);
  }

  /** Moves the node to the end of the queue after a failed attempt. */
  requeue(node: number): void {
    if (this.#waiting.delete(node)) this.#waiting.add(node);
  }
}
