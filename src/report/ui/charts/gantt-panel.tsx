/** Draws one policy of the Gantt chart. The bars of a colour are one path, because there can be 100,000 of them. */
import { amountText, valueText } from "../../../base/metrics/metric-text.ts";
import { capitalised, countText } from "../../../base/words.ts";
import { scaleOf } from "../../data/chart-axis.ts";
import type { GanttChartData, GanttJob } from "../../data/chart-types.ts";
import { attemptsOf, type GanttBar, type GanttPanel } from "../../data/gantt-layout.ts";
import { secondsAt, type TimeScale, timeText, timeTicks } from "../timeline/axis.ts";
import { tip } from "./frame.tsx";
import { Grid } from "./marks.tsx";
import { fittedText } from "./text.ts";

export interface GanttView {
  readonly scale: TimeScale;
  readonly firstNode: number;
  readonly nodeCount: number;
  /** The height of the nodes, in pixels. */
  readonly height: number;
  /** The owners that have a colour of their own. */
  readonly coloured: readonly number[];
}

/** The number of waiting jobs is drawn between these heights, and the nodes follow. */
const [QUEUE_TOP, QUEUE_BOTTOM, TOP] = [26, 62, 70];
export const PANEL_MARGIN = TOP + 28;
const LABEL_HEIGHT = 16;
/** Up to this many bars are outlined, and at least a pixel wide. More would hide the idle nodes. */
const OUTLINED_MAX = 1_500;
/** An outline would erase a thinner bar. */
const OUTLINED_HEIGHT_MIN = 4;

interface PanelProps {
  readonly data: GanttChartData;
  readonly panel: GanttPanel;
  /** The queues of all panels have one scale. */
  readonly all: readonly GanttPanel[];
  readonly view: GanttView;
}

export function Panel({ data, panel, all, view }: PanelProps) {
  const { scale, firstNode, nodeCount, height, coloured } = view;
  const { from, to, left, right } = scale;
  const x = scaleOf({ min: from, max: to }, left, right);
  const y = scaleOf({ min: firstNode, max: firstNode + nodeCount }, TOP, TOP + height);
  const bars = panel.bars.filter((bar) => bar.to >= from && bar.from <= to && y(bar.bottom) > y(bar.top));
  const isOutlined = bars.length <= OUTLINED_MAX;
  const pathOf = ({ from: start, to: end, top, bottom }: GanttBar): string => {
    const [x1, x2] = [x(start), Math.max(x(end), x(start) + (isOutlined ? 1 : 0))].map((at) => at.toFixed(2));
    return `M${x1} ${y(top).toFixed(2)}H${x2}V${y(bottom).toFixed(2)}H${x1}Z`;
  };
  const queue = queueOf(panel, scale);
  const most = Math.max(1, ...all.map((one) => Math.max(...queueOf(one, scale))));
  const level = scaleOf({ min: 0, max: most }, QUEUE_BOTTOM, QUEUE_TOP);
  const every = Math.ceil((LABEL_HEIGHT * nodeCount) / height);
  const labels = data.nodes
    .slice(firstNode, firstNode + nodeCount)
    .flatMap((name, nth) =>
      nth % every === 0 ? [[y(firstNode + nth + 0.5), fittedText(name, left - 8, 12)] as const] : [],
    );
  // The frame reads the attribute when the event reaches it.
  const point = ({ currentTarget, clientX, clientY }: PointerEvent & { currentTarget: Element }): void => {
    const box = currentTarget.getBoundingClientRect();
    const [px, py] = [left + clientX - box.left, QUEUE_TOP + clientY - box.top];
    const row = bars.filter(({ top, bottom }) => y(top) <= py && py < y(bottom));
    const at = (slack: number) => row.find((one) => x(one.from) - slack <= px && px <= x(one.to) + slack);
    const bar = at(0) ?? at(1);
    const waiting = waitingText(queue[Math.floor(px - left)] ?? 0);
    const node = data.nodes[Math.floor(firstNode + ((py - TOP) / height) * nodeCount)];
    const failures = panel.failures.filter(([, start, end]) => x(start) - 2 <= px && px <= x(end) + 2);
    const lines = bar
      ? [...jobLines(bar.job, node, data), bar.isKilled ? "This attempt was killed" : ""]
      : [timeText(secondsAt(scale, px), scale), waiting, ...failures.map(([name]) => `Failure ${name}`)];
    currentTarget.setAttribute("data-tip", tip(lines)["data-tip"]);
  };
  return (
    <>
      <text class="chart-strong" x={left} y={14}>
        {panel.policy}
        <tspan class="chart-small" dx={12}>{`up to ${waitingText(Math.max(...queue))}`}</tspan>
      </text>
      <Grid
        box={{ left, right, top: QUEUE_TOP, bottom: TOP + height }}
        across={timeTicks(scale, (right - left) / 110).map((tick) => [x(tick), timeText(tick, scale)])}
        up={[[QUEUE_TOP, amountText(most, "times")], ...labels]}
        title=""
      />
      <path
        class="gantt-queue"
        d={`M${left} ${QUEUE_BOTTOM}${queue.map((count) => `V${level(count).toFixed(1)}h1`).join("")}V${QUEUE_BOTTOM}Z`}
      />
      {[...Map.groupBy(bars, ({ job: [, owner] }) => coloured.indexOf(owner))].map(([series, own]) => (
        <path
          key={series}
          class="gantt-bars"
          data-series={series < 0 ? "other" : series}
          d={own.map(pathOf).join("")}
        />
      ))}
      {isOutlined && (
        <path
          class="gantt-outlines"
          d={bars
            .filter((bar) => y(bar.bottom) - y(bar.top) >= OUTLINED_HEIGHT_MIN)
            .map(pathOf)
            .join("")}
        />
      )}
      <path
        class="gantt-killed"
        d={bars
          .filter(({ isKilled }) => isKilled)
          .map(pathOf)
          .join("")}
      />
      <path
        class="gantt-failures"
        d={panel.failures
          .filter(([, start, end]) => end >= from && start <= to)
          .map(([, start, end]) => `M${x(start)} ${(QUEUE_BOTTOM + TOP) / 2}H${x(end)}`)
          .join("")}
      />
      <rect
        fill="transparent"
        {...{ x: left, y: QUEUE_TOP, width: right - left, height: TOP + height - QUEUE_TOP }}
        onPointerMove={point}
        onPointerDown={point}
      />
    </>
  );
}

/** The highest number of waiting jobs in each column of pixels. */
function queueOf({ waiting }: GanttPanel, scale: TimeScale): number[] {
  let next = 0;
  return Array.from({ length: Math.ceil(scale.right - scale.left) }, (_, column) => {
    const isBefore = (px: number): boolean =>
      (waiting[next]?.[0] ?? Number.POSITIVE_INFINITY) < secondsAt(scale, scale.left + px);
    while (isBefore(column)) next++;
    let most = waiting[next - 1]?.[1] ?? 0;
    while (isBefore(column + 1)) most = Math.max(most, waiting[next++]?.[1] ?? 0);
    return most;
  });
}

function waitingText(count: number): string {
  return `${amountText(count, "times")} ${count === 1 ? "job" : "jobs"} waiting`;
}

function jobLines(job: GanttJob, node: string | undefined, { owners, ownerTitle }: GanttChartData): string[] {
  const [name, owner, cpuCores, submitted, elapsed, state] = job;
  const attempts = attemptsOf(job);
  const ran = attempts.reduce((sum, { from, to }) => sum + to - from, 0);
  const time = (seconds: number): string => valueText(Math.max(0, Number(seconds.toFixed(3))), "s");
  return [
    `Job ${name}`,
    `${capitalised(ownerTitle)} ${owners[owner]}`,
    `Submitted at ${time(submitted)}, waited ${time(elapsed - ran)}`,
    `Ran for ${time(ran)}${attempts.length > 1 ? ` in ${attempts.length} attempts` : ""}`,
    `${countText(cpuCores, "CPU")} on ${attempts[0]?.nodes.length === 1 ? node : countText(attempts[0]?.nodes.length ?? 0, "node")}`,
    state === "" ? "" : state === "failed" ? "Failed" : `Still ${state} at the end`,
  ];
}
