/**
 * The estate of a scenario that stands still, with any number of nodes in its pools: everything placed at peak, and what
 * would be left pending with a part of it lost. The scheduler decides, no time passes.
 */

import { present } from "../../base/assert.js";
import type { PendingReasons } from "../../base/metrics/pending-reasons.js";
import { namePattern } from "../../base/name-pattern.js";
import type { Model } from "../../cluster/model.js";
import type { KubernetesObject, Node, Pod } from "../../kube/api/objects.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import { workloadKindOf } from "../../kube/rules/workload-kinds.js";
import { pendingReasonsOf } from "../../policies/framework/failure.js";
import {
  LABEL_HOSTNAME,
  LABEL_RACK,
  LABEL_ZONE,
  type Topology,
  type TopologyNode,
} from "../../topology/topology.js";
import { type ClusterOptions, type PlacedPod, PlacementCluster } from "../snapshot/cluster.js";
import { isDaemonPod, isDrained, isTiedToNode } from "../snapshot/nodes.js";
import { schedulePending } from "../snapshot/schedule.js";
import { scheduleAfterChanges } from "../snapshot/schedule-after-changes.js";
import { type Aftermath, abandoned, deadNode, recreated, whatIf } from "../snapshot/what-if.js";
import { Demand } from "./room.js";
import { type Loss, lossesOf, type Survival } from "./survivals.js";

/** Node counts by pool, `centre/pool`; pools that are not named keep the scenario's. */
export type Counts = Readonly<Record<string, number>>;

/** A pod that finds no node. */
export interface Left {
  /** `namespace/name` */
  readonly pod: string;
  readonly message: string;
  /** The same as data. It is not written to plan.json. */
  readonly reasons?: PendingReasons | undefined;
}

type Refusal = Omit<Left, "pod">;

/** Whether everything runs, whatever is lost. */
export interface Answer {
  readonly fits: boolean;
  /** What was lost when pods were left; undefined: nothing, they find no node as it is. */
  readonly lost: string | undefined;
  /** Pods left pending there, those that may wait left aside. */
  readonly left: readonly Left[];
}

export interface EstateOptions extends ClusterOptions {
  readonly survive: readonly Survival[];
  /** `namespace/name` of pods that may wait for room, with `*` for any characters; Jobs that end may wait anyhow. */
  readonly mayWait?: readonly string[];
  /** Nodes that are drained for maintenance when the loss comes: the largest of one centre, of each in turn. */
  readonly drained?: number;
}

/** A scenario's annotation on a Job's pods: how long they run. */
const DURATION = "seatrial.dev/duration";

export class PlanEstate {
  readonly #topology: Topology;
  readonly #objects: readonly KubernetesObject[];
  readonly #options: EstateOptions;
  readonly #pools: ReadonlyMap<string, readonly TopologyNode[]>;
  readonly #mayWait: readonly RegExp[];
  /** `Kind/namespace/name` */
  readonly #byKey: ReadonlyMap<string, KubernetesObject>;
  #placements = 0;
  /** Of the first placement: what has to run does not follow from the number of nodes. */
  #demand: Demand | undefined;

  /** `model`: compiled with at least one node in each pool that is to be counted. */
  constructor(model: Pick<Model, "topology" | "objects">, options: EstateOptions) {
    this.#topology = model.topology;
    this.#objects = model.objects;
    this.#options = options;
    const pools = new Map<string, TopologyNode[]>();
    for (const node of model.topology.nodes) {
      if (node.pool === "") continue;
      const name = poolOf(model.topology, node);
      pools.set(name, [...(pools.get(name) ?? []), node]);
    }
    this.#pools = pools;
    this.#mayWait = (options.mayWait ?? []).map(namePattern);
    this.#byKey = new Map(
      model.objects.map((object) => [
        `${object.kind}/${object.metadata.namespace}/${object.metadata.name}`,
        object,
      ]),
    );
  }

  /** Placements of the whole estate, or of what a loss sets free, so far. */
  get placements(): number {
    return this.#placements;
  }

  get pools(): readonly string[] {
    return [...this.#pools.keys()];
  }

  /** The same with other workloads or other losses. */
  with(change: { readonly objects?: readonly KubernetesObject[] } & Partial<EstateOptions>): PlanEstate {
    const { objects = this.#objects, ...options } = change;
    return new PlanEstate({ topology: this.#topology, objects }, { ...this.#options, ...options });
  }

  get objects(): readonly KubernetesObject[] {
    return this.#objects;
  }

  nodes(counts: Counts): Node[] {
    const { centres, racks, sites } = this.#topology;
    const nodes: Node[] = [];
    for (const centre of centres) {
      const own = racks.filter((rack) => rack.centre === centre.id);
      let machine = 0;
      for (const [name, templates] of this.#pools) {
        const [template] = templates;
        if (template?.centre !== centre.id) continue;
        const count = counts[name] ?? templates.length;
        // As layOutTopology does it: round robin over the racks, whatever the pool.
        for (let ordinal = 0; ordinal < count; ordinal++, machine++) {
          const rack = own.length === 0 ? undefined : own[machine % own.length];
          nodes.push(nodeOf(template, `${centre.name}-${template.pool}-${ordinal}`, rack?.name));
        }
      }
    }
    present(sites[0], "a topology has a site");
    for (const node of this.#topology.nodes)
      if (node.pool === "" && node.joinsAtUs === undefined) nodes.push(nodeOf(node, node.name, undefined));
    return nodes;
  }

  /** The objects with what controllers make of them: ReplicaSets and pods, none with a node. */
  made(counts: Counts): Aftermath {
    const problems = new Problems();
    const aftermath = whatIf(this.nodes(counts), { add: this.#objects }, problems);
    if (problems.hasErrors) throw new Error(problems.list().map(formatProblem).join("\n"));
    return aftermath;
  }

  /** Everything placed on so many nodes. */
  place(counts: Counts): PlacementCluster {
    this.#placements++;
    const aftermath = this.made(counts);
    const cluster = PlacementCluster.of(aftermath.objects, { ...this.#options, volumes: aftermath.volumes });
    scheduleAfterChanges(cluster, aftermath);
    this.#demand ??= new Demand(cluster, (pod) => this.#hasToRun(pod));
    return cluster;
  }

  /** Are these nodes too few by what they have and what is asked for, wherever pods go? Costs next to nothing. */
  isTooLittle(counts: Counts): boolean {
    return this.#demand?.exceeds(this.nodes(counts), this.losses(counts)) === true;
  }

  /** Is it made again when its node is lost, and may not wait? */
  #hasToRun({ key, object, info }: PlacedPod): boolean {
    if (info.terminating || isDaemonPod(object) || this.#waits(key, object)) return false;
    return abandoned(object, (at) => this.#byKey.get(at)).again !== undefined;
  }

  /** A copy of the placed cluster in which the nodes have no power, with all that is made again placed where it fits. */
  lose(
    placed: PlacementCluster,
    nodes: readonly string[],
    drained: readonly string[] = [],
  ): PlacementCluster {
    this.#placements++;
    const cluster = placed.copy();
    for (const name of drained) {
      const node = cluster.node(name);
      if (node !== undefined) cluster.replaceNode({ ...node, unschedulable: true });
    }
    for (const name of drained) {
      for (const { key, object } of cluster.podsOn(name)) {
        if (!isDrained(object)) continue;
        cluster.removePod(key);
        const again = recreated(object);
        if (again !== undefined) cluster.addPod(again);
      }
    }
    for (const name of nodes) {
      const node = cluster.node(name);
      if (node !== undefined) cluster.replaceNode(deadNode(node));
    }
    for (const name of nodes) {
      if (cluster.node(name) === undefined) continue;
      for (const { key, object } of cluster.podsOn(name)) {
        if (isTiedToNode(object)) continue;
        const { listed, again } = abandoned(object, (at) => this.#byKey.get(at));
        if (listed === undefined) continue;
        cluster.relist(key, { ...listed, spec: { ...listed.spec, nodeName: name } });
        if (again !== undefined) cluster.addPod(again);
      }
    }
    schedulePending(cluster);
    return cluster;
  }

  /** `first`: a loss to try before the others, such as the last that was too much. */
  answer(counts: Counts, first?: string): Answer {
    const placed = this.place(counts);
    const now = this.left(placed);
    if (now.length > 0) return { fits: false, lost: undefined, left: now };
    const losses = this.losses(counts).sort((a, b) => Number(b.name === first) - Number(a.name === first));
    for (const loss of losses) {
      for (const drained of this.#maintenance(placed, loss)) {
        const left = this.left(this.lose(placed, loss.nodes, drained));
        const also = drained.length === 0 ? "" : ` (${drained.join(", ")} drained)`;
        if (left.length > 0) return { fits: false, lost: `${loss.name}${also}`, left };
      }
    }
    return { fits: true, lost: undefined, left: [] };
  }

  /** The largest nodes of each centre that is not lost, by turns; one empty list where nothing is drained. */
  #maintenance({ nodes }: PlacementCluster, loss: Loss): string[][] {
    const { drained = 0 } = this.#options;
    if (drained === 0) return [[]];
    const cpuOf = (node: Node): number => Number(node.allocatable.cpu ?? 0n);
    const alive = nodes.filter(({ metadata }) => !loss.nodes.includes(metadata.name));
    const zones = [...new Set(alive.map(({ metadata }) => metadata.labels[LABEL_ZONE]))];
    return zones.map((zone) =>
      alive
        .filter(({ metadata }) => metadata.labels[LABEL_ZONE] === zone)
        .sort((a, b) => cpuOf(b) - cpuOf(a))
        .slice(0, drained)
        .map(({ metadata }) => metadata.name),
    );
  }

  losses(counts: Counts): Loss[] {
    return lossesOf(this.nodes(counts), this.#options.survive);
  }

  /** Pods that wait for a node and may not. */
  left(cluster: PlacementCluster): Left[] {
    const pods = [...cluster.pods].filter(
      ({ key, object, info, node }) => node === undefined && !info.terminating && !this.#waits(key, object),
    );
    // Alike pods are refused alike; only what each has of its own, its volumes, may differ.
    const known = new Map<number, Refusal>();
    return pods.map(({ key, object, info: { shape } }) => {
      const refusal = known.get(shape.id) ?? refusalOf(cluster, key, object);
      if (shape.volumes.length === 0) known.set(shape.id, refusal);
      return { pod: key, ...refusal };
    });
  }

  #waits(key: string, { metadata }: Pod): boolean {
    const ofJob = metadata.ownerReferences.some(
      ({ controller, kind }) => controller && workloadKindOf(kind)?.controller === "Job",
    );
    if (ofJob && Object.hasOwn(metadata.annotations, DURATION)) return true;
    return this.#mayWait.some((pattern) => pattern.test(key));
  }
}

/**
 * Why the pod finds no node. Where one that asks for nothing would find none either, its message: a node that is full is not asked
 * for more, so that a rule which no room would satisfy hides behind the lack of it.
 */
function refusalOf(cluster: PlacementCluster, key: string, object: Pod): Refusal {
  const attempt = ({ info }: PlacedPod): Refusal => {
    const decision = cluster.framework(info)?.schedule(info);
    return decision?.kind === "unschedulable"
      ? { message: decision.message, reasons: pendingReasonsOf(decision) }
      : { message: "" };
  };
  const refusal = attempt(cluster.pod(key));
  // A twin of a pod with volumes would need claims of its own.
  if (object.spec.volumes.length > 0) return refusal;
  const { resources, ...spec } = object.spec;
  const nothing = { requests: {}, limits: {} };
  const light = (containers: Pod["spec"]["containers"]) =>
    containers.map((container) => ({ ...container, resources: nothing }));
  const metadata = { ...object.metadata, name: `${object.metadata.name} (asking for nothing)` };
  const containers = light(spec.containers);
  const initContainers = light(spec.initContainers);
  const asking = { ...object, metadata, spec: { ...spec, containers, initContainers, overhead: {} } };
  const pod = cluster.addPod(asking, { single: true });
  const other = attempt(pod);
  cluster.removePod(pod.key);
  return other.message === "" ? refusal : other;
}

export function poolOf({ centres }: Topology, { centre, pool }: TopologyNode): string {
  return `${present(centres[centre], "a node stands in a centre").name}/${pool}`;
}

function nodeOf(template: TopologyNode, name: string, rack: string | undefined): Node {
  const { labels, taints, unschedulable, allocatable } = template;
  return {
    kind: "Node",
    metadata: {
      name,
      namespace: "",
      uid: "",
      labels: { ...labels, [LABEL_HOSTNAME]: name, ...(rack === undefined ? {} : { [LABEL_RACK]: rack }) },
      annotations: {},
      ownerReferences: [],
    },
    taints,
    unschedulable,
    allocatable,
    images: [],
    ready: true,
  };
}
