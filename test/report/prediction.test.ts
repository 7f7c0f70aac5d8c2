/** The hash that identifies the inputs of a printed prediction. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.ts";
import type { ExperimentInputOptions } from "../../src/experiments/input/options.ts";
import { inputsHash } from "../../src/experiments/input/provenance.ts";
import { Workspace } from "../app/cli/harness.ts";
import { writeStudy } from "./printed-study.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

function open(file: string, options: ExperimentInputOptions = {}) {
  return openScenarioExperiment(join(workspace.folder, file), { challenge: false, ...options }, "first");
}

async function hashOf(file: string, options?: ExperimentInputOptions): Promise<string | undefined> {
  return inputsHash((await open(file, options)).setup.inputs);
}

describe("the hash of the inputs", () => {
  it("is that of the list of checksums, in any folder and with any seed", async () => {
    writeStudy(workspace, "one");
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
