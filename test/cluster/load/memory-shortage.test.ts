/** Pods that use too much memory in a whole cluster: killed in place, or evicted and made anew elsewhere. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.js";
import { clusterOf, studyOf } from "../scenarios.js";

const deployment = (name: string, replicas: number, resources: string, more = ""): string =>
  `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { containers: [{ name: c, image: c, resources: ${resources} }]${more} } } } }`;

/** Two nodes with 4 GiB each; `load` says what the pods use. */
function cluster(objects: readonly string[], load: string) {
  const study = studyOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: memory }
spec:
  horizon: 10m
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 4Gi } }] }] }] }
  workload:
    objects:
${objects.map((object) => `      - ${object}`).join("\n")}
    load: [${load}]
`);
  const { cluster } = clusterOf(study);
  cluster.sim.run(5 * MINUTE);
  const { store } = cluster;
  const counts = Object.fromEntries(
    cluster
      .results(0)
      .metrics.filter(({ metric }) => metric.startsWith("memory"))
      .map(({ metric, value }) => [metric, value]),
  );
  return { store, counts };
}

describe("memory", () => {
  it("of a container above its limit gets that killed and started again, with longer and longer waits", () => {
    const web = deployment("web", 1, "{ limits: { memory: 1Gi } }");
    const { store, counts } = cluster([web], "{ of: deployment/default/web, cpu: 1ms, memory: 1100Mi }");
    expect(store.pods).toHaveLength(1);
    // At once, then after 10, 20, 40 and 80 s, and the time that each start takes.
    expect(store.pod(0).restarts).toBeGreaterThanOrEqual(4);
    expect(store.pod(0).restarts).toBeLessThanOrEqual(6);
    expect(counts.memoryEvictions).toBe(0);
  });

  it("that runs out on a node costs the pod furthest above its request, which is made anew elsewhere", () => {
    // All on the first node at first: 2 GiB and 2.05 GiB are more than it may use by less than 100 MiB.
    const here = ", nodeSelector: { kubernetes.io/hostname: dc-w-0 }";
    const objects = [
      deployment("modest", 1, "{ requests: { memory: 2Gi } }", here),
      deployment("greedy", 1, "{ requests: { memory: 1Gi } }", here),
    ];
    const load =
      "{ of: deployment/default/modest, cpu: 1ms, memory: 2Gi }, { of: deployment/default/greedy, cpu: 1ms, memory: 2100Mi }";
    const { store, counts } = cluster(objects, load);
    const ended = store.pods.filter(({ phase }) => phase === "Failed").map(({ workload }) => workload);
    expect(ended.length).toBeGreaterThan(0);
    expect(new Set(ended)).toEqual(new Set(["deployment/default/greedy"]));
    expect(counts.memoryKills).toBe(0);
    // The API may not have heard of the last one.
    expect((counts.memoryEvictions ?? 0) - ended.length).toBeLessThanOrEqual(1);
  });

  it("that is gone before the kubelet looks has the kernel kill in place", () => {
    const objects = [deployment("web", 4, "{ requests: { memory: 1Gi } }")];
    const { store, counts } = cluster(objects, "{ of: deployment/default/web, cpu: 1ms, memory: 3Gi }");
    expect(counts.memoryKills).toBeGreaterThan(0);
    expect(store.pods.filter(({ phase }) => phase === "Failed")).toEqual([]);
    const serving = [0, 1].map((node) => [...store.node(node).pods].filter(({ ready }) => ready).length);
    expect(Math.max(...serving)).toBeLessThanOrEqual(1);
  });
});
