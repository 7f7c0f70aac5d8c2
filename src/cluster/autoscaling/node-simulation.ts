/**
 * Builds the cluster snapshot on which a node autoscaler simulates scale-up and scale-down. The snapshot
 * contains the nodes and pods in the API, and optionally the machines that are still being provisioned.
 */
import { isTerminal } from "../../kube/api/pods.ts";
import { SchedulerCache } from "../../policies/framework/cache.ts";
import { filtersOf } from "../../policies/framework/filters-of.ts";
import { compileNode, type NodeFacts } from "../../policies/framework/node.ts";
import type { PodInfo, PodShape } from "../../policies/framework/pod-info.ts";
import { ResourceTable } from "../../policies/framework/resources.ts";
import { compileShape } from "../../policies/framework/shape.ts";
import { podVolumesOf, type VolumeTable } from "../../policies/framework/volumes.ts";
import { defaultProfile } from "../../policies/profiles.ts";
import { registryWith } from "../../policies/registry.ts";
import type { ClusterCore } from "../core.ts";
import { ClusterDevices } from "../scheduler/cluster-devices.ts";
import type { PodRecord, Writable } from "../store/records.ts";
import { ClusterSimulation } from "./rules/cluster-autoscaler/simulation.ts";
import { taggedOnly } from "./rules/cluster-autoscaler/template-tags.ts";
import type { NodeTemplate, PodFacts } from "./rules/cluster-autoscaler/types.ts";
import type { PodVerdict } from "./rules/verdicts.ts";

/** The first id for the DaemonSet pods of node templates, chosen not to collide with real pod ids. */
const TEMPLATE_PODS = 1e9;

export class NodeSimulations {
  readonly #core: ClusterCore;
  readonly #resources = new ResourceTable();
  readonly #shapes = new Map<string, PodShape>();
  readonly #infos = new Map<number, PodInfo>();
  readonly #records = new Map<PodInfo, PodRecord>();
  /** Keyed by the id of the node that the template was built from, and the tags that it lacks. */
  readonly #templates = new Map<string, NodeTemplate>();
  readonly #isReference: boolean;
  readonly #volumes: (() => VolumeTable) | undefined;
  /**
   * The pods that existed and were not bound to a node at the last call of `pending`. That call had seen the
   * first `#podsSeen` pods of the store.
   */
  #unbound: readonly PodRecord[] = [];
  #podsSeen = 0;

  /**
   * `isReference` selects the unoptimised reference implementation for tests. It scans every live pod to find
   * the Pending ones, and its PreFilter plugins iterate over all pods in the cluster. Without `volumes`, the
   * filters ignore a pod's claims.
   */
  constructor(core: ClusterCore, isReference: boolean, volumes?: () => VolumeTable) {
    this.#volumes = volumes;
    this.#isReference = isReference;
    this.#core = core;
  }

  /** Returns the pods that the scheduler has marked unschedulable, in order of creation. */
  pending(): PodRecord[] {
    const { pods, livePods } = this.#core.store;
    // A bound or removed pod never becomes unbound again, so only new pods need to be added.
    const unbound = this.#isReference ? [...livePods] : this.#unbound.concat(pods.slice(this.#podsSeen));
    this.#unbound = unbound.filter(({ node, removed }) => node < 0 && !removed);
    this.#podsSeen = pods.length;
    return this.#unbound.filter((pod) => pod.deletingUs < 0 && !isTerminal(pod) && pod.message !== "");
  }

  hasUnboundPods(): boolean {
    this.pending();
    return this.#unbound.length > 0;
  }

  /**
   * Takes a snapshot in which the `upcoming` machines appear as empty Ready nodes and the `excluded` nodes
   * are omitted.
   */
  snapshot(upcoming: Iterable<number>, excluded: ReadonlySet<number>): ClusterSimulation {
    const { store } = this.#core;
    const cache = new SchedulerCache(this.#resources);
    ClusterDevices.of(this.#core).attachTo(cache, true);
    if (this.#volumes !== undefined) cache.setVolumes(this.#volumes());
    const nodes: number[] = [];
    const add = (node: number, facts: NodeFacts): void => {
      cache.addNode(compileNode(facts, node, this.#resources));
      nodes.push(node);
    };
    for (const { id, exists, taints, unschedulable } of store.nodes) {
      if (exists && !excluded.has(id)) add(id, { ...this.factsOf(id), taints, unschedulable });
    }
    for (const node of upcoming) if (!store.node(node).exists) add(node, this.factsOf(node));
    for (const pod of store.livePods) {
      if (pod.node >= 0 && !isTerminal(pod) && cache.nodePosition(pod.node) >= 0)
        cache.addPod(this.infoOf(pod), pod.node);
    }
    return this.#simulationOf(cache, nodes);
  }

  /**
   * Each simulation gets its own instances of the scheduler plugins, because a plugin keeps pod counts that
   * are valid for only one scheduler cache.
   */
  #simulationOf(cache: SchedulerCache, nodes: readonly number[]): ClusterSimulation {
    const context = { resources: this.#resources, streams: this.#core.streams };
    const filters = filtersOf(
      defaultProfile(),
      registryWith(),
      context,
      this.#isReference ? undefined : cache,
    );
    return new ClusterSimulation(cache, filters, nodes);
  }

  /** Describes the node as it is when newly provisioned. */
  factsOf(node: number): NodeFacts {
    const machine = this.#core.model.topology.nodes[node];
    const { name = "", labels = {}, taints = [], unschedulable = false, allocatable = {} } = machine ?? {};
    return { name, labels, taints, unschedulable, allocatable, images: [] };
  }

  /**
   * Returns the template for new nodes like this one, including the DaemonSet pods that would run on them.
   */
  templateOf(node: number, missingTags: readonly string[] = []): NodeTemplate {
    const key = [node, ...missingTags].join();
    let template = this.#templates.get(key);
    if (template === undefined) {
      const facts = this.factsOf(node);
      template = this.#newTemplate(node, { ...facts, ...taggedOnly(facts, missingTags) });
      this.#templates.set(key, template);
    }
    return template;
  }

  #newTemplate(node: number, facts: NodeFacts): NodeTemplate {
    const empty = new SchedulerCache(this.#resources);
    empty.addNode(compileNode(facts, node, this.#resources));
    const simulation = this.#simulationOf(empty, [node]);
    const pods = this.#core.store.daemonSets
      .map(({ id, workload, namespace, template }) => {
        const shape = this.#shapeOf(`${workload}/template`, namespace, template);
        return infoOf(TEMPLATE_PODS + id, workload, shape);
      })
      .filter((pod) => simulation.schedule(pod, node) === undefined);
    return { facts, capacity: facts.allocatable, pods };
  }

  infoOf(pod: PodRecord): PodInfo {
    let info = this.#infos.get(pod.id);
    if (info === undefined) {
      const { workload, revision, name, template } = pod;
      // Pods with different claims are not equivalent, and neither are a snapshot's pods and their replacements.
      const hasOwnClaims = this.#volumes !== undefined && podVolumesOf(template.spec).length > 0;
      const key = [workload, revision, hasOwnClaims ? name : "", template.spec.nodeName !== undefined].join();
      const shape = this.#shapeOf(key, pod.namespace, template);
      info = infoOf(pod.id, pod.name, shape);
      this.#infos.set(pod.id, info);
      this.#records.set(info, pod);
    }
    return info;
  }

  recordOf(pod: PodInfo): PodRecord | undefined {
    return this.#records.get(pod);
  }

  podFacts = (info: PodInfo): PodFacts => {
    const pod = this.#records.get(info);
    if (pod === undefined) {
      const owner = { kind: "DaemonSet", uid: info.name, exists: true };
      return { ...NO_FACTS, owner };
    }
    const { owner, template, phase, createdUs, deletingUs, gracePeriodUs } = pod;
    const facts: Writable<PodFacts> = {
      annotations: template.annotations,
      phase,
      restartPolicy: template.spec.restartPolicy,
      createdAtUs: createdUs,
      localVolumes: template.spec.volumes.filter(({ local }) => local === true).map(({ name }) => name),
    };
    if (owner.kind !== "None")
      facts.owner = { kind: owner.kind, uid: `${owner.kind}/${owner.id}`, exists: true };
    if (deletingUs >= 0) facts.deleted = { atUs: deletingUs, gracePeriodUs };
    return facts;
  };

  #shapeOf(key: string, namespace: string, template: PodRecord["template"]): PodShape {
    let shape = this.#shapes.get(key);
    if (shape === undefined) {
      // The autoscaler clears the nodeName of a pod that it tries on other nodes.
      const { nodeName: _, ...spec } = template.spec;
      shape = compileShape({ namespace, labels: template.labels, spec }, this.#resources, this.#shapes.size);
      this.#shapes.set(key, shape);
    }
    return shape;
  }
}

export function withWorkloads(verdicts: readonly PodVerdict[], pods: readonly PodRecord[]): PodVerdict[] {
  const workloads = new Map(pods.map(({ namespace, name, workload }) => [`${namespace}/${name}`, workload]));
  return verdicts.map((verdict) => ({ ...verdict, workload: workloads.get(verdict.pod) }));
}

const NO_FACTS: PodFacts = {
  annotations: {},
  phase: "Running",
  restartPolicy: "Always",
  createdAtUs: 0,
  localVolumes: [],
};

function infoOf(id: number, name: string, shape: PodShape): PodInfo {
  return {
    id,
    name,
    shape,
    startTimeUs: 0,
    terminating: false,
    terminatingByPreemption: false,
    nominatedNode: -1,
  };
}
