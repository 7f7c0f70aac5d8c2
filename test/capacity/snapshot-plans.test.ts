/** A plan of a running cluster counts the pods and the limits that only its snapshot shows. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { sentencesWith } from "../printed-text.ts";
import { container, node, ownerOf, planOf, pod, workload } from "./snapshots.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const app = (milliCpu: number, more: object = {}) => ({ containers: [container("app", milliCpu)], ...more });

describe("a plan of a snapshot", () => {
  it("counts a static pod that runs on few nodes", async () => {
    const mirror = { annotations: { "kubernetes.io/config.mirror": "1" } };
    const items = [node("m"), node("n"), pod("cache-n", "n", app(1500), undefined, mirror)];
    expect((await planOf(workspace, [...items, workload("Deployment", "web", 1, app(1000))])).nodes).toBe(2);
  });

  const NAMING_RULES = [
    ["nodeName", { nodeName: "n" }],
    ["node selector", { nodeSelector: { "kubernetes.io/hostname": "n" } }],
    [
      "node affinity",
      {
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n"] }] }],
            },
          },
        },
      },
    ],
  ] as const;

  it.each(NAMING_RULES)(
    "counts a Deployment whose %s names a node, in that node's zone, and says so beside the verdict",
    async (_, rule) => {
      const cache = workload("Deployment", "cache", 1, app(1500, rule));
      const items = [node("m"), node("n", "b"), cache, workload("Deployment", "web", 1, app(1000))];
      const { nodes, plan, text, decidingAssumptions } = await planOf(workspace, items);
      expect(nodes).toBe(2);
      expect(
        Object.entries(plan.search.counts ?? {}).find(([pool]) => pool.startsWith("b"))?.[1],
      ).toBeGreaterThan(0);
      expect(decidingAssumptions).toEqual([expect.stringContaining("default/cache")]);
      expect(sentencesWith(text.split("\n\n")[1] ?? "", "default/cache")).toMatchSnapshot();
    },
  );

  it.each(NAMING_RULES)("counts a DaemonSet whose %s names a node", async (_, rule) => {
    const cache = workload("DaemonSet", "cache", undefined, app(1500, rule));
    const items = [node("m"), node("n"), cache, workload("Deployment", "web", 1, app(1000))];
    expect((await planOf(workspace, items)).nodes).toBe(2);
  });

  it("has capacity for a pod without a controller that would be preempted after a loss", async () => {
    const high = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" } };
    const web = workload("Deployment", "web", 1, app(1500, { priorityClassName: "high" }));
    const items = [node("m"), node("n"), { ...high, value: 1000 }, web, pod("bare", "n", app(1500))];
    expect((await planOf(workspace, items, { survive: ["anyNode"] })).nodes).toBe(3);
  });

  it("counts the pods of a paused Deployment", async () => {
    const web = workload("Deployment", "web", 2, app(1500));
    const pods = ["m", "n"].map((name) =>
      pod(`web-1-${name}`, name, app(1500), ownerOf("ReplicaSet", "web-1")),
    );
    const paused = { ...web, spec: { ...web.spec, paused: true } };
    expect((await planOf(workspace, [node("m"), node("n"), paused, ...pods])).nodes).toBe(2);
  });

  it("ignores what an earlier plan left in its folder", async () => {
    const options = { out: join(workspace.folder, "same") };
    await planOf(workspace, [node("n"), workload("StatefulSet", "db", 3, app(1500))], options);
    expect(
      (await planOf(workspace, [node("n"), workload("Deployment", "web", 1, app(10))], options)).nodes,
    ).toBe(1);
  });

  it("keeps the limit on a node's volumes", async () => {
    const storage = { apiVersion: "storage.k8s.io/v1", metadata: { name: "n" } };
    const drivers = [{ name: "disk.example.com", nodeID: "n", allocatable: { count: 2 } }];
    const set = workload("StatefulSet", "db", 5, app(10));
    const claim = {
      storageClassName: "n",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    };
    const plan = await planOf(workspace, [
      node("n"),
      { ...storage, kind: "CSINode", spec: { drivers } },
      {
        ...storage,
        kind: "StorageClass",
        provisioner: "disk.example.com",
        volumeBindingMode: "WaitForFirstConsumer",
      },
      { ...set, spec: { ...set.spec, volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }] } },
    ]);
    expect(plan.nodes).toBe(3);
  });

  it("keeps a node selector and a host port that admission added", async () => {
    const proxy = container("proxy", 10, { ports: [{ containerPort: 80, hostPort: 80 }] });
    const spec = { containers: [container("app", 10), proxy], nodeSelector: { role: "web" } };
    const plan = await planOf(workspace, [
      node("other"),
      ...["m", "n"].map((name) => node(name, "a", {}, { role: "web" })),
      workload("Deployment", "web", 2, app(10)),
      ...["m", "n"].map((name) => pod(`web-1-${name}`, name, spec, ownerOf("ReplicaSet", "web-1"))),
    ]);
    expect(Object.values(plan.plan.search.counts ?? {})).toEqual([0, 2]);
  });
});
