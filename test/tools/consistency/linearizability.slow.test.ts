/** Tests the linearizability checker with random histories of an atomic store, and against brute force. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { checkLinearizability } from "../../../tools/consistency/linearizability.ts";
import { isLinearizableByBruteForce } from "./brute-force.ts";
import { corrupt } from "./corrupt.ts";
import { randomHistory } from "./random-history.ts";

const shapes = fc.record({
  seed: fc.integer({ min: 0, max: 1_000_000_000 }),
  clients: fc.integer({ min: 1, max: 6 }),
  keys: fc.integer({ min: 1, max: 3 }),
  unknown: fc.integer({ min: 0, max: 8 }),
  values: fc.integer({ min: 1, max: 50 }),
  mix: fc.constantFrom({}, { range: 2 }, { txn: 3 }, { revoke: 2 }, { range: 1, txn: 1, revoke: 1, get: 8 }),
});

describe("linearizability of random histories", () => {
  it("accepts every history of an atomic store, with and without revisions", async () => {
    await fc.assert(
      fc.property(shapes, fc.integer({ min: 1, max: 120 }), fc.boolean(), (shape, operations, revisions) => {
        const history = randomHistory({ ...shape, operations });
        const result = checkLinearizability(history, { revisions });
        if (result.verdict === "violation") throw new Error(result.counterexample.text);
        expect(result.verdict).toBe("linearizable");
      }),
      { numRuns: 400 },
    );
  });

  it("returns an order that respects real time and reproduces every response", async () => {
    await fc.assert(
      fc.property(shapes, fc.integer({ min: 1, max: 60 }), (shape, operations) => {
        const history = randomHistory({ ...shape, operations });
        const result = checkLinearizability(history);
        if (result.verdict !== "linearizable") throw new Error(result.verdict);
        const { order } = result;
        expect(order.filter((one) => one.answer !== undefined)).toHaveLength(
          history.filter((one) => one.answer !== undefined).length,
        );
        // Give the operations consecutive, non-overlapping times in the returned order. The checker then
        // cannot reorder those with a response, so it confirms that this order reproduces the responses.
        const oneByOne = order.map((one, at) => ({
          ...one,
          callUs: 2 * at,
          returnUs: one.answer && 2 * at + 1,
        }));
        expect(checkLinearizability(oneByOne).verdict).toBe("linearizable");
        let latestCallUs = 0;
        for (const one of order) {
          expect(one.returnUs ?? Number.POSITIVE_INFINITY).toBeGreaterThanOrEqual(latestCallUs);
          latestCallUs = Math.max(latestCallUs, one.callUs);
        }
      }),
      { numRuns: 200 },
    );
  });

  it.each([true, false])(
    "agrees with the brute-force checker on valid and corrupted histories (revisions: %s)",
    async (revisions) => {
      let refused = 0;
      let accepted = 0;
      await fc.assert(
        fc.property(shapes, fc.integer({ min: 1, max: 7 }), fc.nat(4), (shape, operations, corruption) => {
          const unknown = Math.min(4, shape.unknown);
          const valid = randomHistory({ ...shape, operations, unknown, values: 2 + (shape.seed % 6) });
          const random = new RandomStreams(`lie/${shape.seed}`).stream("all");
          const history = corruption === 0 ? valid : corrupt(valid, random);
          const expected = isLinearizableByBruteForce(history, revisions);
          if (expected) accepted += 1;
          else refused += 1;
          expect(checkLinearizability(history, { revisions }).verdict).toBe(
            expected ? "linearizable" : "violation",
          );
        }),
        { numRuns: 2500 },
      );
      expect(refused).toBeGreaterThan(100);
      expect(accepted).toBeGreaterThan(100);
    },
  );
});
