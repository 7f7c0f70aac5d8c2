/** The data of the first screen of a run report: the runs that can be replayed, and the timeline. */
import { formatSubject, parseSubject, qualifiedName } from "../../base/metrics/subject.js";
import { reportPlaybacks } from "../playback/choose-runs.js";
import { openingSeconds } from "../playback/moments.js";
import type { Playback } from "../playback/playback.js";
import type { Highlight } from "../summary/facts/fact.js";
import { isHarmed } from "../summary/services.js";
import type { Summary } from "../summary/types.js";
import type { RunReportInput } from "./run.js";
import { highlightsOf } from "./run-highlights.js";
import { timelineOf } from "./timeline.js";
import { runTimelineOf } from "./timeline-run.js";
import type { RunTimeline, TimelineData } from "./timeline-types.js";

export interface RunScreenData {
  readonly timeline: TimelineData;
  /** The worst run comes first. It is empty if no run was recorded, as in a shard of an older version. */
  readonly runs: readonly ShownRun[];
  readonly highlights: readonly Highlight[];
}

export interface ShownRun {
  /** For example `Run 3 (worst)`. */
  readonly label: string;
  readonly playback: Playback;
  readonly timeline: RunTimeline;
  /** The time at which the screen opens. */
  readonly openingSeconds: number;
}

export function runScreenOf({ input, summary, runs, prices }: RunReportInput): RunScreenData {
  const { name, warmUpUs, horizonUs, policies, replications, separateFailures } = input;
  const playbacks = reportPlaybacks(runs, summary);
  const shown = playbacks[0]?.playback ?? summary.worstRun ?? undefined;
  const firstSeries = openingSeries(summary, runs);
  const timeline = timelineOf({
    name,
    warmUpUs,
    horizonUs,
    runs,
    shown,
    prices,
    firstSeries,
    separateFailures,
  });
  const shownRuns = playbacks.flatMap(({ label, playback }): ShownRun[] => {
    const { policy, replication } = playback;
    const run = runs.find((one) => one.policy === policy && one.replication === replication);
    if (run === undefined) return [];
    const title = policies.length > 1 ? `${policy}, run` : "Run";
    return [
      {
        label: `${title} ${replication}${label === "first" || replications === 1 ? "" : ` (${label})`}`,
        playback,
        timeline: runTimelineOf(run, timeline.extent),
        openingSeconds: openingSeconds(playback),
      },
    ];
  });
  return { timeline, runs: shownRuns, highlights: highlightsOf(summary) };
}

/** Returns the column of timeseries.csv that the verdict is about, if there is one. */
function openingSeries(
  { keyNumbers: [first], services: [service] }: Summary,
  runs: RunReportInput["runs"],
): string | undefined {
  const subject = first && parseSubject(first.of);
  if (subject?.kind === "resource") return formatSubject({ ...subject, kind: "utilisation" });
  if (service !== undefined && isHarmed(service)) return `availability/${qualifiedName(service.of)}`;
  // Kueue keeps Jobs suspended while they wait, so their pods are never Pending.
  return service === undefined && runs.some(({ queues }) => queues !== undefined) ? "podsReady" : undefined;
}
