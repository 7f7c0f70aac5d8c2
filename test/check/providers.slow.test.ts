/** Tests that the check repairs, upgrades and reclaims nodes as their provider does. */
import { describe, expect, it } from "vitest";
import { describeCluster, readObjects } from "../../src/check/cluster.ts";
import { providerAssumptions } from "../../src/check/providers.ts";
import type { CheckAssessment } from "../../src/check/types.ts";
import { spotNodesOf } from "../../src/kube/providers/detect.ts";
import { clusterFacts } from "../../src/scenario/init/facts.ts";
import { assessed, assessedIn, expectAssumed, inputOf, verdicts } from "./harness.ts";

type Mapping = Record<string, unknown>;

const EKS = { "eks.amazonaws.com/nodegroup": "apps" };
const GKE = { "cloud.google.com/gke-nodepool": "apps" };
const AKS = { "kubernetes.azure.com/agentpool": "apps" };
const KARPENTER = { "karpenter.sh/nodepool": "apps" };
const EKS_SPOT = { ...EKS, "eks.amazonaws.com/capacityType": "SPOT" };

/** Nodes named `n0`, `n1` and so on. They share one zone, which spares the tests the trials of zones. */
function nodes(count: number, labels: Mapping, first = 0): Mapping[] {
  return Array.from({ length: count }, (_, index) => {
    const name = `n${first + index}`;
    const place = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": "a" };
    const status = { allocatable: { cpu: "4", memory: "16Gi", pods: "110" } };
    return { apiVersion: "v1", kind: "Node", metadata: { name, labels: { ...place, ...labels } }, status };
  });
}

interface Options {
  readonly kind?: "ReplicaSet" | "StatefulSet";
  readonly readySeconds?: number;
  readonly stopSeconds?: number;
  readonly cpu?: string;
  readonly budget?: Mapping;
  readonly container?: Mapping;
}

/** A workload with a running pod on each of these nodes, and its Service. */
function running(name: string, on: readonly number[], options: Options = {}): Mapping[] {
  const { kind = "ReplicaSet", readySeconds = 5, stopSeconds = 5, cpu = "100m", budget } = options;
  const labels = { app: name };
  const metadata = { name, namespace: "shop" };
  const container = {
    name,
    image: `${name}:1`,
    resources: { requests: { cpu } },
    readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: readySeconds, periodSeconds: 5 },
    lifecycle: { preStop: { sleep: { seconds: stopSeconds } } },
    ...options.container,
  };
  const spec = { containers: [container], terminationGracePeriodSeconds: stopSeconds + 30 };
  const selector = { matchLabels: labels };
  const ownerReferences = [{ apiVersion: "apps/v1", kind, name, uid: name, controller: true }];
  const template = { metadata: { labels }, spec };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { ...metadata, uid: name },
      spec: { replicas: on.length, selector, template },
    },
    ...on.map((node, index) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `${name}-${index}`, namespace: "shop", labels, ownerReferences },
      spec: { ...spec, nodeName: `n${node}` },
      status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    })),
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    ...(budget
      ? [{ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { ...budget, selector } }]
      : []),
  ];
}

const ONE_AT_A_TIME = { maxUnavailable: 1 };
const textOf = ({ assumptions }: CheckAssessment) => assumptions.map(({ text }) => text).join("\n");
const findingOf = ({ findings }: CheckAssessment, rule: string) => findings.find((one) => one.rule === rule);

describe("a failed node", () => {
  const store = running("store", [0], { kind: "StatefulSet" });

  it.each([
    ["GKE", GKE, "restarted", 330 + 180],
    ["EKS", EKS, "terminated", 300],
  ])("is repaired by %s, and the finding says so", async (title, labels, stage, leastSeconds) => {
    const result = await assessed([...nodes(2, labels), ...store]);
    const { figures, stages = [], why } = findingOf(result, "single-replica") ?? {};
    expect(figures).toMatchObject({ untilRepair: false, missingPods: 0 });
    expect(figures?.downSeconds).toBeGreaterThan(leastSeconds);
    expect(figures?.downSeconds).toBeLessThan(leastSeconds + 90);
    expect(stages.map((one) => one.stage)).toContain(stage);
    expect(why).toContain(`It waits for ${title}`);
    expect(result.assumptions.filter(({ field }) => field === "provider")).toHaveLength(2);
  });

  it("stays down on a cloud's machines without a known service, and an assumption says so", async () => {
    const machines = nodes(2, {}).map((node, id) => ({ ...node, spec: { providerID: `aws:///a/i-${id}` } }));
    const result = await assessed([...machines, ...store]);
    expect(findingOf(result, "single-replica")?.figures.untilRepair).toBe(true);
    expectAssumed(result.assumptions, "providerID");
  });

  it("stays down if the settings say that the nodes are self-managed", async () => {
    const result = await assessed([...nodes(2, GKE), ...store], { cluster: { provider: "self-managed" } });
    expect(findingOf(result, "single-replica")?.figures.untilRepair).toBe(true);
  });
});

describe("an upgrade", () => {
  it("finishes on full nodes only if the provider adds a node first", async () => {
    const api = running("api", [0, 0, 1, 1], { cpu: "1500m", budget: ONE_AT_A_TIME });
    const isBlocked = async (labels: Mapping) =>
      findingOf(await assessedIn("drains", [...nodes(2, labels), ...api]), "drain-blocked") !== undefined;
    expect([await isBlocked({}), await isBlocked(AKS), await isBlocked(EKS)]).toEqual([true, false, false]);
  });

  it.each([
    [EKS, /15m.*EKS/],
    [GKE, /1h.*GKE/],
  ])("says what the provider does with a blocked drain (%j)", async (labels, limit) => {
    const result = await assessedIn("drains", [
      ...nodes(2, labels),
      ...running("api", [0, 1], { budget: { minAvailable: 2 } }),
    ]);
    const { subject, trial, title, why } = findingOf(result, "drain-blocked") ?? {};
    expect([subject, trial?.target]).toEqual(["service/shop/api", "n0"]);
    expect(why).toMatch(limit);
    expect({ title, why }).toMatchSnapshot();
  });

  it("fails on EKS, but not on AKS, if a pod needs 20 minutes to stop", async () => {
    const api = running("api", [0, 1], { stopSeconds: 1200, budget: ONE_AT_A_TIME });
    expect(verdicts(await assessedIn("drains", [...nodes(2, EKS), ...api]))).toEqual([
      "warning drain-too-slow:replicaset/shop/api",
    ]);
    expect(verdicts(await assessedIn("drains", [...nodes(2, AKS), ...api]))).toEqual([]);
  });

  it("is too slow, and not blocked, if a budget makes slow pods take turns", async () => {
    const api = running("api", [0, 0, 0, 0, 1], { readySeconds: 400, budget: ONE_AT_A_TIME });
    expect(verdicts(await assessedIn("drains", [...nodes(2, EKS), ...api]))).toEqual([
      "warning drain-too-slow:replicaset/shop/api",
    ]);
  });

  it("can drain both replicas at once in a large pool, unless they have a budget", async () => {
    const others = running("filler", [1, 2, 3, 4], { budget: ONE_AT_A_TIME });
    const check = (count: number, options: Options = {}) =>
      assessedIn("drains", [...nodes(count, AKS), ...others, ...running("api", [0, 9], options)]);
    expect(findingOf(await check(21), "drain-outage")).toMatchObject({
      severity: "warning",
      subject: "service/shop/api",
      isAvoidable: true,
      condition: { timing: "stop" },
      why: expect.stringContaining("AKS drains 3 nodes at once"),
    });
    expect(verdicts(await check(10))).toEqual([]);
    expect(verdicts(await check(21, { budget: ONE_AT_A_TIME }))).toEqual([]);
  });

  it("takes slow pods without a budget down if the drains follow each other quickly enough", async () => {
    const check = (labels: Mapping, readySeconds: number) =>
      assessedIn("drains", [...nodes(3, labels), ...running("api", [0, 2], { readySeconds })]);
    const scripted = await check({}, 45);
    expect(findingOf(scripted, "drain-outage")?.why).toContain("6s");
    expect(findingOf(scripted, "drain-outage")?.why).toMatchSnapshot();
    expectAssumed(scripted.assumptions, /drain.* 6s/);
    expect(findingOf(await check(KARPENTER, 5), "drain-outage")?.why).toContain(
      "drains expired nodes together",
    );
    const [slower] = (await check(EKS, 45)).findings;
    expect(slower?.condition?.thresholdSeconds).toBeGreaterThan(45);
    expect((await check({}, 5)).findings).toMatchObject([{ condition: { timing: "listen" } }]);
  });

  it.each([[{}], [EKS]])("shows the outage of a drain behind a blocked one (%j)", async (labels) => {
    const blocking = running("ledger", [0, 1], { budget: { minAvailable: 2 } });
    const result = await assessed([
      ...nodes(3, labels),
      ...blocking,
      ...running("cart", [2], { readySeconds: 20 }),
    ]);
    const drain = findingOf(result, "single-replica")?.otherTrials.find(
      ({ trial }) => trial.kind === "drain",
    );
    expect(drain?.figures.downSeconds).toBeGreaterThan(10);
    expect(findingOf(result, "drain-blocked")?.subject).toBe("service/shop/ledger");
  });
});

describe("the upgrade settings of a pool", () => {
  it("replace the provider's defaults, and are named if no pool takes them", async () => {
    const nodeUpgrades = [
      { pool: "apps", drainsAtOnce: "50%" },
      { drainsAtOnce: 1, drainTimeout: "5m" },
      { pool: "aps", drainsAtOnce: 3 },
    ];
    const slow = running("slow", [1], { stopSeconds: 400 });
    const result = await assessedIn("drains", [...nodes(3, AKS), ...running("api", [0, 2]), ...slow], {
      cluster: { nodeUpgrades },
    });
    expect(findingOf(result, "drain-outage")?.why).toContain("AKS drains 2 nodes at once");
    expect(findingOf(result, "drain-too-slow")?.title).toContain("longer than the 5m that AKS allows");
    expect(textOf(result)).toContain("drains 50% of a pool's nodes at a time");
    const reasons = result.unchecked.map(({ message }) => message);
    expect(reasons).toEqual([expect.stringMatching(/\baps\b.*\bapps\b/)]);
    expect(reasons).toMatchSnapshot();
  });

  it("are read from an eksctl file, which also shows Auto Mode and spot instances", () => {
    const factsOf = (own: Mapping, present: Mapping[] = []) => {
      const config = {
        apiVersion: "eksctl.io/v1alpha5",
        kind: "ClusterConfig",
        metadata: { name: "c" },
        ...own,
      };
      return clusterFacts(readObjects(inputOf([config, ...present, ...running("api", [])]).documents));
    };
    const facts = factsOf({
      managedNodeGroups: [{ name: "apps", updateConfig: { maxUnavailablePercentage: 50 } }],
      nodeGroups: [{ name: "cheap", instancesDistribution: { onDemandPercentageAboveBaseCapacity: 0 } }],
    });
    expect(facts.nodeUpgrades).toEqual([{ pool: "apps", drainsAtOnce: "50%" }]);
    expect(facts.nodeGroups?.filter(({ labels }) => spotNodesOf(labels))).toMatchObject([{ name: "cheap" }]);
    const managedNodeGroups = [
      { name: "apps", desiredCapacity: 0, minSize: 0, updateConfig: { maxUnavailable: 2 } },
      { name: "planned", updateConfig: { maxUnavailable: 3 } },
    ];
    expect(factsOf({ managedNodeGroups }, nodes(2, EKS)).nodeUpgrades).toEqual([
      { pool: "apps", drainsAtOnce: 2 },
    ]);
    expect(factsOf({ autoModeConfig: { enabled: true } }).provider).toBe("eks-auto-mode");
    expect(factsOf({ fargateProfiles: [{ name: "default" }] }).provider).toBe("fargate");
  });
});

describe("an upgrade of an application", () => {
  const timings = [{ of: "statefulset/shop/*", listen: "195s" }];
  const check = (own: Mapping[]) =>
    assessedIn("drains", [...nodes(3, EKS), ...own], { cluster: { workload: { timings } } });
  /** Three members that need 200 s to start, so that the next drain overtakes them. */
  const members = (name: string, container: Mapping, more: Options = {}) =>
    running(name, [0, 1, 2], { kind: "StatefulSet", readySeconds: 200, container, ...more });
  const broker = { image: "rabbitmq:4", env: [{ name: "RABBITMQ_USE_LONGNAME", value: "true" }] };

  it("loses the quorum if the budget allows two disruptions, but not if the preStop hook waits for it", async () => {
    const exec = { command: ["sh", "-c", "rabbitmq-upgrade await_online_quorum_plus_one -t 600"] };
    const result = await check([
      ...members("hooked", { ...broker, lifecycle: { preStop: { exec } } }),
      ...members("lax", broker, { budget: { maxUnavailable: 2 } }),
    ]);
    expect(verdicts(result)).toEqual(["warning drain-outage:statefulset/shop/lax"]);
    expect(textOf(result)).toContain("too many pods of shop/hooked");
  });

  it("counts on the budget of a primary, which the trials leave out", async () => {
    const primary = { matchLabels: { app: "db", role: "primary" } };
    const metadata = { name: "db-primary", namespace: "shop" };
    const rules = [{ of: "statefulset/shop/db", profile: "cloudnativepg" }];
    const db = members("db", {});
    const budget = {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata,
      spec: { minAvailable: 1, selector: primary },
    };
    const outageOf = async (own: Mapping[]) =>
      findingOf(
        await assessedIn("drains", [...nodes(3, {}), ...own], { cluster: { applications: { rules } } }),
        "drain-outage",
      );
    expect(await outageOf(db)).toBeDefined();
    expect(await outageOf([...db, budget])).toBeUndefined();
  });
});

describe("Fargate", () => {
  it("starts the pod of a snapshot in another zone if its own zone fails", async () => {
    const fargate = (zone: string) => ({
      "eks.amazonaws.com/compute-type": "fargate",
      "topology.kubernetes.io/zone": zone,
    });
    const cluster = [...nodes(1, fargate("a")), ...nodes(1, fargate("b"), 1)];
    const result = await assessed([...cluster, ...running("api", [0]), ...running("web", [1])]);
    expect(result.findings.map(({ rule, figures }) => [rule, figures.untilRepair])).toEqual([
      ["single-replica", false],
      ["single-replica", false],
    ]);
  });
});

describe("a spot interruption", () => {
  it("is named as an assumption if only a NodePool shows spot nodes", () => {
    const requirements = [{ key: "karpenter.sh/capacity-type", operator: "In", values: ["spot"] }];
    const nodeClassRef = { group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "default" };
    const spec = { template: { spec: { requirements, nodeClassRef } } };
    const pool = { apiVersion: "karpenter.sh/v1", kind: "NodePool", metadata: { name: "cheap" }, spec };
    const input = inputOf([pool, ...running("api", [0]).filter(({ kind }) => kind === "ReplicaSet")]);
    expectAssumed(providerAssumptions(describeCluster(input, [])), "NodePool cheap");
  });

  it("names the Services on spot nodes alone, and warns of those that the notice does not save", async () => {
    const result = await assessed([
      ...nodes(2, EKS_SPOT),
      ...nodes(1, EKS, 2),
      ...running("moves", [0, 1], { budget: ONE_AT_A_TIME }),
      ...running("slow", [0, 1], { readySeconds: 200, budget: ONE_AT_A_TIME }),
      ...running("mixed", [0, 2], { budget: ONE_AT_A_TIME }),
    ]);
    expect(verdicts(result)).toEqual([
      "info spot-nodes-only:replicaset/shop/moves",
      "warning spot-nodes-only:replicaset/shop/slow",
    ]);
    expect(result.trials.spotInterruption).toBe(2);
  });
});
