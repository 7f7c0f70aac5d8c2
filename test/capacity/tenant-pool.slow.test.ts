/** A plan's second answer can add a pool for a tenant, or a packing policy. */

import { execFileSync } from "node:child_process";
import { join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import type { MultiPoolReport } from "../../src/capacity/multi-pool-report.ts";
import { Workspace } from "../app/cli/harness.ts";
import { askScheduler, hasScheduler } from "../real-scheduler.ts";
import { nodePool, serviceOf, sizedWorkload, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";
import { daemonSetOf } from "./tenant-companies.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

let count = 0;

function inputOf(objects: readonly object[], spec: object, pool: object = {}) {
  const file = writeScenario(workspace, { a: [nodePool("app", 4, { price: 1, ...pool })] }, objects, spec);
  const name = relative(workspace.folder, file);
  // A patch cannot edit JSON.
  workspace.write(name, stringify(parse(workspace.read(name))));
  const out = `plan-${++count}`;
  return {
    out,
    scenario: () => parse(workspace.read(name)).spec,
    apply: () =>
      execFileSync("git", ["apply", "--unidiff-zero", `${out}/fixes.patch`], { cwd: workspace.folder }),
    plan: async (...flags: string[]) =>
      (await workspace.withJson(["plan", file, "--out", out, ...flags])).json as MultiPoolReport,
  };
}

const inNamespace = (namespace: string, name: string, replicas: number, cpu: number): object => ({
  ...sizedWorkload(name, replicas, cpu),
  metadata: { name, namespace },
});

// Each tenant fits on one node. On shared nodes, the five pods of one can close five nodes to the other.
const TENANTS = [inNamespace("pay", "checkout", 5, 0.25), inNamespace("guest", "gateway", 5, 0.5)];
const isolation = [{ name: "cards", of: "namespace/pay", apartFrom: "namespace/guest" }];

describe("a pool for a tenant", () => {
  it("is confirmed, keeps the rule and the DaemonSets, and its patch gives the same plan", async () => {
    const { out, scenario, apply, plan } = inputOf([...TENANTS, daemonSetOf("logs")], { isolation });
    const { withChanges } = await plan();
    expect(withChanges).toMatchObject({
      planned: { nodes: 6 },
      alternative: { counts: { "a/app": 1, "a/app-pay": 1 } },
      simulated: true,
      changes: [{ of: "namespace/pay", cause: "tenants" }],
      byHand: [],
      divided: { patchCounts: "enough" },
    });
    expect(workspace.read(`${out}/fixes.patch`)).toContain("1 x app and 1 x app-pay");
    expect((await workspace.inFolder("run", `${out}/fixed.yaml`, "--seed", "new")).code).toBe(0);

    apply();
    const patched = scenario();
    const taint = { key: "dedicated", value: "pay", effect: "NoSchedule" };
    const [checkout, gateway, logs] = patched.workload.objects.map(
      (object: { spec: { template: { spec: object } } }) => object.spec.template.spec,
    );
    expect(patched.isolation).toEqual(isolation);
    expect(patched.topology.sites[0].centres[0].nodePools).toMatchObject([
      { name: "app", count: 3 },
      { name: "app-pay", count: 1, labels: { dedicated: "pay" }, taints: [taint] },
    ]);
    expect(checkout).toMatchObject({ tolerations: [taint], nodeSelector: { dedicated: "pay" } });
    expect([gateway.tolerations, logs.tolerations.length, logs.nodeSelector]).toEqual([
      undefined,
      1,
      undefined,
    ]);
    const again = await plan("--no-simulate");
    expect([again.plan.search.counts, again.withChanges]).toEqual([
      withChanges?.alternative.counts,
      undefined,
    ]);
  });

  it("is sized if the scenario lists the pools to plan", async () => {
    const spec = { isolation, plan: { pools: { "a/app": { max: 10 } } } };
    const { withChanges } = await inputOf(TENANTS, spec).plan("--no-simulate");
    expect(withChanges?.alternative.counts).toEqual({ "a/app": 1, "a/app-pay": 1 });
  });

  it("has a node for each pod that a rule keeps apart, and one for their rollout", async () => {
    const apart = { name: "apart", of: "deployment/pay/ledger", apart: "node" };
    const objects = [...TENANTS, inNamespace("pay", "ledger", 3, 0.1)];
    const { withChanges } = await inputOf(objects, { isolation: [...isolation, apart] }, { count: 3 }).plan();
    expect(withChanges).toMatchObject({ alternative: { nodes: 5 }, simulated: true });
  });

  it("takes its nodes from those that a plan by month owns", async () => {
    const procurement = { lifetime: "5y", purchasePrice: 1000 };
    const { plan } = inputOf(TENANTS, { isolation }, { count: 3, procurement });
    const flags = ["--no-simulate", "--months", "1", "--growth-of", "pay=0%"];
    const { withChanges } = await plan(...flags);
    expect(withChanges).toMatchObject({
      planned: { bought: 3 },
      alternative: { nodes: 3, bought: 0 },
      divided: { patchCounts: "planned" },
    });
  });

  it("starts empty if only one node is owned, so that its patch orders the same node", async () => {
    const procurement = { lifetime: "5y", purchasePrice: 1000 };
    const { plan, apply } = inputOf(TENANTS, { isolation }, { count: 1, procurement });
    const flags = ["--no-simulate", "--months", "1", "--growth-of", "pay=0%"];
    expect((await plan(...flags)).withChanges).toMatchObject({
      planned: { bought: 5 },
      alternative: { nodes: 2, bought: 1 },
      divided: { patchCounts: "tooLow" },
    });
    apply();
    expect((await plan(...flags)).byMonth?.orders).toMatchObject([{ pool: "a/app-pay", nodes: 1 }]);
  });
});

describe("a packing policy", () => {
  // No priority is offered for a Job. Packed, the 12 small pods leave it the fourth node.
  const containers = [{ name: "export", image: "export", resources: { requests: { cpu: "3" } } }];
  const template = { spec: { containers, restartPolicy: "Never" } };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "export" }, spec: { template } };
  const OBJECTS = [...Array.from({ length: 12 }, (_, index) => workloadOf(`web-${index}`, 1)), job];

  it("gives the same plan with its patch, which kube-scheduler accepts", async () => {
    const { out, scenario, apply, plan } = inputOf(OBJECTS, {});
    const { withChanges } = await plan("--unsafe-fixes");
    expect(withChanges).toMatchObject({
      planned: { nodes: 7 },
      alternative: { nodes: 4 },
      changes: [{ cause: "scoring" }],
      simulated: true,
    });
    expect(workspace.read(`${out}/fixed.yaml`)).toContain("MostAllocated");
    apply();
    expect((await plan("--no-simulate")).plan.search.counts).toEqual(withChanges?.alternative.counts);
    const file = workspace.write(
      "scheduler.yaml",
      stringify(scenario().controlPlane.scheduler.configuration),
    );
    if (hasScheduler) expect(askScheduler(join(workspace.folder, file))).toMatchObject({ isAccepted: true });
  });

  it("is rejected if it puts the pods of a Service into one zone", async () => {
    const labels = { app: "api" };
    const pod = (name: string) => ({
      metadata: { labels: { ...labels, name } },
      spec: { containers: [{ name, image: name, resources: { requests: { cpu: "1" } } }] },
    });
    const api = ["api-a", "api-b"].map((name) => ({
      ...workloadOf(name, 1),
      spec: { selector: { matchLabels: { name } }, template: pod(name) },
    }));
    const objects = [...api, serviceOf("api"), ...OBJECTS.slice(-5)];
    const pools = [nodePool("app", 2, { price: 1 })];
    const file = writeScenario(workspace, { a: pools, b: pools }, [], {
      workload: { objects, traffic: [{ service: "default/api", from: { metro: "10/s" } }] },
      objectives: [{ metric: "rto", of: "deployment/default/api-a", atMost: "2m" }],
      plan: { survive: ["anyCentre"] },
    });
    const causesWith = async (...flags: string[]) => {
      const { json } = await workspace.withJson(["plan", file, "--out", "harm", "--unsafe-fixes", ...flags]);
      return (json as MultiPoolReport).withChanges?.changes.map(({ cause }) => cause);
    };
    expect([await causesWith("--no-simulate"), await causesWith("--no-challenge")]).toEqual([
      ["scoring"],
      undefined,
    ]);
  });

  it("is left out for a managed control plane", async () => {
    const flags = ["--no-simulate"];
    const own = await inputOf(OBJECTS, { controlPlane: undefined }).plan(...flags);
    expect(own.withChanges?.changes).toMatchObject([{ cause: "scoring", questions: [] }]);
    const { withChanges, excess } = await inputOf(OBJECTS, {}).plan(...flags);
    expect([withChanges, excess?.leftOut]).toMatchObject([undefined, [{ of: "scheduler/kube-scheduler" }]]);
  });
});
