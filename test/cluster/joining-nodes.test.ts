/**
 * Tests nodes that join during a run, and the removal of scheduling gates, with invariants checked after
 * every event.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import type { Model, ScenarioModel } from "../../src/cluster/model/model.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

const JOINS_US = 2 * MINUTE;

/**
 * Builds three nodes of 2 CPUs, the last of which joins after two minutes. They run a DaemonSet, three pods
 * that each need their own node, and a gated pod.
 */
function study(failures = "[]"): ScenarioModel {
  const found = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: joining }
spec:
  seed: "joining"
  horizon: 10m
  topology:
    sites:
      - name: metro
        centres:
          - { name: alpha, nodePools: [{ name: web, count: 3, allocatable: { cpu: "2", memory: 8Gi, pods: 20 } }] }
  workload:
    manifests: [objects.yaml]
  failures: ${failures}
`,
    {
      "objects.yaml": `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec: { containers: [{ name: c, image: c, resources: { requests: { cpu: 100m } } }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 3
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: c, image: c, resources: { requests: { cpu: 1500m } } }] }
---
apiVersion: v1
kind: Pod
metadata: { name: held }
spec:
  schedulingGates: [{ name: example.com/quota }]
  containers: [{ name: c, image: c, resources: { requests: { cpu: 100m } } }]
`,
    },
  );
  const nodes = found.model.topology.nodes.map((node) =>
    node.id === 2 ? { ...node, joinsAtUs: JOINS_US } : node,
  );
  const model: Model = { ...found.model, topology: { ...found.model.topology, nodes } };
  return { ...found, model };
}

function podsOn(store: ReturnType<typeof clusterOf>["cluster"]["store"], workload: string): number[] {
  return [...store.livePods]
    .filter((pod) => pod.workload === workload)
    .map(({ node }) => node)
    .sort((a, b) => a - b);
}

describe("a node that joins", () => {
  it("has no taints or pods before it joins, and does not count in its zone", () => {
    const { cluster } = clusterOf(study());
    cluster.sim.run(JOINS_US - SECOND);
    expect(cluster.store.node(2)).toMatchObject({ exists: false, taints: [] });
    expect(podsOn(cluster.store, "daemonset/default/agent")).toEqual([0, 1]);
    expect(podsOn(cluster.store, "deployment/default/web")).toEqual([-1, 0, 1]);
    expect(cluster.controllerManager.nodeLifecycle.zoneStates).toEqual(["Normal"]);
  });

  it("loses its not-ready taint promptly, and gets its DaemonSet pod and the Pending pod", () => {
    const { cluster } = clusterOf(study());
    cluster.sim.run(JOINS_US + 2 * SECOND);
    expect(cluster.store.node(2)).toMatchObject({ exists: true, ready: "True", taints: [] });
    expect(podsOn(cluster.store, "daemonset/default/agent")).toEqual([0, 1, 2]);
    expect(podsOn(cluster.store, "deployment/default/web")).toEqual([0, 1, 2]);
    cluster.sim.run(10 * MINUTE);
    // The node renews its lease like any other.
    expect(cluster.store.node(2)).toMatchObject({ ready: "True", taints: [] });
  });

  it("registers on time, and not earlier, if it was power-cycled before joining", () => {
    const { cluster } = clusterOf(study());
    cluster.sim.run(MINUTE);
    cluster.kubelets.powerOff(2);
    cluster.kubelets.powerOn(2);
    cluster.sim.run(JOINS_US - SECOND);
    expect(cluster.store.node(2).exists).toBe(false);
    cluster.sim.run(JOINS_US + 3 * MINUTE);
    expect(cluster.store.node(2)).toMatchObject({ exists: true, ready: "True", taints: [] });
  });
});

describe("a gated pod", () => {
  it("is never attempted while gated, and is bound as soon as its gates are removed", () => {
    const { cluster } = clusterOf(study());
    const attempts: string[] = [];
    cluster.scheduler.onAttempt = ({ name }) => attempts.push(name);
    cluster.sim.run(8 * MINUTE);
    const held = [...cluster.store.livePods].find(({ name }) => name === "held");
    expect(held?.node).toBe(-1);
    expect(attempts).not.toContain("held");
    const client = cluster.api.client("test", () => 0, 0, 0);
    client.submit({ type: "removeGates", pod: held?.id ?? -1 });
    cluster.sim.run(8 * MINUTE + SECOND);
    expect(attempts.filter((name) => name === "held")).toHaveLength(1);
    expect(held?.node).toBeGreaterThanOrEqual(0);
  });
});
