/** Plots a metric against a parameter, such as a timer or the number of nodes. */
import { axisOf, estimatesAxis, scaleOf } from "../../data/chart-axis.ts";
import { responseTable } from "../../data/chart-tables.ts";
import { estimateLines, meanText, tickText } from "../../data/chart-text.ts";
import type { Limit, ResponseChartData, ResponsePoint } from "../../data/chart-types.ts";
import { ChartFrame, tip } from "./frame.tsx";
import { EstimateMarks, HealthDot, legendOf, SERIES_COLOURS, stateEntries } from "./marks.tsx";
import { fittedText, widestText } from "./text.ts";

const PLOT_HEIGHT = 190;
/** The distance between the points of different lines at the same x. */
const DODGE = 12;
/** The room that the value of a point needs beside it. */
const VALUE_WIDTH = 75;

/** The label of a narrow step is wider than the step. */
const LABEL_OVERHANG = 14;

export function ResponseChart({ data }: { readonly data: ResponseChartData }) {
  return (
    <ChartFrame chart={data} table={responseTable(data)}>
      {(width) => <Drawing data={data} width={width} />}
    </ChartFrame>
  );
}

function Drawing({ data, width }: { readonly data: ResponseChartData; readonly width: number }) {
  const { lines, limit, unit, categories, xTitle, states, hasSteps } = data;
  const points = lines.flatMap((line) => line.points);
  const names =
    lines.length > 1 ? lines.map(({ name }, index) => ({ text: name, series: index % SERIES_COLOURS })) : [];
  const legend = legendOf(
    [
      ...names,
      ...stateEntries(
        states,
        points.map(({ health }) => health),
      ),
    ],
    width,
  );
  const axis = estimatesAxis(
    points.map(({ estimate }) => estimate),
    [...(limit ? [limit.value] : []), ...(data.covers ?? [])],
    unit,
    5,
  );
  const [top, left] = [
    legend.height + 22,
    widestText(
      axis.ticks.map((tick) => tickText(tick, data)),
      12,
    ) + 10,
  ];
  const bottom = top + PLOT_HEIGHT;
  const y = scaleOf(axis, bottom, top);
  const across = acrossAxis(data, left, hasSteps ? width - LABEL_OVERHANG : width);
  const showsValues =
    !hasSteps &&
    lines.length === 1 &&
    across.step >= VALUE_WIDTH &&
    new Set(points.map(({ x }) => x)).size === points.length;
  const marks = points.map(({ x, estimate }) => ({ x: across.x(x), y: y(estimate.mean ?? axis.max) }));
  const nameOf = ({ x }: ResponsePoint): string => `${xTitle}: ${categories?.[x] ?? x}`;
  return (
    <svg
      width={width}
      height={bottom + 44}
      role="img"
      aria-label={`${data.title}. The table has the values.`}
    >
      {legend.items}

      {axis.ticks.map((tick) => (
        <g key={tick}>
          <line class="chart-grid" x1={left} x2={width} y1={y(tick)} y2={y(tick)} />
          <text class="chart-small chart-end" x={left - 8} y={y(tick)}>
            {tickText(tick, data)}
          </text>
        </g>
      ))}
      {limit && <LimitBand limit={limit} y={y(limit.value)} box={{ left, right: width, top, bottom }} />}
      {across.ticks.map(({ at, text }) => (
        <text key={at} class="chart-middle" x={across.x(at)} y={bottom + 18}>
          {text}
        </text>
      ))}
      <text class="chart-small chart-middle" x={(left + width) / 2} y={bottom + 36}>
        {fittedText(xTitle, width - left, 12)}
      </text>
      {lines.map((line, index) => {
        const dodge =
          Math.min(hasSteps ? 0 : DODGE, across.step / (lines.length + 1)) * (index - (lines.length - 1) / 2);
        const x = (point: ResponsePoint): number => across.x(point.x) + dodge;
        return (
          <g key={line.name} data-series={index % SERIES_COLOURS}>
            {line.isJoined && (
              <path class="chart-line" d={linePath(line.points, x, y, hasSteps ? across.step : 0)} />
            )}
            {line.points.map((point, at) => {
              const { estimate, health, label, details = [] } = point;
              const middle = y(estimate.mean ?? estimate.runs[0]?.value ?? axis.max);
              const name = lines.length > 1 ? `${line.name}, ${nameOf(point)}` : nameOf(point);
              return (
                <g
                  key={at}
                  {...tip([
                    name,
                    (health && states?.[health]) ?? "",
                    ...estimateLines(estimate, data),
                    ...details,
                  ])}
                >
                  <circle class="chart-hover" cx={x(point)} cy={middle} r={16} />
                  <EstimateMarks
                    name={name}
                    estimate={estimate}
                    quantity={data}
                    axis={axis}
                    at={(value, aside) => [x(point) + aside, y(value)]}
                  />
                  {health ? (
                    <HealthDot health={health} x={x(point)} y={middle} />
                  ) : (
                    estimate.mean !== null &&
                    !hasSteps && <circle class="chart-mean" cx={x(point)} cy={middle} r={5.5} />
                  )}
                  {showsValues && (
                    <text
                      class="chart-small chart-halo"
                      x={x(point) + 12}
                      y={middle + (middle > bottom - 24 ? -11 : 11)}
                    >
                      {meanText(estimate, data)}
                    </text>
                  )}
                  {label && (
                    <PointLabel text={label} x={x(point)} y={middle} marks={marks} isAbove={line.isJoined} />
                  )}
                </g>
              );
            })}
          </g>
        );
      })}
    </svg>
  );
}

interface PointLabelProps {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  /** The positions of all points. */
  readonly marks: readonly { readonly x: number; readonly y: number }[];
  /** True if a line or a value is beside the point. */
  readonly isAbove: boolean;
}

/** The distances of a label's centre from its point, the preferred one first. */
const LABEL_OFFSETS = [
  [-40, 0],
  [-36, -26],
  [36, -26],
  [40, 0],
  [-36, 26],
  [36, 26],
] as const;

/** Rings a point, and ties it to a label at the place that covers the fewest other points. */
function PointLabel({ text, x, y, marks, isAbove }: PointLabelProps) {
  const covered = ([dx, dy]: readonly [number, number]): number =>
    marks.filter((mark) => Math.abs(mark.x - x - dx) < 32 && Math.abs(mark.y - y - dy) < 18).length;
  const [dx, dy] = LABEL_OFFSETS.slice(isAbove ? 1 : 0).reduce((best, one) =>
    covered(one) < covered(best) ? one : best,
  );
  return (
    <g>
      <circle class="chart-ring" cx={x} cy={y} r={11} />
      <line class="chart-ring" x1={x + 0.27 * dx} y1={y + 0.27 * dy} x2={x + 0.55 * dx} y2={y + 0.55 * dy} />
      <text class="chart-strong chart-halo chart-middle" x={x + dx} y={y + dy}>
        {text}
      </text>
    </g>
  );
}

/** The horizontal axis. `step` is the distance between neighbouring values in pixels. */
function acrossAxis({ categories, lines, hasSteps }: ResponseChartData, left: number, right: number) {
  const values =
    categories?.map((_, index) => index) ?? lines.flatMap(({ points }) => points.map(({ x }) => x));
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const margin = Math.max(0.6, (high - low) / 12);
  const x = scaleOf({ min: low - margin, max: high + margin }, left, right);
  const step = (right - left) / (high - low + 2 * margin);
  if (categories === undefined) {
    const ticks = axisOf(low, high, "", (right - left) / 40).ticks.filter(
      (at) => Number.isInteger(at) && at > low - margin && at < high + margin,
    );
    return { x, step, ticks: ticks.map((at) => ({ at, text: String(at) })) };
  }
  const every = Math.ceil((hasSteps ? widestText(categories, 13) + 12 : 44) / step);
  const ticks = categories.map((text, at) => ({ at, text: fittedText(text, every * step - 6) }));
  return { x, step, ticks: ticks.filter(({ at }) => at % every === 0) };
}

/** The line has a gap at each point without a mean. It is level for `stepWidth` pixels around each point. */
function linePath(
  points: readonly ResponsePoint[],
  x: (point: ResponsePoint) => number,
  y: (value: number) => number,
  stepWidth: number,
): string {
  return points
    .map((point, index) => {
      const { mean } = point.estimate;
      return mean === null
        ? ""
        : `${points[index - 1]?.estimate.mean == null ? "M" : "L"}${x(point) - stepWidth / 2},${y(mean)}${stepWidth > 0 ? `h${stepWidth}` : ""}`;
    })
    .join("");
}

interface LimitBandProps {
  readonly limit: Limit;
  readonly y: number;
  readonly box: Readonly<Record<"left" | "right" | "top" | "bottom", number>>;
}

function LimitBand({ limit: { label, excludes }, y, box: { left, right, top, bottom } }: LimitBandProps) {
  const [from, to] = excludes === "above" ? [top, y] : [y, bottom];
  return (
    <g>
      <rect class="chart-excluded" x={left} y={from} width={right - left} height={to - from} />
      <line class="chart-limit" x1={left} x2={right} y1={y} y2={y} />
      <text
        class="chart-small chart-end"
        x={right - 4}
        y={excludes === "above" || y > bottom - 16 ? y - 10 : y + 11}
      >
        {label}
      </text>
    </g>
  );
}
