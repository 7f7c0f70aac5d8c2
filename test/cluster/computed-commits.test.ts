/** When a cluster computes its commits. test/etcd/computed-commits.test.ts tests the mechanism. */
import { expect, it } from "vitest";
import { MINUTE } from "../../src/base/units/time.ts";
import { clusterOf } from "./scenarios.ts";
import { burstScenario } from "./write-bursts.ts";

const DOWN = "{ kind: power, scope: { centre: a }, at: 1m }";

it.each([
  ["nothing fails", true, ""],
  ["a centre has lost power", true, DOWN],
  ["a centre is cut off", true, "{ kind: isolate, scope: { centre: c }, at: 1m }"],
  ["a disk is slow", false, "{ kind: slow, scope: { etcdMember: etcd-c-0 }, latency: 2, at: 1m }"],
  ["a link is slow", false, "{ kind: slow, scope: { between: [a, b] }, latency: 2, at: 1m }"],
  ["a member is paused", false, "{ kind: pause, scope: { etcdMember: etcd-c-0 }, at: 1m }"],
  [
    "a slow link has been repaired",
    true,
    "{ kind: slow, scope: { between: [a, b] }, latency: 2, at: 1m, for: 1m }",
  ],
])("if %s, the commits of a burst are computed: %s", (_, isComputed, failures) => {
  const { cluster } = clusterOf(burstScenario({ failures, replicas: 3 }), 0, false);
  cluster.sim.run(3 * MINUTE - 1);
  const [revision, computed] = [cluster.store.revision, cluster.etcd.commits.writes];
  cluster.sim.run(3.5 * MINUTE);
  const writes = cluster.store.revision - revision;
  expect(writes).toBeGreaterThan(10);
  if (isComputed) expect(cluster.etcd.commits.writes - computed).toBeGreaterThanOrEqual(writes);
  else expect(cluster.etcd.commits.writes).toBe(computed);
});

it("keeps the time of every write if a backup is taken during a burst, or a certificate expires", () => {
  const timesWith = (actors: string, failures: string) => {
    const { cluster } = clusterOf(burstScenario({ actors, failures, replicas: 6 }), 0, false);
    const writes = cluster.store.recordWrites();
    cluster.sim.run(3.5 * MINUTE);
    return writes.map(({ atUs }) => atUs);
  };
  const times = timesWith("", "");
  const duringWrite = `${Math.ceil((times.filter((atUs) => atUs > 3 * MINUTE)[5] ?? 0) / 1000)}ms`;
  const backup = `{ name: backup, at: ${duringWrite}, do: [{ backup: etcd-c-0 }] }`;
  const expiry = `{ kind: certificate, scope: { etcdMember: etcd-b-0 }, at: ${duringWrite} }`;
  expect(timesWith(backup, expiry)).toEqual(times);
});
