/** Tests OOM kills and memory-pressure evictions in a complete cluster. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const deployment = (name: string, replicas: number, resources: string, more = ""): string =>
  `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { containers: [{ name: c, image: c, resources: ${resources} }]${more} } } } }`;

/**
 * Simulates two nodes with 4 GiB each for five minutes. `load` is YAML that specifies the pods' memory usage.
 */
function cluster(objects: readonly string[], load: string) {
  const compiled = compiledOf(`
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
  const { cluster } = clusterOf(compiled);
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

describe("excess memory usage", () => {
  it("above a container's limit causes OOM kills and restarts with increasing backoff", () => {
    const web = deployment("web", 1, "{ limits: { memory: 1Gi } }");
    const { store, counts } = cluster([web], "{ of: deployment/default/web, cpu: 1ms, memory: 1100Mi }");
    expect(store.pods).toHaveLength(1);
    // The first restart is immediate, and the next ones follow after 10, 20, 40 and 80 s plus the start-up
    // time.
    expect(store.pod(0).restarts).toBeGreaterThanOrEqual(4);
    expect(store.pod(0).restarts).toBeLessThanOrEqual(6);
    expect(counts.memoryEvictions).toBe(0);
  });

  it("on a node evicts the pod that exceeds its request the most", () => {
    // Both pods are pinned to the first node. Together they use 52 MiB more than its 4 GiB of allocatable
    // memory, which is little enough for the kubelet to evict a pod before the kernel kills one.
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
    // The metric may be one higher, because the kubelet may not have reported the last evicted pod as Failed
    // yet.
    expect((counts.memoryEvictions ?? 0) - ended.length).toBeLessThanOrEqual(1);
  });

  it("that exhausts a node before the kubelet polls causes OOM kills instead of evictions", () => {
    const objects = [deployment("web", 4, "{ requests: { memory: 1Gi } }")];
    const { store, counts } = cluster(objects, "{ of: deployment/default/web, cpu: 1ms, memory: 3Gi }");
    expect(counts.memoryKills).toBeGreaterThan(0);
    expect(store.pods.filter(({ phase }) => phase === "Failed")).toEqual([]);
    const serving = [0, 1].map((node) => [...store.node(node).pods].filter(({ ready }) => ready).length);
    expect(Math.max(...serving)).toBeLessThanOrEqual(1);
  });
});
