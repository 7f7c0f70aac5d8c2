/** Tests control planes that run outside the cluster or on its nodes. Every run checks the invariants. */

import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { locationName } from "../../src/cluster/network/rules/locations.ts";
import { expectRefusal } from "./refusal.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

const STACKED = "controlPlane: { nodes: [n0, n1, n2] }";

/** Nodes n0 to n2 are in zone a, and n3 is in zone b. `labels` are those of n0. */
function study(fields: readonly string[], labels = "") {
  const nodes = ["a", "a", "a", "b"].map(
    (zone, id) => `
apiVersion: v1
kind: Node
metadata: { name: n${id}, labels: { topology.kubernetes.io/zone: ${zone}, ${id === 0 ? labels : ""} } }
status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } }`,
  );
  const text = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: placement }
spec:
  horizon: 20m
  workload: { manifests: [nodes.yaml] }
  ${fields.join("\n  ")}`;
  return compiledOf(text, { "nodes.yaml": nodes.join("\n---") });
}

function run(...fields: string[]) {
  const compiled = study(fields);
  const { cluster } = clusterOf(compiled);
  return (untilUs: number) => {
    cluster.sim.run(untilUs);
    return {
      notReady: cluster.store.nodes.flatMap(({ id, ready }) => (ready === "True" ? [] : [id])),
      leaders: cluster.controllerElection.leaders().map((id) => locationName(compiled.model, id)),
      members: cluster.etcd.nodes().length,
    };
  };
}

describe("a managed control plane", () => {
  it.each(["power", "isolate"])("marks the nodes NotReady when their zone suffers a %s failure", (kind) => {
    const at = run(
      "controlPlane: { managed: true }",
      `failures: [{ kind: ${kind}, scope: { zone: a }, at: 2m, for: 5m }]`,
    );
    expect(at(4 * MINUTE)).toEqual({ notReady: [0, 1, 2], leaders: ["managed"], members: 0 });
    expect(at(12 * MINUTE).notReady).toEqual([]);
  });

  it("has no etcd member to fail", () => {
    const failures = "failures: [{ kind: crash, scope: { eachEtcdMember: true }, at: 2m }]";
    expectRefusal(() => study(["controlPlane: { managed: true }", failures]), "scope.eachEtcdMember");
  });
});

describe("a stacked control plane", () => {
  it.each(["power", "isolate", "shutdown"])("moves the leader away from a node with a %s failure", (kind) => {
    const at = run(STACKED, `failures: [{ kind: ${kind}, scope: { node: n0 }, at: 2m }]`);
    expect(at(MINUTE).leaders).toEqual(["n0"]);
    expect(at(5 * MINUTE)).toMatchObject({ notReady: [0], leaders: [expect.stringMatching(/n[12]/)] });
  });

  it("does nothing without a quorum, and resumes once a node has booted", () => {
    const at = run(
      STACKED,
      "kubelet: { boot: 2m }",
      "failures: [{ kind: power, scope: { node: n0 }, at: 2m }, { kind: power, scope: { node: n1 }, at: 2m, for: 5m }]",
    );
    expect(at(9 * MINUTE - SECOND)).toEqual({ notReady: [], leaders: [], members: 1 });
    expect(at(12 * MINUTE)).toMatchObject({ notReady: [0], members: 2 });
  });

  it("survives on one server if the datastore is external", () => {
    const at = run(
      "controlPlane: { nodes: [n0, n1, n2], etcd: { external: true } }",
      "failures: [{ kind: power, scope: { all: [{ node: n0 }, { node: n1 }] }, at: 2m }]",
    );
    expect(at(5 * MINUTE)).toEqual({ notReady: [0, 1], leaders: ["n2"], members: 0 });
  });

  it("stops with its dedicated etcd node", () => {
    const at = run(
      "controlPlane: { nodes: [n0], etcd: { nodes: [n3] } }",
      "failures: [{ kind: power, scope: { zone: b }, at: 2m }]",
    );
    expect(at(5 * MINUTE)).toEqual({ notReady: [], leaders: [], members: 0 });
  });

  it("rejects unknown nodes and contradictory fields", () => {
    expect(() => study(["controlPlane: { nodes: [n9] }"])).toThrow(/nodes\[0\].*n9/);
    expect(() => study(["controlPlane: { managed: true, nodes: [n0] }"])).toThrow("together with managed");
  });
});

describe("a scenario with the Nodes of a managed cluster", () => {
  const EKS = "eks.amazonaws.com/nodegroup: main";

  it("gets a managed control plane, and says so", () => {
    const { model, assumptions } = study([], EKS);
    expect(model.controlPlane.etcd.members).toEqual([]);
    expect(assumptions?.map(({ text }) => text).join()).toContain("managed control plane (EKS)");
  });

  it.each([
    "controlPlane: { controllerManager: { nodeMonitorGracePeriod: 40s } }",
    "failures: [{ kind: crash, scope: { etcdMember: etcd-a-0 }, at: 2m }]",
  ])("keeps the default control plane with %s", (field) => {
    const { model, assumptions } = study([field], EKS);
    expect(model.controlPlane.etcd.members).toHaveLength(3);
    expect(assumptions?.map(({ text }) => text).join()).toContain("suggest controlPlane.managed");
  });
});
