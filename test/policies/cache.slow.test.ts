import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { SchedulerCache } from "../../src/policies/framework/cache.ts";
import { compileNode } from "../../src/policies/framework/node.ts";
import { Overlay } from "../../src/policies/framework/overlay.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import { CPU } from "../../src/policies/framework/resource-ids.ts";
import { ResourceTable } from "../../src/policies/framework/resources.ts";
import type { SchedulerView } from "../../src/policies/framework/view.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { type NodeFixture, type PodFixture, SmallFramework } from "./small-framework.ts";

const zone = (name: string, region = "r"): NodeFixture => ({
  labels: { "topology.kubernetes.io/zone": name, "topology.kubernetes.io/region": region },
});

function order(small: SmallFramework): string[] {
  return [...small.cache.nodeOrder].map((node) => small.cache.node(node).name);
}

const ANTI: PodFixture = {
  affinity: {
    podAntiAffinity: {
      required: [{ namespaces: [], topologyKey: "zone", matchLabelKeys: [], mismatchLabelKeys: [] }],
      preferred: [],
    },
  },
};
const PREFERS: PodFixture = {
  affinity: {
    podAffinity: {
      required: [],
      preferred: [
        {
          weight: 1,
          podAffinityTerm: { namespaces: [], topologyKey: "zone", matchLabelKeys: [], mismatchLabelKeys: [] },
        },
      ],
    },
  },
};
const PORT: PodFixture = {
  containers: [{ requests: { cpu: "250m", "x.io/y": "2" }, hostPorts: [{ hostPort: 80 }] }],
};

describe("the node order", () => {
  it("takes one node per zone in turn, with zones in order of first appearance, and skips exhausted zones", () => {
    const small = new SmallFramework({
      b1: zone("b"),
      a1: zone("a"),
      b2: zone("b"),
      b3: zone("b"),
      a2: zone("a"),
      c1: zone("a", "q"),
      n: {},
    });
    expect(order(small)).toEqual(["b1", "a1", "c1", "n", "b2", "a2", "b3"]);
  });

  it("puts a zone that lost its last node last when it returns, and a node that changes zone at the end of its new zone", () => {
    const small = new SmallFramework({ b1: zone("b"), a1: zone("a"), a2: zone("a") });
    small.cache.removeNode(0);
    expect(order(small)).toEqual(["a1", "a2"]);
    small.node("b1", zone("b"), 0);
    expect(order(small)).toEqual(["a1", "b1", "a2"]);
    const info = { ...small.cache.node(1), labels: zone("b").labels ?? {} };
    small.cache.updateNode({ info, allocatable: [], podsMax: 1 });
    expect(order(small)).toEqual(["a2", "b1", "a1"]);
    expect([0, 1, 2].map((node) => small.cache.nodePosition(node))).toEqual([1, 2, 0]);
  });
});

describe("the cache", () => {
  it("gives user-defined policies the non-zero requests as columns, and a version of the known images", () => {
    const small = new SmallFramework({ a: "4" });
    small.on(0, { containers: [{ requests: { cpu: "250m" } }] });
    const { columns, imagesVersion } = small.cache;
    expect([columns.nonZeroCpuMilli[0], columns.nonZeroMemoryBytes[0]]).toEqual([250, 200 * 2 ** 20]);
    small.node("b", { images: [{ names: ["app:1"], sizeBytes: 1 }] });
    expect(small.cache.imagesVersion).toBeGreaterThan(imagesVersion);
  });

  it("keeps pods accounted to a deleted node until they are removed too", () => {
    const small = new SmallFramework({ a: "4", b: "4" });
    const pod = small.on(0, ANTI);
    expect(small.cache.nodesWithRequiredAntiAffinityPods()).toEqual([0]);
    small.cache.removeNode(0);
    expect(small.cache.nodeByName("a")).toBe(-1);
    expect(small.cache.nodesWithRequiredAntiAffinityPods()).toEqual([]);
    small.node("a", "4", 0);
    expect(small.cache.podsOn(0)).toEqual([pod]);
    expect(small.cache.nodesWithRequiredAntiAffinityPods()).toEqual([0]);
    small.cache.removePod(pod, 0);
    expect(small.cache.podCount(0)).toBe(0);
  });

  it.each([gateOrNightly(17, 3), 900])(
    "has the same pods per node as plain lists, when read every %i changes",
    (every) => {
      const random = new RandomStreams("lists").stream("steps");
      const lists = Array.from({ length: 40 }, (): PodInfo[] => []);
      const small = new SmallFramework(
        Object.fromEntries(lists.map((_, node) => [`n${node}`, zone(`z${node % 3}`)])),
      );
      const { cache } = small;
      const templates = [ANTI, PREFERS, { priority: 3 }, { priority: -1 }].map((fixture) =>
        small.pod(fixture),
      );
      for (let step = 0; step < 4_000; step++) {
        const node = random.below(2) * random.below(lists.length);
        const list = lists[node] as PodInfo[];
        if (random.below(10) < (step < 2_000 ? 6 : 3)) {
          // All pods made from one template have the same id here. The cache must allow that, because temporary
          // pods that are created only to check whether they would fit can share an id.
          const pod = { ...(templates[random.below(templates.length)] as PodInfo), name: `pod-${step}` };
          list.push(pod);
          cache.addPod(pod, node);
        } else for (const pod of list.splice(random.below(list.length + 1), 1)) cache.removePod(pod, node);
        if (step % every > 0) continue;
        const names = (pods: readonly PodInfo[]) => pods.map(({ name }) => name).join();
        const having = (kinds: number) =>
          [...cache.nodeOrder].filter((id) =>
            lists[id]?.some(({ shape }) => templates.slice(0, kinds).some((kind) => kind.shape === shape)),
          );
        expect(lists.map((_, id) => names(cache.podsOn(id)))).toEqual(lists.map(names));
        expect(cache.lowestPriorityOn(node)).toBe(Math.min(...list.map(({ shape }) => shape.priority)));
        expect(cache.hasPodBelow(0)).toBe(lists.flat().some(({ shape }) => shape.priority < 0));
        expect(cache.nodesWithRequiredAntiAffinityPods()).toEqual(having(1));
        expect(cache.nodesWithAffinityPods()).toEqual(having(2));
      }
    },
  );

  it("throws when a pod is removed from a node that it is not on, or a node is added twice", () => {
    const small = new SmallFramework({ a: "4", b: "4" });
    const pod = small.on(0);
    expect(() => small.cache.removePod(pod, 1)).toThrow(/is on the node/);
    expect(() => small.node("a", "4", 0)).toThrow(/not live yet/);
    expect(() => small.node("a", "4", 7)).toThrow(/no live node is called a/);
  });

  it("increases its version with every change", () => {
    const small = new SmallFramework({ a: "4" });
    const versions = [small.cache.version];
    const changed = () => versions.push(small.cache.version);
    const pod = small.on(0);
    changed();
    small.cache.removePod(pod, 0);
    changed();
    small.cache.setNamespaceLabels("x", {});
    changed();
    small.cache.updateNode({ info: small.cache.node(0), allocatable: [], podsMax: 0 });
    changed();
    small.cache.removeNode(0);
    changed();
    expect(new Set(versions).size).toBe(6);
    expect([...versions].sort((a, b) => a - b)).toEqual(versions);
  });

  it("keeps its values when it grows beyond its initial size", () => {
    const small = new SmallFramework(
      Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`n${i}`, String(i + 1)])),
    );
    const pod = small.on(0, { cpu: "500m" });
    small.node("far", "7", 5000);
    expect(small.cache.nodeIdsEnd).toBe(5001);
    expect(small.cache.allocatable(299, 0)).toBe(300_000);
    expect(small.cache.requested(0, 0)).toBe(500);
    expect(small.cache.nodePosition(5000)).toBe(300);
    expect(small.cache.nodePosition(4999)).toBe(-1);
    expect(small.cache.podsOn(0)).toEqual([pod]);
  });
});

/** Returns the per-node pod data that a plugin can read from the view, so that two views can be compared. */
function snapshotOf(view: SchedulerView): unknown {
  const ports = [{ protocol: "TCP", ip: "0.0.0.0", port: 80 }];
  const nodes = [...view.nodeOrder].map((node) => ({
    requested: Array.from({ length: view.resources.count }, (_, resource) => view.requested(node, resource)),
    nonZero: [view.nonZeroCpuMilli(node), view.nonZeroMemoryBytes(node)],
    count: view.podCount(node),
    pods: view.podsOn(node).map(({ id }) => id),
    anti: view.podsWithRequiredAntiAffinityOn(node).map(({ id }) => id),
    affinity: view.podsWithAffinityOn(node).map(({ id }) => id),
    conflict: view.portsConflict(node, ports),
  }));
  return { nodes, anti: view.nodesWithRequiredAntiAffinityPods(), affinity: view.nodesWithAffinityPods() };
}

describe("an overlay", () => {
  const fixture = fc.constantFrom<PodFixture>(ANTI, PREFERS, PORT, { cpu: "1" }, {});
  const step = fc.record({
    node: fc.nat({ max: 4 }),
    fixture,
    leaving: fc.boolean(),
    at: fc.nat({ max: 9 }),
  });
  const steps = fc.array(step, { maxLength: 20 });

  it("shows what the cache would show after the same changes, and does not change the cache", async () => {
    await fc.assert(
      fc.property(steps, steps, (before, changes) => {
        const small = new SmallFramework({ a: zone("x"), b: zone("x"), c: zone("y"), d: {}, e: zone("y") });
        small.resources.intern("x.io/y");
        apply(small, before, small.cache);
        const untouched = snapshotOf(small.cache);
        const overlay = new Overlay(small.cache);
        const journal = apply(small, changes, overlay);
        expect(snapshotOf(small.cache)).toEqual(untouched);
        const shown = snapshotOf(overlay);
        const nested = new Overlay(overlay);
        apply(small, before, nested);
        expect(snapshotOf(overlay)).toEqual(shown);
        nested.reset();
        expect(snapshotOf(nested)).toEqual(shown);
        overlay.reset();
        expect(snapshotOf(overlay)).toEqual(untouched);
        for (const { pod, node, leaving } of journal) {
          if (leaving) small.cache.removePod(pod, node);
          else small.cache.addPod(pod, node);
        }
        expect(snapshotOf(small.cache)).toEqual(shown);
        expect(snapshotOf(overlay)).toEqual(shown);
      }),
      { numRuns: gateOrNightly(40, 150), seed: 20_250_602 },
    );
  });

  interface Target extends SchedulerView {
    addPod(pod: PodInfo, node: number): void;
    removePod(pod: PodInfo, node: number): void;
  }
  type Step = { node: number; fixture: PodFixture; leaving: boolean; at: number };

  function apply(small: SmallFramework, changes: readonly Step[], target: Target) {
    const journal: { pod: PodInfo; node: number; leaving: boolean }[] = [];
    for (const { node, fixture: text, leaving, at } of changes) {
      const present = target.podsOn(node);
      const pod = leaving ? present[at % Math.max(1, present.length)] : small.pod(text);
      if (pod === undefined) continue;
      if (leaving) target.removePod(pod, node);
      else target.addPod(pod, node);
      journal.push({ pod, node, leaving });
    }
    return journal;
  }
});

it("has every node in the cache's columns while they are being resized", () => {
  const resources = new ResourceTable();
  const cache = new SchedulerCache(resources);
  for (let node = 0; node < 200; node++) {
    const allocatable = { cpu: BigInt(node + 1) * 10n ** 9n };
    const facts = { name: `n${node}`, labels: {}, taints: [], unschedulable: false, allocatable, images: [] };
    cache.addNode(compileNode(facts, node, resources));
    expect(cache.columns.allocatable[CPU]?.[node]).toBe(1_000 * (node + 1));
  }
});
