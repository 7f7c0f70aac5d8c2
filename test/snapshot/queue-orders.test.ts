/** Tests the policies that order the scheduling queue, by scheduling the Pending pods of a snapshot. */
import { describe, expect, it } from "vitest";
import { schedulePending } from "../../src/placement/schedule.ts";
import { definePolicy } from "../../src/policies/policy.ts";
import { defaultProfile, withPolicy } from "../../src/policies/profiles.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { clusterOf, type Json, nodeJson, objectsOf } from "./support.ts";

const pod = (namespace: string, name: string, requests: Json, labels: Json = {}): Json => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { namespace, name, labels },
  spec: { containers: [{ name: "c", image: "c", resources: { requests } }] },
});

/** Returns the names of the scheduled pods, in the order in which they were bound. */
function placedBy(policy: string, items: readonly Json[]): string[] {
  const cluster = clusterOf(objectsOf(items), {
    profiles: [{ ...withPolicy(defaultProfile(), policy), tieBreak: "name" }],
  });
  const { placements } = schedulePending(cluster);
  return placements.flatMap(({ pod: key, outcome }) => (outcome.kind === "placed" ? [key] : []));
}

describe("DominantResourceFairness", () => {
  // This is the example from the Dominant Resource Fairness paper (NSDI 2011, section 4.1). The cluster has 9
  // CPUs and 18 GB. Each task of user A needs 1 CPU and 4 GB, and each task of user B needs 3 CPUs and 1 GB.
  const users = [
    ...Array.from({ length: 6 }, (_, i) => pod("b", `b${i}`, { cpu: "3", memory: "1Gi" })),
    ...Array.from({ length: 6 }, (_, i) => pod("a", `a${i}`, { cpu: "1", memory: "4Gi" })),
  ];
  const node = nodeJson("n", { cpu: "9", memory: "18Gi" });

  it("gives both users two thirds of their dominant resource, in the order of the paper's table 1", () => {
    const placed = placedBy("DominantResourceFairness", [node, ...users]);
    expect(placed).toEqual(["b/b0", "a/a0", "a/a1", "b/b1", "a/a2"]);
  });

  it("differs from the default order, in which the first user takes everything", () => {
    expect(placedBy("PrioritySort", [node, ...users])).toEqual(["b/b0", "b/b1", "b/b2"]);
  });
});

describe("a policy that holds jobs back", () => {
  it("leaves their pods Pending with its reason, and sees the jobs that were placed before", () => {
    const own = definePolicy({
      name: "OneEach",
      create: ({ jobs }) => ({
        hold: (_view, job) => (jobs.running.some(({ user }) => user === job.user) ? "has a pod" : undefined),
      }),
    });
    const items = [
      nodeJson("n", { cpu: "9" }),
      ...["a0", "a1", "b0"].map((name) => pod(name[0] ?? "", name, {})),
    ];
    const options = { profiles: [withPolicy(defaultProfile(), "OneEach")], registry: registryWith([own]) };
    const { placements } = schedulePending(clusterOf(objectsOf(items), options));
    expect(placements.map(({ outcome }) => ("message" in outcome ? outcome.message : outcome.kind))).toEqual([
      "placed",
      "has a pod",
      "placed",
    ]);
  });
});

describe("Fcfs", () => {
  it("does not wait for the missing pods of a gang, because no time passes", () => {
    const gang = {
      apiVersion: "scheduling.k8s.io/v1alpha2",
      kind: "PodGroup",
      metadata: { namespace: "a", name: "g" },
      spec: { schedulingPolicy: { gang: { minCount: 3 } } },
    };
    const spec = { containers: [{ name: "c", image: "c" }], schedulingGroup: { podGroupName: "g" } };
    const items = [
      nodeJson("n", { cpu: "9" }),
      gang,
      { ...pod("a", "member", {}), spec },
      pod("a", "later", {}),
    ];
    expect(placedBy("Fcfs", items)).toEqual(["a/later"]);
  });
});

describe("Coscheduling", () => {
  it("releases the nodes of a group that does not fit to the next group", () => {
    const group = (name: string, minMember: number): Json => ({
      apiVersion: "scheduling.x-k8s.io/v1alpha1",
      kind: "PodGroup",
      metadata: { namespace: "default", name },
      spec: { minMember },
    });
    const of = (name: string, count: number): Json[] =>
      Array.from({ length: count }, (_, i) =>
        pod("default", `${name}-${i}`, { cpu: "2" }, { "scheduling.x-k8s.io/pod-group": name }),
      );
    const nodes = ["x", "y", "z"].map((name) => nodeJson(name, { cpu: "2" }));
    const items = [...nodes, group("large", 4), ...of("large", 4), group("small", 2), ...of("small", 2)];
    expect(placedBy("Coscheduling", items)).toEqual(["default/small-0", "default/small-1"]);
  });
});
