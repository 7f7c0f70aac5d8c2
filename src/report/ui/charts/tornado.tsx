/** Shows how much each parameter moves a metric, as bars that start at the baseline's value. */
import { cutDifference } from "../../../base/metrics/value-bounds.ts";
import { axisOf, scaleOf } from "../../data/chart-axis.ts";
import { tornadoTable } from "../../data/chart-tables.ts";
import { changeText, differenceText, significanceText } from "../../data/chart-text.ts";
import type { TornadoBar, TornadoChartData } from "../../data/chart-types.ts";
import { ChartFrame, tip } from "./frame.tsx";
import { OUTCOME_HEALTH } from "./marks.tsx";
import { fittedText, widestText } from "./text.ts";

const HEADING_HEIGHT = 24;
const BAR_HEIGHT = 36;
const GAP = 14;

export function TornadoChart({ data }: { readonly data: TornadoChartData }) {
  return (
    <ChartFrame chart={data} table={tornadoTable(data)}>
      {(width) => <Drawing data={data} width={width} />}
    </ChartFrame>
  );
}

function Drawing({ data, width }: { readonly data: TornadoChartData; readonly width: number }) {
  const bars = data.groups.flatMap((group) => group.bars);
  const effectText = ({ difference }: TornadoBar): string =>
    difference ? differenceText(difference, data) : "unknown";
  const labelWidth = Math.min(0.3 * width, widestText(bars.map(stepText)));
  const valueWidth = Math.max(
    widestText(bars.map(effectText), 13, 600),
    widestText(bars.map(resultText), 12),
  );
  const [left, right] = [labelWidth + 2 * GAP, width - valueWidth - GAP];
  const axis = differenceAxis(bars, data.unit, (right - left) / 90);
  const x = scaleOf(axis, left, right);
  let bottom = 0;
  const groups = data.groups.map((group) => {
    const top = bottom;
    bottom += HEADING_HEIGHT + group.bars.length * BAR_HEIGHT;
    return { ...group, top };
  });
  const summary = data.groups.flatMap(({ name, bars: own }) =>
    own.map((bar) => `${name} ${stepText(bar)}: ${effectText(bar)}`),
  );
  return (
    <svg width={width} height={bottom + 22} role="img" aria-label={`${data.title}. ${summary.join("; ")}`}>
      {axis.ticks.map((tick) => (
        <g key={tick}>
          <line
            class={tick === 0 ? "chart-zero" : "chart-grid"}
            x1={x(tick)}
            x2={x(tick)}
            y1={HEADING_HEIGHT}
            y2={bottom}
          />
          <text class="chart-small chart-middle" x={x(tick)} y={bottom + 12}>
            {changeText(tick, data)}
          </text>
        </g>
      ))}
      {groups.map(({ name, bars: own, top }) => (
        <g key={name} transform={`translate(0 ${top})`}>
          <text class="chart-strong chart-halo" x={2} y={14}>
            {fittedText(name, width, 13, 600)}
          </text>
          {own.map((bar, index) => {
            const { mean = 0, margin = null } = bar.difference ?? {};
            const cut = bar.difference && cutDifference(bar.difference, data);
            const y = BAR_HEIGHT / 2;
            return (
              <g
                key={bar.to}
                class="chart-row"
                data-health={OUTCOME_HEALTH[bar.outcome]}
                transform={`translate(0 ${HEADING_HEIGHT + index * BAR_HEIGHT})`}
                {...tip([name, stepText(bar), `${effectText(bar)}, ${resultText(bar)}`])}
              >
                <rect class="chart-hover" width={width} height={BAR_HEIGHT} rx={4} />
                <text x={GAP} y={y}>
                  {fittedText(stepText(bar), labelWidth)}
                </text>
                <rect
                  class="chart-effect"
                  x={Math.min(x(0), x(mean))}
                  y={y - 10}
                  width={Math.abs(x(mean) - x(0))}
                  height={20}
                  rx={2}
                />
                {margin ? (
                  <path
                    class="chart-interval"
                    d={`M${x(cut?.low ?? mean - margin)},${y}H${x(cut?.high ?? mean + margin)}`}
                  />
                ) : null}
                <text class="chart-strong chart-end" x={width - 2} y={y - 7}>
                  {effectText(bar)}
                </text>
                <text class="chart-small chart-end chart-outcome" x={width - 2} y={y + 8}>
                  {resultText(bar)}
                </text>
              </g>
            );
          })}
        </g>
      ))}
    </svg>
  );
}

/** Intervals widen the axis by at most half, so that the bars stay visible. */
function differenceAxis(bars: readonly TornadoBar[], unit: string, tickCount: number) {
  const differences = bars.flatMap(({ difference }) => difference ?? []);
  const widest = Math.max(0, ...differences.map(({ mean }) => Math.abs(mean))) / 2;
  const ends = differences.flatMap(({ mean, margin }) =>
    [-1, 1].map((sign) => mean + sign * Math.min(widest, margin ?? 0)),
  );
  return axisOf(Math.min(0, ...ends), Math.max(0, ...ends), unit, tickCount);
}

function stepText({ from, to }: TornadoBar): string {
  return `${from} → ${to}`;
}

function resultText({ difference, outcome }: TornadoBar): string {
  if (difference === null) return "not reached in some runs";
  return outcome === "better" || outcome === "worse" ? outcome : significanceText(difference);
}
