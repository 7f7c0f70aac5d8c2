/** A scatter plot in text. The y axis is linear, and the x axis is logarithmic with a separate area for 0. */
import { shortest } from "./estimates.ts";

interface PlotPoint {
  readonly letter: string;
  readonly x: number;
  readonly y: number;
}

const HEIGHT = 12;
const WIDTH_MAX = 72;
/** Returns the plot with both axes. Points at the same position are placed side by side. */
export function plotLines(points: readonly PlotPoint[], width: number): string[] {
  const top = Math.max(...points.map(({ y }) => y));
  const labels = { top: shortest(Number(top.toPrecision(2))), bottom: "0" };
  const margin = Math.max(labels.top.length, labels.bottom.length) + 1;
  const columns = Math.max(24, Math.min(WIDTH_MAX, width - margin - 4));
  const positive = points.map(({ x }) => x).filter((x) => x > 0);
  const [low, high] = [Math.min(...positive), Math.max(...positive)];
  const rowOf = (y: number): number => HEIGHT - 1 - Math.round((top === 0 ? 0 : y / top) * (HEIGHT - 1));
  const zeros = points.filter(({ x }) => x <= 0).map(({ y }) => rowOf(y));
  // A logarithmic axis cannot show x = 0, so such points go into a separate area on the left. That area is
  // wide enough for the row with the most such points.
  const zero = 2 + Math.max(1, ...zeros.map((row) => zeros.filter((other) => other === row).length));
  const grid = Array.from({ length: HEIGHT }, () => Array.from({ length: columns }, () => " "));
  for (const { letter, x, y } of points) {
    const row = grid[rowOf(y)];
    if (row !== undefined) place(row, columnOf(x, low, high, zero, columns), letter);
  }
  const lines = grid.map((row, index) => {
    const label = index === 0 ? labels.top : index === HEIGHT - 1 ? labels.bottom : "";
    return `${label.padStart(margin)} │${row.join("")}`.trimEnd();
  });
  const [left, right] = [shortest(Number(low.toPrecision(2))), shortest(Number(high.toPrecision(2)))];
  const scale = low === high ? left : `${left}${right.padStart(columns - zero - left.length)}`;
  return [
    ...lines,
    `${" ".repeat(margin)} └${"─".repeat(columns)}`,
    `${" ".repeat(margin)}  0${" ".repeat(zero - 1)}${scale}`,
  ];
}

function columnOf(x: number, low: number, high: number, zero: number, columns: number): number {
  if (x <= 0) return 0;
  if (low === high) return zero;
  const fraction = Math.log(x / low) / Math.log(high / low);
  return zero + Math.round(fraction * (columns - 1 - zero));
}

/** Puts the letter into the free column that is nearest to `wanted`. */
function place(row: string[], wanted: number, letter: string): void {
  for (let step = 0; step < row.length; step++) {
    for (const column of [wanted + step, wanted - step]) {
      if (row[column] !== " ") continue;
      row[column] = letter;
      return;
    }
  }
}
