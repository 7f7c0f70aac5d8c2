/** Tests how the job queue distributes runs among lanes (one lane per worker), using a simulated clock. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { JobQueue } from "../../../src/experiments/runner/job-queue.ts";
import { planRuns, type RunIndex, startOrder } from "../../../src/experiments/runner/runs.ts";

interface Assignment extends RunIndex {
  readonly lane: number;
}

/**
 * Simulates workers (lanes) that take runs from the job queue until it is empty. The worker that becomes free
 * first takes the next run. Returns which worker took which run.
 */
function assignRuns(
  policies: number,
  replications: number,
  lanes: number,
  durationOf: (job: RunIndex) => number,
): Assignment[] {
  const runs = planRuns(policies, replications);
  const kinds = { count: policies, of: (index: number) => (runs[index] as RunIndex).policyIndex };
  const queue = new JobQueue(startOrder(runs.map((run) => ({ variant: 0, ...run }))), lanes, kinds);
  const freeAt = new Array<number>(lanes).fill(0);
  const assignments: Assignment[] = [];
  for (;;) {
    const now = Math.min(...freeAt);
    const lane = freeAt.indexOf(now);
    const index = queue.take(lane);
    if (index === undefined) break;
    const job = runs[index] as RunIndex;
    assignments.push({ lane, ...job });
    freeAt[lane] = now + durationOf(job);
  }
  expect(queue.isEmpty).toBe(true);
  return assignments;
}

const policiesByLane = (assignments: readonly Assignment[], lanes: number): string[] =>
  Array.from({ length: lanes }, (_, lane) =>
    [...new Set(assignments.filter((one) => one.lane === lane).map(({ policyIndex }) => policyIndex))]
      .sort()
      .join(""),
  );

describe("the job queue", () => {
  it.each([
    [4, 1, ["0123"]],
    [4, 2, ["01", "23"]],
    [3, 2, ["01", "12"]],
    [4, 4, ["0", "1", "2", "3"]],
    [2, 4, ["0", "0", "1", "1"]],
  ])("divides %i policies with equally long runs among %i lanes", (policies, lanes, expected) => {
    const assignments = assignRuns(policies, 12, lanes, () => 1);
    expect(policiesByLane(assignments, lanes)).toEqual(expected);
  });

  it("lets other lanes take the runs of a slow policy", () => {
    const assignments = assignRuns(2, 20, 2, ({ policyIndex }) => (policyIndex === 0 ? 10 : 1));
    const slow = (lane: number) =>
      assignments.filter((one) => one.lane === lane && one.policyIndex === 0).length;
    expect([slow(0), slow(1)]).toEqual([11, 9]);
  });

  it("follows the given order if jobs have no kinds", () => {
    const queue = new JobQueue([2, 0, 1], 2);
    expect([1, 1, 0, 0].map((lane) => queue.take(lane))).toEqual([2, 0, 1, undefined]);
  });

  it("assigns each run once, leaves no lane idle while a run waits, and stays within two rounds of the order", async () => {
    const upTo = (max: number) => fc.integer({ min: 1, max });
    const lengths = fc.array(upTo(50), { minLength: 1, maxLength: 30 });
    const property = fc.property(upTo(7), upTo(20), upTo(9), lengths, (policies, reps, lanes, durations) => {
      const positionOf = ({ policyIndex, replication }: RunIndex) => replication * policies + policyIndex;
      const waiting = new Set(planRuns(policies, reps).map(positionOf));
      for (const job of assignRuns(
        policies,
        reps,
        lanes,
        (one) => durations[positionOf(one) % durations.length] ?? 1,
      )) {
        expect(positionOf(job) - Math.min(...waiting)).toBeLessThan(2 * Math.max(policies, lanes));
        expect(waiting.delete(positionOf(job))).toBe(true);
      }
      expect(waiting.size).toBe(0);
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });
});
