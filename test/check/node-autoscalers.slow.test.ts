/** Tests how node autoscalers take part in a check. */
import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import type { CheckAssessment } from "../../src/check/types.ts";
import { zonalVolume } from "../cluster/autoscaling/volumes.ts";
import { assessed, assessedIn, expectAssumed, inputOf, verdicts } from "./harness.ts";

type Mapping = Record<string, unknown>;

const KARPENTER = { "karpenter.sh/nodepool": "main", "node.kubernetes.io/instance-type": "m6i.xlarge" };
const SINGLE_REPLICA = "critical single-replica:deployment/default/web";

function nodePool(spec: Mapping = {}, template: Mapping = {}): Mapping {
  const requirements = [{ key: "node.kubernetes.io/instance-type", operator: "In", values: ["m6i.xlarge"] }];
  const all = { template: { spec: { requirements, ...template } }, ...spec };
  return { apiVersion: "karpenter.sh/v1", kind: "NodePool", metadata: { name: "main" }, spec: all };
}

function application(name: string, replicas: number, metadata: Mapping = {}, podSpec: Mapping = {}) {
  const labels = { app: name };
  const container = {
    name,
    image: name,
    ports: [{ containerPort: 80 }],
    resources: { requests: { cpu: "3" } },
    readinessProbe: { httpGet: { port: 80 } },
    lifecycle: { preStop: { sleep: { seconds: 10 } } },
  };
  const template = { metadata: { labels, ...metadata }, spec: { containers: [container], ...podSpec } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return {
    template,
    deployment: { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec },
    service: {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80 }] },
    },
  };
}

/** Two full nodes in two zones. The first runs the only pod of `web`. */
function snapshot(
  labels: Mapping,
  { prefix = "node", taints = [] as Mapping[], pod = {}, spec = {} } = {},
): Mapping[] {
  return ["web", "worker"].flatMap((name, index) => {
    const { template, deployment, service } =
      index === 0 ? application(name, 1, pod, spec) : application(name, 1);
    const nodeName = `${prefix}-${index}`;
    const conditions = [{ type: "Ready", status: "True" }];
    const ownerReferences = [
      { apiVersion: "apps/v1", kind: "ReplicaSet", name: `${name}-bcdfg`, uid: name, controller: true },
    ];
    const podLabels = { app: name, "pod-template-hash": "bcdfg" };
    return [
      {
        apiVersion: "v1",
        kind: "Node",
        metadata: { name: nodeName, labels: { ...labels, "topology.kubernetes.io/zone": `zone-${index}` } },
        spec: { taints },
        status: { allocatable: { cpu: "4", memory: "14Gi", pods: "58" }, conditions },
      },
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { ...template.metadata, name: `${name}-bcdfg-1`, labels: podLabels, ownerReferences },
        spec: { ...template.spec, nodeName },
        status: { phase: "Running", conditions },
      },
      deployment,
      ...(index === 0 ? [service] : []),
    ];
  });
}

const assumed = ({ assumptions }: CheckAssessment): string => assumptions.map(({ text }) => text).join("\n");

function expectLaunches(result: CheckAssessment): void {
  expect(verdicts(result)).toEqual([SINGLE_REPLICA, "warning single-replica:deployment/default/worker"]);
  expect(result.findings[0]?.figures.untilRepair).toBe(false);
  expect(result.findings[0]?.stages?.map(({ stage }) => stage)).toContain("launched");
  expect(assumed(result)).toContain("a new node starts");
}

describe("a check of full nodes", () => {
  it("launches nodes from a NodePool, in a zone that is up", async () => {
    expectLaunches(await assessed([...snapshot(KARPENTER), nodePool({ limits: { cpu: 200 } })]));
  });

  it("says that the NodePool is at its limits", async () => {
    const { findings } = await assessed([...snapshot(KARPENTER), nodePool({ limits: { cpu: 8 } })]);
    for (const name of ["insufficient-capacity", "rollout-stuck"])
      expect(findings.find(({ rule }) => rule === name)?.why).toContain(
        "NodePool main would exceed its limits",
      );
  });

  it("blames a hard zone spread, and not the capacity, if only the lost zone would do", async () => {
    const { template, deployment, service } = application("web", 2);
    const spread = {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "DoNotSchedule",
    };
    Object.assign(template.spec, {
      topologySpreadConstraints: [{ ...spread, labelSelector: deployment.spec.selector }],
    });
    const nodes = snapshot(KARPENTER).filter(({ kind }) => kind === "Node");
    const rules = (await assessed([...nodes, nodePool(), deployment, service])).findings.map(
      ({ rule }) => rule,
    );
    expect(rules).toContain("replacement-blocked");
    expect(rules).not.toContain("insufficient-capacity");
  });

  it("only warns of replicas that share a launched node", async () => {
    const taints = [{ key: "CriticalAddonsOnly", effect: "NoSchedule" }];
    const nodes = snapshot({}, { taints }).filter(({ kind }) => kind === "Node");
    const { deployment, service } = application("web", 2);
    // Both pods fit on one node of this type.
    const requirements = [
      { key: "node.kubernetes.io/instance-type", operator: "In", values: ["m6i.2xlarge"] },
    ];
    const pool = nodePool({}, { requirements, nodeClassRef: { group: "karpenter.k8s.aws" } });
    const { findings } = await assessed([...nodes, pool, deployment, service]);
    expect(findings.find(({ rule }) => rule === "replicas-not-spread")?.severity).toBe("warning");
  });

  it("launches nothing from a NodePool that is not Ready", async () => {
    const status = { conditions: [{ type: "Ready", status: "False" }] };
    const { findings } = await assessedIn("rollouts", [...snapshot(KARPENTER), { ...nodePool(), status }]);
    expect(findings.find(({ rule }) => rule === "rollout-stuck")?.why).toContain("no NodePool is Ready");
  });

  it("blames a volume in a lost zone, and not the capacity", async () => {
    const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
    const objects = [...snapshot(KARPENTER, { spec }), nodePool(), ...zonalVolume("data", "zone-0")];
    expect(verdicts(await assessed(objects))).not.toContain("critical insufficient-capacity:cluster");
  });

  it("says what it assumes about a NodePool that only the nodes name", async () => {
    const result = await assessed(snapshot(KARPENTER));
    expectLaunches(result);
    expect(assumed(result)).toContain("NodePool main has no limits");
  });

  it("gives each pod on Fargate a node of its own", async () => {
    const key = "eks.amazonaws.com/compute-type";
    const taints = [{ key, value: "fargate", effect: "NoSchedule" }];
    // The worker's node is upgraded first, and must leave no empty one behind.
    const result = await assessed(snapshot({ [key]: "fargate" }, { taints }).toReversed());
    expectLaunches(result);
    const drain = result.findings[0]?.otherTrials?.find(({ trial }) => trial.kind === "drain");
    expect(drain?.figures.downSeconds).toBeGreaterThan(90);
  });

  it("lets the nodes of GKE Autopilot follow the pods", async () => {
    expectLaunches(
      await assessed(snapshot({ "cloud.google.com/gke-nodepool": "pool-1" }, { prefix: "gk3-shop" })),
    );
  });

  it("grows a node group only if the settings or an eksctl file say that it can grow", async () => {
    const objects = snapshot({ "eks.amazonaws.com/nodegroup": "apps" });
    const fixed = await assessed(objects);
    expect(verdicts(fixed)).toContain("critical insufficient-capacity:cluster");
    expect(fixed.findings.find(({ rule }) => rule === "rollout-stuck")?.why).toContain(
      "unless an autoscaler",
    );
    expectAssumed(fixed.assumptions, /autoscaler.* apps\b/);
    expectLaunches(
      await assessed(objects, {
        cluster: { autoscaling: { nodes: { groups: [{ name: "apps", max: 9 }] } } },
      }),
    );
    const managedNodeGroups = [{ name: "apps", instanceType: "m6i.xlarge", minSize: 2, maxSize: 9 }];
    const eksctl = {
      apiVersion: "eksctl.io/v1alpha5",
      kind: "ClusterConfig",
      metadata: { name: "shop" },
      managedNodeGroups,
    };
    expectLaunches(await assessed([...objects, eksctl]));
  });
});

describe("a check of NodePools without nodes", () => {
  const gaps = (pool: Mapping): string =>
    describeCluster(inputOf([application("web", 2).deployment, pool]), [])
      .omissions.map(({ message }) => message)
      .join();

  it("says if the estimated nodes are more than the NodePools allow", () => {
    const requirements = [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["zone-0"] }];
    expect(gaps(nodePool({}, { requirements }))).toContain("only in zone-0");
    expect(gaps(nodePool({ limits: { cpu: 4 } }))).toContain("request more cpu than its limits allow");
    expect(gaps(nodePool({ limits: { cpu: 8 } }))).toBe("");
  });
});

describe("karpenter.sh/do-not-disrupt", () => {
  const pod = { annotations: { "karpenter.sh/do-not-disrupt": "true" } };
  const blocked = async (objects: readonly Mapping[]) =>
    (await assessedIn("drains", objects)).findings.find(({ rule }) => rule === "drain-blocked");

  it("blocks the drain of a Karpenter node, and of no other", async () => {
    const finding = await blocked([...snapshot(KARPENTER, { pod }), nodePool()]);
    expect(finding).toMatchObject({ object: "deployment/default/web", figures: { neverEnds: true } });
    expect(finding?.why).toContain("karpenter.sh/do-not-disrupt");
    expect(await blocked(snapshot({ "eks.amazonaws.com/nodegroup": "apps" }, { pod }))).toBeUndefined();
  });

  it("blocks it only until the NodePool's terminationGracePeriod ends", async () => {
    const { deployment, service } = application("web", 1, pod);
    const finding = await blocked([deployment, service, nodePool({}, { terminationGracePeriod: "20m" })]);
    expect(finding?.why).toContain("After 20m, Karpenter deletes the remaining pods");
  });
});
