/**
 * Tests the scheduling policies that change the queue order or make pods wait. They run in whole clusters
 * with all invariant checks enabled.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

interface PodParameters {
  readonly name: string;
  readonly cpu: number;
  readonly minutes: number;
  readonly group?: string;
}

const podText = ({ name, cpu, minutes, group }: PodParameters): string => `
apiVersion: v1
kind: Pod
metadata:
  name: ${name}
  labels: { ${group === undefined ? "" : `scheduling.x-k8s.io/pod-group: ${group}`} }
  annotations: { seatrial.dev/duration: ${minutes}m }
spec:
  restartPolicy: Never
  containers: [{ name: c, image: c, resources: { requests: { cpu: "${cpu}" } } }]
`;

const groupText = (name: string, minMember: number): string => `
apiVersion: scheduling.x-k8s.io/v1alpha1
kind: PodGroup
metadata: { name: ${name} }
spec: { minMember: ${minMember}, scheduleTimeoutSeconds: 30 }
`;

/** Builds a cluster of `nodes` nodes with `cpu` cores each, under one policy. */
function clusterWith(policy: string, nodes: number, cpu: number, manifests: readonly string[]) {
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: line }
spec:
  seed: line
  horizon: 30m
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: pool, count: ${nodes}, allocatable: { cpu: "${cpu}", memory: 64Gi } }] }] }] }
  workload: { manifests: [pods.yaml] }
  policies: [${policy}]
`,
    { "pods.yaml": manifests.join("---\n") },
  );
  return clusterOf(compiled).cluster;
}

describe("EasyBackfill", () => {
  // The node has ten cores, and `a-runs` uses six of them for four minutes. `b-waits` needs eight, so the
  // policy reserves them for it from minute 4.
  const pods: readonly PodParameters[] = [
    { name: "a-runs", cpu: 6, minutes: 4 },
    { name: "b-waits", cpu: 8, minutes: 1 },
    { name: "c-too-long", cpu: 4, minutes: 6 },
    { name: "d-beside", cpu: 2, minutes: 10 },
    { name: "e-short", cpu: 2, minutes: 3 },
  ];
  const startedAt = (policy: string): Record<string, number> => {
    const cluster = clusterWith(policy, 1, 10, pods.map(podText));
    cluster.sim.run(25 * MINUTE);
    return Object.fromEntries(
      cluster.store.pods.map(({ name, boundUs }) => [name, Math.floor(boundUs / MINUTE)]),
    );
  };

  it("backfills only pods that end in time or fit next to the reservation", () => {
    const started = startedAt("EasyBackfill");
    expect(started).toEqual({ "a-runs": 0, "b-waits": 4, "c-too-long": 5, "d-beside": 0, "e-short": 0 });
  });

  it("differs from the default policy, under which any pod that fits goes first and the second pod waits for three others", () => {
    // `a-runs` and `c-too-long` start first and end at minutes 4 and 6. `e-short` runs from minute 4 to 7.
    // Only then are eight cores free for `b-waits`.
    expect(startedAt("default")).toMatchObject({ "b-waits": 7, "c-too-long": 0, "e-short": 4 });
  });
});

describe("Coscheduling", () => {
  const gang = (group: string): string[] => [
    groupText(group, 3),
    ...[0, 1, 2].map((i) => podText({ name: `${group}-${i}`, cpu: 2, minutes: 3, group })),
  ];

  /**
   * Runs two pod groups of three pods on four nodes, and reports on the second group. `partial` is the
   * largest number of its pods that were bound while others were not. `spreadUs` is the time from its first
   * to its last binding, and `bUs` is the time of its first binding.
   */
  const run = (policy: string) => {
    const cluster = clusterWith(policy, 4, 2, [...gang("a"), ...gang("b")]);
    const of = (group: string) => cluster.store.pods.filter(({ name }) => name.startsWith(group));
    let partial = 0;
    for (let at = 10 * SECOND; at <= 12 * MINUTE; at += 10 * SECOND) {
      cluster.sim.run(at);
      const bound = of("b").filter(({ node }) => node >= 0).length;
      if (bound < 3) partial = Math.max(partial, bound);
    }
    const last = (group: string): number => Math.max(...of(group).map(({ boundUs }) => boundUs));
    const first = (group: string): number => Math.min(...of(group).map(({ boundUs }) => boundUs));
    return { partial, spreadUs: last("b") - first("b"), bUs: first("b") };
  };

  it("starts all pods of a group together when all of them fit", () => {
    const { partial, spreadUs, bUs } = run("Coscheduling");
    expect(partial).toBe(0);
    expect(spreadUs).toBeLessThan(SECOND);
    // The second group has to wait until the first has run for three minutes. Its next scheduling attempt
    // follows after a back-off of at most 10 s.
    expect(bUs).toBeGreaterThan(3 * MINUTE);
    expect(bUs).toBeLessThan(3 * MINUTE + 30 * SECOND);
  });

  it("differs from the default policy, under which one of three pods starts and waits for the others", () => {
    expect(run("default").partial).toBe(1);
  });

  it("starts no pod of a group that has fewer pods than minMember", () => {
    const pods = [
      groupText("a", 3),
      ...[0, 1].map((i) => podText({ name: `a-${i}`, cpu: 1, minutes: 3, group: "a" })),
    ];
    const cluster = clusterWith("Coscheduling", 4, 2, pods);
    cluster.sim.run(5 * MINUTE);
    for (const { node, message } of cluster.store.pods) {
      expect(node).toBe(-1);
      expect(message).toContain("current pods number: 2, minMember of group: 3");
    }
  });
});
