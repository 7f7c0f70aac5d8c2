/** Injects a bug: the leader commits entries without waiting for a majority. */
import { expect, it, vi } from "vitest";
import { RaftViolation } from "../../src/raft/checkers.ts";
import { fuzzRaft } from "./fuzzer.ts";

vi.mock("../../src/raft/quorum.ts", async (importOriginal) => ({
  ...(await importOriginal<typeof import("../../src/raft/quorum.ts")>()),
  majorityIndex: (matchIndexes: number[]) => Math.max(...matchIndexes),
}));

it("the fuzzer detects commits without a majority", () => {
  let caught = 0;
  for (let seed = 1; seed <= 20; seed++) {
    try {
      fuzzRaft({ seed, steps: 1000 });
    } catch (error) {
      if (!(error instanceof RaftViolation)) throw error;
      expect(error.property).toBe("Committed Is Durable");
      caught += 1;
    }
  }
  // Not all 20 runs can expose the bug. About a sixth of the groups have a single member, which is a majority
  // by itself, and some groups elect no leader within 1,000 steps.
  expect(caught).toBeGreaterThan(10);
});
