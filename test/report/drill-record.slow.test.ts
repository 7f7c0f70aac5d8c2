/** The record of a drill, which belongs to the printed prediction. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { compareDrill } from "../../src/app/experiments/drill.ts";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.ts";
import { inputsHash } from "../../src/experiments/input/provenance.ts";
import { Workspace } from "../app/cli/harness.ts";
import { writeStudy } from "./printed-study.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
const study = writeStudy(workspace, "study");
const open = (file: string) => openScenarioExperiment(join(workspace.folder, file), {}, "first");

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
    expect(record).toContain(`<td>${inputsHash((await open(study)).setup.inputs)}</td>`);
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
