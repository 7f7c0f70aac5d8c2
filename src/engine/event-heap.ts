/**
 * A min-heap of events in typed arrays, totally ordered by (time, sequence).
 *
 * Each parent has four children. This halves the depth of a binary heap, and the four keys share a cache
 * line. Only the keys move; kind, subject and detail stay in their slot. See bench/engine.ts for
 * measurements.
 */
import { assert } from "../base/assert.ts";
import { withLength } from "../base/units/columns.ts";
import type { Micros } from "../base/units/time.ts";

const INITIAL_CAPACITY = 1024;

/**
 * An event removed from the list. The object is reused, so copy any value that is needed after the next
 * `pop`.
 */
export interface PoppedEvent {
  time: Micros;
  kind: number;
  subject: number;
  detail: number;
}

/** Returns true for events that a search should skip. */
export type IgnoredEvents = (kind: number, subject: number, detail: number) => boolean;

export class EventHeap {
  // The keys, indexed by heap position.
  #time = new Float64Array(INITIAL_CAPACITY);
  #sequence = new Float64Array(INITIAL_CAPACITY);
  /**
   * The payload slot of the event at each heap position. Invariant: this is a permutation of all slots, and
   * the free slots are at positions `#size` and above.
   */
  #slot = ascending(INITIAL_CAPACITY);
  // The event payloads, indexed by slot.
  #kind = new Uint16Array(INITIAL_CAPACITY);
  #subject = new Float64Array(INITIAL_CAPACITY);
  #detail = new Float64Array(INITIAL_CAPACITY);
  #size = 0;
  #nextSequence = 0;
  #firstSequence = 0;

  get size(): number {
    return this.#size;
  }

  /** Time of the next event, or Infinity if the heap is empty. */
  get nextTime(): Micros {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : (this.#time[0] as number);
  }

  /**
   * Returns the time of the earliest event that is not `ignored`, or Infinity if there is none. The search
   * visits only ignored events and their children, so it is cheap when few events are ignored.
   */
  nextTimeExcept(ignored: IgnoredEvents): Micros {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : this.#earliest(0, Number.POSITIVE_INFINITY, ignored);
  }

  /** Adds an event. Events with equal times are popped in insertion order. */
  push(time: Micros, kind: number, subject: number, detail: number): void {
    this.#insert(time, this.#nextSequence++, kind, subject, detail);
  }

  /** Adds an event that is popped before all other events with the same time. */
  pushFirst(time: Micros, kind: number, subject: number, detail: number): void {
    this.#insert(time, --this.#firstSequence, kind, subject, detail);
  }

  #insert(time: Micros, sequence: number, kind: number, subject: number, detail: number): void {
    if (this.#size === this.#time.length) this.#grow();
    const times = this.#time;
    const sequences = this.#sequence;
    const slots = this.#slot;
    let hole = this.#size++;
    const slot = slots[hole] as number;
    this.#kind[slot] = kind;
    this.#subject[slot] = subject;
    this.#detail[slot] = detail;
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      const parentTime = times[parent] as number;
      // Equal times need no comparison of sequence numbers. A new one is the highest so far (`push`) or, if
      // it is negative, the lowest (`pushFirst`).
      if (parentTime < time || (parentTime === time && sequence >= 0)) break;
      times[hole] = parentTime;
      sequences[hole] = sequences[parent] as number;
      slots[hole] = slots[parent] as number;
      hole = parent;
    }
    times[hole] = time;
    sequences[hole] = sequence;
    slots[hole] = slot;
  }

  /** Removes the earliest event and writes it to `out`. The heap must not be empty. */
  pop(out: PoppedEvent): void {
    assert(this.#size > 0, "pop from an empty event list");
    const slot = this.#slot[0] as number;
    out.time = this.#time[0] as number;
    out.kind = this.#kind[slot] as number;
    out.subject = this.#subject[slot] as number;
    out.detail = this.#detail[slot] as number;
    const last = --this.#size;
    if (last > 0) this.#siftDown(last);
    this.#slot[last] = slot;
  }

  /** Takes the key at `from` (just past the end of the heap) and sifts it down from the root. */
  #siftDown(from: number): void {
    const times = this.#time;
    const sequences = this.#sequence;
    const slots = this.#slot;
    const size = this.#size;
    const time = times[from] as number;
    const sequence = sequences[from] as number;
    const slot = slots[from] as number;
    let hole = 0;
    for (let child = 1; child < size; child = 4 * hole + 1) {
      let first = child;
      let firstTime = times[child] as number;
      const end = Math.min(child + 4, size);
      for (let other = child + 1; other < end; other++) {
        const otherTime = times[other] as number;
        if (
          otherTime < firstTime ||
          (otherTime === firstTime && (sequences[other] as number) < (sequences[first] as number))
        ) {
          first = other;
          firstTime = otherTime;
        }
      }
      if (time < firstTime || (time === firstTime && sequence < (sequences[first] as number))) break;
      times[hole] = firstTime;
      sequences[hole] = sequences[first] as number;
      slots[hole] = slots[first] as number;
      hole = first;
    }
    times[hole] = time;
    sequences[hole] = sequence;
    slots[hole] = slot;
  }

  /**
   * Returns the time of the earliest non-ignored event in the subtree at `at`, or `best` if that is earlier.
   */
  #earliest(at: number, best: Micros, ignored: IgnoredEvents): Micros {
    const time = this.#time[at] as number;
    if (time >= best) return best;
    const slot = this.#slot[at] as number;
    if (!ignored(this.#kind[slot] as number, this.#subject[slot] as number, this.#detail[slot] as number))
      return time;
    const end = Math.min(4 * at + 5, this.#size);
    let earliest = best;
    for (let child = 4 * at + 1; child < end; child++) earliest = this.#earliest(child, earliest, ignored);
    return earliest;
  }

  #grow(): void {
    const size = this.#time.length;
    const capacity = size * 2;
    this.#time = withLength(this.#time, capacity);
    this.#sequence = withLength(this.#sequence, capacity);
    const slots = ascending(capacity);
    slots.set(this.#slot);
    this.#slot = slots;
    this.#kind = withLength(this.#kind, capacity);
    this.#subject = withLength(this.#subject, capacity);
    this.#detail = withLength(this.#detail, capacity);
  }
}

/** Returns the array 0, 1, …, length - 1. */
function ascending(length: number): Uint32Array<ArrayBuffer> {
  return new Uint32Array(length).map((_, i) => i);
}
