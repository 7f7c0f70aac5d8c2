/** Tests the dry run of the node autoscalers in `schedule` and `explain`. */
import { afterAll, describe, expect, it } from "vitest";
import type { DryRun } from "../../../src/snapshot/queries/autoscaler/types.ts";
import { type Json, nodeJson, podJson } from "../../snapshot/support.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const owner = { kind: "ReplicaSet", name: "web" };

function run(command: string, items: readonly Json[], ...flags: string[]) {
  const path = workspace.write("cluster.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  return workspace.inProcess(command, "--snapshot", path, ...flags);
}

async function dryRun(items: readonly Json[], ...flags: string[]): Promise<DryRun> {
  const { stdout, stderr } = await run("schedule", items, "-o", "json", "--strict", ...flags);
  expect(stderr).toBe("");
  return JSON.parse(stdout).autoscaler;
}

describe("Karpenter's dry run", () => {
  const pool = {
    apiVersion: "karpenter.sh/v1",
    kind: "NodePool",
    metadata: { name: "main" },
    spec: {
      template: {
        spec: {
          nodeClassRef: { group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "default" },
          requirements: [
            { key: "karpenter.k8s.aws/instance-family", operator: "In", values: ["m6i"] },
            { key: "karpenter.sh/capacity-type", operator: "In", values: ["on-demand"] },
          ],
        },
      },
    },
  };
  const labels = {
    "karpenter.sh/nodepool": "main",
    "karpenter.sh/capacity-type": "on-demand",
    "node.kubernetes.io/instance-type": "m6i.xlarge",
  };
  const node = nodeJson("n1", { zone: "a", labels });
  const prices = workspace.write(
    "prices.csv",
    "type,price\nm6i.large,0.1\nm6i.xlarge,0.2\nm6i.2xlarge,0.4\n",
  );

  it("launches the cheapest type for one pod, and says why another gets none", async () => {
    const pods = [podJson("big", { cpu: "6" }), podJson("odd", { spec: { nodeSelector: { disk: "ssd" } } })];
    const result = await dryRun([pool, node, ...pods], "--prices", prices);
    expect(result).toMatchObject({
      launches: [
        { group: "main", pods: ["default/big"], machine: { instanceType: "m6i.2xlarge", price: 0.4 } },
      ],
      refused: [{ pod: "default/odd", text: expect.stringContaining("disk=ssd") }],
      removals: [{ nodes: ["n1"], saving: 0.2 }],
    });
    const { stdout } = await run("explain", [pool, node, ...pods], "--pod", "big");
    expect([result.refused[0]?.text, stdout.split("\n")[0]]).toMatchSnapshot();
    expect(stdout).not.toContain("default/odd");
  });

  it("replaces a node by a cheaper one unless a PodDisruptionBudget prevents it", async () => {
    const items = [pool, node, podJson("web", { cpu: "1", node: "n1", owner, labels: { app: "web" } })];
    expect((await dryRun(items, "--prices", prices)).removals).toMatchObject([
      { nodes: ["n1"], replacement: { machine: { instanceType: "m6i.large" } }, saving: 0.1 },
    ]);
    const spec = { minAvailable: 1, selector: { matchLabels: { app: "web" } } };
    const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" }, spec };
    const { stdout } = await run("explain", [...items, budget], "--node", "n1");
    expect(stdout).toContain("n1: PodDisruptionBudget default/web");
  });

  const storageClass = (name: string, volumeBindingMode: string) => ({
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name },
    provisioner: "disk.example.com",
    volumeBindingMode,
  });
  const claim = (name: string, storageClassName: string) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name },
    spec: { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    status: { phase: "Pending" },
  });
  const mounting = (claimName: string, more: object) =>
    podJson(claimName, {
      spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] },
      ...more,
    });

  it("launches no node for a pod whose claim cannot be used on any node", async () => {
    const pods = ["unbound", "missing"].map((name) => mounting(name, { cpu: "6" }));
    const { launches, refused } = await dryRun([
      pool,
      node,
      storageClass("now", "Immediate"),
      claim("unbound", "now"),
      ...pods,
    ]);
    expect(launches).toEqual([]);
    expect(refused.map(({ pod }) => pod).sort()).toEqual(["default/missing", "default/unbound"]);
    expect(refused.map(({ text }) => text).sort()).toMatchSnapshot();
  });

  it("launches a node if the others are at their limit of attached volumes", async () => {
    const drivers = [{ name: "disk.example.com", nodeID: "n1", allocatable: { count: 1 } }];
    const limit = {
      apiVersion: "storage.k8s.io/v1",
      kind: "CSINode",
      metadata: { name: "n1" },
      spec: { drivers },
    };
    const storage = [
      storageClass("late", "WaitForFirstConsumer"),
      claim("first", "late"),
      claim("second", "late"),
      limit,
    ];
    const { launches } = await dryRun([
      pool,
      node,
      ...storage,
      mounting("first", { node: "n1" }),
      mounting("second", {}),
    ]);
    expect(launches).toMatchObject([{ pods: ["default/second"] }]);
  });

  it("launches no node for a Windows pod unless a NodePool asks for Windows", async () => {
    const windows = podJson("iis", { spec: { nodeSelector: { "kubernetes.io/os": "windows" } } });
    expect((await dryRun([pool, node, windows])).launches).toEqual([]);
  });

  it("says that it ignores drift, if a node has drifted", async () => {
    const old = nodeJson("old", { zone: "a", labels: { ...labels, "karpenter.sh/capacity-type": "spot" } });
    const { assumptions } = await dryRun([pool, node, old]);
    const aboutDrift = assumptions.filter((assumption) => assumption.includes("drift"));
    expect(aboutDrift).toEqual([expect.stringMatching(/\bold\b/)]);
    expect(aboutDrift).toMatchSnapshot();
  });
});

describe("the Cluster Autoscaler's dry run", () => {
  const nodes = ["n1", "n2", "n3"].map((name) => nodeJson(name, { labels: { agentpool: "web" } }));

  it("grows a group up to its maximum", async () => {
    const pods = [1, 2, 3, 4, 5, 6].map((nth) => podJson(`web-${nth}`, { cpu: "3", owner }));
    // Verbatim from the Cluster Autoscaler.
    expect(await dryRun([...nodes, ...pods], "--node-group", "web=1:5")).toMatchObject({
      launches: [{ group: "web", count: 2, pods: ["default/web-4", "default/web-5"] }],
      refused: [
        {
          pod: "default/web-6",
          text: expect.stringContaining("max node group size reached"),
          hasGroupAtMaximum: true,
        },
      ],
      removals: [],
    });
  });

  it.each([
    ["agentpool", 3, "a", 3],
    ["agentpool", 1, "b", 2],
    ["cloud.google.com/gke-nodepool", 3, "a", 1],
  ])(
    "with the label %s and %i nodes in a, reaches zone %s with %i new nodes",
    async (key, inA, zone, count) => {
      const busy = [...Array(inA).fill("a"), "b"].flatMap((nodeZone, nth) => [
        nodeJson(`n${nth}`, { zone: nodeZone, labels: { [key]: "web" } }),
        podJson(`busy-${nth}`, { cpu: "3", node: `n${nth}` }),
      ]);
      const pod = podJson("db", {
        cpu: "3",
        spec: { nodeSelector: { "topology.kubernetes.io/zone": zone } },
      });
      expect((await dryRun([...busy, pod], "--node-group", "web=1:9")).launches).toEqual([
        { group: "web", count, pods: ["default/db"] },
      ]);
    },
  );

  it("adds no node for a zone that only the group's description has", async () => {
    const group = { name: "web", minSize: 1, maxSize: 5, availabilityZones: ["a", "b"] };
    const { refused } = await dryRun(
      [
        {
          apiVersion: "eksctl.io/v1alpha5",
          kind: "ClusterConfig",
          metadata: { name: "c" },
          managedNodeGroups: [group],
        },
        nodeJson("n1", { zone: "a", labels: { "eks.amazonaws.com/nodegroup": "web" } }),
        podJson("db", { spec: { nodeSelector: { "topology.kubernetes.io/zone": "b" } } }),
      ],
      "--autoscaler",
      "cluster-autoscaler",
    );
    expect(refused).toMatchObject([{ pod: "default/db", groupToSplit: "web" }]);
  });

  it("removes an unneeded node, and says why the others stay", async () => {
    const pods = [
      podJson("bare", { cpu: "1", node: "n1" }),
      podJson("busy", { cpu: "3", node: "n2", owner }),
    ];
    expect(await dryRun([...nodes, ...pods], "--autoscaler", "cluster-autoscaler")).toMatchObject({
      removals: [{ nodes: ["n3"] }],
      stays: [
        { node: "n1", reason: "NotReplicated" },
        { node: "n2", reason: "NotUnderutilized" },
      ],
    });
  });

  it("does not run unless node groups are known", async () => {
    expect(await dryRun(nodes)).toBeUndefined();
  });

  it.each([
    ["--node-group", "web=5:1"],
    ["--node-group", "wep=1:5"],
    ["--autoscaler", "karpenter"],
  ])("rejects %s %s", async (flag, value) => {
    const { code, stderr } = await run("schedule", nodes, flag, value);
    expect([code, stderr]).toEqual([2, expect.stringContaining(flag)]);
    expect(stderr).toMatchSnapshot();
  });
});
