/** Members of the cluster's etcd that follow without a vote, are promoted, removed, added, or go on alone. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { MINUTE } from "../../../src/base/units/time.js";
import type { Cluster } from "../../../src/cluster/cluster.js";
import type { StudyModel } from "../../../src/cluster/model.js";
import type { PodRecord } from "../../../src/cluster/store/records.js";
import { RaftInvariants } from "../../../src/raft/checkers.js";
import { clusterOf, studyOf } from "../scenarios.js";

function cluster(etcd: string, failures: string, actors: string, isChecked = true) {
  const study = studyOf(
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
  const cluster = isChecked ? clusterOf(study).cluster : withoutRaftsRules(study);
  const names = study.model.controlPlane.etcd.members.map(({ name }) => name);
  const run = (minutes: number): void => void cluster.sim.run(minutes * MINUTE);
  const voters = (): string[] => cluster.etcd.voters().map((member) => names[member] ?? "");
  return { cluster, names, run, voters };
}

/** Raft's rules do not hold for a member whose log was cut, or whose disk is a new one; all others do. */
function withoutRaftsRules(study: StudyModel): Cluster {
  vi.spyOn(RaftInvariants.prototype, "observe").mockReturnValue(undefined);
  return clusterOf(study).cluster;
}
afterEach(() => vi.restoreAllMocks());

const dark = (centre: string, at: string) => `{ kind: power, scope: { centre: ${centre} }, at: ${at} }`;
const THREE = "members: { a: 1, b: 1, c: 1 }";

describe("a learner", () => {
  it("has no vote: two of three members may not be lost for it", () => {
    const {
      cluster: own,
      names,
      run,
    } = cluster(`${THREE}, learners: { a: 1 }`, [dark("b", "5m"), dark("c", "5m")].join(), "");
    expect(names).toEqual(["etcd-a-0", "etcd-b-0", "etcd-c-0", "etcd-a-1"]);
    run(4);
    expect([own.etcd.leader(), own.api.writable(0)]).toEqual([0, true]);
    run(8);
    expect([own.etcd.leader(), own.api.writable(0)]).toEqual([-1, false]);
  });

  it("takes the place of a member that was lost, so that another one may be lost", () => {
    const runbook =
      "{ name: replace, when: { etcdMemberDownFor: 2m }, do: [{ removeMember: seen }, { promote: etcd-a-1 }] }";
    const failures = [dark("c", "5m"), "{ kind: crash, scope: { etcdMember: etcd-b-0 }, at: 15m }"].join();
    const { cluster: own, run, voters } = cluster(`${THREE}, learners: { a: 1 }`, failures, runbook);
    run(14);
    expect(voters()).toEqual(["etcd-a-0", "etcd-b-0", "etcd-a-1"]);
    run(16);
    expect([own.api.writable(0), own.api.writable(1)]).toEqual([true, true]);
  });
});

describe("a member that goes on alone", () => {
  const runbook = (first: string) =>
    `{ name: rescue, when: { noEtcdLeaderFor: 3m }, after: 1m, do: [{ forceNewCluster: ${first} }, { wait: 1m }, { addMember: etcd-b-0 }] }`;

  it("lets the API write again where the majority is lost, with all objects, and takes a member in that comes back", () => {
    const failures = [`{ kind: power, scope: { centre: b }, at: 5m, for: 10m }`, dark("c", "5m")].join();
    const { cluster: own, run, voters } = cluster(THREE, failures, runbook("etcd-a-0"), false);
    run(8.9);
    expect(own.api.writable(0)).toBe(false);
    const { revision } = own.store;
    run(9.5);
    expect([own.api.writable(0), voters()]).toEqual([true, ["etcd-a-0"]]);
    expect(own.store.revision).toBeGreaterThanOrEqual(revision);
    run(14.5);
    expect(own.etcd.memberUp(1)).toBe(false);
    run(20);
    expect([own.etcd.memberUp(1), own.etcd.memberUp(2), own.api.writable(1)]).toEqual([true, false, true]);
    expect([...own.store.livePods].filter(({ ready }) => ready)).toHaveLength(2);
  });

  it("loses what it has not heard of: the API's objects go back, and everybody sees that", () => {
    const cuts = ["a", "b"].map((from) => `{ kind: cut, scope: { between: [${from}, c] }, at: 290s }`);
    const lost = `{ kind: power, scope: { all: [{ centre: a }, { centre: b }] }, at: 6m, for: 8m }`;
    const scale = "{ name: scale, at: 5m, do: [{ scale: { of: deployment/default/web, replicas: 4 } }] }";
    const actors = `${scale}, ${runbook("etcd-c-0")}`;
    const { cluster: own, run, voters } = cluster(THREE, [...cuts, lost].join(), actors, false);
    run(5.9);
    expect(readyPods(own)).toHaveLength(4);
    run(12);
    expect([voters(), own.store.deployments[0]?.replicas]).toEqual([["etcd-b-0", "etcd-c-0"], 2]);
    run(30);
    expect(readyPods(own)).toHaveLength(2);
    const tables = own.results(0);
    const loss = tables.conditions?.find(({ cause }) => cause === "restored");
    expect(loss?.amount).toBeGreaterThanOrEqual(3);
    // From the first write that it had not heard of, at 5 min, until the majority was lost at 6.
    expect(Number(loss?.detail)).toBeGreaterThan(55);
    expect(Number(loss?.detail)).toBeLessThan(63);
  });

  it("is refused, in words, while others run out of its reach", () => {
    const cuts = ["[a, b]", "[a, c]", "[b, c]"].map(
      (ends) => `{ kind: cut, scope: { between: ${ends} }, at: 5m, for: 10m }`,
    );
    const { cluster: own, run, voters } = cluster(THREE, cuts.join(), runbook("etcd-a-0"));
    run(12);
    expect([own.api.writable(0), voters().length]).toEqual([false, 3]);
    const { conditions = [] } = own.recorder.finish("", 0, "", 0, []);
    expect(conditions.find(({ condition }) => condition === "notRecovered")?.detail).toBe(
      "etcd-a-0: etcd-b-0 runs out of reach, and could go on in a group of its own",
    );
  });
});

describe("etcd restored from a backup", () => {
  const save = "{ name: nightly, at: 4m, do: [{ backup: etcd-a-0 }] }";
  const rescue =
    "{ name: rescue, when: { noEtcdLeaderFor: 3m }, after: 1m, do: [{ restore: [etcd-a-0] }, { wait: 1m }, { addMember: etcd-b-0 }] }";
  const failures = [dark("b", "10m").replace(" }", " }, for: 5m"), dark("c", "10m")].join();

  it("undoes what was done since, and counts it", () => {
    const scale = "{ name: scale, at: 5m, do: [{ scale: { of: deployment/default/web, replicas: 4 } }] }";
    const { cluster: own, run, voters } = cluster(THREE, failures, [save, scale, rescue].join(), false);
    run(9.9);
    const before = readyPods(own);
    expect(before).toHaveLength(4);
    run(13);
    expect(own.api.writable(0)).toBe(false);
    run(30);
    expect(voters()).toEqual(["etcd-a-0", "etcd-b-0"]);
    expect(own.store.deployments[0]?.replicas).toBe(2);
    // The pods of before the backup were there all the time; those that came later are gone.
    expect(readyPods(own)).toEqual(before.slice(0, 2));
    const { metrics } = own.results(0);
    const figure = (name: string) =>
      metrics.find(({ metric, of }) => metric === name && of === "etcd/objects")?.value;
    expect(figure("rpo")).toBeGreaterThan(6 * 60 - 1);
    expect(figure("rpo")).toBeLessThan(6 * 60 + 5);
    expect(figure("writesLost")).toBeGreaterThanOrEqual(3);
  });

  it("has pods again that were deleted since: where their node runs they are started, else evicted later", () => {
    const kill = "{ name: kill, at: 5m, do: [{ deletePods: { of: deployment/default/web } }] }";
    const { cluster: own, run } = cluster(THREE, failures, [save, kill, rescue].join(), false);
    run(30);
    const pods = readyPods(own);
    expect(pods).toHaveLength(2);
    expect(pods.every(({ createdUs }) => createdUs > 14 * MINUTE)).toBe(true);
    expect(own.store.livePods.size).toBe(2);
  });

  it("is refused where nobody took one", () => {
    const { cluster: own, run } = cluster(THREE, failures, rescue, false);
    run(14.9);
    expect(own.etcd.leader()).toBe(-1);
    const { conditions = [] } = own.recorder.finish("", 0, "", 0, []);
    expect(conditions.find(({ condition }) => condition === "notRecovered")?.detail).toBe(
      "no backup was taken",
    );
  });
});

function readyPods({ store }: Cluster): PodRecord[] {
  return [...store.livePods].filter(({ ready }) => ready);
}
