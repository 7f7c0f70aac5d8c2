/** Shows how much of its limit each input of an objective uses. */
import type { MarginChartData } from "../../data/run-brief.ts";
import { ChartFrame, tip } from "./frame.tsx";
import { fittedText, widestText } from "./text.ts";

const ROW_HEIGHT = 22;
const GAP = 14;
/** From this fraction on, an error of a quarter in the input misses the objective. */
const TIGHT = 0.8;

export function MarginChart({ data }: { readonly data: MarginChartData }) {
  const rows = data.groups.flatMap(({ label, margins }) =>
    margins.map(({ condition, now, missed, field }) => [label, condition, now, missed, field]),
  );
  return (
    <ChartFrame chart={data} table={[["Objective", "Holds while", "Input", "Limit", "Field"], ...rows]}>
      {(width) => <Drawing data={data} width={width} />}
    </ChartFrame>
  );
}

function Drawing({ data, width }: { readonly data: MarginChartData; readonly width: number }) {
  const all = data.groups.flatMap(({ margins }) => margins);
  const labelWidth = Math.min(0.7 * width, widestText(all.map(({ condition }) => condition)));
  const left = labelWidth + 2 * GAP;
  const nowWidth =
    width - left > 200
      ? widestText(
          all.map(({ now }) => now),
          12,
        ) + GAP
      : 0;
  const length = width - left - nowWidth - 2;
  let bottom = 0;
  const groups = data.groups.map((group) => {
    const top = bottom;
    bottom += (1 + group.margins.length) * ROW_HEIGHT + 4;
    return { ...group, top };
  });
  const summary = groups.map(
    ({ label, margins }) => `${label}: ${margins.map((one) => one.condition).join(", ")}`,
  );
  const y = ROW_HEIGHT / 2;
  return (
    <svg width={width} height={bottom} role="img" aria-label={`${data.title}. ${summary.join("; ")}`}>
      {groups.map(({ label, margins, top }) => (
        <g key={label} transform={`translate(0 ${top})`}>
          <text class="chart-strong" x={2} y={y}>
            {fittedText(label, width, 13, 600)}
          </text>
          {margins.map(({ condition, now, missed, field, used }, index) => (
            <g
              key={condition}
              class="chart-row"
              data-health={missed === "" ? "unknown" : used >= TIGHT ? "degraded" : "ok"}
              transform={`translate(0 ${(index + 1) * ROW_HEIGHT})`}
              {...tip([condition, now, missed, field])}
            >
              <rect class="chart-hover" width={width} height={ROW_HEIGHT} rx={4} />
              <text x={GAP} y={y}>
                {fittedText(condition, labelWidth)}
              </text>
              <line class="chart-grid" x1={left} x2={left + length} y1={y} y2={y} />
              <rect class="chart-effect" x={left} y={y - 6} width={used * length} height={12} rx={2} />
              {missed && (
                <line class="chart-zero" x1={left + length} x2={left + length} y1={0} y2={ROW_HEIGHT} />
              )}
              <text class="chart-small chart-end" x={width - 2} y={y}>
                {nowWidth > 0 && now}
              </text>
            </g>
          ))}
        </g>
      ))}
    </svg>
  );
}
