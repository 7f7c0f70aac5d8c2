/** Certificates that expire: TLS looks at them when a connection is made, the API server at those of clients with each request. */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.js";
import type { Cluster } from "../../../src/cluster/cluster.js";
import type { ActorModel } from "../../../src/cluster/model.js";
import { simulate } from "../../../src/cluster/simulate.js";
import { clusterOf, threeCentresStudy } from "../scenarios.js";

const AT = 3 * MINUTE;

function struck(...failures: string[]): Cluster {
  const lines = failures.map((failure) => `    - { ${failure} }`).join("\n");
  return clusterOf(threeCentresStudy(lines, { horizon: "12m" })).cluster;
}

function readyPods({ store }: Cluster): number {
  return [...store.livePods].filter((pod) => pod.ready).length;
}

const SERVERS = ["production", "local-dr", "remote-dr"].map(
  (centre) => `{ apiServer: kube-apiserver-${centre}-0 }`,
);

describe("the certificate of a kubelet", () => {
  it("keeps it from the API: the node turns Unknown after the grace period, and is Ready once it is renewed", () => {
    const cluster = struck("kind: certificate, scope: { node: production-web-1 }, at: 3m, for: 2m");
    const node = () => cluster.store.node(1).ready;
    cluster.sim.run(AT + 39 * SECOND);
    expect(node()).toBe("True");
    cluster.sim.run(AT + 56 * SECOND);
    expect(node()).toBe("Unknown");
    cluster.sim.run(AT + 2 * MINUTE + 30 * SECOND);
    expect(node()).toBe("True");
  });
});

describe("the certificate of a controller manager or scheduler", () => {
  it("ends its lease after the renew deadline; another one leads once the lease has run out", () => {
    const cluster = struck("kind: certificate, scope: { controllerManager: production }, at: 3m, for: 2m");
    cluster.sim.run(AT + 9 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([]);
    cluster.sim.run(AT + 24 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([1]);
  });

  it("leaves nobody to lead where all have expired, until they are renewed", () => {
    const all = [0, 1].map((nth) => `{ scheduler: ${["production", "local-dr"][nth]} }`);
    const cluster = struck(`kind: certificate, scope: { all: [${all}] }, at: 3m, for: 2m`);
    cluster.sim.run(AT + 110 * SECOND);
    expect(cluster.schedulerElection.leaders()).toEqual([]);
    cluster.sim.run(AT + 2 * MINUTE + 10 * SECOND);
    expect(cluster.schedulerElection.leaders()).toHaveLength(1);
  });
});

describe("the certificates of API servers", () => {
  const expired = `kind: certificate, scope: { all: [${SERVERS}] }, at: 3m, for: 5m`;

  it("change nothing for who is connected, and let nobody in who comes later", () => {
    const cluster = struck(expired, "kind: crash, scope: { node: production-web-1 }, at: 4m, for: 10s");
    cluster.sim.run(AT + 50 * SECOND);
    expect(cluster.api.writable(0)).toBe(true);
    expect(cluster.api.acceptsConnections(0)).toBe(false);
    expect(cluster.store.nodes.every(({ ready }) => ready === "True")).toBe(true);
    // The node has booted, and its kubelet finds no API server that it trusts.
    cluster.sim.run(AT + 4 * MINUTE + 55 * SECOND);
    const lost = cluster.store.nodes.filter(({ ready }) => ready !== "True").map(({ id }) => id);
    expect(lost).toEqual([1]);
    cluster.sim.run(AT + 5 * MINUTE + 30 * SECOND);
    expect(cluster.store.nodes.every(({ ready }) => ready === "True")).toBe(true);
  });

  it("shut everybody out once the servers were restarted", () => {
    const cluster = struck(expired, `kind: crash, scope: { all: [${SERVERS}] }, at: 4m, for: 5s`);
    cluster.sim.run(AT + 4 * MINUTE);
    expect([0, 1, 2].map((centre) => cluster.api.writable(centre))).toEqual([false, false, false]);
    cluster.sim.run(AT + 8 * MINUTE);
    expect(readyPods(cluster)).toBe(9);
  });
});

it("people who come while the API servers' certificates have expired are told to have been kept out", () => {
  const failure = `    - { kind: certificate, scope: { all: [${SERVERS}] }, at: 3m, for: 5m }`;
  const { model, policies } = threeCentresStudy(failure, { horizon: "12m" });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const cordon: ActorModel = {
    name: "morning",
    trigger: { kind: "at", timesUs: [4 * MINUTE] },

    afterUs: { kind: "constant", value: 0 },
    steps: [{ kind: "cordon", nodes: [{ kind: "node", node: 0 }] }],
  };
  const { conditions = [] } = simulate({ ...model, actors: [cordon] }, policy, 0);
  const kept = conditions.find(({ condition }) => condition === "noAccess");
  expect(kept).toMatchObject({ cause: "expired" });
  expect(kept?.fromUs).toBeLessThan(4 * MINUTE + 2 * SECOND);
  expect(kept?.untilUs).toBeGreaterThan(8 * MINUTE);
});

describe("the certificates of etcd's members among themselves", () => {
  const members = ["production-0", "production-1", "local-dr-0", "local-dr-1", "remote-dr-0"].map(
    (name) => `{ etcdMember: etcd-${name} }`,
  );
  const expired = `kind: certificate, scope: { all: [${members}] }, at: 3m, for: 5m`;

  it("break nothing by themselves", () => {
    const cluster = struck(expired);
    cluster.sim.run(AT + 4 * MINUTE);
    expect(cluster.etcd.leader()).toBe(0);
    expect(cluster.api.writable(2)).toBe(true);
  });

  it("keep a member out that was started again, and whose API server asks another one", () => {
    const cluster = struck(expired, "kind: crash, scope: { etcdMember: etcd-remote-dr-0 }, at: 4m, for: 5s");
    cluster.sim.run(AT + 3 * MINUTE);
    expect(cluster.etcd.isShutOut(4)).toBe(true);
    expect(cluster.api.writable(2)).toBe(true);
    cluster.sim.run(AT + 5 * MINUTE + 10 * SECOND);
    expect(cluster.etcd.isShutOut(4)).toBe(false);
  });

  it("cost the majority when most were started again, one by one, until they are renewed", () => {
    const restarts = [0, 1, 2].map(
      (nth) => `kind: crash, scope: { all: [${members[nth]}] }, at: ${4 * 60 + 30 * nth}s, for: 5s`,
    );
    const cluster = struck(expired, ...restarts);
    cluster.sim.run(AT + 2 * MINUTE + 30 * SECOND);
    expect(cluster.etcd.leader()).toBe(-1);
    cluster.sim.run(AT + 5 * MINUTE + 10 * SECOND);
    expect(cluster.etcd.leader()).toBeGreaterThanOrEqual(0);
  });
});
