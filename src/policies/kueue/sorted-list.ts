/** Keeps arrays in order. `compare` must be a total order. */

export function insertSorted<Item>(list: Item[], item: Item, compare: (a: Item, b: Item) => number): void {
  list.splice(positionOf(list, item, compare), 0, item);
}

/** Returns whether the list held the item. */
export function removeSorted<Item>(list: Item[], item: Item, compare: (a: Item, b: Item) => number): boolean {
  const index = list.indexOf(item, positionOf(list, item, compare));
  if (index >= 0) list.splice(index, 1);
  return index >= 0;
}

function positionOf<Item>(list: readonly Item[], item: Item, compare: (a: Item, b: Item) => number): number {
  let low = 0;
  for (let high = list.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (compare(list[middle] as Item, item) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
