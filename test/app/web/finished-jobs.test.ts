import { describe, expect, it } from "vitest";
import { FinishedJobs } from "../../../src/app/web/shims/finished-jobs.ts";

const CAPACITY_BYTES = 100_000;

/** Returns whether the job had to run. */
async function runs(jobs: FinishedJobs, simulation: object, job: unknown = 0, result: unknown = 1) {
  let hasRun = false;
  const outcome = await jobs.outcomeOf(simulation, job, async () => {
    hasRun = true;
    return { status: "done", result };
  });
  expect(outcome).toEqual({ status: "done", result });
  return hasRun;
}

describe("the page's finished jobs", () => {
  it("are reused for equal data, and never for data that a worker could tell apart", async () => {
    const shared = {};
    const values = [
      ...[undefined, null, "null", 0, -0, 0n, "0", Infinity, -Infinity, Number.NaN, false],
      ...[[], {}, new Map(), new Set(), ["a", "b"], ["a,b"], [["a"], "b"], { a: "b" }, { a: undefined }],
      ...[new Map([["a", "b"]]), new Map([["a", "c"]]), new Set(["a", "b"]), new Set(["b", "a"])],
      ...[{ a: 1, b: 2 }, { b: 2, a: 1 }, { a: [1, "b", 2] }],
      ...[[1], Uint8Array.of(1), Float64Array.of(1), /a/, /a/i, new Date(0), new Date(1)],
      [shared, shared],
      [{}, {}],
    ];
    const jobs = new FinishedJobs(CAPACITY_BYTES);
    for (const [index, value] of values.entries())
      expect(await runs(jobs, { value }, 0, index), `value ${index}`).toBe(true);
    for (const [index, value] of values.entries())
      expect(await runs(jobs, structuredClone({ value }), 0, index), `value ${index}`).toBe(false);
  });

  it("differ by their run", async () => {
    const [jobs, simulation] = [new FinishedJobs(CAPACITY_BYTES), {}];
    await runs(jobs, simulation, { policyIndex: 0, replication: 1 });
    expect(await runs(jobs, simulation, { policyIndex: 1, replication: 0 })).toBe(true);
  });

  it("do not change with a result that a caller changes", async () => {
    const jobs = new FinishedJobs(CAPACITY_BYTES);
    for (let count = 0; count < 3; count++) {
      const outcome = await jobs.outcomeOf({}, 0, async () => ({ status: "done", result: [1] }));
      expect(outcome).toEqual({ status: "done", result: [1] });
      (outcome as { result: number[] }).result.push(2);
    }
  });

  it("do not include a job that has failed", async () => {
    const jobs = new FinishedJobs(CAPACITY_BYTES);
    await jobs.outcomeOf({}, 0, async () => ({ status: "failed", error: "out of memory" }));
    expect(await runs(jobs, {})).toBe(true);
  });

  it("lose the least recently used result when they exceed their capacity", async () => {
    const jobs = new FinishedJobs(CAPACITY_BYTES);
    // Nine of these fit.
    const runsJob = (job: number) => runs(jobs, {}, job, { rows: [new Map([["a", "x".repeat(10_000)]])] });
    for (const job of [0, 1, 2, 3, 4, 5, 6, 7, 8, 0, 9]) await runsJob(job);
    expect([await runsJob(0), await runsJob(2), await runsJob(1)]).toEqual([false, false, true]);
  });

  it("do not include a result that would displace many others", async () => {
    const [jobs, large] = [new FinishedJobs(CAPACITY_BYTES), "x".repeat(CAPACITY_BYTES / 4)];
    await runs(jobs, {}, 0, large);
    expect(await runs(jobs, {}, 0, large)).toBe(true);
  });
});
