import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { scenarioPlan } from "../../../src/experiments/runner/experiment.ts";
import { FileJournal } from "../../../src/experiments/runner/journal.ts";
import { journalFolder } from "../../../src/experiments/runner/journal-folder.ts";
import { runPlan } from "../../../src/experiments/runner/runner.ts";
import { planRuns, resultsOf } from "../../../src/experiments/runner/runs.ts";
import { scenarioOf, TASK } from "./fake-scenario.ts";

const planOf = (keep: (replication: number) => number) =>
  scenarioPlan(scenarioOf(["ok"], 4), planRuns(1, 4), (_, { replication }) => keep(replication));

describe("the runner", () => {
  let folder: string;
  let warnings: string[];
  const open = (resume: boolean) =>
    new FileJournal<number>(
      folder,
      {},
      { resume, keepOnDisk: true, onUnwritable: (reason) => warnings.push(reason) },
    );
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "seatrial-runner-"));
    warnings = [];
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("runs only what the journal does not have", async () => {
    const stop = new AbortController();
    const first = open(false);
    await runPlan(
      planOf(() => 1),
      {
        workers: 0,
        task: TASK,
        journal: first,
        signal: stop.signal,
        onProgress: ({ finished }) => finished === 2 && stop.abort(),
      },
    );
    first.close();
    const second = open(true);
    const outcomes = await runPlan(
      planOf(() => 2),
      { workers: 0, task: TASK, journal: second },
    );
    second.close();
    expect(resultsOf(outcomes)).toEqual([1, 1, 2, 2]);
  });

  it("continues in memory if the journal cannot be written", async () => {
    writeFileSync(journalFolder(folder), "a file is in the way");
    const outcomes = await runPlan(
      planOf((replication) => replication),
      { workers: 0, task: TASK, journal: open(false) },
    );
    expect(resultsOf(outcomes)).toEqual([0, 1, 2, 3]);
    expect(warnings).toHaveLength(1);
  });

  it.each([0, 2])(
    "stops if a run or a variant turns out to be invalid input (%i workers)",
    async (workers) => {
      const refuse = (): never => {
        throw new BadInput(["invalid"]);
      };
      await expect(runPlan(planOf(refuse), { workers, task: TASK })).rejects.toThrow("invalid");
      await expect(
        runPlan({ ...planOf(() => 0), simulation: refuse }, { workers, task: TASK }),
      ).rejects.toThrow("invalid");
    },
  );
});
