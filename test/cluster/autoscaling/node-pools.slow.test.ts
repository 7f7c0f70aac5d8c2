/** Tests NodePools and named node groups without listed pools, and how Karpenter replaces expired and drifted nodes. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { mappingAt } from "../../../src/base/units/plain-data.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";
import { zonalVolume } from "./volumes.ts";

type Mapping = Record<string, unknown>;

const MINUTE = 60e6;
const PROTECTED = { annotations: { "karpenter.sh/do-not-disrupt": "true" } };

function nodePool(name: string, template: Mapping = {}, spec: Mapping = {}): Mapping {
  const nodeClassRef = { group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "default" };
  const disruption = { consolidateAfter: "Never" };
  const all = { template: { spec: { nodeClassRef, ...template } }, disruption, ...spec };
  return { apiVersion: "karpenter.sh/v1", kind: "NodePool", metadata: { name }, spec: all };
}

function web(replicas: number, pod: Mapping = {}, metadata: Mapping = {}): Mapping[] {
  const labels = { app: "web" };
  const containers = [{ name: "web", image: "web", resources: { requests: { cpu: "3" } } }];
  const template = { metadata: { labels, ...metadata }, spec: { containers, ...pod } };
  const common = { metadata: { name: "web" } };
  return [
    {
      ...common,
      apiVersion: "apps/v1",
      kind: "Deployment",
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
    { ...common, apiVersion: "v1", kind: "Service", spec: { selector: labels, ports: [{ port: 80 }] } },
  ];
}

function node(name: string, creationTimestamp?: string): Mapping {
  const labels = { "topology.kubernetes.io/zone": "a", "karpenter.sh/nodepool": "main" };
  const status = { allocatable: { cpu: "4", memory: "16Gi", pods: "50" } };
  return { apiVersion: "v1", kind: "Node", metadata: { name, labels, creationTimestamp }, status };
}

function compiled(objects: readonly Mapping[], nodes: Mapping = {}, more: Mapping = {}) {
  const spec = {
    horizon: "15m",
    warmUp: "3m",
    controlPlane: { managed: true },
    topology: { regions: [{ name: "north", zones: [{ name: "a" }, { name: "b" }] }] },
    autoscaling: { nodes: { by: "karpenter", provisioning: "1m", ...nodes } },
    workload: { objects, defaultTraffic: { rate: "1/s" } },
    ...more,
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "test" },
    spec,
  };
  return compiledOf(JSON.stringify(scenario));
}

function run(...input: Parameters<typeof compiled>) {
  const { model, policies } = compiled(...input);
  const result = simulate(model, present(policies[0], "there is a policy"), 0, { checkInvariants: true });
  const byName = new Map(model.topology.nodes.map((one) => [one.name, one]));
  const ready = result.pods.filter(({ outcome }) => outcome === "Ready");
  return {
    pods: result.pods,
    labels: ready.map((pod) => byName.get(pod.node)?.labels ?? {}),
    ends: result.pods.flatMap(({ endedUs }) => (endedUs === null ? [] : Math.floor(endedUs / MINUTE))),
    cause: result.causes?.toSorted((a, b) => b.failedRequests - a.failedRequests)[0],
    reason: (name: string) => result.conditions?.find(({ condition }) => condition === name)?.detail,
  };
}

describe("a NodePool alone", () => {
  it("launches types that meet its requirements, from the heaviest NodePool that the pods tolerate", () => {
    const requirements = [
      { key: "kubernetes.io/arch", operator: "In", values: ["arm64"] },
      { key: "karpenter.k8s.aws/instance-family", operator: "In", values: ["m7g", "c7g"], minValues: 2 },
      { key: "team", operator: "In", values: ["red", "blue"] },
    ];
    const { labels } = run([
      nodePool("light", { requirements }),
      nodePool("heavy", { requirements }, { weight: 10 }),
      nodePool("tainted", { requirements, taints: [{ key: "gpu", effect: "NoSchedule" }] }, { weight: 50 }),
      ...web(3, { nodeSelector: { team: "red" } }),
    ]);
    const expected = { "karpenter.sh/nodepool": "heavy", "kubernetes.io/arch": "arm64", team: "red" };
    expect(labels).toMatchObject([expected, expected, expected]);
  });

  it("stops at its limits", () => {
    const { labels, reason } = run([nodePool("main", {}, { limits: { cpu: 8 } }), ...web(5)]);
    expect(labels).toHaveLength(2);
    expect(reason("noNewNode")).toContain("its limits (cpu 8)");
  });

  it("gives a node the provider's labels that a pod requires", () => {
    const key = "karpenter.k8s.aws/instance-local-nvme";
    const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: "Gt", values: ["99"] }] }];
    const affinity = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    };
    expect(run([nodePool("main"), ...web(1, { affinity })]).labels).toMatchObject([{ [key]: "100" }]);
  });

  it("assumes a fitting type if the catalogue has none that it allows", () => {
    const requirements = [{ key: "karpenter.k8s.aws/instance-category", operator: "In", values: ["inf"] }];
    const containers = [{ name: "web", image: "web", resources: { limits: { "aws.amazon.com/neuron": 1 } } }];
    expect(run([nodePool("main", { requirements }), ...web(1, { containers })]).labels).toHaveLength(1);
  });

  it("names the label that it cannot give, even if it has no node", () => {
    const { reason } = run([nodePool("main"), ...web(1, { nodeSelector: { team: "red" } })]);
    expect(reason("noNewNode")).toMatch(/^NodePool main .*team/);
  });

  it("launches no node in a zone that is down", () => {
    const failures = [{ kind: "power", scope: { zone: "a" }, at: "4m" }];
    const { labels } = run([nodePool("main"), ...web(1)], {}, { failures });
    expect(labels).toMatchObject([{ "topology.kubernetes.io/zone": "b" }]);
  });
});

describe("expiry", () => {
  it("drains all old nodes at once, before any replacement and despite a budget of zero", () => {
    const disruption = { consolidateAfter: "Never", budgets: [{ nodes: "0" }] };
    const { ends, cause } = run([
      nodePool("main", { expireAfter: "10m" }, { disruption }),
      node("x"),
      node("y"),
      ...web(2),
    ]);
    expect(ends).toEqual([10, 10]);
    expect(cause).toMatchObject({ kind: "nodeExpired", facts: { eviction: { nodePool: "main" } } });
  });

  it("counts the age that a node has in a snapshot", () => {
    const nodes = [node("x", "2026-01-01T00:00:00Z"), node("y", "2026-01-30T23:55:00Z")];
    expect(run([nodePool("main"), ...nodes, ...web(2)]).ends).toEqual([5]);
  });

  it("waits for a pod with do-not-disrupt, but only until the terminationGracePeriod ends", () => {
    const expiring = (template: Mapping) =>
      run([nodePool("main", { expireAfter: "8m", ...template }), node("x"), ...web(1, {}, PROTECTED)]);
    expect(expiring({}).ends).toEqual([]);
    const { ends, cause } = expiring({ terminationGracePeriod: "4m" });
    // The pod is deleted 30 s before the deadline, so that it has its own grace period.
    expect(ends).toEqual([11]);
    expect(cause?.facts?.eviction).toMatchObject({ by: "expiry", forcedAfterUs: 4 * MINUTE });
  });
});

describe("drift", () => {
  const drift = { drift: [{ at: "4m" }] };

  it("replaces one node after another within the budget, each after its replacement is Ready", () => {
    const { pods, ends } = run([nodePool("main"), node("x"), node("y"), ...web(2)], drift);
    expect(ends.toSorted()).toEqual([5, 6]);
    const waits = pods.slice(2).map(({ createdUs, scheduledUs }) => (scheduledUs ?? MINUTE) - createdUs);
    expect(Math.max(...waits)).toBeLessThan(MINUTE / 10);
  });

  it("leaves a node with a do-not-disrupt pod alone, unless the NodePool has a terminationGracePeriod", () => {
    const drifting = (template: Mapping) =>
      run([nodePool("main", template), node("x"), ...web(1, {}, PROTECTED)], drift);
    expect(drifting({}).reason("nodesKept")).toMatch(
      /^it has drifted, but pod .* karpenter.sh\/do-not-disrupt$/,
    );
    expect(drifting({ terminationGracePeriod: "5m" }).cause?.kind).toBe("nodeDrifted");
  });

  it("leaves a Node with do-not-disrupt alone", () => {
    const plain = node("x");
    const annotated = { ...plain, metadata: { ...mappingAt(plain, "metadata"), ...PROTECTED } };
    expect(run([nodePool("main"), annotated, ...web(1)], drift).ends).toEqual([]);
  });

  it("rejects an unknown NodePool", () => {
    expect(() =>
      compiled([nodePool("main"), ...web(1)], { drift: [{ at: "1m", nodePool: "mian" }] }),
    ).toThrow(/drift\[0\]\.nodePool: .*main/);
  });
});

describe("nodes that follow their pods", () => {
  const containers = [{ name: "web", image: "web", resources: { requests: { cpu: "12" } } }];
  const nodeWith = (labels: Mapping): Mapping => ({
    ...node("x"),
    metadata: { name: "x", labels: { "topology.kubernetes.io/zone": "a", ...labels } },
  });

  it("can be larger than the present ones in a built-in NodePool of EKS Auto Mode", () => {
    const own = { "karpenter.sh/nodepool": "general-purpose", "eks.amazonaws.com/compute-type": "auto" };
    expect(run([nodeWith(own), ...web(1, { containers })]).labels).toMatchObject([own]);
  });

  it("get the size and the compute class of a pod on GKE Autopilot, but no label of the user's", () => {
    const launched = (nodeSelector: Mapping) =>
      run(
        [nodeWith({ "cloud.google.com/gke-nodepool": "pool-1" }), ...web(1, { containers, nodeSelector })],
        { by: "cluster-autoscaler", groups: [{ name: "pool-1" }] },
        { provider: "gke-autopilot" },
      ).labels;
    expect(launched({ "cloud.google.com/compute-class": "Balanced" })).toHaveLength(1);
    expect(launched({ team: "red" })).toEqual([]);
  });
});

describe("a named node group", () => {
  const template = { instanceType: "m6i.xlarge", labels: { role: "render" } };
  const scaled = (group: Mapping) =>
    run(web(4, { nodeSelector: template.labels }), {
      by: "cluster-autoscaler",
      groups: [{ name: "render", max: 3, template, ...group }],
    });

  it("grows from zero to its maximum in all zones together, and evenly", () => {
    const zones = scaled({}).labels.map((labels) => labels["topology.kubernetes.io/zone"]);
    expect(zones).toHaveLength(3);
    expect(new Set(zones).size).toBe(2);
  });

  it.each(["a", "b"])("grows in zone %s for a pod whose volume is there", (zone) => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const { labels } = run([...web(1, { volumes }), ...zonalVolume("data", zone)], {
      by: "cluster-autoscaler",
      groups: ["a", "b"].map((one) => ({ name: `render-${one}`, max: 3, zones: [one], template })),
    });
    expect(labels).toMatchObject([{ "topology.kubernetes.io/zone": zone }]);
  });

  it("says that it stops growing when half of the nodes are lost", () => {
    const groups = [{ name: "render", max: 20, template }];
    const failures = [{ kind: "power", scope: { zone: "a" }, at: "4m" }];
    const { reason } = run(web(8), { by: "cluster-autoscaler", groups }, { failures });
    expect(reason("noNewNode")).toContain("--max-total-unready-percentage");
  });

  it("does not grow from zero for a label that has no node-template tag", () => {
    const { labels, reason } = scaled({ missingTags: ["label/role"] });
    expect(labels).toEqual([]);
    expect(reason("noNewNode")).toContain("k8s.io/cluster-autoscaler/node-template/label/role");
  });
});
