/** Prepares one run of a scenario for the replay, and compares it with the same run before a change. */
import { poolPrices, type ScenarioDetails } from "../../analysis/experiments/scenario.js";
import { BadInput } from "../../analysis/input/bad-input.js";
import { present } from "../../base/assert.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { whatIfDifference } from "../../report/data/difference.js";
import type { RunReport } from "../../report/data/run.js";
import { timelineOf } from "../../report/data/timeline.js";
import { runTimelineOf } from "../../report/data/timeline-run.js";
import { openingSeconds } from "../../report/playback/moments.js";
import { type Playback, playbackOf } from "../../report/playback/playback.js";
import { divergenceTime } from "./divergence.js";
import { AFTER, BEFORE, type Replay, type WhatIf } from "./messages.js";

/** `wanted` is the replication to replay, or null for the one that the report opens with. */
export function replayOf(
  now: ScenarioDetails,
  { screen }: RunReport,
  wanted: number | null,
  before: ScenarioDetails | undefined,
): Replay {
  const runs = now.result.replications;
  const replication = wanted ?? screen.runs[0]?.playback.replication ?? 0;
  const run = runs.find((one) => one.replication === replication);
  if (run === undefined)
    throw new BadInput([`run: expected a replication from 0 to ${runs.length - 1}, got ${replication}`]);
  const playback = recorded(run);
  const earlier = before?.result.replications.find((one) => one.replication === replication);
  // The timeline draws policies side by side, so the two sides of a what-if pose as policies.
  const drawn =
    earlier === undefined
      ? runs
      : [...runs.map((one) => ({ ...one, policy: AFTER })), { ...earlier, policy: BEFORE }];
  const timeline = timelineOf({
    ...now.report,
    runs: drawn,
    shown: { policy: earlier === undefined ? run.policy : AFTER, replication },
    prices: poolPrices(now.model),
    firstSeries: screen.timeline.series[0]?.id,
  });
  const labelOf = (index: number): string =>
    screen.runs.find((one) => one.playback.replication === index)?.label ?? `Replication ${index}`;
  return {
    run: {
      label: labelOf(replication),
      playback,
      timeline: runTimelineOf(run, timeline.extent),
      openingSeconds: openingSeconds(playback),
    },
    timeline,
    runs: runs.map((one) => ({ replication: one.replication, label: labelOf(one.replication) })),
    whatIf: before && earlier && whatIfOf(before, now, recorded(earlier), playback),
  };
}

function whatIfOf(
  before: ScenarioDetails,
  now: ScenarioDetails,
  earlier: Playback,
  playback: Playback,
): WhatIf {
  const keyMetrics = [...now.answer.keyNumbers, ...before.answer.keyNumbers].map(({ metric, of }) => ({
    metric,
    of,
  }));
  return {
    difference: whatIfDifference(
      { name: BEFORE, runs: before.result.replications },
      { name: AFTER, runs: now.result.replications },
      [...new Map(keyMetrics.map((one) => [`${one.metric} ${one.of}`, one])).values()],
    ),
    divergesAtSeconds: divergenceTime(earlier, playback) ?? null,
  };
}

function recorded(run: CompactRun): Playback {
  return present(playbackOf(run), "every run of a scenario is recorded");
}
