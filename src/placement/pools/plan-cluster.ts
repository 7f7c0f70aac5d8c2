/**
 * A static model of a scenario's cluster for any node counts. It schedules all pods at once, and finds the
 * pods that would stay Pending after the loss of a node, rack, centre or site, and the replicas that would be
 * lost together. It uses the real scheduler logic, but no time passes.
 */

import type { Model } from "../../cluster/model/model.ts";
import { RandomStreams } from "../../engine/random.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Service } from "../../kube/api/services.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { controllerOf, keyOf } from "../../kube/rules/snapshot/controllers.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import {
  type KnownOutage,
  type LastingOutage,
  lossesOf,
  type NamedLoss,
  type Survival,
} from "../../outages/survivals.ts";
import { POLICY_REGISTRY } from "../../policies/registry.ts";
import type { Topology } from "../../topology/topology.ts";
import { afterLoss, keepingBarePods } from "../after-loss.ts";
import { type ClusterOptions, type PlacedPod, PlacementCluster } from "../cluster.ts";
import { Counting } from "../counting.ts";
import { fateOnFailedNode, type ObjectLookup } from "../displacement.ts";
import { isDrained } from "../nodes.ts";
import { HARD_ORDERS, inHardOrder, largestFirst, randomOrder, type Sorting } from "../orders.ts";
import { Placer, type PodLayout } from "../sampling/placer.ts";
import { pendingPods as pendingInCluster } from "../schedule.ts";
import { smallLosses } from "../small-losses.ts";
import { type ChangedSnapshot, whatIf } from "../what-if.ts";
import { closedNodesShortfall } from "./closed-nodes.ts";
import type { Counts } from "./counts.ts";
import { type Demand, demandOf } from "./demand.ts";
import { drainOf, drainSets, mayMoveTracked, permanentRefusals } from "./drains.ts";
import { EvenSpread } from "./even-spread.ts";
import {
  exposuresOf,
  type Gathering,
  gatheringOf,
  type LayoutSample,
  outagesOf,
  type RuleExposure,
} from "./gathering.ts";
import type { BeforeAndAfter, LossRules, LossShortfall } from "./hard-cases.ts";
import {
  type PendingPod,
  type PendingRuleOptions,
  PendingRules,
  pendingPods,
  selects,
} from "./pending-pods.ts";
import { inPlanOrder, scheduleAsTheyCome, withoutFileOrder } from "./pod-order.ts";
import { type Pools, poolNodes, poolsOf } from "./pool-nodes.ts";
import type { ReplicaRule } from "./replica-rules.ts";
import { rivalsIn } from "./rivals.ts";
import { type PinnedShortage, shortageOf } from "./shortage.ts";
import { type PlaceAgain, rareShortfall } from "./spare-slots.ts";
import { withVolumeLimits } from "./volume-limits.ts";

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
  /** Set if `left` found a node in the orders that were tried, but with too little to spare (spare-slots.ts). */
  readonly isRare?: true;
  /** Set if `left` finds no node only because it starts after smaller pods. */
  readonly startsLast?: true;
  /** Set if `left` finds no node in an order in which a rule closes many nodes first (closed-nodes.ts). */
  readonly afterRivals?: true;
  /** Set if all pods fit, but the counts break a rule of the plan, such as the target utilisation. */
  readonly rule?: string;
  /** Set if all pods fit, but a loss would take more replicas of an application than it does today. */
  readonly gathering?: Gathering;
  /** Set if a simulation showed outages that today's nodes do not have. */
  readonly outages?: readonly LastingOutage[];
}

export interface PlanClusterOptions extends ClusterOptions, PendingRuleOptions {
  readonly survive: readonly Survival[];
  /** The names of the losses of centres and sites that need not be survived, such as `site city`. */
  readonly exemptLosses?: readonly string[];
  /** They replace those of `survive`, and are valid only up to the counts whose nodes they name. */
  readonly losses?: readonly NamedLoss[];
  readonly part?: ClusterPart;
  /**
   * The number of nodes that are drained for maintenance when the failure happens. `drainSets` chooses them.
   */
  readonly drained?: number;
  /**
   * The number of further placements that must fit too. In each, the pods start in another order, and lost pods are
   * replaced in the order that fragments the nodes most. Unless it is 0, the pods also start in the hard orders.
   */
  readonly reshuffles?: number;
  /** If true, the pods start in the order of the manifests. No plan sets it, because that order must not decide one. */
  readonly keepsFileOrder?: boolean;
  /** How today's nodes spread the replicas. `keepingToday` sets it. */
  readonly today?: Today;
}

interface Today {
  readonly rules: readonly ReplicaRule[];
  readonly exposures: readonly RuleExposure[];
  /** The number of placements of other node counts that are compared with today's. */
  readonly samples: number;
}

/** The replicas are placed several times, within a budget of placements times pods. */
const [SAMPLES_MAX, SAMPLED_PODS_MAX] = [12, 600];
/** Today's nodes are placed only once in a plan, so they can afford this many times the samples. */
const TODAY_FACTOR = 4;

/** The budget for `reshuffles`, in placements and in placements times pods. There is at least one. */
const [RESHUFFLES_MAX, RESHUFFLED_PODS_MAX] = [8, 400];

/** With more losses than this, single-node losses are first checked without a copy of the cluster. */
const COPIED_LOSSES_MAX = 24;

export const FITS: FitResult = { fits: true, lost: undefined, left: [] };

export interface PlanClusterData extends Pick<Model, "topology" | "objects"> {
  readonly options: PlanClusterOptions;
}

export interface CheckStep {
  /** The steps of one group share their placements and depend on each other, so they run in one thread. */
  readonly group: "main" | "hardOrder" | "rare";
  readonly run: () => FitResult | undefined;
}

type LossCheck = (placed: PlacementCluster) => LossShortfall | undefined;

type OnPending = (placements: BeforeAndAfter, drained: readonly string[], loss?: NamedLoss) => void;

export class PlanCluster {
  readonly #topology: Topology;
  readonly #objects: readonly KubernetesObject[];
  readonly #options: PlanClusterOptions;
  readonly #pools: Pools;
  readonly #pending: PendingRules;
  readonly #objectAt: ObjectLookup;
  #demand: Demand | undefined;
  #data: PlanClusterData | undefined;

  /** `model` must be compiled with at least one node in each pool to be sized. */
  constructor(model: Pick<Model, "topology" | "objects">, options: PlanClusterOptions) {
    this.#topology = model.topology;
    this.#objects = model.objects;
    this.#options = options;
    this.#pools = poolsOf(model.topology);
    this.#pending = new PendingRules(options);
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

  /** Returns a copy on which pods of different sizes cannot fit by a lucky choice among equal nodes, or by a lucky order. */
  inHardOrder(): PlanCluster {
    const classes = this.parts.flatMap((part) => part.demand().classes);
    const pods = classes.reduce((sum, one) => sum + one.pods.length, 0);
    const affordable = Math.min(RESHUFFLES_MAX, Math.floor(RESHUFFLED_PODS_MAX / pods)) || 1;
    return this.with({ reshuffles: classes.length > 1 ? affordable : 0 });
  }

  /** How well today's nodes keep the rules for replicas, under the losses to survive and in the drain, if there is one. */
  get today(): readonly RuleExposure[] {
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
    if (!this.#options.allowPending?.length || services.length === 0) return this;
    const pending = [...this.with({ objects }).place(now).pods].filter(({ node }) => node === undefined);
    return this.with({
      served: services.filter((one) => !pending.some(({ object }) => selects(one, object))),
    });
  }

  /** Says how well the placements keep the rules for replicas. */
  exposures(counts: Counts, samples: readonly LayoutSample[]): RuleExposure[] {
    return exposuresOf(this.#options.today?.rules ?? [], this.losses(counts), samples);
  }

  /** Returns the applications that do not survive a loss on these counts, as far as placement shows it. */
  outages(counts: Counts): KnownOutage[] {
    const length = this.today.length === 0 ? 0 : (this.#options.today?.samples ?? 0);
    return outagesOf(this.exposures(counts, this.#samples(counts, length)));
  }

  #samples(counts: Counts, length: number, rules = this.#options.today?.rules ?? []): LayoutSample[] {
    if (length === 0) return [];
    const unplaced = this.#unplaced(this.expand(counts), rules);
    return Array.from({ length }, (_, index) => this.#sampleOf(this.#place(unplaced, index)));
  }

  get objects(): readonly KubernetesObject[] {
    return this.#objects;
  }

  nodes(counts: Counts): Node[] {
    return poolNodes(this.#topology, this.#pools, counts);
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
    return this.#place(this.#unplaced(this.expand(counts))).cluster;
  }

  /** Tracks the pods that the rules are about. */
  #unplaced({ objects, volumes }: ChangedSnapshot, rules: readonly ReplicaRule[] = []): Placer {
    const sorted = this.#options.keepsFileOrder ? objects : withoutFileOrder(objects);
    const cluster = PlacementCluster.of(sorted, { ...this.#options, volumes });
    const workloads = new Set(rules.flatMap((rule) => rule.workloads));
    const controllerAbove = topControllers(objects);
    const tracked = [...cluster.pods].flatMap(({ key, object }) => {
      const workload = subjectOf(controllerAbove(object) ?? object);
      return workloads.has(workload) ? [[key, { workload }] as const] : [];
    });
    return new Placer(cluster, new Map(tracked));
  }

  /** From the index 1, ties between nodes fall at random, and so does the order unless one is given. */
  #place(unplaced: Placer, index = 0, order?: Sorting, isAsTheyCome = false): Placer {
    const { profiles, seed = "placement", keepsFileOrder } = this.#options;
    const random = new RandomStreams(`${seed}/${index}`).stream("order");
    const reshuffled = index > 0 && {
      profiles: profiles.map((profile) => ({ ...profile, tieBreak: "random" as const })),
      seed: `${seed}/${index - 1}`,
    };
    const placer = unplaced.fork(reshuffled || {}, unplaced.cluster.podCount);
    const pods = pendingInCluster(placer.cluster);
    const sorting = order ?? (index === 0 ? largestFirst : randomOrder(index, random));
    const ordered = keepsFileOrder ? pods : inPlanOrder(pods, sorting);
    placer.enqueue(ordered);
    keepingBarePods(placer.cluster, () => {
      if (isAsTheyCome) scheduleAsTheyCome(placer.cluster, ordered);
      placer.schedule();
    });
    return placer;
  }

  /** Returns what the pods need and what the nodes of each pool offer. */
  demand(): Demand {
    this.#demand ??= this.#newDemand();
    return this.#demand;
  }

  #newDemand(): Demand {
    const { objects, volumes } = this.expand(Object.fromEntries(this.pools.map((name) => [name, 1])));
    const cluster = PlacementCluster.of(withoutFileOrder(objects), { ...this.#options, volumes });
    const poolOfNode = new Map(this.pools.map((pool) => [`${pool.replace("/", "-")}-0`, pool]));
    const nodes = new Map(
      cluster.nodes.map((node) => [poolOfNode.get(node.metadata.name) ?? node.metadata.name, node]),
    );
    return demandOf(cluster, nodes, {
      mayStayPending: ({ key, object }) =>
        this.#pending.mayStayPending(key, object) && !this.#pending.mustRunIfIntact(key, object),
      isReplaced: ({ key, object }) =>
        !this.#pending.mayStayPending(key, object) && fateOnFailedNode(object, this.#objectAt) === "replaced",
      isReplacedInDrain: ({ key, object }) =>
        !this.#pending.mayStayPending(key, object) &&
        isDrained(object) &&
        controllerOf(object.metadata) !== undefined,
    });
  }

  lose(
    placed: PlacementCluster,
    nodes: readonly string[],
    drained: readonly string[] = [],
    order = pendingInCluster,
  ): PlacementCluster {
    return afterLoss(placed, { nodes, drained, objectAt: this.#objectAt }, order);
  }

  /** Returns the refusals of budgets that keep a drain from ending, whatever the number of nodes. */
  blockedDrains(counts: Counts): string[] {
    const expanded = this.expand(counts);
    return permanentRefusals(this.#place(this.#unplaced(expanded)).cluster, expanded.objects);
  }

  /**
   * Checks whether all pods fit on these node counts, with all nodes up and after each failure that must be
   * survived. `first` names a failure to check before the others, such as the last one that left pods
   * Pending.
   */
  answer(counts: Counts, first?: string): FitResult {
    for (const { run } of this.steps(counts, first)) {
      const shortfall = run();
      if (shortfall) return shortfall;
    }
    return FITS;
  }

  /** Whether counting alone shows that the {@link answer} fits, without placing a pod. It proves nothing about DaemonSets. */
  isProvenByCounting(counts: Counts): boolean {
    if (this.today.length > 0 || this.#objects.some(({ kind }) => kind === "DaemonSet")) return false;
    const { hasStart, losses } = this.#unproven(this.#unplaced(this.expand(counts)).cluster, counts);
    return !hasStart && losses.length === 0;
  }

  /** Returns a placement on which the loss of the {@link answer} leaves its pods Pending, if there is one. */
  shortage(counts: Counts, first?: string): PinnedShortage | undefined {
    let found: PinnedShortage | undefined;
    const onPending: OnPending = (placements, drained, loss) => {
      found = shortageOf(placements, this.expand(counts).objects, drained, loss);
    };
    for (const { run } of this.steps(counts, first, onPending)) if (run()) break;
    return found;
  }

  /** The first step that finds a shortfall gives the {@link answer}. A step places the pods only when it runs. */
  *steps(counts: Counts, first?: string, onPending?: OnPending): Generator<CheckStep> {
    const { reshuffles = 0, today } = this.#options;
    const wanted = this.today.length === 0 ? 0 : (today?.samples ?? 0);
    const samples: LayoutSample[] = [];
    const expanded = once(() => this.expand(counts));
    const unplaced = once(() => this.#unplaced(expanded(), today?.rules));
    const open = once(() => this.#unproven(unplaced().cluster, counts));
    const even = once(() => new EvenSpread(open()));
    const usual = once(() => this.#place(unplaced()));
    const placeAgain: PlaceAgain = (index, order) => this.#place(unplaced(), index, order).cluster;
    const asTheyCome: PlaceAgain = (index, order) => this.#place(unplaced(), index, order, true).cluster;
    const reported = (shortfall: LossShortfall | undefined): FitResult | undefined => {
      if (shortfall?.placements) onPending?.(shortfall.placements, shortfall.drained, shortfall.loss);
      return shortfall && resultOf(shortfall);
    };
    const afterLosses = (group: CheckStep["group"], placer: () => Placer, check: LossCheck): CheckStep => ({
      group,
      run: () => {
        if (open().losses.length === 0) return undefined;
        // An earlier step reports the pods that are Pending without a loss.
        return this.left(placer().cluster, true).length === 0 ? reported(check(placer().cluster)) : undefined;
      },
    });
    const startIn = (order: Sorting): FitResult | undefined => {
      if (!open().hasStart) return undefined;
      const { cluster } = this.#place(unplaced(), 0, order);
      const left = this.left(cluster, true);
      if (left.length === 0) return undefined;
      onPending?.([cluster, cluster], []);
      return { fits: false, lost: undefined, left, startsLast: true };
    };
    for (let index = 0; index <= reshuffles || index < wanted; index++) {
      const placer = index === 0 ? usual : once(() => this.#place(unplaced(), index));
      const drained: PodLayout[] = [];
      const onDrained = (after: PlacementCluster) => drained.push(placer().layout(after));
      if (index <= reshuffles) {
        yield {
          group: "main",
          run: () =>
            index === 0 || open().hasStart
              ? this.#shortfall(placer().cluster, expanded().objects, onDrained, onPending)
              : undefined,
        };
        if (index > 0) yield afterLosses("hardOrder", placer, (placed) => even().shortfall(placed));
        yield afterLosses(index === 0 ? "main" : "hardOrder", placer, (placed) =>
          this.#lossShortfall(open().losses, placed, first, index > 0),
        );
        if (index === 0 && reshuffles > 0)
          for (const order of HARD_ORDERS) yield { group: "main", run: () => startIn(order) };
      }
      const gathered = (): FitResult | undefined => {
        if (this.left(placer().cluster).length === 0) samples.push(this.#sampleOf(placer(), drained));
        // Most counts that gather replicas do so in the first placement.
        const isDue = index === 0 || index === Math.max(reshuffles, wanted - 1);
        const gathering = isDue && gatheringOf(this.today, this.exposures(counts, samples));
        return gathering ? { fits: false, lost: gathering.lost, left: [], gathering } : undefined;
      };
      if (wanted > 0) yield { group: "main", run: gathered };
    }
    // A small cluster has already had the most reshuffles, and its simulation uses further seeds.
    if (reshuffles > 0 && reshuffles < RESHUFFLES_MAX)
      yield afterLosses("rare", usual, (placed) => rareShortfall(placed, placeAgain, open()));
    if (reshuffles > 0)
      yield {
        group: "rare",
        run: () => reported(closedNodesShortfall(unplaced().cluster, asTheyCome, open())),
      };
  }

  /** Returns what counting does not decide, so that orders of the pods must be tried. `hasStart` includes the drains. */
  #unproven(unplaced: PlacementCluster, counts: Counts): LossRules & { readonly hasStart: boolean } {
    const [counting, pending, drainCount] = [new Counting(unplaced), this.#pending, this.drained];
    const mustRun = ({ key, object }: PlacedPod): boolean =>
      !pending.mayStayPending(key, object) || pending.mustRunIfIntact(key, object);
    const mayMove = (pod: PlacedPod): boolean =>
      mustRun(pod) && (drainCount > 0 || fateOnFailedNode(pod.object, this.#objectAt) === "replaced");
    // A pod that may wait can still preempt one that may not.
    const mayPreempt = ({ info }: PlacedPod): boolean => info.shape.priority > lowest;
    const lowest = [...unplaced.pods].reduce(
      (least, { info }) => Math.min(least, info.shape.priority),
      Infinity,
    );
    return {
      hasStart: !counting.allFit({ nodes: [], drainCount }, mustRun),
      losses: this.losses(counts).filter(
        ({ nodes }) =>
          !counting.allFit(
            { nodes, drainCount },
            (pod) => mayMove(pod) || (!mustRun(pod) && mayPreempt(pod)),
          ),
      ),
      alwaysFits: (pod, { nodes }) => counting.fits(pod, { nodes, drainCount }),
      drainCount,
      objectAt: this.#objectAt,
      pending,
      rivals: rivalsIn(unplaced),
    };
  }

  /** Returns what another thread needs to build this cluster, or undefined if it has a plugin from a user's file. */
  get data(): PlanClusterData | undefined {
    const { registry, ...options } = this.#options;
    if (registry && ![...registry.values()].every((one) => POLICY_REGISTRY.includes(one))) return undefined;
    this.#data ??= { topology: this.#topology, objects: this.#objects, options };
    return this.#data;
  }

  /** `known` has the outcomes of the drains, if the caller has computed them anyway. */
  #sampleOf(placer: Placer, known: readonly PodLayout[] = []): LayoutSample {
    const layout = placer.layout();
    if (this.drained === 0 || known.length > 0) return { layout, drained: known };
    const after = (nodes: readonly string[]): PodLayout =>
      mayMoveTracked(placer, nodes) ? placer.layout(this.lose(placer.cluster, [], nodes)) : layout;
    return { layout, drained: drainSets(placer.cluster, this.drained).map(after) };
  }

  /** Returns the first state without a failure in which pods stay Pending. */
  #shortfall(
    placed: PlacementCluster,
    objects: readonly KubernetesObject[],
    onDrained: (cluster: PlacementCluster) => void,
    onPending: OnPending | undefined,
  ): FitResult | undefined {
    const now = this.left(placed, true);
    if (now.length > 0) {
      onPending?.([placed, placed], []);
      return { fits: false, lost: undefined, left: now };
    }
    const hasBudgets = objects.some(({ kind }) => kind === "PodDisruptionBudget");
    for (const nodes of this.drained === 0 ? [] : drainSets(placed, this.drained)) {
      const drain = hasBudgets ? drainOf(placed, objects, nodes) : undefined;
      const isHeld = drain !== undefined && drain.awaited.length > 0;
      // A budget that blocks the drain for good has to be changed, and its pods then need a node too.
      const cluster = isHeld ? drain.cluster : this.lose(placed, [], nodes);
      const left = isHeld ? pendingPods(cluster, drain.awaited) : this.left(cluster);
      if (left.length > 0) {
        onPending?.([placed, cluster], nodes);
        return { fits: false, lost: undefined, left, drain: { nodes, isHeld } };
      }
      onDrained(cluster);
    }
    return undefined;
  }

  /** With `isHard`, the lost pods are replaced in the hard order. */
  #lossShortfall(
    open: readonly NamedLoss[],
    placed: PlacementCluster,
    first: string | undefined,
    isHard: boolean,
  ): LossShortfall | undefined {
    const count = this.drained;
    const losses = open.toSorted((a, b) => Number(b.name === first) - Number(a.name === first));
    const rehearse = count === 0 && losses.length > COPIED_LOSSES_MAX ? smallLosses(placed) : undefined;
    const survives = ({ nodes }: NamedLoss) =>
      rehearse?.({ nodes, objectAt: this.#objectAt }, isHard ? inHardOrder : undefined).pending.every(
        ({ key, object }) => this.#pending.mayStayPending(key, object),
      );
    for (const loss of losses) {
      if (loss.scope === "node" && survives(loss) === true) continue;
      for (const drained of count === 0 ? [[]] : drainSets(placed, count, loss.nodes)) {
        const after = this.lose(placed, loss.nodes, drained, isHard ? inHardOrder : undefined);
        const left = this.left(after);
        if (left.length > 0) return { loss, drained, left, placements: [placed, after] };
      }
    }
    return undefined;
  }

  losses(counts: Counts): NamedLoss[] {
    const nodes = this.nodes(counts);
    const names = new Set(this.#options.losses && nodes.map(({ metadata }) => metadata.name));
    const losses =
      this.#options.losses?.map((loss) => ({
        ...loss,
        nodes: loss.nodes.filter((node) => names.has(node)),
      })) ?? lossesOf(nodes, this.survive);
    return losses.filter(({ name }) => !this.exemptLosses.includes(name));
  }

  left(cluster: PlacementCluster, isIntact = false): PendingPod[] {
    return this.#pending.left(cluster, isIntact);
  }
}

function resultOf({ loss, drained, placements: _, ...pods }: LossShortfall): FitResult {
  if (loss === undefined) {
    const drain = drained.length > 0 && { drain: { nodes: drained, isHeld: false } };
    return { fits: false, lost: undefined, ...pods, ...drain };
  }
  if (drained.length === 0) return { fits: false, lost: loss.name, ...pods };
  const lost = `${loss.name} (${drained.join(", ")} drained)`;
  return { fits: false, lost, ...pods, duringDrain: { lost: loss.name, drained } };
}

function once<Value>(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= compute());
}
