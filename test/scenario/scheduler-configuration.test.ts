import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { POLICY_REGISTRY } from "../../src/policies/registry.ts";
import { readSchedulerConfiguration } from "../../src/scenario/scheduler-configuration.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";

const HEAD = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
const PLUGIN_NAMES = new Set(POLICY_REGISTRY.map(({ name }) => name));

function read(body: string) {
  const problems = new Problems();
  const [document] = readYaml(HEAD + body, "scheduler.yaml", problems);
  if (document === undefined) throw new Error("the test's YAML has a document");
  const configuration = readSchedulerConfiguration(
    document.data,
    { document, at: [] },
    PLUGIN_NAMES,
    problems,
  );
  return { configuration, problems, shown: problems.list().map(formatProblem) };
}

/**
 * Parses a scheduler configuration and returns one line per plugin of its first profile. A line has the
 * plugin's name and score weight, such as `NodeResourcesFit 1`, followed by `-filter` or `-postFilter` if
 * that extension point is disabled.
 */
function pluginSummary(body: string): string[] {
  const { configuration, shown } = read(body);
  expect(shown.filter((line) => !line.includes("BestFit is simulated"))).toEqual([]);
  return (configuration?.profiles[0]?.plugins ?? []).map(
    ({ name, scoreWeight, filter, postFilter }) =>
      `${name} ${scoreWeight}${filter ? "" : " -filter"}${postFilter ? "" : " -postFilter"}`,
  );
}

const DEFAULTS = [
  "SchedulingGates 0",
  "PrioritySort 0",
  "NodeUnschedulable 0",
  "NodeName 0",
  "TaintToleration 3",
  "NodeAffinity 2",
  "NodePorts 0",
  "NodeResourcesFit 1",
  "VolumeRestrictions 0",
  "NodeVolumeLimits 0",
  // VolumeBinding has a weight, but does not score with the default feature gates.
  "VolumeBinding 1",
  "VolumeZone 0",
  "PodTopologySpread 2",
  "InterPodAffinity 2",
  "DynamicResources 0",
  "DefaultPreemption 0",
  "NodeResourcesBalancedAllocation 1",
  "ImageLocality 1",
];

function defaultsWith(changes: Readonly<Record<string, string | undefined>>, ...more: string[]): string[] {
  const kept = DEFAULTS.flatMap((line) => {
    const name = line.split(" ")[0] ?? "";
    if (!(name in changes)) return [line];
    const change = changes[name];
    return change === undefined ? [] : [`${name} ${change}`];
  });
  return [...kept, ...more];
}

describe("a KubeSchedulerConfiguration's plugins", () => {
  it("default to kube-scheduler's default profile", () => {
    expect(read("").configuration?.profiles).toEqual([defaultProfile()]);
  });

  it("default to that profile if the list of profiles is empty", () => {
    expect(read("profiles: []\n").configuration?.profiles).toEqual([defaultProfile()]);
  });

  const TABLE: readonly (readonly [what: string, plugins: string, expected: readonly string[]])[] = [
    [
      "a weight at multiPoint replaces the default in its place",
      "multiPoint: { enabled: [{ name: NodeResourcesFit, weight: 5 }] }",
      defaultsWith({ NodeResourcesFit: "5" }),
    ],
    [
      "enabled at multiPoint without a weight counts 1",
      "multiPoint: { enabled: [{ name: TaintToleration }] }",
      defaultsWith({ TaintToleration: "1" }),
    ],
    [
      "a weight at score wins over multiPoint's",
      "multiPoint: { enabled: [{ name: NodeResourcesFit, weight: 5 }] }\n      score: { enabled: [{ name: NodeResourcesFit, weight: 7 }] }",
      defaultsWith({ NodeResourcesFit: "7" }),
    ],
    [
      "no weight at score is 1, whatever multiPoint says",
      "score: { enabled: [{ name: TaintToleration }] }",
      defaultsWith({ TaintToleration: "1" }),
    ],
    [
      "disabled at score still filters",
      "score: { disabled: [{ name: NodeResourcesFit }] }",
      defaultsWith({ NodeResourcesFit: "0" }),
    ],
    [
      "disabled at filter still scores",
      "filter: { disabled: [{ name: TaintToleration }] }",
      defaultsWith({ TaintToleration: "3 -filter" }),
    ],
    [
      "disabled at multiPoint is gone",
      "multiPoint: { disabled: [{ name: ImageLocality }] }",
      defaultsWith({ ImageLocality: undefined }),
    ],
    [
      "all scores disabled, one enabled again",
      'score: { disabled: [{ name: "*" }], enabled: [{ name: NodeResourcesFit, weight: 2 }] }',
      defaultsWith({
        TaintToleration: "0",
        NodeAffinity: "0",
        NodeResourcesFit: "2",
        VolumeBinding: "0",
        PodTopologySpread: "0",
        InterPodAffinity: "0",
        // NodeResourcesBalancedAllocation stays in the profile, because it is still enabled at preScore.
        // ImageLocality only implements score, so it is dropped.
        NodeResourcesBalancedAllocation: "0",
        ImageLocality: undefined,
      }),
    ],
    [
      "no preemption",
      "postFilter: { disabled: [{ name: DefaultPreemption }] }",
      defaultsWith({ DefaultPreemption: "0 -postFilter" }),
    ],
    [
      "a built-in policy comes after kube-scheduler's plugins",
      "multiPoint: { enabled: [{ name: BestFit, weight: 4 }] }",
      defaultsWith({}, "BestFit 4"),
    ],
    [
      "enabled at one point only",
      "score: { enabled: [{ name: BestFit, weight: 4 }] }",
      defaultsWith({}, "BestFit 4 -filter"),
    ],
    [
      "everything disabled, only what is needed enabled",
      'multiPoint: { disabled: [{ name: "*" }], enabled: [{ name: PrioritySort }, { name: DefaultBinder }, { name: NodeResourcesFit, weight: 3 }] }',
      ["PrioritySort 0", "NodeResourcesFit 3"],
    ],
  ];

  it.each(TABLE)("%s", (_what, plugins, expected) => {
    expect(pluginSummary(`profiles:\n  - plugins:\n      ${plugins}\n`)).toEqual(expected);
  });
});

describe("a KubeSchedulerConfiguration's arguments", () => {
  function args(plugin: string, written: string): unknown {
    const { configuration, shown } = read(
      `profiles:\n  - pluginConfig:\n      - name: ${plugin}\n        args: ${written}\n`,
    );
    expect(shown).toEqual([]);
    return configuration?.profiles[0]?.args[plugin];
  }

  const CPU_AND_MEMORY = [
    { name: "cpu", weight: 1 },
    { name: "memory", weight: 1 },
  ];

  it.each([
    [
      "NodeResourcesFit",
      "{}",
      {
        ignoredResources: [],
        ignoredResourceGroups: [],
        scoringStrategy: { type: "LeastAllocated", resources: CPU_AND_MEMORY },
      },
    ],
    [
      "NodeResourcesFit",
      "{ ignoredResources: [example.com/foo], scoringStrategy: { type: MostAllocated, resources: [{ name: cpu, weight: 3 }, { name: example.com/gpu }] } }",
      {
        ignoredResources: ["example.com/foo"],
        ignoredResourceGroups: [],
        scoringStrategy: {
          type: "MostAllocated",
          resources: [
            { name: "cpu", weight: 3 },
            { name: "example.com/gpu", weight: 1 },
          ],
        },
      },
    ],
    [
      "NodeResourcesFit",
      "{ scoringStrategy: { type: RequestedToCapacityRatio, requestedToCapacityRatio: { shape: [{ utilization: 0 }, { utilization: 100, score: 10 }] } } }",
      {
        ignoredResources: [],
        ignoredResourceGroups: [],
        scoringStrategy: {
          type: "RequestedToCapacityRatio",
          resources: CPU_AND_MEMORY,
          shape: [
            { utilization: 0, score: 0 },
            { utilization: 100, score: 10 },
          ],
        },
      },
    ],
    ["NodeResourcesBalancedAllocation", "{}", { resources: CPU_AND_MEMORY }],
    ["InterPodAffinity", "{}", { hardPodAffinityWeight: 1, ignorePreferredTermsOfExistingPods: false }],
    [
      "InterPodAffinity",
      "{ hardPodAffinityWeight: 0, ignorePreferredTermsOfExistingPods: true }",
      { hardPodAffinityWeight: 0, ignorePreferredTermsOfExistingPods: true },
    ],
    ["DefaultPreemption", "{}", { minCandidateNodesPercentage: 10, minCandidateNodesAbsolute: 100 }],
    [
      "PodTopologySpread",
      "{ defaultingType: List, defaultConstraints: [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }] }",
      {
        defaultingType: "List",
        defaultConstraints: [
          {
            maxSkew: 1,
            topologyKey: "zone",
            whenUnsatisfiable: "ScheduleAnyway",
            nodeAffinityPolicy: "Honor",
            nodeTaintsPolicy: "Ignore",
            matchLabelKeys: [],
          },
        ],
      },
    ],
    [
      "PodTopologySpread",
      "{ defaultingType: List, defaultConstraints: [{ maxSkew: 2, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, nodeAffinityPolicy: Ignore, nodeTaintsPolicy: Honor, matchLabelKeys: [a] }] }",
      {
        defaultingType: "List",
        defaultConstraints: [
          {
            maxSkew: 2,
            topologyKey: "zone",
            whenUnsatisfiable: "DoNotSchedule",
            nodeAffinityPolicy: "Ignore",
            nodeTaintsPolicy: "Honor",
            matchLabelKeys: [],
          },
        ],
      },
    ],
    ["PodTopologySpread", "{}", { defaultingType: "System", defaultConstraints: [] }],
    [
      "NodeAffinity",
      "{ addedAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: a, operator: Exists }] }] } } }",
      {
        addedAffinity: {
          required: [{ matchExpressions: [{ key: "a", operator: "Exists", values: [] }], matchFields: [] }],
          preferred: [],
        },
      },
    ],
    ["TargetLoadPacking", "{ targetUtilization: 70 }", { targetUtilization: 70 }],
  ])("of %s: %s", (plugin, written, expected) => {
    expect(args(plugin, written)).toEqual(expected);
  });
});

describe("a KubeSchedulerConfiguration's other fields", () => {
  it("use kube-scheduler's defaults if they are omitted, or if the client's limits are 0", () => {
    const { configuration } = read("clientConnection: { qps: 0, burst: 0 }\n");
    expect(configuration).toMatchObject({
      clientConnection: { qps: 50, burst: 100 },
      podInitialBackoffUs: SECOND,
      podMaxBackoffUs: 10 * SECOND,
      leaderElection: {
        leaseDurationUs: 15 * SECOND,
        renewDeadlineUs: 10 * SECOND,
        retryPeriodUs: 2 * SECOND,
      },
    });
  });

  it("are read, and a profile's percentageOfNodesToScore overrides the global one", () => {
    const { configuration, shown } = read(`
percentageOfNodesToScore: 40
podInitialBackoffSeconds: 2
podMaxBackoffSeconds: 30
clientConnection: { qps: 200, burst: 400 }
leaderElection: { leaderElect: true, leaseDuration: 30s, renewDeadline: 20s, retryPeriod: 4s }
profiles:
  - schedulerName: default-scheduler
  - { schedulerName: careful, percentageOfNodesToScore: 100 }
`);
    expect(shown).toEqual([]);
    expect(
      configuration?.profiles.map((profile) => [profile.schedulerName, profile.percentageOfNodesToScore]),
    ).toEqual([
      ["default-scheduler", 40],
      ["careful", 100],
    ]);
    expect(configuration).toMatchObject({
      clientConnection: { qps: 200, burst: 400 },
      podInitialBackoffUs: 2 * SECOND,
      podMaxBackoffUs: 30 * SECOND,
      leaderElection: { leaseDurationUs: 30 * SECOND },
    });
  });
});

describe("an error in a KubeSchedulerConfiguration", () => {
  it.each<[string, string, ExpectedProblem[]]>([
    [
      "an unknown plugin, enabled and disabled",
      "profiles:\n  - plugins:\n      score: { enabled: [{ name: NodeResourceFit }], disabled: [{ name: TaintTolerations }] }\n",
      [
        {
          at: "scheduler.yaml:5:34",
          path: "profiles[0].plugins.score.enabled[0].name",
          value: "NodeResourceFit",
          suggestion: "NodeResourcesFit",
        },
        {
          at: "scheduler.yaml:5:73",
          path: "profiles[0].plugins.score.disabled[0].name",
          value: "TaintTolerations",
          suggestion: "TaintToleration",
        },
      ],
    ],
    [
      "a plugin at a point where it does nothing",
      "profiles:\n  - plugins:\n      score: { enabled: [{ name: NodeName }] }\n",
      [{ at: "scheduler.yaml:5:34", path: "profiles[0].plugins.score.enabled[0].name", value: "NodeName" }],
    ],
    [
      "an unknown extension point",
      "profiles:\n  - plugins:\n      scores: {}\n",
      [{ at: "scheduler.yaml:5:7", path: "profiles[0].plugins.scores", suggestion: "score" }],
    ],
    [
      "no queueSort and no bind plugin left",
      'profiles:\n  - plugins:\n      multiPoint: { disabled: [{ name: "*" }] }\n',
      [
        { at: "scheduler.yaml:4:5", path: "profiles[0].plugins", mentions: ["queueSort"] },
        { at: "scheduler.yaml:4:5", path: "profiles[0].plugins", mentions: ["DefaultBinder"] },
      ],
    ],
    [
      "two profiles for one scheduler",
      "profiles:\n  - schedulerName: a\n  - schedulerName: a\n",
      [{ at: "scheduler.yaml:5:20", path: "profiles[1].schedulerName", value: "a" }],
    ],
    [
      "a profile without a name among several",
      "profiles:\n  - schedulerName: a\n  - {}\n",
      [{ at: "scheduler.yaml:5:5", path: "profiles[1].schedulerName" }],
    ],
    [
      "an unknown argument",
      "profiles:\n  - pluginConfig:\n      - name: InterPodAffinity\n        args: { hardPodAffinityWeigth: 5 }\n",
      [
        {
          at: "scheduler.yaml:6:40",
          path: "profiles[0].pluginConfig[0].args.hardPodAffinityWeigth",
          suggestion: "hardPodAffinityWeight",
        },
      ],
    ],
    [
      "an argument out of bounds",
      "profiles:\n  - pluginConfig:\n      - name: InterPodAffinity\n        args: { hardPodAffinityWeight: 101 }\n",
      [
        {
          at: "scheduler.yaml:6:40",
          path: "profiles[0].pluginConfig[0].args.hardPodAffinityWeight",
          value: 101,
          mentions: ["100"],
        },
      ],
    ],
    [
      "arguments for a plugin that takes none",
      "profiles:\n  - pluginConfig:\n      - name: NodeName\n        args: { strict: true }\n",
      [{ at: "scheduler.yaml:6:25", path: "profiles[0].pluginConfig[0].args.strict" }],
    ],
    [
      "a shape with decreasing utilization",
      "profiles:\n  - pluginConfig:\n      - name: NodeResourcesFit\n        args: { scoringStrategy: { type: RequestedToCapacityRatio, requestedToCapacityRatio: { shape: [{ utilization: 50, score: 1 }, { utilization: 20, score: 2 }] } } }\n",
      [
        {
          at: "scheduler.yaml:6:96",
          path: "profiles[0].pluginConfig[0].args.scoringStrategy.requestedToCapacityRatio.shape",
        },
      ],
    ],
    [
      "a strategy without its shape",
      "profiles:\n  - pluginConfig:\n      - name: NodeResourcesFit\n        args: { scoringStrategy: { type: RequestedToCapacityRatio } }\n",
      [
        {
          at: "scheduler.yaml:6:17",
          path: "profiles[0].pluginConfig[0].args.scoringStrategy.requestedToCapacityRatio",
        },
      ],
    ],
    [
      "default constraints with defaultingType System",
      "profiles:\n  - pluginConfig:\n      - name: PodTopologySpread\n        args: { defaultConstraints: [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }] }\n",
      [{ at: "scheduler.yaml:6:17", path: "profiles[0].pluginConfig[0].args.defaultConstraints" }],
    ],
    [
      "an invalid nested affinity term",
      "profiles:\n  - pluginConfig:\n      - name: NodeAffinity\n        args:\n          addedAffinity:\n            requiredDuringSchedulingIgnoredDuringExecution:\n              nodeSelectorTerms:\n                - matchExpressions: [{ key: a, operator: In }]\n",
      [
        {
          at: "scheduler.yaml:10:38",
          path: "profiles[0].pluginConfig[0].args.addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values",
        },
      ],
    ],
    [
      "an unknown field of an affinity, on top and deep inside",
      "profiles:\n  - pluginConfig:\n      - name: NodeAffinity\n        args:\n          addedAffinity:\n            requiredDuringSchedulingIgnoredDuringExecutoin: {}\n            preferredDuringSchedulingIgnoredDuringExecution:\n              - { weight: 1, preference: { matchExpression: [] } }\n",
      [
        {
          at: "scheduler.yaml:8:13",
          path: "profiles[0].pluginConfig[0].args.addedAffinity.requiredDuringSchedulingIgnoredDuringExecutoin",
          suggestion: "requiredDuringSchedulingIgnoredDuringExecution",
        },
        {
          at: "scheduler.yaml:10:44",
          path: "profiles[0].pluginConfig[0].args.addedAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].preference.matchExpression",
          suggestion: "matchExpressions",
        },
      ],
    ],
    [
      "two default constraints over one key",
      "profiles:\n  - pluginConfig:\n      - name: PodTopologySpread\n        args: { defaultingType: List, defaultConstraints: [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }, { maxSkew: 2, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway }] }\n",
      [{ at: "scheduler.yaml:6:39", path: "profiles[0].pluginConfig[0].args.defaultConstraints" }],
    ],
    [
      "no parallelism at all",
      "parallelism: 0\n",
      [{ at: "scheduler.yaml:3:14", path: "parallelism", value: 0 }],
    ],
    [
      "a lease shorter than its renewal, which client-go refuses",
      "leaderElection: { leaseDuration: 5s, renewDeadline: 10s, retryPeriod: 2s }\n",
      [{ at: "scheduler.yaml:3:34", path: "leaderElection.leaseDuration", value: "5s", mentions: ["10s"] }],
    ],
    [
      "an initial backoff above the maximum",
      "podInitialBackoffSeconds: 20\n",
      [{ at: "scheduler.yaml:1:1", path: "podMaxBackoffSeconds" }],
    ],
    [
      "extenders and device claims, which are not simulated",
      "extenders: [{ urlPrefix: http://x }]\nprofiles:\n  - pluginConfig: [{ name: DynamicResources, args: { filterTimeout: 10s } }]\n",
      [
        { at: "scheduler.yaml:3:1", path: "extenders", severity: "warning" },
        { at: "scheduler.yaml:5:20", path: "profiles[0].pluginConfig[0]", severity: "warning" },
      ],
    ],
    [
      "arguments of a built-in policy that are wrong or not simulated",
      "profiles:\n  - pluginConfig: [{ name: Coscheduling, args: { permitWaitingTimeSeconds: -1, podGroupBackoffSeconds: 1 } }]\n",
      [
        {
          at: "scheduler.yaml:4:76",
          path: "profiles[0].pluginConfig[0].args.permitWaitingTimeSeconds",
          value: -1,
        },
        {
          at: "scheduler.yaml:4:104",
          path: "profiles[0].pluginConfig[0].args.podGroupBackoffSeconds",
          severity: "warning",
        },
      ],
    ],
    [
      "a plugin of a custom scheduler",
      "profiles:\n  - plugins:\n      multiPoint: { enabled: [{ name: NetworkTraffic }] }\n    pluginConfig: [{ name: NetworkTraffic, args: { permitWaitingTimeSeconds: 10 } }]\n",
      [
        {
          at: "scheduler.yaml:5:39",
          path: "profiles[0].plugins.multiPoint.enabled[0].name",
          mentions: ["NetworkTraffic"],
          severity: "warning",
        },
        {
          at: "scheduler.yaml:6:28",
          path: "profiles[0].pluginConfig[0].name",
          mentions: ["NetworkTraffic"],
          severity: "warning",
        },
      ],
    ],
  ])("%s", (_what, body, expected) => {
    expectProblems(read(body).problems, expected);
  });
});

it("replaces PrioritySort if another queue sort plugin is enabled", () => {
  const body = "profiles:\n  - plugins: { multiPoint: { enabled: [{ name: Coscheduling }] } }\n";
  const { shown, configuration } = read(body);
  expect(shown).toEqual([expect.stringMatching(/warning: .*Coscheduling is simulated, but kube-scheduler/)]);
  const names = configuration?.profiles[0]?.plugins.map(({ name }) => name);
  expect(names).toContain("Coscheduling");
  expect(names).not.toContain("PrioritySort");
});
