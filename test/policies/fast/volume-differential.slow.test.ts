/**
 * Differential tests of the optimised volume plugins, which use indexes and cache results. Their results
 * must equal those of plain scans over all volumes and nodes.
 */
import { describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { ClusterGroups } from "../../../src/policies/fast/cluster-groups.ts";
import { FastScan } from "../../../src/policies/fast/fast-scan.ts";
import type { Decision, Rejection } from "../../../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import { Overlay } from "../../../src/policies/framework/overlay.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { NodeInfo } from "../../../src/policies/framework/view.ts";
import type { VolumeTable } from "../../../src/policies/framework/volumes.ts";
import {
  classifyClaims,
  findPodVolumes,
  volumeBinding,
} from "../../../src/policies/kubernetes/volume-binding.ts";
import {
  classOf,
  findMatchingVolume,
  SELECTED_NODE,
} from "../../../src/policies/kubernetes/volume-claims.ts";
import { bindPodVolumes } from "../../../src/policies/kubernetes/volume-controller.ts";
import { volumeRestrictions } from "../../../src/policies/kubernetes/volume-restrictions.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { RandomVolumes } from "../random-volumes.ts";
import { SmallCluster } from "../small-cluster.ts";
import { tableOf } from "../small-volumes.ts";

/** A cluster in which pods with claims come and go, and nodes and volumes change. */
class VolumeRun {
  readonly cluster = new SmallCluster([]);
  readonly random: RandomVolumes;
  readonly table: VolumeTable;
  readonly #placed: (readonly [PodInfo, number])[] = [];
  readonly #nodes: number;
  #claims = 1000;

  constructor(seed: number, nodes: number, limit?: number) {
    this.#nodes = nodes;
    this.random = new RandomVolumes(seed, nodes);
    this.table = tableOf(...this.random.objects(limit));
    this.cluster.cache.setVolumes(this.table);
    for (let node = 0; node < nodes; node++) this.cluster.cache.addNode(this.#node(node));
  }

  /** Applies a random change and returns the next pod, which has up to `claims` claims. */
  next(claims: number): PodInfo {
    const { random, table } = this;
    const { cache } = this.cluster;
    const action = random.below(8);
    const node = random.below(this.#nodes);
    if (action === 0) table.set(random.below(3) === 0 ? random.storageCapacity(`n${node}`) : random.volume());
    else if (action < 3) {
      if (cache.nodeByName(`n${node}`) < 0) cache.addNode(this.#node(node));
      else if (action === 1) cache.updateNode(this.#node(node));
      else cache.removeNode(node);
    } else if (action === 3) {
      for (const [pod, at] of this.#placed.splice(random.below(this.#placed.length + 1), 1))
        cache.removePod(pod, at);
    }
    // Some claims are new, like those of a StatefulSet's next pod.
    const claimName = () => (random.below(2) === 0 ? random.claimName() : `claim-${this.#claims++}`);
    const names = new Set(Array.from({ length: claims }, claimName));
    for (const name of names) if (table.claim("default", name) === undefined) table.set(random.claim(name));
    const volumes = Array.from(names, (name) => ({ name, claimName: name }));
    return this.cluster.pod({ cpu: random.pick("0", "1"), volumes });
  }

  place(pod: PodInfo, node: number): void {
    this.cluster.cache.addPod(pod, node);
    this.#placed.push([pod, node]);
  }

  #node(id: number) {
    // Make every 16th node much larger. These nodes keep the best score for a long time, so they collect
    // enough pods to reach their volume attachment limits.
    const cpu = fromWhole(id % 16 === 0 ? 256 : 4);
    const allocatable = { cpu, memory: fromWhole(2 ** 36), pods: fromWhole(30) };
    const facts = { name: `n${id}`, labels: this.random.labels(id), taints: [], unschedulable: false };
    return compileNode({ ...facts, allocatable, images: [] }, id, this.cluster.resources);
  }
}

function plain(decision: Decision): unknown {
  return decision.kind === "scheduled" ? decision : { ...decision, rejections: [...decision.rejections] };
}

/**
 * Returns the name of the volume that a WaitForFirstConsumer claim would bind to on the node. It scans all
 * volumes of the claim's storage class instead of using an index.
 */
function matchByScan(table: VolumeTable, claimName: string, node: NodeInfo): string | undefined {
  const claim = table.claim("default", claimName);
  if (claim === undefined || SELECTED_NODE in claim.metadata.annotations) return undefined;
  const all = table.objects.flatMap((object) =>
    object.kind === "PersistentVolume" && object.storageClassName === classOf(claim)
      ? (table.volume(object.metadata.name) ?? [])
      : [],
  );
  return findMatchingVolume(claim, all, node, new Set(), true)?.object.metadata.name;
}

describe("the volume indexes", () => {
  it("give a claim the same volume on each node as a scan of its class", () => {
    const runs = gateOrNightly(4, 12);
    let matches = 0;
    for (let seed = 0; seed < runs; seed++) {
      const run = new VolumeRun(seed, 12);
      const { table, cluster } = run;
      for (let step = 0; step < 40; step++) {
        const claims = classifyClaims(table, run.next(1));
        if (typeof claims === "string") continue;
        for (const { metadata } of claims.delayed) {
          for (const node of Array.from(cluster.cache.nodeOrder, (id) => cluster.cache.node(id))) {
            const found = findPodVolumes(table, claims, node);
            const name = Array.isArray(found) ? undefined : found.bindings[0]?.volume.object.metadata.name;
            expect(name).toBe(matchByScan(table, metadata.name, node));
            if (name !== undefined) matches++;
          }
        }
      }
    }
    expect(matches).toBeGreaterThan(25 * runs);
  });

  it("count the same uses of a claim as a scan of all nodes", () => {
    const run = new VolumeRun(1, 12);
    const { cache } = run.cluster;
    const plugin = run.cluster.plugin(volumeRestrictions);
    let inUse = 0;
    for (let step = 0; step < 300; step++) {
      const pod = run.next(2);
      const counted = plugin.preFilter?.(cache, pod);
      expect(counted).toEqual(plugin.preFilter?.(new Overlay(cache), pod));
      if (counted?.kind === "state") inUse++;
      if (step % 3 === 0) run.place(pod, run.random.below(12));
    }
    expect(inUse).toBeGreaterThan(10);
  });
});

describe("pods with volumes", () => {
  it("get the same result for each node from the verdict cache as from the filter", () => {
    for (let seed = 0; seed < gateOrNightly(6, 20); seed++) {
      const run = new VolumeRun(seed, 6);
      const { cache } = run.cluster;
      const plugin = run.cluster.plugin(volumeBinding);
      for (let step = 0; step < 100; step++) {
        const pod = run.next(1);
        const result = plugin.preFilter?.(cache, pod);
        if (result?.kind !== "state") continue;
        const nodes = cache.nodeOrder;
        const verdicts = new Array<Rejection | undefined>(nodes.length).fill(undefined);
        plugin.grouped?.begin(ClusterGroups.of(cache), pod);
        plugin.grouped?.filter?.(nodes, nodes.length, verdicts);
        expect(verdicts).toEqual(
          Array.from(nodes, (node) => plugin.filter?.(cache, pod, node, result.state)),
        );
        const node = nodes[verdicts.indexOf(undefined)];
        if (node !== undefined && step % 4 === 0) bindPodVolumes(run.table, pod, cache, node);
      }
    }
  });

  it.each([
    [40, 100, undefined],
    [40, 100, 1],
    [64, 100, 4],
    [200, 0, 3],
  ])(
    "get the same decisions from both scans on %i nodes, with %i per cent scored and volume limits from %s",
    (nodes, percentage, limit) => {
      const score = vi.spyOn(FastScan.prototype, "score");
      const run = new VolumeRun(nodes, nodes, limit);
      const { cache } = run.cluster;
      const profile = { ...defaultProfile(), percentageOfNodesToScore: percentage };
      const schedulers = [false, true].map(
        (referenceScan) =>
          new SchedulingFramework(profile, registryWith([]), {
            cache,
            nominator: new Nominator(),
            streams: new RandomStreams("volumes"),
            podDisruptionBudgets: () => [],
            referenceScan,
          }),
      );
      for (let step = 0; step < (nodes > 100 ? 100 : 250); step++) {
        const pod = run.next(run.random.pick(1, 1, 2));
        const [fast, reference] = schedulers.map((scheduler) => scheduler.schedule(pod)) as [
          Decision,
          Decision,
        ];
        expect(plain(fast)).toEqual(plain(reference));
        if (fast.kind !== "scheduled") continue;
        bindPodVolumes(run.table, pod, cache, fast.node);
        run.place(pod, fast.node);
      }
      const scored = score.mock.calls.length;
      score.mockRestore();
      expect(scored, "decisions made by the fast scan").toBeGreaterThan(15);
    },
  );
});
