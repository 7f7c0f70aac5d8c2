/**
 * The future event list, totally ordered by time and then by the order of scheduling.
 *
 * An event is four numbers: time, kind, subject and detail. Events cannot be cancelled. Instead, the handler
 * recognises a stale timer by comparing the generation stored in `detail` with the subject's current
 * generation. No heap position has to be tracked, cancelling a timer is one increment, and a stale timer
 * costs one pop.
 *
 * Most events are messages that arrive before any of the many pending timers is due. In a heap, each would
 * have to pass through every level on both push and pop, so the earliest few events are kept in a small
 * sorted buffer in front of the heap. See bench/engine.ts for measurements.
 */
import type { Micros } from "../base/units/time.ts";
import { EventHeap, type IgnoredEvents, type PoppedEvent } from "./event-heap.ts";

export type { PoppedEvent } from "./event-heap.ts";

const BUFFER_EVENTS_MAX = 16;

export class EventList {
  readonly #heap = new EventHeap();
  /**
   * Four numbers per event (time, kind, subject, detail), with the earliest event last. Invariant: every
   * buffered event comes before every event in the heap.
   */
  readonly #buffer = new Float64Array(4 * BUFFER_EVENTS_MAX);
  /** How many elements of the buffer are in use. */
  #end = 0;
  #nextTime = Number.POSITIVE_INFINITY;
  /** Time of the earliest event in the heap. */
  #heapTime = Number.POSITIVE_INFINITY;

  get size(): number {
    return this.#end / 4 + this.#heap.size;
  }

  /** Time of the next event, or Infinity if the list is empty. */
  get nextTime(): Micros {
    return this.#nextTime;
  }

  /**
   * Returns the time of the earliest event that is not `ignored`, or Infinity if there is none. The cost
   * depends on the number of ignored events, not on the length of the list.
   */
  nextTimeExcept(ignored: IgnoredEvents): Micros {
    const buffer = this.#buffer;
    for (let at = this.#end - 4; at >= 0; at -= 4)
      if (!ignored(buffer[at + 1] as number, buffer[at + 2] as number, buffer[at + 3] as number))
        return buffer[at] as number;
    return this.#heap.nextTimeExcept(ignored);
  }

  /** Adds an event. Events with equal times are popped in insertion order. */
  push(time: Micros, kind: number, subject: number, detail: number): void {
    const buffer = this.#buffer;
    if (this.#end === buffer.length) this.#spill();
    if (time >= this.#heapTime) {
      this.#heap.push(time, kind, subject, detail);
      return;
    }
    if (time < this.#nextTime) this.#nextTime = time;
    let at = this.#end;
    this.#end = at + 4;
    for (; at > 0 && (buffer[at - 4] as number) <= time; at -= 4) {
      buffer[at] = buffer[at - 4] as number;
      buffer[at + 1] = buffer[at - 3] as number;
      buffer[at + 2] = buffer[at - 2] as number;
      buffer[at + 3] = buffer[at - 1] as number;
    }
    buffer[at] = time;
    buffer[at + 1] = kind;
    buffer[at + 2] = subject;
    buffer[at + 3] = detail;
  }

  /** Removes the earliest event and writes it to `out`. The list must not be empty. */
  pop(out: PoppedEvent): void {
    const at = this.#end - 4;
    if (at < 0) {
      this.#heap.pop(out);
      this.#heapTime = this.#heap.nextTime;
      this.#nextTime = this.#heapTime;
      return;
    }
    const buffer = this.#buffer;
    this.#end = at;
    this.#nextTime = at === 0 ? this.#heapTime : (buffer[at - 4] as number);
    out.time = buffer[at] as number;
    out.kind = (buffer[at + 1] as number) | 0;
    out.subject = buffer[at + 2] as number;
    out.detail = buffer[at + 3] as number;
  }

  /** Moves the later half of the full buffer into the heap. */
  #spill(): void {
    const buffer = this.#buffer;
    const half = buffer.length / 2;
    for (let at = 0; at < half; at += 4)
      this.#heap.pushFirst(
        buffer[at] as number,
        buffer[at + 1] as number,
        buffer[at + 2] as number,
        buffer[at + 3] as number,
      );
    this.#heapTime = this.#heap.nextTime;
    buffer.copyWithin(0, half);
    this.#end = half;
  }
}
