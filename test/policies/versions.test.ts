/** The scheduling rules that changed after Kubernetes 1.34. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Node } from "../../src/kube/api/nodes.ts";
import { toleratesTaint } from "../../src/kube/api/tolerations.ts";
import { clusterVersionOf, type KubernetesVersion } from "../../src/kube/api/version.ts";
import type { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import { compileNode } from "../../src/policies/framework/node.ts";
import { NodeHeap, topOfHeap } from "../../src/policies/framework/node-heap.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { amounts, SmallFramework } from "./small-framework.ts";

const profileFor = (version: KubernetesVersion) => defaultProfile(undefined, version);

describe("NodeResourcesBalancedAllocation", () => {
  it.each([
    { used: {}, pod: { cpu: "1", memory: "2Gi" }, scores: [100, 75] },
    { used: {}, pod: { cpu: "2", memory: "1Gi" }, scores: [81, 65] },
    { used: { cpu: "2", memory: "1Gi" }, pod: { cpu: "500m", memory: "4Gi" }, scores: [100, 84] },
  ])("scores the balance in 1.35 and its change in 1.36: $scores", ({ used, pod, scores }) => {
    const cluster = new SmallFramework({ a: { allocatable: { cpu: "4", memory: "8Gi" } } });
    cluster.on(0, { containers: [{ requests: used }] });
    const found = (["1.35", "1.36"] as const).map((version) => {
      const framework = cluster.framework({ profile: profileFor(version) });
      const [node] = framework.diagnose(cluster.pod({ containers: [{ requests: pod }] })).nodes;
      const all = node?.kind === "feasible" ? node.scores : [];
      return all.find(({ plugin }) => plugin === "NodeResourcesBalancedAllocation")?.normalized;
    });
    expect(found).toEqual(scores);
  });
});

describe("ties since 1.35", () => {
  it("go to the first best node in preorder, so position 3 wins against position 2", () => {
    expect(topOfHeap(Int32Array.of(10, 11, 12, 13), Float64Array.of(1, 1, 2, 2))).toBe(13);
  });

  it("go to the node that a real heap pops first", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(3), { minLength: 1, maxLength: 70, size: "max" }), (scores) => {
        const [nodes, totals] = [Int32Array.from(scores.keys()), Float64Array.from(scores)];
        expect(topOfHeap(nodes, totals)).toBe(new NodeHeap(nodes, totals).pop());
      }),
      { seed: 1 },
    );
  });
});

describe("opportunistic batching", () => {
  const withoutDefaults = { PodTopologySpread: { defaultingType: "List", defaultConstraints: [] } };

  /** Schedules three equal pods, and returns how many nodes each attempt evaluated. */
  function evaluated(version: KubernetesVersion, args: Record<string, unknown>, hostPort: number): number[] {
    const cluster = new SmallFramework({ a: "4", b: "16", c: "8", d: "2" });
    const framework = cluster.framework({ profile: { ...profileFor(version), args } });
    return [1, 2, 3].map(() => {
      const pod = cluster.pod({ containers: [{ requests: { cpu: "1" }, hostPorts: [{ hostPort }] }] });
      const decision = framework.schedule(pod);
      if (decision.kind === "scheduled") cluster.cache.addPod(pod, decision.node);
      return decision.evaluated;
    });
  }

  it("scores only the first of several pods that exclude each other from a node", () => {
    expect(evaluated("1.36", withoutDefaults, 80)).toEqual([4, 1, 1]);
  });

  it("does nothing in 1.34, in the default profile, or if a second pod fits on the node", () => {
    expect(evaluated("1.34", withoutDefaults, 80)).toEqual([4, 4, 4]);
    expect(evaluated("1.36", {}, 80)).toEqual([4, 4, 4]);
    expect(evaluated("1.36", withoutDefaults, 0)).toEqual([4, 4, 4]);
  });
});

it("NodeDeclaredFeatures rejects only the nodes that are known to lack a feature", () => {
  const cluster = new SmallFramework({ unknown: "4" });
  const facts = {
    labels: {},
    taints: [],
    unschedulable: false,
    images: [],
    allocatable: amounts({ pods: "9" }),
  };
  for (const [id, declaredFeatures] of [[], ["Feature"]].entries())
    cluster.cache.addNode(
      compileNode({ ...facts, name: `n${id}`, declaredFeatures }, id + 1, cluster.resources),
    );
  const plain = cluster.pod();
  const pod: PodInfo = { ...plain, shape: { ...plain.shape, requiredNodeFeatures: ["Feature"] } };
  const rejecting = (framework: SchedulingFramework) =>
    [0, 1, 2].map((node) => framework.check(pod, node)?.plugin);
  expect(rejecting(cluster.framework({ profile: profileFor("1.36") }))).toEqual([
    undefined,
    "NodeDeclaredFeatures",
    undefined,
  ]);
});

it.each([
  ["Gt", "950", "990", true],
  ["Gt", "950", "950", false],
  ["Lt", "0", "-1", true],
  ["Gt", "9007199254740992", "9007199254740993", true],
  ["Gt", "1", "007", false],
  ["Gt", "1", "9223372036854775808", false],
] as const)("the toleration %s %s against the taint %s gives %s", (operator, bound, value, expected) => {
  const toleration = { key: "sla", operator, value: bound, effect: "" } as const;
  expect(toleratesTaint(toleration, { key: "sla", value, effect: "NoSchedule" })).toBe(expected);
});

it.each([
  [["v1.35.4-eks-1", "v1.36.0+k3s1"], { release: "1.36", modelled: "1.36" }],
  [["v1.29.1"], { release: "1.29", modelled: "1.34" }],
  [["v1.40.0"], { release: "1.40", modelled: "1.36" }],
  [["fake"], undefined],
])("kubelets %j give the cluster's version", (versions, expected) => {
  const nodes = versions.map((kubeletVersion) => ({ kind: "Node", kubeletVersion }) as Node);
  expect(clusterVersionOf(nodes)).toEqual(expected);
});
