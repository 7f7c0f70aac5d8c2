/**
 * A monotone radix list: a priority queue that is benchmarked against the engine's event list.
 *
 * Events are kept in buckets. An event's bucket is given by the highest hexadecimal digit in which its time
 * differs from the current time. The earliest bucket is split into finer buckets until it is short. It is
 * then sorted into an array called the "bottom", from which events are popped. Times must be integers and
 * must not be earlier than the last time popped.
 */

/** A bucket with at most this many events is sorted instead of split. */
const BOTTOM_MAX = 24;
/** One level per hexadecimal digit of a time. 13 digits cover 2^52 µs, which is about 142 years. */
const LEVELS = 13;
const DIGITS = 16;

interface Bucket {
  readonly times: number[];
  readonly sequences: number[];
}

const UNITS = Float64Array.from({ length: LEVELS + 1 }, (_, level) => DIGITS ** level);

export class RadixList {
  readonly #buckets: Bucket[] = Array.from({ length: LEVELS * DIGITS }, () => ({ times: [], sequences: [] }));
  /** Number of events in the buckets of each level. */
  readonly #counts = new Int32Array(LEVELS);
  /** The current time at each level, in units of 16^level. */
  readonly #present = new Float64Array(LEVELS + 1);
  /** The times of the next events to pop, sorted by time and sequence number with the latest first. */
  #bottomTimes: number[] = [];
  #bottomSequences: number[] = [];
  /** Events later than this time go into buckets. */
  #bottomEnd = -1;
  #nextSequence = 0;

  push(time: number): void {
    const sequence = this.#nextSequence++;
    if (time > this.#bottomEnd) {
      this.#put(time, sequence);
      return;
    }
    const times = this.#bottomTimes;
    // Binary search for the insertion point. The new event goes before events with the same time, so that it
    // is popped after them (the array is popped from its end).
    let low = 0;
    let high = times.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((times[middle] as number) > time) low = middle + 1;
      else high = middle;
    }
    times.splice(low, 0, time);
    this.#bottomSequences.splice(low, 0, sequence);
  }

  /** Removes the first event and returns its sequence number, or -1 if the list is empty. */
  pop(): number {
    if (this.#bottomTimes.length === 0 && !this.#refill()) return -1;
    this.#bottomTimes.pop();
    return this.#bottomSequences.pop() as number;
  }

  #put(time: number, sequence: number): void {
    let level = 0;
    while (Math.floor(time / (UNITS[level + 1] as number)) !== this.#present[level + 1]) level++;
    const bucket = this.#buckets[
      level * DIGITS + (Math.floor(time / (UNITS[level] as number)) % DIGITS)
    ] as Bucket;
    bucket.times.push(time);
    bucket.sequences.push(sequence);
    this.#counts[level] = (this.#counts[level] as number) + 1;
  }

  #refill(): boolean {
    for (;;) {
      const level = this.#counts.findIndex((count) => count > 0);
      if (level < 0) return false;
      let at = level * DIGITS;
      while ((this.#buckets[at] as Bucket).times.length === 0) at++;
      const { times, sequences } = this.#buckets[at] as Bucket;
      this.#buckets[at] = { times: [], sequences: [] };
      this.#counts[level] = (this.#counts[level] as number) - times.length;
      const unit = UNITS[level] as number;
      const start = Math.floor((times[0] as number) / unit) * unit;
      for (let finer = 0; finer <= LEVELS; finer++)
        this.#present[finer] = Math.floor(start / (UNITS[finer] as number));
      if (times.length > BOTTOM_MAX && level > 0) {
        for (let i = 0; i < times.length; i++) this.#put(times[i] as number, sequences[i] as number);
        continue;
      }
      // Sort by descending time. Ties are sorted by descending sequence number, because events are popped
      // from the end of the array.
      const order = Array.from(times, (_, i) => i).sort(
        (a, b) => (times[b] as number) - (times[a] as number) || b - a,
      );
      this.#bottomTimes = order.map((i) => times[i] as number);
      this.#bottomSequences = order.map((i) => sequences[i] as number);
      this.#bottomEnd = start + unit - 1;
      return true;
    }
  }
}
