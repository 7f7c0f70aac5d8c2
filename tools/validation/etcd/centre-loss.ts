/**
 * The experiment in which a centre is partitioned and its members are killed. The partition is later healed
 * and the members restarted.
 */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { MeasuredCase } from "./case.ts";
import { summaryOf } from "./evaluate.ts";
import type { Fields } from "./fields.ts";
import { Harness } from "./harness.ts";
import { countsOfRounds, electionOf, winners } from "./leader-kill.ts";
import { type MeasuredClient, memberOf, membersAt, readSetup, type Setup } from "./setup.ts";
import { addTrial, type Columns } from "./statistic.ts";
import {
  clientsOf,
  column,
  columnsByClient,
  firstWrites,
  initialLeader,
  lineTime,
  startRetryClients,
  stopAll,
} from "./trials.ts";

export interface CentreLossPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly lost: readonly number[];
  readonly clients: readonly MeasuredClient[];
  readonly attemptTimeoutMs: number;
  readonly holdMs: number;
  /**
   * Each client's measured write latency before the centre is lost. It shows how busy the measuring machine
   * was (see {@link machineDelayMs}).
   */
  readonly beforeMs: readonly number[];
  readonly trials: number;
}

/** The default time from the partition until it is healed and the members restart. */
const HOLD_MS = 3800;
/**
 * The clients' pause between two writes. In this experiment it is the same after a success and after a
 * failure.
 */
const PAUSE_MS = 5;
/** How long the clients write before the centre is lost, to measure the baseline latency. */
const BEFORE_MS = 1200;
/** The centre is lost at a random time within this many milliseconds after the baseline measurement. */
const MOMENT_MS = 300;

export function readCentreLoss(fields: Fields): MeasuredCase<CentreLossPlan> {
  const setup = readSetup(fields);
  const trials = fields.each("trials", (trial) => trial);
  const leader = initialLeader(fields, trials, setup);
  const clients = clientsOf(trials, "first_ok_ms", setup);
  const lost = fields.has("lost")
    ? fields.texts("lost").map((name) => memberOf(name, setup, fields, "lost"))
    : membersAt(fields.text("lost_dc"), setup);
  const before = columnsByClient("latency before", "latency", trials, "latency_before_ms", clients);
  if (lost.length === 0 || lost.length === setup.members.length)
    fields.addError("lost", "expected some of the members");
  return {
    kind: "centre-loss",
    plan: {
      setup,
      leader,
      lost,
      clients,
      attemptTimeoutMs: fields.positive("attempt_timeout_ms"),
      holdMs: fields.numberOr("hold_ms", HOLD_MS),
      beforeMs: before.map(({ measured }) => summaryOf(measured).median),
      trials: trials.length,
    },
    statistics: [
      column("first pre-candidate", "time", trials, (trial) => lineTime(trial, "preCandidate")),
      column("new leader", "time", trials, (trial) => lineTime(trial, "leader")),
      column("first write, any client", "time", trials, (trial) => trial.numberOrNull("first_ok_any_ms")),
      ...columnsByClient("first write", "time", trials, "first_ok_ms", clients),
      ...columnsByClient("longest gap", "time", trials, "max_gap_between_ok_ms", clients),
      ...before,
      ...columnsByClient("latency after", "latency", trials, "latency_after_ms", clients),
      column("all members back and equal", "time", trials, (trial) =>
        trial.numberOrNull("return_to_healthy_ms"),
      ),
      ...countsOfRounds(trials),
      ...winners(trials, setup),
    ],
    trialsPerRun: trials.length,
    summary: `${lost.map((member) => setup.members[member]?.name).join(", ")} lost, ${trials.length} trials`,
  };
}

/**
 * Estimates the delay that the measuring machine added to each write, from the measured and simulated
 * latencies on a healthy cluster. It takes the smallest difference among the clients, because any more is
 * attributed to etcd.
 *
 * The simulated clients pause this much longer, so that they write at the measured rate. The rate affects the
 * recovery, because for several seconds after a restart a member's Raft messages are sent as individual HTTP
 * requests.
 */
function machineDelayMs(
  harness: Harness,
  { leader, clients, attemptTimeoutMs, beforeMs }: CentreLossPlan,
): number {
  harness.settle(leader);
  const baseline = startRetryClients(harness, clients, attemptTimeoutMs, PAUSE_MS);
  const startUs = harness.nowUs;
  harness.run(BEFORE_MS);
  stopAll(baseline);
  const excesses = baseline.map(({ seen }, index) => {
    const here = seen.medianLatency(startUs, harness.nowUs);
    const measured = beforeMs[index];
    return here === null || measured === undefined || Number.isNaN(measured) ? 0 : measured - here;
  });
  return Math.max(0, Math.min(...excesses));
}

export function simulateCentreLoss(plan: CentreLossPlan, seed: string): Columns {
  const { setup, leader, lost } = plan;
  const harness = new Harness(setup, seed);
  const links = harness.linksAround(lost);
  const left = harness.members.filter((member) => !lost.includes(member));
  const columns: Columns = {};
  const pauseMs = PAUSE_MS + machineDelayMs(harness, plan);
  for (let trial = 0; trial < plan.trials; trial++) {
    harness.settle(leader);
    const clients = startRetryClients(harness, plan.clients, plan.attemptTimeoutMs, pauseMs);
    const startUs = harness.nowUs;
    harness.run(BEFORE_MS + harness.uniform(0, MOMENT_MS));
    const eventUs = harness.nowUs;
    harness.log = [];
    harness.partition(links);
    harness.kill(lost);
    harness.run(plan.holdMs);
    stopAll(clients);
    const healUs = harness.nowUs;
    const firstOk = Math.max(0, ...clients.map(({ seen }) => seen.firstAfter(eventUs) ?? plan.holdMs));
    const byClient = clients.map(({ client, seen }) => [
      [`longest gap ${client.name}`, seen.longestGap(eventUs, healUs)],
      [`latency before ${client.name}`, seen.medianLatency(startUs, eventUs)],
      [`latency after ${client.name}`, seen.medianLatency(eventUs + firstOk * MILLISECOND, healUs)],
    ]);
    const values = {
      ...electionOf(harness, left, eventUs, healUs),
      ...firstWrites(clients, eventUs),
      ...Object.fromEntries(byClient.flat()),
    };
    harness.heal(links);
    for (const member of lost) harness.start(member);
    const isBack = harness.waitFor(() => harness.isHealthy());
    addTrial(columns, {
      ...values,
      "all members back and equal": isBack ? (harness.nowUs - healUs) / MILLISECOND : null,
    });
  }
  return columns;
}
