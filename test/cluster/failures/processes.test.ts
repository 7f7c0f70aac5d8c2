/** Tests control plane processes that are paused, terminated or replaced as leader. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

const AT = 3 * MINUTE;

function clusterWith(failure: string): Cluster {
  return clusterOf(threeCentresScenario(`    - { ${failure}, at: 3m }`, { horizon: "6m" })).cluster;
}

/**
 * Force-deletes one pod of the Deployment at `atUs`, and returns the number of pods created within 300 ms.
 */
function replacementsAt(cluster: Cluster, atUs: number): number {
  cluster.sim.run(atUs);
  const [victim] = [...cluster.store.livePods].filter((pod) => pod.ready && pod.deletingUs < 0);
  if (victim === undefined) throw new Error("a pod runs");
  const before = cluster.store.pods.length;
  cluster.api.client("test", () => 1, 0, 0).submit({ type: "deletePod", pod: victim.id, gracePeriodUs: 0 });
  cluster.sim.run(atUs + 0.3 * SECOND);
  return cluster.store.pods.length - before;
}

describe("a paused controller manager", () => {
  it("continues normally if its lease has not expired", () => {
    const cluster = clusterWith("kind: pause, scope: { controllerManager: production }, for: 6s");
    cluster.sim.run(AT + 3 * SECOND);
    expect(replacementsAt(cluster, AT + 4 * SECOND)).toBe(0);
    cluster.sim.run(AT + MINUTE);
    expect(cluster.controllerElection.leaders()).toEqual([0]);
    expect([...cluster.store.livePods].filter((pod) => pod.ready)).toHaveLength(9);
  });

  it("keeps working for 10 s alongside its successor, so deleted pods are replaced twice (measured)", () => {
    const cluster = clusterWith("kind: pause, scope: { controllerManager: production }, for: 30s");
    cluster.sim.run(AT + 29 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([1]);
    const during = [32, 34, 36, 38].map((second) => replacementsAt(cluster, AT + second * SECOND));
    expect(during.filter((count) => count >= 2).length).toBeGreaterThanOrEqual(2);
    expect(replacementsAt(cluster, AT + 42 * SECOND)).toBe(1);
    cluster.sim.run(AT + MINUTE);
    expect([...cluster.store.livePods].filter((pod) => pod.ready)).toHaveLength(9);
  });
});

describe("a standby controller manager that acquires the lease after an API outage", () => {
  it("lists all objects immediately, because its informers start only then", () => {
    const servers = ["production", "local-dr", "remote-dr"].map(
      (centre) => `{ apiServer: kube-apiserver-${centre}-0 }`,
    );
    const cluster = clusterWith(`kind: crash, scope: { all: [${servers}] }, for: 60s`);
    let second = 60;
    while (cluster.controllerElection.leaders().length === 0) cluster.sim.run(AT + ++second * SECOND);
    expect(second).toBeLessThan(70);
    expect(cluster.controllerElection.leaders()).toEqual([1]);
    expect(replacementsAt(cluster, AT + (second + 1) * SECOND)).toBe(1);
  });
});

describe("a process that receives SIGTERM", () => {
  it.each([
    ["scheduler", 0, 4.5],
    ["controllerManager", 13, 24],
  ] as const)("%s: the next instance leads after %d to %d s (measured)", (process, least, most) => {
    const cluster = clusterWith(`kind: terminate, scope: { ${process}: production }`);
    const election = process === "scheduler" ? cluster.schedulerElection : cluster.controllerElection;
    cluster.sim.run(AT + least * SECOND);
    expect(election.leaders()).toEqual([]);
    cluster.sim.run(AT + most * SECOND);
    expect(election.leaders()).toEqual([1]);
  });
});

describe("a paused etcd leader", () => {
  it("is replaced by a new leader, and becomes a follower when it resumes", () => {
    const cluster = clusterWith("kind: pause, scope: { etcdMember: etcd-production-0 }, for: 30s");
    cluster.sim.run(AT);
    expect(cluster.etcd.leader()).toBe(0);
    cluster.sim.run(AT + 10 * SECOND);
    expect(cluster.api.writable(1)).toBe(true);
    cluster.sim.run(AT + MINUTE);
    expect(cluster.etcd.leader()).not.toBe(0);
    expect(cluster.api.writable(0)).toBe(true);
  });
});

describe("a node whose kubelet reports NotReady", () => {
  it("keeps its pods in service until they are evicted, and is Ready immediately after the repair", () => {
    const cluster = clusterWith("kind: notReady, scope: { centre: remote-dr }, for: 20s");
    const remote = cluster.store.nodes.filter(
      ({ id }) => cluster.core.model.topology.nodes[id]?.centre === 2,
    );
    cluster.sim.run(AT + 15 * SECOND);
    expect(remote.map(({ ready }) => ready)).toEqual(remote.map(() => "False"));
    expect(remote.flatMap(({ pods }) => [...pods]).every((pod) => pod.ready)).toBe(true);
    cluster.sim.run(AT + 21 * SECOND);
    expect(remote.map(({ ready }) => ready)).toEqual(remote.map(() => "True"));
  });
});

describe("a paused API server", () => {
  it("keeps its clients waiting for 45 s, after which they use another server", () => {
    const cluster = clusterWith("kind: pause, scope: { apiServer: kube-apiserver-local-dr-0 }, for: 90s");
    cluster.sim.run(AT + 44 * SECOND);
    expect([cluster.api.writable(1), cluster.api.attached(1)]).toEqual([false, 1]);
    cluster.sim.run(AT + 46 * SECOND);
    expect(cluster.api.writable(1)).toBe(true);
    expect(cluster.api.attached(1)).not.toBe(1);
    cluster.sim.run(AT + 2 * MINUTE);
    expect(cluster.store.nodes.every(({ ready }) => ready === "True")).toBe(true);
  });

  it("answers its pending requests if it resumes soon", () => {
    const cluster = clusterWith("kind: pause, scope: { apiServer: kube-apiserver-local-dr-0 }, for: 4s");
    cluster.sim.run(AT + SECOND);
    const outcomes: [number, string][] = [];
    const client = cluster.api.client("test", () => 1, 0, 0);
    client.submit({ type: "touchNode", node: 0 }, (outcome) => outcomes.push([cluster.sim.now, outcome]));
    cluster.sim.run(AT + 3.9 * SECOND);
    expect(outcomes).toEqual([]);
    cluster.sim.run(AT + 5 * SECOND);
    expect(outcomes.map(([, outcome]) => outcome)).toEqual(["ok"]);
  });
});

describe("an API server that uses only its local etcd members (stacked topology)", () => {
  const AFTER_LOSS = { all: true, ownCentre: false };
  it.each([
    ["all", "its centre fails over to another server within half a minute"],
    ["ownCentre", "its centre cannot write until the member is back"],
  ] as const)("loses those members, with clients %s: %s", (clients, _) => {
    const failure = "    - { kind: crash, scope: { etcdMember: etcd-remote-dr-0 }, at: 3m, for: 1m }";
    const compiled = threeCentresScenario(failure, { horizon: "6m" });
    const { controlPlane } = compiled.model;
    const apiServers = { ...controlPlane.apiServers, etcdMembers: "ownCentre", clients } as const;
    const model = { ...compiled.model, controlPlane: { ...controlPlane, apiServers } };
    const { cluster } = clusterOf({ ...compiled, model });
    cluster.sim.run(AT + 11 * SECOND);
    expect(cluster.api.writable(2)).toBe(false);
    expect(cluster.api.writable(0)).toBe(true);
    cluster.sim.run(AT + 29 * SECOND);
    expect(cluster.api.writable(2)).toBe(AFTER_LOSS[clients]);
    cluster.sim.run(AT + 2 * MINUTE);
    expect(cluster.api.writable(2)).toBe(true);
  });
});
