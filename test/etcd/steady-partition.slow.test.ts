/** Compares the recovery after long partitions with and without idle fast-forward. */

import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../src/base/units/time.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { FAILURES, type Outcome, runFailure, type Setup } from "./partitioned-group.ts";

function runBoth(setup: Omit<Setup, "skips">): { fast: Outcome; reference: Outcome } {
  const [fast, reference] = [runFailure({ ...setup, skips: true }), runFailure({ ...setup, skips: false })];
  expect(fast.hasRecovered, `seed ${setup.seed}`).toBe(true);
  expect(fast.steps, `seed ${setup.seed}`).toBeLessThan(reference.steps);
  return { fast, reference };
}

describe("with constant delays, idle fast-forward changes neither Raft's state nor the recovery time", () => {
  const oneWayUs = { kind: "constant", value: 15 * MILLISECOND } as const;

  function expectSame(setup: Omit<Setup, "skips" | "oneWayUs">): void {
    const { fast, reference } = runBoth({ ...setup, oneWayUs });
    expect({ ...fast, steps: 0 }, `seed ${setup.seed}`).toEqual({ ...reference, steps: 0 });
  }

  // After 100 s the streams wait for a retransmission. After 200 s keep-alive has ended them, and their readers dial.
  it.each(Object.entries(FAILURES))("if %s", (_, failure) => {
    for (const [seed, forUs] of [100_300 * MILLISECOND, 201_700 * MILLISECOND].entries())
      expectSame({ failure, forUs, seed });
  });

  it("if pre-votes have filled the send buffers, so that members use their pipelines", () => {
    for (let seed = 0; seed < gateOrNightly(1, 4); seed++)
      expectSame({ failure: FAILURES["no side has a quorum"], forUs: (900 + seed / 2) * SECOND, seed });
  });

  it("if the returning members need a snapshot", () => {
    const settings = { snapshotCount: 1, snapshotCatchUpEntries: 0 };
    expectSame({ failure: FAILURES["a minority is cut off"], forUs: 300 * SECOND, seed: 0, settings });
  });

  it("with other timers and without CheckQuorum", () => {
    const settings = { heartbeatUs: 300 * MILLISECOND, electionUs: 4 * SECOND, checkQuorum: false };
    for (const name of ["a minority is cut off", "no side has a quorum"] as const)
      expectSame({ failure: FAILURES[name], forUs: 400 * SECOND, seed: 0, settings });
  });
});

describe("with random delays, the recovery times agree within the tolerance of the performance page", () => {
  const SEEDS = gateOrNightly([0, 2, 5], range(10));
  const oneWayUs = { kind: "uniform", min: 5 * MILLISECOND, max: 20 * MILLISECOND } as const;

  it.each(["a minority is cut off", "no side has a quorum", "a majority is down"] as const)(
    "if %s",
    (name) => {
      let sumUs = 0;
      for (const seed of SEEDS) {
        // From 70 s at seed 0 to about 17 minutes at seed 9, when TCP has given up every connection.
        const forUs = Math.round(70 * SECOND * 1.35 ** seed);
        const { fast, reference } = runBoth({ failure: FAILURES[name], forUs, seed, oneWayUs });
        const differenceUs = fast.recoveryUs - reference.recoveryUs;
        expect(Math.abs(differenceUs), `seed ${seed}`).toBeLessThan(2 * SECOND);
        sumUs += differenceUs;
      }
      expect(Math.abs(sumUs / SEEDS.length)).toBeLessThan(100 * MILLISECOND);
    },
  );
});
