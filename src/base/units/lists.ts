/** List helpers that avoid allocations on hot paths. */

/**
 * The shared empty list. It is not frozen, because V8 represents frozen arrays differently, and a loop that
 * sees both frozen and ordinary arrays is slower.
 */
const EMPTY: readonly never[] = [];

/**
 * Replaces an empty list with one shared instance. Reading thousands of separate empty lists would cause a
 * cache miss for each.
 */
export function orEmpty<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? EMPTY : list;
}

/**
 * Removes the first `count` items in place. It pops them one by one to keep the array's capacity: `splice`
 * allocates a result, and setting the length to 0 frees the backing store.
 */
export function dropFirst<T>(list: T[], count: number): void {
  for (let i = count; i < list.length; i++) list[i - count] = list[i] as T;
  for (let i = 0; i < count; i++) list.pop();
}

const INSERTION_SORT_MAX = 8;

/**
 * Sorts like `sort()`, but uses insertion sort for short lists, because `sort()` allocates about a kilobyte
 * even for those.
 */
export function sortTexts(texts: string[]): string[] {
  if (texts.length > INSERTION_SORT_MAX) return texts.sort();
  for (let next = 1; next < texts.length; next++) {
    const text = texts[next] as string;
    let at = next;
    for (; at > 0 && text < (texts[at - 1] as string); at--) texts[at] = texts[at - 1] as string;
    texts[at] = text;
  }
  return texts;
}

/**
 * Counts the numbers below `end` in an ascending list. This is also the index at which `end` is or would be
 * inserted.
 */
export function countBelow(ascending: readonly number[], end: number): number {
  let low = 0;
  for (let high = ascending.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((ascending[middle] as number) < end) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Whether the lists have the same length, and each pair of items at one index passes the test. */
export function everyPair<Item>(
  first: readonly Item[],
  second: readonly Item[],
  test: (a: Item, b: Item) => boolean,
): boolean {
  return first.length === second.length && first.every((item, index) => test(item, second[index] as Item));
}

export function sumOf<Item>(items: readonly Item[], valueFor: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueFor(item), 0);
}

/** The mean of no values is NaN. */
export function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
