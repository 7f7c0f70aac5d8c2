import { threadId, type Worker } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { runScenario } from "../../../src/experiments/runner/experiment.ts";
import { keepingWorkers } from "../../../src/experiments/runner/idle-workers.ts";
import { type PoolOptions, runJobs, withEarlyWorkers } from "../../../src/experiments/runner/pool.ts";
import { planRuns } from "../../../src/experiments/runner/runs.ts";
import { scenarioOf, TASK } from "./fake-scenario.ts";

interface Answer {
  readonly threadId: number;
  readonly common: string;
}

async function run(
  common: string,
  jobs: readonly string[],
  options: PoolOptions = { workers: 2 },
  workInStarts?: number,
) {
  const answers: Answer[] = [];
  await runJobs<string, string, Answer>(
    {
      common,
      jobs,
      workInStarts,
      order: [...jobs.keys()],
      task: new URL("./fixtures/thread-task.mjs", import.meta.url).href,
      onOutcome: (_, outcome) => outcome.status === "done" && answers.push(outcome.result),
    },
    options,
  );
  return answers;
}

describe("idle workers", () => {
  let started: Worker[];
  const record = (worker: Worker) => started.push(worker);
  const aliveCount = () => started.filter(({ threadId }) => threadId >= 0).length;
  beforeEach(() => {
    started = [];
    process.on("worker", record);
  });
  afterEach(() => {
    process.off("worker", record);
    expect(aliveCount()).toBe(0);
  });

  it("are terminated after their jobs outside keepingWorkers", async () => {
    for (const common of ["one", "two"]) await run(common, ["a", "b"]);
    expect(started).toHaveLength(4);
  });

  it("start only once, and receive the shared data and task of each set of jobs", async () => {
    const runs = (workers: number) =>
      runScenario(scenarioOf(["a"], 3), planRuns(1, 3), { workers, task: TASK });
    await keepingWorkers(async () => {
      for (let round = 0; round < 12; round++) {
        const answers = await run(`${round}`, ["a", "b"]);
        expect(answers.map(({ common }) => common)).toEqual([`${round}`, `${round}`]);
        expect(answers[0]?.threadId).not.toBe(answers[1]?.threadId);
      }
      expect(await runs(2)).toEqual(await runs(0));
    });
    expect(started).toHaveLength(2);
  });

  it("are shared by sets of jobs that are submitted at the same time", async () => {
    const names = [..."abcdefghijkl"];
    const options = { workers: 2, signal: new AbortController().signal };
    const answers = await Promise.all(names.map((name) => run(name, ["a", "b", "c"], options)));
    expect(answers.map((own) => own.map(({ common }) => common).join(""))).toEqual(
      names.map((name) => name.repeat(3)),
    );
    expect(started).toHaveLength(2);
  });

  it("go on with the other sets of jobs if one is aborted, or has a job that fails", async () => {
    const stop = new AbortController();
    const sets = [
      run("running", ["a", "b"], { workers: 1, signal: stop.signal }),
      run("waiting", ["a"], { workers: 1, signal: stop.signal }),
      run("failing", ["throws", "a"], { workers: 1 }),
      run("other", ["a", "b"], { workers: 1 }),
    ];
    stop.abort();
    expect((await Promise.all(sets)).map(({ length }) => length)).toEqual([0, 0, 1, 2]);
  });

  it("run no other job after one of a policy file", async () => {
    const scenario = scenarioOf(["a"], 1);
    const policies = scenario.policies.map((policy) => ({ ...policy, file: "own.ts" }));
    const ofFile = runScenario({ ...scenario, policies }, planRuns(1, 1), { workers: 1, task: TASK });
    await vi.waitFor(() => expect(started).toHaveLength(1), { interval: 1 });
    await Promise.all([ofFile, run("other", ["a"], { workers: 1 })]);
    expect(started).toHaveLength(2);
  });

  it("start only as far as the work repays them, and then also get small sets of jobs", () =>
    keepingWorkers(async () => {
      const threadsFor = async (workInStarts: number) => {
        const answers = await run("one", [..."abcd"], { workers: 3, savesWorkers: true }, workInStarts);
        return new Set(answers.map(({ threadId }) => threadId));
      };
      expect(await threadsFor(1.9)).toEqual(new Set([threadId]));
      const two = await threadsFor(2.9);
      expect(await threadsFor(0.1)).toEqual(two);
      expect(started).toHaveLength(2);
      await threadsFor(100);
      expect(started).toHaveLength(3);
    }));

  it("are terminated after the runs of a policy file", () =>
    keepingWorkers(async () => {
      const scenario = scenarioOf(["a"], 1);
      const policies = scenario.policies.map((policy) => ({ ...policy, file: "own.ts" }));
      await runScenario({ ...scenario, policies }, planRuns(1, 1), { workers: 1, task: TASK });
      expect([started.length, aliveCount()]).toEqual([1, 0]);
    }));

  it.each(["throws", "leaves a timer"])("are replaced after a job that %s", (job) =>
    keepingWorkers(async () => {
      await run("one", [job]);
      await vi.waitFor(() => expect(aliveCount()).toBe(0), 20_000);
      expect(await run("two", ["a"])).toMatchObject([{ common: "two" }]);
    }),
  );

  it("start early, up to the expected number of runs and the worker limit, and then run the jobs", async () => {
    await withEarlyWorkers({ workers: 3 }, async (expectRuns) => {
      for (const runs of [1, 1, 2, 100]) {
        expectRuns(runs);
        await new Promise((resolve) => setImmediate(resolve));
        expect(started).toHaveLength(Math.min(runs, 3));
      }
      const early = started.map(({ threadId }) => threadId);
      const answers = await run("one", ["a", "b"]);
      expect(answers.map(({ common }) => common)).toEqual(["one", "one"]);
      expect(early).toEqual(expect.arrayContaining(answers.map(({ threadId }) => threadId)));
    });
    expect(started).toHaveLength(3);
  });

  it("are terminated if the input turns out to be invalid", async () => {
    const work = withEarlyWorkers({ workers: 2 }, async (expectRuns) => {
      expectRuns(2);
      throw new Error("the file is invalid");
    });
    await expect(work).rejects.toThrow("the file is invalid");
    expect(started).toHaveLength(2);
  });

  it("do not fail a job if they die before it starts", () =>
    withEarlyWorkers({ workers: 1 }, async (expectRuns) => {
      expectRuns(1);
      await vi.waitFor(() => expect(started).toHaveLength(1));
      await started[0]?.terminate();
      expect(await run("one", ["a"], { workers: 1 })).toMatchObject([{ common: "one" }]);
    }));

  it("are not reused for another heap limit, and are terminated if the work fails", async () => {
    const work = keepingWorkers(async () => {
      await run("one", ["a"]);
      await run("two", ["a"], { workers: 1, workerHeapMiB: 64 });
      throw new Error(`${aliveCount()} live`);
    });
    await expect(work).rejects.toThrow("2 live");
  });
});
