import { useMemo } from "preact/hooks";
import { withReplay } from "../../data/timeline-replay.ts";
import { lanesOf } from "../../playback/lanes.ts";
import type { Playback } from "../../playback/playback.ts";
import { type Selection, selectionKey } from "../../playback/selection.ts";
import { Timeline, type TimelineProps } from "./timeline.tsx";

interface ReplayTimelineProps extends TimelineProps {
  readonly playback: Playback;
  readonly selection?: Selection | undefined;
}

/** The timeline of a run that is replayed, with lanes for etcd and for whatever the reader has selected. */
export function ReplayTimeline({ playback, selection, run, lanes, ...props }: ReplayTimelineProps) {
  const base = run ?? props.data;
  const hasLanes = lanes !== undefined && lanes.length > 0;
  // The components' views of a node take the place of the recovery stages, so that the screen keeps its height.
  const replayed = useMemo(
    () => withReplay(hasLanes ? { ...base, lanes: [] } : base, playback),
    [base, playback, hasLanes],
  );
  const allLanes = useMemo(
    () => [...(selection ? lanesOf(playback, selection) : []), ...(lanes ?? [])],
    [playback, selectionKey(selection), lanes],
  );
  return <Timeline shown={playback} {...props} run={replayed} lanes={allLanes} />;
}
