/** The files that a drill writes, and those that it must leave alone. */
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { compareDrill, writeSheet } from "../../../src/app/experiments/drill.ts";
import { nodePool, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "../cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const pools = [nodePool("app", 1)];
const file = writeScenario(workspace, { a: pools, b: pools, c: pools }, [], {
  failures: ["a", "b"].map((centre) => ({ name: centre, kind: "power", scope: { centre }, at: "90s" })),
});

function optionsFor(folder: string, failure: string, warnings: string[] = []) {
  return {
    out: join(workspace.folder, folder),
    failure,
    replications: 1,
    workers: 0,
    warn: (line: string) => void warnings.push(line),
  };
}

it.each([
  ["b", 1],
  ["a+b", 0],
  ["centre c lost", 0],
])("the sheet for '%s' has %i warnings about omitted failures", async (failure, count) => {
  const warnings: string[] = [];
  await writeSheet(file, optionsFor("sheets", failure, warnings));
  const omissions = warnings.filter((line) => line.includes("--failure"));
  expect(omissions).toHaveLength(count);
  if (count > 0) expect(omissions).toMatchSnapshot();
  expect(workspace.read("sheets/drill.csv")).toContain(`begin/${failure}`);
});

it("replaces neither a filled-in sheet nor the scenario that it reads", async () => {
  const options = optionsFor("held", "a");
  await writeSheet(file, options);
  const measured = join(workspace.folder, workspace.write("held/drill.csv", "id,measured\ndetection,20m\n"));
  const refusal = await writeSheet(file, options).then(() => "", String);
  expect(refusal).toContain(measured);
  expect(refusal.replaceAll(workspace.folder, "")).toMatchSnapshot();

  await compareDrill(file, { ...options, measured });
  expect(workspace.read("held/stages.csv")).toMatch(/^detection,.*,longer,/m);
  expect(workspace.read("held/calibrated.yaml")).toMatch(/no input explains.*was\s+20m/s);
  expect(workspace.read("held/calibrated.yaml")).not.toContain("stages.csv");
  await expect(compareDrill(join(options.out, "calibrated.yaml"), { ...options, measured })).rejects.toThrow(
    /calibrated.yaml/,
  );
});
