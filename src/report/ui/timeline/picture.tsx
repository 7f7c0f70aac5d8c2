/** The parts of the timeline's picture that do not move with the cursor. */
import type { Lane, Mark, Series } from "../../data/timeline-types.ts";
import { HEALTH_PATHS } from "../common/badge.tsx";
import { clamp, contains, seriesValueText, timeText, timeTicks, valueTicks, xOf } from "./axis.ts";
import type { Curve } from "./curves.ts";
import { BOLD, fittedName, fittedPhrase, labelWidth } from "./labels.ts";
import { type Layout, MARKS_HEIGHT, SEGMENT_HEIGHT } from "./layout.ts";
import { type Box, boxesOf, cornersOf, pathOf } from "./shapes.ts";

/** What the timeline shows at the moment. */
export interface View {
  readonly layout: Layout;
  readonly series: Series | undefined;
  /** The curves that the reader has not hidden. */
  readonly curves: readonly Curve[];
  readonly lanes: readonly Lane[];
  readonly marks: readonly Mark[];
  readonly warmUpSeconds: number;
}

export function Picture({ layout, series, curves, lanes, marks, warmUpSeconds }: View) {
  return (
    <g>
      <TimeAxis layout={layout} warmUpSeconds={warmUpSeconds} />
      <Marks layout={layout} marks={marks} />
      {series && <Chart layout={layout} series={series} curves={curves} />}
      {lanes.map((lane, index) => (
        <LaneRow
          key={lane.label}
          layout={layout}
          lane={lane}
          top={layout.lanesTop + index * layout.lanePitch}
        />
      ))}
    </g>
  );
}

const TICK_SPACING = 86;
const TICKS_MAX_ON_PHONE = 5;

/** `x` is the position of a tick, and its label reaches `half` pixels to each side of `middle`. */
export function tickLabels({
  scale,
  width,
}: Layout): { x: number; middle: number; half: number; text: string }[] {
  const count = Math.max(TICKS_MAX_ON_PHONE, Math.floor((scale.right - scale.left) / TICK_SPACING));
  return timeTicks(scale, count).map((seconds) => {
    const [x, text] = [xOf(scale, seconds), timeText(seconds, scale)];
    const half = labelWidth(text) / 2;
    return { x, middle: clamp(x, scale.left + half + 2, width - half - 6), half, text };
  });
}

function TimeAxis({ layout, warmUpSeconds }: Pick<View, "layout" | "warmUpSeconds">) {
  const { scale, axisTop } = layout;
  const warmUpWidth = Math.min(scale.right, xOf(scale, warmUpSeconds)) - scale.left;
  return (
    <g>
      {warmUpWidth > 0 && (
        <g>
          <rect class="timeline-warm-up" x={scale.left} y={0} width={warmUpWidth} height={axisTop} />
          <text class="timeline-note" x={scale.left + 4} y={11}>
            {fittedPhrase("warm-up", warmUpWidth - 4)}
          </text>
        </g>
      )}
      <rect
        class="timeline-track"
        x={scale.left}
        y={axisTop + 2}
        width={scale.right - scale.left}
        height={19}
        rx={4}
      />
      {tickLabels(layout).map(({ x, middle, text }) => (
        <g key={x}>
          <line class="timeline-grid" x1={x} x2={x} y1={MARKS_HEIGHT} y2={axisTop + 2} />
          <text class="timeline-note timeline-tick" x={middle} y={axisTop + 16}>
            {text}
          </text>
        </g>
      ))}
    </g>
  );
}

/** Marks of one kind that are closer than this many pixels are drawn as one. */
const MARK_SPACING = 4;

function Marks({ layout: { scale, axisTop }, marks }: Pick<View, "layout" | "marks">) {
  const bySlot = new Map<string, PlacedMark>();
  for (const mark of marks) {
    const x = xOf(scale, mark.at);
    const slot = `${mark.kind} ${Math.round(x / MARK_SPACING)}`;
    if (contains(scale, mark.at) && !bySlot.has(slot)) bySlot.set(slot, { ...mark, x });
  }
  const all = [...bySlot.values()];
  return (
    <g>
      {all.map(({ kind, x }) =>
        kind === "event" ? (
          <path key={x} class="timeline-event" d={`M${x} ${MARKS_HEIGHT - 7}l3.5 3.5-3.5 3.5-3.5-3.5z`} />
        ) : (
          <line
            key={`${kind} ${x}`}
            class="timeline-rule"
            data-kind={kind}
            x1={x}
            x2={x}
            y1={kind === "failure" ? 2 : 14}
            y2={axisTop}
          />
        ),
      )}
      {labelsOf(all, scale.right).map(({ x, text, kind }) => (
        <text
          key={`${kind} ${x}`}
          class="timeline-mark"
          data-kind={kind}
          x={x + (kind === "failure" ? 4 : 0)}
          y={11}
        >
          {text}
        </text>
      ))}
    </g>
  );
}

type PlacedMark = Mark & { readonly x: number };

/** A failure's label runs until the next failure. A repair gets a label only where that leaves room. */
function labelsOf(marks: readonly PlacedMark[], right: number): PlacedMark[] {
  const labelled = marks.filter(({ kind }) => kind !== "event");
  let freeFrom = 0;
  return labelled.flatMap((mark, index) => {
    const isFailure = mark.kind === "failure";
    if (!isFailure && mark.x < freeFrom) return [];
    const next = labelled.slice(index + 1).find(({ kind }) => !isFailure || kind === "failure");
    const text = fittedPhrase(mark.text, (next?.x ?? right) - mark.x - 6, BOLD);
    freeFrom = mark.x + labelWidth(text, BOLD) + 10;
    return text === "" ? [] : { ...mark, text };
  });
}

function Chart({ layout, series, curves }: Pick<View, "layout" | "curves"> & { readonly series: Series }) {
  const { scale, chartTop, chartBottom, isNarrow } = layout;
  const corners = curves.map(({ lines }) => lines.map((line) => cornersOf(line, series.stepSeconds, scale)));
  const values = corners.flat(2).map(([, value]) => value);
  const ticks = valueTicks(
    values.reduce((a, b) => Math.min(a, b), Infinity),
    values.reduce((a, b) => Math.max(a, b), 0),
    series.service !== undefined,
    series.unit,
  );
  const [low = 0, , high = 1] = ticks;
  const yOf = (value: number): number =>
    chartBottom - ((chartBottom - chartTop) * (value - low)) / (high - low);
  const paths = curves.map(({ key, kind, colour }, index) => {
    const lines = corners[index] ?? [];
    const [lower = [], upper = []] = lines;
    const d =
      kind === "band"
        ? `${pathOf([...lower, ...upper.toReversed()], yOf)}Z`
        : lines.map((line) => pathOf(line, yOf)).join("");
    return <path key={key} class="timeline-curve" data-kind={kind} data-colour={colour} d={d} />;
  });
  return (
    <g>
      {ticks.map((value) => (
        <g key={value}>
          <line class="timeline-grid" x1={scale.left} x2={scale.right} y1={yOf(value)} y2={yOf(value)} />
          <text class="timeline-note timeline-value" x={scale.left - 6} y={yOf(value) + 4}>
            {seriesValueText(value, series.unit)}
          </text>
        </g>
      ))}
      {paths.toReversed()}
      {!isNarrow && (
        <g>
          <text class="timeline-note" x={0} y={chartTop + 4}>
            {fittedPhrase(series.label, scale.left - 46)}
          </text>
          <text class="timeline-subject" x={0} y={chartTop + 20}>
            {fittedName(series.subject, scale.left - 46, BOLD)}
          </text>
        </g>
      )}
    </g>
  );
}

function LaneRow({
  layout,
  lane,
  top,
}: {
  readonly layout: Layout;
  readonly lane: Lane;
  readonly top: number;
}) {
  const { scale, isNarrow } = layout;
  return (
    <g class="timeline-lane">
      <text class="timeline-note" x={isNarrow ? scale.left : 0} y={isNarrow ? top - 4 : top + 13}>
        {fittedName(lane.label, isNarrow ? scale.right - scale.left : scale.left - 6)}
      </text>
      {boxesOf(lane.segments, scale).map((box) => (
        <SegmentBox key={box.segment.from} {...box} top={top} />
      ))}
    </g>
  );
}

const ICON_WIDTH = 13;

function SegmentBox({ x, width, segment, top }: Box & { readonly top: number }) {
  const { health, stage, isSolid = false, text } = segment;
  const hasIcon = (health === "down" || health === "degraded") && width >= ICON_WIDTH + 3;
  const indent = hasIcon ? ICON_WIDTH + 4 : 5;
  const label = fittedPhrase(text, width - indent - 2, isSolid ? BOLD : undefined);
  return (
    <g
      class="timeline-segment"
      data-health={health}
      data-stage={stage}
      data-solid={isSolid}
      data-narrow={width < 8}
    >
      <rect
        x={x + 0.5}
        y={top + 0.5}
        width={width - 1}
        height={SEGMENT_HEIGHT - 1}
        rx={Math.min(3, width / 4)}
      />
      {hasIcon && (
        <path d={HEALTH_PATHS[health]} transform={`translate(${x + 3.5} ${top + 4.5}) scale(0.75)`} />
      )}
      {label !== "" && (
        <text x={x + indent} y={top + 13}>
          {label}
        </text>
      )}
    </g>
  );
}
