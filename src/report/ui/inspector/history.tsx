/** The history of the selected thing: its states over the whole run, and its latest events. */
import { useMemo } from "preact/hooks";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { capitalised } from "../../../base/words.ts";
import type { Lane } from "../../data/timeline-types.ts";
import { failureEvents, type PlaybackEvent, playbackEvents } from "../../playback/moments.ts";
import type { Playback } from "../../playback/playback.ts";
import { failuresOf, type Selection } from "../../playback/selection.ts";
import type { ClusterState } from "../../playback/state.ts";
import { HealthIcon } from "../common/badge.tsx";

const EVENTS_SHOWN = 6;
/** A strip is about this many pixels wide, so more segments cannot be told apart. */
const SEGMENTS_MAX = 300;

interface StripsProps {
  readonly playback: Playback;
  readonly seconds: number;
  readonly lanes: readonly Lane[];
  readonly views: readonly Lane[];
}

export function LaneStrips({ playback, seconds, lanes, views }: StripsProps) {
  const { startSeconds: start, endSeconds: end } = playback;
  const all = [...lanes, ...views].filter(({ segments }) => segments.length > 0);
  if (all.length === 0) return null;
  return (
    <section class="inspector-lanes" style={{ "--at": Math.max(0, (seconds - start) / (end - start)) }}>
      <h3>{views.length > 0 ? "How each component sees it" : "Over the run"}</h3>
      {all.map((lane) => {
        const now = lane.segments.find(({ from, to }) => from <= seconds && (seconds < to || to === end));
        return (
          <div key={lane.label}>
            {all.length > 1 && (
              <p>
                <span class="muted">
                  {views.length > 0 && lanes.includes(lane) ? "actual state" : lane.label}
                </span>
                <span>{now?.text}</span>
              </p>
            )}
            <Strip lane={lane} start={start} end={end} />
          </div>
        );
      })}
      <p class="muted">
        <span>{timeText(start)}</span>
        <span>{timeText(end)}</span>
      </p>
    </section>
  );
}

function Strip({ lane, start, end }: { readonly lane: Lane; readonly start: number; readonly end: number }) {
  const segments = useMemo(() => {
    const fractionOf = (seconds: number): number => Math.max(0, (seconds - start) / (end - start));
    const longest = [...lane.segments].sort((a, b) => b.to - b.from - (a.to - a.from)).slice(0, SEGMENTS_MAX);
    return longest.map((segment) => (
      <span
        key={segment.from}
        data-health={segment.health ?? "unknown"}
        title={`${timeText(segment.from)}: ${segment.text}`}
        style={{ "--from": fractionOf(segment.from), "--to": fractionOf(segment.to) }}
      >
        {fractionOf(segment.to) - fractionOf(segment.from) > 0.12 && segment.text}
      </span>
    ));
  }, [lane, start, end]);
  return (
    <div class="inspector-strip" aria-hidden="true">
      {segments}
    </div>
  );
}

interface EventsProps {
  readonly state: ClusterState;
  readonly selection: Selection | undefined;
  readonly lanes: readonly Lane[];
  readonly onTime: ((seconds: number) => void) | undefined;
}

export function RecentEvents({ state, selection, lanes, onTime }: EventsProps) {
  const changes = useMemo(() => lanes.flatMap((lane) => laneEvents(state.playback, lane)), [lanes]);
  const failures = selection === undefined ? [] : failuresOf(state, selection);
  const events =
    selection === undefined
      ? playbackEvents(state.playback)
      : [...failures.flatMap((failure) => failureEvents(state.playback, failure)), ...changes].sort(
          (a, b) => a.seconds - b.seconds,
        );
  const count = events.findLastIndex(({ seconds }) => seconds <= state.seconds) + 1;
  const recent = events.slice(Math.max(0, count - EVENTS_SHOWN), count).reverse();
  if (recent.length === 0) return null;
  return (
    <section>
      <h3>Recent events</h3>
      <ol class="inspector-events">
        {recent.map(({ seconds, text, health }, index) => (
          <li key={count - index}>
            {onTime === undefined ? (
              <span class="muted">{timeText(seconds)}</span>
            ) : (
              <button type="button" class="inspector-link" onClick={() => onTime(seconds)}>
                {timeText(seconds)}
              </button>
            )}
            <HealthIcon health={health} />
            <span>{text}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

function laneEvents({ startSeconds }: Playback, { subject, segments }: Lane): PlaybackEvent[] {
  const prefix = subject === undefined ? "" : `${subject}: `;
  return segments
    .filter(({ from }) => from > startSeconds)
    .map((one) => ({
      seconds: one.from,
      text: capitalised(`${prefix}${one.text}`),
      health: one.health ?? "unknown",
    }));
}

function timeText(seconds: number): string {
  return durationText(Math.floor(seconds) * SECOND);
}
