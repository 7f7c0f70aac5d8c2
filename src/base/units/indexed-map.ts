/** A map by name with a secondary index, so that values can be found by index key without a full scan. */

interface Entry<T> {
  /** The position of the entry's name in insertion order. */
  readonly rank: number;
  readonly value: T;
  readonly indexKeys: readonly string[];
}

/** The entries that have one index key. Both lists are ordered by rank. */
interface Bucket<T> {
  readonly entries: Entry<T>[];
  readonly values: T[];
}

const NONE: readonly never[] = [];

/**
 * All methods return values in the order in which their names were first inserted. Replacing a value keeps
 * its position.
 */
export class IndexedMap<T> {
  readonly #indexKeysOf: (value: T) => readonly string[];
  readonly #entries = new Map<string, Entry<T>>();
  readonly #lists = new Map<string, Bucket<T>>();
  #nextRank = 0;

  constructor(indexKeysOf: (value: T) => readonly string[]) {
    this.#indexKeysOf = indexKeysOf;
  }

  get(name: string): T | undefined {
    return this.#entries.get(name)?.value;
  }

  values(): T[] {
    return Array.from(this.#entries.values(), ({ value }) => value);
  }

  set(name: string, value: T): void {
    const before = this.#entries.get(name);
    if (before !== undefined) this.#removeFromIndex(before);
    const indexKeys = [...new Set(this.#indexKeysOf(value))];
    const entry = { rank: before?.rank ?? this.#nextRank++, value, indexKeys };
    this.#entries.set(name, entry);
    for (const indexKey of indexKeys) {
      const list = this.#lists.getOrInsertComputed(indexKey, () => ({ entries: [], values: [] }));
      const at = list.entries.findLastIndex(({ rank }) => rank < entry.rank) + 1;
      list.entries.splice(at, 0, entry);
      list.values.splice(at, 0, value);
    }
  }

  /** Returns false if there was no value of that name. */
  delete(name: string): boolean {
    const entry = this.#entries.get(name);
    if (entry !== undefined) this.#removeFromIndex(entry);
    return this.#entries.delete(name);
  }

  /** Returns the values that have this index key. The list is valid until the next change. */
  withKey(indexKey: string): readonly T[] {
    return this.#lists.get(indexKey)?.values ?? NONE;
  }

  /**
   * Returns the values that have any of these index keys, without duplicates. The list is valid until the
   * next change.
   */
  withAnyKey(indexKeys: readonly string[]): readonly T[] {
    const lists: Bucket<T>[] = [];
    for (const indexKey of indexKeys) {
      const list = this.#lists.get(indexKey);
      if (list !== undefined) lists.push(list);
    }
    if (lists.length <= 1) return lists[0]?.values ?? NONE;
    const entries = new Set(lists.flatMap((list) => list.entries));
    return [...entries].sort((a, b) => a.rank - b.rank).map(({ value }) => value);
  }

  #removeFromIndex(entry: Entry<T>): void {
    for (const indexKey of entry.indexKeys) {
      const { entries, values } = this.#lists.get(indexKey) as Bucket<T>;
      const at = entries.indexOf(entry);
      entries.splice(at, 1);
      values.splice(at, 1);
      if (entries.length === 0) this.#lists.delete(indexKey);
    }
  }
}
