/**
 * Tests the placement policies from the research literature, such as BestFit and DotProduct, on a few nodes.
 * The expected values are calculated by hand.
 */
import { describe, expect, it } from "vitest";
import { freeFractionAfter } from "../../src/policies/view-helpers.ts";
import { type NodeFixture, type PodFixture, SmallFramework } from "./small-framework.ts";

const gpuNode = (cpu: string, gpu: string): NodeFixture => ({
  allocatable: { cpu, memory: "0", "x.io/gpu": gpu },
});
const requesting = (cpu: string, gpu = "0"): PodFixture => ({
  containers: [{ requests: { cpu, "x.io/gpu": gpu } }],
});

/** Schedules the pods in order with the policy. Returns their nodes, with -1 for a pod that does not fit. */
function placed(
  small: SmallFramework,
  policy: string,
  fixtures: readonly PodFixture[],
  seed = "test",
): number[] {
  const framework = small.framework({ only: policy, seed, profile: { tieBreak: "first" } });
  return fixtures.map((fixture) => {
    const pod = small.pod(fixture);
    const decision = framework.schedule(pod);
    if (decision.kind !== "scheduled") return -1;
    small.cache.addPod(pod, decision.node);
    return decision.node;
  });
}

const times = (count: number, fixtures: PodFixture) => Array.from({ length: count }, () => fixtures);

describe("the free fraction after placing a pod", () => {
  it("is the mean over the resources that the node has", () => {
    const small = new SmallFramework({
      both: gpuNode("8", "4"),
      plain: { allocatable: { cpu: "8", memory: "0" } },
      none: { allocatable: { memory: "0" } },
    });
    small.on(0, requesting("2", "1"));
    const pod = small.pod(requesting("2", "1"));
    // With the pod, the first node has 4 of 8 CPUs and 2 of 4 GPUs free, so the mean is 0.5. The second node
    // has only CPUs, of which 6 of 8 are free. The third node has no resources and gets 0.
    expect([0, 1, 2].map((node) => freeFractionAfter(small.cache, pod, node))).toEqual([0.5, 0.75, 0]);
  });
});

describe("the research policies", () => {
  it("FirstFit fills the first node before it goes to the next", () => {
    const small = new SmallFramework({ a: "2", b: "1", c: "2" });
    expect(placed(small, "FirstFit", times(6, { cpu: "1" }))).toEqual([0, 0, 1, 2, 2, -1]);
  });

  it("BestFit takes the fullest node that fits, WorstFit the emptiest", () => {
    const nodes = { a: gpuNode("8", "4"), b: gpuNode("4", "4"), c: gpuNode("16", "4") };
    // BestFit picks the node with the lowest mean free fraction of CPU and GPU. The pods use no GPU, so CPU
    // decides. The first 4-CPU pod would leave 1/2 of the CPU free on a, none on b and 3/4 on c, so it goes
    // to b. The next two fill a.
    expect(
      placed(new SmallFramework(nodes), "BestFit", [requesting("4"), requesting("4"), requesting("4")]),
    ).toEqual([1, 0, 0]);
    // WorstFit first picks c, which keeps 3/4 of its CPU free. For the second pod, a and c would both keep
    // 1/2, and a wins the tie because it comes first. The third pod goes to c again.
    expect(
      placed(new SmallFramework(nodes), "WorstFit", [requesting("4"), requesting("4"), requesting("4")]),
    ).toEqual([2, 0, 2]);
  });

  it("PowerOfTwo takes the emptier of two sampled nodes, and balances better than Random", () => {
    const pair = new SmallFramework({ a: "8", b: "8" });
    pair.on(0, { cpu: "4" });
    // With two nodes both are sampled, so the emptier one wins until they are equal.
    expect(placed(pair, "PowerOfTwo", times(4, { cpu: "1" }))).toEqual([1, 1, 1, 1]);
    const fullest = (policy: string): number => {
      const nodes = Object.fromEntries(Array.from({ length: 40 }, (_, node) => [`n${node}`, "64"]));
      const counts = new Map<number, number>();
      for (const node of placed(new SmallFramework(nodes), policy, times(400, { cpu: "1" })))
        counts.set(node, (counts.get(node) ?? 0) + 1);
      return Math.max(...counts.values());
    };
    expect(fullest("PowerOfTwo")).toBeLessThanOrEqual(13);
    expect(fullest("Random")).toBeGreaterThanOrEqual(15);
    expect(placed(new SmallFramework({ only: "2" }), "PowerOfTwo", times(3, { cpu: "1" }))).toEqual([
      0, 0, -1,
    ]);
  });

  it("DotProduct takes the node with the smallest dot product of request and free capacity", () => {
    // For CPU and for GPUs, the policy multiplies the pod's request by the node's free capacity, both as
    // fractions of allocatable, and adds the two products. The pod requests 4 CPUs and 1 GPU.
    // - Node a is empty: 4/8 × 1 + 1/4 × 1 = 0.75.
    // - Node b is empty: 4/32 × 1 + 1/8 × 1 = 0.25, the smallest.
    // - Node c has 4 of 8 CPUs and 1 of 4 GPUs free: 4/8 × 4/8 + 1/4 × 1/4 = 0.3125.
    const small = new SmallFramework({ a: gpuNode("8", "4"), b: gpuNode("32", "8"), c: gpuNode("8", "4") });
    small.on(2, requesting("4", "3"));
    expect(placed(small, "DotProduct", [requesting("4", "1")])).toEqual([1]);
    small.cache.removeNode(1);
    expect(placed(small, "DotProduct", [requesting("4", "1")])).toEqual([2]);
  });

  it("TargetLoadPacking fills nodes up to 40 %, then takes the emptiest", () => {
    // Each pod is predicted to use 1.5 times its request, or 15 % of a node. The score rises with usage up to
    // the 40 % target and drops above it. A node's first and second pods (15 % and 30 %) score 63 and 85, and
    // its third and fourth (45 % and 60 %) score 37 and 27.
    const small = new SmallFramework({ a: "10", b: "10", c: "10" });
    expect(placed(small, "TargetLoadPacking", times(10, { cpu: "1" }))).toEqual([
      0, 0, 1, 1, 2, 2, 0, 1, 2, 0,
    ]);
  });

  it("RoundRobin continues from the last node used and skips full nodes", () => {
    const small = new SmallFramework({ a: "3", b: "1", c: "3" });
    expect(placed(small, "RoundRobin", times(7, { cpu: "1" }))).toEqual([0, 1, 2, 0, 2, 0, 2]);
  });

  it("Random chooses uniformly, and reproducibly for the same seed", () => {
    const nodes = { a: "9000", b: "9000", c: { unschedulable: true }, d: "9000" };
    const podsMax = { allocatable: { cpu: "9000", pods: "9000" } };
    const roomy = { ...nodes, a: podsMax, b: podsMax, d: podsMax };
    const fixtures = times(3000, { cpu: "1m" });
    const first = placed(new SmallFramework(roomy), "Random", fixtures);
    // With 3,000 uniform choices among three nodes, each count has a mean of 1,000 and a standard deviation
    // of 26. The test allows four standard deviations.
    for (const node of [0, 1, 3]) {
      expect(Math.abs(first.filter((chosen) => chosen === node).length - 1000)).toBeLessThan(4 * 26);
    }
    expect(placed(new SmallFramework(roomy), "Random", fixtures)).toEqual(first);
    expect(placed(new SmallFramework(roomy), "Random", fixtures, "another")).not.toEqual(first);
  });
});
