/**
 * Tests that for invalid input, a command reports every error with its line number, exits with code 2 and
 * writes no results.
 */
import { truncateSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FILE_LIMIT } from "../../../src/base/file-limit.ts";
import { userFiles } from "../../../src/experiments/input/files.ts";
import { type ByteRange, fileSource } from "../../../src/kube/read/files.ts";
import { readDocuments } from "../../../src/kube/read/json-documents.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { deployment, PLACEMENT, ROOT, Workspace } from "./harness.ts";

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

/** The invalid inputs by test title, with the place, field and values of each error. Line numbers refer to the modified file. */
const INVALID_CASES: Readonly<Record<string, InvalidCase>> = {
  "a scenario that is not valid YAML": {
    scenario: ["kind: Scenario", "kind: [Scenario"],
    expected: [/^scenario\.yaml:3:1: /m],
  },
  "an empty scenario": {
    scenario: [/[\s\S]*/, ""],
    expected: [/^scenario\.yaml: .*empty/m],
  },
  "two documents in one scenario file": {
    scenario: [/$/, "---\nkind: More\n"],
    expected: [/^scenario\.yaml:\d+:1: .*document/m],
  },
  "another apiVersion": {
    scenario: ["v1alpha1", "v1"],
    expected: [/^scenario\.yaml:1:13: apiVersion: .*seatrial\.dev\/v1alpha1.*"seatrial\.dev\/v1"/m],
  },
  "an unknown field": {
    scenario: ["replications: 2", "replicatons: 2"],
    expected: [/^scenario\.yaml:7:\d+: spec\.replicatons: .*"replications"/m],
  },
  "a missing horizon": {
    scenario: ["  horizon: 1m\n", ""],
    expected: [/^scenario\.yaml:\d+:\d+: spec\.horizon: .*missing/m],
  },
  "an invalid duration": {
    scenario: ["horizon: 1m", "horizon: soon"],
    expected: [/^scenario\.yaml:8:12: spec\.horizon: .*"soon"/m],
  },
  "a count below its range": {
    scenario: ["replications: 2", "replications: 0"],
    expected: [/^scenario\.yaml:7:17: spec\.replications: .*\b0$/m],
  },
  "a warm-up beyond the horizon": {
    scenario: ["  horizon: 1m", "  horizon: 1m\n  warmUp: 2m"],
    expected: [/^scenario\.yaml:9:11: spec\.warmUp: .*1m.*"2m"/m],
  },
  "an invalid quantity": {
    scenario: ["memory: 8Gi", "memory: 8Gib"],
    expected: [/^scenario\.yaml:16:\d+: spec\.topology\.sites\[0\].*memory: .*"8Gib"/m],
  },
  "two centres with the same name": {
    scenario: ["  workload:", "          - name: one\n  workload:"],
    expected: [/^scenario\.yaml:17:19: .*name: .*"one"/m],
  },
  "an unknown policy": {
    scenario: ["  workload:", "  policies: [default, BestFti]\n  workload:"],
    expected: [/^scenario\.yaml:17:23: spec\.policies\[1\]: .*"BestFti".*"BestFit"/m],
  },
  "a policy file that does not exist": {
    scenario: ["  workload:", "  policies: [{ name: mine, file: mine.ts }]\n  workload:"],
    expected: [/^scenario\.yaml:17:\d+: spec\.policies\[0\]\.file: .*"mine\.ts"/m],
  },
  "an objective on an unknown metric": {
    scenario: ["podsPendingAtEnd", "podsPendingAtTheEnd"],
    expected: [/^scenario\.yaml:20:17: spec\.objectives\[0\]\.metric: .*"podsPendingAtEnd"/m],
  },
  "an objective with two bounds": {
    scenario: ["atMost: 0", "atMost: 0, atLeast: 0"],
    expected: [/^scenario\.yaml:20:\d+: spec\.objectives\[0\]: .*atLeast.*atMost/m],
  },
  "traffic to a Service that does not exist": {
    scenario: [
      /controlPlane: \{ mode: ideal \}([\s\S]*) {2}objectives:/,
      "controlPlane: {}$1    traffic: [{ service: default/web, from: { one: 1/s } }]\n  objectives:",
    ],
    expected: [/^scenario\.yaml:19:26: spec\.workload\.traffic\[0\]\.service: .*"default\/web"/m],
  },
  "failures with an ideal control plane": {
    scenario: [
      "  objectives:",
      "  failures: [{ kind: power, scope: { centre: one }, at: 10s }]\n  objectives:",
    ],
    expected: [/^scenario\.yaml:19:\d+: spec\.failures: .*controlPlane\.mode: ideal/m],
  },
  "a failure of an unknown node": {
    scenario: [
      /controlPlane: \{ mode: ideal \}([\s\S]*) {2}objectives:/,
      "controlPlane: {}$1  failures: [{ kind: power, scope: { node: one-web-3 }, at: 10s }]\n  objectives:",
    ],
    expected: [/^scenario\.yaml:19:\d+: spec\.failures\[0\]\.scope\.node: .*"one-web-3"/m],
  },
  "a plan for a pool that does not exist": {
    scenario: ["pool: one/web", "pool: one/wbe"],
    expected: [/^scenario\.yaml:21:17: spec\.plan\.pool: .*"one\/wbe".*"one\/web"/m],
  },
  "a manifest that does not exist": {
    scenario: ["pods.yaml", "pod.yaml"],
    expected: [/^scenario\.yaml:18:17: spec\.workload\.manifests\[0\]: .*"pod\.yaml"/m],
  },
  "a manifest with replicas below 0": {
    manifest: ["replicas: 2", "replicas: -2"],
    expected: [/^pods\.yaml:6:13: spec\.replicas: .*-2$/m],
  },
  "a manifest with a wrong quantity": {
    manifest: ['cpu: "1"', 'cpu: "1 core"'],
    expected: [
      /^pods\.yaml:14:\d+: spec\.template\.spec\.containers\[0\]\.resources\.requests\.cpu: .*"1 core"/m,
    ],
  },
  "a manifest whose selector does not match its pods": {
    manifest: ["matchLabels: { app: web }", "matchLabels: { app: shop }"],
    expected: [/^pods\.yaml:7:3: spec\.selector: .*app=web/m],
  },
  "a manifest without a container": {
    manifest: [/containers:[\s\S]*/, "containers: []\n"],
    expected: [/^pods\.yaml:11:\d+: spec\.template\.spec\.containers: /m],
  },
  "conflicting definitions of one object": {
    manifest: [/$/, `---\n${deployment(3)}`],
    expected: [/^pods\.yaml:19:9: metadata\.name: .*default\/web.*pods\.yaml:4$/m],
  },
  "errors in both the scenario and the manifest": {
    scenario: ["replications: 2", "replications: two"],
    manifest: ["replicas: 2", "replicas: many"],
    expected: [
      /^scenario\.yaml:7:17: spec\.replications: .*"two"/m,
      /^pods\.yaml:6:13: spec\.replicas: .*"many"/m,
    ],
  },
};

describe("an invalid scenario or manifest", () => {
  it("is valid before the modification", async () => {
    workspace.write("good/scenario.yaml", PLACEMENT);
    workspace.write("good/pods.yaml", deployment(2));
    const { code, stderr } = await workspace.inProcess("validate", "good/scenario.yaml", "good/pods.yaml");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  });

  it.each(Object.entries(INVALID_CASES))("%s", async (title, { scenario, manifest, expected }) => {
    const folder = title.replace(/[^a-z]+/gi, "-");
    const [from, to] = scenario ?? ["", ""];
    const [manifestFrom, manifestTo] = manifest ?? ["", ""];
    const file = workspace.write(`${folder}/scenario.yaml`, PLACEMENT.replace(from, to));
    workspace.write(`${folder}/pods.yaml`, deployment(2).replace(manifestFrom, manifestTo));
    const { code, stdout, stderr } = await workspace.inProcess("run", file, "--out", `${folder}/out`);
    const output = stderr.replaceAll(`${workspace.folder}/`, "").replaceAll(`${folder}/`, "");
    for (const line of expected) expect(output).toMatch(line);
    expect(output).toMatchSnapshot();
    expect({ code, stdout, written: workspace.has(`${folder}/out`) }, output).toEqual({
      code: 2,
      stdout: "",
      written: false,
    });
  });
});

describe("an invalid command line", () => {
  const LINES: readonly (readonly [string, RegExp])[] = [
    ["run", /'file'/],
    ["run nowhere.yaml", /nowhere\.yaml: /],
    ["run good/scenario.yaml --replications 0 --out out", /'--replications <n>' .*'0'/],
    ["run good/scenario.yaml --horizon soon --out out", /'--horizon <duration>' .*'soon'/],
    ["run good/scenario.yaml --horizon 300y --out out", /'300y' .*285 years/],
    ["run good/scenario.yaml --warm-up 2m --out out", /^--horizon: .*1m/m],
    ["run good/scenario.yaml --policy Worstfit --out out", /^--policy: .*"Worstfit".*"WorstFit"/m],
    ["compare good/scenario.yaml --policy Random --policy Random --out out", /^--policy: .*Random/m],
    ["run good/scenario.yaml --nodes one/wbe=3 --out out", /^--nodes: .*"one\/wbe".*"one\/web"/m],
    ["run good/scenario.yaml --events 2 --out out", /^--events: .*0 to 1.*2$/m],
    ["plan good/scenario.yaml --min 7 --out out", /^--min: .*6.*7$/m],
    ["run good/scenario.yaml --colour --out out", /'--colour'/],
  ];

  it.each(LINES)("%s", async (line, expected) => {
    const { code, stdout, stderr } = await workspace.inProcess(...line.split(" "));
    const output = stderr.replaceAll(`${workspace.folder}/`, "");
    expect(output).toMatch(expected);
    expect(output).toMatchSnapshot();
    expect({ code, stdout, written: workspace.has("out") }).toEqual({ code: 2, stdout: "", written: false });
  });
});

describe("a file of 513 MB", () => {
  /** It is sparse, and so takes no space. */
  function large(name: string, start = "a: b\n"): string {
    const path = join(workspace.folder, workspace.write(name, start));
    truncateSync(path, 513e6);
    return path;
  }

  it.each([
    ["run", "large.yaml"],
    ["check", "large.yaml"],
    ["init", "large.csv"],
    ["init", "large.xlsx"],
    ["run good/scenario.yaml --policy", "large.mjs"],
    ["plan good/scenario.yaml --prices", "large.csv"],
  ])("is refused with the limit by %s %s", async (line, name) => {
    large(name);
    const { code, stderr } = await workspace.inProcess(...line.split(" "), name, "--out", "out");
    expect([code, stderr, workspace.has("out")]).toEqual([
      2,
      expect.stringMatching(`${name}: .*512 MB`),
      false,
    ]);
  });

  it("is refused as YAML after its start has been read", () => {
    const [from, problems] = [fileSource(), new Problems()];
    let bytes = 0;
    function* readChunks(path: string, range?: ByteRange) {
      for (const chunk of from.readChunks?.(path, range) ?? []) {
        bytes += chunk.length;
        yield chunk;
      }
    }
    expect([...readDocuments(large("large.yaml"), { ...from, readChunks }, problems, 1)]).toEqual([]);
    expect([problems.list()[0]?.message, bytes < 5e6]).toEqual([FILE_LIMIT, true]);
  });

  it("is left to the reader of streams if it is JSON", () =>
    expect(userFiles().readFile(large("large.json", '{"items": ['))).toBeUndefined());
});

describe("a user's file in risks/", () => {
  it("is refused before the simulation if a witness could have its name", async () => {
    const names = [
      "web-in-a",
      "layout.web-in-b-2",
      "web-lowest-scale",
      "web-in-a-mine",
      "my-web-in-a",
      "notes",
    ];
    for (const name of names) workspace.write(`kept/risks/${name}.yaml`, "mine");
    const scenario = join(ROOT, "test/answers/run/fix-removes-a-risk/scenario.yaml");
    for (const command of ["run", "plan"]) {
      const { code, stdout, stderr } = await workspace.inProcess(command, scenario, "--out", "kept");
      const refused = names.filter((name) => stderr.includes(`risks/${name}.yaml`));
      expect([code, stdout, refused]).toEqual([2, "", names.slice(0, 3)]);
      expect(Object.keys(workspace.allTexts("kept"))).toHaveLength(names.length);
    }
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
