/** Places each policy by its means of two metrics. */
import { estimatesAxis, scaleOf } from "../../data/chart-axis.ts";
import { tradeOffTable } from "../../data/chart-tables.ts";
import { meanText, tickText } from "../../data/chart-text.ts";
import type { TradeOffAxis, TradeOffChartData } from "../../data/chart-types.ts";
import { ChartFrame, tip } from "./frame.tsx";
import { EstimateMarks, Grid, SERIES_COLOURS } from "./marks.tsx";
import { fittedText, textWidth, widestText } from "./text.ts";

const [TOP, BOTTOM] = [36, 236];
const LINE_HEIGHT = 14;

export function TradeOffChart({ data }: { readonly data: TradeOffChartData }) {
  return (
    <ChartFrame chart={data} table={tradeOffTable(data)}>
      {(width) => <Drawing data={data} width={width} />}
    </ChartFrame>
  );
}

function Drawing({ data, width }: { readonly data: TradeOffChartData; readonly width: number }) {
  // The single runs of two metrics cannot be drawn along one line, so only the means and intervals remain.
  const points = data.points.map(({ name, x, y, series }, index) => ({
    name,
    series: (series ?? index) % SERIES_COLOURS,
    x: { ...x, runs: [] },
    y: { ...y, runs: [] },
  }));
  const axisOf = (key: "x" | "y", ticks: number) =>
    estimatesAxis(
      points.map((point) => point[key]),
      // With clipped intervals, means that differ only by chance would look far apart.
      points.flatMap((point) => point[key].interval ?? []),
      data[key].unit,
      ticks,
    );
  const [xAxis, yAxis] = [axisOf("x", width / 110), axisOf("y", 4)];
  const left =
    widestText(
      yAxis.ticks.map((tick) => tickText(tick, data.y)),
      12,
    ) + 10;
  const box = { left, right: width - 24, top: TOP, bottom: BOTTOM };
  const [x, y] = [scaleOf(xAxis, box.left, box.right), scaleOf(yAxis, BOTTOM, TOP)];
  const placed = points.map((point) => ({ ...point, cx: x(point.x.mean ?? 0), cy: y(point.y.mean ?? 0) }));
  const labels = labelsOf(
    placed,
    width,
    points.some(({ x }) => x.interval !== null),
  );
  return (
    <svg
      width={width}
      height={BOTTOM + 40}
      role="img"
      aria-label={`${data.title}. The table has the values.`}
    >
      <text class="chart-small" y={10}>
        {fittedText(titleOf(data.y), width, 12)}
      </text>
      <Grid
        box={box}
        across={xAxis.ticks.map((tick) => [x(tick), tickText(tick, data.x)])}
        up={yAxis.ticks.map((tick) => [y(tick), tickText(tick, data.y)])}
        title={titleOf(data.x)}
      />
      {placed.map(({ name, series, cx, cy, ...means }) => (
        <g
          key={name}
          data-series={series}
          {...tip([
            name,
            ...(["y", "x"] as const).map((key) => `${data[key].title}: ${meanText(means[key], data[key])}`),
          ])}
        >
          <EstimateMarks
            name={name}
            estimate={means.x}
            quantity={data.x}
            axis={xAxis}
            at={(at, aside) => [x(at), cy + aside]}
          />
          <EstimateMarks
            name={name}
            estimate={means.y}
            quantity={data.y}
            axis={yAxis}
            at={(at, aside) => [cx + aside, y(at)]}
          />
          <circle class="chart-mean" cx={cx} cy={cy} r={6} />
        </g>
      ))}
      {labels.map(({ name, left, right, top }, index) => {
        const { cx = 0, cy = 0, series } = placed[index] ?? {};
        // A name that had to move away gets a line to its point.
        return (
          Math.abs(top - cy) > LINE_HEIGHT && (
            <line
              key={name}
              class="chart-leader"
              data-series={series}
              x1={cx}
              y1={cy}
              x2={left > cx ? left - 2 : right + 2}
              y2={top}
            />
          )
        );
      })}
      {labels.map(({ name, left, top }, index) => (
        <text
          key={name}
          class="chart-strong chart-halo chart-series"
          data-series={points[index]?.series}
          x={left}
          y={top}
        >
          {name}
        </text>
      ))}
    </svg>
  );
}

function titleOf({ title, hint }: TradeOffAxis): string {
  return hint === "" ? title : `${title}, ${hint}`;
}

/** Puts each name beside its point, on the nearest line that is free of other names and points. */
function labelsOf(
  points: readonly { name: string; cx: number; cy: number }[],
  width: number,
  hasIntervals: boolean,
) {
  const taken = points.map(({ cx, cy }) => ({ left: cx - 4, right: cx + 4, top: cy }));
  return points.map(({ name, cx, cy }) => {
    const own = textWidth(name, 13, 600);
    const sides = [cx + 9, cx - 9 - own].filter((left) => left >= 0 && left + own <= width);
    const isFree = ({ left, top }: { left: number; top: number }): boolean =>
      top > TOP - LINE_HEIGHT &&
      top < BOTTOM &&
      !taken.some(
        (other) =>
          Math.abs(other.top - top) < LINE_HEIGHT - 1 && other.left < left + own && left < other.right,
      );
    const lines = points.flatMap((_, line) => [cy - 9 - line * LINE_HEIGHT, cy + 9 + line * LINE_HEIGHT]);
    const places = [...(hasIntervals ? [] : [cy]), ...lines].flatMap((top) =>
      sides.map((left) => ({ left, top })),
    );
    const { left, top } = places.find(isFree) ?? { left: sides[0] ?? 0, top: cy };
    const label = { name, left, right: left + own, top };
    taken.push(label);
    return label;
  });
}
