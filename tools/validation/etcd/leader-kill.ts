/**
 * The experiment in which the leader is killed with SIGKILL while clients write. Messages already in flight
 * still arrive.
 */
import { OpenLoopWriter } from "../../../src/etcd/clients/workloads.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { Attempts, firstLine, Harness } from "./harness.ts";
import { type MeasuredClient, readSetup, type Setup, toUs } from "./setup.ts";
import { addTrial, type Columns } from "./statistic.ts";
import {
  clientsOf,
  column,
  columnsByClient,
  firstWrites,
  initialLeader,
  isMember,
  lineTime,
  startRetryClients,
  stopAll,
  WRITES_BEFORE_MS,
} from "./trials.ts";

export interface LeaderKillPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly clients: readonly MeasuredClient[];
  readonly attemptTimeoutMs: number;
  readonly pauseMs: number;
  /** An optional additional client that sends a write every `intervalMs` without waiting for responses. */
  readonly dense: {
    readonly client: MeasuredClient;
    readonly intervalMs: number;
    readonly timeoutMs: number;
  } | null;
  readonly trials: number;
}

/** The clients' pause after a successful write, shared by the leader kill and partition experiments. */
export const PAUSE_AFTER_OK_MS = 10;
/**
 * A trial continues for this long after every client has completed a write again, so that ending the trial
 * does not affect the results.
 */
const AFTER_MS = 500;

export function readLeaderKill(fields: Fields): MeasuredCase<LeaderKillPlan> {
  const setup = readSetup(fields);
  const trials = fields.each("trials", (trial) => trial);
  const leader = initialLeader(fields, trials, setup);
  const clients = clientsOf(trials, "first_ok_ms", setup);
  const isDense = trials.some((trial) => trial.has("first_ok_dense_ms"));
  const [first] = clients;
  return {
    kind: "leader-kill",
    plan: {
      setup,
      leader,
      clients,
      attemptTimeoutMs: fields.positive("attempt_timeout_ms"),
      pauseMs: PAUSE_AFTER_OK_MS,
      dense:
        isDense && first !== undefined
          ? {
              client: first,
              intervalMs: fields.positive("dense_interval_ms"),
              timeoutMs: fields.positive("dense_timeout_ms"),
            }
          : null,
      trials: trials.length,
    },
    statistics: [
      ...(setup.preVote
        ? [column("first pre-candidate", "time", trials, (trial) => lineTime(trial, "preCandidate"))]
        : []),
      column("first candidate", setup.preVote ? "printed" : "time", trials, (trial) =>
        lineTime(trial, "candidate"),
      ),
      column("new leader", "time", trials, (trial) => lineTime(trial, "leader")),
      column("first write, any client", "time", trials, (trial) => trial.numberOrNull("first_ok_any_ms")),
      ...columnsByClient("first write", "time", trials, "first_ok_ms", clients),
      ...(isDense
        ? [
            column("first write, dense client", "time", trials, (trial) =>
              trial.numberOrNull("first_ok_dense_ms"),
            ),
          ]
        : []),
      ...countsOfRounds(trials),
      ...winners(trials, setup),
    ],
    trialsPerRun: trials.length,
    summary: `leader ${setup.members[leader]?.name} killed, ${trials.length} trials`,
  };
}

export function countsOfRounds(trials: readonly Fields[]) {
  return [
    column("pre-votes begun", "printed", trials, (trial) => trial.numberOrNull("preVoteRounds")),
    column("votes begun", "printed", trials, (trial) => trial.numberOrNull("voteRounds")),
  ];
}

export function winners(trials: readonly Fields[], setup: Setup) {
  return setup.members.map(({ name }) =>
    column(`won by ${name}`, "printed", trials, (trial) => isMember(trial, "winner", name)),
  );
}

export function simulateLeaderKill(plan: LeaderKillPlan, seed: string): Columns {
  const { setup, leader } = plan;
  const harness = new Harness(setup, seed);
  const columns: Columns = {};
  for (let trial = 0; trial < plan.trials; trial++) {
    harness.settle(leader);
    if (setup.randomPhases) {
      harness.restartFollowers(leader);
      harness.settle(leader);
    }
    const clients = startRetryClients(harness, plan.clients, plan.attemptTimeoutMs, plan.pauseMs);
    const dense = startDense(harness, plan);
    harness.run(harness.uniform(...WRITES_BEFORE_MS));
    const eventUs = harness.nowUs;
    harness.log = [];
    harness.kill([leader]);
    const all = dense === undefined ? clients : [...clients, dense];
    harness.waitFor(() => all.every(({ seen }) => seen.firstAfter(eventUs) !== null));
    harness.run(AFTER_MS);
    stopAll(all);
    addTrial(columns, {
      ...electionOf(
        harness,
        harness.members.filter((member) => member !== leader),
        eventUs,
      ),
      ...firstWrites(clients, eventUs),
      ...(dense === undefined ? {} : { "first write, dense client": dense.seen.firstAfter(eventUs) }),
    });
    harness.start(leader);
  }
  return columns;
}

function startDense(harness: Harness, { dense }: LeaderKillPlan) {
  if (dense === null) return undefined;
  const seen = new Attempts();
  const writer = new OpenLoopWriter(harness.client(dense.client.centre), {
    client: `dense@${harness.nowUs}`,
    target: harness.target(dense.client.member),
    sink: seen,
    intervalUs: toUs(dense.intervalMs),
    timeoutUs: toUs(dense.timeoutMs),
    keyFor: () => "dense",
  });
  return { seen, writer };
}

/**
 * Returns the times and counts of the election that followed the injected failure, from the events that these
 * members logged.
 */
export function electionOf(harness: Harness, members: readonly number[], eventUs: number, toUs?: number) {
  const { log, setup } = harness;
  const count = (what: string): number =>
    log.filter((line) => line.what === what && members.includes(line.member) && line.us <= (toUs ?? Infinity))
      .length;
  const leader = firstLine(log, "leader", members, eventUs, toUs);
  const winner = log.find((line) => line.what === "leader" && members.includes(line.member))?.member;
  return {
    "first pre-candidate": firstLine(log, "pre-candidate", members, eventUs, toUs),
    "first candidate": firstLine(log, "candidate", members, eventUs, toUs),
    "new leader": leader,
    "pre-votes begun": count("pre-candidate"),
    "votes begun": count("candidate"),
    ...Object.fromEntries(
      setup.members.map(({ name }, member) => [
        `won by ${name}`,
        leader !== null && winner === member ? 1 : 0,
      ]),
    ),
  };
}
