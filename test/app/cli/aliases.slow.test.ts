/** Tests that the synonyms of flags and values work. */
import { afterAll, describe, expect, it } from "vitest";
import { deployment, Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
workspace.write("web.yaml", deployment(3));
workspace.write(
  "scenario.yaml",
  `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: aliases }
spec:
  replications: 1
  warmUp: 30s
  horizon: 2m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: eu
        zones:
          - { name: a, nodePools: &pools [{ name: web, count: 1, allocatable: { cpu: 4, memory: 16Gi } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload: { manifests: [web.yaml] }
  failures: [{ kind: power, scope: { zone: a }, at: 40s }]
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
`,
);

const run = (line: string) => workspace.inProcess(...line.split(" "));

describe("a scenario that uses zones", () => {
  it("is summarised with the word zone, while the CSV files still say centre", async () => {
    const { stdout } = await run("run scenario.yaml --no-challenge --out zones");
    expect(stdout).toMatch(/\bzone a lost/i);
    expect(stdout).not.toMatch(/centre/i);
    expect(workspace.read("zones/report.html")).toMatch(/\bzone a lost/i);
    expect(workspace.read("zones/failures.csv")).toContain("centre/a");
  });
});

describe("an alias", () => {
  it.each([
    [
      "schedule --snapshot scenario.yaml --without-centre a --without-centre b",
      "--without-centre",
      "--without-zone",
    ],
    ["explain --snapshot scenario.yaml --without-centre a", "--without-centre", "--without-center"],
    [
      "plan scenario.yaml --out out --no-simulate --max 2 --pool a/web --survive anyCentre",
      "anyCentre",
      "anyZone",
    ],
  ])("gives the same output as: %s", async (line, documented, alias) => {
    // A slow search reports its progress on stderr, so only stdout is the same every time.
    const { stderr, ...expected } = await run(line);
    expect(expected.code, stderr).toBeLessThan(2);
    expect(await run(line.replace(documented, alias))).toMatchObject(expected);
  });

  it("is validated like the documented flag, and named in the error", async () => {
    const { code, stderr } = await run("explain --snapshot scenario.yaml --without-zone");
    expect(code).toBe(2);
    expect(stderr).toContain("'--without-zone <zone>' argument missing");
  });

  it("has no entry of its own in the help", async () => {
    const { stdout } = await run("schedule --help");
    expect(stdout).toContain("--without-centre");
    expect(stdout).not.toMatch(/--without-(zone|center) </);
  });
});
