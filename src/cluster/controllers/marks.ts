/** What a controller has found of each of many places, kept so that it can ask for those of one kind without a walk. */
import { countBelow } from "../../base/units/lists.js";

/** Whole numbers, each once, in rising order. */
export class RisingIds {
  readonly #ids: number[] = [];

  get size(): number {
    return this.#ids.length;
  }

  /** It is not there yet. */
  add(id: number): void {
    this.#ids.splice(this.countBelow(id), 0, id);
  }

  /** It is there. */
  delete(id: number): void {
    this.#ids.splice(this.countBelow(id), 1);
  }

  countBelow(end: number): number {
    return countBelow(this.#ids, end);
  }

  /** The lowest `count` of those below `end`, rising. */
  lowest(count: number, end = Number.POSITIVE_INFINITY): number[] {
    return this.#ids.slice(0, Math.max(0, Math.min(count, this.countBelow(end))));
  }

  /** The highest `count` of those from `from` to before `end`, falling. */
  highest(count: number, from: number, end = Number.POSITIVE_INFINITY): number[] {
    const last = this.countBelow(end);
    return this.#ids.slice(Math.max(this.countBelow(from), last - count), last).reverse();
  }
}

/** Ids by their marks. */
export class Marks<Mark extends string> {
  readonly #byId = new Map<number, readonly Mark[]>();
  readonly #byMark = new Map<Mark, RisingIds>();

  /** From now on the id has these marks, each named once, and no others. */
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

  /** The ids that have it; to be read only. */
  with(mark: Mark): RisingIds {
    let ids = this.#byMark.get(mark);
    if (ids === undefined) {
      ids = new RisingIds();
      this.#byMark.set(mark, ids);
    }
    return ids;
  }
}
