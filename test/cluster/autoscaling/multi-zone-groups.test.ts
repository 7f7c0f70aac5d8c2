/** Tests node groups that span several zones, with a pod that needs a new node in zone c. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { scenarioOf, started, workload } from "../load/growth-scenarios.ts";
import { compiledOf } from "../scenarios.ts";

const allocatable = { cpu: "4", memory: "4Gi" };
const ZONES = ["a", "b", "c"];
const GROUP = { name: "w", max: 9, zones: ZONES, template: { allocatable } };

function scenario(counts: readonly number[], provider: string, nodes: object = {}) {
  const centres = ZONES.map((name, index) => ({
    name,
    nodePools: [
      { name: "w", count: counts[index], allocatable },
      { name: "small", count: 1, allocatable: { ...allocatable, cpu: "1" } },
    ],
  }));
  const pod = { nodeSelector: { "topology.kubernetes.io/zone": "c" } };
  const db = workload("Deployment", "db", { requests: { cpu: "3" } }, pod, {
    replicas: (counts[2] ?? 0) + 1,
  });
  return scenarioOf({
    provider,
    topology: { sites: [{ name: "lab", centres }] },
    autoscaling: { nodes: { provisioning: "2m", groups: [GROUP], ...nodes } },
    workload: { objects: [db] },
  });
}

function launches(...given: Parameters<typeof scenario>) {
  const { cluster, finish } = started(scenario(...given));
  finish();
  return cluster.nodeGroups?.launches() ?? [];
}

const groupsOf = (...given: Parameters<typeof launches>) => launches(...given).map(({ group }) => group);

describe("a node group with several zones", () => {
  it.each(["eks", "aks"])("does not grow on %s for a zone in which it has no node", (provider) => {
    expect(groupsOf([1, 0, 0], provider)).toEqual([]);
  });

  it("grows in its emptiest zone, and tries again only when that node has registered", () => {
    const all = launches([2, 0, 1], "eks");
    expect([all[0]?.group, all.at(-1)?.group]).toEqual(["b/w", "c/w"]);
    expect((all[1]?.atUs ?? 0) - (all[0]?.atUs ?? 0)).toBeGreaterThanOrEqual(2 * MINUTE);
  });

  it("is judged by its first zone on EKS while it is empty", () => {
    expect(groupsOf([0, 0, 0], "eks")).toEqual([]);
    expect(groupsOf([0, 0, 0], "eks", { groups: [{ ...GROUP, zones: ["c", "a"] }] })).not.toEqual([]);
  });

  it("is judged by any of its zones on AKS while it is empty", () => {
    expect(groupsOf([0, 0, 0], "aks")).not.toEqual([]);
  });

  it("gets the pod's zone on GKE and under Karpenter", () => {
    expect(groupsOf([1, 0, 0], "gke")).toEqual(["c/w"]);
    expect(groupsOf([1, 0, 0], "eks", { by: "karpenter" })).toEqual(["c/w"]);
  });

  it.each([[[3, 0, 1]], [[2, 1, 0]], [[0, 0, 0]]])(
    "behaves as it does without cached plans, with the nodes %j",
    (counts) => {
      const { model, policies } = compiledOf(scenario(counts, "aks"));
      const run = (reference: boolean) =>
        simulate({ ...model, horizonUs: 25 * MINUTE }, present(policies[0], "there is a policy"), 0, {
          events: true,
          reference,
        }).events;
      expect(run(false)).toEqual(run(true));
    },
  );

  it("helps the pod once it is one group for each zone", () => {
    const groups = ZONES.map((zone) => ({ ...GROUP, name: zone, zones: [zone] }));
    expect(groupsOf([1, 0, 0], "aks", { groups })).toEqual(["c/c"]);
  });
});
