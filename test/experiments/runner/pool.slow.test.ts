import { describe, expect, it } from "vitest";
import {
  runScenario,
  type ScenarioOutcome,
  scenarioOutcome,
  scenarioPlan,
} from "../../../src/experiments/runner/experiment.ts";
import { runJobs } from "../../../src/experiments/runner/pool.ts";
import { runPlan } from "../../../src/experiments/runner/runner.ts";
import { planRuns, type RunIndex, startOrder } from "../../../src/experiments/runner/runs.ts";
import { scenarioOf, TASK } from "./fake-scenario.ts";

const task = TASK;

const run = (
  policies: readonly string[],
  replications: number,
  workers: number,
): Promise<ScenarioOutcome[]> =>
  runScenario(scenarioOf(policies, replications), planRuns(policies.length, replications), { workers, task });

const statuses = (outcomes: readonly ScenarioOutcome[]): string =>
  outcomes.map(({ status, cell }) => `${cell.policyIndex}/${cell.replication} ${status}`).join(", ");

const errorOf = (outcome: ScenarioOutcome | undefined): string =>
  outcome?.status === "failed" ? outcome.error : "none";

describe("the plan", () => {
  it("lists runs by policy and then replication, and starts them by replication and then policy", () => {
    const runs = planRuns(2, 3);
    const name = (cell: RunIndex | undefined): string => `${cell?.policyIndex}/${cell?.replication}`;
    expect(runs.map(name).join(" ")).toBe("0/0 0/1 0/2 1/0 1/1 1/2");
    expect(
      startOrder(runs.map((run) => ({ variant: 0, ...run })))
        .map((index) => name(runs[index]))
        .join(" "),
    ).toBe("0/0 1/0 0/1 1/1 0/2 1/2");
    expect(() => planRuns(0, 1)).toThrow("policy");
    expect(() => planRuns(1, 0)).toThrow("replication");
  });
});

describe("the pool", () => {
  it("returns outcomes in plan order, whichever run finishes first", async () => {
    const finished: string[] = [];
    const runs = planRuns(2, 3);
    const outcomes = await runScenario(scenarioOf(["late-a", "late-b"], 3), runs, {
      workers: 6,
      task,
      onOutcome: ({ cell }) => finished.push(`${cell.policyIndex}/${cell.replication}`),
    });
    expect(outcomes.map((outcome) => outcome.cell)).toEqual(runs);
    expect(outcomes.every((outcome) => outcome.status === "done")).toBe(true);
    expect(finished).toHaveLength(6);
    expect(new Set(finished).size).toBe(6);
  });

  it.each([0, 2])(
    "keeps the converted result of each run, and fails only the run whose conversion throws (%i workers)",
    async (workers) => {
      const keep = ({ policy }: { policy: string }, { replication }: RunIndex): string => {
        if (replication === 1) throw new Error("conversion failed");
        return `${policy} ${replication}`;
      };
      const plan = scenarioPlan(scenarioOf(["ok"], 3), planRuns(1, 3), keep);
      const outcomes = (await runPlan(plan, { workers, task })).map(scenarioOutcome);
      expect(outcomes).toMatchObject([
        { status: "done", replication: "ok 0" },
        { status: "failed", error: expect.stringContaining("conversion failed") },
        { status: "done", replication: "ok 2" },
      ]);
    },
  );

  it("sends a worker its next job before handling the previous result", async () => {
    const steps: string[] = [];
    const jobs = (replication: number): RunIndex => {
      steps.push(`out ${replication}`);
      return { policyIndex: 0, replication };
    };
    const onOutcome = (index: number) => steps.push(`done ${index}`);
    await runJobs({ common: scenarioOf(["ok"], 2), jobs, order: [0, 1], task, onOutcome }, { workers: 1 });
    expect(steps).toEqual(["out 0", "out 1", "done 0", "done 1"]);
  });

  it.each([0, 1])("copies the shared data only when it changes (%i workers)", async (workers) => {
    const [a, b] = [{ name: "a" }, { name: "b" }];
    const commons = [a, a, a, b, b];
    const answers: string[] = [];
    await runJobs<object | undefined, string, { common: { name: string }; copies: number }>(
      {
        jobs: commons.map(() => "a job"),
        order: [...commons.keys()],
        common: (index: number) => commons[index],
        task: new URL("./fixtures/thread-task.mjs", import.meta.url).href,
        onOutcome: (_, outcome) =>
          outcome.status === "done" && answers.push(`${outcome.result.common.name}${outcome.result.copies}`),
      },
      { workers },
    );
    expect(answers).toEqual(["a1", "a1", "a1", "b2", "b2"]);
  });

  it("gives the same outcomes inline, with one worker and with three", async () => {
    const inline = await run(["a", "b"], 4, 0);
    expect(statuses(inline)).toBe(
      "0/0 done, 0/1 done, 0/2 done, 0/3 done, 1/0 done, 1/1 done, 1/2 done, 1/3 done",
    );
    expect(await run(["a", "b"], 4, 1)).toEqual(inline);
    expect(await run(["a", "b"], 4, 3)).toEqual(inline);
  });

  it.each([0, 1, 2])("reports an exception as a failed run and continues (%i workers)", async (workers) => {
    const outcomes = await run(["throws", "ok"], 3, workers);
    expect(statuses(outcomes)).toBe("0/0 done, 0/1 failed, 0/2 done, 1/0 done, 1/1 done, 1/2 done");
    expect(errorOf(outcomes[1])).toContain("RangeError: the second replication fails");
    expect(errorOf(outcomes[1])).toContain("task.mjs");
  });

  it.each([
    ["exits", "exited with code 7"],
    ["stray", "TypeError: thrown by a timer"],
    ["uncloneable", "could not be cloned"],
  ])("fails one run and continues with a new worker after a worker fault (%s)", async (behaviour, error) => {
    const outcomes = await run([behaviour, "ok"], 3, 1);
    expect(statuses(outcomes)).toBe("0/0 done, 0/1 failed, 0/2 done, 1/0 done, 1/1 done, 1/2 done");
    expect(errorOf(outcomes[1])).toContain(error);
  });

  it("survives a worker that runs out of memory", async () => {
    const scenario = scenarioOf(["hungry"], 3);
    const outcomes = await runScenario(scenario, planRuns(1, 3), { workers: 1, task, workerHeapMiB: 32 });
    expect(statuses(outcomes)).toBe("0/0 done, 0/1 failed, 0/2 done");
    expect(errorOf(outcomes[1])).toMatch(/memory/i);
  });

  it("fails every run with the load error if the task cannot be loaded", async () => {
    const scenario = scenarioOf(["a"], 2);
    const outcomes = await runScenario(scenario, planRuns(1, 2), {
      workers: 2,
      task: new URL("missing.mjs", task).href,
    });
    expect(statuses(outcomes)).toBe("0/0 failed, 0/1 failed");
    expect(errorOf(outcomes[0])).toContain("missing.mjs");
  });

  it.each([1, 2])(
    "keeps finished runs and skips the others when it is aborted (%i workers)",
    async (workers) => {
      const stop = new AbortController();
      const outcomes = await runScenario(scenarioOf(["ok", "endless"], 2), planRuns(2, 2), {
        workers,
        task,
        signal: stop.signal,
        onOutcome: () => setTimeout(() => stop.abort(), 20),
      });
      expect(outcomes[0]).toMatchObject({ status: "done", cell: { policyIndex: 0, replication: 0 } });
      expect(
        outcomes.filter((outcome) => outcome.cell.policyIndex === 1).map((outcome) => outcome.status),
      ).toEqual(["skipped", "skipped"]);
    },
  );

  it("finishes the current run and then stops when it is aborted without workers", async () => {
    const stop = new AbortController();
    const outcomes = await runScenario(scenarioOf(["slow"], 4), planRuns(1, 4), {
      workers: 0,
      task,
      signal: stop.signal,
      onOutcome: ({ cell }) => {
        if (cell.replication === 1) stop.abort();
      },
    });
    expect(statuses(outcomes)).toBe("0/0 done, 0/1 done, 0/2 skipped, 0/3 skipped");
  });

  it("starts no run if it is already aborted", async () => {
    for (const workers of [0, 2]) {
      const signal = AbortSignal.abort();
      const outcomes = await runScenario(scenarioOf(["ok"], 2), planRuns(1, 2), { workers, task, signal });
      expect(statuses(outcomes)).toBe("0/0 skipped, 0/1 skipped");
    }
  });

  it("accepts more workers than runs, and rejects a negative number", async () => {
    expect(statuses(await run(["ok"], 1, 64))).toBe("0/0 done");
    await expect(run(["ok"], 1, -1)).rejects.toThrow("workers");
  });
});
