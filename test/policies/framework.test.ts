import { describe, expect, it, vi } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { DryRunShortcuts } from "../../src/policies/fast/dry-run-shortcuts.ts";
import { FastScan } from "../../src/policies/fast/fast-scan.ts";
import type { Decision } from "../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import type { PluginFactory } from "../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import { feasibleNodesToFind } from "../../src/policies/framework/sampling.ts";
import { definePolicy } from "../../src/policies/policy.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { type NodeFixture, SmallFramework } from "./small-framework.ts";

function messageOf(decision: Decision): string {
  return decision.kind === "unschedulable" ? decision.message : `scheduled on ${decision.node}`;
}

/** Returns `count` nodes named n000, n001 and so on, with one CPU each. */
function manyNodes(count: number): Record<string, string | NodeFixture> {
  return Object.fromEntries(Array.from({ length: count }, (_, i) => [`n${String(i).padStart(3, "0")}`, "1"]));
}

/** Returns a policy that gives node i the score `scores[i]`, or 0 if the array has no such entry. */
function scoring(scores: readonly number[]): PluginFactory {
  return definePolicy({ name: "Table", dependsOn: "facts", score: (_view, _pod, node) => scores[node] ?? 0 });
}

describe("an unschedulable pod", () => {
  const NOT_HELPFUL = "no new claims to deallocate, preemption: 0/4 nodes are available:";

  it("gets a message that lists each reason with its count, sorted as text", () => {
    const small = new SmallFramework({
      a: { allocatable: { cpu: "1", memory: "1Mi" } },
      b: { allocatable: { cpu: "1" } },
      c: { unschedulable: true },
      d: { taints: [{ key: "k", value: "v", effect: "NoExecute" }] },
    });
    const pod = small.pod({ containers: [{ requests: { cpu: "2", memory: "1Gi" } }] });
    const decision = small.framework().schedule(pod);
    // Verbatim from kube-scheduler.
    expect(messageOf(decision)).toBe(
      "0/4 nodes are available: 1 Insufficient memory, 1 node(s) had untolerated taint {k: v}, " +
        "1 node(s) were unschedulable, 2 Insufficient cpu. " +
        `${NOT_HELPFUL} 4 Preemption is not helpful for scheduling.`,
    );
    expect(decision).toMatchObject({
      kind: "unschedulable",
      evaluated: 4,
      preemption: { kind: "unschedulable" },
    });
    const plugins = decision.kind === "unschedulable" ? [...decision.plugins].sort() : [];
    expect(plugins).toEqual(["NodeResourcesFit", "NodeUnschedulable", "TaintToleration"]);
    const rejections = decision.kind === "unschedulable" ? decision.rejections : new Map();
    expect(rejections.size).toBe(4);
    expect(rejections.get(0)?.reasons).toEqual(["Insufficient cpu", "Insufficient memory"]);
    expect(rejections.get(9)).toBeUndefined();
    expect([...rejections.keys()]).toEqual([0, 1, 2, 3]);
  });

  it("gets a special message if the cluster has no nodes", () => {
    const small = new SmallFramework();
    const decision = small.framework().schedule(small.pod());
    // Verbatim from kube-scheduler.
    expect(messageOf(decision)).toBe("no nodes available to schedule pods");
    expect(decision).toMatchObject({ preemption: undefined });
  });

  it("is rejected on the nodes that its node affinity does not name", () => {
    const small = new SmallFramework({ a: "1", b: "1", c: "1", d: "1" });
    const byName = (...values: string[]) => ({
      affinity: {
        nodeAffinity: {
          required: [
            {
              matchExpressions: [],
              matchFields: [{ key: "metadata.name", operator: "In" as const, values }],
            },
          ],
          preferred: [],
        },
      },
    });
    const framework = small.framework();
    const gone = framework.schedule(small.pod(byName("gone")));
    // Verbatim from kube-scheduler.
    expect(messageOf(gone)).toBe(
      "0/4 nodes are available: 4 node(s) didn't satisfy plugin(s) [NodeAffinity]. " +
        `${NOT_HELPFUL} 4 Preemption is not helpful for scheduling.`,
    );
    expect(gone).toMatchObject({ evaluated: 0, plugins: new Set(["NodeAffinity"]) });
    const tooBig = framework.schedule(small.pod({ ...byName("b"), cpu: "2" }));
    expect(messageOf(tooBig)).toMatch(
      /^0\/4 nodes are available: 1 Insufficient cpu, 3 node\(s\) didn't satisfy plugin\(s\) \[NodeAffinity\]\./,
    );
    expect(framework.schedule(small.pod(byName("b")))).toMatchObject({
      kind: "scheduled",
      node: 1,
      evaluated: 1,
    });
  });

  it("is rejected in PreFilter if its node affinity contradicts itself", () => {
    const small = new SmallFramework({ a: "1", b: "1", c: "1", d: "1" });
    const field = (name: string) => ({ key: "metadata.name", operator: "In" as const, values: [name] });
    const term = { matchExpressions: [], matchFields: [field("a"), field("b")] };
    const pod = small.pod({ affinity: { nodeAffinity: { required: [term], preferred: [] } } });
    const decision = small.framework().schedule(pod);
    // The trailing "not found" comes from the PostFilter of DynamicResources. NodeAffinity rejected the pod
    // before the PreFilter of DynamicResources ran, so that plugin finds no state.
    expect(messageOf(decision)).toBe("0/4 nodes are available: pod affinity terms conflict. not found");
    expect(decision).toMatchObject({ evaluated: 0, plugins: new Set(["NodeAffinity"]) });
  });
});

describe("percentageOfNodesToScore", () => {
  it.each([
    // The columns are the number of nodes n, percentageOfNodesToScore, and the number of feasible nodes to
    // find. A percentage of 0 selects the adaptive default of 50 - n/125, but at least 5 %. The result is at
    // least 100 nodes, or all nodes in a smaller cluster.
    [99, 0, 99],
    [100, 0, 100],
    [250, 0, 120],
    [1000, 0, 420],
    [6000, 0, 300],
    [130_000, 0, 6500],
    [1000, 30, 300],
    [200, 30, 100],
    [5000, 100, 5000],
  ])("with %i nodes at %i %%, stops after %i feasible nodes", (nodes, percentage, expected) => {
    expect(feasibleNodesToFind(nodes, percentage)).toBe(expected);
  });

  it("continues where the last scan ended, counting rejected nodes too", () => {
    const nodes = manyNodes(250);
    for (let i = 0; i < 250; i += 10) nodes[`n${String(i).padStart(3, "0")}`] = { unschedulable: true };
    const small = new SmallFramework(nodes);
    const framework = small.framework();
    const scanOnce = () => {
      const { startIndex, nodes: seen } = framework.diagnose(small.pod(), { sampled: true });
      expect(framework.schedule(small.pod())).toMatchObject({
        kind: "scheduled",
        feasible: 120,
        evaluated: seen.length,
      });
      return [startIndex, seen.length];
    };
    // Every tenth node is cordoned, and a scan stops just before the 121st feasible node. The first scan
    // covers nodes 0 to 133, of which 14 are cordoned. The second covers nodes 134 to 249 (116 nodes, 105
    // feasible) and wraps around to nodes 0 to 16 (17 nodes, 15 feasible).
    expect(scanOnce()).toEqual([0, 134]);
    expect(scanOnce()).toEqual([134, 116 + 17]);
    expect(scanOnce()[0]).toBe((134 + 133) % 250);
  });

  it("does not advance the start index when the nominated node is chosen", () => {
    const small = new SmallFramework(manyNodes(250));
    const framework = small.framework();
    const pod = small.pod();
    framework.nominate(pod, 7);
    expect(framework.schedule(pod)).toEqual({ kind: "scheduled", node: 7, feasible: 1, evaluated: 1 });
    expect(framework.diagnose(small.pod(), { sampled: true }).startIndex).toBe(0);
  });

  it("stops at the first feasible node when no plugin scores", () => {
    const small = new SmallFramework(manyNodes(3));
    const plugins = defaultProfile().plugins.map((entry) => ({ ...entry, scoreWeight: 0 }));
    const framework = small.framework({ profile: { plugins } });
    const nodes = [0, 1, 2, 3].map(() => framework.schedule(small.pod()));
    expect(nodes).toEqual(
      [0, 1, 2, 0].map((node) => ({ kind: "scheduled", node, feasible: 1, evaluated: 1 })),
    );
  });
});

describe("the nominated node", () => {
  it("is tried first, and counts only once if it fails and the other nodes are evaluated", () => {
    const small = new SmallFramework({ a: "1", b: { unschedulable: true }, c: "1" });
    const framework = small.framework();
    const pod = small.pod({ cpu: "2" });
    framework.nominate(pod, 1);
    expect(messageOf(framework.schedule(pod))).toMatch(
      /^0\/3 nodes are available: 1 node\(s\) were unschedulable, 2 Insufficient cpu\./,
    );
    const gone = small.pod();
    framework.nominate(gone, 0);
    small.cache.removeNode(0);
    expect(framework.schedule(gone)).toMatchObject({ kind: "scheduled", node: 2 });
  });

  it("reserves capacity against pods of lower or equal priority, but not of higher priority", () => {
    const small = new SmallFramework({ a: "2", b: "2" });
    const framework = small.framework();
    small.on(1, { cpu: "2" });
    const nominated = small.pod({ cpu: "2", priority: 5 });
    framework.nominate(nominated, 0);
    const outcome = (priority: number) => framework.schedule(small.pod({ cpu: "1", priority })).kind;
    expect([4, 5, 6].map(outcome)).toEqual(["unschedulable", "unschedulable", "scheduled"]);
    framework.denominate(nominated);
    expect(outcome(4)).toBe("scheduled");
    expect(nominated.nominatedNode).toBe(-1);
  });

  it("lists the lower-priority nominations that a new one clears", () => {
    const small = new SmallFramework({ a: "1" });
    const pods = [3, 9, 5].map((priority) => small.pod({ priority }));
    for (const pod of pods) small.nominator.nominate(pod, 0);
    expect(small.nominator.lowerPriorityOn(0, 9)).toEqual([pods[0], pods[2]]);
    for (const pod of pods) small.nominator.denominate(pod);
    expect(small.nominator.podsOn(0)).toBeUndefined();
  });
});

describe("node selection", () => {
  it("chooses the highest weighted total", () => {
    const small = new SmallFramework(manyNodes(4));
    const own = [scoring([10, 70, 70, 20])];
    const framework = small.framework({ only: "Table", own, profile: { tieBreak: "first" } });
    expect(framework.schedule(small.pod())).toMatchObject({ node: 1, feasible: 4 });
  });

  it("breaks ties by node order, by lowest name or uniformly at random", () => {
    const nodes = { z: "1", c: "1", a: "1", b: "1" };
    const choose = (tieBreak: "first" | "name" | "random", count = 1) => {
      const small = new SmallFramework(nodes);
      const framework = small.framework({
        only: "Table",
        own: [scoring([50, 50, 50, 0])],
        profile: { tieBreak },
      });
      return Array.from({ length: count }, () => {
        const decision = framework.schedule(small.pod());
        return decision.kind === "scheduled" ? decision.node : -1;
      });
    };
    expect(choose("first")).toEqual([0]);
    expect(choose("name")).toEqual([2]);
    const randomChoices = choose("random", 3000);
    // With 3,000 uniform choices among three nodes, each count has a mean of 1,000 and a standard deviation
    // of 26. The test allows four standard deviations.
    for (const node of [0, 1, 2]) {
      const count = randomChoices.filter((chosen) => chosen === node).length;
      expect(Math.abs(count - 1000)).toBeLessThan(4 * 26);
    }
    expect(randomChoices).not.toContain(3);
    expect(choose("random", 3000)).toEqual(randomChoices);
  });

  it("skips scoring when only one node is feasible", () => {
    const small = new SmallFramework({ a: "1", b: { unschedulable: true } });
    const own = [scoring([1000])];
    const framework = small.framework({ only: "Table", own });
    expect(framework.schedule(small.pod())).toMatchObject({ node: 0, feasible: 1, evaluated: 2 });
  });

  it.each([
    [101, "101"],
    [-1, "-1"],
    [0.5, "0.5"],
    [Number.NaN, "NaN"],
  ])("throws for a policy that scores %d", (score, shown) => {
    const small = new SmallFramework({ a: "1", b: "1" });
    const framework = small.framework({ only: "Table", own: [scoring([0, score])] });
    expect(() => framework.schedule(small.pod())).toThrow(
      `policy Table gave node b the score ${shown} after normalisation; expected an integer 0..100`,
    );
  });
});

describe("a diagnosis", () => {
  it("reports the details of an attempt without affecting the next one", () => {
    const small = new SmallFramework({ a: "4", b: { unschedulable: true }, c: "8" });
    const framework = small.framework();
    const pod = small.pod({ containers: [{ requests: { cpu: "1", memory: "10Gi" } }] });
    const diagnosis = framework.diagnose(pod);
    expect(diagnosis).toEqual(framework.diagnose(pod));
    const [a, b, c] = diagnosis.nodes;
    expect(b).toMatchObject({ kind: "rejected", node: 1, rejection: { plugin: "NodeUnschedulable" } });
    // Both feasible nodes get 3 × 100 from TaintToleration. With the pod, node a has 75 % of its CPU and 90 %
    // of its memory free, so NodeResourcesFit gives their mean, 82. BalancedAllocation gives 100 × (1 - |0.25
    // - 0.1| / 2) = 92 from the used fractions. Node c has 87 % and 90 % free, which gives 88 and 98.
    expect(a).toMatchObject({ kind: "feasible", node: 0, total: 300 + 82 + 92 });
    expect(c).toMatchObject({
      kind: "feasible",
      node: 2,
      total: 300 + 88 + 98,
      scores: [
        { plugin: "TaintToleration", weight: 3, raw: 0, normalized: 100 },
        { plugin: "NodeResourcesFit", weight: 1, raw: 88, normalized: 88 },
        { plugin: "NodeResourcesBalancedAllocation", weight: 1, raw: 98, normalized: 98 },
        { plugin: "ImageLocality", weight: 1, raw: 0, normalized: 0 },
      ],
    });
    expect(framework.schedule(pod)).toMatchObject({ kind: "scheduled", node: 2 });
  });
});

describe("a profile", () => {
  it("gates and sorts the queue, and decides which events requeue a pod", () => {
    const small = new SmallFramework({ a: "1" });
    const framework = small.framework();
    expect(framework.preEnqueue(small.pod({ gates: ["g"] }))?.plugin).toBe("SchedulingGates");
    expect(framework.preEnqueue(small.pod())).toBeUndefined();
    const queued = (pod: PodInfo, sequence: number) => ({ pod, timestampUs: 0, sequence });
    expect(
      framework.compareQueued(queued(small.pod({ priority: 1 }), 2), queued(small.pod(), 1)),
    ).toBeLessThan(0);
    const gone = { kind: "AssignedPodDelete", pod: small.pod() } as const;
    expect(framework.mayRequeue(small.pod(), ["NodeName"], gone)).toBe(false);
    expect(framework.mayRequeue(small.pod(), ["NodeName", "NodeResourcesFit"], gone)).toBe(true);
    expect(framework.mayRequeue(small.pod(), [], gone)).toBe(false);
  });

  it("throws for an unknown plugin, and the registry throws for a duplicate name", () => {
    const small = new SmallFramework({ a: "1" });
    expect(() => small.framework({ only: "Nowhere" })).toThrow(/Nowhere.*registry/);
    expect(() => registryWith([{ ...scoring([]), name: "BestFit" }])).toThrow(
      /BestFit is already registered/,
    );
  });

  it("filters with a user's policy and reports its reason", () => {
    const picky = definePolicy({
      name: "Picky",
      dependsOn: "facts",
      filter: (view, _pod, node) => (view.node(node).name === "a" ? undefined : "node(s) were not called a"),
    });
    const small = new SmallFramework({ a: "1", b: "1", c: "1" });
    const framework = small.framework({ only: "Picky", own: [picky] });
    expect(framework.schedule(small.pod())).toMatchObject({ node: 0 });
    expect(messageOf(framework.schedule(small.pod({ cpu: "2" })))).toMatch(
      "0/3 nodes are available: 3 Insufficient cpu.",
    );
    small.cache.removeNode(0);
    expect(messageOf(framework.schedule(small.pod()))).toMatch(
      "0/2 nodes are available: 2 node(s) were not called a.",
    );
  });
});

it.each([
  [{}, true],
  [{ referenceScan: true }, false],
])("with the options %j, uses the fast scan and the dry-run shortcuts: %s", (options, isFast) => {
  const small = new SmallFramework({ a: "1" });
  small.on(0, { cpu: "1" });
  const framework = new SchedulingFramework(defaultProfile(), registryWith(), {
    cache: small.cache,
    nominator: small.nominator,
    streams: new RandomStreams("test"),
    podDisruptionBudgets: () => [],
    ...options,
  });
  const spies = [vi.spyOn(FastScan.prototype, "begin"), vi.spyOn(DryRunShortcuts.prototype, "of")];
  try {
    const decision = framework.schedule(small.pod({ cpu: "1", priority: 1 }));
    expect(decision).toMatchObject({ preemption: { kind: "nominated" } });
    expect(spies.map((spy) => spy.mock.calls.length > 0)).toEqual([isFast, isFast]);
  } finally {
    vi.restoreAllMocks();
  }
});
