/**
 * Tests manual changes to the cluster's etcd: adding, promoting and removing members, forcing a new cluster,
 * and restoring a backup.
 */
import { afterEach, describe, expect, it, vi } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { RaftInvariants } from "../../../src/raft/checkers.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

function cluster(etcd: string, failures: string, actors: string, isChecked = true) {
  const compiled = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: members }
spec:
  horizon: 30m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "8", memory: 8Gi } }] }, { name: b }, { name: c }] }] }
  controlPlane: { etcd: { ${etcd} }, apiServers: { a: 1, b: 1 } }
  workload: { manifests: [web.yaml] }
  failures: [${failures}]
  actors: [${actors}]`,
    {
      "web.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { replicas: 2, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: web }] } } }`,
    },
  );
  const cluster = isChecked ? clusterOf(compiled).cluster : withoutRaftInvariants(compiled);
  const names = compiled.model.controlPlane.etcd.members.map(({ name }) => name);
  const run = (minutes: number): void => void cluster.sim.run(minutes * MINUTE);
  const voters = (): string[] => cluster.etcd.voters().map((member) => names[member] ?? "");
  return { cluster, names, run, voters };
}

/**
 * Builds a cluster with all invariant checks except Raft's. Those do not hold once a member's log has been
 * truncated or its disk replaced.
 */
function withoutRaftInvariants(compiled: ScenarioModel): Cluster {
  vi.spyOn(RaftInvariants.prototype, "observe").mockReturnValue(undefined);
  return clusterOf(compiled).cluster;
}
afterEach(() => vi.restoreAllMocks());

const powerLoss = (centre: string, at: string) => `{ kind: power, scope: { centre: ${centre} }, at: ${at} }`;
const THREE = "members: { a: 1, b: 1, c: 1 }";

describe("a learner", () => {
  it("has no vote, so the quorum is lost with two of the three voters", () => {
    const {
      cluster: simulated,
      names,
      run,
    } = cluster(`${THREE}, learners: { a: 1 }`, [powerLoss("b", "5m"), powerLoss("c", "5m")].join(), "");
    expect(names).toEqual(["etcd-a-0", "etcd-b-0", "etcd-c-0", "etcd-a-1"]);
    run(4);
    expect([simulated.etcd.leader(), simulated.api.writable(0)]).toEqual([0, true]);
    run(8);
    expect([simulated.etcd.leader(), simulated.api.writable(0)]).toEqual([-1, false]);
  });

  it("can replace a lost member, so that the cluster survives the loss of another one", () => {
    const runbook =
      "{ name: replace, when: { etcdMemberDownFor: 2m }, do: [{ removeMember: observed }, { promote: etcd-a-1 }] }";
    const failures = [
      powerLoss("c", "5m"),
      "{ kind: crash, scope: { etcdMember: etcd-b-0 }, at: 15m }",
    ].join();
    const { cluster: simulated, run, voters } = cluster(`${THREE}, learners: { a: 1 }`, failures, runbook);
    run(14);
    expect(voters()).toEqual(["etcd-a-0", "etcd-b-0", "etcd-a-1"]);
    run(16);
    expect([simulated.api.writable(0), simulated.api.writable(1)]).toEqual([true, true]);
  });
});

describe("a member restarted with --force-new-cluster", () => {
  const runbook = (first: string) =>
    `{ name: rescue, when: { noEtcdLeaderFor: 3m }, after: 1m, do: [{ forceNewCluster: ${first} }, { wait: 1m }, { addMember: etcd-b-0 }] }`;

  it("makes the API writable again after the quorum is lost, keeps all objects, and accepts a returning member", () => {
    const failures = [`{ kind: power, scope: { centre: b }, at: 5m, for: 10m }`, powerLoss("c", "5m")].join();
    const { cluster: simulated, run, voters } = cluster(THREE, failures, runbook("etcd-a-0"), false);
    run(8.9);
    expect(simulated.api.writable(0)).toBe(false);
    const { revision } = simulated.store;
    run(9.5);
    expect([simulated.api.writable(0), voters()]).toEqual([true, ["etcd-a-0"]]);
    expect(simulated.store.revision).toBeGreaterThanOrEqual(revision);
    run(14.5);
    expect(simulated.etcd.memberUp(1)).toBe(false);
    run(20);
    expect([simulated.etcd.memberUp(1), simulated.etcd.memberUp(2), simulated.api.writable(1)]).toEqual([
      true,
      false,
      true,
    ]);
    expect([...simulated.store.livePods].filter(({ ready }) => ready)).toHaveLength(2);
  });

  it("loses the writes that it had not received, which rolls the API objects back for all components", () => {
    const partitions = ["a", "b"].map(
      (from) => `{ kind: linkDown, scope: { between: [${from}, c] }, at: 290s }`,
    );
    const lost = `{ kind: power, scope: { all: [{ centre: a }, { centre: b }] }, at: 6m, for: 8m }`;
    const scale = "{ name: scale, at: 5m, do: [{ scale: { of: deployment/default/web, replicas: 4 } }] }";
    const actors = `${scale}, ${runbook("etcd-c-0")}`;
    const { cluster: simulated, run, voters } = cluster(THREE, [...partitions, lost].join(), actors, false);
    run(5.9);
    expect(readyPods(simulated)).toHaveLength(4);
    run(12);
    expect([voters(), simulated.store.deployments[0]?.replicas]).toEqual([["etcd-b-0", "etcd-c-0"], 2]);
    run(30);
    expect(readyPods(simulated)).toHaveLength(2);
    const tables = simulated.results(0);
    const loss = tables.conditions?.find(({ cause }) => cause === "restored");
    expect(loss?.amount).toBeGreaterThanOrEqual(3);
    // `detail` is the length, in seconds, of the period whose writes were lost. It runs from the first write
    // that the surviving member missed (minute 5) to the loss of quorum (minute 6).
    expect(Number(loss?.detail)).toBeGreaterThan(55);
    expect(Number(loss?.detail)).toBeLessThan(63);
  });

  it("works while other members are running but unreachable", () => {
    const partitions = ["[a, b]", "[a, c]", "[b, c]"].map(
      (ends) => `{ kind: linkDown, scope: { between: ${ends} }, at: 5m, for: 10m }`,
    );
    const { cluster: simulated, run, voters } = cluster(THREE, partitions.join(), runbook("etcd-a-0"), false);
    run(9.9);
    expect([simulated.api.writable(0), voters()]).toEqual([true, ["etcd-a-0"]]);
  });
});

describe("etcd restored from a backup", () => {
  const save = "{ name: nightly, at: 4m, do: [{ backup: etcd-a-0 }] }";
  const rescue =
    "{ name: rescue, when: { noEtcdLeaderFor: 3m }, after: 1m, do: [{ restore: [etcd-a-0] }, { wait: 1m }, { addMember: etcd-b-0 }] }";
  const failures = [powerLoss("b", "10m").replace(" }", " }, for: 5m"), powerLoss("c", "10m")].join();

  it("undoes the writes since the backup, and reports them as lost", () => {
    const scale = "{ name: scale, at: 5m, do: [{ scale: { of: deployment/default/web, replicas: 4 } }] }";
    const { cluster: simulated, run, voters } = cluster(THREE, failures, [save, scale, rescue].join(), false);
    run(9.9);
    const before = readyPods(simulated);
    expect(before).toHaveLength(4);
    run(13);
    expect(simulated.api.writable(0)).toBe(false);
    run(30);
    expect(voters()).toEqual(["etcd-a-0", "etcd-b-0"]);
    expect(simulated.store.deployments[0]?.replicas).toBe(2);
    // The two pods that existed at the time of the backup kept running. The two that were created later are
    // gone.
    expect(readyPods(simulated)).toEqual(before.slice(0, 2));
    const { metrics } = simulated.results(0);
    const metricValue = (name: string) =>
      metrics.find(({ metric, of }) => metric === name && of === "etcd/objects")?.value;
    expect(metricValue("rpo")).toBeGreaterThan(6 * 60 - 1);
    expect(metricValue("rpo")).toBeLessThan(6 * 60 + 5);
    expect(metricValue("writesLost")).toBeGreaterThanOrEqual(3);
  });

  it("brings back the pods that were deleted since the backup, and restarts them on their nodes", () => {
    const kill = "{ name: kill, at: 5m, do: [{ deletePods: { of: deployment/default/web } }] }";
    const { cluster: simulated, run } = cluster(THREE, failures, [save, kill, rescue].join(), false);
    run(30);
    const pods = readyPods(simulated);
    expect(pods).toHaveLength(2);
    expect(pods.every(({ createdUs }) => createdUs > 14 * MINUTE)).toBe(true);
    expect(simulated.store.livePods.size).toBe(2);
  });

  it("is refused if no backup was taken", () => {
    const { cluster: simulated, run } = cluster(THREE, failures, rescue, false);
    run(14.9);
    expect(simulated.etcd.leader()).toBe(-1);
    const { conditions = [] } = simulated.recorder.finish("", 0, "", 0, []);
    expect(conditions.find(({ condition }) => condition === "notRecovered")?.detail).toBe(
      "no backup was taken",
    );
  });
});

function readyPods({ store }: Cluster): PodRecord[] {
  return [...store.livePods].filter(({ ready }) => ready);
}
