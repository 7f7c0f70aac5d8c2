/**
 * The future event list, in total order by time and, within one time, by the order of scheduling.
 *
 * An event is four numbers: time, kind, subject, detail. There is no cancelling: a timer that is no longer wanted
 * is recognised by its handler, which compares the generation stamped into `detail` with the subject's own. That
 * keeps an event free of a heap position to maintain, makes forgetting a timer one increment, and a stale timer costs
 * one pop.
 *
 * Most events are messages that arrive before any of the many timers is due. In a heap each would climb all levels and be followed down
 * all of them by another, so the earliest few stand in a sorted row before it (bench/engine.ts has the figures).
 */
import type { Micros } from "../base/units/time.js";
import { EventHeap, type IgnoredEvents, type PoppedEvent } from "./event-heap.js";

export type { PoppedEvent } from "./event-heap.js";

const ROW_EVENTS_MAX = 16;

export class EventList {
  readonly #heap = new EventHeap();
  /** Time, kind, subject and detail of each, the earliest last. Invariant: all of them come before all of the heap. */
  readonly #row = new Float64Array(4 * ROW_EVENTS_MAX);
  /** Numbers of the row that are in use. */
  #end = 0;
  #nextTime = Number.POSITIVE_INFINITY;
  /** Of the heap's first event. */
  #heapTime = Number.POSITIVE_INFINITY;

  /** Events waiting. */
  get size(): number {
    return this.#end / 4 + this.#heap.size;
  }

  /** Time of the next event; Infinity when none waits. */
  get nextTime(): Micros {
    return this.#nextTime;
  }

  /** Time of the earliest event that is not `ignored`; Infinity when there is none. Cheap where few are ignored, however long the list. */
  nextTimeExcept(ignored: IgnoredEvents): Micros {
    const row = this.#row;
    for (let at = this.#end - 4; at >= 0; at -= 4)
      if (!ignored(row[at + 1] as number, row[at + 2] as number, row[at + 3] as number))
        return row[at] as number;
    return this.#heap.nextTimeExcept(ignored);
  }

  /** Adds an event. Events of one time come out in the order they were put in. */
  push(time: Micros, kind: number, subject: number, detail: number): void {
    const row = this.#row;
    if (this.#end === row.length) this.#spill();
    if (time >= this.#heapTime) {
      this.#heap.push(time, kind, subject, detail);
      return;
    }
    if (time < this.#nextTime) this.#nextTime = time;
    let at = this.#end;
    this.#end = at + 4;
    for (; at > 0 && (row[at - 4] as number) <= time; at -= 4) {
      row[at] = row[at - 4] as number;
      row[at + 1] = row[at - 3] as number;
      row[at + 2] = row[at - 2] as number;
      row[at + 3] = row[at - 1] as number;
    }
    row[at] = time;
    row[at + 1] = kind;
    row[at + 2] = subject;
    row[at + 3] = detail;
  }

  /** Takes the first event into `out`. The list must not be empty. */
  pop(out: PoppedEvent): void {
    const at = this.#end - 4;
    if (at < 0) {
      this.#heap.pop(out);
      this.#heapTime = this.#heap.nextTime;
      this.#nextTime = this.#heapTime;
      return;
    }
    const row = this.#row;
    this.#end = at;
    this.#nextTime = at === 0 ? this.#heapTime : (row[at - 4] as number);
    out.time = row[at] as number;
    out.kind = (row[at + 1] as number) | 0;
    out.subject = row[at + 2] as number;
    out.detail = row[at + 3] as number;
  }

  /** The later half of the full row goes into the heap. */
  #spill(): void {
    const row = this.#row;
    const half = row.length / 2;
    for (let at = 0; at < half; at += 4)
      this.#heap.pushFirst(
        row[at] as number,
        row[at + 1] as number,
        row[at + 2] as number,
        row[at + 3] as number,
      );
    this.#heapTime = this.#heap.nextTime;
    row.copyWithin(0, half);
    this.#end = half;
  }
}
