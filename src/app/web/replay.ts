/** Prepares one run of a scenario for the replay, and compares it with the same run before a change. */

import { present } from "../../base/assert.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { failureOfRun } from "../../experiments/statistics/failure-runs.ts";
import type { RunReport } from "../../report/data/run.ts";
import { runLabel, type ShownRun } from "../../report/data/run-screen.ts";
import { timelineOf } from "../../report/data/timeline.ts";
import { runTimelineOf } from "../../report/data/timeline-run.ts";
import type { RunTimeline, TimeRange } from "../../report/data/timeline-types.ts";
import { type Side, whatIfDifference } from "../../report/data/what-if.ts";
import { openingSeconds } from "../../report/playback/moments.ts";
import { type Playback, playbackOf } from "../../report/playback/playback.ts";
import { poolPrices, type ScenarioDetails } from "../experiments/scenario.ts";
import { changesFailures } from "./changes.ts";
import { divergenceTime } from "./divergence.ts";
import { AFTER, BEFORE, type Replay, type RunRequest, type WhatIf } from "./messages.ts";
import { continuedRun, counterpartOf, pairedRun, turnsOf } from "./turns.ts";

export function replayOf(
  now: ScenarioDetails,
  { screen }: RunReport,
  { replication: requested, continuesRun, changes }: RunRequest,
  before: ScenarioDetails | undefined,
): Replay {
  const runs = now.result.replications;
  const [turns, earlierTurns] = [turnsOf(now.model.failures), turnsOf((before ?? now).model.failures)];
  const hasOtherFailures = changes.slice(-1).some(changesFailures);
  const wanted =
    continuesRun && requested !== null
      ? continuedRun(requested, earlierTurns, turns, hasOtherFailures)
      : requested;
  // A change can lower the number of runs, so that the one that was replayed before it no longer exists.
  const isGone = before !== undefined && wanted !== null && wanted >= runs.length;
  // The report has the recording of a trial, which is none of the scenario's own runs.
  const isTrial = screen.runs.some((one) => one.isTrial && one.playback.replication === wanted);
  const replication = (isGone || isTrial ? null : wanted) ?? screen.runs[0]?.playback.replication ?? 0;
  const run = runs.find((one) => one.replication === replication);
  if (run === undefined)
    throw new BadInput([`run: expected a replication from 0 to ${runs.length - 1}, got ${replication}`]);
  const playback = recorded(run);
  const nameOf = (index: number): Pick<ShownRun, "label" | "failure"> => {
    const failure = failureOfRun(index, now.report.separateFailures ?? []);
    const known = screen.runs.find((one) => one.playback.replication === index);
    return { label: known?.label ?? runLabel(index, failure), failure };
  };
  const paired = pairedRun(replication, turns, earlierTurns);
  const earlier = before?.result.replications.find((other) => other.replication === paired);
  // The timeline draws policies side by side, so the two sides of a what-if pose as policies.
  const drawn =
    earlier === undefined
      ? runs
      : [...runs.map((one) => ({ ...one, policy: AFTER })), { ...earlier, replication, policy: BEFORE }];
  const timeline = timelineOf({
    ...now.report,
    runs: drawn,
    shown: { policy: earlier === undefined ? run.policy : AFTER, replication },
    prices: poolPrices(now.model),
    firstSeries: screen.timeline.series[0]?.id,
  });
  return {
    run: {
      ...nameOf(replication),
      playback,
      timeline: runTimeline(run, earlier, timeline.extent),
      openingSeconds: openingSeconds(playback),
    },
    timeline,
    runs: runs.map((one) => ({ replication: one.replication, ...nameOf(one.replication) })),
    whatIf: before &&
      earlier && {
        difference: differenceBetween(before, now, hasOtherFailures),
        divergesAtSeconds: divergenceTime(recorded(earlier), playback) ?? null,
      },
  };
}

/** In a what-if, the timeline opens on the incidents of both sides. */
function runTimeline(run: CompactRun, earlier: CompactRun | undefined, extent: TimeRange): RunTimeline {
  const own = runTimelineOf(run, extent);
  const other = earlier && runTimelineOf(earlier, extent).focus;
  if (other === undefined) return own;
  const { from, to } = own.focus ?? other;
  return { ...own, focus: { from: Math.min(from, other.from), to: Math.max(to, other.to) } };
}

function differenceBetween(
  before: ScenarioDetails,
  now: ScenarioDetails,
  hasOtherFailures: boolean,
): WhatIf["difference"] {
  const keyMetrics = [...now.answer.keyNumbers, ...before.answer.keyNumbers].map(({ metric, of }) => ({
    metric,
    of,
  }));
  const isComparable = ({ metric }: MetricRef): boolean => {
    // The success rates of whole runs cannot be compared if the runs have different lengths.
    if (metric === "availability") return before.model.horizonUs === now.model.horizonUs;
    // A node that is down is not in use, which is no saving.
    return !(hasOtherFailures && metric.startsWith("nodesUsed"));
  };
  const sideOf = (name: string, { result, report }: ScenarioDetails): Side => ({
    name,
    runs: result.replications.map((run) => ({ ...run, metrics: run.metrics.filter(isComparable) })),
    separateFailures: report.separateFailures ?? [],
  });
  const [turns, earlierTurns] = [turnsOf(now.model.failures), turnsOf(before.model.failures)];
  const pairs = turns.flatMap((turn) => {
    const earlier = counterpartOf(turn, turns, earlierTurns);
    return earlier === undefined ? [] : { before: earlier.name, after: turn.name };
  });
  return whatIfDifference(sideOf(BEFORE, before), sideOf(AFTER, now), keyMetrics, pairs);
}

function recorded(run: CompactRun): Playback {
  return present(playbackOf(run), "every run of a scenario is recorded");
}
