/** Every name that release 0.1.0 exported is still exported. Never remove a name from these lists. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.js";
import * as library from "../../src/index.js";
import * as authoring from "../../src/policies/authoring.js";

const words = (text: string): string[] => text.trim().split(/\s+/);

const VALUES = words(`
  CPU EPHEMERAL_STORAGE Explainer MAX_NODE_SCORE MEMORY PlacementCluster PolicyDefinitionError
  PolicyFileError Problems SHELF STAGES applyChanges bindingConstraints compile defaultProfile
  definePolicy demandTimesFree etcdStudyJsonSchema evaluateObjectives fileSource findCapacity
  firstDivergence formatProblem freeShareAfter freeShareOf headroomFor loadEtcdStudy loadPolicy
  loadScenario parseScenario playCell playOut podNumber readObjects runEtcdExperiment runExperiment
  scenarioJsonSchema schedulePending shelfWith simulate studyJsonSchema summarise utilisationOf whatIf
  writeEtcdResult writeResult
`);

const TYPES = words(`
  Aftermath BindingConstraint CapacityResult CapacitySearch Cell CellOutcome Change ClusterOptions
  ComparisonRow CompileOverrides CompiledScenario DependsOn Difference Divergence Doings
  EtcdExperimentOptions EtcdExperimentResult EtcdReplication EtcdStudyModel EtcdStudyOverrides
  Evaluation EventRow ExperimentOptions ExperimentResult ExplainOptions Explanation FailedCell
  FailureRow Figures FileSource Headroom Judgement LoadedEtcdStudy MetricValue Model NamedCell
  NodeAnswer NodeInfo Normalizer Objective Observation Outcome ParsedScenario PlacedPod Placement
  PlanRange PlayedOut PluginContext PluginFactory PodInfo PodRow PodShape PolicyDefinition PolicyModel
  PolicyRules Preemption Problem Progress ReadObjects Replication RunOptions Scenario ScenarioFile
  ScheduleResult SchedulerView SeriesTable Severity StageName StudyCell StudyHeader StudyModel
  Suggestion Summary SummaryRow Verdict WriteOptions ZoneUtilisation
`);

/**
 * Returns the names that the package's type declarations export. They include the names that dist/index.d.ts
 * re-exports for authors of policy files.
 */
function declaredNames(): string[] {
  const entry = new URL("../../dist/index.d.ts", import.meta.url);
  const text = readFileSync(entry, "utf8");
  const reexported = [...text.matchAll(/export \* from "(.+)\.js"/g)].map(([, path]) =>
    readFileSync(new URL(`${path}.d.ts`, entry), "utf8"),
  );
  const code = [text, ...reexported].join("\n").replace(/\/\*.*?\*\//gs, "");
  return [...code.matchAll(/(\w+)\s*[,}]/g)].map(([, name]) => name ?? "");
}

describe("the released names of the library", () => {
  it("are all exported as values or types", () => {
    expect(VALUES.filter((name) => !(name in library))).toEqual([]);
    const declared = declaredNames();
    expect([...VALUES, ...TYPES].filter((name) => !declared.includes(name))).toEqual([]);
  });

  it("are aliases of the standard names", () => {
    expect(library.SHELF).toBe(library.POLICY_REGISTRY);
    expect(library.shelfWith).toBe(library.registryWith);
    expect(library.playOut).toBe(library.scheduleAfterChanges);
    expect(library.playCell).toBe(library.runEtcdVariant);
    expect(authoring.freeShareOf).toBe(authoring.freeFractionOf);
    expect(authoring.freeShareAfter).toBe(authoring.freeFractionAfter);
  });

  it("include the run options literal and literalScan", () => {
    const file = "scenarios/node-failure-defaults/scenario.yaml";
    const { study } = library.loadScenario(file, library.fileSource(), {
      horizonUs: 60_000_000,
      warmUpUs: 0,
    });
    const { model, policies } = present(study, "the scenario compiles");
    const run = (options: library.RunOptions) =>
      library.simulate(model, present(policies[0], "it has a policy"), 0, options);
    const released = run({ literal: true, literalScan: true });
    expect(released).toEqual(run({ reference: true, referenceScan: true }));
    expect(released.steps).toBeGreaterThan(run({}).steps);
  });

  it("include the former keys and values of a scenario and of its model, which callers can change", () => {
    const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: former }
spec:
  horizon: 90s
  topology:
    regions:
      - { name: r, zones: [{ name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: 4, memory: 8Gi } }] }] }
  network: { entryPoints: [{ name: lb, kind: loadBalancer }] }
  failures: [{ kind: apiUnreachable, scope: { node: a-web-0 }, at: 10s }]
  metrics: { recoveryThreshold: 0.9 }
`;
    const files = { readFile: () => text, list: () => undefined };
    const parsed = present(library.parseScenario("s.yaml", files).scenario, "the scenario is valid");
    const { spec } = parsed.scenario;
    expect([spec.network?.doors?.[0]?.kind, spec.failures?.[0]?.kind]).toEqual(["balancer", "loseApi"]);
    const scenario = { ...parsed.scenario, spec: { ...spec, metrics: { recoveryShare: 0.5 } } };
    const { model, policies } = present(library.compile({ ...parsed, scenario }, files).study, "it compiles");
    expect([model.network.doors?.[0]?.kind, model.metrics.recoveryShare]).toEqual(["balancer", 0.5]);
    const { failures, unfelt = [] } = library.simulate(model, present(policies[0], "it has a policy"), 0);
    expect([...failures, ...unfelt]).toMatchObject([{ failure: "loseApi-node-a-web-0", kind: "loseApi" }]);
  });

  it.each(["shelf", "registry"])("include the option %s of a PlacementCluster", (option) => {
    const options = { profiles: [library.defaultProfile()], [option]: new Map() };
    expect(() => library.PlacementCluster.of([], options)).toThrow();
  });
});
