/**
 * Simulates hourly leader crashes with idle fast-forward, which skips the heartbeats of an idle Raft group. The gate
 * runs a month, the nightly run three months, and bench/idle.ts a whole year.
 */
import { expect, it } from "vitest";
import { HOUR, MINUTE, type Micros, SECOND } from "../../src/base/units/time.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { BareGroup } from "../../tools/bare-raft/group.ts";
import type { BareFault, BareGroupModel, BareOutcome } from "../../tools/bare-raft/model.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { paths } from "./bare-run.ts";

const DAYS = gateOrNightly(30, 91);

/**
 * Returns a model of five Raft members, 0.5 to 15 ms apart. Once every `periodUs`, the leader crashes and
 * restarts a minute later. A client writes twice per period. `skips` turns on idle fast-forward.
 */
function crashing(periods: number, periodUs: Micros, skips: boolean): BareGroupModel {
  const plan = Array.from({ length: periods - 1 }, (_, i): BareFault => {
    return { type: "crash", atUs: (i + 1) * periodUs, member: "leader", downUs: MINUTE };
  });
  return {
    members: 5,
    tickUs: SECOND / 10,
    phaseSpreadUs: SECOND / 10,
    paths: paths(5, { kind: "uniform", min: 500, max: 15_000 }),
    fsyncUs: 1_000,
    snapshotEntries: 1_000,
    clients: [{ member: 0, firstUs: 5 * SECOND, thinkUs: periodUs / 2, timeoutUs: 7 * SECOND }],
    plan,
    skips,
  };
}

function runCrashes(periods: number, periodUs: Micros, skips: boolean) {
  const changes: string[] = [];
  const elections: number[] = [];
  const outcomes: Record<BareOutcome, number> = { applied: 0, refused: 0, timeout: 0 };
  let crashedUs = 0;
  const group = new BareGroup(crashing(periods, periodUs, skips), new RandomStreams("year/1"), {
    changed: (member, { role, term }) => {
      if (role !== "leader") return;
      changes.push(`${group.nowUs} m${member} leads in term ${term}`);
      elections.push(group.nowUs - crashedUs);
    },
    applied: (member, index) => periods < 100 && changes.push(`${group.nowUs} m${member} applied ${index}`),
    answered: (_client, sentUs, outcome) => {
      outcomes[outcome] += 1;
      changes.push(`${group.nowUs} asked at ${sentUs}: ${outcome}`);
    },
    crashed: () => {
      crashedUs = group.nowUs;
    },
  });
  group.run(periods * periodUs);
  return { group, changes, elections, outcomes };
}

it("a crash every ten minutes gives the same results with and without idle fast-forward", () => {
  const periods = gateOrNightly(2, 6);
  const [full, fast] = [runCrashes(periods, 10 * MINUTE, false), runCrashes(periods, 10 * MINUTE, true)];
  expect(fast.changes).toEqual(full.changes);
  expect(fast.elections).toHaveLength(periods);
  expect(fast.group.steps).toBeLessThan(full.group.steps / 100);
});

it("a month or more takes under a thousandth of the events, and each crash causes one to two seconds without a leader", () => {
  const hours = 24 * DAYS;
  const { group, elections, outcomes } = runCrashes(hours, HOUR, true);
  // There is one election at the start and one after each crash.
  expect(elections).toHaveLength(hours);
  const meanUs = elections.reduce((sum, one) => sum + one, 0) / elections.length;
  expect(meanUs).toBeGreaterThan(SECOND);
  expect(meanUs).toBeLessThan(1.6 * SECOND);
  expect(outcomes.applied + outcomes.refused + outcomes.timeout).toBeGreaterThan(1.98 * hours);
  // Some writes fail because the client's own member is the one that crashed.
  expect(outcomes.applied).toBeGreaterThan(1.8 * hours);
  // Without fast-forward, the group would need 130 simulation events per simulated second. With it, the run
  // must take less than a thousandth of that.
  expect(group.steps).toBeLessThan((130 * hours * 3600) / 1000);
  expect(group.roundsSkipped).toBeGreaterThan(0.999 * hours * 36_000);
});
