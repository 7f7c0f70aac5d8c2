/** Adds what only a replay knows to the timeline of a run: the state of etcd, and the events. */
import { etcdLanes } from "../playback/lanes.ts";
import { failureEvents, type PlaybackEvent, playbackEvents } from "../playback/moments.ts";
import type { Playback } from "../playback/playback.ts";
import type { Mark, RunTimeline } from "./timeline-types.ts";

/** Events within this time of the first are one mark, so that "Next event" does not step by microseconds. */
const GROUP_SECONDS = 1;
const TEXTS_MAX = 3;

export function withReplay({ focus, ownExtent, lanes }: RunTimeline, playback: Playback): RunTimeline {
  const etcd = etcdLanes(playback);
  const others = lanes.filter(({ label }) => etcd.every((one) => one.label !== label));
  return { focus, ownExtent, lanes: [...etcd, ...others], marks: marksOf(playback) };
}

function marksOf(playback: Playback): Mark[] {
  const ofFailures = playback.failures.flatMap((failure) =>
    failureEvents(playback, failure).map(
      ({ seconds, text }, index): Mark => ({ at: seconds, text, kind: index === 0 ? "failure" : "repair" }),
    ),
  );
  const known = new Set(ofFailures.map(({ at, text }) => `${at} ${text}`));
  const events = playbackEvents(playback).filter(({ seconds, text }) => !known.has(`${seconds} ${text}`));
  return [...ofFailures, ...groupedMarks(events)].sort((a, b) => a.at - b.at);
}

/** `events` are in order of time. */
export function groupedMarks(events: readonly Pick<PlaybackEvent, "seconds" | "text">[]): Mark[] {
  const groups: { first: number; at: number; texts: Set<string> }[] = [];
  for (const { seconds, text } of events) {
    const group = groups.at(-1);
    if (group === undefined || seconds - group.first > GROUP_SECONDS) {
      groups.push({ first: seconds, at: seconds, texts: new Set([text]) });
    } else {
      group.at = seconds;
      group.texts.add(text);
    }
  }
  return groups.map(({ at, texts }) => {
    const rest = texts.size > TEXTS_MAX ? [`${texts.size - TEXTS_MAX} more`] : [];
    return { at, kind: "event", text: [...[...texts].slice(0, TEXTS_MAX), ...rest].join("; ") };
  });
}
