/** Positions the failure names above a chart so that they do not overlap. */

export interface Marker {
  readonly name: string;
  /** The position of the failure's start, in pixels. */
  readonly x: number;
}

export interface Label {
  readonly text: string;
  readonly x: number;
  /** Row 0 is the lowest. */
  readonly row: number;
}

const ROWS_MAX = 3;
/** The width of a character at font size 12, in pixels. This is an upper estimate for most fonts. */
const CHARACTER_WIDTH = 7;
const GAP = 8;

/**
 * Lays out the failure names above a chart. Names at the same position share one label. A label that would
 * overlap the previous one moves up a row, and is dropped if it fits in none of the {@link ROWS_MAX} rows.
 * `left` and `right` are the edges of the chart, in pixels.
 */
export function labelsOf(markers: readonly Marker[], left: number, right: number): Label[] {
  const namesByX = new Map<number, string[]>();
  for (const { name, x } of markers) {
    const at = Math.round(x);
    namesByX.set(at, [...(namesByX.get(at) ?? []), name]);
  }
  /** The right edge of the last label in each row. */
  const ends: number[] = [];
  return [...namesByX]
    .sort(([a], [b]) => a - b)
    .flatMap(([x, names]) => {
      const text = shortened(names, Math.floor((right - left) / CHARACTER_WIDTH));
      const from = Math.max(left, Math.min(x, right - text.length * CHARACTER_WIDTH));
      let row = ends.findIndex((end) => end + GAP <= from);
      if (row < 0) row = ends.length;
      if (row >= ROWS_MAX) return [];
      ends[row] = from + text.length * CHARACTER_WIDTH;
      return [{ text, x: from, row }];
    });
}

/** Lists as many names as fit into `maxLength` characters, for example `a, b and 3 more`. */
function shortened(names: readonly string[], maxLength: number): string {
  for (let shown = names.length; shown > 0; shown--) {
    const rest = names.length - shown;
    const text = names.slice(0, shown).join(", ") + (rest === 0 ? "" : ` and ${rest} more`);
    if (text.length <= maxLength) return text;
  }
  return `${names.length} ${names.length === 1 ? "failure" : "failures"}`;
}
