/**
 * A benchmark cluster with nodes in ten zones and 82 % of its CPU requested. Pods then arrive
 * and depart. Each pod belongs to a class, which is a set of pods with the same labels and spec, like the
 * replicas of a Deployment. The same arguments always give the same cluster.
 */

import { RandomStreams } from "../src/engine/random.ts";
import type { Affinity } from "../src/kube/api/affinity.ts";
import type { Labels } from "../src/kube/api/metadata.ts";
import { emptyPodSpec, type PodSpec } from "../src/kube/api/pods.ts";
import { compileMatchLabels } from "../src/kube/api/selectors.ts";
import type { Taint } from "../src/kube/api/tolerations.ts";
import { SchedulerCache } from "../src/policies/framework/cache.ts";
import type { Decision } from "../src/policies/framework/decision.ts";
import { SchedulingFramework } from "../src/policies/framework/framework.ts";
import { compileNode } from "../src/policies/framework/node.ts";
import { Nominator } from "../src/policies/framework/nominator.ts";
import type { PodInfo, PodShape } from "../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../src/policies/framework/profile-spec.ts";
import { ResourceTable } from "../src/policies/framework/resources.ts";
import { compileShape } from "../src/policies/framework/shape.ts";
import { registryWith } from "../src/policies/registry.ts";

/** The allocatable resources of every node. */
const NODE = { cpuMilli: 64_000, memoryBytes: 256 * 2 ** 30, pods: 110 };
const ZONES = 10;
/**
 * The fraction of the cluster's CPU that is requested when the measurement starts. It stays near this
 * value, because one pod departs for each pod that is placed.
 */
const FILLED = 0.82;
const NANO = 10n ** 9n;

/** Returns additional spec fields for pods with the given labels. */
export type PodRule = (labels: Labels) => Partial<PodSpec>;

export class BigCluster {
  readonly cache: SchedulerCache;
  readonly #resources = new ResourceTable();
  readonly #nominator = new Nominator();
  readonly #random;
  readonly #shapes: PodShape[];
  readonly #placed: PodInfo[] = [];
  /** The node of each pod in `#placed`, at the same index. */
  readonly #nodesOfPlaced: number[] = [];
  #pods = 0;

  /**
   * `classes` is the number of distinct pod specs. `rule` adds a scheduling constraint to every pod spec.
   */
  constructor(nodes: number, classes: number, rule?: PodRule) {
    this.#random = new RandomStreams(`bench/${nodes}/${classes}`).stream("cluster");
    this.cache = new SchedulerCache(this.#resources);
    for (let id = 0; id < nodes; id++) this.cache.addNode(this.#node(id));
    this.#shapes = Array.from({ length: classes }, (_, id) => this.#shape(id, rule));
    const wanted = FILLED * nodes * NODE.cpuMilli;
    // Place pods on the nodes round-robin. Stop early if every node in turn has rejected a pod, which happens
    // when memory runs out before CPU.
    for (let used = 0, node = 0, misses = 0; used < wanted && misses < nodes; node = (node + 1) % nodes) {
      const pod = this.arrival();
      if (this.#fits(pod, node)) {
        this.place(pod, node);
        used += pod.shape.requestOf(0);
        misses = 0;
      } else misses++;
    }
  }

  framework(profile: ProfileSpec, referenceScan: boolean): SchedulingFramework {
    return new SchedulingFramework(profile, registryWith(), {
      cache: this.cache,
      nominator: this.#nominator,
      streams: new RandomStreams("bench"),
      podDisruptionBudgets: () => [],
      referenceScan,
    });
  }

  /** Creates the next pod, with a spec chosen at random. */
  arrival(): PodInfo {
    const id = this.#pods++;
    return {
      id,
      name: `pod-${id}`,
      shape: this.#shapes[this.#random.below(this.#shapes.length)] as PodShape,
      startTimeUs: 0,
      terminating: false,
      terminatingByPreemption: false,
      nominatedNode: -1,
    };
  }

  place(pod: PodInfo, node: number): void {
    this.cache.addPod(pod, node);
    this.#placed.push(pod);
    this.#nodesOfPlaced.push(node);
  }

  /** Removes a random pod. */
  departure(): void {
    const at = this.#random.below(this.#placed.length);
    this.cache.removePod(swapRemove(this.#placed, at), swapRemove(this.#nodesOfPlaced, at));
  }

  #fits({ shape }: PodInfo, node: number): boolean {
    const { cache } = this;
    return [0, 1].every(
      (resource) =>
        shape.requestOf(resource) <= cache.allocatable(node, resource) - cache.requested(node, resource),
    );
  }

  #node(id: number) {
    const name = `node-${id}`;
    const zone = id % ZONES;
    const labels: Labels = {
      "kubernetes.io/hostname": name,
      "topology.kubernetes.io/zone": `zone-${zone}`,
      disk: id % 4 === 0 ? "ssd" : "none",
    };
    const taints: Taint[] = id % 50 === 7 ? [{ key: "dedicated", value: "data", effect: "NoSchedule" }] : [];
    const allocatable = {
      cpu: (BigInt(NODE.cpuMilli) * NANO) / 1000n,
      memory: BigInt(NODE.memoryBytes) * NANO,
      pods: BigInt(NODE.pods) * NANO,
    };
    const facts = { name, labels, taints, unschedulable: false, allocatable, images: [] };
    return compileNode(facts, id, this.#resources);
  }

  /**
   * Builds the pod spec with the given number. All specs use the default topology spread constraints. In
   * addition, 10 % of the specs have pod affinity or anti-affinity, 10 % a node selector and 10 % a
   * toleration.
   */
  #shape(id: number, rule: PodRule | undefined): PodShape {
    const labels: Labels = { app: `app-${id}` };
    const cpuMilli = 2000 + 500 * this.#random.below(25);
    // Relative to the size of a node, the memory request is 0.6 to 1.05 times the CPU request.
    const memoryBytes = Math.round(cpuMilli * 4.096 * (0.6 + 0.05 * this.#random.below(10))) * 2 ** 20;
    const requests = { cpu: (BigInt(cpuMilli) * NANO) / 1000n, memory: BigInt(memoryBytes) * NANO };
    const container = { name: "main", image: "app", resources: { requests, limits: {} }, ports: [] };
    const spec: PodSpec = {
      ...emptyPodSpec([container]),
      ...(id % 10 === 3 && { affinity: affinityOf(labels, id % 20 === 3) }),
      ...(id % 10 === 5 && { nodeSelector: { disk: "ssd" } }),
      ...(id % 10 === 7 && {
        tolerations: [{ key: "dedicated", operator: "Exists" as const, value: "", effect: "" as const }],
      }),
      ...rule?.(labels),
    };
    const defaultSpreadSelector = compileMatchLabels(labels);
    return compileShape({ namespace: "default", labels, spec, defaultSpreadSelector }, this.#resources, id);
  }
}

/** Removes an element in constant time by moving the last element into its place. */
function swapRemove<T>(list: T[], at: number): T {
  const taken = list[at];
  const last = list.pop();
  if (taken === undefined || last === undefined) throw new Error("no pod to remove");
  if (at < list.length) list[at] = last;
  return taken;
}

/**
 * Returns required pod anti-affinity by host if `isAntiAffinity` is set, and otherwise preferred pod affinity
 * by zone.
 */
function affinityOf(matchLabels: Labels, isAntiAffinity: boolean): Affinity {
  const podAffinityTerm = {
    topologyKey: isAntiAffinity ? "kubernetes.io/hostname" : "topology.kubernetes.io/zone",
    labelSelector: { matchLabels, matchExpressions: [] },
    namespaces: [],
    matchLabelKeys: [],
    mismatchLabelKeys: [],
  };
  return isAntiAffinity
    ? { podAntiAffinity: { required: [podAffinityTerm], preferred: [] } }
    : { podAffinity: { required: [], preferred: [{ weight: 10, podAffinityTerm }] } };
}

/** Describes a decision so that the decisions of two schedulers can be compared. */
export function outcomeOf(decision: Decision): string {
  return decision.kind === "scheduled"
    ? `node ${decision.node}, ${decision.feasible} of ${decision.evaluated} nodes`
    : decision.message;
}
