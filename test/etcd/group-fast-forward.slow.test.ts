/**
 * Checks that an etcd cluster behaves the same with and without idle fast-forward, which skips the heartbeat
 * rounds of an idle cluster.
 */
import { expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import { type RandomStream, RandomStreams } from "../../src/engine/random.ts";
import { SequentialWriter } from "../../src/etcd/clients/workloads.ts";
import { MEASURED_COSTS } from "../../src/etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel } from "../../src/etcd/model.ts";
import { EtcdSimulation } from "../../src/etcd/simulation.ts";
import { gateOrNightly } from "../base/sample-size.ts";

const END = 150 * SECOND;

const DELAYS: readonly Variate[] = [
  { kind: "constant", value: 1_000 },
  { kind: "uniform", min: 500, max: 15_000 },
  { kind: "uniform", min: 200, max: 44_000 },
  { kind: "boundedPareto", shape: 1.2, min: 300, max: 30_000 },
  { kind: "logNormal", mu: Math.log(12_000), sigma: 0.5 },
];

const LOSSES = [0, 0, 1e-3, 0.02];

/**
 * Runs a random etcd cluster with random faults and logs the observable events. `skips` turns on idle
 * fast-forward. The cluster, its clients and its faults depend only on `seed`, not on `skips`.
 */
function randomRun(seed: number, skips: boolean) {
  const random = new RandomStreams(`quiet-lives/${seed}`).stream("plan");
  const count = [3, 5, 5, 7][random.below(4)] as number;
  const model = modelOf(random, count, skips);
  const lines: string[] = [];
  let world: EtcdSimulation | undefined;
  const note = (text: string) => lines.push(`${world?.now ?? 0} ${text}`);
  const simulation = new EtcdSimulation(model, `quiet-lives/${seed}`, {
    process: (m, isUp) => note(`m${m} ${isUp ? "up" : "down"}`),
    ready: (m) => note(`m${m} ready`),
    role: (m, role, before, term) => note(`m${m} ${role}, was ${before}, term ${term}`),
    leader: (m, leader, term) => note(`m${m} follows ${leader} in term ${term}`),
    applied: (m, index) => note(`m${m} applied ${index}`),
    internalEvent: (m, event) => note(`m${m} ${event}`),
  });
  world = simulation;
  simulation.group.start();
  addWriter(simulation, random, count, note);
  if (random.below(2) === 0) addWriter(simulation, random, count, note);
  for (let i = 0; i < 5; i++) scheduleFault(simulation, random, count);
  for (const sampleUs of [END / 3, END / 2, END]) {
    simulation.run(Math.round(sampleUs));
    for (let m = 0; m < count; m++) note(simulation.group.member(m).server?.loop.node.describe() ?? "down");
  }
  const isLossless = model.paths.every((paths) => paths.every(({ loss }) => loss === 0));
  return { lines, rounds: simulation.group.ticks.roundsSkipped, isLossless };
}

function modelOf(random: RandomStream, count: number, skips: boolean): EtcdModel {
  const hosts = Array.from({ length: count + 1 }, (_, h) => ({ name: `h${h}`, centre: "c" }));
  const path = {
    oneWayUs: DELAYS[random.below(DELAYS.length)] as Variate,
    loss: LOSSES[random.below(LOSSES.length)] as number,
  };
  return {
    ...ETCD_MODEL_DEFAULTS,
    tickPhase: random.below(2) === 0 ? "synchronized" : "random",
    preVote: random.below(3) > 0,
    checkQuorum: random.below(4) > 0,
    // As in etcd 3.6, scaled down to the few writes of a run.
    ...(count > 3 && { memorySnapshotCount: 2, snapshotCatchUpEntries: 1 }),
    skips,
    hosts,
    paths: hosts.map(() => hosts.map(() => path)),
    members: Array.from({ length: count }, (_, m) => ({ name: `m${m}`, host: m })),
    costs: MEASURED_COSTS,
  };
}

function addWriter(
  world: EtcdSimulation,
  random: RandomStream,
  count: number,
  note: (text: string) => void,
): void {
  const host = world.clientHost(count);
  const member = random.below(count);
  new SequentialWriter(host, {
    client: "c",
    sink: { ended: (op) => note(`write ${op.number} from ${op.startUs}: ${op.ok} ${op.error}`) },
    timeoutUs: 2 * SECOND,
    target: { member, host: member },
    pauseAfterOkUs: [900 * MILLISECOND, 5 * SECOND, 40 * SECOND][random.below(3)] as number,
    pauseAfterFailureUs: SECOND,
  });
}

/**
 * Schedules one random, temporary fault. It is a process crash, a power failure, or a one-way or two-way
 * network partition.
 */
function scheduleFault(world: EtcdSimulation, random: RandomStream, count: number): void {
  const { group, network } = world;
  const atUs = 8 * SECOND + random.below(END - 10 * SECOND);
  const forUs = SECOND + random.below([3, 15, 60][random.below(3)] as number) * SECOND;
  const kind = random.below(5);
  const one = random.below(count);
  const other = (one + 1 + random.below(count - 1)) % count;
  world.at(atUs, () => {
    if (kind < 3) {
      const victim = kind === 0 ? group.leader() : one;
      if (victim === undefined || !group.member(victim).isUp) return;
      if (kind < 2) group.kill(victim);
      else group.powerOff(victim);
      world.at(world.now + forUs, () => {
        group.powerOn(victim);
        group.startMember(victim);
      });
      return;
    }
    const directions =
      kind === 3
        ? [[one, other]]
        : [
            [one, other],
            [other, one],
          ];
    for (const [from, to] of directions) network.partition(from as number, to as number);
    world.at(world.now + forUs, () => {
      for (const [from, to] of directions) network.heal(from as number, to as number);
    });
  });
}

it("idle fast-forward changes no leader, term, applied entry, response or state in random runs", () => {
  let rounds = 0;
  const runs = gateOrNightly(4, 12);
  const lossless = { runs: 0, rounds: 0 };
  for (let seed = 1; seed <= runs; seed++) {
    const [full, fast] = [randomRun(seed, false), randomRun(seed, true)];
    for (let i = 0; i < Math.max(full.lines.length, fast.lines.length); i++)
      if (full.lines[i] !== fast.lines[i])
        expect(`seed ${seed}: ${fast.lines[i]}`).toBe(`seed ${seed}: ${full.lines[i]}`);
    rounds += fast.rounds;
    if (fast.isLossless) {
      lossless.runs++;
      lossless.rounds += fast.rounds;
    }
    expect(full.rounds).toBe(0);
  }
  const roundsPerRun = END / (100 * MILLISECOND);
  expect(rounds).toBeGreaterThan(0.25 * runs * roundsPerRun);
  // Fast-forward cannot skip a lost heartbeat or its consequences. Runs without packet loss must therefore
  // skip a larger fraction of their heartbeat rounds.
  expect(lossless.runs).toBeGreaterThan(runs / 6);
  expect(lossless.rounds).toBeGreaterThan(0.4 * lossless.runs * roundsPerRun);
});
