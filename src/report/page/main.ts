/** Draws the report's charts, and redraws them when the page width changes. */
import type { PageData } from "../page-data.js";
import { drawBreakdowns } from "./breakdowns.js";
import { drawComparison } from "./comparison.js";
import { drawPlacement } from "./placement.js";
import { drawSeries } from "./series.js";

const data = JSON.parse(document.getElementById("data")?.textContent ?? "{}") as PageData;

const CHARTS = {
  series: drawSeries,
  breakdowns: drawBreakdowns,
  comparison: drawComparison,
} as const;

function draw(): void {
  for (const [id, drawChart] of Object.entries(CHARTS)) {
    const root = document.getElementById(id);
    if (root === null) continue;
    root.replaceChildren();
    drawChart(root, data, root.clientWidth);
  }
}

const placement = document.getElementById("placement");
if (placement !== null) drawPlacement(placement, data);
let drawnWidth = 0;
new ResizeObserver(() => {
  const width = document.querySelector("main")?.clientWidth ?? 0;
  if (width === drawnWidth) return;
  drawnWidth = width;
  draw();
}).observe(document.body);
