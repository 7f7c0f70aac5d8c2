import type { Worker } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { runScenario } from "../../../src/analysis/runner/experiment.js";
import { keepingWorkers } from "../../../src/analysis/runner/idle-workers.js";
import { type PoolOptions, runJobs, withEarlyWorkers } from "../../../src/analysis/runner/pool.js";
import { planRuns } from "../../../src/analysis/runner/runs.js";
import { studyOf, TASK } from "./study.js";

interface Answer {
  readonly threadId: number;
  readonly common: string;
}

async function run(common: string, jobs: readonly string[], options: PoolOptions = { workers: 2 }) {
  const answers: Answer[] = [];
  await runJobs<string, string, Answer>(
    {
      common,
      jobs,
      order: [...jobs.keys()],
      task: new URL("./fixtures/thread-task.mjs", import.meta.url).href,
      onOutcome: (_, outcome) => outcome.status === "done" && answers.push(outcome.result),
    },
    options,
  );
  return answers;
}

describe("workers before and between sets of jobs", () => {
  let started: Worker[];
  const note = (worker: Worker) => started.push(worker);
  const living = () => started.filter(({ threadId }) => threadId >= 0).length;
  beforeEach(() => {
    started = [];
    process.on("worker", note);
  });
  afterEach(() => {
    process.off("worker", note);
    expect(living()).toBe(0);
  });

  it("end with their jobs where nobody keeps them", async () => {
    for (const common of ["one", "two"]) await run(common, ["a", "b"]);
    expect(started).toHaveLength(4);
  });

  it("start once, and are given each set's own study and task", async () => {
    const cells = (workers: number) =>
      runScenario(studyOf(["a"], 3), planRuns(1, 3), { workers, task: TASK });
    await keepingWorkers(async () => {
      for (let round = 0; round < 12; round++) {
        const answers = await run(`${round}`, ["a", "b"]);
        expect(answers.map(({ common }) => common)).toEqual([`${round}`, `${round}`]);
        expect(answers[0]?.threadId).not.toBe(answers[1]?.threadId);
      }
      expect(await cells(2)).toEqual(await cells(0));
    });
    expect(started).toHaveLength(2);
  });

  it("end after the cells of a policy file", () =>
    keepingWorkers(async () => {
      const study = studyOf(["a"], 1);
      const policies = study.policies.map((policy) => ({ ...policy, file: "own.ts" }));
      await runScenario({ ...study, policies }, planRuns(1, 1), { workers: 1, task: TASK });
      expect([started.length, living()]).toEqual([1, 0]);
    }));

  it.each(["throws", "leaves a timer"])("are replaced after a job that %s", (job) =>
    keepingWorkers(async () => {
      await run("one", [job]);
      await vi.waitFor(() => expect(living()).toBe(0), 20_000);
      expect(await run("two", ["a"])).toMatchObject([{ common: "two" }]);
    }));

  it("start ahead of their cells, no more than are expected or allowed, and are the ones that run them", async () => {
    await withEarlyWorkers({ workers: 3 }, async (expectCells) => {
      for (const cells of [1, 1, 2, 100]) {
        expectCells(cells);
        await new Promise((resolve) => setImmediate(resolve));
        expect(started).toHaveLength(Math.min(cells, 3));
      }
      const early = started.map(({ threadId }) => threadId);
      const answers = await run("one", ["a", "b"]);
      expect(answers.map(({ common }) => common)).toEqual(["one", "one"]);
      expect(early).toEqual(expect.arrayContaining(answers.map(({ threadId }) => threadId)));
    });
    expect(started).toHaveLength(3);
  });

  it("that were started for a study that turns out bad end with it", async () => {
    const work = withEarlyWorkers({ workers: 2 }, async (expectCells) => {
      expectCells(2);
      throw new Error("a mistake in the file");
    });
    await expect(work).rejects.toThrow("a mistake in the file");
    expect(started).toHaveLength(2);
  });

  it("that die ahead of their cells cost none", () =>
    withEarlyWorkers({ workers: 1 }, async (expectCells) => {
      expectCells(1);
      await vi.waitFor(() => expect(started).toHaveLength(1));
      await started[0]?.terminate();
      expect(await run("one", ["a"], { workers: 1 })).toMatchObject([{ common: "one" }]);
    }));

  it("are not taken where another heap is asked for, and end with work that fails", async () => {
    const work = keepingWorkers(async () => {
      await run("one", ["a"]);
      await run("two", ["a"], { workers: 1, workerHeapMiB: 64 });
      throw new Error(`${living()} live`);
    });
    await expect(work).rejects.toThrow("2 live");
  });
});
