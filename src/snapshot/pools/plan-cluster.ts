/**
 * A static model of a scenario's cluster for any node counts. It schedules all pods at once, and finds the
 * pods that would stay Pending after the loss of a node, rack, centre or site, and the replicas that would be
 * lost together. It uses the real scheduler logic, but no time passes.
 */

import { present } from "../../base/assert.js";
import type { PendingReasons } from "../../base/metrics/pending-reasons.js";
import { namePattern } from "../../base/name-pattern.js";
import type { Model } from "../../cluster/model/model.js";
import { newMetadata } from "../../kube/api/metadata.js";
import type { Node } from "../../kube/api/nodes.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { Pod } from "../../kube/api/pods.js";
import type { Service } from "../../kube/api/services.js";
import { formatProblem, Problems } from "../../kube/read/problems.js";
import { controllerOf, keyOf } from "../../kube/rules/snapshot/controllers.js";
import { isWorkload, subjectOf, workloadKindOf } from "../../kube/rules/workload-kinds.js";
import {
  type KnownOutage,
  type Loss,
  lossesOf,
  type Outage,
  type Survival,
} from "../../outages/survivals.js";
import { pendingReasonsOf } from "../../policies/framework/failure.js";
import { withObstacles } from "../../policies/framework/obstacles.js";
import { LABEL_HOSTNAME, LABEL_RACK, type Topology, type TopologyNode } from "../../topology/topology.js";
import { type ClusterOptions, type PlacedPod, PlacementCluster } from "../cluster.js";
import { Displacement, fateOnFailedNode, type ObjectLookup } from "../displacement.js";
import { pendingPods as pendingInCluster } from "../explain.js";
import { isDrained } from "../nodes.js";
import { schedulePending } from "../schedule.js";
import { scheduleAfterChanges } from "../schedule-after-changes.js";
import { type ChangedSnapshot, whatIf } from "../what-if.js";
import type { Counts } from "./counts.js";
import { type Demand, demandOf } from "./demand.js";
import { drainOf, drainSets, permanentRefusals, podsToPlace } from "./drains.js";
import {
  type Exposure,
  exposuresOf,
  type Gathering,
  gatheringOf,
  outagesOf,
  type Sample,
} from "./gathering.js";
import { inHardOrder } from "./replacement-order.js";
import type { ReplicaRule } from "./replica-rules.js";
import { Sampler } from "./sampler.js";
import { withVolumeLimits } from "./volume-limits.js";

/** A pod that stays Pending. */
export interface PendingPod {
  /** `namespace/name` */
  readonly pod: string;
  readonly message: string;
  /** The rejection reasons of `message` in structured form. They are not written to plan.json. */
  readonly reasons?: PendingReasons | undefined;
}

/** One of several clusters, at its usual size or at the one that the runbooks give it. */
export interface ClusterPart {
  readonly cluster: string;
  readonly isScaledUp?: true;
}

/**
 * Whether all pods can be scheduled, both with all nodes up and after each node, rack, centre or site failure
 * that the plan must survive.
 */
export interface FitResult extends Partial<ClusterPart> {
  readonly fits: boolean;
  /**
   * The name of the failure (such as `rack north-r1`) that left pods Pending. It is undefined if all pods
   * fit, or if pods are Pending even with all nodes up.
   */
  readonly lost: string | undefined;
  /** The parts of `lost`, if it also names drained nodes. */
  readonly duringDrain?: { readonly lost: string; readonly drained: readonly string[] };
  /** Set if pods stay Pending in a drain of these nodes, without a failure. `isHeld` means that a budget waits for them. */
  readonly drain?: { readonly nodes: readonly string[]; readonly isHeld: boolean };
  /** The Pending pods that make the check fail. Batch jobs and pods that match `plan.allowPending` are excluded. */
  readonly left: readonly PendingPod[];
  /** Set if all pods fit, but the counts break a rule of the plan, such as the target utilisation. */
  readonly rule?: string;
  /** Set if all pods fit, but a loss would take more replicas of an application than it does today. */
  readonly gathering?: Gathering;
  /** Set if a simulation showed outages that today's nodes do not have. */
  readonly outages?: readonly Outage[];
}

export interface PlanClusterOptions extends ClusterOptions {
  readonly survive: readonly Survival[];
  /** The names of the losses of centres and sites that need not be survived, such as `site city`. */
  readonly exemptLosses?: readonly string[];
  readonly part?: ClusterPart;
  /**
   * The pods that may stay Pending, as `namespace/name` patterns with `*` as a wildcard. In addition, a Job's
   * pods may stay Pending if they have the `seatrial.dev/duration` annotation.
   */
  readonly allowPending?: readonly string[];
  /** Their pods may stay Pending only after a loss. `keepingServices` sets it. */
  readonly served?: readonly Service[];
  /**
   * The number of nodes that are drained for maintenance when the failure happens. `drainSets` chooses them.
   */
  readonly drained?: number;
  /**
   * The number of further placements that must fit too. In each, ties between nodes fall differently, and lost pods are
   * replaced in the order that fragments the nodes most.
   */
  readonly reshuffles?: number;
  /** How today's nodes spread the replicas. `keepingToday` sets it. */
  readonly today?: Today;
}

interface Today {
  readonly rules: readonly ReplicaRule[];
  readonly exposures: readonly Exposure[];
  /** The number of placements of other node counts that are compared with today's. */
  readonly samples: number;
}

/** The replicas are placed several times, within a budget of placements times pods. */
const [SAMPLES_MAX, SAMPLED_PODS_MAX] = [12, 600];
/** Today's nodes are placed only once in a plan, so they can afford this many times the samples. */
const TODAY_FACTOR = 4;

/** The annotation that gives the run time of a Job's pods. */
const DURATION = "seatrial.dev/duration";

/** With more losses than this, single-node losses are first checked without a copy of the cluster. */
const COPIED_LOSSES_MAX = 24;

export class PlanCluster {
  readonly #topology: Topology;
  readonly #objects: readonly KubernetesObject[];
  readonly #options: PlanClusterOptions;
  readonly #pools: ReadonlyMap<string, readonly TopologyNode[]>;
  readonly #allowPending: readonly RegExp[];
  readonly #objectAt: ObjectLookup;

  /** `model` must be compiled with at least one node in each pool to be sized. */
  constructor(model: Pick<Model, "topology" | "objects">, options: PlanClusterOptions) {
    this.#topology = model.topology;
    this.#objects = model.objects;
    this.#options = options;
    const pools = new Map<string, TopologyNode[]>();
    for (const node of model.topology.nodes) {
      if (node.pool === "") continue;
      const name = poolOf(model.topology, node);
      const nodes = pools.get(name) ?? [];
      pools.set(name, nodes);
      if (nodes.length === 0 || node.joinsAtUs === undefined) nodes.push(node);
    }
    this.#pools = pools;
    this.#allowPending = (options.allowPending ?? []).map(namePattern);
    const byKey = new Map(model.objects.map((object) => [keyOf(object), object]));
    this.#objectAt = (key) => byKey.get(key);
  }

  get survive(): readonly Survival[] {
    return this.#options.survive;
  }

  get exemptLosses(): readonly string[] {
    return this.#options.exemptLosses ?? [];
  }

  get drained(): number {
    return this.#options.drained ?? 0;
  }

  get part(): ClusterPart | undefined {
    return this.#options.part;
  }

  /** The models that must all fit. There are several only for several clusters (plan-clusters.ts). */
  get parts(): readonly PlanCluster[] {
    return [this];
  }

  /** The number of racks of each centre. */
  get racks(): ReadonlyMap<string, number> {
    const { centres, racks } = this.#topology;
    return new Map(centres.map(({ id, name }) => [name, racks.filter(({ centre }) => centre === id).length]));
  }

  get pools(): readonly string[] {
    return [...this.#pools.keys()];
  }

  /** Returns a copy with other objects or options. */
  with(
    change: { readonly objects?: readonly KubernetesObject[] } & Partial<PlanClusterOptions>,
  ): PlanCluster {
    const { objects = this.#objects, ...options } = change;
    return new PlanCluster({ topology: this.#topology, objects }, { ...this.#options, ...options });
  }

  /** How well today's nodes keep the rules for replicas, under the losses to survive and in the drain, if there is one. */
  get today(): readonly Exposure[] {
    const exposures = this.survive.length === 0 ? [] : (this.#options.today?.exposures ?? []);
    return exposures.filter(({ isDrained }) => !isDrained || this.drained > 0);
  }

  /** Returns a copy on which counts fit only if they keep the rules as well as `now` does with today's `objects`. */
  keepingToday(
    rules: readonly ReplicaRule[],
    now: Counts,
    objects: readonly KubernetesObject[],
  ): PlanCluster {
    if (rules.length === 0 || this.survive.length === 0) return this;
    let today = this.with({ objects });
    const placed = today.place(now);
    const members = new Set(rules.flatMap(({ workloads }) => workloads));
    // On nodes that are too full, the replicas that run today would compete with the pods that do not.
    if (today.left(placed).length > 0)
      today = this.with({
        objects: objects.filter((one) => !isWorkload(one) || members.has(subjectOf(one))),
      });
    const samples = Math.max(1, Math.min(SAMPLES_MAX, Math.floor(SAMPLED_PODS_MAX / placed.podCount)));
    const placements = today.#samples(now, TODAY_FACTOR * samples, rules);
    return this.with({
      today: { rules, exposures: exposuresOf(rules, this.losses(now), placements), samples },
    });
  }

  /**
   * Returns a copy on which the Services whose pods all run on `now` keep them while nothing fails. Otherwise
   * `allowPending`, which a pod that is tied to a zone needs, would let a plan remove all the nodes of a Service.
   */
  keepingServices(
    services: readonly Service[],
    now: Counts,
    objects: readonly KubernetesObject[],
  ): PlanCluster {
    if (this.#allowPending.length === 0 || services.length === 0) return this;
    const pending = [...this.with({ objects }).place(now).pods].filter(({ node }) => node === undefined);
    return this.with({
      served: services.filter((one) => !pending.some(({ object }) => selects(one, object))),
    });
  }

  /** Says how well the placements keep the rules for replicas. */
  exposures(counts: Counts, samples: readonly Sample[]): Exposure[] {
    return exposuresOf(this.#options.today?.rules ?? [], this.losses(counts), samples);
  }

  /** Returns the applications that do not survive a loss on these counts, as far as placement shows it. */
  outages(counts: Counts): KnownOutage[] {
    const length = this.today.length === 0 ? 0 : (this.#options.today?.samples ?? 0);
    return outagesOf(this.exposures(counts, this.#samples(counts, length)));
  }

  #samples(counts: Counts, length: number, rules = this.#options.today?.rules ?? []): Sample[] {
    if (length === 0) return [];
    const expanded = this.expand(counts);
    return Array.from({ length }, (_, index) => {
      const placed = this.#place(expanded, index);
      return this.#sampleOf(placed, new Sampler(placed, expanded.objects, rules));
    });
  }

  get objects(): readonly KubernetesObject[] {
    return this.#objects;
  }

  /** A pool that `counts` does not list keeps the count of the model. */
  nodes(counts: Counts): Node[] {
    const { centres, racks, sites } = this.#topology;
    const nodes: Node[] = [];
    for (const centre of centres) {
      const centreRacks = racks.filter((rack) => rack.centre === centre.id);
      let machine = 0;
      for (const [name, templates] of this.#pools) {
        const [template] = templates;
        if (template?.centre !== centre.id) continue;
        const count = counts[name] ?? templates.filter(({ joinsAtUs }) => joinsAtUs === undefined).length;
        // Like layOutTopology, this assigns racks round robin across all pools of the centre.
        for (let ordinal = 0; ordinal < count; ordinal++, machine++) {
          const rack = centreRacks.length === 0 ? undefined : centreRacks[machine % centreRacks.length];
          nodes.push(nodeOf(template, `${centre.name}-${template.pool}-${ordinal}`, rack?.name));
        }
      }
    }
    present(sites[0], "a topology has a site");
    for (const node of this.#topology.nodes)
      if (node.pool === "" && node.joinsAtUs === undefined) nodes.push(nodeOf(node, node.name, undefined));
    return nodes;
  }

  /**
   * Returns the objects together with the ReplicaSets and unscheduled pods that their controllers would
   * create.
   */
  expand(counts: Counts): ChangedSnapshot {
    const problems = new Problems();
    const changed = whatIf(
      withVolumeLimits(this.nodes(counts), this.#objects),
      { add: this.#objects },
      problems,
    );
    if (problems.hasErrors) throw new Error(problems.list().map(formatProblem).join("\n"));
    return changed;
  }

  /** Schedules all pods on a cluster with these node counts. */
  place(counts: Counts): PlacementCluster {
    return this.#place(this.expand(counts));
  }

  /** From the index 1, ties between nodes fall at random. */
  #place(expanded: ChangedSnapshot, index = 0): PlacementCluster {
    const { profiles, seed } = this.#options;
    const reshuffled = index > 0 && {
      profiles: profiles.map((profile) => ({ ...profile, tieBreak: "random" as const })),
      seed: `${seed}/${index - 1}`,
    };
    const { objects, volumes } = expanded;
    const cluster = PlacementCluster.of(objects, { ...this.#options, ...reshuffled, volumes });
    keepingBarePods(cluster, () => scheduleAfterChanges(cluster, expanded));
    return cluster;
  }

  /** Returns what the pods need and what the nodes of each pool offer. */
  demand(): Demand {
    const { objects, volumes } = this.expand(Object.fromEntries(this.pools.map((name) => [name, 1])));
    const cluster = PlacementCluster.of(objects, { ...this.#options, volumes });
    const poolOfNode = new Map(this.pools.map((pool) => [`${pool.replace("/", "-")}-0`, pool]));
    const nodes = new Map(
      cluster.nodes.map((node) => [poolOfNode.get(node.metadata.name) ?? node.metadata.name, node]),
    );
    return demandOf(cluster, nodes, {
      mayStayPending: ({ key, object }) => this.#mayStayPending(key, object) && !this.#isServed(object),
      isReplaced: ({ key, object }) =>
        !this.#mayStayPending(key, object) && fateOnFailedNode(object, this.#objectAt) === "replaced",
      isReplacedInDrain: ({ key, object }) =>
        !this.#mayStayPending(key, object) &&
        isDrained(object) &&
        controllerOf(object.metadata) !== undefined,
    });
  }

  /**
   * Returns a copy of the cluster in which the nodes have lost power and the replacement pods are scheduled
   * where they fit.
   */
  lose(
    placed: PlacementCluster,
    nodes: readonly string[],
    drained: readonly string[] = [],
    order = pendingInCluster,
  ): PlacementCluster {
    const cluster = placed.copy(podsToPlace(placed, [...nodes, ...drained]));
    this.#displace(cluster, nodes, drained);
    keepingBarePods(cluster, () => schedulePending(cluster, order(cluster)));
    return cluster;
  }

  /**
   * Returns the pods that got a replacement. The drain has ended when the nodes fail, so the budgets are checked
   * without the failure, in `drainOf`.
   */
  #displace(cluster: PlacementCluster, failed: readonly string[], drained: readonly string[]): string[] {
    const displaced = new Displacement(cluster);
    const podsOn = (name: string): Pod[] => cluster.podsOn(name).map(({ object }) => object);
    for (const node of drained.flatMap((name) => cluster.node(name) ?? []))
      displaced.drain(node, podsOn(node.metadata.name));
    for (const node of failed.flatMap((name) => cluster.node(name) ?? [])) {
      const { name } = node.metadata;
      displaced.markUnreachable(node);
      for (const pod of podsOn(name)) displaced.failPod(pod, name, this.#objectAt);
    }
    return [...displaced.moved.keys()];
  }

  /** Returns the refusals of budgets that keep a drain from ending, whatever the number of nodes. */
  blockedDrains(counts: Counts): string[] {
    const expanded = this.expand(counts);
    return permanentRefusals(this.#place(expanded), expanded.objects);
  }

  /**
   * Checks whether all pods fit on these node counts, with all nodes up and after each failure that must be
   * survived. `first` names a failure to check before the others, such as the last one that left pods
   * Pending.
   */
  answer(counts: Counts, first?: string): FitResult {
    const { reshuffles = 0, today } = this.#options;
    const wanted = this.today.length === 0 ? 0 : (today?.samples ?? 0);
    const samples: Sample[] = [];
    const expanded = this.expand(counts);
    for (let index = 0; index <= reshuffles || index < wanted; index++) {
      const placed = this.#place(expanded, index);
      const sampler = wanted > 0 ? new Sampler(placed, expanded.objects, today?.rules ?? []) : undefined;
      const shortfall =
        index <= reshuffles &&
        (this.#shortfall(placed, expanded.objects, sampler) ??
          this.#lossShortfall(counts, placed, first, index));
      if (shortfall) return shortfall;
      if (sampler === undefined) continue;
      if (this.left(placed).length === 0) samples.push(this.#sampleOf(placed, sampler));
      // Most counts that gather replicas do so in the first placement.
      const isDue = index === 0 || index === Math.max(reshuffles, wanted - 1);
      const gathering = isDue && gatheringOf(this.today, this.exposures(counts, samples));
      if (gathering) return { fits: false, lost: gathering.lost, left: [], gathering };
    }
    return { fits: true, lost: undefined, left: [] };
  }

  #sampleOf(placed: PlacementCluster, sampler: Sampler): Sample {
    const drains = this.drained === 0 ? [] : drainSets(placed, this.drained);
    return sampler.sample(drains, (nodes) => this.lose(placed, [], nodes));
  }

  /** Returns the first state without a failure in which pods stay Pending. */
  #shortfall(
    placed: PlacementCluster,
    objects: readonly KubernetesObject[],
    sampler: Sampler | undefined,
  ): FitResult | undefined {
    const now = this.left(placed, true);
    if (now.length > 0) return { fits: false, lost: undefined, left: now };
    const hasBudgets = objects.some(({ kind }) => kind === "PodDisruptionBudget");
    for (const nodes of this.drained === 0 ? [] : drainSets(placed, this.drained)) {
      const drain = hasBudgets ? drainOf(placed, objects, nodes) : undefined;
      const isHeld = drain !== undefined && drain.awaited.length > 0;
      // A budget that blocks the drain for good has to be changed, and its pods then need a node too.
      const cluster = isHeld ? drain.cluster : this.lose(placed, [], nodes);
      const left = isHeld ? pendingPods(cluster, drain.awaited) : this.left(cluster);
      if (left.length > 0) return { fits: false, lost: undefined, left, drain: { nodes, isHeld } };
      sampler?.record(nodes, cluster);
    }
    return undefined;
  }

  #lossShortfall(
    counts: Counts,
    placed: PlacementCluster,
    first: string | undefined,
    index: number,
  ): FitResult | undefined {
    const count = this.drained;
    const losses = this.losses(counts).sort((a, b) => Number(b.name === first) - Number(a.name === first));
    const survivesNode = losses.length > COPIED_LOSSES_MAX ? this.#nodeLossCheck(placed) : undefined;
    for (const loss of losses) {
      if (loss.scope === "node" && survivesNode?.(loss.of) === true) continue;
      for (const drained of count === 0 ? [[]] : drainSets(placed, count, loss.nodes)) {
        const left = this.left(this.lose(placed, loss.nodes, drained, index > 0 ? inHardOrder : undefined));
        if (left.length === 0) continue;
        if (drained.length === 0) return { fits: false, lost: loss.name, left };
        const lost = `${loss.name} (${drained.join(", ")} drained)`;
        return { fits: false, lost, left, duringDrain: { lost: loss.name, drained } };
      }
    }
    return undefined;
  }

  /**
   * Returns a quick check of single-node losses. Copying a large cluster for each of its nodes takes quadratic
   * time, so the check loses a node in one shared copy and then undoes the loss. A result of false is not final:
   * the caller then repeats the loss on a fresh copy.
   */
  #nodeLossCheck(placed: PlacementCluster): ((name: string) => boolean) | undefined {
    if (this.drained > 0) return undefined;
    const scratch = placed.copy();
    return (name) => {
      const node = present(scratch.node(name), "a lost node is in the cluster");
      const pods = scratch.podsOn(name);
      // The deletion of an ephemeral claim cannot be undone.
      if (pods.some(({ object }) => object.spec.volumes.some(({ ephemeral }) => ephemeral))) return false;
      const replaced = this.#displace(scratch, [name], []);
      const fits = replaced.every((key) => {
        const { info, object } = scratch.pod(key);
        if (this.#mayStayPending(key, object)) return true;
        const decision = scratch.framework(info)?.schedule(info);
        if (decision?.kind === "scheduled") scratch.bind(key, scratch.cache.node(decision.node).name);
        return decision?.kind === "scheduled";
      });
      for (const key of replaced) scratch.removePod(key);
      scratch.restoreNode(node, pods);
      return fits;
    };
  }

  losses(counts: Counts): Loss[] {
    return lossesOf(this.nodes(counts), this.survive).filter(({ name }) => !this.exemptLosses.includes(name));
  }

  /** Returns the Pending pods that are not allowed to wait. `isIntact` means that no node is lost or drained. */
  left(cluster: PlacementCluster, isIntact = false): PendingPod[] {
    const pods = [...cluster.pods].filter(
      ({ key, object, info, node }) =>
        node === undefined &&
        !info.terminating &&
        (!this.#mayStayPending(key, object) || (isIntact && this.#isServed(object))),
    );
    return pendingPods(cluster, pods);
  }

  #isServed(pod: Pod): boolean {
    return this.#options.served?.some((service) => selects(service, pod)) === true;
  }

  #mayStayPending(key: string, { metadata }: Pod): boolean {
    const ofJob = workloadKindOf(controllerOf(metadata)?.kind ?? "")?.controller === "Job";
    if (ofJob && Object.hasOwn(metadata.annotations, DURATION)) return true;
    return this.#allowPending.some((pattern) => pattern.test(key));
  }
}

function selects({ metadata, selector = {} }: Service, { metadata: { namespace, labels } }: Pod): boolean {
  const wanted = Object.entries(selector);
  return (
    namespace === metadata.namespace &&
    wanted.length > 0 &&
    wanted.every(([key, value]) => labels[key] === value)
  );
}

/** A preempted pod without a controller is gone and not Pending. It is added again, so that it still needs a node. */
function keepingBarePods(cluster: PlacementCluster, schedule: () => unknown): void {
  const bare = [...cluster.pods].filter(({ object }) => controllerOf(object.metadata) === undefined);
  schedule();
  const preempted = bare.filter(({ key }) => cluster.find(key) === undefined);
  for (const { object } of preempted) {
    const { nodeName, ...spec } = object.spec;
    cluster.addPod({ ...object, spec, status: { phase: "Pending", ready: false } });
  }
  if (preempted.length > 0) keepingBarePods(cluster, () => schedulePending(cluster));
}

function pendingPods(cluster: PlacementCluster, pods: readonly PlacedPod[]): PendingPod[] {
  // Pods with the same scheduling requirements (the same shape) are rejected for the same reason, so the
  // reason is cached. Pods with volumes are not cached, because their claims differ.
  const known = new Map<number, Omit<PendingPod, "pod">>();
  return pods.map((pod) => {
    const { shape } = pod.info;
    const refusal = known.get(shape.id) ?? refusalOf(cluster, pod);
    if (shape.volumes.length === 0) known.set(shape.id, refusal);
    return { pod: pod.key, ...refusal };
  });
}

/** The message is empty if the scheduler accepts the pod, which then waits for a gate or for its PodGroup. */
function refusalOf(cluster: PlacementCluster, { info, object }: PlacedPod): Omit<PendingPod, "pod"> {
  const decision = cluster.framework(info)?.schedule(info);
  if (decision?.kind !== "unschedulable") return { message: "" };
  return {
    message: decision.message,
    reasons: withObstacles(pendingReasonsOf(decision), cluster, info, object.spec),
  };
}

function poolOf({ centres }: Topology, { centre, pool }: TopologyNode): string {
  return `${present(centres[centre], "a node is in a centre").name}/${pool}`;
}

function nodeOf(template: TopologyNode, name: string, rack: string | undefined): Node {
  const { labels, taints, unschedulable, allocatable } = template;
  return {
    kind: "Node",
    metadata: newMetadata(name, {
      labels: { ...labels, [LABEL_HOSTNAME]: name, ...(rack === undefined ? {} : { [LABEL_RACK]: rack }) },
    }),
    taints,
    unschedulable,
    allocatable,
    images: [],
    ready: true,
  };
}
