import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { narrowedTo, objectiveContext } from "../../src/experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../../src/experiments/runner/objectives.ts";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { compile, loadScenario } from "../../src/scenario/compile/compile.ts";
import { objectivesWithoutReplacedNames } from "../../src/scenario/failure-classes.ts";
import { withDerivedScenario } from "../../src/scenario/scenario.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { memory, WEB_MANIFEST } from "./support.ts";

const STORE = "deployment/default/web";
const POOLS = 'nodePools: [{ name: app, count: 2, allocatable: { cpu: "4", memory: 8Gi } }]';

const FAILURES = {
  node: "kind: power, scope: { nodeOf: deployment/web }",
  a: "kind: power, scope: { centre: a }",
  city: "kind: power, scope: { site: city }",
  both: "kind: power, scope: { all: [{ centre: a }, { centre: b }] }",
  far: "kind: power, scope: { centre: far }",
  remote: "kind: crash, scope: { site: remote }",
  link: "kind: linkDown, scope: { between: [a, b] }",
  cut: "kind: isolate, scope: { centre: a }",
} as const;
type Name = keyof typeof FAILURES;
const ALL = Object.keys(FAILURES) as Name[];

function load(objective: string, names: readonly Name[] = ALL, separateRuns = true, isCache = false) {
  const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: test }
spec:
  objectives: [{ metric: rpo, atMost: 0s, ${objective} }]
  horizon: 10m
  topology:
    sites:
      - { name: city, centres: [{ name: a, ${POOLS} }, { name: b, ${POOLS} }] }
      - { name: remote, centres: [{ name: far, ${POOLS} }] }
  workload: { manifests: [web.yaml] }
  data: [{ of: ${STORE}, copies: { from: a, to: b, mode: async }, writes: 1/s, cache: ${isCache} }]
  failures: [${names.map((name) => `{ name: ${name}-down, ${FAILURES[name]}, at: 2m, separateRuns: ${separateRuns} }`)}]
`;
  const files = memory({ "s.yaml": text, "web.yaml": WEB_MANIFEST });
  return { ...loadScenario("s.yaml", files), files };
}

/** Every run loses `seconds` of writes. */
function verdictsOf(
  { compiled, objectives, problems }: ReturnType<typeof compile>,
  seconds = 5,
  occurred?: string[],
) {
  if (compiled === undefined) throw new Error(problems.list().map(formatProblem).join("\n"));
  const runs = compiled.model.failures.map((_, replication) => ({
    policy: "default",
    replication,
    metrics: [measurement("rpo", STORE, seconds)],
  }));
  const context = objectiveContext(compiled.model);
  const { rows } = summarise(["default"], runs);
  return evaluateObjectives(
    objectives,
    ["default"],
    rows,
    occurred ? narrowedTo(context, occurred) : context,
  );
}

describe("an objective that names its failures", () => {
  it.each([
    ["anyNode", ["node"]],
    ["[anyZone]", ["a", "far", "remote"]],
    ["[anyRegion]", ["city", "both", "far", "remote"]],
    ["{ site: city }", ["city", "both"]],
    ["[{ zone: far }, anyLink]", ["far", "remote", "link"]],
    ["[anyIsolation]", ["cut"]],
    ['["c*"]', ["city", "cut"]],
  ])("applies under %s to %j", (under, names) => {
    const verdicts = verdictsOf(load(`of: ${STORE}, under: ${under}`));
    expect(verdicts.map(({ failure, met }) => [failure, met])).toEqual(
      names.map((name) => [`${name}-down`, false]),
    );
  });

  it("applies to the only failure of a scenario, or else is not tested", () => {
    expect(verdictsOf(load(`of: ${STORE}, under: anyCentre`, ["a"], false))).toMatchObject([{ met: false }]);
    expect(verdictsOf(load(`of: ${STORE}, under: anyCentre`, ["city"], false))).toMatchObject([
      { runs: 0, untested: ["anyCentre"] },
    ]);
  });

  it("is not tested for the failures that did not occur, even if it is met under the others", () => {
    const loaded = load(`of: ${STORE}, under: [anyNode, anyCentre]`, ["node", "a"]);
    expect(verdictsOf(loaded, 0, ["a-down"])).toMatchObject([
      { failure: "a-down", met: true, runs: 1 },
      { untested: ["anyNode"], runs: 0 },
    ]);
  });

  it("is not decided by a run that exceeds the bound and has another failure too", () => {
    const loaded = load(`of: ${STORE}, under: anyNode`, ["node", "city"], false);
    expect(verdictsOf(loaded)).toMatchObject([{ met: false, judged: false, sharedWith: ["city-down"] }]);
    expect(verdictsOf(loaded, 0)).toMatchObject([{ met: true, runs: 2 }]);
  });

  it("stays in a derived file that still has the failure with the generated name", () => {
    const { scenario: parsed } = load(`of: ${STORE}, under: power-centre-a`, []);
    if (parsed === undefined) throw new Error("the scenario has a valid shape");
    const losing = (centre: string) => ({
      ...parsed.scenario,
      spec: { ...parsed.scenario.spec, failures: [{ kind: "power" as const, scope: { centre }, at: "2m" }] },
    });
    const changesFor = (centre: string) =>
      objectivesWithoutReplacedNames(
        withDerivedScenario({ ...parsed, scenario: losing("a") }, losing(centre)),
      );
    expect([changesFor("a"), changesFor("b")]).toEqual([{}, { objectives: [] }]);
  });

  it("finds a named failure again after a command has replaced the failures", () => {
    const { scenario: parsed, files } = load(`of: ${STORE}, under: city-down`, ["a", "city"]);
    if (parsed === undefined) throw new Error("the scenario is valid");
    const under = (scope: object) => {
      const failures = [{ name: "loss", kind: "power" as const, scope, at: "2m" }];
      const derived = { ...parsed.scenario, spec: { ...parsed.scenario.spec, failures } };
      return verdictsOf(compile(withDerivedScenario(parsed, derived), files));
    };
    expect(under({ site: "city" })).toMatchObject([{ met: false, runs: 1 }]);
    const bare = withDerivedScenario(parsed, {
      ...parsed.scenario,
      spec: { ...parsed.scenario.spec, failures: [] },
    });
    expect(objectivesWithoutReplacedNames(bare).objectives).toMatchObject([{ under: [{ site: "city" }] }]);
    expect(under({ centre: "a" })).toMatchObject([{ met: true, runs: 0 }]);
  });

  it.each<[string, ExpectedProblem]>([
    ["[anyNodes]", { path: "spec.objectives[0].under[0]", value: "anyNodes", suggestion: "anyNode" }],
    ["city", { path: "spec.objectives[0].under", suggestion: "{ site: city }" }],
    ["[{ centre: c }]", { mentions: ["a, b, far"], suggestion: "a" }],
    ["[{ rack: a-r1 }]", { mentions: ["anyNode", "{ site: NAME }"] }],
  ])("refuses %s with its line", (under, expected) => {
    expectProblems(load(`of: ${STORE}, under: ${under}`).problems, [{ at: "s.yaml:5", ...expected }]);
  });
});

describe("a cache", () => {
  it("misses no objective with a wildcard, but one that names it", () => {
    expect(verdictsOf(load('of: "deployment/*"', ["a"], false, true))).toMatchObject([
      { met: true, runs: 0 },
    ]);
    expect(verdictsOf(load(`of: ${STORE}`, ["a"], false, true))).toMatchObject([{ met: false }]);
  });
});
