/**
 * Compares the loss of a data centre with measurements of a real cluster (docs/validation/control-plane.md).
 * The five etcd members are spread 2+2+1 over three centres.
 */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, threeCentresScenario } from "../scenarios.ts";

const PRODUCTION = 0;
const LOCAL_DR = 1;
const REMOTE_DR = 2;
const AT = 180 * SECOND;

describe("the loss of a centre with 2+2+1 etcd members", () => {
  it("fails over the etcd leader and then the controllers, and marks only that centre's nodes Unknown", () => {
    const compiled = threeCentresScenario("    - { kind: power, scope: { centre: production }, at: 3m }");
    const { cluster, invariants } = clusterOf(compiled);
    const { sim, etcd, store } = cluster;
    sim.run(AT - SECOND);
    expect(etcd.memberCentre(etcd.leader())).toBe(PRODUCTION);
    expect(cluster.controllerElection.leaders()).toEqual([PRODUCTION]);
    expect(store.service(0).endpoints).toHaveLength(9);

    sim.run(AT + 900_000);
    expect(etcd.leader()).toBe(-1);
    sim.run(AT + 4 * SECOND);
    expect([LOCAL_DR, REMOTE_DR]).toContain(etcd.memberCentre(etcd.leader()));
    expect(cluster.api.writable(LOCAL_DR)).toBe(true);
    expect(cluster.controllerElection.leaders()).toEqual([]);

    sim.run(AT + 26 * SECOND);
    expect(cluster.controllerElection.leaders()).toEqual([LOCAL_DR]);
    expect(cluster.schedulerElection.leaders()).toEqual([LOCAL_DR]);
    expect(store.nodes.every((node) => node.ready === "True")).toBe(true);

    sim.run(AT + 90 * SECOND);
    for (const node of compiled.model.topology.nodes) {
      expect(store.node(node.id).ready, node.name).toBe(node.centre === PRODUCTION ? "Unknown" : "True");
    }
    expect(store.service(0).endpoints).toHaveLength(6);
    expect(cluster.traffic.successRate(0)).toBeCloseTo(1, 6);

    sim.run(compiled.model.horizonUs);
    expect(store.service(0).endpoints).toHaveLength(9);
    expect(invariants.checks).toBe(sim.steps);
    const { failures } = cluster.recorder.finish("default", 0, "test", sim.steps, []);
    const web = failures.find((row) => row.workload === "deployment/shop/web");
    expect(web?.rtoUs).toBeGreaterThan(60 * SECOND);
    expect(web?.rtoUs).toBeLessThan(76 * SECOND);
    expect(web?.minShare).toBeLessThan(0.7);
  });

  it("does not interrupt writes if the centre had only followers", () => {
    const { cluster } = clusterOf(
      threeCentresScenario("    - { kind: power, scope: { centre: local-dr }, at: 3m }"),
    );
    const { sim, etcd } = cluster;
    sim.run(AT - 1);
    const leader = etcd.leader();
    for (let ms = 0; ms < 5_000; ms += 50) {
      sim.run(AT + ms * 1_000);
      expect(etcd.leader()).toBe(leader);
      expect(cluster.api.writable(PRODUCTION)).toBe(true);
      expect(cluster.api.writable(REMOTE_DR)).toBe(true);
    }
    expect(cluster.controllerElection.leaders()).toEqual([PRODUCTION]);
  });

  it("stops writes if quorum is lost, while pods keep running and nothing is marked or evicted", () => {
    const failures = `
    - { kind: power, scope: { centre: production }, at: 3m, for: 5m }
    - { kind: power, scope: { centre: local-dr }, at: 3m, for: 5m }`;
    const compiled = threeCentresScenario(failures, { horizon: "15m" });
    const { cluster } = clusterOf(compiled);
    const { sim, etcd, store } = cluster;
    sim.run(AT + 3 * SECOND);
    expect(etcd.leader()).toBe(-1);
    expect(cluster.api.writable(REMOTE_DR)).toBe(false);
    const revision = store.revision;

    sim.run(AT + 290 * SECOND);
    expect(store.revision).toBe(revision);
    expect(store.nodes.every((node) => node.ready === "True" && node.taints.length === 0)).toBe(true);
    // The Service still lists all nine endpoints, but only the three in the remote centre are alive, so a
    // third of the requests succeed.
    expect(cluster.traffic.successRateAt(0, REMOTE_DR)).toBeCloseTo(1 / 3, 6);
    const remote = [...store.livePods].filter(
      (pod) => compiled.model.topology.nodes[pod.node]?.centre === REMOTE_DR,
    );
    expect(remote).toHaveLength(3);
    expect(remote.every((pod) => cluster.kubelets.isServing(pod))).toBe(true);

    // When the centres return, etcd elects a leader and all endpoints recover.
    sim.run(compiled.model.horizonUs);
    expect(etcd.leader()).toBeGreaterThanOrEqual(0);
    expect(store.service(0).endpoints).toHaveLength(9);
    expect(cluster.traffic.successRate(0)).toBeCloseTo(1, 6);
  });

  it("changes no node, taint, pod or endpoint if only the etcd processes of the quorum are down", () => {
    // On a real cluster, no such object changed during any of the measured etcd outages, which lasted from 5
    // to 120 s.
    const members = ["production-0", "production-1", "local-dr-0"];
    const failures = members
      .map((name) => `    - { kind: crash, scope: { etcdMember: etcd-${name} }, at: 3m, for: 2m }`)
      .join("\n");
    const compiled = threeCentresScenario(failures);
    const { cluster } = clusterOf(compiled);
    const { sim, store } = cluster;
    sim.run(AT - SECOND);
    const before = store.changes.length;
    sim.run(AT + 119 * SECOND);
    expect(cluster.api.writable(PRODUCTION)).toBe(false);
    expect(cluster.controllerElection.leaders()).toEqual([]);
    sim.run(compiled.model.horizonUs);
    expect(cluster.api.writable(PRODUCTION)).toBe(true);
    expect(cluster.controllerElection.leaders()).toHaveLength(1);
    expect(store.changes.slice(before).map((change) => change.type)).toEqual([]);
  });

  it("keeps an isolated centre's pods serving its own users while the other centres take over", () => {
    const compiled = threeCentresScenario(
      "    - { kind: isolate, scope: { centre: production }, at: 3m, for: 4m }",
      {
        horizon: "12m",
      },
    );
    const { cluster } = clusterOf(compiled);
    const { sim, store, etcd } = cluster;
    sim.run(AT + 118 * SECOND);
    expect([LOCAL_DR, REMOTE_DR]).toContain(etcd.memberCentre(etcd.leader()));
    expect(cluster.api.writable(PRODUCTION)).toBe(false);
    expect(cluster.api.writable(LOCAL_DR)).toBe(true);
    // The isolated centre gets no EndpointSlice updates, so kube-proxy there still uses all nine endpoints,
    // of which only the three local ones are reachable.
    expect(cluster.traffic.successRateAt(0, PRODUCTION)).toBeCloseTo(1 / 3, 6);
    expect(cluster.traffic.successRateAt(0, REMOTE_DR)).toBeCloseTo(1, 6);

    sim.run(compiled.model.horizonUs);
    expect(cluster.traffic.successRate(0)).toBeCloseTo(1, 6);
    expect(store.service(0).endpoints).toHaveLength(9);
    expect(store.nodes.every((node) => node.ready === "True" && node.taints.length === 0)).toBe(true);
    // The deleted pods that kept running in the isolated centre have terminated.
    expect([...store.livePods].filter((pod) => pod.deletingUs >= 0)).toEqual([]);
  });
});
