/** A table or a matrix that is too wide for its card continues below it, so that no column is out of sight. */

/** On a phone, each block would have one or two columns, so a table scrolls sideways instead. */
export function isPhone(): boolean {
  return innerWidth <= 640;
}

/** Divides the items into blocks. `starts` holds the index of the first item of each block after the first. */
export function blocksOf<Item>(items: readonly Item[], starts: readonly number[]): Item[][] {
  const bounds = [0, ...starts.filter((start) => start < items.length)];
  return bounds.map((start, index) => items.slice(start, bounds[index + 1]));
}
