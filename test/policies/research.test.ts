/** The research policies on a few nodes, with expected values calculated from the rules. */
import { describe, expect, it } from "vitest";
import { freeFractionAfter } from "../../src/policies/view-helpers.js";
import { type NodeFixture, type PodFixture, SmallFramework } from "./small-framework.js";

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
    // First node: cpu (8-2-2)/8 = 1/2 and gpu (4-1-1)/4 = 1/2. Second node: only cpu, 6/8. Third node: no
    // resources.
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
    // Free fractions after a pod with 4 CPUs and no GPU: a (1/2 + 1)/2, b (0 + 1)/2, c (3/4 + 1)/2.
    expect(
      placed(new SmallFramework(nodes), "BestFit", [requesting("4"), requesting("4"), requesting("4")]),
    ).toEqual([1, 0, 0]);
    // First c, with 3/4 of its CPU left. Then c and a tie at 1/2, and the first one wins. Then c again.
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
    // 4 cpu, 1 gpu. a: 4/8*8/8 + 1/4*4/4 = 0.75; b: 4/32*1 + 1/8*1 = 0.25; c, half used: 4/8*1/2 + 1/4*1/4 = 0.3125.
    const small = new SmallFramework({ a: gpuNode("8", "4"), b: gpuNode("32", "8"), c: gpuNode("8", "4") });
    small.on(2, requesting("4", "3"));
    expect(placed(small, "DotProduct", [requesting("4", "1")])).toEqual([1]);
    small.cache.removeNode(1);
    expect(placed(small, "DotProduct", [requesting("4", "1")])).toEqual([2]);
  });

  it("TargetLoadPacking fills nodes up to 40 %, then takes the emptiest", () => {
    // A pod is predicted to use 1.5 of 10 cores. Scores with one, two, three and four on a node: 63, 85, 37, 27.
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
    // The expected count is 1000 for each node, with a standard deviation of 26.
    for (const node of [0, 1, 3]) {
      expect(Math.abs(first.filter((chosen) => chosen === node).length - 1000)).toBeLessThan(4 * 26);
    }
    expect(placed(new SmallFramework(roomy), "Random", fixtures)).toEqual(first);
    expect(placed(new SmallFramework(roomy), "Random", fixtures, "another")).not.toEqual(first);
  });
});
