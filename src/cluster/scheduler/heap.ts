/**
 * Popped entries are removed from the sorted array (`#run`) once there are at least this many, and they make
 * up at least half of it.
 */
const COMPACT_THRESHOLD = 1024;

/**
 * A priority queue with a caller-supplied order, in which the least entry comes out first. Entries that
 * arrive in order, as most pods do, are appended to a sorted array (the "run") in constant time. The others
 * go into a binary heap.
 */
export class Heap<T> {
  readonly #before: (a: T, b: T) => boolean;
  readonly #entries: T[] = [];
  /** The sorted array of the entries that arrived in order. Entries before `#head` have been popped. */
  #run: T[] = [];
  #head = 0;

  /** `before(a, b)` must be a strict order that is true if a comes out before b. */
  constructor(before: (a: T, b: T) => boolean) {
    this.#before = before;
  }

  peek(): T | undefined {
    return this.#isRunFirst() ? this.#run[this.#head] : this.#entries[0];
  }

  push(entry: T): void {
    const run = this.#run;
    if (run.length === this.#head || !this.#before(entry, run[run.length - 1] as T)) run.push(entry);
    else this.#pushHeap(entry);
  }

  pop(): T | undefined {
    return this.#isRunFirst() ? this.#popRun() : this.#popHeap();
  }

  #isRunFirst(): boolean {
    if (this.#head === this.#run.length) return false;
    const [top] = this.#entries;
    return top === undefined || !this.#before(top, this.#run[this.#head] as T);
  }

  #popRun(): T | undefined {
    const first = this.#run[this.#head++];
    if (this.#head >= COMPACT_THRESHOLD && 2 * this.#head >= this.#run.length) {
      this.#run = this.#run.slice(this.#head);
      this.#head = 0;
    }
    return first;
  }

  #pushHeap(entry: T): void {
    const entries = this.#entries;
    let hole = entries.length;
    entries.push(entry);
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const above = entries[parent] as T;
      if (!this.#before(entry, above)) break;
      entries[hole] = above;
      hole = parent;
    }
    entries[hole] = entry;
  }

  #popHeap(): T | undefined {
    const entries = this.#entries;
    const top = entries[0];
    const last = entries.pop();
    if (top === undefined || last === undefined || entries.length === 0) return top;
    let hole = 0;
    for (;;) {
      let child = 2 * hole + 1;
      if (child >= entries.length) break;
      if (child + 1 < entries.length && this.#before(entries[child + 1] as T, entries[child] as T)) child++;
      if (!this.#before(entries[child] as T, last)) break;
      entries[hole] = entries[child] as T;
      hole = child;
    }
    entries[hole] = last;
    return top;
  }
}
