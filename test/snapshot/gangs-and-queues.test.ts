import { describe, expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { schedulePending } from "../../src/placement/schedule.ts";
import { whatIf } from "../../src/placement/what-if.ts";
import { Explainer } from "../../src/snapshot/explain.ts";
import { flavor, gang, job, KUEUE, queue, RECLAIMING, template } from "../cluster/queues/support.ts";
import { clusterOf, type Json, nodeJson, objectsOf, podJson } from "./support.ts";

/** One node in rack x, two in y and three in z, each with 4 cores. */
const NODES = ["x1", "y1", "y2", "z1", "z2", "z3"].map((name) =>
  nodeJson(name, { labels: { rack: name[0] } }),
);

function scheduled(snapshot: readonly Json[], add: readonly Json[]) {
  const problems = new Problems();
  const changed = whatIf(objectsOf([...NODES, ...snapshot]), { add: objectsOf(add) }, problems);
  const cluster = clusterOf(changed.objects);
  const { placements } = schedulePending(cluster);
  const nodes = placements.flatMap(({ outcome }) => (outcome.kind === "placed" ? [outcome.node] : [])).sort();
  const messages = placements.flatMap(({ outcome }) => (outcome.kind === "placed" ? [] : [outcome.message]));
  return {
    nodes,
    messages,
    cluster,
    queued: changed.queued,
    warnings: problems.list().map(({ message }) => message),
  };
}

describe("gangs in a snapshot", () => {
  const member = (pods: number) =>
    job("train", { pods, pod: { schedulingGroup: { podGroupName: "group" } } });
  const podGroup = (minCount: number, more: object = {}) => ({
    apiVersion: "scheduling.k8s.io/v1alpha2",
    kind: "PodGroup",
    metadata: { name: "group" },
    spec: { schedulingPolicy: { gang: { minCount } }, ...more },
  });

  it("binds nothing below minCount, and as many pods as fit above it", () => {
    expect(scheduled([], [podGroup(7), member(7)]).nodes).toEqual([]);
    expect(scheduled([], [podGroup(5), member(7)]).nodes).toHaveLength(6);
  });

  it("holds back the pods of a missing group, and those of a gang with too few pods", () => {
    expect(scheduled([], [member(1)]).messages).toEqual([
      'waiting for pod group "group", which does not exist',
    ]);
    expect(scheduled([], [podGroup(2), member(1)]).messages[0]).toMatch(/^waiting for minCount pods/);
  });

  it("prefers the domain that the gang fills most", () => {
    expect(scheduled([], [job("train", { pods: 2, spec: gang("rack") })]).nodes).toEqual(["y1", "y2"]);
    expect(scheduled([], [job("train", { pods: 4, spec: gang("rack") })]).messages[0]).toMatch(
      /^0\/3 placements/,
    );
  });

  it("keeps a replacement in the domain of the bound members", () => {
    const bound = podJson("old", {
      node: "z1",
      cpu: "4",
      spec: { schedulingGroup: { podGroupName: "group" } },
    });
    const group = podGroup(2, { schedulingConstraints: { topology: [{ key: "rack" }] } });
    expect(scheduled([bound, group], [member(1)]).nodes).toEqual(["z2"]);
  });

  it("preempts for all members", () => {
    const low = NODES.map((_, index) =>
      podJson(`low-${index}`, { node: ["x1", "y1", "y2", "z1", "z2", "z3"][index] ?? "", cpu: "4" }),
    );
    const urgent = job("urgent", {
      pods: 2,
      spec: gang(),
      pod: { priorityClassName: "system-cluster-critical" },
    });
    const { nodes, cluster } = scheduled(low, [urgent]);
    expect([nodes.length, cluster.podCount]).toEqual([2, 6]);
  });

  it("reads the groups in a Workload of Kubernetes 1.35", () => {
    const podGroups = [{ name: "workers", policy: { gang: { minCount: 7 } } }];
    const workload = {
      apiVersion: "scheduling.k8s.io/v1alpha1",
      kind: "Workload",
      metadata: { name: "w" },
      spec: { podGroups },
    };
    const { nodes, cluster } = scheduled(
      [],
      [workload, job("train", { pods: 7, pod: { workloadRef: { name: "w", podGroup: "workers" } } })],
    );
    expect(nodes).toEqual([]);
    expect(new Explainer(cluster).explain("default/train-1").verdict).toEqual({
      kind: "gang",
      group: "default/w.workers",
      minCount: 7,
    });
  });

  it("places a Volcano Job in the lowest tier of HyperNodes that it may use", () => {
    const hyperNode = (name: string, tier: number, type: string, pattern: string) => ({
      apiVersion: "topology.volcano.sh/v1alpha1",
      kind: "HyperNode",
      metadata: { name },
      spec: { tier, members: [{ type, selector: { regexMatch: { pattern } } }] },
    });
    const topology = [
      hyperNode("leaf-y", 1, "Node", "^y"),
      hyperNode("leaf-z", 1, "Node", "^z"),
      hyperNode("spine", 2, "HyperNode", "^leaf"),
    ];
    const nodesOf = (replicas: number, networkTopology: object) => {
      const spec = { networkTopology, tasks: [{ name: "worker", replicas, template: template("4") }] };
      return scheduled(topology, [
        { apiVersion: "batch.volcano.sh/v1alpha1", kind: "Job", metadata: { name: "mpi" }, spec },
      ]).nodes;
    };
    expect(nodesOf(3, { highestTierAllowed: 2 })).toEqual(["z1", "z2", "z3"]);
    expect(nodesOf(5, { highestTierAllowed: 1 })).toEqual([]);
    expect(nodesOf(5, { highestTierAllowed: 2 })).toEqual(["y1", "y2", "z1", "z2", "z3"]);
    expect(nodesOf(6, { mode: "soft" })).toHaveLength(6);
  });
});

describe("Kueue in a snapshot", () => {
  const started = job("borrower", { queue: "red", pods: 2, spec: { suspend: false } });
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "Job", name: "borrower", uid: "1", controller: true },
  ];
  const running = [
    { ...started, metadata: { ...started.metadata, uid: "1" } },
    ...["y1", "y2"].map((nodeName) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `on-${nodeName}`, ownerReferences },
      ...template("4", { nodeName }),
    })),
  ];
  const cohort = (spec: object) => [flavor(), ...queue("red", 4, spec), ...queue("blue", 4, spec)];

  it("counts running Jobs against quota, and names who has borrowed it", () => {
    const { nodes, queued } = scheduled(
      [...cohort({ cohortName: "all" }), ...running],
      [job("owner", { queue: "blue" })],
    );
    expect(nodes).toEqual([]);
    // Verbatim from Kueue.
    expect(queued[0]?.message).toBe(
      "couldn't assign flavors to pod set main: insufficient unused quota for cpu in flavor any, 4 more needed",
    );
    expect(queued[0]?.causes).toContainEqual(expect.stringMatching(/\bred\b.*reclaimWithinCohort.*Never/));
    expect(queued[0]?.causes).toMatchSnapshot();
  });

  it("removes the pods of a preempted Job", () => {
    const { cluster, queued } = scheduled(
      [...cohort(RECLAIMING), ...running],
      [job("owner", { queue: "blue" })],
    );
    expect(Array.from(cluster.pods, ({ key }) => key)).toEqual(["default/owner-1"]);
    expect(queued[0]).toMatchObject({ name: "borrower", outcome: "waiting", preemptedBy: "default/owner" });
  });

  it("counts the quota that the Workload of another kind of job holds", () => {
    const workload = {
      apiVersion: KUEUE,
      kind: "Workload",
      metadata: { name: "ray" },
      spec: { queueName: "red", podSets: [{ name: "head", template: template("3") }] },
      status: {
        admission: { clusterQueue: "red", podSetAssignments: [{ name: "head", flavors: { cpu: "any" } }] },
      },
    };
    expect(
      scheduled([flavor(), ...queue("red", 4), workload], [job("next", { queue: "red" })]).queued[0]?.message,
    ).toMatch(/3 more needed$/);
  });

  it("names the Job that blocks a StrictFIFO queue", () => {
    const strict = queue("red", 4, { queueingStrategy: "StrictFIFO" });
    const { queued } = scheduled(
      [flavor(), ...strict],
      [job("big", { queue: "red", pods: 2 }), job("small", { queue: "red" })],
    );
    expect(queued[1]?.causes).toEqual(["ClusterQueue red is StrictFIFO, and default/big waits ahead of it"]);
  });

  it("warns if a Job names a queue but the snapshot has no ClusterQueue", () => {
    expect(scheduled([], [job("lost", { queue: "red" })]).warnings[0]).toContain("there is no ClusterQueue");
  });

  it("rejects queues that Kueue would reject", () => {
    const preemption = { borrowWithinCohort: { policy: "LowerPriority" } };
    expect(() => objectsOf(queue("red", 4, { preemption }))).toThrow("reclaimWithinCohort is Never");
    expect(() => objectsOf(queue("red", 4, { queueingStrategy: "FIFO" }))).toThrow(
      "BestEffortFIFO or StrictFIFO",
    );
  });
});
