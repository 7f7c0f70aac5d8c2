/** Guards the gain of idle fast-forward during a partition. steady-partition.slow.test.ts compares more results. */
import { describe, expect, it } from "vitest";
import { HOUR, MILLISECOND, SECOND } from "../../src/base/units/time.ts";
import { FAILURES, type Failure, runFailure } from "./partitioned-group.ts";

const oneWayUs = { kind: "constant", value: 15 * MILLISECOND } as const;

describe("idle fast-forward of a partitioned etcd", () => {
  // Without it, an hour costs 150,000 to 600,000 events.
  it.each([
    "a minority is cut off",
    "the leader loses one follower",
    "followers lose each other",
    "no side has a quorum",
    "a majority is down",
    "a minority cannot send",
  ] as const)("needs few events for an hour in which %s", (name) => {
    const outcome = runFailure({ failure: FAILURES[name], forUs: HOUR, seed: 1, skips: true, oneWayUs });
    expect(outcome.steps).toBeLessThan(14_000);
    expect(outcome.hasRecovered).toBe(true);
  });

  function runBoth(failure: Failure, settings = {}) {
    const setup = { failure, forUs: 110 * SECOND, seed: 1, oneWayUs, settings };
    return { fast: runFailure({ ...setup, skips: true }), reference: runFailure({ ...setup, skips: false }) };
  }

  it("keeps TCP's back-off, which delays the first election after a repair", () => {
    const { fast, reference } = runBoth(FAILURES["no side has a quorum"]);
    expect(fast.steps).toBeLessThan(0.7 * reference.steps);
    expect(reference.recoveryUs).toBeGreaterThan(10 * SECOND);
    expect({ ...fast, steps: 0 }).toEqual({ ...reference, steps: 0 });
  });

  it("keeps the terms that a minority reaches without PreVote", () => {
    const { fast, reference } = runBoth(FAILURES["a minority is cut off"], { preVote: false });
    expect(reference.states.join()).toMatch(/candidate term \d\d/);
    expect({ ...fast, steps: 0 }).toEqual({ ...reference, steps: 0 });
  });
});
