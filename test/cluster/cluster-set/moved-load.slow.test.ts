/** Tests that the users who move to a cluster load its pods, and that its own autoscalers react. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { scalingSentence } from "../../../src/report/summary/outage-course.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { CITY, MAIN, runOf, STANDBY, serviceOf, unpairedRunOf, WEB } from "./support.ts";

/** A pod answers 100 requests a second, and the users send 300. */
const CONTAINER = { name: "web", image: "web", resources: { requests: { cpu: "1" }, limits: { cpu: "1" } } };
const OBJECTS = [workloadOf("web", 6, { containers: [CONTAINER] }), serviceOf("web")];
const WORKLOAD = {
  objects: OBJECTS,
  traffic: [{ service: "web", from: { city: "300/s" } }],
  load: [{ of: WEB, cpu: "10ms", queue: 100 }],
};
const FAILOVER = {
  clusters: [MAIN, { ...STANDBY, replicas: 1 }],
  network: { entryFailover: "60s" },
  failures: [{ name: "lost", kind: "power", scope: { cluster: "main" }, at: "2m" }],
};

function withAutoscaler(metric: object): object {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const spec = { scaleTargetRef, minReplicas: 1, maxReplicas: 10, metrics: [metric] };
  const autoscaler = {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name: "web" },
    spec,
  };
  return { ...WORKLOAD, objects: [...OBJECTS, autoscaler] };
}

function podsAtEnd({ pods }: Replication, cluster: string): number {
  return pods.filter((pod) => pod.cluster === cluster && pod.readyUs !== null && pod.endedUs === null).length;
}

describe("the users of a lost cluster", () => {
  it("overwhelm a small standby, which fails the requests beyond its capacity", () => {
    const run = runOf({ ...FAILOVER, workload: WORKLOAD, horizon: "5m" }, { checkInvariants: true });
    const overloads = run.causes?.filter(({ kind }) => kind === "overloaded");
    expect(overloads).toMatchObject([{ cluster: "dr", failure: "lost", ongoing: true }]);
    // For 2 minutes, 200 requests a second are too many. About 100 of them are still in the queue.
    expect(Math.abs((overloads?.[0]?.failedRequests ?? 0) - (200 * 120 - 100))).toBeLessThan(200);
    const { clause, remedy } = present(rankCauses([run])[0], "requests have failed");
    expect(overloads?.[0]?.facts?.cpuShortage).toMatchObject({ workCores: expect.closeTo(3, 1), cores: 1 });
    expect(remedy).toMatch(/cluster dr.*scaleUp.*spec\.clusters/);
    expect([clause, remedy]).toMatchSnapshot();
  });

  it("get all the nodes for a scale-up from a node group without a maximum", () => {
    const groups = [{ name: "burst", template: { allocatable: { cpu: "1", memory: "4Gi" } } }];
    const run = unpairedRunOf({
      ...FAILOVER,
      clusters: [MAIN, { ...STANDBY, replicas: 1, autoscaling: { nodes: { groups } } }],
      workload: {
        ...WORKLOAD,
        objects: [workloadOf("web", 30, { containers: [CONTAINER] }), serviceOf("web")],
      },
      actors: [{ name: "disaster", at: "2m", do: [{ scaleUp: "dr" }] }],
    });
    expect(podsAtEnd(run, "dr")).toBe(30);
  });

  it("can use the nodes that the standby's own manifests select", () => {
    const inZone = (zone: string) => [
      workloadOf("web", 4, { nodeSelector: { "topology.kubernetes.io/zone": zone } }),
      serviceOf("web"),
    ];
    const { facts } = runOf({
      ...FAILOVER,
      clusters: [MAIN, { ...STANDBY, workload: { objects: inZone("far") } }],
      workload: { objects: inZone("a"), traffic: WORKLOAD.traffic },
    });
    expect(facts?.remainingCapacity?.[0]?.fits.at(-1)).toMatchObject({ withoutNodes: [], clusters: ["dr"] });
  });

  it("make the standby's own autoscalers add pods and a node", () => {
    const target = { type: "Utilization", averageUtilization: 55 };
    const remote = {
      name: "remote",
      centres: [{ name: "far", nodePools: [nodePool("app", 1, { max: 3 })] }],
    };
    const run = runOf({
      ...FAILOVER,
      topology: { sites: [CITY, remote] },
      clusters: [MAIN, { ...STANDBY, replicas: 1, autoscaling: { nodes: { provisioning: "1m" } } }],
      workload: withAutoscaler({ type: "Resource", resource: { name: "cpu", target } }),
    });
    // 3 CPUs at 55 % need 6 pods, and a node holds 4.
    expect(podsAtEnd(run, "dr")).toBe(6);
    expect(new Set(run.pods.flatMap(({ cluster, node }) => (cluster === "dr" ? node : []))).size).toBe(2);
    const [overload] = run.causes?.filter(({ kind }) => kind === "overloaded") ?? [];
    expect(overload?.note).toContain("from 1 to 2");
    expect(overload?.untilUs).toBeLessThan(6 * MINUTE);
    const row = present(run.failures[0], "the failure has a row");
    expect(scalingSentence(run, row)).toMatch(/web .*up by [2-5] replicas/);
  });
});

describe("an External metric", () => {
  it("measures the requests of its own cluster", () => {
    const external = { metric: { name: "rate" }, target: { type: "AverageValue", averageValue: "55" } };
    const run = runOf({
      clusters: [MAIN, STANDBY].map((cluster) => ({ ...cluster, replicas: 1 })),
      network: { entryPoints: [{ name: "gslb", kind: "dns", weights: { main: 2, dr: 1 } }] },
      autoscaling: { metrics: [{ name: "rate", type: "requests", service: "web" }] },
      workload: withAutoscaler({ type: "External", external }),
      horizon: "4m",
    });
    expect([podsAtEnd(run, "main"), podsAtEnd(run, "dr")]).toEqual([
      Math.ceil(200 / 55),
      Math.ceil(100 / 55),
    ]);
  });
});
