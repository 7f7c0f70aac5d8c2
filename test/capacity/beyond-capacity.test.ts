/** A plan adds no nodes for a problem that nodes do not solve. */

import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { Workspace } from "../app/cli/harness.ts";
import { webhook } from "../check/snapshots.ts";
import { simulateOneSeed } from "./one-seed.ts";
import { container, listOf, node, ownerOf, planOf, pod, workload } from "./snapshots.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const SIMULATED = { simulate: true, challenge: false, survive: ["anyCentre"] } as const;
const nodes = [node("na", "a"), node("nb", "b")];
const app = (more: object = {}) => ({ containers: [container("app", 100)], ...more });

describe("a plan with an admission webhook", () => {
  const cluster = (guard: object, fields: object = {}) => [
    ...nodes,
    guard,
    workload("Deployment", "web", 2, app()),
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "guard" },
      spec: { selector: { app: "guard" }, ports: [{ port: 443 }] },
    },
    webhook({ clientConfig: { service: { namespace: "default", name: "guard" } }, ...fields }),
  ];

  it.each(["Deployment", "StatefulSet"])(
    "proposes no nodes if a %s cannot replace its only pod",
    async (kind) => {
      const { plan, hopeless } = await planOf(
        workspace,
        cluster(workload(kind, "guard", 1, app())),
        SIMULATED,
      );
      expect(plan.search.counts).toBeNull();
      expect(hopeless).toContain("the admission webhook guard.example.com");
      expect(hopeless).toContain(`the only pod of ${kind.toLowerCase()}/default/guard`);
    },
  );

  it("is confirmed if the webhook exempts its only pod", async () => {
    const objectSelector = { matchLabels: { app: "web" } };
    const items = cluster(workload("Deployment", "guard", 1, app()), { objectSelector });
    expect(await planOf(workspace, items, SIMULATED)).toMatchObject({ nodes: 2, settled: true });
  });
});

it("plans the same nodes for pods in CrashLoopBackOff as for healthy ones", async () => {
  const status = {
    phase: "Running",
    conditions: [{ type: "Ready", status: "False" }],
    containerStatuses: [
      { name: "app", ready: false, restartCount: 40, state: { waiting: { reason: "CrashLoopBackOff" } } },
    ],
  };
  const pods = [
    pod("web-1-a", "na", app(), ownerOf("ReplicaSet", "web-1")),
    pod("web-1-b", "nb", app(), ownerOf("ReplicaSet", "web-1")),
    pod("bare", "na", app()),
  ];
  const owners = [workload("Deployment", "web", 2, app()), workload("ReplicaSet", "web-1", 2, app(), "web")];
  for (const own of [pods, pods.map((one) => ({ ...one, status }))]) {
    const report = await planOf(workspace, [...nodes, ...owners, ...own], SIMULATED);
    expect(report).toMatchObject({ nodes: 2, simulated: true, settled: true });
  }
});

it("does not warn that the NodePools of a snapshot launch no nodes, but lists it as an assumption", async () => {
  const nodeClassRef = { group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "default" };
  const spec = { template: { spec: { nodeClassRef, requirements: [] } } };
  const items = [
    node("n", "a", {}, { "karpenter.sh/nodepool": "apps" }),
    { apiVersion: "karpenter.sh/v1", kind: "NodePool", metadata: { name: "apps" }, spec },
    workload("Deployment", "web", 1, app()),
  ];
  const file = join(workspace.folder, workspace.write("karpenter.json", listOf(items)));
  const warnings: string[] = [];
  const { report } = await findPlan(
    file,
    { simulate: false, out: `${file}-plan` },
    { workers: 0, onWarning: (line) => warnings.push(line) },
  );
  expect(warnings).toEqual([]);
  expect(report).toMatchObject({ assumptions: [expect.stringContaining("Karpenter launches more")] });
});
