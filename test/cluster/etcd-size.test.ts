/** Tests a full etcd database and its maintenance in a Scenario. */

import { describe, expect, it } from "vitest";
import type { Replication } from "../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { expectRefusal } from "./refusal.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

const FILES = {
  "web.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec: { replicas: 2, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: web }] } } }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }`,
};
const POOLS = 'nodePools: [{ name: w, count: 2, allocatable: { cpu: "8", memory: 8Gi } }]';
const TRAFFIC = "traffic: [{ service: default/web, from: { a: 10/s } }]";

function scenario(controlPlane: string, actors = "", more = "", traffic = TRAFFIC) {
  return compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: size }
spec:
  warmUp: 1m
  horizon: 15m
  topology: { sites: [{ name: m, centres: [{ name: a, ${POOLS} }, { name: b, ${POOLS} }, { name: c }] }] }
  controlPlane: { ${controlPlane} }
  workload: { manifests: [web.yaml], ${traffic} }
  actors: [${actors}]
  ${more}`,
    FILES,
  );
}

function run(...parameters: Parameters<typeof scenario>): Replication {
  const { model, policies } = scenario(...parameters);
  return simulate(model, policies[0] ?? expect.unreachable(), 0);
}

const rowsOf = ({ conditions = [] }: Replication, name: string) =>
  conditions.filter(({ condition }) => condition === name);

/** It is full after two minutes. */
const FILLING = "etcd: { liveData: 1848Mi, growth: 100Mi/m }";
const runbook = (steps: string) =>
  `{ name: on-call, when: { etcdNoSpaceFor: 1m }, after: 3m, do: [${steps}] }`;
const RECOVERY = runbook("{ deleteKeys: 90% }, { compact: true }, { defragment: {} }, { disarm: true }");
const SCALE = "{ name: scale, at: 3m, do: [{ scale: { of: deployment/default/web, replicas: 3 } }] }";

describe("a full database", () => {
  it("stops the controllers, leaves nodes and endpoints alone, and lets everything resume after the runbook", () => {
    const failure = "failures: [{ kind: power, scope: { node: b-w-0 }, at: 3m }]";
    const { cluster } = clusterOf(scenario(FILLING, `${RECOVERY}, ${SCALE}`, failure));
    const state = () => ({
      leaders: cluster.controllerElection.leaders().length + cluster.schedulerElection.leaders().length,
      readyNodes: cluster.store.nodes.filter(({ ready }) => ready === "True").length,
      replicas: cluster.store.deployment(0).replicas,
    });
    cluster.sim.run(150 * SECOND);
    const { revision } = cluster.store;
    cluster.sim.run(6 * MINUTE);
    expect(state()).toEqual({ leaders: 0, readyNodes: 4, replicas: 2 });
    expect(cluster.store.revision).toBe(revision);
    // The candidates could read the expired leases all along, so they need not wait for them again.
    cluster.sim.run(6 * MINUTE + 25 * SECOND);
    expect(state().leaders).toBe(2);
    cluster.sim.run(8 * MINUTE);
    expect(state()).toEqual({ leaders: 2, readyNodes: 3, replicas: 3 });
  });

  it("is reported as the cause of the lost leaders and of the operator's retries, and fails no request", () => {
    const result = run(FILLING, `${RECOVERY}, ${SCALE}`);
    const [alarm] = rowsOf(result, "noSpace");
    expect(alarm).toMatchObject({
      cause: "liveData",
      facts: { database: { compactionUs: 5 * MINUTE, missingSteps: [] } },
    });
    expect((alarm?.fromUs ?? 0) / SECOND).toBeCloseTo(120, -0.5);
    expect([...rowsOf(result, "noLeader"), ...rowsOf(result, "noAccess")].map(({ cause }) => cause)).toEqual([
      "noSpace",
      "noSpace",
      "noSpace",
    ]);
    expect([rowsOf(result, "defragmenting").length, rowsOf(result, "notReady").length]).toEqual([3, 0]);
    expect(result.causes?.filter(({ fromUs }) => fromUs < (alarm?.untilUs ?? Infinity))).toEqual([]);
  });

  it.each([
    ["3.5", 2],
    ["3.6", 1],
  ])("with etcd %s, has %i alarms if a member misses the runbook and 20,000 writes", (version, alarms) => {
    const failure = "failures: [{ kind: power, scope: { centre: c }, at: 3m, for: 7m }]";
    const result = run(FILLING.replace("{", `{ version: ${version},`), RECOVERY, failure);
    expect(rowsOf(result, "noSpace")).toHaveLength(alarms);
  });

  it("equals the reference run if a member of etcd 3.6 needs the leader's file", () => {
    const failure = "failures: [{ kind: power, scope: { centre: c }, at: 3m, for: 7m }]";
    const { model, policies } = scenario(FILLING.replace("{", "{ version: 3.6,"), RECOVERY, failure);
    const runWith = (reference: boolean) =>
      simulate(model, policies[0] ?? expect.unreachable(), 0, { reference });
    expect(runWith(false).digest).toBe(runWith(true).digest);
  });

  it("returns if the runbook defragments only one member", () => {
    const result = run(
      FILLING,
      runbook(
        "{ deleteKeys: 1Gi }, { compact: true }, { defragment: { member: etcd-a-0 } }, { disarm: true }",
      ),
    );
    expect(
      rowsOf(result, "noSpace")
        .slice(0, 2)
        .map(({ cause }) => cause),
    ).toEqual(["liveData", "freePages"]);
  });

  it("lets an operator delete a Node, but no pod", () => {
    const actors =
      "{ name: clean, at: 3m, do: [{ deleteNode: { node: b-w-1 } }, { deletePods: { of: deployment/default/web, force: true } }] }";
    const steps = run(FILLING, actors).runbooks?.[0]?.steps ?? [];
    expect(steps.map(({ endUs }) => endUs !== null)).toEqual([true, false]);
  });

  it("is prevented by the API server's compaction, unless that is off", () => {
    const causes = (more: string) =>
      rowsOf(run(`etcd: { rewrites: 180Mi/m, ${more} }`), "noSpace").map(({ cause }) => cause);
    expect([causes(""), causes("compactionInterval: 0s")]).toEqual([[], ["neverCompacted"]]);
  });

  it("affects only its own cluster", () => {
    const clusters = `clusters: [{ name: one, centres: [a, c] }, { name: two, centres: [b], controlPlane: { ${FILLING} } }]`;
    const result = run("", RECOVERY.replace("when:", "cluster: two, when:"), clusters);
    const rows = [...rowsOf(result, "noSpace"), ...rowsOf(result, "noLeader")];
    expect(rows.map(({ cluster, cause, untilUs }) => [cluster, cause, untilUs !== null])).toEqual([
      ["two", "liveData", true],
      ["two", "noSpace", true],
      ["two", "noSpace", true],
    ]);
  });
});

describe("a planned defragmentation", () => {
  const defragment = (time: string) =>
    `{ name: cron, at: 2m, do: [{ defragment: { member: etcd-a-0, for: ${time} } }] }`;

  it.each([
    ["5s", [0]],
    ["17s", []],
  ])("of %s leaves the controller managers %j leading, and causes no election", (time, leaders) => {
    const { cluster } = clusterOf(scenario("", defragment(time)));
    cluster.sim.run(2 * MINUTE + 14 * SECOND);
    expect([cluster.etcd.leader(), cluster.controllerElection.leaders(), cluster.api.writable(1)]).toEqual([
      0,
      leaders,
      true,
    ]);
  });

  it("is the cause if no other instance can take over", () => {
    const result = run("controllerManager: { instances: [a] }", defragment("2m"));
    expect(rowsOf(result, "noLeader")).toMatchObject([
      { of: "kube-controller-manager", cause: "defragmenting" },
    ]);
  });

  it("lists its default time as an assumption", () => {
    expect(
      scenario(FILLING, RECOVERY)
        .assumptions?.map(({ text }) => text)
        .join(),
    ).toContain("9s for each GB");
  });
});

it.each([
  [`managed: true, ${FILLING}`, "", "controlPlane.etcd"],
  [`mode: ideal, ${FILLING}`, "", "etcd.liveData"],
  ["managed: true", RECOVERY, "when.etcdNoSpaceFor"],
  ["", RECOVERY, "when.etcdNoSpaceFor"],
  ["etcd: { liveData: 1Gi, quota: 100m }", "", "etcd.quota"],
  [FILLING, runbook('{ deleteKeys: "150%" }'), "deleteKeys"],
  ["etcd: { liveData: 1Gi, fileSize: 1Mi }", "", "etcd.fileSize"],
])("refuses { %s } with the actors [%s]", (controlPlane, actors, path) => {
  expectRefusal(() => scenario(controlPlane, actors, "", ""), path);
});
