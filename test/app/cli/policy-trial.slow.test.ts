/** Tests the trial of a user's policy before the runs. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openFile } from "../../../src/app/experiments/open.ts";
import { executeExperiment } from "../../../src/experiments/execution/execute.ts";
import { deployment, PLACEMENT, Workspace } from "./harness.ts";

const workspace = new Workspace();

/** The rules are on line 4. */
function writePolicy(file: string, rules: string): void {
  const text = `import { CPU, definePolicy } from "seatrial";
let count = 0;
export default definePolicy({ name: "Mine", dependsOn: "cluster",
  ${rules} });`;
  workspace.write(file, text);
  workspace.write("scenario.yaml", `${PLACEMENT}  policies: [default, { name: Mine, file: ${file} }]\n`);
}

beforeAll(() => {
  workspace.write("pods.yaml", deployment(8, "300m"));
});

afterAll(() => workspace.remove());

const FRACTION = "score: (view, _, node) => 100 * view.requested(node, CPU) / view.allocatable(node, CPU)";

describe("the trial of a policy", () => {
  it.each([
    [FRACTION, "the score 7.5 "],
    ["score: () => NaN", "the score NaN "],
    ["score: () => 101", "the score 101 "],
    ['filter: () => { throw new Error("in filter"); }', "in filter"],
    ['score: () => 0, reserve: () => { throw new Error("in reserve"); }', "in reserve"],
    ['create: () => { throw new Error("in create"); }', "in create"],
  ])("makes validate name the file and line of `%s`", async (rules, message) => {
    writePolicy("mine.ts", rules);
    const { code, stderr } = await workspace.inProcess("validate", "scenario.yaml");
    expect(stderr).toMatch(new RegExp(`mine\\.ts:4: .*${message}`));
    expect(code).toBe(2);
  });

  it("stops a comparison and a study before any run, with one message and the exit code of a failed run", async () => {
    writePolicy("mine.ts", FRACTION);
    const spec = "{ base: scenario.yaml, vary: { spec.horizon: [1m, 2m] }, primary: { metric: podsPlaced } }";
    workspace.write(
      "study.yaml",
      `apiVersion: seatrial.dev/v1alpha1\nkind: Study\nmetadata: { name: s }\nspec: ${spec}`,
    );
    for (const args of [
      ["compare", "scenario.yaml"],
      ["run", "study.yaml"],
    ]) {
      const { code, stderr } = await workspace.inProcess(...args, "--out", "none");
      expect(stderr.match(/mine\.ts:4$/gm)).toHaveLength(1);
      expect([code, workspace.has("none")]).toEqual([3, false]);
    }
  });

  it("is left out by the library, which lists the failed runs", async () => {
    writePolicy("mine.ts", FRACTION);
    const experiment = await openFile(join(workspace.folder, "scenario.yaml"), {
      policy: ["Mine"],
      replications: 1,
    });
    const { failed } = await executeExperiment(experiment, {
      workers: 0,
      out: join(workspace.folder, "library"),
    });
    expect(failed).toHaveLength(1);
  });

  it("without a scenario rejects a fraction, and only warns of an exception", async () => {
    writePolicy("mine.ts", FRACTION);
    expect((await workspace.inProcess("validate", "mine.ts")).code).toBe(2);
    writePolicy("mine.ts", 'score: () => { throw new Error("no GPU label"); }');
    const { code, stderr } = await workspace.inProcess("validate", "mine.ts");
    expect(stderr).toMatch(/mine\.ts:4: .*on a sample cluster, no GPU label/);
    expect(code).toBe(0);
  });

  it.each(["state.ts", "state.mjs"])("leaves no state in %s for the run", async (file) => {
    writePolicy(
      file,
      'create: () => { if (++count > 1) throw new Error("used before"); return { score: () => 0 }; }',
    );
    const args = ["--policy", "Mine", "--replications", "1", "--out", `out-${file}`];
    const { code, stderr } = await workspace.inProcess("run", "scenario.yaml", ...args);
    expect(code, stderr).toBe(0);
  });

  it("makes validate refuse the name of a built-in policy", async () => {
    workspace.write("taken.ts", 'export default definePolicy({ name: "BestFit", score: () => 0 });');
    const { code, stderr } = await workspace.inFolder("validate", "taken.ts");
    expect([code, stderr]).toEqual([2, expect.stringContaining("BestFit")]);
    expect(stderr).toMatchSnapshot();
  });

  it("makes validate and run name a function that is never called, or not awaited", async () => {
    writePolicy(
      "mine.ts",
      "create: () => ({ score: () => 0, preScore: async () => {}, filtre: () => 'no' })",
    );
    for (const command of [
      ["validate", "mine.ts"],
      ["run", "scenario.yaml", "--policy", "Mine", "--replications", "1", "--out", "unused"],
    ]) {
      const { code, stdout, stderr } = await workspace.inProcess(...command);
      expect((stdout + stderr).replace(/\s+/g, " ")).toMatch(
        /"filtre".*did you mean "filter".*preScore is async/,
      );
      expect(code).toBe(0);
    }
  });
});
