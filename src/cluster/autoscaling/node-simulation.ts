/** The cluster as the node autoscaler sees it at one look: the API's nodes and pods, and machines on their way. */
import { isTerminal } from "../../kube/api/pods.js";
import { SchedulerCache } from "../../policies/framework/cache.js";
import { filtersOf } from "../../policies/framework/filters-of.js";
import { compileNode, type NodeFacts } from "../../policies/framework/node.js";
import { ResourceTable } from "../../policies/framework/resources.js";
import { compileShape } from "../../policies/framework/shape.js";
import type { PodInfo, PodShape } from "../../policies/framework/types.js";
import { defaultProfile } from "../../policies/profiles.js";
import { registryWith } from "../../policies/registry.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord, Writable } from "../store/records.js";
import { ClusterSimulation } from "./rules/cluster-autoscaler/simulation.js";
import type { NodeTemplate, PodFacts } from "./rules/cluster-autoscaler/types.js";

/** Ids of pods that stand for a DaemonSet's on machines that are not there. */
const TEMPLATE_PODS = 1e9;

export class NodeSimulations {
  readonly #core: ClusterCore;
  readonly #resources = new ResourceTable();
  readonly #shapes = new Map<string, PodShape>();
  readonly #infos = new Map<number, PodInfo>();
  readonly #records = new Map<PodInfo, PodRecord>();
  /** By the node that the machine is like. */
  readonly #templates = new Map<number, NodeTemplate>();
  readonly #literal: boolean;
  /** Of the store's first `#podsSeen` pods, those that were live and had no node at the last look. */
  #unbound: readonly PodRecord[] = [];
  #podsSeen = 0;

  /** `literal`: pending pods are looked for among all, and PreFilter walks over the pods of the cluster. */
  constructor(core: ClusterCore, literal: boolean) {
    this.#literal = literal;
    this.#core = core;
  }

  /** Pods that the scheduler has found no place for, in order of creation. */
  pending(): PodRecord[] {
    const { pods, livePods } = this.#core.store;
    // A pod that has a node, or is gone, stays so.
    const unbound = this.#literal ? [...livePods] : this.#unbound.concat(pods.slice(this.#podsSeen));
    this.#unbound = unbound.filter(({ node, removed }) => node < 0 && !removed);
    this.#podsSeen = pods.length;
    return this.#unbound.filter((pod) => pod.deletingUs < 0 && !isTerminal(pod) && pod.message !== "");
  }

  /** `coming`: machines that are taken for empty ready nodes. `away`: nodes that are left out. */
  look(coming: Iterable<number>, away: ReadonlySet<number>): ClusterSimulation {
    const { store } = this.#core;
    const cache = new SchedulerCache(this.#resources);
    const nodes: number[] = [];
    const add = (node: number, facts: NodeFacts): void => {
      cache.addNode(compileNode(facts, node, this.#resources));
      nodes.push(node);
    };
    for (const { id, exists, taints, unschedulable } of store.nodes) {
      if (exists && !away.has(id)) add(id, { ...this.factsOf(id), taints, unschedulable });
    }
    for (const node of coming) if (!store.node(node).exists) add(node, this.factsOf(node));
    for (const pod of store.livePods) {
      if (pod.node >= 0 && !isTerminal(pod) && cache.nodePosition(pod.node) >= 0)
        cache.addPod(this.infoOf(pod), pod.node);
    }
    return this.#simulationOf(cache, nodes);
  }

  /** With plugins of its own: what they remember of counts holds for one cache. */
  #simulationOf(cache: SchedulerCache, nodes: readonly number[]): ClusterSimulation {
    const context = { resources: this.#resources, streams: this.#core.streams };
    const filters = filtersOf(defaultProfile(), registryWith(), context, this.#literal ? undefined : cache);
    return new ClusterSimulation(cache, filters, nodes);
  }

  /** A machine as it is when it is new. */
  factsOf(node: number): NodeFacts {
    const machine = this.#core.model.topology.nodes[node];
    const { name = "", labels = {}, taints = [], unschedulable = false, allocatable = {} } = machine ?? {};
    return { name, labels, taints, unschedulable, allocatable, images: [] };
  }

  /** A new machine like this one, with the pods of the DaemonSets that run there. */
  templateOf(node: number): NodeTemplate {
    let template = this.#templates.get(node);
    if (template === undefined) {
      template = this.#newTemplate(node);
      this.#templates.set(node, template);
    }
    return template;
  }

  #newTemplate(node: number): NodeTemplate {
    const facts = this.factsOf(node);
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
      const shape = this.#shapeOf(`${pod.workload}/${pod.revision}`, pod.namespace, pod.template);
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
    // It begins with a field: an object that begins with a spread is slow to make and to read.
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
      const { labels, spec } = template;
      shape = compileShape({ namespace, labels, spec }, this.#resources, this.#shapes.size);
      this.#shapes.set(key, shape);
    }
    return shape;
  }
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
