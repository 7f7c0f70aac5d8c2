import { expect, it } from "vitest";
import { workOfRuns } from "../../../src/experiments/runner/work-estimate.ts";
import { specOf, textOf } from "../../assessment/challenge/support.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { app } from "../../outages/company.ts";

const scenarioOf = (replicas: number, horizon: string, workload: object = {}) =>
  compiledOf(textOf(specOf(app("web", replicas), { horizon }, workload, { a: 2, b: 2, c: 1 })));

it.each([
  [10, "10m", 20, 1],
  [10, "10m", 200, 10],
  [235, "30m", 20, 10],
  [10, "5h", 20, 10],
])("%i pods for %s in %i runs take as long as %i starts of a worker", (replicas, horizon, runs, expected) => {
  expect(workOfRuns(scenarioOf(replicas, horizon), runs)).toBe(expected);
});

it("does not estimate runs with a load model or a policy file", () => {
  const load = [{ of: "deployment/default/web", busy: "30%" }];
  expect(workOfRuns(scenarioOf(10, "10m", { load }), 20)).toBeUndefined();
  const plain = scenarioOf(10, "10m");
  const policies = plain.policies.map((policy) => ({ ...policy, file: "own.ts" }));
  expect(workOfRuns({ ...plain, policies }, 20)).toBeUndefined();
});
