/** Values by name, and under the headings by which they are looked up: nobody walks over all of them. */

interface Entry<T> {
  /** Its place in the order in which names joined. */
  readonly rank: number;
  readonly value: T;
  readonly headings: readonly string[];
}

/** What stands under one heading; both lists by rank. */
interface Listed<T> {
  readonly entries: Entry<T>[];
  readonly values: T[];
}

const NONE: readonly never[] = [];

/** A map whose lists all have its own order: that in which names joined, whatever was put in their places since. */
export class HeadedMap<T> {
  readonly #headingsOf: (value: T) => readonly string[];
  readonly #entries = new Map<string, Entry<T>>();
  readonly #lists = new Map<string, Listed<T>>();
  #joined = 0;

  constructor(headingsOf: (value: T) => readonly string[]) {
    this.#headingsOf = headingsOf;
  }

  get(name: string): T | undefined {
    return this.#entries.get(name)?.value;
  }

  values(): T[] {
    return Array.from(this.#entries.values(), ({ value }) => value);
  }

  set(name: string, value: T): void {
    const before = this.#entries.get(name);
    if (before !== undefined) this.#unlist(before);
    const headings = [...new Set(this.#headingsOf(value))];
    const entry = { rank: before?.rank ?? this.#joined++, value, headings };
    this.#entries.set(name, entry);
    for (const heading of headings) {
      const list = this.#lists.get(heading) ?? { entries: [], values: [] };
      this.#lists.set(heading, list);
      const at = list.entries.findLastIndex(({ rank }) => rank < entry.rank) + 1;
      list.entries.splice(at, 0, entry);
      list.values.splice(at, 0, value);
    }
  }

  /** False: there was none of that name. */
  delete(name: string): boolean {
    const entry = this.#entries.get(name);
    if (entry !== undefined) this.#unlist(entry);
    return this.#entries.delete(name);
  }

  /** Valid until the next change. */
  under(heading: string): readonly T[] {
    return this.#lists.get(heading)?.values ?? NONE;
  }

  /** Each once. Valid until the next change. */
  underAny(headings: readonly string[]): readonly T[] {
    const lists: Listed<T>[] = [];
    for (const heading of headings) {
      const list = this.#lists.get(heading);
      if (list !== undefined) lists.push(list);
    }
    if (lists.length <= 1) return lists[0]?.values ?? NONE;
    const entries = new Set(lists.flatMap((list) => list.entries));
    return [...entries].sort((a, b) => a.rank - b.rank).map(({ value }) => value);
  }

  #unlist(entry: Entry<T>): void {
    for (const heading of entry.headings) {
      const { entries, values } = this.#lists.get(heading) as Listed<T>;
      const at = entries.indexOf(entry);
      entries.splice(at, 1);
      values.splice(at, 1);
      if (entries.length === 0) this.#lists.delete(heading);
    }
  }
}
