/** Divides a comparison's sentences and charts between its first screen and the rest of the page. */
import type { AnyChart } from "./chart-types.js";

/** The verdict has room for about three lines beside its large numbers. */
export const DETAIL_LENGTH_MAX = 270;
/** The side panel has room for about five lines above a chart. */
export const BASELINE_LENGTH_MAX = 410;

/** Returns the sentences that fit into `lengthMax` characters, but at least one, and the others. */
export function splitText(sentences: readonly string[], lengthMax: number): { shown: string; rest: string } {
  const count = sentences.findIndex(
    (_, index) => index > 0 && sentences.slice(0, index + 1).join(" ").length > lengthMax,
  );
  if (count < 0) return { shown: sentences.join(" "), rest: "" };
  return { shown: sentences.slice(0, count).join(" "), rest: sentences.slice(count).join(" ") };
}

/** In a window that is 900 pixels high, the side panel shows about nine rows of a chart, and scrolls for the rest. */
const PANEL_ROWS = 11;
/** A chart's title, note and axis take as much height as this many of its rows. */
const FRAME_ROWS = 2;

/** The first chart is always in the side panel, and the next ones follow for as long as they fit. */
export function splitCharts(
  charts: readonly AnyChart[],
  reservedRows: number,
): { panel: AnyChart[]; rest: AnyChart[] } {
  let rowsLeft = PANEL_ROWS - reservedRows;
  const count = charts.findIndex((chart, index) => {
    rowsLeft -=
      chart.type === "ranked" || chart.type === "heatMap" ? FRAME_ROWS + chart.rows.length : PANEL_ROWS;
    return index > 0 && rowsLeft < 0;
  });
  return count < 0
    ? { panel: [...charts], rest: [] }
    : { panel: charts.slice(0, count), rest: charts.slice(count) };
}
