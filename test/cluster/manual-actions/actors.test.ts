/**
 * Tests that simulated manual actions, such as draining a node or force-deleting a pod, have the same effect
 * as they do with kubectl.
 */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

interface Setup {
  readonly actors?: readonly string[];
  readonly failures?: readonly string[];
  readonly minAvailable?: number;
  readonly replicas?: number;
}

/** Builds four nodes with a Deployment `web`, a StatefulSet `db` of four replicas, and a DaemonSet. */
function cluster({ actors = [], failures = [], minAvailable = 0, replicas = 4 }: Setup) {
  const template = (app: string) =>
    `template: { metadata: { labels: { app: ${app} } }, spec: { containers: [{ name: c, image: i }] } }`;
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: people }
spec:
  replications: 1
  horizon: 30m
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 4, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  kubelet: { termination: 2s, boot: 60s, shutdownGracePeriod: 30s }
  workload: { manifests: [objects.yaml] }
  failures: [${failures.join(", ")}]
  actors: [${actors.join(", ")}]
`,
    {
      "objects.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { replicas: ${replicas}, selector: { matchLabels: { app: web } }, ${template("web")} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec: { replicas: 4, serviceName: db, selector: { matchLabels: { app: db } }, ${template("db")} }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent }
spec: { selector: { matchLabels: { app: agent } }, ${template("agent")} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: ${minAvailable}, selector: { matchLabels: { app: web } } }
`,
    },
  );
  const { cluster } = clusterOf(compiled);
  const run = (minutes: number): void => void cluster.sim.run(minutes * MINUTE);
  const podsOn = (node: number): string[] =>
    [...cluster.store.node(node).pods].map(({ workload }) => workload).sort();
  const pods = (workload: string): PodRecord[] =>
    [...cluster.store.livePods].filter((pod) => pod.workload.startsWith(workload));
  return { ...cluster, store: cluster.store, run, podsOn, pods };
}

describe("a drain", () => {
  it("evicts all pods except the DaemonSet's, and keeps the node unschedulable until it is uncordoned", () => {
    const { store, run, podsOn } = cluster({
      actors: [
        "{ name: a, at: 5m, do: [{ drain: { node: dc-w-1 } }, { wait: 5m }, { uncordon: { node: dc-w-1 } }] }",
      ],
    });
    run(4.9);
    expect(podsOn(1).length).toBeGreaterThan(1);
    run(9);
    expect(podsOn(1)).toEqual(["daemonset/default/agent"]);
    expect(store.node(1).taints.map(({ key }) => key)).toEqual(["node.kubernetes.io/unschedulable"]);
    run(12);
    expect(store.node(1)).toMatchObject({ unschedulable: false, taints: [] });
  });

  it("never finishes and evicts no protected pod if a budget allows no disruption", () => {
    const { run, podsOn, pods } = cluster({
      failures: ["{ kind: drain, scope: { centre: dc }, at: 5m }"],
      minAvailable: 4,
    });
    run(29);
    expect(pods("deployment").every(({ deletingUs, ready }) => deletingUs < 0 && ready)).toBe(true);
    expect([0, 1, 2, 3].flatMap(podsOn).filter((workload) => workload.startsWith("deployment"))).toHaveLength(
      4,
    );
  });

  it("evicts one pod at a time if the budget allows one disruption, each after the previous one is replaced", () => {
    const { store, run, podsOn } = cluster({
      actors: [
        "{ name: a, at: 5m, do: [{ cordon: { node: dc-w-0 } }, { drain: { node: dc-w-1 } }, { drain: { node: dc-w-2 } }] }",
      ],
      minAvailable: 3,
    });
    let servingMin = 4;
    store.listen((change) => {
      if (change.type !== "podDeleting") return;
      const serving = [...store.livePods].filter(
        ({ workload, ready, deletingUs }) => workload === "deployment/default/web" && ready && deletingUs < 0,
      );
      servingMin = Math.min(servingMin, serving.length);
    });
    run(15);
    expect([1, 2].flatMap(podsOn)).toEqual(["daemonset/default/agent", "daemonset/default/agent"]);
    expect(servingMin).toBe(3);
  });
});

describe("a StatefulSet's pod on a dead node", () => {
  const dead = "{ kind: power, scope: { node: dc-w-0 }, at: 5m }";
  const onDead = (pods: readonly PodRecord[]): boolean => pods.some(({ node }) => node === 0);

  it("stays there until an operator marks the node out of service", () => {
    const alone = cluster({ failures: [dead] });
    alone.run(4.9);
    expect(onDead(alone.pods("statefulset"))).toBe(true);
    alone.run(29);
    expect(onDead(alone.pods("statefulset"))).toBe(true);
    const helped = cluster({
      failures: [dead],
      actors: [
        "{ name: on-call, when: { podTerminatingFor: 3m }, after: 30s, do: [{ outOfService: observed }] }",
      ],
    });
    helped.run(29);
    expect(helped.pods("statefulset").every(({ node, ready }) => node !== 0 && ready)).toBe(true);
  });

  it("is recreated elsewhere when it is force-deleted", () => {
    const { run, pods } = cluster({
      failures: [dead],
      actors: ["{ name: a, at: 12m, do: [{ deletePods: { of: statefulset/default/db, force: true } }] }"],
    });
    run(11.9);
    expect(onDead(pods("statefulset"))).toBe(true);
    run(14);
    expect(onDead(pods("statefulset"))).toBe(false);
  });
});

describe("a graceful node shutdown", () => {
  it("fails the node's pods first, so that they are replaced immediately, including a StatefulSet's", () => {
    const { run, pods, store } = cluster({
      failures: ["{ kind: shutdown, scope: { node: dc-w-0 }, at: 5m, for: 5m }"],
    });
    run(4.9);
    const before = pods("statefulset").find(({ node }) => node === 0);
    expect(before).toBeDefined();
    run(5.5);
    expect(before?.phase).toBe("Failed");
    expect(pods("statefulset").every(({ node, ready }) => node !== 0 && ready)).toBe(true);
    run(14);
    expect(store.node(0).ready).toBe("True");
  });
});

describe("kubelets that lose only their API connection", () => {
  it("keep serving while their nodes become Unknown and all pods are marked not ready", () => {
    const { run, store, kubelets, pods } = cluster({
      failures: ["{ kind: apiUnreachable, scope: { centre: dc }, at: 5m, for: 5m }"],
    });
    run(9.9);
    expect(store.nodes.map(({ ready }) => ready)).toEqual(["Unknown", "Unknown", "Unknown", "Unknown"]);
    expect(pods("deployment").map((pod) => [pod.ready, kubelets.isServing(pod)])).toEqual(
      pods("deployment").map(() => [false, true]),
    );
    run(10.5);
    expect(store.nodes.every(({ ready }) => ready === "True")).toBe(true);
    expect(pods("deployment").every(({ ready }) => ready)).toBe(true);
  });
});

describe("an actor that scales", () => {
  it("changes the replica count at the given time", () => {
    const { run, pods } = cluster({
      actors: ["{ name: a, at: [5m, 8m], do: [{ scale: { of: deployment/default/web, replicas: 6 } }] }"],
    });
    run(6);
    expect(pods("deployment").filter(({ ready }) => ready)).toHaveLength(6);
  });
});
