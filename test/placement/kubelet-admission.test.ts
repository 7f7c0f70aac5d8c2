import { describe, expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { scheduleAfterChanges } from "../../src/placement/schedule-after-changes.ts";
import { type SnapshotChanges, whatIf } from "../../src/placement/what-if.ts";
import { Explainer } from "../../src/snapshot/explain.ts";
import { headroomFor } from "../../src/snapshot/headroom.ts";
import {
  clusterOf,
  type Json,
  type NodeJson,
  nodeJson,
  objectsOf,
  type PodJson,
  podJson,
} from "../snapshot/support.ts";

function schedule(items: readonly Json[], changes: SnapshotChanges) {
  const changed = whatIf(objectsOf([...items, nodeJson("spare", { zone: "b" })]), changes, new Problems());
  const cluster = clusterOf(changed.objects, { volumes: changed.volumes });
  return { cluster, outcome: scheduleAfterChanges(cluster, changed).placements[0]?.outcome };
}

const PORT = { containers: [{ name: "c", image: "c", ports: [{ containerPort: 80, hostPort: 80 }] }] };
const CRITICAL = { priorityClassName: "system-node-critical" };
const tainted = (key: string, effect = "NoSchedule"): NodeJson => ({ taints: [{ key, effect }] });
const claiming = (claimName: string): PodJson => ({
  spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName } }] },
});
const EXISTING = [
  podJson("large", { node: "n", cpu: "3" }),
  podJson("port", { node: "n", spec: PORT }),
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "late" },
    provisioner: "x",
    volumeBindingMode: "WaitForFirstConsumer",
  },
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "late" },
    spec: {
      storageClassName: "late",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    },
  },
];

const add = (pod: PodJson, node: NodeJson = {}) =>
  schedule([nodeJson("n", node), ...EXISTING], {
    add: objectsOf([{ ...podJson("new", { node: "n", ...pod }), status: {} }]),
  });

describe("a new pod with spec.nodeName", () => {
  it.each<[string, PodJson, NodeJson]>([
    ["free ports", { spec: PORT }, {}],
    ["free ports", { spec: { ...PORT, ...CRITICAL } }, {}],
    ["rejects the pod: Insufficient cpu", { cpu: "2" }, {}],
    ["Too many pods", {}, { pods: "2" }],
    ["Insufficient a.io/b", { requests: { "a.io/b": "1" } }, { more: { "a.io/b": "0" } }],
    ["node affinity/selector", { spec: { nodeSelector: { a: "b" } } }, {}],
    ["untolerated taint", {}, tainted("a", "NoExecute")],
    ["DiskPressure", { cpu: "1" }, tainted("node.kubernetes.io/disk-pressure")],
    ["MemoryPressure", {}, tainted("node.kubernetes.io/memory-pressure")],
    ["not Ready", {}, tainted("node.kubernetes.io/unreachable")],
    ["is for windows", { spec: { os: { name: "windows" } } }, {}],
    ["gone does not exist", { node: "gone" }, {}],
    ["WaitForFirstConsumer", claiming("late"), {}],
    ["not found", claiming("none"), {}],
  ])("does not run: %s", (reason, pod, node) => {
    const { cluster, outcome } = add(pod, node);
    const message = expect.stringContaining(reason);
    expect(outcome).toMatchObject({ kind: "pending", message });
    expect(new Explainer(cluster).explainPending()).toMatchObject([
      { verdict: { kind: "namedNode" }, message, limitingFactor: { moreNodesHelp: false } },
    ]);
  });

  it.each<[string, PodJson, NodeJson]>([
    ["a NoSchedule taint", {}, tainted("a")],
    ["a cordon", {}, { unschedulable: true }],
    ["an unknown scheduler", { spec: { schedulerName: "other" } }, {}],
    ["memory pressure, if it has requests", { cpu: "1" }, tainted("node.kubernetes.io/memory-pressure")],
    ["an extended resource that the node lacks", { requests: { "nvidia.com/gpu": "1" } }, {}],
    ["a full node, if it is critical", { cpu: "2", spec: CRITICAL }, {}],
  ])("runs in spite of %s", (_, pod, node) => {
    expect(add(pod, node).outcome).toMatchObject({ kind: "placed", node: "n" });
  });

  it("has headroom only on its node", () => {
    const { cluster } = add({ cpu: "250m" });
    expect(headroomFor(cluster, cluster.pod("default/new").object).more).toBe(3);
  });
});

describe("an existing pod whose template has spec.nodeName", () => {
  const labels = { app: "a" };
  const template = { metadata: { labels }, spec: { ...PORT, nodeName: "n" } };
  const items = [
    nodeJson("n", { zone: "a", cpu: "1" }),
    {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      metadata: { name: "a" },
      spec: { selector: { matchLabels: labels }, template },
    },
    podJson("a-1", { node: "n", cpu: "2", labels, owner: { kind: "ReplicaSet", name: "a" } }),
  ];

  it("stays although it does not fit", () => {
    expect(schedule(items, {}).cluster.pod("default/a-1").node).toBe("n");
  });

  it.each([true, false])("is not replaced on another node (nodes deleted: %s)", (nodesDeleted) => {
    expect(schedule(items, { withoutZones: ["a"], nodesDeleted }).outcome?.kind).toBe("pending");
  });
});
