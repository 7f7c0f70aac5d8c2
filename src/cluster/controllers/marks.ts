/**
 * An index from state labels, called marks, to the ids that have them. It lets a controller find, for
 * example, the StatefulSet ordinals or the nodes that are marked "missing" a pod without scanning them all.
 */
import { countBelow } from "../../base/units/lists.ts";

/** A set of integers in ascending order. */
class SortedIds {
  readonly #ids: number[] = [];

  get size(): number {
    return this.#ids.length;
  }

  /** Adds an id, which must not be in the set. */
  add(id: number): void {
    this.#ids.splice(this.countBelow(id), 0, id);
  }

  /** Removes an id, which must be in the set. */
  delete(id: number): void {
    this.#ids.splice(this.countBelow(id), 1);
  }

  countBelow(end: number): number {
    return countBelow(this.#ids, end);
  }

  /** Returns the lowest `count` ids below `end`, in ascending order. */
  lowest(count: number, end = Number.POSITIVE_INFINITY): number[] {
    return this.#ids.slice(0, Math.max(0, Math.min(count, this.countBelow(end))));
  }

  /** Returns the highest `count` ids in the range [`from`, `end`), in descending order. */
  highest(count: number, from: number, end = Number.POSITIVE_INFINITY): number[] {
    const last = this.countBelow(end);
    return this.#ids.slice(Math.max(this.countBelow(from), last - count), last).reverse();
  }
}

/** Stores the state labels (marks) of each id, and the sorted set of ids that have each mark. */
export class Marks<Mark extends string> {
  readonly #byId = new Map<number, readonly Mark[]>();
  readonly #byMark = new Map<Mark, SortedIds>();

  /** Replaces the marks of an id. `marks` must not contain duplicates. */
  set(id: number, marks: readonly Mark[]): void {
    const before = this.#byId.get(id) ?? [];
    for (const mark of before) if (!marks.includes(mark)) this.with(mark).delete(id);
    for (const mark of marks) if (!before.includes(mark)) this.with(mark).add(id);
    if (marks.length === 0) this.#byId.delete(id);
    else this.#byId.set(id, marks);
  }

  has(id: number, mark: Mark): boolean {
    return this.#byId.get(id)?.includes(mark) === true;
  }

  /** Returns the ids that have the mark. The caller must not modify the result. */
  with(mark: Mark): SortedIds {
    let ids = this.#byMark.get(mark);
    if (ids === undefined) {
      ids = new SortedIds();
      this.#byMark.set(mark, ids);
    }
    return ids;
  }
}
