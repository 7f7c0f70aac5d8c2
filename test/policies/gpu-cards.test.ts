/**
 * Tests the policies that place pods on individual GPU cards. GPU amounts are in thousandths of a card, and
 * the expected values are calculated by hand.
 */
import { describe, expect, it } from "vitest";
import { fitsCards, gpuDemandOf, leastFreeCards } from "../../src/policies/framework/gpu-cards.ts";
import { Fragmentation, typicalPodsOf } from "../../src/policies/research/gpu-cards/fragmentation.ts";
import { type NodeFixture, type PodFixture, SmallFramework } from "./small-framework.ts";

const GPU = "alibabacloud.com/gpu-milli";
const machine = (cpu: string, gpus: number): NodeFixture => ({
  allocatable: { cpu, memory: "0", [GPU]: String(1000 * gpus) },
});
const requesting = (cpu: string, milli: number): PodFixture => ({
  containers: [{ requests: { cpu, ...(milli === 0 ? {} : { [GPU]: String(milli) }) } }],
});
const free = (...cards: number[]) => ({
  cpuFreeMilli: 8000,
  free: cards,
  freeMilli: cards.reduce((sum, left) => sum + left, 0),
  model: "T4",
});

describe("a GPU demand", () => {
  it("is a fraction of one card up to 1000 thousandths, and whole cards above that", () => {
    expect(gpuDemandOf(0)).toEqual({ gpus: 0, gpuMilli: 0 });
    expect(gpuDemandOf(460)).toEqual({ gpus: 1, gpuMilli: 460 });
    expect(gpuDemandOf(1000)).toEqual({ gpus: 1, gpuMilli: 1000 });
    expect(gpuDemandOf(1500)).toEqual({ gpus: 2, gpuMilli: 1000 });
  });

  it("must fit on individual cards, so two half-free cards cannot hold a whole GPU", () => {
    expect(fitsCards([500, 500], gpuDemandOf(500))).toBe(true);
    expect(fitsCards([500, 500], gpuDemandOf(1000))).toBe(false);
  });

  it("gets the fitting card with the least free capacity, and the first one in a tie", () => {
    expect(leastFreeCards([900, 300, 200, 300], gpuDemandOf(250))).toEqual([1]);
    expect(leastFreeCards([1000, 300, 1000, 1000], gpuDemandOf(2000))).toEqual([0, 2]);
  });

  it("gets the emptiest card if none fits", () => {
    expect(leastFreeCards([100, 400, 300], gpuDemandOf(500))).toEqual([1]);
  });
});

describe("fragmentation", () => {
  const pod = (cpuMilli: number, milli: number, count: number, models: readonly string[] = []) => ({
    cpuMilli,
    ...gpuDemandOf(milli),
    models,
    count,
  });

  it("uses the most frequent kinds of pods until they cover 95 % of all pods", () => {
    const typical = typicalPodsOf([pod(1000, 500, 60), pod(2000, 0, 36), pod(9000, 8000, 4)]);
    expect(typical.map(({ cpuMilli, share }) => [cpuMilli, Number(share.toFixed(3))])).toEqual([
      [1000, 0.625],
      [2000, 0.375],
    ]);
  });

  it("is the free GPU capacity that typical pods cannot use", () => {
    const of = (...pods: Parameters<typeof typicalPodsOf>[0][]) =>
      pods.map((each) => new Fragmentation(typicalPodsOf(each)).of(free(300, 1000)));
    expect(
      of(
        [pod(1000, 500, 1)], // The pod needs 500, so the 300 free on the first card are unusable.
        [pod(1000, 200, 1)], // The pod fits on both cards, so no GPU capacity is unusable.
        [pod(9000, 200, 1)], // The node has too little CPU, so all 1300 free GPU units are unusable.
        [pod(1000, 2000, 1)], // The pod needs two whole cards, but only one is entirely free.
        [pod(1000, 200, 1, ["G2"])], // The pod requires GPU model G2, but the node has T4 cards.
        [pod(1000, 0, 1)], // The pod needs no GPU, so all free GPU capacity counts as unusable.
        [pod(1000, 500, 1), pod(1000, 0, 1)], // The result is the mean for the two pods: 300 and 1300.
      ),
    ).toEqual([300, 0, 1300, 1300, 1300, 1300, 800]);
  });
});

describe("the published policies", () => {
  const place = (
    policy: string,
    small: SmallFramework,
    fixtures: readonly PodFixture[],
    args: object = {},
  ) => {
    const profile = { args: { [policy]: args } };
    const framework = small.framework({ only: policy, profile });
    return fixtures.map((fixture) => {
      const pod = small.pod(fixture);
      const decision = framework.schedule(pod);
      if (decision.kind !== "scheduled") return -1;
      small.cache.addPod(pod, decision.node);
      return decision.node;
    });
  };
  const ranked = { nodeRanks: { a: 2, b: 1, c: 0 } };

  it("reject a node whose free GPU capacity is split across cards", () => {
    const small = new SmallFramework({ a: machine("64", 2) });
    const fixtures = [requesting("1", 600), requesting("1", 600), requesting("1", 500), requesting("1", 400)];
    expect(place("FgdBestFit", small, fixtures)).toEqual([0, 0, -1, 0]);
  });

  it("choose the lowest rank among equal scores", () => {
    const nodes = { a: machine("64", 2), b: machine("64", 2), c: machine("64", 2) };
    for (const policy of ["FgdBestFit", "FgdDotProd", "FgdGpuPacking", "FgdGpuClustering"]) {
      expect(place(policy, new SmallFramework(nodes), [requesting("1", 500)], ranked), policy).toEqual([2]);
    }
  });

  it("Fgd places a small request where it does not break up a whole card", () => {
    const typicalPods = [{ cpuMilli: 1000, ...gpuDemandOf(1000), models: [], share: 1 }];
    const small = new SmallFramework({ a: machine("64", 1), b: machine("64", 2), c: machine("64", 2) });
    small.on(0, requesting("1", 300));
    // The typical pod needs a whole card, so the 700 thousandths left on node a are already unusable for it.
    // The first pod goes there, because on any other node it would break up a whole card.
    expect(
      place("Fgd", small, [requesting("1", 500), requesting("1", 500)], { ...ranked, typicalPods }),
    ).toEqual([0, 2]);
  });

  it("FgdGpuClustering places pods next to pods with the same number of GPUs", () => {
    const small = new SmallFramework({ a: machine("64", 4), b: machine("64", 4), c: machine("64", 4) });
    const fixtures = [
      requesting("1", 2000),
      requesting("1", 500),
      requesting("1", 2000),
      requesting("1", 500),
    ];
    expect(place("FgdGpuClustering", small, fixtures, ranked)).toEqual([2, 1, 2, 1]);
  });

  it("release a pod's cards when it is removed", () => {
    const small = new SmallFramework({ a: machine("64", 2) });
    const framework = small.framework({ only: "FgdBestFit" });
    const pods = [600, 600, 900].map((milli) => small.pod(requesting("1", milli)));
    const [first, second, third] = pods as [(typeof pods)[0], (typeof pods)[0], (typeof pods)[0]];
    for (const pod of [first, second]) {
      expect(framework.schedule(pod).kind).toBe("scheduled");
      small.cache.addPod(pod, 0);
    }
    expect(framework.schedule(third).kind).toBe("unschedulable");
    small.cache.removePod(first, 0);
    expect(framework.schedule(third).kind).toBe("scheduled");
  });
});
