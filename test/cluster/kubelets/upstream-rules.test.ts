/** Tests broken versions, quotas, probes and limits in a whole cluster. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { applicationOf } from "../../../src/cluster/load/application.ts";
import { memoryLimitOf } from "../../../src/cluster/model/pod-resources.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const PROBED = "{ name: web, image: web, readinessProbe: { tcpSocket: { port: 80 } } }";

function start({ containers = PROBED, objects = "", workload = "", fields = "" }) {
  const manifests = `${objects}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template: { metadata: { labels: { app: web } }, spec: { containers: [${containers}] } }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }`;
  const scenario = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: rules }
spec:
  horizon: 40m
  topology: { sites: [{ name: r, centres: [{ name: z, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload: { manifests: [web.yaml], ${workload} }
  ${fields}`;
  const { cluster } = clusterOf(compiledOf(scenario, { "web.yaml": manifests }));
  const at = (untilUs: number) => {
    cluster.sim.run(untilUs);
    const pods = [...cluster.store.livePods];
    const serving = pods.filter((pod) => cluster.kubelets.isServing(pod));
    return { pods: pods.length, ready: pods.filter(({ ready }) => ready).length, serving: serving.length };
  };
  return { cluster, at };
}

const rollout = (change: string) => `rollouts: [{ at: 2m, deployment: default/web, change: ${change} }]`;
const quota = (hard: string) =>
  `{ apiVersion: v1, kind: ResourceQuota, metadata: { name: team }, spec: { hard: { ${hard} } } }`;

describe("a rollout of a broken version", () => {
  it.each(["{ ready: false }", "{ crashes: true }"])("stalls with %s until it is rolled back", (change) => {
    const { at } = start({
      workload: rollout(change),
      fields:
        "actors: [{ name: ops, when: { rolloutFailed: deployment/default/web }, do: [{ rolloutUndo: deployment/default/web }] }]",
    });
    expect(at(11 * MINUTE)).toEqual({ pods: 3, ready: 2, serving: 2 });
    expect(at(14 * MINUTE)).toEqual({ pods: 2, ready: 2, serving: 2 });
  });

  it("replaces every working pod if there is no readiness probe", () => {
    const { at } = start({ containers: "{ name: web, image: web }", workload: rollout("{ ready: false }") });
    expect(at(5 * MINUTE)).toEqual({ pods: 2, ready: 2, serving: 0 });
  });
});

describe("a ResourceQuota", () => {
  const fields = "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]";

  it("stops charging a pod that is stuck on a lost node", () => {
    const { at } = start({ objects: quota('pods: "2"'), fields });
    expect(at(8.5 * MINUTE)).toEqual({ pods: 2, ready: 1, serving: 1 });
    expect(at(30 * MINUTE)).toEqual({ pods: 3, ready: 2, serving: 2 });
  });

  it("keeps counting that pod's object, and reports the rejections", () => {
    const { at, cluster } = start({ objects: quota('count/pods: "2"'), fields });
    expect(at(40 * MINUTE).ready).toBe(1);
    expect(cluster.results(0).conditions).toContainEqual(
      expect.objectContaining({
        condition: "overQuota",
        detail: expect.stringContaining("quota: team"),
        untilUs: null,
      }),
    );
  });
});

describe("a probe's grace period", () => {
  it.each([
    ["", 2],
    [", terminationGracePeriodSeconds: 1", 0],
  ])("decides how long a killed container keeps running (%s)", (grace, running) => {
    const probe = `livenessProbe: { tcpSocket: { port: 80 }, failureThreshold: 1, initialDelaySeconds: 5, periodSeconds: 1${grace} }`;
    const { at, cluster } = start({
      containers: `{ name: web, image: web, ${probe} }`,
      fields: "kubelet: { readiness: 1h, termination: 1h, imagePull: 0s }",
    });
    at(25 * SECOND);
    expect([...cluster.store.livePods].filter(({ restarts }) => restarts === 0)).toHaveLength(running);
  });
});

describe("the application of a pod", () => {
  const { cluster, at } = start({
    containers: `{ name: proxy, image: proxy, ports: [{ name: admin, containerPort: 9901 }] },
      { name: web, image: web, ports: [{ name: http, containerPort: 80 }], resources: { limits: { memory: 1Mi } } }`,
  });
  at(MINUTE);
  const pod = cluster.store.pod(0);

  it("keeps its memory limit beside a container without one", () => {
    expect(memoryLimitOf(cluster.core.model, pod)).toBe(2 ** 20);
  });

  it("shares its queue only with probes of the Service's port", () => {
    const timers = {
      initialDelaySeconds: 0,
      periodSeconds: 1,
      timeoutSeconds: 1,
      successThreshold: 1,
      failureThreshold: 1,
    };
    const { sharesQueue } = applicationOf(cluster.core.model, pod);
    const probes = [{ port: 80 }, { port: "http" }, { port: "admin" }, { port: 8081 }, {}];
    expect(probes.map((probe) => sharesQueue({ ...timers, ...probe }))).toEqual([
      true,
      true,
      false,
      false,
      false,
    ]);
  });
});
