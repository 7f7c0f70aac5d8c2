/** Tests memory that grows with a container's age, in workloads that have no Service and no request cost. */

import { describe, expect, it } from "vitest";
import { expectRefusal } from "../refusal.ts";
import { compiledOf } from "../scenarios.ts";
import { cronJob, scenarioOf, started, workload } from "./growth-scenarios.ts";

const MIB = 2 ** 20;
const WORKER = "deployment/default/worker";
const LEAK = { of: WORKER, memory: "400Mi", memoryGrowth: "30Mi/min" };

describe("a memory leak", () => {
  it("reaches the limit again after each restart", () => {
    const objects = [workload("Deployment", "worker", { limits: { memory: "1000Mi" } })];
    const { reports, finish } = started(scenarioOf({ workload: { objects, load: [LEAK] } }));
    expect(finish()("memoryKills")).toBe(2);
    expect(reports.map(({ seconds }) => Math.floor(seconds / 60))).toEqual([20, 40]);
    expect(reports[1]).toMatchObject({
      cause: "oomKill",
      shortage: {
        limit: { field: "resources.limits.memory", bytes: 1000 * MIB },
        holder: { of: WORKER, requestBytes: 1000 * MIB, growsWith: "age" },
      },
    });
  });

  it("gets a pod of lower priority evicted, and is named as the reason", () => {
    const objects = [
      { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 10 },
      workload("Deployment", "worker", { requests: { memory: "400Mi" } }, { priorityClassName: "high" }),
      workload("DaemonSet", "agent"),
    ];
    const load = [
      { ...LEAK, memoryGrowth: "120Mi/min" },
      { of: "daemonset/default/agent", memory: "96Mi" },
    ];
    const { reports, finish } = started(scenarioOf({ workload: { objects, load } }));
    finish();
    expect(Math.floor((reports[0]?.seconds ?? 0) / 60)).toBe(30);
    expect(reports[0]).toMatchObject({
      of: "daemonset/default/agent",
      cause: "memoryEviction",
      shortage: { resource: "memory", holder: { of: WORKER, growsWith: "age" } },
    });
  });

  it("kills the Jobs of a CronJob", () => {
    const objects = [cronJob("report", { limits: { memory: "500Mi" } })];
    const load = [{ ...LEAK, of: "cronjob/default/report" }];
    const { reports, finish } = started(scenarioOf({ horizon: "39m", workload: { objects, load } }));
    expect(finish()("memoryKills")).toBeGreaterThanOrEqual(3);
    expect(new Set(reports.map(({ shortage }) => shortage?.holder?.of))).toEqual(
      new Set(["cronjob/default/report"]),
    );
  });

  it("is seen by an HPA on memory and by the VPA, which recommends no CPU", () => {
    const target = { type: "Utilization", averageUtilization: 100 };
    const spec = {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "worker" },
      maxReplicas: 2,
      metrics: [{ type: "Resource", resource: { name: "memory", target } }],
    };
    const objects = [
      workload("Deployment", "worker", { requests: { memory: "1000Mi" } }),
      { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "worker" }, spec },
    ];
    const scenario = scenarioOf({ autoscaling: { vertical: true }, workload: { objects, load: [LEAK] } }, 2);
    const { cluster, finish } = started(scenario);
    const metric = finish();
    // The usage passes the target and its tolerance of 10 % after 700 / 30 minutes.
    expect(cluster.store.pods.map(({ createdUs }) => Math.floor(createdUs / 60e6))).toEqual([0, 23]);
    expect(metric("memoryRecommended", WORKER)).toBeGreaterThan(2000 * MIB);
    expect(metric("cpuRecommended", WORKER)).toBeUndefined();
  });

  it.each([
    [{}, "load[0]"],
    [{ memory: "1Gi", queue: 5 }, "load[0].queue"],
    [{ memoryGrowth: "100Mi" }, "load[0].memoryGrowth"],
  ])("is refused as %j", (fields, path) => {
    const objects = [workload("Deployment", "worker")];
    expectRefusal(
      () => compiledOf(scenarioOf({ workload: { objects, load: [{ of: WORKER, ...fields }] } })),
      path,
    );
  });
});
