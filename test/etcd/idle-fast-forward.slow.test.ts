/**
 * Differential tests of idle fast-forward, which skips the heartbeats of an idle Raft group. Random groups of
 * Raft members (without etcd servers) must behave the same with and without it.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import type { BareClient, BareFault, BareGroupModel } from "../../tools/bare-raft/model.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { type BareRun, paths, runBareGroup } from "./bare-run.ts";

const TICK = 100 * MILLISECOND;
const END = 40 * SECOND;

/**
 * Generates times from 0 to `max`. About half of them are multiples of half a tick, so that events often
 * coincide.
 */
const moment = (max: number) =>
  fc.oneof(
    fc.integer({ min: 0, max: Math.floor(max / (TICK / 2)) }).map((half) => half * (TICK / 2)),
    fc.integer({ min: 0, max }),
  );

const bounded: fc.Arbitrary<Variate> = fc.oneof(
  fc.constantFrom(0, 1, 500, 15_000, 25_000, 49_999).map((value): Variate => ({ kind: "constant", value })),
  fc
    .tuple(fc.nat(20_000), fc.nat(29_000))
    .map(([min, width]): Variate => ({ kind: "uniform", min, max: min + width })),
  fc
    .integer({ min: 600, max: 49_000 })
    .map((max): Variate => ({ kind: "boundedPareto", shape: 1.1, min: 300, max })),
  fc
    .array(fc.integer({ min: 0, max: 49_999 }), { minLength: 1, maxLength: 4 })
    .map((values): Variate => ({ kind: "empirical", values: values.sort((a, b) => a - b) })),
);

const unbounded: fc.Arbitrary<Variate> = fc.constantFrom<Variate>(
  { kind: "exponential", mean: 5_000 },
  { kind: "logNormal", mu: 9, sigma: 0.5 },
  { kind: "gamma", shape: 2, scale: 3_000 },
  { kind: "weibull", shape: 0.8, scale: 4_000 },
  // Unlike the others, this delay has an upper bound. But a round trip can take a whole 100 ms tick, so a
  // heartbeat response may not arrive before the next tick.
  { kind: "uniform", min: 1_000, max: 50_000 },
);

function models(oneWayUs: fc.Arbitrary<Variate>, loss: fc.Arbitrary<number>) {
  return fc.integer({ min: 1, max: 7 }).chain((members) => {
    const member = fc.integer({ min: 0, max: members - 1 });
    const client: fc.Arbitrary<BareClient> = fc.record({
      member,
      firstUs: moment(9 * SECOND),
      thinkUs: fc.oneof(moment(3 * SECOND), moment(20 * SECOND)).map((us) => us + 50_000),
      timeoutUs: fc.constantFrom(500 * MILLISECOND, 7 * SECOND),
    });
    const crash: fc.Arbitrary<BareFault> = fc.record({
      type: fc.constant("crash"),
      atUs: moment(END),
      member: fc.oneof(member, fc.constant<"leader">("leader")),
      downUs: fc.oneof(moment(5 * SECOND), moment(30 * SECOND)),
    });
    const cut: fc.Arbitrary<BareFault> = fc.record({
      type: fc.constant("cut"),
      atUs: moment(END),
      from: member,
      to: member,
      forUs: moment(9 * SECOND),
    });
    return fc.record({
      members: fc.constant(members),
      tickUs: fc.constant(TICK),
      phaseSpreadUs: fc.constantFrom(0, 13 * MILLISECOND, TICK),
      raft: fc.constantFrom([10, 1], [10, 1], [5, 1], [4, 2], [12, 5], [3, 1], [3, 2]).chain((ticks) =>
        fc.record({
          electionTicks: fc.constant(ticks[0] as number),
          heartbeatTicks: fc.constant(ticks[1] as number),
          checkQuorum: fc.boolean(),
          preVote: fc.boolean(),
          stepDownOnRemoval: fc.boolean(),
          appliesStableOnly: fc.boolean(),
        }),
      ),
      paths: fc.tuple(oneWayUs, oneWayUs, loss).map(([near, far, fraction]) => {
        const table = paths(members, near, fraction).map((row) => [...row]);
        // The path from the first member to the last gets its own delay, so that the network is not
        // symmetric.
        (table[0] as (typeof table)[number])[members - 1] = { oneWayUs: far, loss: fraction };
        return table;
      }),
      fsyncUs: fc.constantFrom(0, 1_000, 8_000, 150_000),
      snapshotEntries: fc.constantFrom(4, 20, 1_000),
      clients: fc.array(client, { maxLength: 3 }),
      plan: fc.array(fc.oneof({ weight: 3, arbitrary: crash }, cut), { maxLength: 8 }),
    });
  });
}

function runBoth(model: Omit<BareGroupModel, "skips">, seed: number, samplesUs: readonly number[] = []) {
  const sampleTimes = samplesUs.toSorted((a, b) => a - b);
  const full = runBareGroup({ ...model, skips: false }, seed, END, sampleTimes);
  const fast = runBareGroup({ ...model, skips: true }, seed, END, sampleTimes);
  return { whole: full, short: fast };
}

/** Checks that the logs are equal, and shows the first line that differs. */
function expectSame(fast: BareRun, full: BareRun): void {
  const length = Math.max(fast.lines.length, full.lines.length);
  for (let i = 0; i < length; i++)
    if (fast.lines[i] !== full.lines[i]) expect(`${i}: ${fast.lines[i]}`).toBe(`${i}: ${full.lines[i]}`);
}

/** The seeds of a loop also vary a time, so the gate takes every third instead of the first few. */
const STRIDE = gateOrNightly(3, 1);

const seeds = fc.nat(1_000_000);

describe("idle fast-forward", () => {
  it("changes no leader, term, commit, response or state in random groups with crashes, partitions and clients", async () => {
    let [cases, skipping, fraction] = [0, 0, 0];
    await fc.assert(
      fc.property(
        models(bounded, fc.constant(0)),
        seeds,
        fc.array(moment(END - 1), { maxLength: 3 }),
        (model, seed, samplesUs) => {
          const { whole: full, short: fast } = runBoth(model, seed, samplesUs);
          expectSame(fast, full);
          expect(full.group.roundsSkipped).toBe(0);
          cases += 1;
          if (fast.group.roundsSkipped > 0) skipping += 1;
          fraction += fast.group.roundsSkipped / (END / TICK);
        },
      ),
      { seed: 44, numRuns: gateOrNightly(40, 150) },
    );
    // Comparing the two runs proves nothing unless fast-forward really skipped heartbeat rounds.
    expect(skipping).toBeGreaterThan(0.8 * cases);
    expect(fraction / cases).toBeGreaterThan(0.4);
  });

  it("skips nothing if a message may be lost or a response may arrive after the next tick", async () => {
    const some = (variate: fc.Arbitrary<Variate>, loss: fc.Arbitrary<number>) =>
      models(variate, loss).filter((model) => model.members > 1);
    await fc.assert(
      fc.property(
        fc.oneof(some(unbounded, fc.constant(0)), some(bounded, fc.constantFrom(0.0001, 0.05))),
        seeds,
        (model, seed) => {
          const { whole: full, short: fast } = runBoth(model, seed);
          expectSame(fast, full);
          expect(fast.group.roundsSkipped).toBe(0);
        },
      ),
      { seed: 44, numRuns: gateOrNightly(8, 30) },
    );
  });

  const five: Omit<BareGroupModel, "skips"> = {
    members: 5,
    tickUs: TICK,
    phaseSpreadUs: TICK,
    paths: paths(5, { kind: "uniform", min: 300, max: 30_000 }),
    fsyncUs: 1_000,
    snapshotEntries: 100,
    clients: [],
    plan: [],
  };

  it("reduces an idle group to almost no events", () => {
    const { whole: full, short: fast } = runBoth(five, 1);
    expectSame(fast, full);
    expect(full.group.steps).toBeGreaterThan(5_000);
    expect(fast.group.steps).toBeLessThan(300);
  });

  it("stops before a leader crash, so followers campaign at the same times", () => {
    const plan: BareFault[] = [
      { type: "crash", atUs: 21 * SECOND + 77, member: "leader", downUs: 9 * SECOND },
    ];
    const { whole: full, short: fast } = runBoth({ ...five, plan }, 2);
    expectSame(fast, full);
    const elections = full.lines.filter((line) => /^\d+ m\d leader/.test(line));
    expect(elections).toHaveLength(2);
    expect(fast.group.roundsSkipped).toBeGreaterThan(300);
  });

  it("does not start before a restarted process has ticked", () => {
    for (let seed = 1; seed <= 40; seed += STRIDE) {
      const backUs = 9 * SECOND + 7_321 * seed;
      const plan: BareFault[] = [{ type: "crash", atUs: 8 * SECOND, member: 3, downUs: backUs - 8 * SECOND }];
      const model = { ...five, paths: paths(5, { kind: "constant", value: 400 }), plan };
      const sampleTimes = Array.from({ length: 12 }, (_, i) => backUs + (250 + 61 * i) * MILLISECOND);
      const { whole: full, short: fast } = runBoth(model, seed, sampleTimes);
      expectSame(fast, full);
    }
  });

  it("preserves the campaigns of a follower that missed a few heartbeats", () => {
    let campaigns = 0;
    for (let seed = 1; seed <= 60; seed += STRIDE) {
      const plan = Array.from({ length: 12 }, (_, i): BareFault => {
        const [from, to] = [(seed + i) % 3, (seed + i + 1 + (i % 2)) % 3];
        return {
          type: "cut",
          atUs: 2 * SECOND + i * 3 * SECOND + 11_003 * seed,
          from,
          to,
          forUs: (110 + seed) * MILLISECOND,
        };
      });
      const raft = { electionTicks: 3, heartbeatTicks: 1, preVote: seed % 2 === 0 };
      const { whole: full, short: fast } = runBoth({ ...five, members: 3, raft, plan }, seed);
      expectSame(fast, full);
      campaigns += full.lines.filter((line) => /^\d+ m\d (pre-)?candidate/.test(line)).length - 1;
    }
    expect(campaigns).toBeGreaterThan(30 / STRIDE);
  });

  it("does not prevent a leader from stepping down after it loses its quorum", () => {
    for (let seed = 1; seed <= 20; seed += STRIDE) {
      const dying = [0, 1, 2, 3, 4].filter((member) => member !== seed % 5).slice(0, 3);
      const plan = dying.map(
        (member): BareFault => ({ type: "crash", atUs: 9 * SECOND, member, downUs: END }),
      );
      const { whole: full, short: fast } = runBoth({ ...five, plan }, seed);
      expectSame(fast, full);
    }
  });

  it("continues while a member is down, but not while running members are partitioned", () => {
    const down: BareFault = { type: "crash", atUs: 5 * SECOND, member: 3, downUs: 100 * SECOND };
    const withDead = runBoth({ ...five, plan: [down] }, 3);
    expectSame(withDead.short, withDead.whole);
    expect(withDead.short.group.roundsSkipped).toBeGreaterThan(300);

    const cutAll = [0, 1, 2, 3, 4].flatMap((from) =>
      [0, 1, 2, 3, 4]
        .filter((to) => to !== from)
        .map((to): BareFault => ({ type: "cut", atUs: 0, from, to, forUs: END + 1 })),
    );
    const cut = runBoth({ ...five, plan: cutAll }, 3);
    expectSame(cut.short, cut.whole);
    expect(cut.short.group.roundsSkipped).toBe(0);
  });
});
