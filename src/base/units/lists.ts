/** Short lists that fill and empty all the time, or are read all the time. */

/** Not frozen: that is another kind of array to V8, and loops over both kinds are slow. */
const EMPTY: readonly never[] = [];

/** The list, or the one empty list: of a thousand empty ones each is a wait for memory. */
export function orEmpty<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? EMPTY : list;
}

/**
 * Takes the first `count` away. One by one, which keeps the list's places: `splice` makes another list, and with its length set to 0 a
 * list gives them up and asks for them again.
 */
export function dropFirst<T>(list: T[], count: number): void {
  for (let i = count; i < list.length; i++) list[i - count] = list[i] as T;
  for (let i = 0; i < count; i++) list.pop();
}

const FEW_TEXTS = 8;

/** As `sort()`, which takes a kilobyte of memory however few they are. */
export function sortTexts(texts: string[]): string[] {
  if (texts.length > FEW_TEXTS) return texts.sort();
  for (let next = 1; next < texts.length; next++) {
    const text = texts[next] as string;
    let at = next;
    for (; at > 0 && text < (texts[at - 1] as string); at--) texts[at] = texts[at - 1] as string;
    texts[at] = text;
  }
  return texts;
}

/** Keys in the order in which they first come, items in theirs: `Map.groupBy`, which Node.js 20 lacks. */
export function groupedBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

/** How many numbers of a rising list are below `end`: where it is in the list, or belongs. */
export function countBelow(rising: readonly number[], end: number): number {
  let low = 0;
  for (let high = rising.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if ((rising[middle] as number) < end) low = middle + 1;
    else high = middle;
  }
  return low;
}
