import { describe, expect, it } from "vitest";
import { formatProblem } from "../../src/kube/read/problems.js";
import { loadScenario } from "../../src/scenario/compile/compile.js";
import { edited, memory, messages, SMALL_SCENARIO, WEB_MANIFEST } from "./support.js";

const OTHER_MANIFEST = WEB_MANIFEST.replaceAll("name: web\n", "name: api\n");

/**
 * A test case that edits the small test scenario to cause an error or a warning. `from` is replaced by `to`,
 * and `shown` lists the expected messages. An expected message that ends in "…" is matched as a prefix.
 */
type ErrorCase = readonly [
  what: string,
  from: string,
  to: string,
  shown: readonly string[],
  files?: Readonly<Record<string, string>>,
];

const ERROR_CASES: readonly ErrorCase[] = [
  [
    "a field that does not exist",
    "horizon: 10m",
    "horizn: 10m",
    ['scenario.yaml:6:11: spec.horizn: unknown field; did you mean "horizon"?'],
  ],
  [
    "a duration in words",
    "horizon: 10m",
    "horizon: ten minutes",
    [
      'scenario.yaml:6:12: spec.horizon: expected a duration such as "15s", "5m", "1h30m", "250ms" or "2d", above 0, got "ten minutes"',
    ],
  ],
  [
    "a number where a duration is expected",
    "for: 1m",
    "for: 60",
    [
      'scenario.yaml:32:12: spec.failures[0].for: expected a duration such as "15s", "5m", "1h30m", "250ms" or "2d", or a distribution such as {uniform: {min: 1s, max: 3s}}, got 60',
    ],
  ],
  [
    "a warm-up as long as the run",
    "horizon: 10m",
    "horizon: 10m\n  warmUp: 10m",
    ['scenario.yaml:7:11: spec.warmUp: expected warmUp to be below the horizon of 10m, got "10m"'],
  ],
  [
    "another API version",
    "seatrial.dev/v1alpha1",
    "seatrial.dev/v1",
    ['scenario.yaml:1:13: apiVersion: expected seatrial.dev/v1alpha1, got "seatrial.dev/v1"'],
  ],
  [
    "another kind",
    "kind: Scenario",
    "kind: Scenarios",
    ['scenario.yaml:2:7: kind: expected Scenario, got "Scenarios"; did you mean "Scenario"?'],
  ],
  [
    "a missing name",
    "name: small",
    "nam: small",
    ['scenario.yaml:4:8: metadata.nam: unknown field; did you mean "name"?'],
  ],
  [
    "a negative count",
    "count: 3",
    "count: -1",
    [
      "scenario.yaml:15:24: spec.topology.sites[0].centres[0].nodePools[0].count: expected a whole number from 0 to 200000, got -1",
    ],
  ],
  [
    "text where a number is expected",
    "racks: 2",
    'racks: "2"',
    [
      'scenario.yaml:12:20: spec.topology.sites[0].centres[0].racks: expected a whole number from 0 to 100000, got "2"',
    ],
  ],
  [
    "a quantity with an invalid suffix",
    'cpu: "4", memory: 16Gi }\n          - name: local-dr',
    'cpu: "4", memory: 16GiB }\n          - name: local-dr',
    [
      'scenario.yaml:16:50: spec.topology.sites[0].centres[0].nodePools[0].allocatable.memory: expected a Kubernetes quantity such as "500m", "2", "1Gi", "100M" or "1e3", got "16GiB"',
    ],
  ],
  [
    "a name with a space",
    "name: metro",
    "name: me tro",
    [
      'scenario.yaml:9:15: spec.topology.sites[0].name: expected a name of letters, digits, "-", "_" and ".", got "me tro"',
    ],
  ],
  [
    "two centres with the same name",
    "- name: local-dr",
    "- name: production",
    [
      'scenario.yaml:17:19: spec.topology.sites[0].centres[1].name: expected each centre to have a unique name, got "production"',
    ],
  ],
  [
    "etcd members in a centre that does not exist",
    "production: 2, local-dr: 1",
    "prodution: 2, local-dr: 1",
    [
      'scenario.yaml:22:29: spec.controlPlane.etcd.members.prodution: expected a centre (production, local-dr), got "prodution"; did you mean "production"?',
    ],
  ],
  [
    "an even number of etcd members",
    "production: 2, local-dr: 1",
    "production: 2, local-dr: 2",
    [
      "scenario.yaml:22:7: warning: spec.controlPlane.etcd.members: 4 members tolerate no more failures than 3; use an odd number",
    ],
  ],
  [
    "no etcd member at all",
    "production: 2, local-dr: 1",
    "production: 0",
    ["scenario.yaml:22:7: spec.controlPlane.etcd.members: expected at least one etcd member"],
  ],
  [
    "an election timeout below five heartbeats",
    "      members: { production: 2, local-dr: 1 }",
    "      electionTimeout: 400ms",
    [
      'scenario.yaml:22:24: spec.controlPlane.etcd.electionTimeout: expected electionTimeout to be at least 5 × heartbeatInterval (100ms), as etcd requires, got "400ms"',
    ],
  ],
  [
    "a renew deadline above the lease's duration",
    "  workload:",
    "    controllerManager:\n      leaderElection: { renewDeadline: 20s }\n  workload:",
    [
      'scenario.yaml:24:7: spec.controlPlane.controllerManager.leaderElection.leaseDuration: expected leaseDuration to be above renewDeadline (20s), got "15s"',
    ],
  ],
  [
    "traffic to a service that does not exist",
    "service: web",
    "service: shop/web",
    [
      'scenario.yaml:26:18: spec.workload.traffic[0].service: expected a Service in the manifests (default/web), got "shop/web"',
      'scenario.yaml:35:11: spec.objectives[0].of: expected a Service with traffic (service/shop/web), got "service/default/web"',
    ],
  ],
  [
    "traffic from an unknown site",
    "metro: 10/s",
    "metr: 10/s",
    [
      'scenario.yaml:27:23: spec.workload.traffic[0].from.metr: expected a centre or a site (production, local-dr, metro), got "metr"; did you mean "metro"?',
    ],
  ],
  [
    "a rate without a unit",
    "metro: 10/s",
    "metro: 10",
    [
      'scenario.yaml:27:24: spec.workload.traffic[0].from.metro: expected a rate such as "300/s", "6/min" or "20/h", got 10',
    ],
  ],
  [
    "an unknown kind of failure",
    "kind: power",
    "kind: pwer",
    ["scenario.yaml:29:13: spec.failures[0].kind: expected power, isolate, …"],
  ],
  [
    "a failure kind that does not apply to its scope",
    "kind: power",
    "kind: cut",
    [
      'scenario.yaml:30:7: spec.failures[0].scope: expected a scope that linkDown can affect: one of link, between, eachLink, got "centre"',
    ],
  ],
  [
    "a failure of an unknown centre",
    "scope: { centre: production }",
    "scope: { centre: remote-dr }",
    [
      'scenario.yaml:30:24: spec.failures[0].scope.centre: expected a centre (production, local-dr), got "remote-dr"',
    ],
  ],
  [
    "a failure of an unknown node",
    "scope: { centre: production }",
    "scope: { node: production-web-7 }",
    [
      'scenario.yaml:30:22: spec.failures[0].scope.node: expected a node (production-web-0, production-web-1, production-web-2, local-dr-web-0, local-dr-web-1), got "production-web-7"; did you mean "production-web-0"?',
    ],
  ],
  [
    "a step on an unknown etcd member, without suggesting another member",
    "  failures:",
    "  actors: [{ name: admin, at: 2m, do: [{ forceNewCluster: etcd-local-dr-1 }] }]\n  failures:",
    [
      'scenario.yaml:28:59: spec.actors[0].do[0].forceNewCluster: expected an etcd member (etcd-production-0, etcd-production-1, etcd-local-dr-0), got "etcd-local-dr-1"',
    ],
  ],
  [
    "a failure of an unknown etcd member, without suggesting another member",
    "kind: power\n      scope: { centre: production }",
    "kind: crash\n      scope: { etcdMember: etcd-production-2 }",
    [
      'scenario.yaml:30:28: spec.failures[0].scope.etcdMember: expected an etcd member (etcd-production-0, etcd-production-1, etcd-local-dr-0), got "etcd-production-2"',
    ],
  ],
  [
    "two scopes",
    "scope: { centre: production }",
    "scope: { centre: production, rack: production-r1 }",
    ["scenario.yaml:30:7: spec.failures[0].scope: expected exactly one of node, rack, centre, site, …"],
  ],
  [
    "a clock failure without back or rate",
    "kind: power",
    "kind: clock",
    ["scenario.yaml:29:7: spec.failures[0]: expected back, rate or both with kind: clock"],
  ],
  [
    "a clock setting on a power failure",
    "for: 1m",
    "for: 1m\n      back: 3m",
    ['scenario.yaml:33:13: spec.failures[0].back: expected back only with kind: clock, got "3m"'],
  ],
  [
    "a latency on a power failure",
    "kind: power\n      scope: { centre: production }",
    "kind: power\n      latency: 3\n      scope: { centre: production }",
    ["scenario.yaml:30:16: spec.failures[0].latency: expected latency only with kind: slow, got 3"],
  ],
  [
    "a link from a centre to itself",
    "kind: power\n      scope: { centre: production }",
    "kind: cut\n      scope: { link: { from: production, to: production } }",
    ["scenario.yaml:30:7: spec.failures[0].scope: expected two different centres"],
  ],
  [
    "a failure after the horizon",
    "at: 2m",
    "at: 2h",
    [
      'scenario.yaml:31:11: warning: spec.failures[0].at: occurs at or after the horizon of 10m, so it has no effect, got "2h"',
    ],
  ],
  [
    "a failure without a time",
    "      at: 2m\n",
    "",
    [
      "scenario.yaml:29:7: spec.failures[0]: expected one of at, every and timeToFailure, or at together with timeToFailure",
    ],
  ],
  [
    "a time to failure together with every",
    "at: 2m",
    "every: 2m\n      count: 2\n      timeToFailure: 1y",
    ["scenario.yaml:29:7: spec.failures[0]: expected one of at, every and timeToFailure, or at together…"],
  ],
  [
    "a failure rate without a time to repair",
    "for: 1m",
    "timeToFailure: 7y",
    ["scenario.yaml:32:22: spec.failures[0].timeToFailure: expected timeToRepair as well, because…"],
  ],
  [
    "a failure rate together with several times",
    "at: 2m",
    "at: [2m, 4m]\n      timeToFailure: 365d",
    ["scenario.yaml:31:7: spec.failures[0].at: expected a single time, because…"],
  ],
  [
    "a time to failure of 0 together with at",
    "at: 2m",
    "at: 2m\n      timeToFailure: 0s",
    ['scenario.yaml:32:22: spec.failures[0].timeToFailure: expected a time to failure above 0, got "0s"'],
  ],
  [
    "a failure with a rate that shares its runs",
    "for: 1m",
    "for: 1m\n    - { kind: power, scope: { eachNode: true }, at: 5m, timeToFailure: published }",
    ["scenario.yaml:33:72: spec.failures[1].timeToFailure: expected separateRuns: true as well, because…"],
  ],
  [
    "notBefore together with at",
    "for: 1m",
    "for: 1m\n      timeToFailure: 1y\n      notBefore: 1m",
    ["scenario.yaml:34:18: warning: spec.failures[0].notBefore: this has no effect with `at`"],
  ],
  [
    "every without count",
    "at: 2m",
    "every: 2m",
    ["scenario.yaml:29:7: spec.failures[0]: expected every and count together"],
  ],
  [
    "both for and timeToRepair",
    "for: 1m",
    "for: 1m\n      timeToRepair: 1m",
    ["scenario.yaml:29:7: spec.failures[0]: expected at most one of for and timeToRepair"],
  ],
  [
    "an unknown distribution",
    "for: 1m",
    "for: { unifrom: { min: 1s, max: 2s } }",
    ['scenario.yaml:32:14: spec.failures[0].for.unifrom: unknown field; did you mean "uniform"?'],
  ],
  [
    "a distribution whose min exceeds its max",
    "for: 1m",
    "for: { uniform: { min: 3s, max: 2s } }",
    ["scenario.yaml:32:14: spec.failures[0].for.uniform: expected min to be at most max"],
  ],
  [
    "an incomplete distribution",
    "for: 1m",
    "for: { logNormal: { median: 1m } }",
    [
      "scenario.yaml:32:14: spec.failures[0].for.logNormal: expected median with one of p90, p99 and sigma, or mean with sd",
    ],
  ],
  [
    "a percentile below the median",
    "for: 1m",
    "for: { logNormal: { median: 1m, p99: 30s } }",
    [
      "scenario.yaml:32:14: spec.failures[0].for.logNormal: expected the percentile to be at least the median",
    ],
  ],
  [
    "an objective about an unknown metric",
    "metric: availability",
    "metric: avialability",
    [
      'scenario.yaml:34:15: spec.objectives[0].metric: expected a metric, got "avialability"; did you mean "availability"?',
    ],
  ],
  [
    "an objective about an unknown service",
    "of: service/default/web",
    "of: service/default/wep",
    [
      'scenario.yaml:35:11: spec.objectives[0].of: expected a Service with traffic (service/default/web), got "service/default/wep"; did you mean "service/default/web"?',
    ],
  ],
  [
    "an objective with both bounds",
    "atLeast: 0.9",
    "atLeast: 0.9\n      atMost: 1",
    ["scenario.yaml:34:7: spec.objectives[0]: expected exactly one of atLeast and atMost"],
  ],
  [
    "an objective in the wrong unit",
    "atLeast: 0.9",
    "atLeast: 90s",
    [
      'scenario.yaml:36:16: spec.objectives[0].atLeast: expected a fraction between 0 and 1, or a percentage such as "99.5%", got "90s"',
    ],
  ],
  [
    "a manifest that does not exist",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, api.yaml]",
    [
      'scenario.yaml:24:27: spec.workload.manifests[1]: expected a file or folder, but it does not exist, got "api.yaml"',
    ],
  ],
  [
    "an error in  a manifest",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, api.yaml]",
    ["api.yaml:6:13: spec.replicas: …"],
    { "api.yaml": OTHER_MANIFEST.replace("replicas: 2", "replicas: two") },
  ],
  [
    "an object that two files describe differently",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, api.yaml]",
    ["api.yaml:4:9: metadata.name: …"],
    { "api.yaml": WEB_MANIFEST.replace("replicas: 2", "replicas: 3") },
  ],
  [
    "a kind that is not modelled",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, map.yaml]",
    ["map.yaml: warning: ignored (deciding nothing in the simulation): 1 ConfigMap"],
    { "map.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: settings }\n" },
  ],
  [
    "an error in  an inline object",
    "manifests: [web.yaml]",
    "manifests: [web.yaml]\n    objects:\n      - apiVersion: v1\n        kind: Namespace\n        metadata: { nme: x }",
    ['scenario.yaml:28:26: spec.workload.objects[0].metadata.nme: unknown field; did you mean "name"?'],
  ],
  [
    "an unknown policy",
    "  workload:",
    "  policies: [default, BestFitt]\n  workload:",
    [
      'scenario.yaml:23:23: spec.policies[1]: expected a built-in policy, got "BestFitt"; did you mean "BestFit"?',
    ],
  ],
  [
    "two policies with the same name",
    "  workload:",
    "  policies: [default, default]\n  workload:",
    ['scenario.yaml:23:23: spec.policies[1]: expected each policy to have a unique name, got "default"'],
  ],
  [
    "a weight for a plugin that is not in the profile",
    "  workload:",
    "  policies:\n    - name: spread\n      weights: { PodTopologySpred: 5 }\n  workload:",
    [
      'scenario.yaml:25:36: spec.policies[0].weights.PodTopologySpred: expected a plugin of this policy\'s profile; did you mean "PodTopologySpread"?',
    ],
  ],
  [
    "an error in  a scheduler configuration",
    "  workload:",
    "  policies:\n    - { name: packing, configuration: packing.yaml }\n  workload:",
    [
      'packing.yaml:6:27: profiles[0].plugins.score.enabled[0].name: unknown plugin, got "NodeResorcesFit"; did you mean "NodeResourcesFit"?',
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
    ['scenario.yaml:7:3: spec.horizon: duplicate key "horizon"'],
  ],
  ["broken YAML", "horizon: 10m", "horizon: [10m", ["scenario.yaml:7:3: expected well-formed YAML: …"]],
  [
    "two documents",
    "kind: Scenario\n",
    "kind: Scenario\nmetadata: { name: x }\nspec: { horizon: 1m }\n---\n",
    ["scenario.yaml:6:1: expected only one YAML document in a scenario file"],
  ],
  [
    "failures in an ideal cluster",
    "    etcd:\n      members: { production: 2, local-dr: 1 }",
    "    mode: ideal",
    [
      "scenario.yaml:24:5: spec.workload.traffic: expected no traffic with controlPlane.mode: ideal",
      "scenario.yaml:27:3: spec.failures: expected no failures with controlPlane.mode: ideal; set it to full",
    ],
  ],
  [
    "a roll-out of a Deployment that does not exist",
    "    traffic:",
    "    rollouts:\n      - { at: 1m, deployment: default/wep, change: template }\n    traffic:",
    [
      'scenario.yaml:26:31: spec.workload.rollouts[0].deployment: expected a Deployment in the manifests (default/web), got "default/wep"; did you mean "default/web"?',
    ],
  ],
  [
    "arrivals of a file without a Job",
    "    traffic:",
    "    arrivals:\n      - { job: web.yaml, process: { poisson: 6/min } }\n    traffic:",
    ['scenario.yaml:26:16: spec.workload.arrivals[0].job: expected a file with one Job, got "web.yaml"'],
  ],
  [
    "a plan for a pool that does not exist",
    "  workload:",
    "  plan: { pool: production/wep, min: 1, max: 3 }\n  workload:",
    [
      'scenario.yaml:23:17: spec.plan.pool: expected a node pool (production/web, local-dr/web), got "production/wep"; did you mean "production/web"?',
    ],
  ],
  [
    "a node of an unknown zone",
    "manifests: [web.yaml]",
    "manifests: [web.yaml, node.yaml]",
    [
      'scenario.yaml:8:5: spec.topology.sites: expected Node n1 to have the label topology.kubernetes.io/zone with the name of a centre in the topology, but its zone is "local-drr"; did you mean "local-dr"?',
    ],
    {
      "node.yaml":
        "apiVersion: v1\nkind: Node\nmetadata:\n  name: n1\n  labels: { topology.kubernetes.io/zone: local-drr }\nstatus: { allocatable: { cpu: 1 } }\n",
    },
  ],
];

describe("validation of a scenario file", () => {
  for (const [what, from, to, shown, files = {}] of ERROR_CASES) {
    it(`reports ${what} with its position and what was expected`, () => {
      const compiled = edited(from, to, files);
      const found = messages(compiled).map((message, index) => {
        const expected = shown[index] ?? "";
        return expected.endsWith("…") && message.startsWith(expected.slice(0, -1)) ? expected : message;
      });
      expect(found).toEqual(shown);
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
    expect(problems.list().map(formatProblem)).toEqual([
      "nowhere.yaml: expected a scenario file, but it does not exist or cannot be read",
    ]);
  });

  it("reports an empty file", () => {
    const { problems } = loadScenario("empty.yaml", memory({ "empty.yaml": "# nothing\n" }));
    expect(problems.list().map(formatProblem)).toEqual([
      "empty.yaml: expected a scenario, but the file is empty",
    ]);
  });
});

describe("the small test scenario", () => {
  it("is valid", () => {
    const compiled = edited("horizon: 10m", "horizon: 10m");
    expect(messages(compiled)).toEqual([]);
    expect(compiled.compiled?.model.topology.nodes).toHaveLength(5);
  });
});
