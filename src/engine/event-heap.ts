/**
 * Events as a heap in typed arrays, in total order by (time, sequence).
 *
 * Each parent has four children: half the levels of a binary heap, and the four keys share a cache line. Only the
 * keys move; kind, subject and detail stay in the slot where they were put (bench/engine.ts has the figures).
 */
import { assert } from "../base/assert.js";
import { withLength } from "../base/units/columns.js";
import type { Micros } from "../base/units/time.js";

const INITIAL_CAPACITY = 1024;

/** One event taken from the list. The list reuses this object: copy what must outlive the next `pop`. */
export interface PoppedEvent {
  time: Micros;
  kind: number;
  subject: number;
  detail: number;
}

/** Says of an event whether it is passed over. */
export type IgnoredEvents = (kind: number, subject: number, detail: number) => boolean;

export class EventHeap {
  // The heap, by position.
  #time = new Float64Array(INITIAL_CAPACITY);
  #sequence = new Float64Array(INITIAL_CAPACITY);
  /** Invariant: a permutation of all slots; positions at and after `#size` hold the free ones. */
  #slot = ascending(INITIAL_CAPACITY);
  // What an event carries, by slot.
  #kind = new Uint16Array(INITIAL_CAPACITY);
  #subject = new Float64Array(INITIAL_CAPACITY);
  #detail = new Float64Array(INITIAL_CAPACITY);
  #size = 0;
  #nextSequence = 0;
  #firstSequence = 0;

  /** Events waiting. */
  get size(): number {
    return this.#size;
  }

  /** Time of the next event; Infinity when none waits. */
  get nextTime(): Micros {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : (this.#time[0] as number);
  }

  /**
   * Time of the earliest event that is not `ignored`; Infinity when there is none. Looks at the ignored ones and their
   * heap children only, so it is cheap where those are few, however long the list.
   */
  nextTimeExcept(ignored: IgnoredEvents): Micros {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : this.#earliest(0, Number.POSITIVE_INFINITY, ignored);
  }

  /** Adds an event. Events of one time come out in the order they were put in. */
  push(time: Micros, kind: number, subject: number, detail: number): void {
    this.#insert(time, this.#nextSequence++, kind, subject, detail);
  }

  /** Adds an event that comes out before all others of its time. */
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
      // A new sequence is the highest of all, or below 0 and the lowest.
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

  /** Takes the first event into `out`. The list must not be empty. */
  pop(out: PoppedEvent): void {
    assert(this.#size > 0, "pop from an empty event list");
    const slot = this.#slot[0] as number;
    out.time = this.#time[0] as number;
    out.kind = this.#kind[slot] as number;
    out.subject = this.#subject[slot] as number;
    out.detail = this.#detail[slot] as number;
    const last = --this.#size;
    if (last > 0) this.#sink(last);
    this.#slot[last] = slot;
  }

  /** Moves the key at `from` (just past the end) into the root's place, where it belongs. */
  #sink(from: number): void {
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

  /** The earliest time below `best` in the heap from `at` on of an event that is not ignored; `best` if none is. */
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

/** 0, 1, … */
function ascending(length: number): Uint32Array<ArrayBuffer> {
  return new Uint32Array(length).map((_, i) => i);
}
