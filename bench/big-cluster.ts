/**
 * A cluster for benches: nodes over zones, filled to about four fifths with pods of many classes, on which pods then come and
 * go. Every cluster of the same arguments is the same.
 */
import type { Affinity, Labels, PodSpec, Taint } from "../src/kube/api/objects.js";
import type { Decision, PodInfo, PodShape, ProfileSpec } from "../src/policies/framework/types.js";
import {
  compileMatchLabels,
  compileNode,
  compileShape,
  defaultProfile,
  emptyPodSpec,
  Nominator,
  RandomStreams,
  ResourceTable,
  SchedulerCache,
  SchedulingFramework,
  shelfWith,
} from "./scheduling.js";

type Framework = InstanceType<typeof SchedulingFramework>;

/** Of each node: cpu in milli, memory in bytes, pods. */
export const NODE = { cpuMilli: 64_000, memoryBytes: 256 * 2 ** 30, pods: 110 };
const ZONES = 10;
/** Share of the cpu in use when the decisions begin; departures and arrivals keep it there. */
const FILLED = 0.82;
const NANO = 10n ** 9n;

/** Everything of the default profile, or what C++ scans: room, the least allocated share and the balance. */
export type Rules = "default profile" | "resources";

/** A part of the spec of pods with these labels. */
export type PodRule = (labels: Labels) => Partial<PodSpec>;

export function profileFor(rules: Rules, percentageOfNodesToScore = 100): ProfileSpec {
  const whole = { ...defaultProfile(), percentageOfNodesToScore };
  if (rules === "default profile") return whole;
  const kept = ["PrioritySort", "NodeResourcesFit", "NodeResourcesBalancedAllocation"];
  return { ...whole, plugins: whole.plugins.filter(({ name }) => kept.includes(name)) };
}

export class BigCluster {
  readonly cache: InstanceType<typeof SchedulerCache>;
  readonly #resources = new ResourceTable();
  readonly #nominator = new Nominator();
  readonly #chance;
  readonly #shapes: PodShape[];
  readonly #placed: PodInfo[] = [];
  /** Beside them. */
  readonly #nodesOfPlaced: number[] = [];
  #pods = 0;

  /** `rule`: what pods of all classes ask for besides. */
  constructor(nodes: number, classes: number, fill = FILLED, rule?: PodRule) {
    this.#chance = new RandomStreams(`bench/${nodes}/${classes}`).stream("cluster");
    this.cache = new SchedulerCache(this.#resources);
    for (let id = 0; id < nodes; id++) this.cache.addNode(this.#node(id));
    this.#shapes = Array.from({ length: classes }, (_, id) => this.#shape(id, rule));
    const wanted = fill * nodes * NODE.cpuMilli;
    // Where memory is full before, that is that.
    for (let used = 0, node = 0, inVain = 0; used < wanted && inVain < nodes; node = (node + 1) % nodes) {
      const pod = this.arrival();
      if (this.#hasRoom(pod, node)) {
        this.place(pod, node);
        used += pod.shape.requestOf(0);
        inVain = 0;
      } else inVain++;
    }
  }

  framework(rules: Rules, literalScan: boolean, percentageOfNodesToScore = 100): Framework {
    return new SchedulingFramework(profileFor(rules, percentageOfNodesToScore), shelfWith(), {
      cache: this.cache,
      nominator: this.#nominator,
      streams: new RandomStreams("bench"),
      podDisruptionBudgets: () => [],
      literalScan,
      rejectionsOnDemand: true,
    });
  }

  /** The next pod, of any class. */
  arrival(): PodInfo {
    const id = this.#pods++;
    return {
      id,
      name: `pod-${id}`,
      shape: this.#shapes[this.#chance.below(this.#shapes.length)] as PodShape,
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

  /** Any pod leaves. */
  departure(): { readonly pod: PodInfo; readonly node: number } {
    const at = this.#chance.below(this.#placed.length);
    const leaving = { pod: takeOut(this.#placed, at), node: takeOut(this.#nodesOfPlaced, at) };
    this.cache.removePod(leaving.pod, leaving.node);
    return leaving;
  }

  #hasRoom({ shape }: PodInfo, node: number): boolean {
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

  /** Services spread all; a tenth have affinity terms, others look at a label or tolerate the taint. */
  #shape(id: number, rule: PodRule | undefined): PodShape {
    const labels: Labels = { app: `app-${id}` };
    const cpuMilli = 2000 + 500 * this.#chance.below(25);
    // Between six and eleven tenths of the same share of a node.
    const memoryBytes = Math.round(cpuMilli * 4.096 * (0.6 + 0.05 * this.#chance.below(10))) * 2 ** 20;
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

/** The last one takes its place. */
function takeOut<T>(list: T[], at: number): T {
  const taken = list[at];
  const last = list.pop();
  if (taken === undefined || last === undefined) throw new Error("there is a pod to leave");
  if (at < list.length) list[at] = last;
  return taken;
}

/** Never two of them on a host, or rather near each other in a zone. */
function affinityOf(matchLabels: Labels, isApart: boolean): Affinity {
  const podAffinityTerm = {
    topologyKey: isApart ? "kubernetes.io/hostname" : "topology.kubernetes.io/zone",
    labelSelector: { matchLabels, matchExpressions: [] },
    namespaces: [],
    matchLabelKeys: [],
    mismatchLabelKeys: [],
  };
  return isApart
    ? { podAntiAffinity: { required: [podAffinityTerm], preferred: [] } }
    : { podAffinity: { required: [], preferred: [{ weight: 10, podAffinityTerm }] } };
}

/** What can be compared between two schedulers. */
export function outcomeOf(decision: Decision): string {
  return decision.kind === "scheduled"
    ? `node ${decision.node}, ${decision.feasible} of ${decision.evaluated} nodes`
    : decision.message;
}
