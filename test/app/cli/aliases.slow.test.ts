/**
 * Tests that the former names and alternative spellings of commands and flags still work, and that the help
 * does not show them.
 */
import { afterAll, describe, expect, it } from "vitest";
import { deployment, Workspace } from "./harness.js";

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
    ["views scenario.yaml a-web-0", "views", "believe"],
    ["help views", "views", "believe"],
    [
      "run scenario.yaml --no-challenge --out out --json --reference-scan",
      "--reference-scan",
      "--literal-scan",
    ],
    ["worst scenario.yaml --out worst.yaml --tries 1 --max-failures 1", "--max-failures", "--most"],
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
    const { code, stderr } = await run("import alibaba-2018 tasks.csv --out out --share 200%");
    expect(code).toBe(2);
    expect(stderr).toContain("'--share <percent>' argument '200%' is invalid");
  });

  it.each([
    ["--help", "views", "believe"],
    ["run --help", "--reference-scan", "--literal-scan"],
    ["worst --help", "--max-failures", "--most"],
    ["import alibaba-2018 --help", "--fraction", "--share"],
  ])("is hidden from %s", async (line, documented, alias) => {
    const { stdout } = await run(line);
    expect(stdout).toContain(documented);
    expect(stdout).not.toContain(alias);
  });
});
