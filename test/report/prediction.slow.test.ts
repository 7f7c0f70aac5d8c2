/** The data of the printed prediction. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runReport } from "../../src/app/experiments/scenario.js";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.js";
import { evaluateInMemory } from "../../src/experiments/execution/in-memory.js";
import type { Prediction } from "../../src/report/print/prediction.js";
import { Workspace } from "../app/cli/harness.js";
import { MARKUP, writeStudy } from "./printed-study.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

describe("the prediction", () => {
  let printed: Prediction;
  beforeAll(async () => {
    const study = join(workspace.folder, writeStudy(workspace, "study"));
    const experiment = await openScenarioExperiment(study, { challenge: false }, "first");
    printed = runReport((await evaluateInMemory(experiment, { workers: 0 })).details).printed;
  });

  it("marks defaults and unchanged placeholders as assumed, and other values as stated", () => {
    expect(printed.inputs).toEqual(
      expect.arrayContaining([
        ["Time to decide", "2m", "assumed"],
        ["Time to fence db in city", "30s", "stated"],
        ["Replication", "db: asynchronous", "stated"],
        [expect.stringMatching(/^Lag/), "db: 3s", "stated"],
        ["Interval of the backups", "db: 5m", "stated"],
        ["DNS TTL", "dns: 20s", "stated"],
        [expect.stringContaining("NotReady"), "50s", "assumed"],
        ["Number of nodes", "a/app, b/app and c/app: 2", "stated"],
      ]),
    );
    expect(printed.assumptions).toContain(MARKUP);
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
    expect(printed.untried.join(" ")).toMatch(/a node;.* centre a or c;.* site far;.* link/);
    expect(printed.untried).toMatchSnapshot();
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
