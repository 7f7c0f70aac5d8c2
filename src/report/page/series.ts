/** Draws one small chart for each time series, with the failures as grey bands. */
import * as Plot from "@observablehq/plot";
import type { PageData } from "../page-data.js";
import { colourOf, element, legend, TRANSPARENT } from "./colours.js";
import { labelsOf } from "./labels.js";
import { timeText, timeTicks } from "./time.js";

const FLOORS = [0.999, 0.99, 0.9, 0.5, 0];
const [LEFT, RIGHT] = [52, 12];
const LINE_HEIGHT = 14;

export function drawSeries(root: HTMLElement, data: PageData, width: number): void {
  const { policies, startSeconds, endSeconds, incidents, series } = data;
  const bands = incidents
    .filter(({ from, to }) => from < endSeconds && (to ?? endSeconds) > startSeconds)
    .map(({ name, from, to }) => ({
      name,
      from: Math.max(from, startSeconds),
      // A minimum width keeps very short failures visible.
      to: Math.min(endSeconds, Math.max(to ?? endSeconds, from + (endSeconds - startSeconds) / 300)),
    }));
  const pixels = (seconds: number): number =>
    LEFT + ((width - LEFT - RIGHT) * (seconds - startSeconds)) / (endSeconds - startSeconds);
  const labels = labelsOf(
    bands.map(({ name, from }) => ({ name, x: pixels(from) })),
    LEFT,
    width - RIGHT,
  );
  const marginTop = 4 + LINE_HEIGHT * Math.max(1, ...labels.map(({ row }) => row + 1));
  if (policies.length > 1) root.append(legend(policies));
  for (const { title, isFraction, stepSeconds, values } of series) {
    const lines = values.flatMap((row, policy) =>
      row.map((value, index) => ({ policy, at: startSeconds + index * stepSeconds, value })),
    );
    const lowest = Math.min(1, ...lines.map(({ value }) => value));
    const low = isFraction ? (FLOORS.find((floor) => floor <= lowest) ?? 0) : 0;
    const high = isFraction ? 1 : Math.max(1, ...lines.map(({ value }) => value));
    root.append(element("h3", "", title));
    const chart = element("div", "course");
    chart.append(
      Plot.plot({
        width,
        height: 132 + marginTop,
        marginLeft: LEFT,
        marginRight: RIGHT,
        marginTop,
        marginBottom: 28,
        style: TRANSPARENT,
        ariaLabel: `${title} over time`,
        x: {
          domain: [startSeconds, endSeconds],
          label: null,
          tickFormat: timeText,
          ticks: timeTicks(startSeconds, endSeconds, width < 500 ? 5 : 9),
        },
        y: {
          domain: [low, high],
          grid: true,
          label: null,
          ticks: 4,
          tickFormat: (value: number) =>
            isFraction ? `${Number((100 * value).toFixed(2))} %` : String(value),
        },
        marks: [
          Plot.rectX(bands, {
            x1: "from",
            x2: "to",
            y1: low,
            y2: high,
            fill: "currentColor",
            fillOpacity: 0.1,
          }),
          ...labels.map(({ text, x, row }) =>
            Plot.text([text], {
              frameAnchor: "top-left",
              textAnchor: "start",
              lineAnchor: "bottom",
              fill: "currentColor",
              dx: x - LEFT,
              dy: -4 - row * LINE_HEIGHT,
            }),
          ),
          Plot.lineY(lines, {
            x: "at",
            y: "value",
            z: "policy",
            curve: "step-after",
            strokeWidth: 2,
            stroke: (line: { policy: number }) => colourOf(line.policy),
          }),
        ],
      }),
    );
    root.append(chart);
  }
}
