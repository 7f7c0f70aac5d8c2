import { describe, expect, it } from "vitest";
import { MINUTE, type Micros, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

/** Builds a cluster with one node of 4 CPUs and 4 GiB. `spec` and `workload` are further fields. */
function oneNode(objects: readonly string[], spec: string, workload = "") {
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: kubelet }
spec:
  horizon: 10m
  controlPlane: { managed: true }
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 1, numaNodes: 2, allocatable: { cpu: "4", memory: 4Gi } }] }] }] }
  ${spec}
  workload: { objects: [${objects.join(", ")}], ${workload} }
`);
  return clusterOf(compiled).cluster;
}

const pod = (name: string, spec: string): string =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { ${spec} } }`;

describe("a kubelet", () => {
  it("evicts the next pod without waiting for its 10 s poll if memory is still short", () => {
    const deployment = (name: string, replicas: number, memory: string): string =>
      `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { containers: [{ name: c, image: c, resources: { requests: { memory: ${memory} } } }] } } } }`;
    // The pods use 90 MiB more than is allocatable, so three of the small ones have to go.
    const { store, sim } = oneNode(
      [deployment("large", 1, "4026Mi"), deployment("small", 4, "1Mi")],
      "",
      "load: [{ of: deployment/default/large, cpu: 1ms, memory: 4026Mi }, { of: deployment/default/small, cpu: 1ms, memory: 40Mi }]",
    );
    const evictedUs = new Map<number, Micros>();
    store.listen((change) => {
      if (change.type === "podStatus" && change.pod.phase === "Failed" && !evictedUs.has(change.pod.id))
        evictedUs.set(change.pod.id, sim.now);
    });
    sim.run(MINUTE);
    const [first = Number.NaN, , third = Number.NaN] = evictedUs.values();
    expect(third - first).toBeLessThan(10 * SECOND);
  });

  it("rejects a pod that is bound during a graceful shutdown", () => {
    const { store, sim, core } = oneNode(
      [
        pod("old", "containers: [{ name: c, image: c }]"),
        pod("late", "schedulingGates: [{ name: wait }], containers: [{ name: c, image: c }]"),
      ],
      `kubelet: { termination: 20s, shutdownGracePeriod: 30s }
  failures: [{ kind: shutdown, scope: { node: dc-w-0 }, at: 1m }]`,
    );
    const late = store.pods.filter(({ name }) => name === "late");
    sim.run(MINUTE + 2 * SECOND);
    const client = core.api.client("test", () => 0, 0, 0);
    for (const { id } of late) client.submit({ type: "bindPod", pod: id, node: 0 });
    sim.run(MINUTE + 10 * SECOND);
    expect(late.map(({ phase }) => phase)).toEqual(["Failed"]);
  });

  const container = (name: string, cpu: number, more = ""): string =>
    `{ name: ${name}, image: c, resources: { limits: { cpu: "${cpu}", memory: 1Gi } }, ${more} }`;

  // Each NUMA node has two cores.
  it.each([
    ["an init container whose cores the next container reuses", container("i", 2), "Running"],
    ["an init container that fits on no NUMA node", container("i", 3), "Failed"],
    ["a sidecar that fits on no NUMA node", container("i", 3, "restartPolicy: Always"), "Failed"],
  ])("with the static CPU manager checks %s", (_, first, phase) => {
    const { store, sim } = oneNode(
      [pod("p", `initContainers: [${first}], containers: [${container("c", 1)}]`)],
      "kubelet: { cpuManagerPolicy: static, topologyManagerPolicy: single-numa-node }",
    );
    const pods = [...store.pods];
    sim.run(2 * MINUTE);
    expect(pods.map((one) => one.phase)).toEqual([phase]);
  });
});
