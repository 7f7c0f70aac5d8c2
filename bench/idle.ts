/**
 * Measures how fast idle etcd members are simulated.
 *
 * Five idle members with random network delays are simulated event by event, once as plain Raft nodes without
 * etcd's server (tools/bare-raft) and once as full etcd members over TCP. The benchmark reports their speed
 * relative to real time, and the cost of an event relative to an event that does nothing. It then simulates a
 * year of hourly leader crashes with idle fast-forward, which skips idle heartbeat rounds, and compares that
 * with the event-by-event simulation.
 */

import { RandomStreams } from "../src/engine/random.ts";
import { Simulation } from "../src/engine/simulation.ts";
import { SequentialWriter } from "../src/etcd/clients/workloads.ts";
import { MEASURED_COSTS } from "../src/etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS } from "../src/etcd/model.ts";
import { EtcdSimulation } from "../src/etcd/simulation.ts";
import { BareGroup } from "../tools/bare-raft/group.ts";
import { cpuSeconds, formatNumber, median } from "./measure.ts";

type Model = import("../tools/bare-raft/model.ts").BareGroupModel;

const SECOND = 1_000_000;
const HOUR = 3600 * SECOND;
const HOURS_A_YEAR = 365 * 24;
const TIMES_REAL_TIME_MIN = 20_000;

const path = { oneWayUs: { kind: "uniform", min: 500, max: 15_000 }, loss: 0 } as const;
const idle: Model = {
  members: 5,
  tickUs: SECOND / 10,
  phaseSpreadUs: SECOND / 10,
  paths: Array.from({ length: 5 }, () => Array.from({ length: 5 }, () => path)),
  fsyncUs: 1_000,
  snapshotEntries: 1_000,
  clients: [],
  plan: [],
  skips: false,
};

/**
 * Returns a model in which a client writes every ten minutes, and the leader crashes every hour and restarts
 * a minute later. `skips` enables idle fast-forward.
 */
function crashing(hours: number, skips: boolean): Model {
  const plan = Array.from({ length: hours - 1 }, (_, i) => ({
    type: "crash" as const,
    atUs: (i + 1) * HOUR,
    member: "leader" as const,
    downUs: 60 * SECOND,
  }));
  const client = { member: 0, firstUs: 5 * SECOND, thinkUs: 600 * SECOND, timeoutUs: 7 * SECOND };
  return { ...idle, skips, plan, clients: [client] };
}

function runBare(model: Model, hours: number) {
  const group = new BareGroup(model, new RandomStreams("bench/1"));
  const seconds = cpuSeconds(() => group.run(hours * HOUR));
  return { seconds, steps: group.steps, nanosecondsAStep: (seconds * 1e9) / group.steps };
}

/**
 * Measures the engine's own overhead in ns per event, with a handler that only schedules the next event. Ten
 * events are pending, about as many as in an idle Raft group.
 */
function bareEvent(): number {
  const simulation = new Simulation(["bare"]);
  simulation.handle({ bare: (subject) => simulation.after(100_000 + subject, 0, subject) });
  for (let i = 0; i < 10; i++) simulation.schedule(i, 0, i);
  const seconds = cpuSeconds(() => simulation.run(50_000 * SECOND));
  return (seconds * 1e9) / simulation.steps;
}

/**
 * The model of five full etcd members. Frequent snapshots keep the Raft log short, because a restarting
 * member reads the whole log.
 */
function etcdModel(skips: boolean): import("../src/etcd/model.ts").EtcdModel {
  const hosts = Array.from({ length: 6 }, (_, h) => ({ name: `host-${h}`, centre: "one" }));
  return {
    ...ETCD_MODEL_DEFAULTS,
    skips,
    hosts,
    paths: hosts.map(() => hosts.map(() => path)),
    members: Array.from({ length: 5 }, (_, m) => ({ name: `member-${m}`, host: m })),
    costs: MEASURED_COSTS,
    snapshotCount: 1_000,
    snapshotCatchUpEntries: 500,
  };
}

/** Simulates five idle etcd members event by event, starting after their leader is elected. */
function runEtcdIdle(hours: number) {
  const world = new EtcdSimulation(etcdModel(false), "bench/1");
  world.group.start();
  world.run(10 * SECOND);
  const before = world.simulation.steps;
  const seconds = cpuSeconds(() => world.run(10 * SECOND + hours * HOUR));
  return { seconds, nanosecondsAStep: (seconds * 1e9) / (world.simulation.steps - before) };
}

/** Simulates the failures of {@link crashing} on a full etcd group. */
function runEtcdCrashes(hours: number, skips: boolean) {
  const world = new EtcdSimulation(etcdModel(skips), "bench/1");
  let [elections, written] = [0, 0];
  world.group.start();
  new SequentialWriter(world.clientHost(5), {
    client: "writer",
    sink: {
      ended: ({ ok }) => {
        if (ok) written++;
      },
    },
    timeoutUs: 7 * SECOND,
    target: { member: 0, host: 0 },
    startUs: 5 * SECOND,
    pauseAfterOkUs: 600 * SECOND,
    pauseAfterFailureUs: 600 * SECOND,
  });
  const crash = (): void => {
    const leader = world.group.leader();
    if (leader === undefined) return;
    elections++;
    world.group.kill(leader);
    world.at(world.now + 60 * SECOND, () => world.group.startMember(leader));
  };
  for (let hour = 1; hour < hours; hour++) world.at(hour * HOUR, crash);
  const seconds = cpuSeconds(() => world.run(hours * HOUR));
  return { seconds, elections, written, steps: world.simulation.steps };
}

/** Prints the speed of the idle members, and fails the bench if it is below the target. */
function report(
  label: string,
  hours: number,
  rounds: readonly { seconds: number; nanosecondsAStep: number }[],
): void {
  const speed = (hours * 3600) / median(rounds.map((round) => round.seconds));
  const cost = median(rounds.map((round) => round.nanosecondsAStep));
  console.log(
    `five idle ${label}, event by event: ${formatNumber(speed)} times as fast as real time, ${formatNumber(cost)} ns an event, ` +
      `${formatNumber(cost / bare)} times an event that does nothing (${formatNumber(bare)} ns)`,
  );
  if (speed >= TIMES_REAL_TIME_MIN) return;
  console.error(`below the target of ${formatNumber(TIMES_REAL_TIME_MIN)} times real time`);
  process.exitCode = 1;
}

runEtcdIdle(3);
const rounds = [1, 2, 3].map(() => ({
  bareMembers: runBare(idle, 12),
  etcd: runEtcdIdle(6),
  bare: bareEvent(),
}));
const bare = median(rounds.map((round) => round.bare));
report(
  "bare members",
  12,
  rounds.map((round) => round.bareMembers),
);
report(
  "etcd members",
  6,
  rounds.map((round) => round.etcd),
);

const year = runBare(crashing(HOURS_A_YEAR, true), HOURS_A_YEAR);
const halfDay = runBare(crashing(12, false), 12);
const wholeYear = (halfDay.seconds * HOURS_A_YEAR) / 12;
console.log(
  `year of bare members with hourly leader crashes: ${formatNumber(year.seconds)} s of CPU and ${formatNumber(year.steps)} events; ` +
    `event by event it would be ${formatNumber(wholeYear)} s (from half a day): ${formatNumber(wholeYear / year.seconds)} times as fast`,
);
const etcdYear = runEtcdCrashes(HOURS_A_YEAR, true);
const etcdHours = runEtcdCrashes(6, false);
const etcdWhole = (etcdHours.seconds * HOURS_A_YEAR) / 6;
console.log(
  `year of etcd members with hourly leader crashes: ${formatNumber(etcdYear.seconds)} s of CPU and ${formatNumber(etcdYear.steps)} events for ` +
    `${formatNumber(etcdYear.elections)} crashes and ${formatNumber(etcdYear.written)} writes; event by event it would be ` +
    `${formatNumber(etcdWhole)} s (from six hours): ${formatNumber(etcdWhole / etcdYear.seconds)} times as fast`,
);

await import("./idle-cluster.ts");
