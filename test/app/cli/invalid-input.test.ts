/**
 * Tests that for invalid input, a command reports every error with its line number, exits with code 2 and
 * writes no results.
 */
import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, MAIN, PLACEMENT, Workspace } from "./harness.js";

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
});

afterAll(() => workspace.remove());

interface InvalidCase {
  /** A text replacement that makes the valid base scenario invalid. */
  readonly scenario?: readonly [from: string | RegExp, to: string];
  readonly manifest?: readonly [from: string | RegExp, to: string];
  readonly expected: readonly RegExp[];
}

/** The invalid inputs by test title, with the expected messages. Line numbers refer to the modified file. */
const INVALID_CASES: Readonly<Record<string, InvalidCase>> = {
  "a scenario that is not valid YAML": {
    scenario: ["kind: Scenario", "kind: [Scenario"],
    expected: [/^scenario\.yaml:3:1: expected well-formed YAML: /m],
  },
  "an empty scenario": {
    scenario: [/[\s\S]*/, ""],
    expected: [/^scenario\.yaml: expected a scenario, but the file is empty$/m],
  },
  "two documents in one scenario file": {
    scenario: [/$/, "---\nkind: More\n"],
    expected: [/^scenario\.yaml:\d+:1: expected only one YAML document/m],
  },
  "another apiVersion": {
    scenario: ["v1alpha1", "v1"],
    expected: [
      /^scenario\.yaml:1:13: apiVersion: expected seatrial\.dev\/v1alpha1, got "seatrial\.dev\/v1"/m,
    ],
  },
  "an unknown field": {
    scenario: ["replications: 2", "replicatons: 2"],
    expected: [/^scenario\.yaml:7:\d+: spec\.replicatons: unknown field; did you mean "replications"\?$/m],
  },
  "a missing horizon": {
    scenario: ["  horizon: 1m\n", ""],
    expected: [/^scenario\.yaml:\d+:\d+: spec\.horizon: expected .*missing/m],
  },
  "an invalid duration": {
    scenario: ["horizon: 1m", "horizon: soon"],
    expected: [/^scenario\.yaml:8:12: spec\.horizon: expected a duration .*, got "soon"$/m],
  },
  "a count below its range": {
    scenario: ["replications: 2", "replications: 0"],
    expected: [/^scenario\.yaml:7:17: spec\.replications: expected a whole number from 1 .*, got 0$/m],
  },
  "a warm-up beyond the horizon": {
    scenario: ["  horizon: 1m", "  horizon: 1m\n  warmUp: 2m"],
    expected: [
      /^scenario\.yaml:9:11: spec\.warmUp: expected warmUp to be below the horizon of 1m, got "2m"$/m,
    ],
  },
  "an invalid quantity": {
    scenario: ["memory: 8Gi", "memory: 8Gib"],
    expected: [
      /^scenario\.yaml:16:\d+: spec\.topology\.sites\[0\].*memory: expected a Kubernetes quantity.*got "8Gib"$/m,
    ],
  },
  "two centres with the same name": {
    scenario: ["  workload:", "          - name: one\n  workload:"],
    expected: [/^scenario\.yaml:17:19: .*name: expected each centre to have a unique name, got "one"$/m],
  },
  "an unknown policy": {
    scenario: ["  workload:", "  policies: [default, BestFti]\n  workload:"],
    expected: [
      /^scenario\.yaml:17:23: spec\.policies\[1\]: expected a built-in policy.*, got "BestFti"; did you mean "BestFit"\?$/m,
    ],
  },
  "a policy file that does not exist": {
    scenario: ["  workload:", "  policies: [{ name: mine, file: mine.ts }]\n  workload:"],
    expected: [
      /^scenario\.yaml:17:\d+: spec\.policies\[0\]\.file: expected a file that can be read, got "mine\.ts"$/m,
    ],
  },
  "an objective on an unknown metric": {
    scenario: ["podsPendingAtEnd", "podsPendingAtTheEnd"],
    expected: [
      /^scenario\.yaml:20:17: spec\.objectives\[0\]\.metric: expected a metric.*did you mean "podsPendingAtEnd"/m,
    ],
  },
  "an objective with two bounds": {
    scenario: ["atMost: 0", "atMost: 0, atLeast: 0"],
    expected: [/^scenario\.yaml:20:\d+: spec\.objectives\[0\]: expected exactly one of atLeast.*atMost/m],
  },
  "traffic to a Service that does not exist": {
    scenario: [
      /controlPlane: \{ mode: ideal \}([\s\S]*) {2}objectives:/,
      "controlPlane: {}$1    traffic: [{ service: default/web, from: { one: 1/s } }]\n  objectives:",
    ],
    expected: [
      /^scenario\.yaml:19:26: spec\.workload\.traffic\[0\]\.service: expected a Service .*got "default\/web"$/m,
    ],
  },
  "failures with an ideal control plane": {
    scenario: [
      "  objectives:",
      "  failures: [{ kind: power, scope: { centre: one }, at: 10s }]\n  objectives:",
    ],
    expected: [
      /^scenario\.yaml:19:\d+: spec\.failures: expected no failures with controlPlane\.mode: ideal/m,
    ],
  },
  "a failure of a node that does not exist": {
    scenario: [
      /controlPlane: \{ mode: ideal \}([\s\S]*) {2}objectives:/,
      "controlPlane: {}$1  failures: [{ kind: power, scope: { node: one-web-3 }, at: 10s }]\n  objectives:",
    ],
    expected: [/^scenario\.yaml:19:\d+: spec\.failures\[0\]\.scope\.node: expected a node.*"one-web-3"/m],
  },
  "a plan for a pool that does not exist": {
    scenario: ["pool: one/web", "pool: one/wbe"],
    expected: [/^scenario\.yaml:21:17: spec\.plan\.pool: expected .*"one\/wbe"; did you mean "one\/web"\?$/m],
  },
  "a manifest that does not exist": {
    scenario: ["pods.yaml", "pod.yaml"],
    expected: [
      /^scenario\.yaml:18:17: spec\.workload\.manifests\[0\]: expected a file or folder.*got "pod\.yaml"$/m,
    ],
  },
  "a manifest with replicas below 0": {
    manifest: ["replicas: 2", "replicas: -2"],
    expected: [/^pods\.yaml:6:13: spec\.replicas: expected a whole number.*got -2$/m],
  },
  "a manifest with a wrong quantity": {
    manifest: ['cpu: "1"', 'cpu: "1 core"'],
    expected: [
      /^pods\.yaml:14:\d+: spec\.template\.spec\.containers\[0\]\.resources\.requests\.cpu: expected .*quantity.*got "1 core"/m,
    ],
  },
  "a manifest whose selector does not match its pods": {
    manifest: ["matchLabels: { app: web }", "matchLabels: { app: shop }"],
    expected: [
      /^pods\.yaml:7:3: spec\.selector: expected a selector that matches its own template, whose labels are app=web$/m,
    ],
  },
  "a manifest without a container": {
    manifest: [/containers:[\s\S]*/, "containers: []\n"],
    expected: [/^pods\.yaml:11:\d+: spec\.template\.spec\.containers: expected /m],
  },
  "conflicting definitions of one object": {
    manifest: [/$/, `---\n${deployment(3)}`],
    expected: [
      /^pods\.yaml:19:9: metadata\.name: expected each object once, Deployment default\/web has a different definition at pods\.yaml:4$/m,
    ],
  },
  "errors in both the scenario and the manifest": {
    scenario: ["replications: 2", "replications: two"],
    manifest: ["replicas: 2", "replicas: many"],
    expected: [
      /^scenario\.yaml:7:17: spec\.replications: expected a whole number.*got "two"$/m,
      /^pods\.yaml:6:13: spec\.replicas: expected a whole number.*got "many"$/m,
    ],
  },
};

describe("an invalid scenario or manifest", () => {
  it("is covered by at least twenty cases", () => {
    expect(Object.keys(INVALID_CASES).length).toBeGreaterThanOrEqual(20);
  });

  it("is valid before the modification", async () => {
    workspace.write("good/scenario.yaml", PLACEMENT);
    workspace.write("good/pods.yaml", deployment(2));
    const { code, stderr } = await workspace.inProcess("validate", "good/scenario.yaml", "good/pods.yaml");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  });

  it.concurrent.each(Object.entries(INVALID_CASES))("%s", async (title, { scenario, manifest, expected }) => {
    const folder = title.replace(/[^a-z]+/gi, "-");
    const [from, to] = scenario ?? ["", ""];
    const [manifestFrom, manifestTo] = manifest ?? ["", ""];
    const file = workspace.write(`${folder}/scenario.yaml`, PLACEMENT.replace(from, to));
    workspace.write(`${folder}/pods.yaml`, deployment(2).replace(manifestFrom, manifestTo));
    const { code, stdout, stderr } = await workspace.inProcess("run", file, "--out", `${folder}/out`);
    const output = stderr.replaceAll(`${workspace.folder}/`, "").replaceAll(`${folder}/`, "");
    for (const line of expected) expect(output).toMatch(line);
    expect({ code, stdout, written: workspace.has(`${folder}/out`) }, output).toEqual({
      code: 2,
      stdout: "",
      written: false,
    });
  });
});

describe("an invalid command line", () => {
  const LINES: readonly (readonly [string, RegExp])[] = [
    ["run", /missing required argument 'file'/],
    ["run nowhere.yaml", /nowhere\.yaml: expected a scenario file/m],
    [
      "run good/scenario.yaml --replications 0 --out out",
      /'--replications <n>' argument '0' is invalid\. Expected a whole number of at least 1/,
    ],
    [
      "run good/scenario.yaml --horizon soon --out out",
      /'--horizon <duration>' argument 'soon' is invalid\. Expected a duration/,
    ],
    ["run good/scenario.yaml --warm-up 2m --out out", /^--horizon: expected more than the warm-up of 1m/m],
    [
      "run good/scenario.yaml --policy Worstfit --out out",
      /^--policy: expected a policy .*got "Worstfit"; did you mean "WorstFit"\?$/m,
    ],
    [
      "compare good/scenario.yaml --policy Random --policy Random --out out",
      /^--policy: expected each policy once, Random is given twice$/m,
    ],
    [
      "run good/scenario.yaml --nodes one/wbe=3 --out out",
      /^--nodes: expected "centre\/pool" of \S*good\/scenario\.yaml \(it has one\/web\), got "one\/wbe"; did you mean "one\/web"\?$/m,
    ],
    ["run good/scenario.yaml --events 2 --out out", /^--events: expected a replication from 0 to 1, got 2$/m],
    ["plan good/scenario.yaml --min 7 --out out", /^--min: expected at most the maximum of 6, got 7$/m],
    ["run good/scenario.yaml --colour --out out", /unknown option '--colour'/],
  ];

  it.each(LINES)("%s", async (line, expected) => {
    const { code, stdout, stderr } = await workspace.inProcess(...line.split(" "));
    expect(stderr.replaceAll(`${workspace.folder}/`, "")).toMatch(expected);
    expect({ code, stdout, written: workspace.has("out") }).toEqual({ code: 2, stdout: "", written: false });
  });
});

describe("an empty file", () => {
  it("is not valid, and is an error unless another file has content", async () => {
    const empty = workspace.write("empty.yaml", "# nothing\n");
    expect(await workspace.inProcess("validate", empty)).toMatchObject({ code: 2, stdout: "" });
    const other = workspace.write("ns.yaml", "{ apiVersion: v1, kind: Namespace, metadata: { name: a } }");
    const { code, stdout } = await workspace.inProcess("validate", empty, other);
    expect([code, stdout.includes("empty.yaml")]).toEqual([0, false]);
  });
});

it.skipIf(process.platform === "win32")("does not take a pipe for an empty file", () => {
  const manifest = "{ apiVersion: v1, kind: Namespace, metadata: { name: a } }";
  const script = 'echo "$2" | "$0" "$1" validate /dev/stdin';
  const output = execFileSync("sh", ["-c", script, process.execPath, MAIN, manifest], { encoding: "utf8" });
  expect(output).toContain("valid (1 object)");
});
