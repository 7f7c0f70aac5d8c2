/** The cursor, and everything that the timeline knows about one moment. */
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import type { Lane, Mark, Segment } from "../../data/timeline-types.ts";
import { clamp, timeText, xOf } from "./axis.ts";
import { curveValueText } from "./curves.ts";
import { BOLD, labelWidth } from "./labels.ts";
import { MARKS_HEIGHT } from "./layout.ts";
import { tickLabels, type View } from "./picture.tsx";

interface MomentProps {
  readonly view: View;
  readonly seconds: number;
}

export function Cursor({ view, seconds }: MomentProps) {
  const { scale, axisTop, width, chartTop, isNarrow } = view.layout;
  const [x, text] = [xOf(scale, seconds), timeText(seconds, scale)];
  const half = labelWidth(text, BOLD) / 2 + 8;
  const middle = clamp(x, half, width - half);
  const shown = view.curves.find(({ kind }) => kind === "shown");
  return (
    <g class="timeline-cursor">
      {/* A label that is partly covered would read as another time. */}
      {tickLabels(view.layout)
        .filter((tick) => Math.abs(tick.middle - middle) < tick.half + half)
        .map((tick) => (
          <rect
            key={tick.x}
            class="timeline-cover"
            x={tick.middle - tick.half}
            y={axisTop + 4}
            width={2 * tick.half}
            height={15}
          />
        ))}
      <line x1={x} x2={x} y1={MARKS_HEIGHT - 6} y2={axisTop + 2} />
      <rect x={middle - half} y={axisTop + 2} width={2 * half} height={19} rx={9.5} />
      <text x={middle} y={axisTop + 16}>
        {text}
      </text>
      {!isNarrow && view.series && shown && (
        <text class="timeline-now" x={0} y={chartTop + (view.series.subject === "" ? 28 : 44)}>
          {curveValueText(shown, view.series, seconds)}
        </text>
      )}
    </g>
  );
}

export function Readout({ view, seconds }: MomentProps) {
  const { series, layout } = view;
  return (
    <div class="timeline-readout">
      <p>
        <strong>{timeText(seconds, layout.scale)}</strong>{" "}
        {series && <span class="muted">{seriesTitle(series)}</span>}
      </p>
      <dl>
        {readingsAt(view, seconds).map(({ label, text, note }) => (
          <div key={label}>
            <dt class="muted">{label}</dt>
            <dd>
              {text} {note && <span class="muted">{note}</span>}
            </dd>
          </div>
        ))}
      </dl>
      {marksNear(view, seconds).map(({ at, text }) => (
        <p key={`${at} ${text}`}>
          <span class="muted">{timeText(at, layout.scale)}</span> {text}
        </p>
      ))}
    </div>
  );
}

/** The same as {@link Readout}, as one text for screen readers. */
export function readoutText(view: View, seconds: number): string {
  const readings = readingsAt(view, seconds).map(({ label, text }) => `${label}: ${text}`);
  return [timeText(seconds, view.layout.scale), ...readings].join("; ");
}

export function seriesTitle({
  label,
  subject,
}: {
  readonly label: string;
  readonly subject: string;
}): string {
  return subject === "" ? label : `${label}: ${subject}`;
}

function readingsAt(view: View, seconds: number): { label: string; text: string; note?: string }[] {
  const { series, curves, lanes } = view;
  const values = curves.flatMap((curve) =>
    series === undefined || curve.kind === "runs"
      ? []
      : { label: curve.label, text: curveValueText(curve, series, seconds) },
  );
  const states = lanes.flatMap((lane) => {
    const segment = segmentAt(lane, seconds, view.layout.scale.to);
    if (segment === undefined) return [];
    const { text, detail, stage, from, to } = segment;
    // The text of a stage already has its duration.
    const length = stage === undefined ? [`lasts ${durationText((to - from) * SECOND)}`] : [];
    return { label: lane.label, text, note: [...length, ...(detail ? [detail] : [])].join("; ") };
  });
  return [...values, ...states];
}

function segmentAt({ segments }: Lane, seconds: number, end: number): Segment | undefined {
  return segments.findLast(
    ({ from, to }) => from <= seconds && (seconds < to || (seconds === to && to === end)),
  );
}

/** The pointer reaches the marks within this many pixels. */
const REACH = 5;
const MARKS_SHOWN_MAX = 4;

function marksNear({ marks, layout: { scale } }: View, seconds: number): Mark[] {
  const x = xOf(scale, seconds);
  return marks.filter(({ at }) => Math.abs(xOf(scale, at) - x) <= REACH).slice(0, MARKS_SHOWN_MAX);
}
