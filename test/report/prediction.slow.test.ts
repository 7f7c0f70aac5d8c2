/** The data of the printed prediction. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runReport } from "../../src/app/experiments/scenario.ts";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.ts";
import { evaluateInMemory } from "../../src/experiments/execution/in-memory.ts";
import type { RunReport } from "../../src/report/data/run.ts";
import { notCovered } from "../../src/report/print/dossier.ts";
import type { Prediction } from "../../src/report/print/prediction.ts";
import { Workspace } from "../app/cli/harness.ts";
import { MARKUP, writeStudy } from "./printed-study.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

describe("the prediction", () => {
  let report: RunReport;
  let printed: Prediction;
  beforeAll(async () => {
    const study = join(workspace.folder, writeStudy(workspace, "study"));
    const experiment = await openScenarioExperiment(study, { challenge: false }, "first");
    report = runReport((await evaluateInMemory(experiment, { workers: 0 })).details);
    printed = report.printed;
  });

  it("tells defaults, unchanged placeholders and stated values apart", () => {
    expect(printed.inputs).toEqual(
      expect.arrayContaining([
        ["Time to decide", "2m", "placeholder"],
        ["Time to fence db in city", "30s", "stated"],
        ["Replication", "db: asynchronous", "stated"],
        [expect.stringMatching(/^Lag/), "db: 3s", "stated"],
        ["Interval of the backups", "db: 5m", "stated"],
        ["DNS TTL", "dns: 20s", "stated"],
        [expect.stringContaining("NotReady"), "50s", "assumed"],
        ["Number of nodes", "a/app, b/app and c/app: 2", "stated"],
      ]),
    );
    expect(printed.deciding).toContain(MARKUP);
    expect(printed.assumptions).not.toContain("2m to decide");
  });

  it("compares the work with the cores that the store's member leaves", () => {
    expect(printed.load.map((row) => row.slice(0, 4)).sort()).toEqual([
      ["b-lost", "2.4", "14", "6"],
      ["city-lost", "2.4", "7", "6"],
    ]);
  });

  it("has the timeline of the disaster, the places of the data, and the failures that were left out", () => {
    expect(printed.courses.map(({ failure }) => failure)).toContain("city-lost");
    expect(printed.system.sites[1]?.centres[0]?.lines).toEqual([
      "2 nodes, 8 cores",
      "■ db: 1 member, backup",
    ]);
    const untried = notCovered(report, []);
    expect(untried.join(" ")).toMatch(/a node;.* centre a or c;.* site far;.* link.* way back/);
    expect(untried).toMatchSnapshot();
  });
});

it("lists when damaged data is noticed, and whether the backups survive it", async () => {
  const file = join(import.meta.dirname, "../answers/run/damage-outlasts-the-retention/scenario.yaml");
  const experiment = await openScenarioExperiment(file, { challenge: false }, "first");
  const { inputs } = runReport((await evaluateInMemory(experiment, { workers: 0 })).details).printed;
  expect(inputs.slice(0, 2)).toEqual([
    [expect.stringMatching(/noticed.*RTO/), "10d", "stated"],
    [expect.stringContaining("destroys"), "no", "assumed"],
  ]);
});

/** The terminal advises on a field, a flag or a line for each of these, or counts from the start of the run. */
const ADVISED = [
  ["single-replica-misses", "fail"],
  ["run-ends-before-the-recovery", "fail"],
  ["damage-destroys-the-backup", "fail"],
  ["runbook-forgets-etcd", "fail"],
  ["repair-is-no-recovery", "warn"],
  ["failure-after-the-horizon", "warn"],
] as const;
const ADVICE = /--[a-z]|\.ya?ml|\bspec\.(?!data)|horizon|the field|separateRuns|REPLACE/;
const CLOCK_OF_THE_RUN = /from \d[\dhms ]* to |\bat [1-9]\d*[ms]\b/;

it.each(ADVISED)("prints %s with facts alone, and without the clock of the run", async (name, status) => {
  const file = join(import.meta.dirname, `../answers/run/${name}/scenario.yaml`);
  const experiment = await openScenarioExperiment(file, { challenge: false }, "first");
  const report = runReport((await evaluateInMemory(experiment, { workers: 0 })).details);
  const { command: _, ...printed } = report.printed;
  expect(report.verdict.status).toBe(status);
  expect(JSON.stringify([report.text, report.verdict])).toMatch(ADVICE);
  expect(JSON.stringify([printed, notCovered(report, [])])).not.toMatch(ADVICE);
  expect(JSON.stringify(printed)).not.toMatch(CLOCK_OF_THE_RUN);
  expect([printed.statement, ...printed.reasons, ...printed.cause]).toMatchSnapshot();
});
