/** Ranks candidates by one metric. Each row shows the mean, its confidence interval and the single runs. */
import { estimatesAxis, scaleOf } from "../../data/chart-axis.ts";
import { rankedTable } from "../../data/chart-tables.ts";
import {
  differenceText,
  estimateLines,
  meanText,
  quantityText,
  significanceText,
  spreadNote,
  tickText,
} from "../../data/chart-text.ts";
import type { RankedChartData, RankedChartRow } from "../../data/chart-types.ts";
import { ChartFrame, tip } from "./frame.tsx";
import { EstimateMarks } from "./marks.tsx";
import { fittedText, textWidth, widestText, wrappedText } from "./text.ts";

const GAP = 18;
const AXIS_HEIGHT = 22;
/** With less room than this beside the texts, the marks go on a line of their own. Twice as much must be left if names wrap. */
const PLOT_WIDTH_MIN = 100;

export function RankedChart({ data }: { readonly data: RankedChartData }) {
  return (
    <ChartFrame chart={data} table={rankedTable(data)}>
      {(width) => <Drawing data={data} width={width} />}
    </ChartFrame>
  );
}

function Drawing({ data, width }: { readonly data: RankedChartData; readonly width: number }) {
  const { rows, limit, unit } = data;
  const texts = rows.map((row) => textsOf(row, data));
  const { isStacked, nameWidth, left, right, valueEnd, rowHeight } = layoutOf(data, texts, width);

  const estimates = rows.map(({ estimate }) => estimate);
  // A value that was not simulated has no spread to zoom in on.
  const others = [
    ...(limit ? [limit.value] : []),
    ...(estimates.every(({ runCount }) => runCount === 0) ? [0] : []),
  ];
  const axis = estimatesAxis(
    estimates,
    others,
    unit,
    (right - left) /
      Math.max(
        70,
        widestText(
          texts.map(({ value }) => value),
          12,
        ) + 30,
      ),
  );
  const x = scaleOf(axis, left, right);
  const top = limit ? 18 : 0;
  const bottom = top + rows.length * rowHeight;
  // In stacked rows, the line of the objective leaves out the texts.
  const limitSpans = isStacked
    ? rows.map((_, index) => [top + (index + 1) * rowHeight - 28, top + (index + 1) * rowHeight])
    : [[top - 2, bottom]];
  return (
    <svg
      width={width}
      height={bottom + AXIS_HEIGHT}
      role="img"
      aria-label={`${data.title}. ${rows.map(({ name }, index) => `${name}: ${texts[index]?.value}`).join("; ")}`}
    >
      {axis.ticks.map((tick) => (
        <g key={tick}>
          {!isStacked && <line class="chart-grid" x1={x(tick)} x2={x(tick)} y1={top} y2={bottom} />}
          <text class="chart-small chart-middle" x={x(tick)} y={bottom + 12}>
            {tickText(tick, data)}
          </text>
        </g>
      ))}
      {limit && (
        <g>
          <path
            class="chart-limit"
            d={limitSpans.map(([from, to]) => `M${x(limit.value)} ${from}V${to}`).join("")}
          />
          <text
            class="chart-small chart-middle"
            x={Math.min(
              width - textWidth(limit.label, 12) / 2,
              Math.max(textWidth(limit.label, 12) / 2, x(limit.value)),
            )}
            y={7}
          >
            {limit.label}
          </text>
        </g>
      )}
      {rows.map(({ name, estimate, isLeading }, index) => {
        const { value, valueNote, change, changeNote } = texts[index] ?? NO_TEXTS;
        const y = isStacked ? rowHeight - 14 : rowHeight / 2;
        const [first, second] = [12, 27];
        const nameLines = isStacked
          ? [fittedText(name, nameWidth, 13, 600)]
          : wrappedText(name, nameWidth, 13, 600);
        const nameY = isStacked || nameLines.length > 1 ? first : y;
        const versus = change && changeNote ? `Against ${data.baseline}: ${change}, ${changeNote}` : "";
        return (
          <g
            key={name}
            class="chart-row"
            data-series={isLeading ? 0 : "other"}
            transform={`translate(0 ${top + index * rowHeight})`}
            {...tip([name, ...estimateLines(estimate, data), versus])}
          >
            <rect class="chart-hover" width={width} height={rowHeight} rx={4} />
            {nameLines.map((line, at) => (
              <text key={at} class={isLeading ? "chart-strong" : ""} x={2} y={at > 0 ? second : nameY}>
                {line}
              </text>
            ))}
            {axis.min === 0 && estimate.mean !== null ? (
              <rect
                class="chart-bar"
                x={left}
                y={y - 9}
                width={Math.max(1, x(estimate.mean) - left)}
                height={18}
                rx={2}
              />
            ) : (
              <line class="chart-grid" x1={left} x2={right} y1={y} y2={y} />
            )}
            <EstimateMarks
              name={name}
              estimate={estimate}
              quantity={data}
              axis={axis}
              at={(at, aside) => [x(at), y + aside]}
            />
            {estimate.mean !== null && estimate.runCount > 0 && (
              <circle class="chart-mean" cx={x(estimate.mean)} cy={y} r={6} />
            )}
            <text class="chart-strong chart-end" x={valueEnd} y={isStacked || valueNote ? first : y}>
              {value}
            </text>
            <text class="chart-small chart-end" x={valueEnd} y={second}>
              {valueNote}
            </text>
            <text
              class={isStacked ? "chart-small" : "chart-end"}
              x={isStacked ? 2 : width - 2}
              y={isStacked ? second : changeNote ? first : y}
            >
              {isStacked && changeNote ? `${change}, ${changeNote}` : change}
            </text>
            {!isStacked && (
              <text class="chart-small chart-end" x={width - 2} y={second}>
                {changeNote}
              </text>
            )}
          </g>
        );
      })}
    </svg>
  );
}

const NO_TEXTS = { value: "", valueNote: "", change: "", changeNote: "" };
type RowTexts = typeof NO_TEXTS;

function textsOf(
  { name, estimate, meanAtLeast, difference }: RankedChartRow,
  data: RankedChartData,
): RowTexts {
  return {
    value: meanAtLeast === undefined ? meanText(estimate, data) : `> ${quantityText(meanAtLeast, data)}`,
    valueNote: spreadNote(estimate, data),
    change: difference ? differenceText(difference, data) : name === data.baseline ? "baseline" : "",
    changeNote: difference ? significanceText(difference) : "",
  };
}

function layoutOf({ rows }: RankedChartData, texts: readonly RowTexts[], width: number) {
  const widest = (key: keyof RowTexts, sizePx: number, weight = 400): number =>
    widestText(
      texts.map((text) => text[key]),
      sizePx,
      weight,
    );
  const valueWidth = Math.max(widest("value", 13, 600), widest("valueNote", 12));
  const changeWidth = Math.max(widest("change", 13), widest("changeNote", 12));
  const widestName = widestText(
    rows.map(({ name }) => name),
    13,
    600,
  );
  const nameWidth = Math.min(0.35 * width, widestName);
  const valueEnd = width - 2 - (changeWidth > 0 ? changeWidth + GAP : 0);
  const [left, right] = [nameWidth + GAP, valueEnd - valueWidth - GAP];
  const fitsTwoLines = rows.every(({ name }) => wrappedText(name, nameWidth, 13, 600).length <= 2);
  if (fitsTwoLines && right - left >= (nameWidth < widestName ? 2 : 1) * PLOT_WIDTH_MIN)
    return { isStacked: false, nameWidth, left, right, valueEnd, rowHeight: 38 };
  const stackedNameWidth = width - widest("value", 13, 600) - GAP;
  return {
    isStacked: true,
    nameWidth: stackedNameWidth,
    left: 24,
    right: width - 28,
    valueEnd: width - 2,
    rowHeight: 66,
  };
}
