/** The output of `seatrial schema` must be a valid JSON Schema that rejects what `validate` rejects. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020, type ValidateFunction } from "ajv/dist/2020.js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { shippedScenarios, shippedStudies } from "../../../tools/digests/cases.mjs";
import { deployment, PLACEMENT, ROOT, Workspace } from "./harness.ts";

let workspace: Workspace;
let accepts: ValidateFunction;

beforeAll(async () => {
  workspace = new Workspace();
  workspace.write("pods.yaml", deployment(1));
  const { stdout } = await workspace.inProcess("schema");
  accepts = new Ajv2020({
    allErrors: true,
    strict: true,
    strictRequired: false,
    strictTypes: false,
    code: { optimize: false },
  }).compile(JSON.parse(stdout));
});

afterAll(() => workspace.remove());

function dataOf(text: string): unknown {
  return readYaml(text, "scenario.yaml", new Problems())[0]?.data;
}

/** Replacements that each make a valid scenario invalid. */
const INVALID_EDITS: readonly (readonly [string, string])[] = [
  ["kind: Scenario", "kind: Scenari"],
  ["apiVersion: seatrial.dev/v1alpha1", "apiVersion: seatrial.dev/v2"],
  ["name: placement", "name: Placement!"],
  ["  horizon: 1m\n", ""],
  ["horizon: 1m", "horizon: soon"],
  ["horizon: 1m", "horizon: 60"],
  ["replications: 2", "replications: 0"],
  ["replications: 2", "replicatons: 2"],
  ['seed: "cli"', "seed: [1]"],
  ["mode: ideal", "mode: perfect"],
  ["count: 3", "count: -3"],
  ["count: 3", "count: 2.5"],
  ["memory: 8Gi", "memory: 8 Gi"],
  ["manifests: [pods.yaml]", "manifests: pods.yaml"],
  ["manifests: [pods.yaml]", "rollouts: [{ at: 1s, change: template }]"],
  ["manifests: [pods.yaml]", "rollouts: [{ at: 1s, deployment: a/b, daemonSet: a/b, change: template }]"],
  ["atMost: 0 }", "atMost: 0, atLeast: 0 }"],
  ["{ metric: podsPendingAtEnd, atMost: 0 }", "{ metric: podsPendingAtEnd }"],
  ["pool: one/web", "pool: web"],
  ["min: 1", "min: one"],
  ["  objectives:", "  failures: [{ kind: melt, scope: { centre: one }, at: 1s }]\n  objectives:"],
  ["  objectives:", "  failures: [{ kind: power, scope: { centre: one } }]\n  objectives:"],
  [
    "  objectives:",
    "  failures: [{ kind: power, scope: { centre: one, site: here }, at: 1s }]\n  objectives:",
  ],
  ["  objectives:", "  policies: []\n  objectives:"],
  ["  objectives:", "  metrics: { recoveryThreshold: 2 }\n  objectives:"],
];

describe("seatrial schema", () => {
  it("accepts every shipped scenario", () => {
    for (const name of shippedScenarios(ROOT)) {
      const text = readFileSync(join(ROOT, "scenarios", name, "scenario.yaml"), "utf8");
      expect(accepts(dataOf(text)), `${name}: ${JSON.stringify(accepts.errors)}`).toBe(true);
    }
    expect(accepts(dataOf(PLACEMENT))).toBe(true);
  });

  it("has a separate schema for EtcdStudy, which accepts every shipped one", async () => {
    const { stdout } = await workspace.inProcess("schema", "EtcdStudy");
    const options = {
      allErrors: true,
      strict: true,
      strictRequired: false,
      strictTypes: false,
      code: { optimize: false },
    };
    const acceptsStudy = new Ajv2020(options).compile(JSON.parse(stdout));
    for (const name of shippedStudies(ROOT)) {
      const data = dataOf(readFileSync(join(ROOT, "scenarios", name, "scenario.yaml"), "utf8"));
      expect(acceptsStudy(data), `${name}: ${JSON.stringify(acceptsStudy.errors)}`).toBe(true);
      expect(accepts(data)).toBe(false);
    }
    expect((await workspace.inProcess("schema", "Pod")).code).toBe(2);
  });

  it.each(INVALID_EDITS)("rejects the same input as validate: %j → %j", async (from, to) => {
    expect(PLACEMENT).toContain(from);
    const text = PLACEMENT.replace(from, to);
    expect(accepts(dataOf(text))).toBe(false);
    workspace.write("wrong.yaml", text);
    expect((await workspace.inProcess("validate", "wrong.yaml")).code).toBe(2);
  });
});
