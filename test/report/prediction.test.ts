/** The data of the printed prediction, and the record of its drill. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { compareDrill } from "../../src/app/experiments/drill.js";
import { runReport } from "../../src/app/experiments/scenario.js";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.js";
import { evaluateInMemory } from "../../src/experiments/execution/in-memory.js";
import type { ExperimentInputOptions } from "../../src/experiments/input/options.js";
import { inputsHash } from "../../src/experiments/input/provenance.js";
import type { Prediction } from "../../src/report/print/prediction.js";
import { Workspace } from "../app/cli/harness.js";
import { MARKUP, writeStudy } from "./printed-study.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());
const study = writeStudy(workspace, "one");

function open(file: string, options: ExperimentInputOptions = {}) {
  return openScenarioExperiment(join(workspace.folder, file), { challenge: false, ...options }, "first");
}

async function hashOf(file: string, options?: ExperimentInputOptions): Promise<string | undefined> {
  return inputsHash((await open(file, options)).setup.inputs);
}

describe("the prediction", () => {
  let printed: Prediction;
  beforeAll(async () => {
    printed = runReport((await evaluateInMemory(await open(study), { workers: 0 })).details).printed;
  });

  it("marks defaults and unchanged placeholders as assumed, and other values as stated", () => {
    expect(printed.inputs).toEqual(
      expect.arrayContaining([
        ["Time to decide", "2m", "assumed"],
        ["Time to fence db in city", "30s", "stated"],
        ["Replication", "db: asynchronous", "stated"],
        ["Lag of a replica that confirms no writes", "db: 3s", "stated"],
        ["Interval of the backups", "db: 5m", "stated"],
        ["DNS TTL", "dns: 20s", "stated"],
        ["Time until a lost node is NotReady", "50s", "assumed"],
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
    expect(printed.untried.join(" ")).toMatch(
      /^Corrupted.*the loss of a node; the loss of centre a or c; the loss of site far; a failed link/,
    );
  });
});

describe("the hash of the inputs", () => {
  it("is that of the list of checksums, in any folder and with any seed", async () => {
    const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
    const list = ["apps.yaml", "scenario.yaml"].map(
      (name) => `${sha256(workspace.read(`one/${name}`))}  ${name}\n`,
    );
    expect(await hashOf(writeStudy(workspace, "other/place"), { seed: "7" })).toBe(sha256(list.join("")));
  });

  it("changes with a manifest, a base, and a flag that changes the system", async () => {
    writeStudy(workspace, "edited");
    const head = "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\nmetadata: { name: more }\n";
    const file = workspace.write("edited/more.yaml", `${head}spec: { extends: scenario.yaml }\n`);
    const hashes = [await hashOf(file), await hashOf(file, { nodes: [{ pool: "c/app", count: 3 }] })];
    for (const name of ["edited/apps.yaml", "edited/scenario.yaml"]) {
      workspace.write(name, `${workspace.read(name)}# edited\n`);
      hashes.push(await hashOf(file));
    }
    expect(new Set(hashes).size).toBe(4);
  });
});

describe("the record of a drill", () => {
  async function recordOf(folder: string, began: string): Promise<string> {
    const rows = [
      `begin/city-lost,${began}`,
      "decision/disaster,40m",
      "step/disaster#1,30s",
      "step/disaster#2,3m",
    ];
    const measured = join(
      workspace.folder,
      workspace.write(`${folder}.csv`, `id,measured\n${rows.join("\n")}\n`),
    );
    const options = {
      measured,
      out: join(workspace.folder, folder),
      replications: 1,
      workers: 0,
      warn: () => {},
    };
    await compareDrill(join(workspace.folder, study), options);
    return workspace.read(`${folder}/record.html`);
  }

  it("has the date, the prediction's hash and the three values, and marks what it measured", async () => {
    const record = await recordOf("dated", "2027-03-01T23:15:00+01:00");
    expect(record).toContain("<td>2027-03-01 22:15:00 UTC</td>");
    expect(record).toContain(`<td>${await hashOf(study)}</td>`);
    expect(record).toMatch(
      /\(RTO\) of web<\/td><td>\dm[^<]*<\/td><td>at least 43m 30s<\/td><td>at most 30m<\/td><td>missed/,
    );
    expect(record).toMatch(/Participants.*Deficiencies and actions.*Approval/s);
    expect((await open("dated/calibrated.yaml")).setup.sourcedInputs?.rows.slice(0, 3)).toEqual([
      ["Time to decide", "40m", "measured"],
      ["Time to fence db in city", "30s", "measured"],
      ["Time to promote db in c", expect.stringMatching(/^[23]m/), "measured"],
    ]);
  });

  it("leaves the date blank if the sheet has none", async () => {
    expect(await recordOf("undated", "23:15:00")).toContain("<td>Date</td><td></td>");
  });
});
