import { afterAll, describe, expect, it } from "vitest";
import { deployment, Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const policy = (declaration: string): string => `export default definePolicy({
  name: "Tunable",
  ${declaration}
  create: (_context, args) => ({
    score: (view, _pod, node) => (args.pack ? view.podCount(node) : 100 - view.podCount(node)),
  }),
});`;

workspace.write("app.yaml", deployment(8));
workspace.write("declared.ts", policy("args: { pack: { default: false } },"));
workspace.write("undeclared.ts", policy(""));

/** The policies start in line 10. */
function scenario(...policies: string[]): string {
  return workspace.write(
    "scenario.yaml",
    `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  horizon: 1m
  controlPlane: { mode: ideal }
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }] }] }
  workload: { manifests: [app.yaml] }
  policies:
${policies.map((entry) => `    - ${entry}\n`).join("")}`,
  );
}

function study(path: string, values: string): string {
  return workspace.write(
    "study.yaml",
    `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: study }
spec:
  base: scenario.yaml
  vary: { "${path}": ${values} }
  primary: { metric: nodesUsedAtEnd }
  replications: 1`,
  );
}

async function nodesUsed(...args: string[]): Promise<{ means: number[]; stderr: string }> {
  const { stdout, stderr } = await workspace.inFolder(...args, "--replications=1", "--json");
  const rows: { metric: string; mean: number }[] = JSON.parse(stdout).summary;
  return { means: rows.filter(({ metric }) => metric === "nodesUsedAtEnd").map(({ mean }) => mean), stderr };
}

describe("the args of a policy", () => {
  it("reach a policy file, with a warning if it declares none", async () => {
    const file = scenario(
      "{ name: spread, plugin: Tunable, file: declared.ts }",
      "{ name: packed, plugin: Tunable, file: undeclared.ts, args: { pack: true } }",
    );
    const { means, stderr } = await nodesUsed("compare", file);
    expect(means).toEqual([4, 1]);
    expect(stderr).toMatch(/scenario.yaml:11:\d+: warning: .*Tunable declares no args/);
  });

  it("can be varied by a study, which reports a wrong value of any variant in its own file", async () => {
    scenario("{ name: Tunable, file: declared.ts }");
    const path = "spec.policies[Tunable].args.pack";
    expect((await nodesUsed("run", study(path, "[false, true]"))).means).toEqual([4, 1]);
    const { code, stderr } = await workspace.inProcess("validate", study(path, "[false, 3]"));
    expect(code).toBe(2);
    expect(stderr).toMatch(/study.yaml:6:55: .*args.pack: expected true or false, got 3/);
  });

  it.each([
    ["{ name: Tunable, file: declared.ts, args: { pak: true } }", '"pack"'],
    ["{ name: EasyBackfill, args: { times: guessed } }", "requested, actual"],
    ["{ name: BestFit, args: { a: 1 } }", "args"],
    ["{ name: Fgd, args: { a: 1 } }", "args"],
    ["{ name: NodeResourcesFit, args: { a: 1 } }", "args.a"],
    ["{ name: mine, args: { a: 1 } }", "args"],
  ])("are refused in %s", async (written, named) => {
    const { code, stderr } = await workspace.inFolder("run", scenario(written));
    expect(code).toBe(2);
    expect(stderr).toMatch(/scenario.yaml:10:/);
    expect(stderr).toContain(named);
    expect(stderr).toMatchSnapshot();
  });
});
