/** Builds small clusters from short descriptions, for tests of plugins that read more than one node. */

import { parseQuantity } from "../../src/base/units/quantity.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import type {
  Affinity,
  PodAffinityTerm,
  TopologySpreadConstraint,
  WeightedPodAffinityTerm,
} from "../../src/kube/api/affinity.ts";
import type { LabelSelector, Labels } from "../../src/kube/api/metadata.ts";
import type { PodSpec, Volume } from "../../src/kube/api/pods.ts";
import type { Taint, Toleration } from "../../src/kube/api/tolerations.ts";
import { GPU_MILLI } from "../../src/kube/api/well-known.ts";
import { SchedulerCache } from "../../src/policies/framework/cache.ts";
import type { Rejection } from "../../src/policies/framework/decision.ts";
import { compileNode } from "../../src/policies/framework/node.ts";
import type { Plugin, PluginFactory } from "../../src/policies/framework/plugin.ts";
import type { LabelPredicate, PodInfo } from "../../src/policies/framework/pod-info.ts";
import { ResourceTable } from "../../src/policies/framework/resources.ts";
import { compileShape } from "../../src/policies/framework/shape.ts";
import type { SchedulerView } from "../../src/policies/framework/view.ts";

/**
 * A short description of a pod for tests. The pod spec fields that it does not cover get the API server's
 * defaults.
 */
export interface TestPod {
  readonly name?: string;
  readonly namespace?: string;
  readonly labels?: Labels;
  readonly nodeSelector?: Labels;
  readonly tolerations?: readonly Toleration[];
  readonly spread?: readonly TopologySpreadConstraint[];
  readonly affinity?: Affinity;
  readonly priority?: number;
  readonly preemptionPolicy?: "PreemptLowerPriority" | "Never";
  readonly cpu?: string;
  readonly memory?: string;
  readonly gpuMilli?: string;
  readonly hostPort?: number;
  readonly startTimeUs?: number;
  readonly terminating?: boolean;
  readonly terminatingByPreemption?: boolean;
  readonly defaultSpreadSelector?: LabelPredicate;
  readonly volumes?: readonly Volume[];
}

/** A short description of a node and the pods on it. */
export interface TestNode {
  readonly name: string;
  readonly labels?: Labels;
  readonly taints?: readonly Taint[];
  readonly cpu?: string;
  readonly pods?: readonly TestPod[];
}

/**
 * A scheduler cache that is filled from a list of `TestNode` descriptions. A node's id is its index in the
 * list.
 */
export class SmallCluster {
  readonly resources = new ResourceTable();
  readonly cache = new SchedulerCache(this.resources);
  readonly #nodes: readonly TestNode[];
  #pods = 0;

  constructor(nodes: readonly TestNode[], namespaces: Readonly<Record<string, Labels>> = {}) {
    this.#nodes = nodes;
    for (const [name, labels] of Object.entries(namespaces)) this.cache.setNamespaceLabels(name, labels);
    for (const [id, node] of nodes.entries()) {
      const { name, labels = {}, taints = [], cpu = "100" } = node;
      const allocatable = { cpu: quantity(cpu), memory: quantity("100Gi"), pods: quantity("110") };
      const facts = { name, labels, taints, unschedulable: false, allocatable, images: [] };
      this.cache.addNode(compileNode(facts, id, this.resources));
      for (const pod of node.pods ?? []) this.cache.addPod(this.pod(pod), id);
    }
  }

  /** Returns a pod that is not assigned to a node. */
  pod(testPod: TestPod): PodInfo {
    const id = this.#pods++;
    const { namespace = "default", labels = {}, defaultSpreadSelector } = testPod;
    const spec = podSpec(testPod);
    const input = { namespace, labels, spec, ...(defaultSpreadSelector && { defaultSpreadSelector }) };
    return {
      id,
      name: testPod.name ?? `pod-${id}`,
      shape: compileShape(input, this.resources, id),
      startTimeUs: testPod.startTimeUs ?? 0,
      terminating: testPod.terminating ?? testPod.terminatingByPreemption ?? false,
      terminatingByPreemption: testPod.terminatingByPreemption ?? false,
      nominatedNode: -1,
    };
  }

  plugin(factory: PluginFactory, args?: unknown): Plugin {
    const { resources, cache } = this;
    return factory.create(args, { streams: new RandomStreams("test"), resources, cache, now: () => 0 });
  }

  id(name: string): number {
    return this.#nodes.findIndex((node) => node.name === name);
  }

  /** All node ids, in the order in which the nodes were passed to the constructor. */
  get nodes(): Int32Array {
    return Int32Array.from(this.#nodes.keys());
  }
}

/**
 * Returns a plugin's result for each node: "ok", or the code (U for Unschedulable, UaU for
 * UnschedulableAndUnresolvable) and the reasons.
 */
export function filterAll(plugin: Plugin, view: SchedulerView, pod: PodInfo, state?: unknown): string[] {
  const result = state === undefined ? plugin.preFilter?.(view, pod) : ({ kind: "state", state } as const);
  if (result === undefined || result.kind === "reject")
    throw new Error("expected PreFilter to skip or return a state");
  return Array.from({ length: view.nodeIdsEnd }, (_, node) =>
    result.kind === "skip" ? "ok" : verdict(plugin.filter?.(view, pod, node, result.state)),
  );
}

export function verdict(rejection: Rejection | undefined): string {
  if (rejection === undefined) return "ok";
  return `${rejection.code === "Unschedulable" ? "U" : "UaU"} ${rejection.reasons.join(", ")}`;
}

/** Returns the raw and normalised scores of the feasible nodes, or undefined if the plugin skips the pod. */
export function scoreAll(
  plugin: Plugin,
  view: SchedulerView,
  pod: PodInfo,
  feasible: Int32Array,
): { readonly raw: number[]; readonly normalised: number[] } | undefined {
  const result = plugin.preScore?.(view, pod, feasible);
  if (result === undefined || result.kind === "skip") return undefined;
  const scores = Float64Array.from(
    feasible,
    (node) => plugin.score?.(view, pod, node, result.state) ?? Number.NaN,
  );
  const raw = [...scores];
  plugin.normalizeScore?.(view, pod, feasible, scores, result.state);
  return { raw, normalised: [...scores] };
}

/** Returns a selector that has only matchLabels. */
export function selector(matchLabels: Labels): LabelSelector {
  return { matchLabels, matchExpressions: [] };
}

/**
 * Returns a topology spread constraint that selects app=a, with maxSkew 1 and DoNotSchedule. `rest` overrides
 * any field.
 */
export function spreadOver(
  topologyKey: string,
  rest: Partial<TopologySpreadConstraint> = {},
): TopologySpreadConstraint {
  return {
    topologyKey,
    maxSkew: 1,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: selector({ app: "a" }),
    nodeAffinityPolicy: "Honor",
    nodeTaintsPolicy: "Ignore",
    matchLabelKeys: [],
    ...rest,
  };
}

/** An affinity term with the API's defaults. */
export function term(
  topologyKey: string,
  labelSelector: LabelSelector | undefined,
  rest: Partial<PodAffinityTerm> = {},
): PodAffinityTerm {
  const base = { topologyKey, namespaces: [], matchLabelKeys: [], mismatchLabelKeys: [], ...rest };
  return labelSelector === undefined ? base : { ...base, labelSelector };
}

/** Builds a pod's affinity from its terms of each kind. */
export function affinity(terms: {
  readonly required?: readonly PodAffinityTerm[];
  readonly requiredAnti?: readonly PodAffinityTerm[];
  readonly preferred?: readonly WeightedPodAffinityTerm[];
  readonly preferredAnti?: readonly WeightedPodAffinityTerm[];
}): Affinity {
  return {
    podAffinity: { required: terms.required ?? [], preferred: terms.preferred ?? [] },
    podAntiAffinity: { required: terms.requiredAnti ?? [], preferred: terms.preferredAnti ?? [] },
  };
}

function podSpec(testPod: TestPod): PodSpec {
  const requests = {
    cpu: quantity(testPod.cpu ?? "0"),
    ...(testPod.memory && { memory: quantity(testPod.memory) }),
    ...(testPod.gpuMilli && { [GPU_MILLI]: quantity(testPod.gpuMilli) }),
  };
  const port = { containerPort: 80, hostPort: testPod.hostPort ?? 0, hostIP: "", protocol: "TCP", name: "" };
  const container = { name: "main", image: "main:1", resources: { requests, limits: {} }, ports: [port] };
  return {
    nodeSelector: testPod.nodeSelector ?? {},
    ...(testPod.affinity && { affinity: testPod.affinity }),
    tolerations: testPod.tolerations ?? [],
    containers: [container],
    initContainers: [],
    overhead: {},
    priority: testPod.priority ?? 0,
    preemptionPolicy: testPod.preemptionPolicy ?? "PreemptLowerPriority",
    schedulerName: "default-scheduler",
    schedulingGates: [],
    topologySpreadConstraints: testPod.spread ?? [],
    hostNetwork: false,
    restartPolicy: "Always",
    terminationGracePeriodSeconds: 30,
    volumes: testPod.volumes ?? [],
  };
}

function quantity(text: string): bigint {
  const parsed = parseQuantity(text);
  if (parsed === undefined) throw new Error(`${text} is not a quantity`);
  return parsed;
}
