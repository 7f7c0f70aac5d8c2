/** Loads a recorded cluster into the Cluster Autoscaler's simulation, using Seatrial's manifest reader. */

import { present } from "../../../src/base/assert.ts";
import { parseQuantity } from "../../../src/base/units/quantity.ts";
import { ClusterSimulation } from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/simulation.ts";
import type {
  NodeGroup,
  NodeTemplate,
  PodFacts,
  PodOwner,
} from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/types.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { Node } from "../../../src/kube/api/nodes.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import { compileLabelSelector } from "../../../src/kube/api/selectors.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { SchedulerCache } from "../../../src/policies/framework/cache.ts";
import { filtersOf } from "../../../src/policies/framework/filters-of.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import type { PodInfo, PodShape } from "../../../src/policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../../../src/policies/framework/post-filter.ts";
import { ResourceTable } from "../../../src/policies/framework/resources.ts";
import { compileShape } from "../../../src/policies/framework/shape.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { UnreadableRecording } from "../decisions/recording.ts";
import type { ClusterRecording, Json, RecordedGroup } from "./cluster-recording.ts";

/** Time zero of a recording: 2025-06-01T00:00:00Z. */
const EPOCH_MS = 1_748_736_000_000;
/** The DaemonSet that every recorded cluster has. */
const DAEMON_SET = "kube-system/agent";

export class SimulatedCluster {
  readonly simulation: ClusterSimulation;
  readonly groups: readonly NodeGroup[];
  /** The properties and capacity of each node, indexed by node ID. */
  readonly machines: readonly NodeTemplate[];
  readonly ready: readonly boolean[];
  readonly annotations: readonly Readonly<Record<string, string>>[];
  readonly #resources = new ResourceTable();
  readonly #cache = new SchedulerCache(this.#resources);
  readonly #shapes = new Map<string, PodShape>();
  readonly #facts = new Map<PodInfo, PodFacts>();
  readonly #owners: ReadonlySet<string>;

  constructor({ nodes, pods, nodeGroups }: ClusterRecording, owners: Iterable<string> = []) {
    this.#owners = new Set([DAEMON_SET, ...owners]);
    const read = readAll<Node>(nodes, "Node");
    this.machines = read.map((node, i) => ({ ...machineOf(node, nodes[i] ?? {}), pods: [] }));
    this.ready = read.map(({ ready }) => ready);
    this.annotations = read.map(({ metadata }) => metadata.annotations);
    this.machines.forEach(({ facts }, id) => {
      this.#cache.addNode(compileNode(facts, id, this.#resources));
    });
    for (const pod of readAll<Pod>(pods, "Pod")) {
      const node = this.#cache.nodeByName(pod.spec.nodeName ?? "");
      this.#cache.addPod(this.pod(pod), node);
    }
    this.groups = nodeGroups.map((group) => this.#groupOf(group));
    const streams = new RandomStreams("conformance");
    const filters = filtersOf(defaultProfile(), registryWith(), { resources: this.#resources, streams });
    this.simulation = new ClusterSimulation(this.#cache, filters, read.keys());
  }

  /**
   * Converts a Pod to the scheduler's representation. Pods with the same namespace, labels and spec share one
   * compiled `PodShape`.
   */
  pod(pod: Pod): PodInfo {
    const { namespace, name, labels } = pod.metadata;
    const { nodeName: _bound, ...spec } = pod.spec;
    const key = JSON.stringify([namespace, labels, spec], (_, value: unknown) =>
      typeof value === "bigint" ? `${value}n` : value,
    );
    const id = this.#facts.size;
    const shape = this.#shapes.getOrInsertComputed(key, () =>
      compileShape({ namespace, labels, spec }, this.#resources, id),
    );
    const info: PodInfo = {
      id,
      name,
      shape,
      startTimeUs: 0,
      terminating: false,
      terminatingByPreemption: false,
      nominatedNode: -1,
    };
    this.#facts.set(info, this.#factsOf(pod));
    return info;
  }

  factsOf = (pod: PodInfo): PodFacts => present(this.#facts.get(pod), "every pod of the simulation was read");

  #groupOf({ name, minSize, maxSize, targetSize, template, templatePods }: RecordedGroup): NodeGroup {
    const [node] = readAll<Node>([template], "Node");
    const pods = readAll<Pod>(templatePods, "Pod").map((pod) => this.pod(pod));
    const machine = machineOf(present(node, "a template is one node"), template);
    return { name, minSize, maxSize, targetSize, template: { ...machine, pods } };
  }

  #factsOf({ metadata, spec, status }: Pod): PodFacts {
    const owner = metadata.ownerReferences.find(({ controller }) => controller);
    return {
      annotations: metadata.annotations,
      phase: status.phase,
      restartPolicy: spec.restartPolicy,
      createdAtUs: (Date.parse(metadata.creationTimestamp ?? "") - EPOCH_MS) * 1_000,
      localVolumes: spec.volumes.filter(({ local }) => local === true).map((volume) => volume.name),
      ...(owner === undefined ? {} : { owner: this.#ownerOf(owner, metadata.namespace) }),
    };
  }

  /**
   * Describes a pod's owner, including whether it exists. Only ReplicaSets and DaemonSets are looked up, and
   * owners of other kinds are assumed to exist.
   */
  #ownerOf({ kind, name, uid }: { kind: string; name: string; uid: string }, namespace: string): PodOwner {
    const isAssumed = kind !== "ReplicaSet" && kind !== "DaemonSet";
    return { kind, uid, exists: isAssumed || this.#owners.has(`${namespace}/${name}`) };
  }
}

/**
 * Combines a parsed Node with the capacity from its raw JSON. The autoscaler needs the capacity, but the
 * manifest reader keeps only the allocatable resources.
 */
function machineOf(node: Node, { status }: Json): Omit<NodeTemplate, "pods"> {
  const { metadata, taints, unschedulable, allocatable, images } = node;
  const { name, labels } = metadata;
  const amounts = Object.entries((status as Json | undefined)?.capacity ?? {});
  const capacity = Object.fromEntries(amounts.map(([of, text]) => [of, parseQuantity(String(text)) ?? 0n]));
  return { facts: { name, labels, taints, unschedulable, allocatable, images }, capacity };
}

export function budgetsOf(items: readonly Json[]): DisruptionBudget[] {
  return readObjects(items, "PodDisruptionBudget").flatMap((budget) => {
    if (budget.kind !== "PodDisruptionBudget") return [];
    const { metadata, selector, disruptionsAllowed = 0 } = budget;
    return {
      namespace: metadata.namespace,
      matches: selector === undefined ? () => false : compileLabelSelector(selector),
      disruptionsAllowed,
      disruptedPods: new Set<string>(),
    };
  });
}

export function readAll<Kind extends Node | Pod>(items: readonly Json[], kind: Kind["kind"]): Kind[] {
  return readObjects(items, kind) as Kind[];
}

function readObjects(items: readonly Json[], kind: string): KubernetesObject[] {
  const problems = new Problems();
  const apiVersion = kind === "PodDisruptionBudget" ? "policy/v1" : "v1";
  const data = { apiVersion, kind: `${kind}List`, items };
  const document = { file: "objects", data, positionOf: () => ({ line: 1, column: 1 }) };
  const read = readManifests([document], problems, { products: KNOWN_PRODUCTS });
  if (problems.hasErrors)
    throw new UnreadableRecording(problems.list().slice(0, 10).map(formatProblem).join("\n"));
  return read;
}
