/** Tests terminated, reclaimed, deleted and upgraded cloud nodes. Every run checks the invariants. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const MANIFESTS = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 2
  serviceName: db
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec: { containers: [{ name: db, image: db, resources: { requests: { cpu: "3" } } }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: db }
spec: { minAvailable: 1, selector: { matchLabels: { app: db } } }`;

const CLUSTER_AUTOSCALER = "autoscaling: { nodes: { provisioning: 90s } }";
const KARPENTER = "autoscaling: { nodes: { by: karpenter, provisioning: 90s } }";
const failure = (kind: string, more = "") =>
  `failures: [{ kind: ${kind}, scope: { node: z-w-0 }, at: 2m, ${more} }]`;
const step = (text: string) => `actors: [{ name: ops, at: 2m, do: [${text}] }]`;

/** Two nodes each hold one of two pods. Returns a function that runs the cluster up to a time. */
function run(pool: string, ...fields: string[]) {
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: cloud }
spec:
  horizon: 60m
  topology: { sites: [{ name: r, centres: [{ name: z, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi }, ${pool} }] }] }] }
  controlPlane: { managed: true }
  workload: { manifests: [db.yaml] }
  ${fields.join("\n  ")}`,
    { "db.yaml": MANIFESTS },
  );
  const { cluster } = clusterOf(compiled);
  const { store, sim, kubelets } = cluster;
  let [servingMin, nowUs] = [2, MINUTE];
  const serving = () => [...store.livePods].filter((pod) => kubelets.isServing(pod)).length;
  return (untilUs: number) => {
    for (; nowUs <= untilUs; nowUs += SECOND) {
      sim.run(nowUs);
      servingMin = Math.min(servingMin, serving());
    }
    const nodes = store.nodes.filter(({ exists }) => exists);
    return {
      nodes: nodes.map(({ id }) => compiled.model.topology.nodes[id]?.name),
      usable: nodes.filter(({ ready, unschedulable }) => ready === "True" && !unschedulable).length,
      serving: serving(),
      servingMin,
    };
  };
}

describe("a terminated instance", () => {
  it("loses its Node once that is NotReady, and gets a new instance at the repair", () => {
    const at = run("", failure("terminateInstance", "for: 5m"));
    expect(at(2.5 * MINUTE)).toMatchObject({ nodes: ["z-w-0", "z-w-1"], serving: 1 });
    expect(at(3.2 * MINUTE).nodes).toEqual(["z-w-1"]);
    expect(at(6.9 * MINUTE).serving).toBe(1);
    expect(at(8 * MINUTE)).toMatchObject({ usable: 2, serving: 2 });
  });

  it.each([
    ["min: 2, max: 4", CLUSTER_AUTOSCALER, ["z-w-1", "z-w-2"]],
    ["min: 2, max: 2", CLUSTER_AUTOSCALER, ["z-w-0", "z-w-1"]],
    ["min: 0, max: 4", KARPENTER, ["z-w-1", "z-w-2"]],
  ])("is replaced in a pool with %s and %s", (pool, autoscaler, nodes) => {
    expect(run(pool, autoscaler, failure("terminateInstance"))(7 * MINUTE)).toMatchObject({
      nodes,
      serving: 2,
    });
  });
});

describe("a spot interruption", () => {
  it("drains the node during the notice, and then terminates it", () => {
    const at = run("min: 2, max: 4", CLUSTER_AUTOSCALER, failure("spotInterruption", "notice: 2m"));
    expect(at(2.5 * MINUTE)).toMatchObject({ usable: 1, serving: 1 });
    expect(at(3.95 * MINUTE)).toMatchObject({ nodes: ["z-w-0", "z-w-1", "z-w-2"], serving: 2 });
    expect(at(6 * MINUTE).nodes).not.toContain("z-w-0");
  });
});

describe("a dead node", () => {
  it("is removed by the Cluster Autoscaler despite its stuck pod, and its successor does not inherit the failure", () => {
    const at = run("min: 1, max: 2", CLUSTER_AUTOSCALER, failure("power"));
    expect(at(20 * MINUTE).serving).toBe(1);
    expect(at(40 * MINUTE)).toMatchObject({ nodes: ["z-w-0", "z-w-1"], usable: 2, serving: 2 });
  });

  it("frees its StatefulSet pod when an operator deletes the Node", () => {
    const runbook = "actors: [{ name: ops, when: { nodeNotReadyFor: 1m }, do: [{ deleteNode: observed }] }]";
    const at = run("min: 0, max: 4", KARPENTER, failure("power"), runbook);
    expect(at(8 * MINUTE)).toMatchObject({ nodes: ["z-w-1", "z-w-2"], serving: 2 });
  });
});

describe("a deleted Node with a running kubelet", () => {
  it("stays away until the machine reboots", () => {
    const reboot = "failures: [{ kind: power, scope: { node: z-w-0 }, at: 10m, for: 10s }]";
    const at = run("", step("{ deleteNode: { node: z-w-0 } }"), reboot);
    expect(at(9 * MINUTE)).toMatchObject({ nodes: ["z-w-1"], serving: 1 });
    expect(at(14 * MINUTE)).toMatchObject({ usable: 2, serving: 2 });
  });
});

describe("an upgrade", () => {
  it("waits for a node that boots slowly but still shows Ready", () => {
    const at = run("", "kubelet: { boot: 3m }", step("{ upgrade: { nodes: { zone: z }, duration: 10s } }"));
    expect(at(2.6 * MINUTE).serving).toBe(1);
    expect(at(4 * MINUTE).usable).toBe(1);
    expect(at(12 * MINUTE)).toMatchObject({ usable: 2, serving: 2, servingMin: 1 });
  });

  it.each([[""], ["min: 2, max: 2", CLUSTER_AUTOSCALER]])(
    "replaces the nodes with maxSurge (%s)",
    (pool, ...fields) => {
      const upgrade = "{ upgrade: { nodes: { zone: z }, duration: 2m, maxSurge: 1 } }";
      const at = run(pool, ...fields, step(`${upgrade}, { wait: 10m }, ${upgrade}`));
      expect(at(3.9 * MINUTE)).toMatchObject({ usable: 2, servingMin: 2 });
      expect(at(10 * MINUTE)).toMatchObject({ nodes: ["z-w-0-new", "z-w-1-new"], serving: 2, servingMin: 1 });
      expect(at(25 * MINUTE)).toMatchObject({ nodes: ["z-w-0", "z-w-1"], usable: 2, serving: 2 });
    },
  );
});

describe("a provider", () => {
  it("repairs a node that has lost power, but not a zone", () => {
    expect(run("", failure("power"), "provider: gke")(15 * MINUTE).serving).toBe(2);
    expect(run("", failure("power"))(15 * MINUTE).serving).toBe(1);
    const zone = "failures: [{ kind: power, scope: { centre: z }, at: 2m }]";
    expect(run("", zone, "provider: gke")(15 * MINUTE).serving).toBe(0);
  });

  it.each([
    ["eks", ["z-w-0-new", "z-w-1-new"]],
    ["aks", ["z-w-0", "z-w-1"]],
  ])("upgrades full nodes on %s without going below the budget", (provider, nodes) => {
    const at = run("", step("{ upgrade: { nodes: { centre: z } } }"), `provider: ${provider}`);
    expect(at(15 * MINUTE)).toEqual({ nodes, usable: 2, serving: 2, servingMin: 1 });
  });
});
