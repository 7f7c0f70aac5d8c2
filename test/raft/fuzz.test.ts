import { expect, it } from "vitest";
import { RaftViolation } from "../../src/raft/checkers.js";
import type { FuzzCounts } from "./fuzzer.js";
import { fuzzRaft } from "./fuzzer.js";

const RUNS = 300;
const STEPS = 3000;

/** Runs the fuzzer once and adds the seed to any error. */
function seeded(seed: number): FuzzCounts {
  try {
    return fuzzRaft({ seed, steps: STEPS });
  } catch (error) {
    throw new Error(`fuzzer seed ${seed}: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}

it("no random schedule violates a property, and every group makes progress after the faults end", () => {
  const total = new Map<string, number>();
  for (let seed = 1; seed <= RUNS; seed++) {
    for (const [kind, count] of Object.entries(seeded(seed))) total.set(kind, (total.get(kind) ?? 0) + count);
  }
  // Each kind of event must occur often, or the fuzzer would not be testing it. The exception is `stranded`,
  // which counts the runs that a removed member blocks forever and must be rare.
  const { stranded, ...kinds } = Object.fromEntries(total);
  for (const [kind, count] of Object.entries(kinds)) expect(count, kind).toBeGreaterThan(RUNS / 8);
  expect(stranded).toBeLessThan(RUNS / 50);
});

it("the same seed gives the same run", () => {
  expect(seeded(7)).toEqual(seeded(7));
});

/**
 * Runs the fuzzer with an injected bug for seeds 1 to `runs`, and returns the distinct violations that it
 * finds.
 */
function violations(runs: number, bug: Omit<Parameters<typeof fuzzRaft>[0], "seed" | "steps">): string[] {
  const found = new Set<string>();
  for (let seed = 1; seed <= runs; seed++) {
    try {
      fuzzRaft({ seed, steps: STEPS, ...bug });
    } catch (error) {
      if (error instanceof RaftViolation) found.add(error.property);
      else found.add((error as Error).message);
    }
  }
  return [...found];
}

it("a host that sends before its fsync completes is detected", () => {
  expect(violations(40, { ignoresSendAfter: true })).toContain("Committed Is Durable");
});

it("a disk that loses the vote is detected", () => {
  const forgetful = {
    tamper: (hardState: { term: number; votedFor: number; commitIndex: number }) => ({
      ...hardState,
      votedFor: 0,
    }),
  };
  expect(violations(40, forgetful)).toContain("One Vote per Term");
});
