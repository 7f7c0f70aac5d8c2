/** Who gets which job, played on a clock of its own. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { JobQueue } from "../../../src/analysis/runner/job-queue.js";
import { planRuns, type RunIndex, startOrder } from "../../../src/analysis/runner/runs.js";

interface Handed extends RunIndex {
  readonly lane: number;
}

/** The cells as they are handed out, each to the lane that is free first, until one is sent away. */
function play(
  policies: number,
  replications: number,
  lanes: number,
  lasts: (cell: RunIndex) => number,
): Handed[] {
  const cells = planRuns(policies, replications);
  const kinds = { count: policies, of: (index: number) => (cells[index] as RunIndex).policyIndex };
  const queue = new JobQueue(startOrder(cells.map((run) => ({ variant: 0, ...run }))), lanes, kinds);
  const freeAt = new Array<number>(lanes).fill(0);
  const handed: Handed[] = [];
  for (;;) {
    const now = Math.min(...freeAt);
    const lane = freeAt.indexOf(now);
    const index = queue.take(lane);
    if (index === undefined) break;
    const cell = cells[index] as RunIndex;
    handed.push({ lane, ...cell });
    freeAt[lane] = now + lasts(cell);
  }
  expect(queue.isEmpty).toBe(true);
  return handed;
}

const policiesByLane = (handed: readonly Handed[], lanes: number): string[] =>
  Array.from({ length: lanes }, (_, lane) =>
    [...new Set(handed.filter((one) => one.lane === lane).map(({ policyIndex }) => policyIndex))]
      .sort()
      .join(""),
  );

describe("the queue of jobs", () => {
  it.each([
    [4, 1, ["0123"]],
    [4, 2, ["01", "23"]],
    [3, 2, ["01", "12"]],
    [4, 4, ["0", "1", "2", "3"]],
    [2, 4, ["0", "0", "1", "1"]],
  ])("shares %i policies of equal cells out among %i lanes", (policies, lanes, expected) => {
    const handed = play(policies, 12, lanes, () => 1);
    expect(policiesByLane(handed, lanes)).toEqual(expected);
  });

  it("has the others help with a slow policy", () => {
    const handed = play(2, 20, 2, ({ policyIndex }) => (policyIndex === 0 ? 10 : 1));
    const slow = (lane: number) => handed.filter((one) => one.lane === lane && one.policyIndex === 0).length;
    expect([slow(0), slow(1)]).toEqual([11, 9]);
  });

  it("keeps to the order where jobs have no kinds", () => {
    const queue = new JobQueue([2, 0, 1], 2);
    expect([1, 1, 0, 0].map((lane) => queue.take(lane))).toEqual([2, 0, 1, undefined]);
  });

  it("hands out each cell once, sends no lane away while one waits, and stays within two rounds of the order", () => {
    const upTo = (max: number) => fc.integer({ min: 1, max });
    const lengths = fc.array(upTo(50), { minLength: 1, maxLength: 30 });
    const property = fc.property(upTo(7), upTo(20), upTo(9), lengths, (policies, reps, lanes, lasting) => {
      const placeOf = ({ policyIndex, replication }: RunIndex) => replication * policies + policyIndex;
      const waiting = new Set(planRuns(policies, reps).map(placeOf));
      for (const cell of play(policies, reps, lanes, (one) => lasting[placeOf(one) % lasting.length] ?? 1)) {
        expect(placeOf(cell) - Math.min(...waiting)).toBeLessThan(2 * Math.max(policies, lanes));
        expect(waiting.delete(placeOf(cell))).toBe(true);
      }
      expect(waiting.size).toBe(0);
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  });
});
