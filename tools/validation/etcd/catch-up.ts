/** The experiment in which a follower is killed, falls behind by a number of entries and is restarted. */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { ConcurrentWriters } from "../../../src/etcd/clients/workloads.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { Harness } from "./harness.ts";
import { memberOf, readSetup, type Setup, toUs } from "./setup.ts";
import { addTrial, type Columns } from "./statistic.ts";
import { BUSY_LOAD, column } from "./trials.ts";

interface CatchUpRun {
  /** The number of entries that the follower misses. */
  readonly entries: number;
  /**
   * How long the measuring program took to write the missed entries. In the simulation, the follower stays
   * down for at least this long.
   */
  readonly bulkMs: number;
  /** The pause before the follower is killed. */
  readonly restMs: number;
}

export interface CatchUpPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly follower: number;
  readonly valueBytes: number;
  readonly runs: readonly CatchUpRun[];
  /**
   * Whether each of `runs` starts a new cluster, instead of continuing with the data that the earlier runs
   * wrote.
   */
  readonly isFresh: boolean;
}

const POLL_MS = 2;
/**
 * The time from killing the follower to restarting it when nothing is written in between. The measuring
 * program spent it waiting for the old process to exit. It matters because the peers try to reconnect every
 * 100 ms after the kill. With this value, a member that missed no entries responds 187 ms after its start.
 */
const START_MS = 13.5;
/**
 * The interval at which peers try to reconnect. Writing the missed entries takes an unpredictable time, so
 * the restart is delayed by a random part of this interval.
 */
const REDIAL_MS = 100;
const REST_MS = 31_000;
const TIMEOUT_MS = 60_000;
/** The number of concurrent clients that write the entries that the follower misses. */
const WRITERS = 50;
const WRITER_TIMEOUT_MS = 5000;

export function readCatchUp(fields: Fields): MeasuredCase<CatchUpPlan> {
  const setup = readSetup(fields);
  const runs = fields.each("runs", (run) => run);
  const follower = memberOf(fields.text("follower"), setup, fields, "follower");
  const leaderName = typeof fields.raw("leader") === "string" ? fields.text("leader") : undefined;
  const leader =
    leaderName === undefined
      ? Math.max(
          0,
          setup.members.findIndex((_, member) => member !== follower),
        )
      : memberOf(leaderName, setup, fields, "leader");
  const behind = runs.map((run) => run.number("entries_behind"));
  const levels = [...new Set(behind)];
  // The time to transfer a snapshot depends on the disk and CPU. If the measuring machine was busy, use the
  // looser "latency" test for the times.
  const isBusy = runs.some((run) => run.flagOr("by_snapshot", false) && run.numberOr("load", 0) > BUSY_LOAD);
  const rule = isBusy ? "latency" : "time";
  const statistics = levels.flatMap((level) => {
    const chosen = runs.filter((_, index) => behind[index] === level);
    return [
      column(`${level} behind: API answers`, rule, chosen, (run) => run.numberOrNull("api_up_ms")),
      column(`${level} behind: caught up`, rule, chosen, (run) => run.numberOrNull("caught_up_ms")),
      column(`${level} behind: by snapshot`, "share", chosen, (run) =>
        run.flagOr("by_snapshot", false) ? 1 : 0,
      ),
    ];
  });
  return {
    kind: "catch-up",
    plan: {
      setup,
      leader,
      follower,
      valueBytes: fields.numberOr("value_bytes", 100),
      runs: plansOf(runs, behind),
      isFresh: /\bfresh\b/i.test(fields.textOr("note", "")),
    },
    statistics,
    trialsPerRun: Math.min(...levels.map((level) => behind.filter((one) => one === level).length)),
    summary: `${setup.members[follower]?.name} behind by ${levels.join(", ")}, ${runs.length} runs`,
  };
}

/**
 * Plans the runs, with a pause between two consecutive runs that both needed a snapshot. etcd does not
 * compact its log for 30 s after sending a snapshot (releaseDelayAfterSnapshot), so the real runs must have
 * been at least that far apart.
 */
function plansOf(runs: readonly Fields[], behind: readonly number[]): CatchUpRun[] {
  const isBySnapshot = runs.map((run) => run.flagOr("by_snapshot", false));
  return runs.map((run, index) => ({
    entries: behind[index] ?? 0,
    bulkMs: run.numberOr("bulk_ms", 0),
    restMs: isBySnapshot[index] === true && isBySnapshot[index - 1] === true ? REST_MS : 0,
  }));
}

export function simulateCatchUp(plan: CatchUpPlan, seed: string): Columns {
  const { setup, leader, follower, isFresh } = plan;
  let received = 0;
  const begin = (address: string): Harness =>
    new Harness(setup, address, {
      sent: (_, message) => {
        if (message.type === "InstallSnapshot" && message.to === follower + 1) received++;
      },
    });
  let harness = begin(seed);
  const columns: Columns = {};
  for (const [nth, { entries, bulkMs, restMs }] of plan.runs.entries()) {
    if (isFresh && nth > 0) harness = begin(`${seed}/${nth}`);
    harness.settle(leader);
    if (!isFresh) harness.run(restMs);
    harness.kill([follower]);
    const bulkUs = harness.nowUs + toUs(bulkMs);
    write(harness, plan, entries);
    harness.runUntil(bulkUs);
    harness.run(START_MS + (entries === 0 ? 0 : harness.uniform(0, REDIAL_MS)));
    const goal = harness.world.group.member(leader).appliedIndex;
    received = 0;
    const startUs = harness.nowUs;
    harness.start(follower);
    let apiUp: number | null = null;
    const isCaughtUp = harness.waitFor(
      () => {
        const member = harness.world.group.member(follower);
        if (member.isReady && apiUp === null) apiUp = (harness.nowUs - startUs) / MILLISECOND;
        return apiUp !== null && member.appliedIndex >= goal;
      },
      TIMEOUT_MS,
      POLL_MS,
    );
    addTrial(columns, {
      [`${entries} behind: API answers`]: apiUp,
      [`${entries} behind: caught up`]: isCaughtUp ? (harness.nowUs - startUs) / MILLISECOND : null,
      [`${entries} behind: by snapshot`]: received > 0 ? 1 : 0,
    });
  }
  return columns;
}

/** Writes about `entries` entries through the leader, using concurrent clients in the leader's centre. */
function write(harness: Harness, { leader, valueBytes }: CatchUpPlan, entries: number): void {
  if (entries === 0) return;
  let left = entries;
  const writers = new ConcurrentWriters(harness.client(harness.centreOf(leader)), {
    client: `bulk@${harness.nowUs}`,
    target: harness.target(leader),
    sink: {
      ended: ({ ok }) => {
        if (ok) left--;
        if (left <= WRITERS) writers.stop();
      },
    },
    writers: WRITERS,
    valueBytes,
    timeoutUs: toUs(WRITER_TIMEOUT_MS),
    pauseAfterFailureUs: MILLISECOND,
  });
  harness.waitFor(() => writers.writers.every((writer) => writer.isFinished));
}
