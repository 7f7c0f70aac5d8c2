/** Tests the time to full capacity, the missing pods and utilisation when the size of a workload or a cluster changes. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { resultViolations } from "../../../src/cluster/invariants/result-invariants.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { Draft, HORIZON_SECONDS, WEB } from "../fuzz/combinations/draft.ts";
import { compiledOf } from "../scenarios.ts";

/** Runs a cluster of one centre with four nodes, and with one pod of web on each, after `edit` has changed it. */
function runOf(edit: (draft: Draft) => void): Replication {
  const draft = new Draft(1);
  const pool = { name: "pool", count: 4, allocatable: { cpu: "4", memory: "16Gi" } };
  Object.assign(present(draft.pools[0], "a draft has a pool"), pool);
  draft.set("topology", {
    sites: [{ name: "metro", centres: [{ name: "east", nodePools: [draft.pools[0]] }] }],
  });
  draft.set("controlPlane.etcd", { members: { east: 3 } });
  draft.web.spec.replicas = 4;
  draft.web.container.resources = { requests: { cpu: "1" } };
  edit(draft);
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "test" },
    spec: draft.spec,
  };
  const { model, policies } = compiledOf(JSON.stringify(scenario));
  return simulate(model, present(policies[0], "a scenario has a policy"), 0, { checkInvariants: true });
}

const NODE_LOSS = { kind: "power", scope: { node: "east-pool-0" }, at: "2m" };

function rowOf(run: Replication, workload = WEB) {
  return present(
    run.failures.find((row) => row.workload === workload),
    "the workload has a row",
  );
}

function fullSeconds(run: Replication, workload = WEB): number {
  return (rowOf(run, workload).capacity?.fullUs ?? Number.NaN) / SECOND;
}

describe("the time to full capacity", () => {
  it.each([30, 120, 200])("includes a boot of %i s", (boot) => {
    const run = runOf((d) => {
      d.set("kubelet", { boot: `${boot}s` });
      d.add("failures", { ...NODE_LOSS, for: "5s" });
    });
    expect(fullSeconds(run)).toBeGreaterThan(boot + 5);
    expect(fullSeconds(run)).toBeLessThan(boot + 45);
  });

  it("ends when the workload is scaled down to the pods that it has", () => {
    const run = runOf((d) => {
      d.add("failures", NODE_LOSS);
      d.add("workload.rollouts", { at: "4m", deployment: "shop/web", change: { replicas: 3 } });
    });
    expect(rowOf(run).capacity).toMatchObject({ lostPods: 1, missingPods: 0 });
    expect(fullSeconds(run)).toBeCloseTo(120, 0);
  });

  it("counts only the pods that are still wanted as missing", () => {
    const run = runOf((d) => {
      d.web.container.resources = { requests: { cpu: "3" } };
      d.add("failures", { ...NODE_LOSS, scope: { all: [0, 1, 2].map((n) => ({ node: `east-pool-${n}` })) } });
      d.add("workload.rollouts", { at: "4m", deployment: "shop/web", change: { replicas: 3 } });
    });
    expect(rowOf(run).capacity).toMatchObject({ lostPods: 3, missingPods: 2, fullUs: null });
  });

  it("ends when a rollout has replaced the lost pod", () => {
    const run = runOf((d) => {
      d.add("failures", NODE_LOSS);
      d.add("workload.rollouts", { at: "4m", deployment: "shop/web", change: "template" });
    });
    expect(fullSeconds(run)).toBeGreaterThan(120);
    expect(fullSeconds(run)).toBeLessThan(180);
  });
});

describe("a crash of containers", () => {
  const rtoSeconds = (fields: object): number =>
    (rowOf(runOf((d) => d.add("failures", { kind: "crash", at: "2m", ...fields }))).rtoUs ?? Number.NaN) /
    SECOND;

  it("is over within seconds without a time to repair", () => {
    expect(rtoSeconds({ scope: { containersOf: WEB } })).toBeLessThan(30);
  });

  it.each(["containersOf", "sandboxesOf"])("repeats until the repair with the scope %s", (scope) => {
    const seconds = rtoSeconds({ scope: { [scope]: WEB }, for: "100s" });
    expect(seconds).toBeGreaterThan(100);
    // The back-off doubles, so the next start is at most as far away again.
    expect(seconds).toBeLessThan(230);
  });
});

describe("utilisation", () => {
  it.each([4, 6])("leaves out the DaemonSet pods of removed nodes in a pool of at most %i", (max) => {
    const { metrics } = runOf((d) => {
      Object.assign(d.pools[0] ?? {}, { min: 1, max });
      d.set("autoscaling.nodes", { scaleDown: { unneededTime: "1m", utilizationThreshold: 0.9 } });
      d.web.spec.replicas = 2;
      d.addWorkload("DaemonSet", "agent").container.resources = { requests: { cpu: "1800m" } };
    });
    const cpu = (name: string) =>
      metrics.find(({ metric, of }) => metric === name && of === "resource/cpu")?.value;
    expect(cpu("utilisationAtEnd")).toBeCloseTo(3.8 / 4);
    expect(cpu("utilisationMax")).toBeCloseTo(3.8 / 4);
  });
});

describe("the quota of an isolation rule", () => {
  it("is named as the reason why a workload has no pods", () => {
    const { conditions } = runOf((d) => {
      d.add("isolation", { name: "tenant", of: "namespace/shop", atMost: { memory: "50%" } });
    });
    expect(conditions?.find(({ condition }) => condition === "overQuota")).toMatchObject({
      of: WEB,
      untilUs: null,
      detail: "failed quota: isolation-tenant: must specify requests.memory for: main",
    });
  });
});

describe("the isolation audit", () => {
  it("treats a failure of the node of a workload like a failure of that node", () => {
    const tables = (scope: object) =>
      runOf((d) => {
        d.add("isolation", { name: "spread", of: WEB, over: "node", survivors: 3 });
        d.add("failures", { name: "loss", ...NODE_LOSS, scope, for: "3m" });
      });
    const byWorkload = tables({ nodeOf: WEB });
    const byName = tables({ node: rowOf(byWorkload).scope.replace("node/", "") });
    expect(byWorkload.isolation).toEqual(byName.isolation);
  });
});

describe("the invariants of --check", () => {
  it.each([[["etcd-east-0"]], [["etcd-east-0", "etcd-east-1", "etcd-east-2"]]])(
    "hold across a restore of %j",
    (restore) => {
      const run = runOf((d) =>
        d.add("actors", {
          name: "admin",
          at: "2m",
          do: [{ backup: "etcd-east-0" }, { wait: "1m" }, { restore }],
        }),
      );
      expect(run.conditions?.map(({ cause }) => cause)).toContain("restored");
    },
  );
});

describe("the invariants of the results", () => {
  const run = runOf((d) => d.add("failures", NODE_LOSS));
  const [row, pod] = [rowOf(run), present(run.pods[0], "the run has a pod")];
  const of = "service/shop/other";
  const totals = { of, sent: 10, answered: 7, failed: 3, waiting: 0 };
  const cause = {
    of,
    kind: "overloaded",
    object: WEB,
    effect: "direct",
    fromUs: 0,
    untilUs: 1,
    ongoing: false,
    failedRequests: 3,
  } as const;

  it.each<[Partial<Replication>, string]>([
    [{ metrics: [{ metric: "availability", of, value: 1.18, unit: "share" }] }, "availability of"],
    [{ metrics: [{ metric: "requestsLost", of, value: Number.NaN, unit: "requests" }] }, "is NaN"],
    [{ series: { intervalUs: 1, columns: ["availability/shop/web"], rows: [[1.1]] } }, "time series"],
    [{ failures: [{ ...row, lostRequests: -9 }] }, "lost -9 requests"],
    [{ failures: [{ ...row, users: [] }] }, "does not add up"],
    [
      { failures: [{ ...row, capacity: { lostPods: 1, missingPods: 2, fullUs: null, spans: [] } }] },
      "2 are missing",
    ],
    [{ pods: [{ ...pod, endedUs: 0 }] }, "out of order"],
    [{ requests: [{ ...totals, waiting: 1 }], causes: [cause] }, "was sent 10 requests"],
    [{ requests: [totals], causes: [] }, "causes add up to 0"],
    [{ requests: [totals], causes: [{ ...cause, failure: row.failure }] }, "begins before failure"],
  ])("reject an impossible table (%#)", (tables, message) => {
    expect(resultViolations({ ...run, ...tables }, HORIZON_SECONDS * SECOND)).toEqual([
      expect.stringContaining(message),
    ]);
  });
});
