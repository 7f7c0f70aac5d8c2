/**
 * Tests the what-if analysis of a snapshot: losing a zone, draining a node under a PodDisruptionBudget,
 * adding a StatefulSet with volume claims, and counting how many more pods fit.
 */
import { describe, expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { type ScheduledChanges, scheduleAfterChanges } from "../../src/placement/schedule-after-changes.ts";
import { type ChangedSnapshot, type SnapshotChanges, whatIf } from "../../src/placement/what-if.ts";
import { headroomFor } from "../../src/snapshot/headroom.ts";
import { clusterOf, type Json, nodeJson, objectsOf, podJson } from "../snapshot/support.ts";

const ZONE = "topology.kubernetes.io/zone";

function scheduleWith(
  items: readonly Json[],
  changes: SnapshotChanges,
): ScheduledChanges & Pick<ChangedSnapshot, "stranded"> {
  const changed = whatIf(objectsOf(items), changes, new Problems());
  const cluster = clusterOf(changed.objects, { volumes: changed.volumes });
  return { ...scheduleAfterChanges(cluster, changed), stranded: changed.stranded };
}

/**
 * Returns one line per pod, with the pod's name and its node. For a pod without a node, the line has the
 * outcome instead, such as "pending".
 */
function outcomes({ placements }: ScheduledChanges): string[] {
  return placements.map(
    ({ pod, outcome }) => `${pod} ${outcome.kind === "placed" ? outcome.node : outcome.kind}`,
  );
}

const running = (pod: Json): Json => ({
  ...pod,
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
});

describe("a lost zone", () => {
  const spec = {
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: ZONE,
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: { matchLabels: { app: "web" } },
      },
    ],
  };
  const owner = { kind: "ReplicaSet", name: "web" };
  const items = [
    ...["a", "b", "c"].map((zone) => nodeJson(zone, { zone })),
    ...["a", "b", "c"].map((node) => podJson(`web-${node}`, { node, owner, labels: { app: "web" }, spec })),
    podJson("db-0", { node: "c", owner: { kind: "StatefulSet", name: "db" } }),
  ];

  it("still counts as a spread domain while its Node objects exist, so the pod stays Pending", () => {
    const result = scheduleWith(items, { withoutZones: ["c"] });
    expect(outcomes(result)).toEqual(["default/web-c pending"]);
    expect([...result.stranded]).toEqual([["default/db-0", "c"]]);
  });

  it("stops counting once its Node objects are deleted", () => {
    const result = scheduleWith(items, { withoutZones: ["c"], nodesDeleted: true });
    expect(outcomes(result).sort()).toEqual([
      expect.stringMatching(/^default\/db-0 [ab]$/),
      expect.stringMatching(/^default\/web-c [ab]$/),
    ]);
  });
});

describe("a drain", () => {
  const owner = { kind: "ReplicaSet", name: "web" };
  const budget = (minAvailable: number, allowed?: number): Json => ({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web" },
    spec: { minAvailable, selector: { matchLabels: { app: "web" } } },
    ...(allowed === undefined ? {} : { status: { disruptionsAllowed: allowed } }),
  });
  const web = (name: string, node: string) => running(podJson(name, { node, owner, labels: { app: "web" } }));

  it("never finishes if a budget allows no disruption", () => {
    const items = [nodeJson("d-1"), nodeJson("d-2"), web("web-0", "d-1"), budget(1, 0)];
    const { held, placements } = scheduleWith(items, { drain: ["d-1"] });
    expect(placements).toEqual([]);
    expect(held.get("default/web-0")).toEqual({
      node: "d-1",
      reason:
        "budget default/web (minAvailable 1) allows no disruption: currentHealthy is 1 and desiredHealthy is 1",
    });
  });

  it("evicts one pod at a time as the replacements become Ready", () => {
    const items = [nodeJson("d-1"), nodeJson("d-2"), web("web-0", "d-1"), web("web-1", "d-1"), budget(1)];
    const result = scheduleWith(items, { drain: ["d-1"] });
    expect(outcomes(result)).toEqual(["default/web-0 d-2", "default/web-1 d-2"]);
    expect(result.held.size).toBe(0);
  });

  it("counts the pods of a lost zone as unhealthy", () => {
    const nodes = [nodeJson("d-1", { zone: "a" }), nodeJson("d-2", { zone: "b" })];
    const items = [...nodes, web("web-0", "d-1"), web("web-1", "d-2"), budget(1, 1)];
    expect([...scheduleWith(items, { drain: ["d-1"] }).held.keys()]).toEqual([]);
    expect([...scheduleWith(items, { withoutZones: ["b"], drain: ["d-1"] }).held.keys()]).toEqual([
      "default/web-0",
    ]);
  });

  it("stops if a replacement is unschedulable", () => {
    const small = nodeJson("d-2", { pods: "1" });
    const items = [nodeJson("d-1"), small, ...["0", "1", "2"].map((n) => web(`web-${n}`, "d-1")), budget(2)];
    const result = scheduleWith(items, { drain: ["d-1"] });
    // The first replacement runs on d-2 and the second is Pending, so the third pod cannot be evicted.
    expect(outcomes(result)).toEqual(["default/web-0 d-2", "default/web-1 pending"]);
    expect([...result.held.keys()]).toEqual(["default/web-2"]);
  });
});

describe("a StatefulSet's claims", () => {
  const set: Json = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "db" },
    spec: {
      selector: { matchLabels: { app: "db" } },
      template: { metadata: { labels: { app: "db" } }, spec: { containers: [{ name: "c", image: "i" }] } },
      volumeClaimTemplates: [
        {
          metadata: { name: "data" },
          spec: {
            accessModes: ["ReadWriteOnce"],
            storageClassName: "fast",
            resources: { requests: { storage: "1Gi" } },
          },
        },
      ],
    },
  };
  const fast: Json = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "fast" },
    provisioner: "csi.example.com",
  };

  it("are provisioned at once with an Immediate class, and stay Pending without a class", () => {
    const nodes = [nodeJson("n-1")];
    expect(outcomes(scheduleWith(nodes, { add: objectsOf([set, fast]) }))).toEqual(["default/db-0 n-1"]);
    expect(outcomes(scheduleWith(nodes, { add: objectsOf([set]) }))).toEqual(["default/db-0 pending"]);
  });
});

describe("headroom", () => {
  it("counts the extra pods by node until one is unschedulable, without changing the cluster", () => {
    const taints = [{ key: "dedicated", effect: "NoSchedule" }];
    const items = [
      nodeJson("n-1", { cpu: "1" }),
      nodeJson("n-2", { cpu: "500m" }),
      nodeJson("n-3", { taints }),
      podJson("used", { node: "n-1", cpu: "300m" }),
    ];
    const cluster = clusterOf(objectsOf(items));
    const [pod] = objectsOf([podJson("small", { cpu: "150m" })]);
    if (pod?.kind !== "Pod") throw new Error("a pod");
    // Node n-1 has 700m of CPU free, which holds four pods of 150m, and n-2 has 500m, which holds three. The
    // tainted n-3 holds none.
    expect(headroomFor(cluster, pod)).toMatchObject({
      more: 7,
      nodes: new Map([
        ["n-1", 4],
        ["n-2", 3],
      ]),
    });
    expect(cluster.podCount).toBe(1);
  });
});
