import { describe, expect, it } from "vitest";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { compile } from "../../src/scenario/compile/compile.ts";
import { missingFilters } from "../../src/scenario/plugin-points.ts";
import { exportedPolicy } from "../../src/scenario/scheduler-export.ts";
import { parseStudy, relocateToStudy, variantScenario } from "../../src/scenario/study.ts";
import { SIMPLIFICATIONS } from "../../src/simplifications/lists/definitions.ts";
import { expectProblems } from "./problems.ts";
import { memory } from "./support.ts";

const CLUSTER = "spec.controlPlane.scheduler.configuration";
const FIT = "profiles[0].pluginConfig[NodeResourcesFit].args";
const HEAD = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
const IN_FILE = "controlPlane: { scheduler: { configuration: s.yaml } }";

/** Compiles the only variant of a study that sets `fields` in a scenario with the line `more`. */
function variant(fields: Record<string, unknown>, more = "", configuration = "podMaxBackoffSeconds: 20") {
  const from = memory({
    "s.yaml": `${HEAD}${configuration}\n`,
    "scenario.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  horizon: 1m
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "1", memory: 1Gi } }] }] }] }
  ${more}`,
    "study.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: study }
spec:
  base: scenario.yaml
  primary: { metric: nodesUsed }
  vary: { axis: { only: ${JSON.stringify(fields)} } }`,
  });
  const problems = new Problems();
  const study = parseStudy("study.yaml", from, problems);
  const first = study?.variants[0];
  const parsed = study && first && variantScenario(study, first, problems);
  const result = parsed && compile(parsed, from);
  if (study && first)
    for (const problem of result?.problems.list() ?? [])
      problems.add(relocateToStudy(study, first.settings, problem));
  const policy = result?.compiled?.policies[0];
  const exported =
    parsed && policy && exportedPolicy(parsed.scenario.spec.policies?.[0] ?? "default", policy, parsed, from);
  return {
    problems,
    shown: problems.list().map(formatProblem),
    model: result?.compiled?.model,
    policy,
    exported,
  };
}

describe("a study that varies a scheduler configuration", () => {
  it("keeps the defaults beside a field that is not written yet", () => {
    const { shown, policy } = variant({ [`${CLUSTER}.${FIT}.scoringStrategy.resources[memory].weight`]: 3 });
    expect(shown).toEqual([]);
    const resources = [
      { name: "cpu", weight: 1 },
      { name: "memory", weight: 3 },
    ];
    expect(policy?.profiles[0]?.args).toMatchObject({
      NodeResourcesFit: { scoringStrategy: { type: "LeastAllocated", resources } },
    });
  });

  it("changes a field of a file, even if a later axis names that file", () => {
    const { model } = variant({ [`${CLUSTER}.clientConnection.qps`]: 7, [CLUSTER]: "s.yaml" });
    expect(model?.controlPlane.scheduler).toMatchObject({ clientQps: 7, backoffMaxUs: 20_000_000 });
  });

  it("starts a policy's configuration from that of the cluster", () => {
    const { policy } = variant({ "spec.policies[default].configuration.clientConnection.qps": 7 }, IN_FILE);
    expect(policy?.scheduler).toMatchObject({ clientQps: 7, backoffMaxUs: 20_000_000 });
  });

  it("reports an error in the file that has it", () => {
    const { problems } = variant({ [`${CLUSTER}.podInitialBackoffSecond`]: 2 }, IN_FILE, "parallelism: 0");
    expectProblems(problems, [
      { at: "s.yaml:3:14", path: "parallelism", value: 0 },
      { at: "study.yaml:7", suggestion: "podInitialBackoffSeconds" },
    ]);
  });

  it.each(["profiles[defualt]", "profiles[1]"])("does not create %s", (profile) => {
    const { problems } = variant({ [`${CLUSTER}.${profile}.percentageOfNodesToScore`]: 5 });
    expectProblems(problems, [{ at: "study.yaml:7" }]);
  });
});

describe("a configuration that ignores a resource", () => {
  const profiles = (args: object) => variant({ [`${CLUSTER}.${FIT}`]: args }).policy?.profiles ?? [];

  it("lacks a filter, unless the other ignores that resource's group", () => {
    const [one, group] = [
      profiles({ ignoredResources: ["a.io/gpu"] }),
      profiles({ ignoredResourceGroups: ["a.io"] }),
    ];
    expect(missingFilters(one, profiles({}))).toEqual(["NodeResourcesFit for a.io/gpu"]);
    expect(missingFilters(one, group)).toEqual([]);
    expect(missingFilters(group, one)).toEqual(["NodeResourcesFit for a.io/*"]);
  });
});

describe("an exported policy", () => {
  it("has the user's fields and the policy's changes, and disables a plugin of weight 0", () => {
    const own =
      "parallelism: 4\nprofiles: [{ plugins: { score: { enabled: [{ name: ImageLocality, weight: 9 }] } } }]";
    const changes = {
      "spec.policies[default].weights": { ImageLocality: 0, NodeAffinity: 7, TaintToleration: 3 },
      "spec.policies[default].percentageOfNodesToScore": 30,
    };
    const score = { enabled: [{ name: "NodeAffinity", weight: 7 }], disabled: [{ name: "ImageLocality" }] };
    expect(variant(changes, IN_FILE, own).exported).toMatchObject({
      configuration: { parallelism: 4, profiles: [{ percentageOfNodesToScore: 30, plugins: { score } }] },
    });
  });

  it("enables preScore for a plugin whose score it turns on", () => {
    const own =
      'profiles: [{ plugins: { preScore: { disabled: [{ name: "*" }] }, score: { disabled: [{ name: "*" }] } } }]';
    const { exported } = variant({ "spec.policies[0].weights.PodTopologySpread": 2 }, IN_FILE, own);
    const preScore = { enabled: [{ name: "PodTopologySpread" }] };
    expect(exported).toMatchObject({ configuration: { profiles: [{ plugins: { preScore } }] } });
  });

  it("enables the preScore and preFilter that the configuration lacks, with a warning", () => {
    const only = "{ enabled: [{ name: PodTopologySpread }, { name: NodeAffinity }] }";
    const own = `profiles: [{ plugins: { multiPoint: { disabled: [{ name: PodTopologySpread }, { name: NodeAffinity }] }, filter: ${only}, score: ${only} } }]`;
    const { exported, problems } = variant({ "spec.horizon": "2m" }, IN_FILE, own);
    const added = { enabled: [{ name: "PodTopologySpread" }] };
    expect(exported).toMatchObject({
      configuration: { profiles: [{ plugins: { preScore: added, preFilter: added } }] },
    });
    expectProblems(problems, [
      { mentions: ["PodTopologySpread", "preScore"], severity: "warning" },
      { mentions: ["PodTopologySpread", "preFilter"], severity: "warning" },
    ]);
    const doubts = Object.keys(SIMPLIFICATIONS.inputWarning.warnings ?? {});
    expect(problems.list().map(({ warning }) => warning)).toEqual([
      expect.toBeOneOf(doubts),
      expect.toBeOneOf(doubts),
    ]);
  });

  it("enables the preFilter that only a plugin's reserve needs", () => {
    const off = "{ disabled: [{ name: VolumeBinding }] }";
    const own = `profiles: [{ plugins: { preFilter: ${off}, filter: ${off} } }]`;
    const preFilter = { enabled: [{ name: "VolumeBinding" }] };
    expect(variant({ "spec.horizon": "2m" }, IN_FILE, own).exported).toMatchObject({
      configuration: { profiles: [{ plugins: { preFilter } }] },
    });
  });

  it("is refused if it has arguments for a removed volume plugin", () => {
    const own = "profiles: [{ pluginConfig: [{ name: EBSLimits }] }]";
    expect(variant({ "spec.horizon": "2m" }, IN_FILE, own).exported).toMatchObject({
      obstacle: { kind: "refusedField" },
    });
  });

  it("names what it keeps although it was not simulated, and refuses a removed plugin", () => {
    const own = (name: string) =>
      `extenders: [{ urlPrefix: x }]\nprofiles: [{ plugins: { score: { enabled: [{ name: ${name} }] } } }]`;
    const exported = (name: string) => variant({ "spec.horizon": "2m" }, IN_FILE, own(name)).exported;
    expect(exported("CompanyScore")).toMatchObject({
      hasExtenders: true,
      outOfTreePlugins: ["CompanyScore"],
    });
    expect(exported("NodeResourcesMostAllocated")).toMatchObject({ obstacle: { kind: "refusedField" } });
  });

  it("keeps the cluster's arguments for a plugin that is the policy", () => {
    const own =
      "profiles: [{ pluginConfig: [{ name: NodeResourcesFit, args: { scoringStrategy: { type: MostAllocated } } }] }]";
    const { exported } = variant({ "spec.policies[0].plugin": "NodeResourcesFit" }, IN_FILE, own);
    expect(JSON.stringify(exported)).toContain(
      '"pluginConfig":[{"name":"NodeResourcesFit","args":{"scoringStrategy":{"type":"MostAllocated"}}}]',
    );
  });

  it.each([
    ["spec.policies[0].plugin", "BestFit", "plugin", "BestFit"],
    ["spec.policies[0].tieBreak", "name", "policyField", "tieBreak"],
    [`${CLUSTER}.leaderElection.resourceLock`, "endpoints", "refusedField", "leaderElection.resourceLock"],
  ])("is refused if %s is %s", (path, value, kind, name) => {
    expect(variant({ [path]: value }).exported).toEqual({ obstacle: { kind, name } });
  });
});
