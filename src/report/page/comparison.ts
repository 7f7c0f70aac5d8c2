/**
 * Draws the policy comparison: for each metric, a dot for the mean and a line for its 95 % confidence
 * interval.
 */

import * as Plot from "@observablehq/plot";
import { preciseValueText, timeUnitUs } from "../../base/metrics/metric-text.js";
import type { PageData } from "../page-data.js";
import { colourOf, element, TRANSPARENT } from "./colours.js";

export function drawComparison(root: HTMLElement, { policies, comparison }: PageData, width: number): void {
  const columns = width > 700 ? 2 : 1;
  const grid = element("div", columns === 2 ? "pair" : "");
  for (const { title, unit, estimates } of comparison) {
    const scale = unit === "share" ? 100 : 1;
    const points = estimates.flatMap((estimate, index) =>
      estimate === null
        ? []
        : [
            {
              index,
              policy: policies[index] ?? "",
              mean: estimate.mean * scale,
              // A confidence interval can extend below 0 or above 100 %, which are impossible values, so the
              // drawn interval is clamped.
              low: Math.max(0, estimate.low * scale),
              high: unit === "share" ? Math.min(100, estimate.high * scale) : estimate.high * scale,
            },
          ],
    );
    const [low, high] = [
      Math.min(...points.map((one) => one.low)),
      Math.max(...points.map((one) => one.high)),
    ];
    // If all values are equal, the axis extends one unit to each side.
    const domain = high - low > 1e-6 * Math.max(1, high) ? {} : { domain: [low - 1, high + 1] };
    const tickFormat =
      timeUnitUs(unit) === undefined ? {} : { tickFormat: (value: number) => preciseValueText(value, unit) };
    const cell = element("div");
    cell.append(
      element("h3", "", unit === "share" ? `${title}, %` : title),
      Plot.plot({
        width: Math.floor(width / columns) - 16,
        height: 34 + policies.length * 26,
        marginLeft: 110,
        marginRight: 24,
        marginTop: 6,
        marginBottom: 26,
        style: TRANSPARENT,
        ariaLabel: title,
        x: { label: null, grid: true, nice: true, ticks: 4, ...domain, ...tickFormat },
        y: {
          domain: policies,
          label: null,
          tickSize: 0,
          tickFormat: (name: string) => (name.length > 17 ? `${name.slice(0, 16)}…` : name),
        },
        marks: [
          Plot.ruleY(points, {
            x1: "low",
            x2: "high",
            y: "policy",
            strokeWidth: 3,
            strokeOpacity: 0.45,
            stroke: (point: { index: number }) => colourOf(point.index),
          }),
          Plot.dot(points, {
            x: "mean",
            y: "policy",
            r: 5,
            fill: (point: { index: number }) => colourOf(point.index),
          }),
        ],
      }),
    );
    grid.append(cell);
  }
  root.append(grid);
}
