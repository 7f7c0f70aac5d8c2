/** Tests etcd members whose disk syncs are slow. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

function cluster(failures: string) {
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: slow }
spec:
  horizon: 10m
  topology: { sites: [{ name: m, centres: [{ name: a }, { name: b }, { name: c }] }] }
  controlPlane: { etcd: { fsync: 1ms } }
  failures: [${failures}]`);
  const { cluster } = clusterOf(compiled);
  return {
    leaderAt: (minutes: number): number => {
      cluster.sim.run(minutes * MINUTE);
      return cluster.etcd.leader();
    },
    rows: () => cluster.recorder.finish("", 0, "", 0, []).conditions ?? [],
  };
}

const slow = (member: string, latency: number, more = "") =>
  `{ kind: slow, scope: { etcdMember: etcd-${member}-0 }, latency: ${latency}, at: 2m, for: 3m${more} }`;

describe("a slow disk on the etcd leader", () => {
  it("causes a leader change only if a sync outlasts the election timeout", () => {
    const bearable = cluster(slow("a", 300));
    expect([bearable.leaderAt(1.9), bearable.leaderAt(4)]).toEqual([0, 0]);
    const unbearable = cluster(slow("a", 4000));
    expect(unbearable.leaderAt(1.9)).toBe(0);
    expect(unbearable.leaderAt(4)).toBeGreaterThan(0);
  });

  it("combines the slowdowns of two overlapping failures", () => {
    const { leaderAt } = cluster([slow("a", 70), slow("a", 70, ", name: other")].join(", "));
    expect(leaderAt(1.9)).toBe(0);
    expect(leaderAt(4)).toBeGreaterThan(0);
  });

  it("leaves etcd without a leader until the repair if all disks are slow, with the cause slowDisk", () => {
    const own = cluster(
      "{ kind: slow, scope: { all: [{ etcdMember: etcd-a-0 }, { etcdMember: etcd-b-0 }, { etcdMember: etcd-c-0 }] }, latency: 60000, at: 2m, for: 3m }",
    );
    expect(own.leaderAt(4)).toBe(-1);
    expect(own.leaderAt(9)).toBeGreaterThanOrEqual(0);
    expect(own.rows()).toMatchObject([{ of: "etcd", condition: "noLeader", cause: "slowDisk" }]);
  });

  it("cannot be combined with packet loss", () => {
    expect(() => cluster(slow("a", 3, ", loss: 0.1"))).toThrow(/loss: expected only latency/);
  });
});
