import { readFileSync } from "node:fs";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { scenarioJsonSchema } from "../../src/scenario/json-schema.ts";
import { parseScenario } from "../../src/scenario/scenario.ts";
import { shippedScenarios } from "../../tools/digests/cases.mjs";
import { CENTERS, RELEASED, STANDARD, ZONES } from "./spelled-scenarios.ts";
import { memory, SMALL_SCENARIO } from "./support.ts";

// strictTypes is off because the schema has union types, such as a `seed` that is a string or a number.
const ajv = new Ajv2020({ allErrors: true, strictTypes: false, code: { optimize: false } });
const validate = ajv.compile(scenarioJsonSchema());

function accepts(text: string): boolean {
  const [document] = readYaml(text, "scenario.yaml", new Problems());
  return validate(document?.data);
}

describe("the JSON Schema of scenarios", () => {
  it("is a valid schema and declares its draft", () => {
    expect(scenarioJsonSchema().$schema).toBe("https://json-schema.org/draft/2020-12/schema");
    expect(ajv.validateSchema(scenarioJsonSchema())).toBe(true);
  });

  it.each(shippedScenarios("./"))("accepts %s", (name) => {
    accepts(readFileSync(`scenarios/${name}/scenario.yaml`, "utf8"));
    expect(validate.errors ?? []).toEqual([]);
  });

  it.each([
    ["failures: null", true],
    ["failures: [{ name: lost, for: 5m }, { name: other, $patch: delete }]", true],
    ["topology: { regions: [{ name: metro, zones: [{ $patch: replace }] }] }", true],
    ["controlPlane: { etcd: { members: { $patch: replace, a: 3, b: null } } }", true],
    ["workload: { manifests: [{ $patch: merge }, more.yaml] }", true],
    ["failures: [{ name: lost, fro: 5m }]", false],
    ["failures: [{ name: lost, $patch: remove }]", false],
    ["horizon: ten", false],
  ])("checks %s in a scenario that extends another", (field, isValid) => {
    expect(
      accepts(SMALL_SCENARIO.replace(/^spec:.*/ms, () => `spec: { extends: base.yaml, ${field} }`)),
    ).toBe(isValid);
  });

  it.each([
    ["horizon: 10m", "horizn: 10m"],
    ["horizon: 10m", "horizon: ten"],
    ["horizon: 10m", "horizon: 0s"],
    ["  horizon: 10m\n", ""],
    ["seatrial.dev/v1alpha1", "v1"],
    ["kind: Scenario", "kind: Pod"],
    ["name: small", "name: Small"],
    ["name: metro", "name: -metro"],
    ["count: 3", "count: 3.5"],
    ["racks: 2", 'racks: "2"'],
    ["memory: 16Gi }", "memory: 16GiB }"],
    ["production: 2, local-dr: 1", "production: -2"],
    ["service: web", "service: a/b/c"],
    ["metro: 10/s", "metro: 10"],
    ["kind: power", "kind: thunder"],
    ["scope: { centre: production }", "scope: {}"],
    ["scope: { centre: production }", "scope: { centre: production, node: a }"],
    ["scope: { centre: production }", "scope: { between: [production] }"],
    ["at: 2m", "at: soon"],
    ["      at: 2m\n", ""],
    ["at: 2m", "every: 2m\n      count: 2\n      timeToFailure: 1h"],
    ["at: 2m", "every: 2m"],
    ["for: 1m", "for: 1m\n      timeToRepair: 2m"],
    ["for: 1m", "for: { uniform: { min: 1s } }"],
    ["for: 1m", "for: { uniform: { min: 1s, max: 2s }, exponential: { mean: 1s } }"],
    ["atLeast: 0.9", "atLeast: 0.9\n      atMost: 1"],
    ["atLeast: 0.9", "least: 0.9"],
    ["  workload:", "  policies: []\n  workload:"],
    ["  workload:", "  policies: [{ plugin: BestFit }]\n  workload:"],
    ["    traffic:", "    arrivals: [{ process: { poisson: 1/s } }]\n    traffic:"],
    ["    traffic:", "    arrivals: [{ job: a, process: { poisson: 1/s, every: 1s } }]\n    traffic:"],
    ["    traffic:", "    rollouts: [{ at: 1m, change: template }]\n    traffic:"],
    ["  topology:\n", "  topology:\n    links: [{ from: production }]\n"],
    ["  topology:\n", "  topology:\n    links: [{ between: [production, local-dr], loss: 2 }]\n"],
  ])("rejects %j changed to %j, as seatrial validate does", (from, to) => {
    expect(SMALL_SCENARIO).toContain(from);
    const text = SMALL_SCENARIO.replace(from, to);
    expect(accepts(text)).toBe(false);
    expect(parseScenario("s.yaml", memory({ "s.yaml": text })).problems.hasErrors).toBe(true);
  });

  it.each(Object.entries({ RELEASED, STANDARD, ZONES, CENTERS }))("accepts the spelling %s", (_, text) => {
    expect(accepts(text)).toBe(true);
  });

  it.each([
    ["both entryPoints and doors", "  failures:", "    doors: []\n  failures:"],
    ["both zone and center", "{ zone: north }", "{ zone: north, center: south }"],
    ["a region without zones", "    latency:", "      - name: empty\n    latency:"],
  ])("rejects %s", (_, from, to) => {
    expect(accepts(ZONES.replace(from, to))).toBe(false);
  });

  it("describes every field", () => {
    const undescribed: string[] = [];
    visit(scenarioJsonSchema(), "", (field, path) => {
      if (!("description" in field)) undescribed.push(path);
    });
    // The parameters of a probability distribution need no description of their own, because the
    // distribution's description covers them.
    expect(
      undescribed.filter((path) => !/\.(min|max|mean|median|p90|p99|sigma|sd|shape|scale)$/.test(path)),
    ).toEqual([]);
  });
});

/** Calls `onField` for each property of each object schema. `else` only repeats the fields, with stricter rules. */
function visit(schema: unknown, path: string, onField: (field: object, path: string) => void): void {
  if (typeof schema !== "object" || schema === null) return;
  for (const [key, value] of Object.entries(schema)) {
    if (key === "properties") {
      for (const [name, field] of Object.entries(value as Record<string, object>)) {
        onField(field, `${path}.${name}`);
        visit(field, `${path}.${name}`, onField);
      }
    } else if (key !== "default" && key !== "else") visit(value, path, onField);
  }
}
