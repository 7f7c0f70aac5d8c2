/** The data of the first screen of a run report: the runs that can be replayed, and the timeline. */

import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import { formatSubject, parseSubject, qualifiedName } from "../../base/metrics/subject.ts";
import { capitalised } from "../../base/words.ts";
import { failureOfRun } from "../../experiments/statistics/failure-runs.ts";
import { furtherPlaybacks, reportPlaybacks, worstPlaybacks } from "../playback/choose-runs.ts";
import { openingSeconds } from "../playback/moments.ts";
import type { Playback } from "../playback/playback.ts";
import { chosenRunClause } from "../state-text.ts";
import { isHarmed } from "../summary/services.ts";
import type { Summary } from "../summary/types.ts";
import type { RunReportInput } from "./run.ts";
import type { FailureResults } from "./run-failures.ts";
import { timelineOf } from "./timeline.ts";
import { runTimelineOf } from "./timeline-run.ts";
import type { RunId, RunTimeline, TimelineData } from "./timeline-types.ts";

export interface RunScreenData {
  readonly timeline: TimelineData;
  /** The worst run comes first. It is empty if no run was recorded, as for a job log. */
  readonly runs: readonly ShownRun[];
}

export interface ShownRun {
  /** For example `Run 3 (worst)`. */
  readonly label: string;
  /** It is undefined unless the failures take turns. */
  readonly failure: string | undefined;
  /** Set for a run of the challenge, which cannot be simulated again by its number. */
  readonly isTrial?: true;
  readonly playback: Playback;
  readonly timeline: RunTimeline;
  /** The time at which the screen opens. */
  readonly openingSeconds: number;
}

/** `deciding` are the numbers of further runs to include, the most important first. */
export function runScreenOf(
  { input, summary, runs, prices }: RunReportInput,
  byFailure: readonly FailureResults[],
  deciding: readonly number[] = [],
): RunScreenData {
  const { name, warmUpUs, horizonUs, replications, separateFailures = [] } = input;
  const failureOf = ({ replication }: RunId): string | undefined =>
    failureOfRun(replication, separateFailures);
  const runsOf = Map.groupBy(runs, failureOf);
  const playbacks =
    byFailure.length > 1
      ? worstPlaybacks(byFailure.map((one) => ({ ...one.summary, runs: runsOf.get(one.failure) ?? [] })))
      : reportPlaybacks(runs, summary);
  const first = playbacks.map(({ playback }) => playback);
  const further = furtherPlaybacks(
    deciding
      .filter((number) => !first.some(({ replication }) => replication === number))
      .flatMap(
        (number) =>
          input.runs.find((run) => run.policy === summary.policy && run.replication === number) ?? [],
      ),
  );
  const replayed = [...first, ...further.map(({ playback }) => playback)];
  const shown = replayed[0] ?? summary.worstRun ?? undefined;
  const firstSeries = openingSeries(summary, runs);
  const timeline = timelineOf({
    name,
    warmUpUs,
    horizonUs,
    // The timeline draws only the runs that have the same failure as the one on the map.
    runs:
      byFailure.length > 1 && replayed.length > 0
        ? [...new Set(replayed.map(failureOf))].flatMap((failure) => runsOf.get(failure) ?? [])
        : runs,
    shown,
    replayed,
    trials: further.map(({ run }) => run).filter(isChosen),
    prices,
    firstSeries,
    separateFailures,
  });
  const shownRuns = playbacks.flatMap(({ label, playback }): ShownRun[] => {
    const { policy, replication } = playback;
    const run = runs.find((one) => one.policy === policy && one.replication === replication);
    if (run === undefined) return [];
    const failure = failureOf(run);
    const isAlone = replications <= Math.max(1, separateFailures.length);
    const hasWorse = byFailure.some((one) => one.failure === failure && one.summary.worstRun?.isChosen);
    const remark = label === "first" || isAlone ? "" : ` (${label})`;
    return [
      {
        label: runLabel(replication, failure) + (hasWorse ? " (not the worst)" : remark),
        failure,
        playback,
        timeline: runTimelineOf(run, timeline.extent),
        openingSeconds: openingSeconds(playback),
      },
    ];
  });
  const furtherRuns = further.map(({ run, playback }): ShownRun => {
    const failure = failureOf(run);
    const trial =
      isChosen(run) && `${capitalised(chosenRunClause(run.facts.state))}${failure ? `: ${failure}` : ""}`;
    return {
      label: trial ? `${trial} (trial ${run.replication})` : runLabel(run.replication, failure),
      failure,
      ...(trial && { isTrial: true }),
      playback,
      timeline: runTimelineOf(run, timeline.extent),
      openingSeconds: openingSeconds(playback),
    };
  });
  return { timeline, runs: [...shownRuns, ...furtherRuns] };
}

export function runLabel(replication: number, failure: string | undefined): string {
  return `Run ${replication}${failure === undefined ? "" : `: ${failure}`}`;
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
