/** What is looked up of volumes, and what is said of many nodes at once, beside walks over all of both. */
import { describe, expect, it, vi } from "vitest";
import { fromWhole } from "../../src/base/units/quantity.js";
import { RandomStreams } from "../../src/engine/random.js";
import { BestNodeSearch } from "../../src/policies/fast/best-node.js";
import { ClusterGroups } from "../../src/policies/fast/cluster-groups.js";
import { SchedulingFramework } from "../../src/policies/framework/framework.js";
import { compileNode } from "../../src/policies/framework/node.js";
import { Nominator } from "../../src/policies/framework/nominator.js";
import { Overlay } from "../../src/policies/framework/overlay.js";
import type { Decision, NodeInfo, PodInfo, Rejection } from "../../src/policies/framework/types.js";
import type { VolumeTable } from "../../src/policies/framework/volumes.js";
import {
  classifyClaims,
  findPodVolumes,
  volumeBinding,
} from "../../src/policies/kubernetes/volume-binding.js";
import { classOf, findMatchingVolume, SELECTED_NODE } from "../../src/policies/kubernetes/volume-claims.js";
import { bindPodVolumes } from "../../src/policies/kubernetes/volume-controller.js";
import { volumeRestrictions } from "../../src/policies/kubernetes/volume-restrictions.js";
import { defaultProfile } from "../../src/policies/profiles.js";
import { registryWith } from "../../src/policies/registry.js";
import { RandomVolumes } from "./random-volumes.js";
import { SmallCluster } from "./small-cluster.js";
import { tableOf } from "./small-volumes.js";

/** A cluster in which pods with claims come and go, and nodes and volumes change. */
class VolumeRun {
  readonly cluster = new SmallCluster([]);
  readonly chance: RandomVolumes;
  readonly table: VolumeTable;
  readonly #placed: (readonly [PodInfo, number])[] = [];
  readonly #nodes: number;
  #claims = 1000;

  constructor(seed: number, nodes: number, limit?: number) {
    this.#nodes = nodes;
    this.chance = new RandomVolumes(seed, nodes);
    this.table = tableOf(...this.chance.objects(limit));
    this.cluster.cache.setVolumes(this.table);
    for (let node = 0; node < nodes; node++) this.cluster.cache.addNode(this.#node(node));
  }

  /** Something happens; then a pod comes. */
  next(claims: number): PodInfo {
    const { chance, table } = this;
    const { cache } = this.cluster;
    const what = chance.below(8);
    const node = chance.below(this.#nodes);
    if (what === 0) table.set(chance.below(3) === 0 ? chance.room(`n${node}`) : chance.volume());
    else if (what < 3) {
      if (cache.nodeByName(`n${node}`) < 0) cache.addNode(this.#node(node));
      else if (what === 1) cache.updateNode(this.#node(node));
      else cache.removeNode(node);
    } else if (what === 3) {
      for (const [pod, at] of this.#placed.splice(chance.below(this.#placed.length + 1), 1))
        cache.removePod(pod, at);
    }
    // Some are new, as those of a StatefulSet's next pod are.
    const claimName = () => (chance.below(2) === 0 ? chance.claimName() : `claim-${this.#claims++}`);
    const names = new Set(Array.from({ length: claims }, claimName));
    for (const name of names) if (table.claim("default", name) === undefined) table.set(chance.claim(name));
    const volumes = Array.from(names, (name) => ({ name, claimName: name }));
    return this.cluster.pod({ cpu: chance.pick("0", "1"), volumes });
  }

  place(pod: PodInfo, node: number): void {
    this.cluster.cache.addPod(pod, node);
    this.#placed.push([pod, node]);
  }

  #node(id: number) {
    // A few large nodes are the best for long, and so reach their limits.
    const cpu = fromWhole(id % 16 === 0 ? 256 : 4);
    const allocatable = { cpu, memory: fromWhole(2 ** 36), pods: fromWhole(30) };
    const facts = { name: `n${id}`, labels: this.chance.labels(id), taints: [], unschedulable: false };
    return compileNode({ ...facts, allocatable, images: [] }, id, this.cluster.resources);
  }
}

function plain(decision: Decision): unknown {
  return decision.kind === "scheduled" ? decision : { ...decision, rejections: [...decision.rejections] };
}

/** The volume that the pod's one delayed claim gets on the node, by a look at all of its class. */
function matchByWalk(table: VolumeTable, claimName: string, node: NodeInfo): string | undefined {
  const claim = table.claim("default", claimName);
  if (claim === undefined || SELECTED_NODE in claim.metadata.annotations) return undefined;
  const all = table.objects.flatMap((object) =>
    object.kind === "PersistentVolume" && object.storageClassName === classOf(claim)
      ? (table.volume(object.metadata.name) ?? [])
      : [],
  );
  return findMatchingVolume(claim, all, node, new Set(), true)?.object.metadata.name;
}

describe("volumes that are looked up", () => {
  it("give a claim on each node the volume that a walk over its class finds", () => {
    let matches = 0;
    for (let seed = 0; seed < 12; seed++) {
      const run = new VolumeRun(seed, 12);
      const { table, cluster } = run;
      for (let step = 0; step < 40; step++) {
        const claims = classifyClaims(table, run.next(1));
        if (typeof claims === "string") continue;
        for (const { metadata } of claims.delayed) {
          for (const node of Array.from(cluster.cache.nodeOrder, (id) => cluster.cache.node(id))) {
            const found = findPodVolumes(table, claims, node);
            const name = Array.isArray(found) ? undefined : found.bindings[0]?.volume.object.metadata.name;
            expect(name).toBe(matchByWalk(table, metadata.name, node));
            if (name !== undefined) matches++;
          }
        }
      }
    }
    expect(matches).toBeGreaterThan(300);
  });

  it("are in use by as many pods as a walk over all nodes finds", () => {
    const run = new VolumeRun(1, 12);
    const { cache } = run.cluster;
    const plugin = run.cluster.plugin(volumeRestrictions);
    let inUse = 0;
    for (let step = 0; step < 300; step++) {
      const pod = run.next(2);
      const counted = plugin.preFilter?.(cache, pod);
      expect(counted).toEqual(plugin.preFilter?.(new Overlay(cache), pod));
      if (counted?.kind === "state") inUse++;
      if (step % 3 === 0) run.place(pod, run.chance.below(12));
    }
    expect(inUse).toBeGreaterThan(10);
  });
});

describe("pods with volumes", () => {
  it("are told of each node what a new look at it finds, though verdicts are remembered", () => {
    for (let seed = 0; seed < 20; seed++) {
      const run = new VolumeRun(seed, 6);
      const { cache } = run.cluster;
      const plugin = run.cluster.plugin(volumeBinding);
      for (let step = 0; step < 100; step++) {
        const pod = run.next(1);
        const asked = plugin.preFilter?.(cache, pod);
        if (asked?.kind !== "state") continue;
        const nodes = cache.nodeOrder;
        const verdicts = new Array<Rejection | undefined>(nodes.length).fill(undefined);
        plugin.grouped?.begin(ClusterGroups.of(cache), pod);
        plugin.grouped?.filter?.(nodes, nodes.length, verdicts);
        expect(verdicts).toEqual(Array.from(nodes, (node) => plugin.filter?.(cache, pod, node, asked.state)));
        const node = nodes[verdicts.indexOf(undefined)];
        if (node !== undefined && step % 4 === 0) bindPodVolumes(run.table, pod, cache.node(node));
      }
    }
  });

  it.each([
    [40, 100, undefined],
    [40, 100, 1],
    [64, 100, 4],
    [200, 0, 3],
  ])("get the same from both scans on %i nodes, %i per cent scored, limits from %s", (nodes, percentage, limit) => {
    const search = vi.spyOn(BestNodeSearch.prototype, "find");
    const run = new VolumeRun(nodes, nodes, limit);
    const { cache } = run.cluster;
    const profile = { ...defaultProfile(), percentageOfNodesToScore: percentage };
    const schedulers = [false, true].map(
      (literalScan) =>
        new SchedulingFramework(profile, registryWith([]), {
          cache,
          nominator: new Nominator(),
          streams: new RandomStreams("volumes"),
          podDisruptionBudgets: () => [],
          literalScan,
          rejectionsOnDemand: true,
          searchFromNodes: 1,
        }),
    );
    for (let step = 0; step < (nodes > 100 ? 100 : 250); step++) {
      const pod = run.next(run.chance.pick(1, 1, 2));
      const [grouped, literal] = schedulers.map((scheduler) => scheduler.schedule(pod)) as [
        Decision,
        Decision,
      ];
      expect(plain(grouped)).toEqual(plain(literal));
      if (grouped.kind !== "scheduled") continue;
      bindPodVolumes(run.table, pod, cache.node(grouped.node));
      run.place(pod, grouped.node);
    }
    const searched = search.mock.results.filter(({ value }) => value !== undefined).length;
    search.mockRestore();
    if (limit !== 1) expect(searched, "found without a look at each node").toBeGreaterThan(15);
  });
});
