import { describe, expect, it } from "vitest";
import type { MetricUnit } from "../../src/base/metrics/metric-definition.ts";
import { METRICS } from "../../src/base/metrics/metric-table.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { evaluateObjectives, isUntested } from "../../src/experiments/runner/objectives.ts";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { checkObjectiveFields, compileObjectives, subjectPrefixes } from "../../src/scenario/objectives.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { edited } from "./support.ts";

const DATA = `  data:
    - { of: deployment/web, copies: { from: production, to: local-dr, mode: async, lag: 2s }, writes: 100/s }
`;

/**
 * Compiles the shared small test scenario, with a replicated data set added and with these objectives
 * inserted before its existing one.
 */
function load(...objectives: readonly string[]) {
  return edited(
    "  objectives:\n",
    `${DATA}  objectives:\n${objectives.map((one) => `    - ${one}\n`).join("")}`,
  );
}

function run(...written: readonly string[]) {
  const { compiled, objectives, problems } = load(...written);
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined)
    throw new Error(problems.list().map(formatProblem).join("\n"));
  const { rows } = summarise([policy.name], [simulate(compiled.model, policy, 0)]);
  const own = objectives.slice(0, written.length);
  return { objectives: own, rows, verdicts: evaluateObjectives(own, [policy.name], rows) };
}

/**
 * For each metric unit, an example bound as a user would write it, and the number that it must compile to.
 * Metrics with other units take a plain number.
 */
const BOUNDS: Partial<Record<MetricUnit, readonly [string, number]>> = {
  share: ["50%", 0.5],
  s: ["1m30s", 90],
  ms: ["1.5s", 1_500],
  cores: ["250m", 0.25],
  bytes: ["2Ki", 2_048],
};

describe("an objective", () => {
  it.each(Object.entries(METRICS))("can bound every metric of a %s, in the metric's unit", (_, table) => {
    for (const metric of table.all) {
      const [atMost, value] = BOUNDS[metric.unit] ?? [3, 3];
      for (const of of subjectPrefixes(metric)) {
        const written = [{ metric: metric.name, of, atMost }];
        checkObjectiveFields(written, (_path, message) => expect.fail(`${metric.name}: ${message}`), table);
        expect(compileObjectives(written, table)).toEqual([{ metric: metric.name, of, atMost: value }]);
      }
    }
  });

  it("on rpo or evictions is evaluated against what the run measured", () => {
    const { verdicts } = run(
      "{ metric: rpo, of: deployment/default/web, atMost: 5s }",
      "{ metric: rpo, of: deployment/*, atMost: 1s }",
      "{ metric: evictions, atMost: 0 }",
    );
    expect(verdicts.map(({ met, value }) => [met, value])).toEqual([
      [true, 2],
      [false, 2],
      [true, 0],
    ]);
  });

  it("is missed if no run produced its metric, unless it bounds the loss of a restore that did not happen", () => {
    const { objectives, rows, verdicts } = run(
      "{ metric: descheduled, atMost: 10 }",
      "{ metric: rpo, of: etcd/objects, atMost: 1h }",
    );
    expect(verdicts.map(({ met }) => met)).toEqual([false, true]);
    expect(verdicts.map(({ detail }) => detail)).toMatchSnapshot();
    // Only the second objective counts as untested. A different failure could produce its metric, so the
    // search for the worst failure must keep going.
    expect(objectives.map((objective) => isUntested(objective, rows))).toEqual([false, true]);
  });

  it("turns on the measurement that its metric needs", () => {
    const { verdicts } = run(
      "{ metric: blastRadius, of: node/deployment/default/web, atMost: 1 }",
      "{ metric: latencyP50, of: service/default/web, atMost: 1s }",
    );
    expect(verdicts.map(({ met }) => met)).toEqual([true, true]);
  });

  it.each<[string, ExpectedProblem]>([
    ["{ metric: rpo, atMost: 5s }", { path: "spec.objectives[0].of", mentions: ["deployment", "etcd"] }],
    ["{ metric: rpo, of: etcd, atMost: 5s }", { path: "spec.objectives[0].of", mentions: ["spec.data"] }],
    [
      "{ metric: rpo, of: deployment/default/web, atMost: 5 }",
      { path: "spec.objectives[0].atMost", value: 5 },
    ],
    ["{ metric: nodeHours, of: pool/*, atMost: 5 }", { path: "spec.objectives[0].of", mentions: ["price"] }],
    [
      "{ metric: memoryRecommended, of: deployment/*, atMost: much }",
      { path: "spec.objectives[0].atMost", value: "much" },
    ],
    ["{ metric: elections, atMost: 1 }", { path: "spec.objectives[0].metric", suggestion: "evictions" }],
  ])("%s is a validation error", (objective, expected) => {
    expectProblems(load(objective).problems, [expected]);
  });
});
