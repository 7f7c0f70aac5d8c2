/** The parts that several charts draw. */
import type { Axis } from "../../data/chart-axis.ts";
import { quantityText } from "../../data/chart-text.ts";
import type { ComparisonOutcome, Estimate, Quantity } from "../../data/chart-types.ts";
import type { Health } from "../../data/report.ts";
import { HEALTH_PATHS } from "../common/badge.tsx";
import { tip } from "./frame.tsx";
import { fittedText, textWidth } from "./text.ts";

export const OUTCOME_HEALTH: Readonly<Record<ComparisonOutcome, Health>> = {
  better: "ok",
  worse: "down",
  changed: "unknown",
  same: "unknown",
  unclear: "unknown",
};

export const SERIES_COLOURS = 8;

type Ticks = readonly (readonly [position: number, text: string])[];

interface GridProps {
  readonly box: Readonly<Record<"left" | "right" | "top" | "bottom", number>>;
  readonly across: Ticks;
  readonly up: Ticks;
  /** The title of the horizontal axis. */
  readonly title: string;
}

export function Grid({ box: { left, right, top, bottom }, across, up, title }: GridProps) {
  return (
    <>
      {up.map(([y, text]) => (
        <g key={y}>
          <line class="chart-grid" x1={left} x2={right} y1={y} y2={y} />
          <text class="chart-small chart-end" x={left - 8} y={y}>
            {text}
          </text>
        </g>
      ))}
      {across.map(([x, text]) => (
        <g key={x}>
          <line class="chart-grid" x1={x} x2={x} y1={top} y2={bottom} />
          <text class="chart-small chart-middle" x={x} y={bottom + 14}>
            {text}
          </text>
        </g>
      ))}
      <text class="chart-small chart-middle" x={(left + right) / 2} y={bottom + 32}>
        {fittedText(title, right - left + 16, 12)}
      </text>
    </>
  );
}

interface EstimateMarksProps {
  readonly name: string;
  readonly estimate: Estimate;
  readonly quantity: Quantity;
  readonly axis: Axis;
  /** The position of a value. `aside` moves it at right angles to the value axis. */
  readonly at: (value: number, aside: number) => readonly [x: number, y: number];
}

/** Draws the confidence interval and the single runs. An end of the interval that is beyond the axis has no cap. */
export function EstimateMarks({
  name,
  estimate: { interval, runs },
  quantity,
  axis,
  at,
}: EstimateMarksProps) {
  const caps = interval?.filter((end) => end >= axis.min && end <= axis.max) ?? [];
  return (
    <>
      {runs.map(({ replication, value, censored }) => {
        // The offset keeps runs with equal values from hiding each other.
        const [x, y] = at(value, runs.length > 1 ? ((replication * 3) % 7) * 2 - 6 : 0);
        const text = `${censored ? "Not reached after " : ""}${quantityText(value, quantity)}`;
        return (
          <circle
            key={replication}
            class="chart-run"
            data-censored={censored}
            cx={x}
            cy={y}
            r={censored ? 4 : 3}
            {...tip([name, `Replication ${replication}: ${text}`])}
          />
        );
      })}
      {interval && interval[0] < interval[1] && (
        <path
          class="chart-interval"
          d={`M${at(interval[0], 0)}L${at(interval[1], 0)}${caps.map((end) => `M${at(end, -4)}L${at(end, 4)}`).join("")}`}
        />
      )}
    </>
  );
}

/** A disc with the icon of a health state, centred on `x` and `y`. */
export function HealthDot({
  health,
  x,
  y,
}: {
  readonly health: Health;
  readonly x: number;
  readonly y: number;
}) {
  return (
    <g class="chart-health" data-health={health} transform={`translate(${x} ${y})`}>
      <circle r={8} />
      <path d={HEALTH_PATHS[health]} transform="scale(.8) translate(-6 -6)" />
    </g>
  );
}

export interface LegendEntry {
  readonly text: string;
  readonly health?: Health;
  /** The index of a series colour. */
  readonly series?: number | "other";
}

export function stateEntries(
  states: Readonly<Partial<Record<Health, string>>> = {},
  used: readonly (Health | undefined)[],
): LegendEntry[] {
  return (Object.keys(HEALTH_PATHS) as Health[]).flatMap((health) => {
    const text = states[health];
    return text !== undefined && used.includes(health) ? [{ text, health }] : [];
  });
}

const LEGEND_LINE = 22;

/** Lays out a legend in as many lines as it needs. It is inside the chart, so that an exported file has it too. */
export function legendOf(entries: readonly LegendEntry[], width: number) {
  let [x, y] = [0, 0];
  const items = entries.map(({ text, health, series }) => {
    const own = textWidth(text, 12) + 40;
    if (x > 0 && x + own - 16 > width) [x, y] = [0, y + LEGEND_LINE];
    x += own;
    return (
      <g key={text} transform={`translate(${x - own} ${y + 10})`} data-series={series}>
        {health ? <HealthDot health={health} x={9} y={0} /> : <circle class="chart-mean" cx={9} r={5} />}
        <text class="chart-small" x={22}>
          {text}
        </text>
      </g>
    );
  });
  return { items, height: entries.length === 0 ? 0 : y + LEGEND_LINE };
}
