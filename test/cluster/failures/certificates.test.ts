/**
 * Tests expired certificates. TLS checks a certificate when a connection is opened, and the API server checks
 * client certificates on every request.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import type { ActorModel } from "../../../src/cluster/model/manual-actions.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

const AT = 3 * MINUTE;

function clusterWith(...failures: string[]): Cluster {
  const lines = failures.map((failure) => `    - { ${failure} }`).join("\n");
  return clusterOf(threeCentresScenario(lines, { horizon: "12m" })).cluster;
}

function readyPods({ store }: Cluster): number {
  return [...store.livePods].filter((pod) => pod.ready).length;
}

const SERVERS = ["production", "local-dr", "remote-dr"].map(
  (centre) => `{ apiServer: kube-apiserver-${centre}-0 }`,
);

describe("an expired kubelet certificate", () => {
  it("makes the node Unknown after the grace period, and Ready again after the renewal", () => {
    const cluster = clusterWith("kind: certificate, scope: { node: production-web-1 }, at: 3m, for: 2m");
    const node = () => cluster.store.node(1).ready;
    cluster.sim.run(AT + 39 * SECOND);
    expect(node()).toBe("True");
    cluster.sim.run(AT + 56 * SECOND);
    expect(node()).toBe("Unknown");
    cluster.sim.run(AT + 2 * MINUTE + 30 * SECOND);
    expect(node()).toBe("True");
  });
});

describe("an expired controller manager or scheduler certificate", () => {
  it("stops the leader, and another instance takes over when the lease expires", () => {
    const cluster = clusterWith(
      "kind: certificate, scope: { controllerManager: production }, at: 3m, for: 2m",
    );
    cluster.sim.run(AT + 9 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([]);
    cluster.sim.run(AT + 24 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([1]);
  });

  it("leaves no leader if all instances are affected, until the renewal", () => {
    const all = [0, 1].map((index) => `{ scheduler: ${["production", "local-dr"][index]} }`);
    const cluster = clusterWith(`kind: certificate, scope: { all: [${all}] }, at: 3m, for: 2m`);
    cluster.sim.run(AT + 110 * SECOND);
    expect(cluster.schedulerElection.leaders()).toEqual([]);
    cluster.sim.run(AT + 2 * MINUTE + 10 * SECOND);
    expect(cluster.schedulerElection.leaders()).toHaveLength(1);
  });
});

describe("expired API server certificates", () => {
  const expired = `kind: certificate, scope: { all: [${SERVERS}] }, at: 3m, for: 5m`;

  it("keep existing connections working, and reject new ones", () => {
    const cluster = clusterWith(expired, "kind: crash, scope: { node: production-web-1 }, at: 4m, for: 10s");
    cluster.sim.run(AT + 50 * SECOND);
    expect(cluster.api.writable(0)).toBe(true);
    expect(cluster.api.acceptsConnections(0)).toBe(false);
    expect(cluster.store.nodes.every(({ ready }) => ready === "True")).toBe(true);
    // The node has rebooted, and its kubelet finds no API server with a valid certificate.
    cluster.sim.run(AT + 4 * MINUTE + 55 * SECOND);
    const lost = cluster.store.nodes.filter(({ ready }) => ready !== "True").map(({ id }) => id);
    expect(lost).toEqual([1]);
    cluster.sim.run(AT + 5 * MINUTE + 30 * SECOND);
    expect(cluster.store.nodes.every(({ ready }) => ready === "True")).toBe(true);
  });

  it("lock out all clients once the servers have restarted", () => {
    const cluster = clusterWith(expired, `kind: crash, scope: { all: [${SERVERS}] }, at: 4m, for: 5s`);
    cluster.sim.run(AT + 4 * MINUTE);
    expect([0, 1, 2].map((centre) => cluster.api.writable(centre))).toEqual([false, false, false]);
    cluster.sim.run(AT + 8 * MINUTE);
    expect(readyPods(cluster)).toBe(9);
  });
});

it("an operator who is blocked by expired API server certificates is reported as a noAccess condition", () => {
  const failure = `    - { kind: certificate, scope: { all: [${SERVERS}] }, at: 3m, for: 5m }`;
  const { model, policies } = threeCentresScenario(failure, { horizon: "12m" });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const cordon: ActorModel = {
    name: "morning",
    trigger: { kind: "at", timesUs: [4 * MINUTE] },

    afterUs: { kind: "constant", value: 0 },
    steps: [{ kind: "cordon", nodes: [{ kind: "node", node: 0 }] }],
  };
  const { conditions = [] } = simulate({ ...model, actors: [cordon] }, policy, 0);
  const blocked = conditions.find(({ condition }) => condition === "noAccess");
  expect(blocked).toMatchObject({ cause: "expired" });
  expect(blocked?.fromUs).toBeLessThan(4 * MINUTE + 2 * SECOND);
  expect(blocked?.untilUs).toBeGreaterThan(8 * MINUTE);
});

describe("expired etcd peer certificates", () => {
  const members = ["production-0", "production-1", "local-dr-0", "local-dr-1", "remote-dr-0"].map(
    (name) => `{ etcdMember: etcd-${name} }`,
  );
  const expired = `kind: certificate, scope: { all: [${members}] }, at: 3m, for: 5m`;

  it("have no effect while the connections last", () => {
    const cluster = clusterWith(expired);
    cluster.sim.run(AT + 4 * MINUTE);
    expect(cluster.etcd.leader()).toBe(0);
    expect(cluster.api.writable(2)).toBe(true);
  });

  it("keep a restarted member from rejoining, and its API server uses another member", () => {
    const cluster = clusterWith(
      expired,
      "kind: crash, scope: { etcdMember: etcd-remote-dr-0 }, at: 4m, for: 5s",
    );
    cluster.sim.run(AT + 3 * MINUTE);
    expect(cluster.etcd.isShutOut(4)).toBe(true);
    expect(cluster.api.writable(2)).toBe(true);
    cluster.sim.run(AT + 5 * MINUTE + 10 * SECOND);
    expect(cluster.etcd.isShutOut(4)).toBe(false);
  });

  it("cause a loss of quorum when most members have restarted, until the renewal", () => {
    const restarts = [0, 1, 2].map(
      (index) => `kind: crash, scope: { all: [${members[index]}] }, at: ${4 * 60 + 30 * index}s, for: 5s`,
    );
    const cluster = clusterWith(expired, ...restarts);
    cluster.sim.run(AT + 2 * MINUTE + 30 * SECOND);
    expect(cluster.etcd.leader()).toBe(-1);
    cluster.sim.run(AT + 5 * MINUTE + 10 * SECOND);
    expect(cluster.etcd.leader()).toBeGreaterThanOrEqual(0);
  });
});
