/**
 * Tests how many acknowledged writes a failure loses. The expected values are exact, because the writes
 * arrive at a constant rate.
 */
import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

const NODES = 'nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 8Gi } }]';

/**
 * Simulates a database in centre `a` with a replica in centre `b`, at 100 writes per second for 20 minutes.
 */
function run(copies: string, failures: readonly string[], members = "{ a: 1, b: 1, c: 1 }") {
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: data }
spec:
  horizon: 20m
  topology: { sites: [{ name: m, centres: [{ name: a, ${NODES} }, { name: b, ${NODES} }, { name: c }] }] }
  controlPlane: { etcd: { members: ${members} } }
  workload:
    objects:
      - { apiVersion: apps/v1, kind: StatefulSet, metadata: { name: db }, spec: { replicas: 1, serviceName: db, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: c, image: c }] } } } }
  data:
    - { of: etcd, writes: 10/s }
    - { of: statefulset/db, copies: { from: a, to: b, ${copies} }, writes: 100/s }
  failures: [${failures.join(", ")}]`);
  const [policy] = compiled.policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const { metrics, conditions = [] } = simulate(compiled.model, policy, 0);
  const of = (metric: string, subject = "statefulset/default/db") => {
    const found = metrics.find((one) => one.metric === metric && one.of === subject);
    return found?.censored === true ? `> ${found.value}` : found?.value;
  };
  return { of, losses: conditions.filter(({ condition }) => condition === "dataLost") };
}

const CUT = "{ kind: linkDown, scope: { between: [a, b] }, at: 5m, for: 1m }";
const LOST = "{ kind: power, scope: { centre: a }, at: 330s }";

describe("replicated data", () => {
  it("loses the lag of an asynchronous replica, and the writes made during a partition", () => {
    const alone = run("mode: async, lag: 2s", [LOST]);
    expect([alone.of("rpo"), alone.of("writesLost"), alone.of("writesStopped")]).toEqual([2, 200, 870]);
    expect(run("mode: async, lag: 2s", [CUT, LOST]).of("rpo")).toBe(32);
  });

  it("loses nothing with a synchronous replica, but stops writes while it is unreachable", () => {
    const cut = run("mode: sync", [CUT]);
    expect([cut.of("rpo"), cut.losses.length]).toEqual([0, 0]);
    // Writes can stop for longer than the 60 s partition, because traffic resumes only with the next TCP
    // retransmission.
    expect(cut.of("writesStopped")).toBeGreaterThanOrEqual(60);
    expect(run("mode: sync", [CUT, LOST]).of("writesLost")).toBe(0);
  });

  it("continues without a semi-synchronous replica after the timeout", () => {
    const both = run("mode: semiSync, timeout: 10s", [CUT, LOST]);
    expect([both.of("rpo"), both.of("writesStopped")]).toEqual([20, 880]);
    expect(run("mode: semiSync", [LOST]).of("rpo")).toBe(0);
  });

  it("is lost entirely if no replica survives, until its centre returns", () => {
    const { of, losses } = run("mode: async", [
      "{ kind: power, scope: { all: [{ centre: a }, { centre: b }] }, at: 10m, for: 5m }",
    ]);
    expect(of("rpo")).toBe("> 600");
    expect(losses.find(({ of: subject }) => subject !== "etcd")).toMatchObject({
      cause: "noCopy",
      untilUs: 900e6,
    });
  });
});

describe("etcd's data", () => {
  it("loses nothing with a quorum, one link latency of writes without one, and everything without survivors", () => {
    expect(run("mode: async", [LOST]).of("rpo", "etcd")).toBe(0);
    const majority = run("mode: async", [LOST], "{ a: 2, b: 1 }").of("rpo", "etcd");
    expect(majority).toBeGreaterThan(0.0001);
    expect(majority).toBeLessThan(0.01);
    expect(run("mode: async", [LOST], "{ a: 3 }").of("rpo", "etcd")).toBe("> 330");
  });
});
