import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { HOST, spread, ZONE } from "../assessment/challenge/support.ts";
import { awayFrom } from "../capacity/tenants.ts";
import { app, company } from "../outages/company.ts";
import { DB, service, withVolumes, workload } from "./applications/harness.ts";
import { problemsOf, runOf, WEB } from "./cluster-set/support.ts";
import { A, B, C, exact, lost, ruled, SPREAD, SYNC, stateAt } from "./exact-placement-support.ts";
import { expectSameRun, warmUpOf } from "./warm-up-support.ts";

const PAY = "statefulset/default/pay";

/** The running pods of `db`, of which the first is the primary. */
function snapshotOf({ spec: { template } }: typeof SPREAD, nodes: string[]): object[] {
  const ownerReferences = [
    { apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "1", controller: true },
  ];
  return nodes.map((nodeName, index) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `db-${index}`,
      ownerReferences,
      labels: { app: "db", role: index === 0 ? "master" : "replica" },
    },
    spec: { ...template.spec, nodeName },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  }));
}

describe("an exact placement", () => {
  it("overrides anti-affinity, with volumes too", () => {
    const state = stateAt(150, company(1, withVolumes(SPREAD), {}, { placement: [exact(DB, [C, A, C])] }));
    expect([state.nodes(DB), state.warnings]).toEqual([[C, A, C], []]);
  });

  it("warns if another filter rejects the node", () => {
    const state = stateAt(59, company(1, app("web", 2, { cpu: 5 }), {}, { placement: [exact(WEB, [A, A])] }));
    expect(new Set(state.nodes(WEB)).size).toBe(2);
    expect(state.warnings).toEqual([expect.stringMatching(/cannot start on a-w-0.*Insufficient cpu/)]);
  });

  it("keeps the capacity for pods that start later", () => {
    const objects = [...app("db", 3, { kind: "StatefulSet", cpu: 4 }), ...app("web", 12)];
    const state = stateAt(59, company(1, objects, {}, { placement: [exact(DB, [A, B, B])] }));
    expect([state.nodes(DB), state.nodes(WEB).length]).toEqual([[A, B, B], 12]);
  });

  it.each([
    ["of the listed pods", { pay: awayFrom("guest", HOST) }, [A, B], [C, C, C]],
    ["of the other pods", { guest: awayFrom("pay", HOST) }, [A, B, C], []],
    ["between zones", { pay: awayFrom("guest", ZONE) }, ["a-w-1", "b-w-1", "c-w-1"], []],
  ])("keeps other pods from breaking an anti-affinity %s", (_, rules, payNodes, guestNodes) => {
    const { pay = {}, guest = {} }: { pay?: object; guest?: object } = rules;
    const objects = [
      ...app("guest", 3, { pod: guest }),
      ...app("pay", payNodes.length, { kind: "StatefulSet", pod: pay }),
    ];
    const placement = [exact(PAY, payNodes)];
    const state = stateAt(59, company(payNodes.includes(A) ? 1 : 2, objects, {}, { placement }));
    expect([state.nodes(PAY), state.nodes("deployment/default/guest")]).toEqual([payNodes, guestNodes]);
  });

  it("counts the listed pods in the required spread of the others", () => {
    const pod = spread("web", ZONE, "DoNotSchedule", { labelSelector: { matchLabels: { app: "pay" } } });
    const objects = [...app("web", 4, { pod }), ...app("pay", 4, { kind: "StatefulSet" })];
    const state = stateAt(59, company(1, objects, {}, { placement: [exact(PAY, [A, A, B, B])] }));
    expect(state.nodes(WEB)).toEqual([C, C, C, C]);
  });

  it("does not apply to replacements", () => {
    const state = stateAt(599, company(1, app("web", 1), lost("a"), { placement: [exact(WEB, [A, A])] }));
    expect([state.nodes(WEB).length, state.warnings]).toEqual([1, []]);
  });

  it.each([1, 9])("holds when an HPA scales from %i replicas", (replicas) => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
    const spec = { scaleTargetRef, minReplicas: 3, maxReplicas: 3 };
    const hpa = {
      apiVersion: "autoscaling/v2",
      kind: "HorizontalPodAutoscaler",
      metadata: { name: "web" },
      spec,
    };
    const more = { placement: [exact(WEB, [B, B, B])], load: [{ of: WEB, cpu: "5ms" }] };
    expect(stateAt(59, company(1, [...app("web", replicas), hpa], {}, more)).nodes(WEB)).toEqual([B, B, B]);
  });

  it.each(["cluster-autoscaler", "karpenter"])("has and keeps the nodes that %s would launch", (by) => {
    const nodePools = [{ name: "w", count: 1, min: 1, max: 4, allocatable: { cpu: "8", memory: "32Gi" } }];
    const topology = { sites: [{ name: "city", centres: [{ name: "a", nodePools }] }] };
    const nodes = ["a-w-3", "a-w-2"];
    const spec = { topology, autoscaling: { nodes: { by } }, horizon: "30m" };
    expect(
      stateAt(1500, company(1, app("web", 2), spec, { placement: [exact(WEB, nodes)] })).nodes(WEB),
    ).toEqual(nodes);
  });

  it.each(["patroni", "cloudnativepg"])("moves the pods and the primary in a snapshot of %s", (profile) => {
    const objects = [SPREAD, ...snapshotOf(SPREAD, [A, B, C]), service("db", { app: "db", role: "master" })];
    const placement = [exact(DB, [B, B, A], { primaryOn: [A] })];
    const spec = { warmUp: "0s", ...ruled(profile, { primaryLabel: ["role=master"] }) };
    for (const seconds of [0, 60]) {
      const state = stateAt(seconds, company(1, objects, spec, { placement }));
      expect(state.nodes(DB)).toEqual([B, B, A]);
      expect(state).toMatchObject({ roles: [A], endpoints: [A], warnings: [] });
    }
  });

  it("names the synchronous standby in a snapshot", () => {
    const placement = [{ of: DB, primaryOn: [B], synchronousOn: [C] }];
    const spec = { warmUp: "0s", ...ruled("patroni", SYNC) };
    const objects = [SPREAD, ...snapshotOf(SPREAD, [A, B, C])];
    expect(stateAt(60, company(1, objects, spec, { placement })).roles).toEqual([B, C]);
  });

  it("replaces a pod of a snapshot that cannot run on its node", () => {
    const set = workload("db", ["a"]);
    const state = stateAt(
      59,
      company(1, [set, ...snapshotOf(set, [A])], {}, { placement: [exact(DB, [C])] }),
    );
    expect([state.nodes(DB), state.warnings.length]).toEqual([[A], 1]);
  });

  it("gives each cluster its own nodes and primary", () => {
    const nodes = ["a-app-1", "a-app-1", "b-app-0", "far-app-2", "far-app-0", "far-app-2"];
    const placement = [exact(DB, nodes, { primaryOn: ["b-app-0", "far-app-0"] })];
    const data = [{ of: DB, writes: "1/s", acrossClusters: { mode: "independent" } }];
    const objects = app("db", 3, { kind: "StatefulSet" });
    const run = runOf({ workload: { objects, placement }, data, ...ruled("patroni") }, { events: true });
    expect(run.pods?.map(({ node }) => node)).toEqual(nodes);
    expect(run.warnings).toEqual([]);
  });

  it("is carried over from a shared warm-up", () => {
    const placement = [exact(DB, [A, B, C], { primaryOn: [C], synchronousOn: [B] }), exact(WEB, [C, C])];
    const spec = { ...lost("c"), ...ruled("patroni", { ...SYNC, primaryIn: ["a"] }), warmUp: "3m" };
    const { model, policies } = company(1, [...withVolumes(SPREAD), ...app("web", 2)], spec, { placement });
    const policy = present(policies[0], "a scenario has a policy");
    expectSameRun(model, policy, warmUpOf(model, policy));
  });
});

it.each([
  [exact(DB, ["nowhere"]), "a node", "nowhere"],
  [{ of: DB, primaryOn: ["nowhere"] }, "a node", "nowhere"],
  [{ of: WEB, primaryOn: ["a-app-0"] }, "an application", WEB],
  [{ of: DB, primaryOn: ["far-app-0"] }, "in cluster dr (0)", "primaryOn"],
  [{ of: DB, synchronousOn: ["a-app-0"] }, "does not choose", "synchronousOn"],
  [{ of: DB }, "expected nodes", "{"],
  [exact("daemonset/default/logs", ["a-app-0"]), "not tied to nodes", "logs"],
])("the placement %j is refused", (entry, message, line) => {
  const objects = [...app("db", 3, { kind: "StatefulSet" }), ...app("web", 1)];
  const { problems, lines } = problemsOf({ workload: { objects, placement: [entry] }, ...ruled("patroni") });
  expect(lines[problems.findIndex((one) => one.includes(message))]).toContain(line);
});
