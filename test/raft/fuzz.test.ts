import { expect, it } from "vitest";
import { RaftViolation } from "../../src/raft/checkers.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import type { FuzzCounts } from "./fuzzer.ts";
import { fuzzRaft } from "./fuzzer.ts";

const RUNS = gateOrNightly(51, 300);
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

/** Returns whether the fuzzer finds a violation of the property with the injected bug, within 40 seeds. */
function detects(property: string, bug: Omit<Parameters<typeof fuzzRaft>[0], "seed" | "steps">): boolean {
  for (let seed = 1; seed <= 40; seed++) {
    try {
      fuzzRaft({ seed, steps: STEPS, ...bug });
    } catch (error) {
      if (error instanceof RaftViolation && error.property === property) return true;
    }
  }
  return false;
}

it("a host that sends before its fsync completes is detected", () => {
  expect(detects("Committed Is Durable", { ignoresSendAfter: true })).toBe(true);
});

it("a disk that loses the vote is detected", () => {
  const forgetful = {
    tamper: (hardState: { term: number; votedFor: number; commitIndex: number }) => ({
      ...hardState,
      votedFor: 0,
    }),
  };
  expect(detects("One Vote per Term", forgetful)).toBe(true);
});
