/** Draws the cumulative distribution of waits under each policy, on a logarithmic axis. */
import { useState } from "preact/hooks";
import { amountText, percentText, valueText } from "../../../base/metrics/metric-text.ts";
import { axisOf, scaleOf } from "../../data/chart-axis.ts";
import { distributionTable } from "../../data/chart-tables.ts";
import type { DistributionChartData, DistributionCurve, DistributionGroup } from "../../data/chart-types.ts";
import { Select } from "../common/controls.tsx";
import { ChartFrame, tip } from "./frame.tsx";
import { Grid, legendOf, SERIES_COLOURS } from "./marks.tsx";

const PLOT_HEIGHT = 170;
const LEFT = 48;
const TICKS_S = [1, 10, 60, 600, 3_600, 21_600, 86_400, 864_000, 8_640_000];

export function DistributionChart({ data }: { readonly data: DistributionChartData }) {
  const [index, setIndex] = useState(0);
  const group = data.groups[index] ?? data.groups[0];
  if (group === undefined) return null;
  const options = data.groups.map(({ name }, value) => ({ value, label: name }));
  const controls = options.length > 1 && (
    <Select label="Show" value={index} options={options} onChange={setIndex} />
  );
  return (
    <ChartFrame chart={data} table={distributionTable(group)} controls={controls}>
      {(width) => <Drawing group={group} width={width} />}
    </ChartFrame>
  );
}

function Drawing({ group, width }: { readonly group: DistributionGroup; readonly width: number }) {
  const curves = group.curves.map((curve, index) => ({ ...curve, series: index % SERIES_COLOURS }));
  const legend = legendOf(
    curves.map((curve) => ({ text: `${curve.name}${remarkOn(curve, group.noun)}`, series: curve.series })),
    width,
  );
  const drawn = curves.filter(({ count }) => count > 0);
  const longest = 1.3 * Math.max(10, ...drawn.map(({ steps }) => steps.at(-1)?.seconds ?? 0));
  const lowest = Math.min(0.99, ...drawn.map(({ steps, count }) => (steps[0]?.started ?? 0) / count));
  const fractions = axisOf(lowest, 1, "share", 5);
  const box = {
    left: LEFT,
    right: width - 8,
    top: legend.height + 12,
    bottom: legend.height + 12 + PLOT_HEIGHT,
  };
  const across = scaleOf({ min: 0, max: Math.log(longest) }, box.left, box.right);
  const [x, y] = [(seconds: number) => across(Math.log(seconds)), scaleOf(fractions, box.bottom, box.top)];
  return (
    <svg
      width={width}
      height={box.bottom + 40}
      role="img"
      aria-label={`${group.name}. The table has the values.`}
    >
      {legend.items}
      <Grid
        box={box}
        across={TICKS_S.filter((tick) => tick <= longest).map((tick) => [x(tick), valueText(tick, "s")])}
        up={fractions.ticks.map((tick) => [y(tick), percentText(tick)])}
        title={`${group.name}, by wait (logarithmic)`}
      />
      {drawn.map((curve) => {
        const steps = curve.steps.map(({ seconds, started }) => [x(seconds), y(started / curve.count)]);
        const path = `M${steps[0]}${steps.map(([right, top]) => `H${right}V${top}`).join("")}H${box.right}`;
        return (
          <g key={curve.name} data-series={curve.series} {...tip(tipLines(curve, group.noun))}>
            <path class="chart-line" d={path} />
            <path class="chart-line-hover" d={path} />
          </g>
        );
      })}
    </svg>
  );
}

function remarkOn({ count, censored }: DistributionCurve, noun: string): string {
  if (count === 0) return ` (no ${noun}s)`;
  return censored === 0 ? "" : ` (${percentText(censored / count)} not started)`;
}

function tipLines(curve: DistributionCurve, noun: string): string[] {
  const { name, count, steps } = curve;
  const quantiles = [0.5, 0.95, 0.99].map((fraction) => {
    const step = steps.find(({ started }) => started >= fraction * count);
    return `${percentText(fraction)} ${step === undefined ? "not reached" : `within ${valueText(step.seconds, "s")}`}`;
  });
  return [name, `${amountText(count, "pods")} ${noun}s${remarkOn(curve, noun)}`, ...quantiles];
}
