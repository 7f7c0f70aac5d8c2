/** End-to-end tests of the commands: their output, the files they write and their exit codes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { POLICY_REGISTRY } from "../../../src/policies/registry.ts";
import { deployment, PLACEMENT, RESULT_FILES, ROOT, Workspace } from "./harness.ts";

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
  workspace.write("scenario.yaml", PLACEMENT);
  workspace.write("pods.yaml", deployment(5));
  workspace.write("full/scenario.yaml", PLACEMENT);
  workspace.write("full/pods.yaml", deployment(13));
});

afterAll(() => workspace.remove());

describe("run", () => {
  it("runs the first policy, prints the summary, writes the files and exits with 0", async () => {
    const { code, stdout, stderr } = await workspace.inFolder("run", "scenario.yaml");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toMatch(/^PASS/);
    expect(stdout.split("\n\n")[0]).toMatchSnapshot();
    expect(stdout).toMatch(/^Pods scheduled +5 +5$/m);
    expect(stdout).toMatch(/^Report: results\/placement\/report\.html$/m);
    expect(stdout.split("\n").length).toBeLessThan(20);
    expect(workspace.list("results/placement")).toEqual(RESULT_FILES);
  });

  it("exits with 1 and names the objective that was missed", async () => {
    const { code, stdout } = await workspace.inProcess("run", "full/scenario.yaml", "--out", "missed");
    expect(code).toBe(1);
    expect(stdout).toMatch(/^Cause: .*Deployment web.*Pending/m);
    expect(stdout).toMatch(/^FAIL/);
    expect(stdout.split("\n\n")[0]).toMatchSnapshot();
    expect(workspace.list("missed")).toEqual(RESULT_FILES);
  });

  it("overrides the node count of a pool with --nodes", async () => {
    const args = ["run", "full/scenario.yaml", "--nodes", "one/web=4", "--out", "four", "--quiet"];
    expect(await workspace.inProcess(...args)).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("writes the events of only the requested replication", async () => {
    const args = ["run", "scenario.yaml", "--events", "1", "--out", "events", "--quiet"];
    expect((await workspace.inProcess(...args)).code).toBe(0);
    const [header, ...rows] = workspace.read("events/events.csv").trim().split("\n");
    expect(header).toBe("policy,replication,timeSeconds,kind,subject,detail");
    expect(rows.length).toBeGreaterThan(10);
    expect(rows.every((row) => row.startsWith("default,1,"))).toBe(true);
  });

  it("gives a single replication the same result as in a full run", async () => {
    const args = ["run", "scenario.yaml", "--quiet", "--workers", "0"];
    await workspace.inProcess(...args, "--out", "both");
    await workspace.inProcess(...args, "--replication", "1", "--out", "alone");
    const cells = (folder: string) => JSON.parse(workspace.read(`${folder}/manifest.json`)).cells;
    expect(cells("alone")).toEqual([cells("both")[1]]);
  });

  it("prints the results as JSON", async () => {
    const { code, stdout } = await workspace.inProcess(
      "run",
      "full/scenario.yaml",
      "--json",
      "--out",
      "json",
    );
    expect(code).toBe(1);
    const result = JSON.parse(stdout);
    expect(result).toMatchObject({ name: "placement", seed: "cli", policies: ["default"], complete: true });
    expect(result.objectives).toMatchObject([{ policy: "default", met: false, value: 1 }]);
    expect(result.summary.find((row: { metric: string }) => row.metric === "podsPlaced").mean).toBe(12);
    expect(result.files).toContain("summary.csv");
  });

  it("checks every invariant with --check", async () => {
    const args = ["run", "scenario.yaml", "--check", "--quiet", "--out", "checked", "--replications", "1"];
    expect(await workspace.inProcess(...args)).toEqual({ code: 0, stdout: "", stderr: "" });
  });
});

describe("compare", () => {
  it("runs each policy, prints their differences, writes the files and exits with 0", async () => {
    const policies = ["--policy", "WorstFit", "--policy", "BestFit"];
    const { code, stdout } = await workspace.inProcess(
      "compare",
      "scenario.yaml",
      ...policies,
      "--details",
      "--out",
      "compared",
    );
    expect(code).toBe(0);
    expect(stdout).toMatch(/^paired difference from WorstFit +BestFit$/m);
    expect(workspace.list("compared")).toEqual([...RESULT_FILES, "differences.csv", "policies.csv"].sort());
    // Five pods of 1 CPU are spread over all three nodes of 4 CPUs, or packed onto two.
    const rows = workspace.read("compared/pods.csv").split("\n");
    const nodesUsedBy = (policy: string): number =>
      new Set(rows.filter((row) => row.startsWith(`${policy},0,`)).map((row) => row.split(",")[4])).size;
    expect(["WorstFit", "BestFit"].map(nodesUsedBy)).toEqual([3, 2]);
  });
});

describe("validate", () => {
  it("describes each valid file", async () => {
    const { code, stdout, stderr } = await workspace.inProcess("validate", "scenario.yaml", "pods.yaml");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toMatch(
      /scenario\.yaml: valid \(scenario placement: 1 centre, 3 nodes, 1 object, 1 policy, 2 replications\)$/m,
    );
    expect(stdout).toMatch(/pods\.yaml: valid \(1 object\)$/m);
  });

  it("reports the errors of all files, as text and as JSON", async () => {
    workspace.write("bad/a.yaml", PLACEMENT.replace("replications: 2", "replications: 0"));
    workspace.write("bad/pods.yaml", deployment(-1));
    workspace.write(
      "bad/scheduler.yaml",
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n  - schedulerNam: x\n",
    );
    const args = ["validate", "bad/a.yaml", "bad/pods.yaml", "bad/scheduler.yaml"];
    const { code, stderr } = await workspace.inFolder(...args);
    expect(code).toBe(2);
    expect(stderr).toMatch(/^bad\/a\.yaml:7:17: spec\.replications: /m);
    expect(stderr).toMatch(/^bad\/pods\.yaml:6:13: spec\.replicas: /m);
    expect(stderr).toMatch(/^bad\/scheduler\.yaml:4:\d+: .*did you mean "schedulerName"\?$/m);
    const json = await workspace.inProcess(...args, "--json");
    expect(JSON.parse(json.stdout).length).toBeGreaterThanOrEqual(3);
    expect(json.code).toBe(2);
  });

  it("accepts a shipped scenario", async () => {
    const { code, stderr } = await workspace.inProcess(
      "validate",
      join(ROOT, "scenarios/node-failure-defaults/scenario.yaml"),
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  });
});

describe("policies", () => {
  it("lists every built-in policy with its origin and rule", async () => {
    const { code, stdout } = await workspace.inProcess("policies");
    expect(code).toBe(0);
    for (const { name, origin, description } of POLICY_REGISTRY) {
      expect(stdout.split("\n")).toContainEqual(expect.stringMatching(new RegExp(`^${name} +${origin} +`)));
      expect(stdout).toContain(description);
    }
  });

  it("prints the list as JSON", async () => {
    const { stdout } = await workspace.inProcess("policies", "--json");
    expect(JSON.parse(stdout).map(({ name }: { name: string }) => name)).toEqual(
      POLICY_REGISTRY.map(({ name }) => name),
    );
  });
});

describe("the top-level command", () => {
  it("prints the version, and help with examples for the main commands", async () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect(await workspace.seatrial("--version")).toEqual({ code: 0, stdout: `${version}\n`, stderr: "" });
    const help = await workspace.inProcess("--help");
    expect(/^Exit codes:.*?(?=\n\n|\n$(?!.))/ms.exec(help.stdout)?.[0]).toMatchSnapshot();
    for (const command of ["run", "compare", "plan", "validate", "policies", "schema"]) {
      const { code, stdout } = await workspace.inProcess(command, "--help");
      expect(code).toBe(0);
      expect(stdout).toMatch(/^Examples:$/m);
    }
  });

  it("prints the same help for a command loaded alone, and suggests a correction for a misspelt one", async () => {
    const listed = (await workspace.inProcess("--help")).stdout.split("Examples:")[0] ?? "";
    const names = [...listed.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name ?? "");
    expect(names.length).toBeGreaterThan(15);
    for (const name of names.filter((command) => command !== "help")) {
      const alone = await workspace.inProcess(name, "--help");
      expect(alone.stdout).toContain(`Usage: seatrial ${name} `);
      expect(alone).toEqual(await workspace.inProcess("help", name));
    }
    const misspelt = await workspace.inProcess("compar");
    expect(misspelt.code).toBe(2);
    expect(misspelt.stderr).toContain("Did you mean compare?");
  });
});
