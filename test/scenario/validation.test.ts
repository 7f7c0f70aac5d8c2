import { describe, expect, it } from "vitest";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { edited, memory, messages, SMALL_SCENARIO, WEB_MANIFEST } from "./support.ts";

const OTHER_MANIFEST = WEB_MANIFEST.replaceAll("name: web\n", "name: api\n");

/**
 * A test case that edits the small test scenario to cause an error or a warning. `from` is replaced by `to`,
 * and `files` are added.
 */
type ErrorCase = readonly [
  what: string,
  from: string,
  to: string,
  expected: readonly ExpectedProblem[],
  files?: Readonly<Record<string, string>>,
];

const ERROR_CASES: readonly ErrorCase[] = [
  [
    "a field that does not exist",
    "horizon: 10m",
    "horizn: 10m",
    [{ at: "scenario.yaml:6:11", path: "spec.horizn", suggestion: "horizon" }],
  ],
  [
    "a duration in words",
    "horizon: 10m",
    "horizon: ten minutes",
    [{ at: "scenario.yaml:6:12", path: "spec.horizon", value: "ten minutes" }],
  ],
  [
    "a number where a duration is expected",
    "for: 1m",
    "for: 60",
    [{ at: "scenario.yaml:32:12", path: "spec.failures[0].for", value: 60 }],
  ],
  [
    "a warm-up as long as the run",
    "horizon: 10m",
    "horizon: 10m\n  warmUp: 10m",
    [{ at: "scenario.yaml:7:11", path: "spec.warmUp", value: "10m", mentions: ["10m"] }],
  ],
  [
    "another API version",
    "seatrial.dev/v1alpha1",
    "seatrial.dev/v1",
    [{ at: "scenario.yaml:1:13", path: "apiVersion", value: "seatrial.dev/v1" }],
  ],
  [
    "another kind",
    "kind: Scenario",
    "kind: Scenarios",
    [{ at: "scenario.yaml:2:7", path: "kind", value: "Scenarios", suggestion: "Scenario" }],
  ],
  [
    "a missing name",
    "name: small",
    "nam: small",
    [{ at: "scenario.yaml:4:8", path: "metadata.nam", suggestion: "name" }],
  ],
  [
    "a negative count",
    "count: 3",
    "count: -1",
    [
      {
        at: "scenario.yaml:15:24",
        path: "spec.topology.sites[0].centres[0].nodePools[0].count",
        value: -1,
        mentions: ["200000"],
      },
    ],
  ],
  [
    "text where a number is expected",
    "racks: 2",
    'racks: "2"',
    [
      {
        at: "scenario.yaml:12:20",
        path: "spec.topology.sites[0].centres[0].racks",
        value: "2",
        mentions: ["100000"],
      },
    ],
  ],
  [
    "a quantity with an invalid suffix",
    'cpu: "4", memory: 16Gi }\n          - name: local-dr',
    'cpu: "4", memory: 16GiB }\n          - name: local-dr',
    [
      {
        at: "scenario.yaml:16:50",
        path: "spec.topology.sites[0].centres[0].nodePools[0].allocatable.memory",
        value: "16GiB",
      },
    ],
  ],
  [
    "a name with a space",
    "name: metro",
    "name: me tro",
    [{ at: "scenario.yaml:9:15", path: "spec.topology.sites[0].name", value: "me tro" }],
  ],
  [
    "two centres with the same name",
    "- name: local-dr",
    "- name: production",
    [{ at: "scenario.yaml:17:19", path: "spec.topology.sites[0].centres[1].name", value: "production" }],
  ],
  [
    "etcd members in a centre that does not exist",
    "production: 2, local-dr: 1",
    "prodution: 2, local-dr: 1",
    [
      {
        at: "scenario.yaml:22:29",
        path: "spec.controlPlane.etcd.members.prodution",
        value: "prodution",
        mentions: ["production, local-dr"],
        suggestion: "production",
      },
    ],
  ],
  [
    "an even number of etcd members",
    "production: 2, local-dr: 1",
    "production: 2, local-dr: 2",
    [
      {
        at: "scenario.yaml:22:7",
        path: "spec.controlPlane.etcd.members",
        mentions: ["4", "3"],
        severity: "warning",
      },
    ],
  ],
  [
    "no etcd member at all",
    "production: 2, local-dr: 1",
    "production: 0",
    [{ at: "scenario.yaml:22:7", path: "spec.controlPlane.etcd.members" }],
  ],
  [
    "an election timeout below five heartbeats",
    "      members: { production: 2, local-dr: 1 }",
    "      electionTimeout: 400ms",
    [
      {
        at: "scenario.yaml:22:24",
        path: "spec.controlPlane.etcd.electionTimeout",
        value: "400ms",
        mentions: ["100ms"],
      },
    ],
  ],
  [
    "a renew deadline above the lease's duration",
    "  workload:",
    "    controllerManager:\n      leaderElection: { renewDeadline: 20s }\n  workload:",
    [
      {
        at: "scenario.yaml:24:7",
        path: "spec.controlPlane.controllerManager.leaderElection.leaseDuration",
        value: "15s",
        mentions: ["20s"],
      },
    ],
  ],
  [
    "traffic to a service that does not exist",
    "service: web",
    "service: shop/web",
    [
      {
        at: "scenario.yaml:26:18",
        path: "spec.workload.traffic[0].service",
        value: "shop/web",
        mentions: ["default/web"],
      },
      {
        at: "scenario.yaml:35:11",
        path: "spec.objectives[0].of",
        value: "service/default/web",
        mentions: ["service/shop/web"],
      },
    ],
  ],
  [
    "traffic from an unknown site",
    "metro: 10/s",
    "metr: 10/s",
    [
      {
        at: "scenario.yaml:27:23",
        path: "spec.workload.traffic[0].from.metr",
        value: "metr",
        mentions: ["production, local-dr, metro"],
        suggestion: "metro",
      },
    ],
  ],
  [
    "a rate without a unit",
    "metro: 10/s",
    "metro: 10",
    [{ at: "scenario.yaml:27:24", path: "spec.workload.traffic[0].from.metro", value: 10 }],
  ],
  [
    "an unknown kind of failure",
    "kind: power",
    "kind: pwer",
    [
      {
        at: "scenario.yaml:29:13",
        path: "spec.failures[0].kind",
        mentions: ["power, isolate"],
        suggestion: "power",
      },
    ],
  ],
  [
    "a failure kind that does not apply to its scope",
    "kind: power",
    "kind: linkDown",
    [
      {
        at: "scenario.yaml:30:7",
        path: "spec.failures[0].scope",
        value: "centre",
        mentions: ["link, between, eachLink"],
      },
    ],
  ],
  [
    "a failure of an unknown centre",
    "scope: { centre: production }",
    "scope: { centre: remote-dr }",
    [
      {
        at: "scenario.yaml:30:24",
        path: "spec.failures[0].scope.centre",
        value: "remote-dr",
        mentions: ["production, local-dr"],
      },
    ],
  ],
  [
    "a failure of an unknown node",
    "scope: { centre: production }",
    "scope: { node: production-web-7 }",
    [
      {
        at: "scenario.yaml:30:22",
        path: "spec.failures[0].scope.node",
        value: "production-web-7",
        mentions: ["production-web-0, production-web-1, production-web-2, local-dr-web-0, local-dr-web-1"],
        suggestion: "production-web-0",
      },
    ],
  ],
  [
    "a step on an unknown etcd member, without suggesting another member",
    "  failures:",
    "  actors: [{ name: admin, at: 2m, do: [{ forceNewCluster: etcd-local-dr-1 }] }]\n  failures:",
    [
      {
        at: "scenario.yaml:28:59",
        path: "spec.actors[0].do[0].forceNewCluster",
        value: "etcd-local-dr-1",
        mentions: ["etcd-production-0, etcd-production-1, etcd-local-dr-0"],
      },
    ],
  ],
  [
    "a failure of an unknown etcd member, without suggesting another member",
    "kind: power\n      scope: { centre: production }",
    "kind: crash\n      scope: { etcdMember: etcd-production-2 }",
    [
      {
        at: "scenario.yaml:30:28",
        path: "spec.failures[0].scope.etcdMember",
        value: "etcd-production-2",
        mentions: ["etcd-production-0, etcd-production-1, etcd-local-dr-0"],
      },
    ],
  ],
  [
    "two scopes",
    "scope: { centre: production }",
    "scope: { centre: production, rack: production-r1 }",
    [{ at: "scenario.yaml:30:7", path: "spec.failures[0].scope", mentions: ["node, rack, centre, site"] }],
  ],
  [
    "a clock failure without back or rate",
    "kind: power",
    "kind: clock",
    [{ at: "scenario.yaml:29:7", path: "spec.failures[0]" }],
  ],
  [
    "a clock setting on a power failure",
    "for: 1m",
    "for: 1m\n      back: 3m",
    [{ at: "scenario.yaml:33:13", path: "spec.failures[0].back", value: "3m" }],
  ],
  [
    "a latency on a power failure",
    "kind: power\n      scope: { centre: production }",
    "kind: power\n      latency: 3\n      scope: { centre: production }",
    [{ at: "scenario.yaml:30:16", path: "spec.failures[0].latency", value: 3 }],
  ],
  [
    "a link from a centre to itself",
    "kind: power\n      scope: { centre: production }",
    "kind: linkDown\n      scope: { link: { from: production, to: production } }",
    [{ at: "scenario.yaml:30:7", path: "spec.failures[0].scope" }],
  ],
  [
    "a failure after the horizon",
    "at: 2m",
    "at: 2h",
    [
      {
        at: "scenario.yaml:31:11",
        path: "spec.failures[0].at",
        value: "2h",
        mentions: ["10m"],
        severity: "warning",
      },
    ],
  ],
  [
    "a failure without a time",
    "      at: 2m\n",
    "",
    [{ at: "scenario.yaml:29:7", path: "spec.failures[0]" }],
  ],
  [
    "a time to failure together with every",
    "at: 2m",
    "every: 2m\n      count: 2\n      timeToFailure: 1y",
    [{ at: "scenario.yaml:29:7", path: "spec.failures[0]" }],
  ],
  [
    "a failure rate without a time to repair",
    "for: 1m",
    "timeToFailure: 7y",
    [{ at: "scenario.yaml:32:22", path: "spec.failures[0].timeToFailure", mentions: ["timeToRepair"] }],
  ],
  [
    "a failure rate together with several times",
    "at: 2m",
    "at: [2m, 4m]\n      timeToFailure: 365d",
    [{ at: "scenario.yaml:31:7", path: "spec.failures[0].at" }],
  ],
  [
    "a time to failure of 0 together with at",
    "at: 2m",
    "at: 2m\n      timeToFailure: 0s",
    [{ at: "scenario.yaml:32:22", path: "spec.failures[0].timeToFailure", value: "0s" }],
  ],
  [
    "a failure with a rate that shares its runs",
    "for: 1m",
    "for: 1m\n    - { kind: power, scope: { eachNode: true }, at: 5m, timeToFailure: published }",
    [{ at: "scenario.yaml:33:72", path: "spec.failures[1].timeToFailure", mentions: ["separateRuns"] }],
  ],
  [
    "notBefore together with at",
    "for: 1m",
    "for: 1m\n      timeToFailure: 1y\n      notBefore: 1m",
    [{ at: "scenario.yaml:34:18", path: "spec.failures[0].notBefore", severity: "warning" }],
  ],
  ["every without count", "at: 2m", "every: 2m", [{ at: "scenario.yaml:29:7", path: "spec.failures[0]" }]],
  [
    "both for and timeToRepair",
    "for: 1m",
    "for: 1m\n      timeToRepair: 1m",
    [{ at: "scenario.yaml:29:7", path: "spec.failures[0]" }],
  ],
  [
    "an unknown distribution",
    "for: 1m",
    "for: { unifrom: { min: 1s, max: 2s } }",
    [{ at: "scenario.yaml:32:14", path: "spec.failures[0].for.unifrom", suggestion: "uniform" }],
  ],
  [
    "a distribution whose min exceeds its max",
    "for: 1m",
    "for: { uniform: { min: 3s, max: 2s } }",
    [{ at: "scenario.yaml:32:14", path: "spec.failures[0].for.uniform" }],
  ],
  [
    "an incomplete distribution",
    "for: 1m",
    "for: { logNormal: { median: 1m } }",
    [{ at: "scenario.yaml:32:14", path: "spec.failures[0].for.logNormal" }],
  ],
  [
    "a percentile below the median",
    "for: 1m",
    "for: { logNormal: { median: 1m, p99: 30s } }",
    [{ at: "scenario.yaml:32:14", path: "spec.failures[0].for.logNormal" }],
  ],
  [
    "an objective about an unknown metric",
    "metric: availability",
    "metric: avialability",
    [
      {
        at: "scenario.yaml:34:15",
        path: "spec.objectives[0].metric",
        value: "avialability",
        suggestion: "availability",
      },
    ],
  ],
  [
    "an objective about an unknown service",
    "of: service/default/web",
    "of: service/default/wep",
    [
      {
        at: "scenario.yaml:35:11",
        path: "spec.objectives[0].of",
        value: "service/default/wep",
        mentions: ["service/default/web"],
        suggestion: "service/default/web",
      },
    ],
  ],
  [
    "an objective with both bounds",
    "atLeast: 0.9",
    "atLeast: 0.9\n      atMost: 1",
    [{ at: "scenario.yaml:34:7", path: "spec.objectives[0]" }],
  ],
  [
    "an objective in the wrong unit",
    "atLeast: 0.9",
    "atLeast: 90s",
    [{ at: "scenario.yaml:36:16", path: "spec.objectives[0].atLeast", value: "90s" }],
  ],
  [
    "a manifest that does not exist",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, api.yaml]",
    [{ at: "scenario.yaml:24:27", path: "spec.workload.manifests[1]", value: "api.yaml" }],
  ],
  [
    "an error in a manifest",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, api.yaml]",
    [{ at: "api.yaml:6:13", path: "spec.replicas" }],
    { "api.yaml": OTHER_MANIFEST.replace("replicas: 2", "replicas: two") },
  ],
  [
    "an object that two files describe differently",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, api.yaml]",
    [{ at: "api.yaml:4:9", path: "metadata.name" }],
    { "api.yaml": WEB_MANIFEST.replace("replicas: 2", "replicas: 3") },
  ],
  [
    "a kind that is not modelled",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, map.yaml]",
    [{ at: "map.yaml", mentions: ["1 ConfigMap"], severity: "warning" }],
    { "map.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: settings }\n" },
  ],
  [
    "an error in an inline object",
    "manifests: [web.yaml]",
    "manifests: [web.yaml]\n    objects:\n      - apiVersion: v1\n        kind: Namespace\n        metadata: { nme: x }",
    [{ at: "scenario.yaml:28:26", path: "spec.workload.objects[0].metadata.nme", suggestion: "name" }],
  ],
  [
    "an unknown policy",
    "  workload:",
    "  policies: [default, BestFitt]\n  workload:",
    [{ at: "scenario.yaml:23:23", path: "spec.policies[1]", value: "BestFitt", suggestion: "BestFit" }],
  ],
  [
    "two policies with the same name",
    "  workload:",
    "  policies: [default, default]\n  workload:",
    [{ at: "scenario.yaml:23:23", path: "spec.policies[1]", value: "default" }],
  ],
  [
    "the weight of an unknown plugin",
    "  workload:",
    "  policies:\n    - name: spread\n      weights: { PodTopologySpred: 5 }\n  workload:",
    [
      {
        at: "scenario.yaml:25:36",
        path: "spec.policies[0].weights.PodTopologySpred",
        suggestion: "PodTopologySpread",
      },
    ],
  ],
  [
    "an error in a scheduler configuration",
    "  workload:",
    "  policies:\n    - { name: packing, configuration: packing.yaml }\n  workload:",
    [
      {
        at: "packing.yaml:6:27",
        path: "profiles[0].plugins.score.enabled[0].name",
        value: "NodeResorcesFit",
        suggestion: "NodeResourcesFit",
      },
    ],
    {
      "packing.yaml":
        "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n  - plugins:\n      score:\n        enabled: [{ name: NodeResorcesFit }]\n",
    },
  ],
  [
    "a key written twice",
    "horizon: 10m",
    "horizon: 10m\n  horizon: 5m",
    [{ at: "scenario.yaml:7:3", path: "spec.horizon" }],
  ],
  ["broken YAML", "horizon: 10m", "horizon: [10m", [{ at: "scenario.yaml:7:3" }]],
  [
    "two documents",
    "kind: Scenario\n",
    "kind: Scenario\nmetadata: { name: x }\nspec: { horizon: 1m }\n---\n",
    [{ at: "scenario.yaml:6:1" }],
  ],
  [
    "failures in an ideal cluster",
    "    etcd:\n      members: { production: 2, local-dr: 1 }",
    "    mode: ideal",
    [
      { at: "scenario.yaml:24:5", path: "spec.workload.traffic" },
      { at: "scenario.yaml:27:3", path: "spec.failures" },
    ],
  ],
  [
    "a roll-out of a Deployment that does not exist",
    "    traffic:",
    "    rollouts:\n      - { at: 1m, deployment: default/wep, change: template }\n    traffic:",
    [
      {
        at: "scenario.yaml:26:31",
        path: "spec.workload.rollouts[0].deployment",
        value: "default/wep",
        mentions: ["default/web"],
        suggestion: "default/web",
      },
    ],
  ],
  [
    "arrivals of a file without a Job",
    "    traffic:",
    "    arrivals:\n      - { job: web.yaml, process: { poisson: 6/min } }\n    traffic:",
    [{ at: "scenario.yaml:26:16", path: "spec.workload.arrivals[0].job", value: "web.yaml" }],
  ],
  [
    "a plan for a pool that does not exist",
    "  workload:",
    "  plan: { pool: production/wep, min: 1, max: 3 }\n  workload:",
    [
      {
        at: "scenario.yaml:23:17",
        path: "spec.plan.pool",
        value: "production/wep",
        mentions: ["production/web, local-dr/web"],
        suggestion: "production/web",
      },
    ],
  ],
  [
    "a node of an unknown zone",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, node.yaml]",
    [
      {
        at: "scenario.yaml:8:5",
        path: "spec.topology.sites",
        mentions: ["n1", "local-drr"],
        suggestion: "local-dr",
      },
    ],
    {
      "node.yaml":
        "apiVersion: v1\nkind: Node\nmetadata:\n  name: n1\n  labels: { topology.kubernetes.io/zone: local-drr }\nstatus: { allocatable: { cpu: 1 } }\n",
    },
  ],
];

describe("validation of a scenario file", () => {
  for (const [what, from, to, expected, files = {}] of ERROR_CASES) {
    it(`reports ${what} with its position and what was expected`, () => {
      const compiled = edited(from, to, files);
      expectProblems(compiled.problems, expected);
      expect(compiled.compiled === undefined).toBe(compiled.problems.hasErrors);
    });
  }

  it("reports all errors at once, in file order", () => {
    const text = SMALL_SCENARIO.replace("horizon: 10m", "horizon: soon")
      .replace("racks: 2", "racks: -2")
      .replace("metro: 10/s", "metro: many")
      .replace("kind: power", "kind: lightning");
    const manifest = WEB_MANIFEST.replace("replicas: 2", "replicas: -2");
    const { problems } = loadScenario("s.yaml", memory({ "s.yaml": text, "web.yaml": manifest }));
    const places = problems.list().map(({ file, line, path }) => `${file}:${line} ${path}`);
    expect(places).toEqual([
      "s.yaml:6 spec.horizon",
      "s.yaml:12 spec.topology.sites[0].centres[0].racks",
      "s.yaml:27 spec.workload.traffic[0].from.metro",
      "s.yaml:29 spec.failures[0].kind",
      "web.yaml:6 spec.replicas",
    ]);
  });

  it("reports a missing file by name, without a line", () => {
    const { problems } = loadScenario("nowhere.yaml", memory({}));
    expectProblems(problems, [{ at: "nowhere.yaml" }]);
    expect(problems.list()[0]?.line).toBeUndefined();
  });

  it("reports an empty file", () => {
    const { problems } = loadScenario("empty.yaml", memory({ "empty.yaml": "# nothing\n" }));
    expectProblems(problems, [{ at: "empty.yaml" }]);
  });
});

describe("the small test scenario", () => {
  it("is valid", () => {
    const compiled = edited("horizon: 10m", "horizon: 10m");
    expect(messages(compiled)).toEqual([]);
    expect(compiled.compiled?.model.topology.nodes).toHaveLength(5);
  });
});
