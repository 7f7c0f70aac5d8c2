import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { IsolationRow } from "../../../src/base/metrics/isolation.ts";
import { DIMENSIONS } from "../../../src/cluster/isolation/rules/dimensions.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { ROOT, Workspace } from "../../app/cli/harness.ts";

const { compiled } = loadScenario("scenarios/isolation-eight-ways/scenario.yaml", fileSource());

function rowsOf(name: string): IsolationRow[] {
  const { model, policies } = present(compiled, "the scenario is valid");
  const policy = present(
    policies.find((candidate) => candidate.name === name),
    "the scenario has the policy",
  );
  const { isolation } = runModel(model, policy, 0).results(0);
  return (isolation?.rules ?? []).filter(({ source }) => source === "scenario");
}

const defaultRows = rowsOf("default");
const allRows = [...defaultRows, ...rowsOf("packed"), ...rowsOf("packed-unruled")];

describe("isolation-eight-ways", () => {
  it("has a rule of each dimension, and four policies", () => {
    expect(compiled?.model.isolation?.rules.map(({ dimension }) => dimension)).toEqual(DIMENSIONS);
    expect(compiled?.policies.map(({ name }) => name)).toEqual([
      "default",
      "default-unruled",
      "packed",
      "packed-unruled",
    ]);
  });

  it.each(DIMENSIONS)(
    "%s is satisfied by the default policy, and violated by another policy or by a failure",
    (dimension) => {
      const broken = allRows.filter((row) => row.dimension === dimension && row.violations > 0);
      const brokenBeforeFailures = broken.filter((row) => row.after === "");
      expect(brokenBeforeFailures.filter((row) => defaultRows.includes(row))).toEqual([]);
      expect(broken.length).toBeGreaterThan(0);
      for (const { violatedUs, worstPods, fromUs } of broken) {
        expect(violatedUs).toBeGreaterThan(0);
        expect(worstPods).toBeGreaterThan(0);
        expect(fromUs).toBeGreaterThanOrEqual(compiled?.model.warmUpUs ?? 0);
      }
    },
  );

  it("is shown by compare with violations, Pending pods and used nodes per policy", async () => {
    const workspace = new Workspace();
    const scenario = `${ROOT}scenarios/isolation-eight-ways/scenario.yaml`;
    const args = ["compare", scenario, "--replications", "1", "--horizon", "5m", "--no-challenge"];
    const { stdout } = await workspace.inProcess(...args, "--details", "--out", "out");
    const table = stdout.slice(stdout.indexOf("\nIsolation "));
    // The fourth policy does not fit into 80 columns, so the table continues below.
    expect(table).toMatch(/^\nIsolation +default +default-unruled +packed\n/);
    expect(table).toMatch(/\none-a-rack, broken \(sum over workloads\) +never +never +never\n/);
    expect(table).toMatch(/\nPending pods \(mean\)( +\d+(\.\d\d?)?){3}\nNodes in use( +\d+(\.\d\d?)?){3}\n/);
    expect(table).toMatch(
      /\nIsolation +packed-unruled\n(.+\n)*one-a-rack, broken \(sum over workloads\) +2m\n/,
    );
    expect(workspace.list("out")).toEqual(expect.arrayContaining(["blast-radius.csv", "isolation.csv"]));
    workspace.remove();
  });
});
