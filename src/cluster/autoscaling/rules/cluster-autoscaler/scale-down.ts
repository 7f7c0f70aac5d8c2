/**
 * The Cluster Autoscaler's scale-down: finds the unneeded nodes, tracks how long they have been unneeded, and
 * selects those to delete. Follows core/scaledown/{eligibility,planner,unneeded,unremovable} of the
 * autoscaler for Kubernetes 1.36.
 */

import { milliValue } from "../../../../base/units/quantity.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../../../../policies/framework/post-filter.ts";
import { coresAndBytesOf, podRequestOf } from "./amounts.ts";
import {
  type BlockingReason,
  drainabilityOf,
  isDaemonSetPod,
  isLongTerminating,
  RemainingBudgets,
} from "./drainability.ts";
import { type ClusterLimits, Quota } from "./quota.ts";
import type { ClusterSimulation } from "./simulation.ts";
import type { FactsOf, NodeGroup, NodeTemplate } from "./types.ts";

export interface ScaleDownOptions {
  /** --scale-down-utilization-threshold. A node exactly at the threshold counts as underutilised. */
  readonly utilizationThreshold: number;
  /** --ignore-daemonsets-utilization */
  readonly ignoreDaemonSets: boolean;
  /** --scale-down-unneeded-time and --scale-down-unready-time */
  readonly unneededTimeUs: number;
  readonly unreadyTimeUs: number;
  /** --unremovable-node-recheck-timeout */
  readonly recheckUs: number;
  /** --max-scale-down-parallelism */
  readonly parallelism: number;
}

const MINUTE_US = 60_000_000;

export const SCALE_DOWN_DEFAULTS: ScaleDownOptions = {
  utilizationThreshold: 0.5,
  ignoreDaemonSets: false,
  unneededTimeUs: 10 * MINUTE_US,
  unreadyTimeUs: 20 * MINUTE_US,
  recheckUs: 5 * MINUTE_US,
  parallelism: 10,
};

/** An existing node that belongs to a node group. */
export interface GroupNode {
  /** The node's id in the simulation. */
  readonly node: number;
  readonly group: NodeGroup;
  readonly machine: Pick<NodeTemplate, "facts" | "capacity">;
  readonly ready: boolean;
  /** Annotation cluster-autoscaler.kubernetes.io/scale-down-disabled. */
  readonly disabled: boolean;
}

export type UnremovableReason =
  | "RecentlyUnremovable"
  | "ScaleDownDisabledAnnotation"
  | "NotUnderutilized"
  | "BlockedByPod"
  | "NoPlaceToMovePods";

export interface Unremovable {
  readonly reason: UnremovableReason;
  readonly pod?: PodInfo;
  readonly podReason?: BlockingReason;
}

export type KeptReason =
  | "NotUnneededLongEnough"
  | "NotUnreadyLongEnough"
  | "NodeGroupMinSizeReached"
  | "MinimalResourceLimitExceeded"
  | "BlockedByOnCompletionPod";

/**
 * The state that the autoscaler keeps between iterations of its loop. Nodes are identified by id. The state
 * is lost when the autoscaler restarts.
 */
export interface ScaleDownMemory {
  /** The time since which each node has been continuously unneeded. */
  readonly unneededSinceUs: ReadonlyMap<number, number>;
  /** The time at which each unremovable node may be checked again. */
  readonly unremovableUntilUs: ReadonlyMap<number, number>;
  /** The time at which scale-down was last evaluated, or undefined before the first evaluation. */
  readonly lastPassUs?: number;
  /**
   * The node to which each pod was moved in the last scale-down simulation. The next simulation tries that
   * node first.
   */
  readonly hints: ReadonlyMap<PodInfo, number>;
}

export const EMPTY_SCALE_DOWN_MEMORY: ScaleDownMemory = {
  unneededSinceUs: new Map(),
  unremovableUntilUs: new Map(),
  hints: new Map(),
};

export interface ScaleDownFacts {
  readonly nowUs: number;
  readonly simulation: ClusterSimulation;
  /** The nodes that belong to node groups, in the order in which the autoscaler lists them. */
  readonly nodes: readonly GroupNode[];
  readonly factsOf: FactsOf;
  readonly budgets: readonly DisruptionBudget[];
  readonly options: ScaleDownOptions;
  /**
   * Nodes that are being deleted. They are neither candidates nor destinations, and do not count towards
   * their group's size.
   */
  readonly deleting: ReadonlySet<number>;
  /**
   * The cluster-wide minimums for cores and memory (--cores-total, --memory-total), and the existing machines
   * that count towards them.
   */
  readonly minimum?: { readonly limits: ClusterLimits; readonly machines: readonly GroupNode["machine"][] };
}

export interface ScaleDown {
  /** The nodes that were considered for removal, in the order in which they were examined. */
  readonly candidates: readonly GroupNode[];
  /**
   * For each node, the higher of its requested CPU and memory fractions. Nodes whose utilisation was not
   * computed are absent.
   */
  readonly utilization: ReadonlyMap<number, number>;
  readonly unneeded: readonly GroupNode[];
  readonly unremovable: ReadonlyMap<number, Unremovable>;
  /**
   * The nodes to delete now, split into empty nodes and nodes that need draining. In `deleteDrain`, the nodes
   * whose pods can all be evicted at once without violating a PodDisruptionBudget come first.
   */
  readonly deleteEmpty: readonly GroupNode[];
  readonly deleteDrain: readonly GroupNode[];
  /** The unneeded nodes that cannot be deleted yet, with the reason. */
  readonly kept: ReadonlyMap<number, KeptReason>;
  readonly memory: ScaleDownMemory;
}

/** A node that could be removed, and the pods that would have to be rescheduled. */
interface Removable {
  readonly node: GroupNode;
  readonly moving: readonly PodInfo[];
  readonly waitsForPods: boolean;
  /** True if the PodDisruptionBudgets do not allow all of the node's pods to be evicted at once. */
  readonly risky: boolean;
}

/**
 * Plans the scale-down for one iteration of the autoscaler's loop. The cluster snapshot in `facts.simulation`
 * is left unchanged.
 */
export function scaleDown(facts: ScaleDownFacts, memory: ScaleDownMemory): ScaleDown {
  const mark = facts.simulation.fork();
  const pass = new Pass(facts, memory);
  const candidates = pass.candidates();
  pass.examine(candidates);
  facts.simulation.revert(mark);
  return { candidates, ...pass.result() };
}

class Pass {
  readonly #facts: ScaleDownFacts;
  readonly #memory: ScaleDownMemory;
  readonly #budgets: RemainingBudgets;
  readonly #noBudgets = new RemainingBudgets([]);
  readonly #utilization = new Map<number, number>();
  readonly #unremovable = new Map<number, Unremovable>();
  readonly #unremovableUntilUs = new Map<number, number>();
  readonly #removable: Removable[] = [];
  readonly #hints = new Map<PodInfo, number>();
  /**
   * The pods that this scale-down simulation has moved to other nodes, each with its position in the order of
   * the moves.
   */
  readonly #moved = new Map<PodInfo, number>();
  readonly #removed = new Set<number>();

  constructor(facts: ScaleDownFacts, memory: ScaleDownMemory) {
    this.#facts = facts;
    this.#memory = memory;
    this.#budgets = new RemainingBudgets(facts.budgets);
    for (const [node, untilUs] of memory.unremovableUntilUs) {
      if (untilUs > facts.nowUs) this.#unremovableUntilUs.set(node, untilUs);
    }
  }

  /**
   * Returns the scale-down candidates, which are the nodes of groups above their minimum size. Empty nodes
   * come first, then nodes that were unneeded in the previous iteration, then the rest in list order.
   */
  candidates(): GroupNode[] {
    const { nodes, deleting } = this.#facts;
    const rankOf = ({ node }: GroupNode) => {
      const empty = this.#emptiness(node);
      return (empty === undefined ? 4 : empty * 2) + (this.#memory.unneededSinceUs.has(node) ? 0 : 1);
    };
    return nodes
      .filter(({ node, group }) => !deleting.has(node) && group.targetSize > group.minSize)
      .map((node) => ({ node, rank: rankOf(node) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ node }) => node);
  }

  /**
   * Ranks how empty a node is. Returns 0 if the node can be removed without evicting a pod, and 1 if it must
   * first wait for a pod to complete. Returns undefined if the node is not empty.
   */
  #emptiness(node: number): 0 | 1 | undefined {
    const { simulation, factsOf, nowUs } = this.#facts;
    let waits: 0 | 1 = 0;
    for (const pod of simulation.cache.podsOn(node)) {
      const facts = factsOf(pod);
      const owned =
        facts.owner?.exists === false ? { ...facts, owner: { ...facts.owner, exists: true } } : facts;
      const { kind } = drainabilityOf(pod, owned, this.#noBudgets, nowUs);
      if (kind === "move" || kind === "blocked") return undefined;
      if (kind === "onCompletion") waits = 1;
    }
    return waits;
  }

  examine(candidates: readonly GroupNode[]): void {
    const eligible = candidates.filter((candidate) => {
      const reason = this.#reasonToKeep(candidate);
      if (reason !== undefined) this.#unremovable.set(candidate.node, { reason });
      return reason === undefined;
    });
    const limit = this.#unneededNodesLimit();
    for (const candidate of eligible) {
      if (this.#removable.length >= limit) break;
      const found = this.#simulateRemoval(candidate);
      if ("reason" in found) {
        this.#unremovable.set(candidate.node, found);
        this.#unremovableUntilUs.set(candidate.node, this.#facts.nowUs + this.#facts.options.recheckUs);
      } else this.#removable.push(found);
    }
  }

  /**
   * Returns how many unneeded nodes to search for at most. The limit is slightly more than the number of
   * nodes that can be deleted soon.
   */
  #unneededNodesLimit(): number {
    const { nowUs, options } = this.#facts;
    const { parallelism, unneededTimeUs } = options;
    const { lastPassUs, unneededSinceUs } = this.#memory;
    const intervalUs = Math.max(
      1,
      Math.min(unneededTimeUs, nowUs - (lastPassUs ?? Number.NEGATIVE_INFINITY)),
    );
    const upperBound = parallelism * Math.floor(unneededTimeUs / intervalUs) + parallelism;
    return Math.min(upperBound, unneededSinceUs.size + 2 * parallelism);
  }

  #reasonToKeep(candidate: GroupNode): UnremovableReason | undefined {
    if (this.#unremovableUntilUs.has(candidate.node)) return "RecentlyUnremovable";
    if (candidate.disabled) return "ScaleDownDisabledAnnotation";
    const utilization = this.#utilizationOf(candidate);
    this.#utilization.set(candidate.node, utilization);
    return utilization > this.#facts.options.utilizationThreshold ? "NotUnderutilized" : undefined;
  }

  #utilizationOf({ node, machine }: GroupNode): number {
    const { simulation, factsOf, options, nowUs } = this.#facts;
    const requestedFraction = (name: "cpu" | "memory") => {
      let requested = 0;
      let ignored = 0;
      for (const pod of simulation.cache.podsOn(node)) {
        const facts = factsOf(pod);
        if (options.ignoreDaemonSets && isDaemonSetPod(facts)) ignored += podRequestOf(pod, name);
        else if (!isLongTerminating(facts, nowUs)) requested += podRequestOf(pod, name);
      }
      return requested / (milliValue(machine.facts.allocatable[name] ?? 0n) - ignored);
    };
    return Math.max(requestedFraction("cpu"), requestedFraction("memory"));
  }

  /**
   * Simulates removing the node and rescheduling its pods. A successful removal stays in the simulation, so
   * later candidates see that the node is gone and that its pods use capacity elsewhere.
   */
  #simulateRemoval(candidate: GroupNode): Removable | Unremovable {
    const { simulation, factsOf, nowUs } = this.#facts;
    const moving: PodInfo[] = [];
    let waitsForPods = false;
    const pods = this.#podsOn(candidate.node);
    for (const pod of pods) {
      const found = drainabilityOf(pod, factsOf(pod), this.#budgets, nowUs);
      if (found.kind === "blocked") return { reason: "BlockedByPod", pod, podReason: found.reason };
      if (found.kind === "move") moving.push(pod);
      if (found.kind === "onCompletion") waitsForPods = true;
    }
    const mark = simulation.fork();
    for (const pod of pods) simulation.unplace(pod, candidate.node);
    if (!this.#reschedule(candidate.node, moving)) {
      simulation.revert(mark);
      return { reason: "NoPlaceToMovePods" };
    }
    simulation.removeNode(candidate.node, candidate.machine.facts);
    this.#removed.add(candidate.node);
    const risky = !this.#budgets.allowsTogether(moving);
    this.#budgets.consume(moving);
    return { node: candidate, moving, waitsForPods, risky };
  }

  /**
   * Returns the node's own pods in order of id, followed by the pods that this scale-down simulation moved to
   * the node, in the order of the moves.
   */
  #podsOn(node: number): PodInfo[] {
    const rankOf = (pod: PodInfo) => this.#moved.get(pod) ?? -1;
    return [...this.#facts.simulation.cache.podsOn(node)].sort(
      (a, b) => rankOf(a) - rankOf(b) || a.id - b.id,
    );
  }

  #reschedule(from: number, pods: readonly PodInfo[]): boolean {
    const { simulation, deleting } = this.#facts;
    const isDestination = (node: number) => node !== from && !deleting.has(node) && !this.#removed.has(node);
    for (const pod of pods) {
      const hint = this.#memory.hints.get(pod) ?? this.#hints.get(pod);
      const known = hint !== undefined && simulation.cache.nodePosition(hint) >= 0 && isDestination(hint);
      const node =
        known && simulation.schedule(pod, hint) === undefined
          ? hint
          : simulation.scheduleAnywhere(pod, isDestination);
      if (node < 0) return false;
      this.#hints.set(pod, node);
      this.#moved.set(pod, this.#moved.size);
    }
    return true;
  }

  result(): Omit<ScaleDown, "candidates"> {
    const { nowUs } = this.#facts;
    const since = new Map(
      this.#removable.map(({ node: { node } }) => [node, this.#memory.unneededSinceUs.get(node) ?? nowUs]),
    );
    const kept = new Map<number, KeptReason>();
    const toDelete = this.#nodesToDelete(since, kept);
    return {
      utilization: this.#utilization,
      unneeded: this.#removable.map(({ node }) => node),
      unremovable: this.#unremovable,
      deleteEmpty: toDelete.filter(({ moving }) => moving.length === 0).map(({ node }) => node),
      deleteDrain: toDelete
        .filter(({ moving }) => moving.length > 0)
        .sort((a, b) => Number(a.risky) - Number(b.risky))
        .map(({ node }) => node),
      kept,
      memory: {
        unneededSinceUs: since,
        unremovableUntilUs: this.#unremovableUntilUs,
        lastPassUs: nowUs,
        hints: this.#hints,
      },
    };
  }

  /**
   * Selects the nodes that have been unneeded long enough and whose removal respects the group and cluster
   * minimums. Empty nodes come first.
   */
  #nodesToDelete(since: ReadonlyMap<number, number>, kept: Map<number, KeptReason>): Removable[] {
    const { nowUs, options, nodes, deleting } = this.#facts;
    const sizes = new Map<string, number>();
    for (const { node, group } of nodes) {
      const size = sizes.get(group.name) ?? group.targetSize;
      sizes.set(group.name, deleting.has(node) ? size - 1 : size);
    }
    const spare = this.#spare();
    const emptyFirst = this.#removable.toSorted(
      (a, b) => Math.min(1, a.moving.length) - Math.min(1, b.moving.length),
    );
    return emptyFirst.filter(({ node: { node, group, ready, machine }, waitsForPods }) => {
      const sinceUs = since.get(node) ?? nowUs;
      const size = sizes.get(group.name) ?? 0;
      const keep = (reason: KeptReason) => {
        kept.set(node, reason);
        return false;
      };
      if (nowUs <= sinceUs + (ready ? options.unneededTimeUs : options.unreadyTimeUs)) {
        return keep(ready ? "NotUnneededLongEnough" : "NotUnreadyLongEnough");
      }
      if (size <= group.minSize) return keep("NodeGroupMinSizeReached");
      if (spare !== undefined && spare.exceededBy(machine).length > 0)
        return keep("MinimalResourceLimitExceeded");
      spare?.consume(machine, 1);
      sizes.set(group.name, size - 1);
      return waitsForPods ? keep("BlockedByOnCompletionPod") : true;
    });
  }

  /**
   * Returns the cores and memory that the cluster has above its configured minimums, or undefined if no
   * minimums are configured.
   */
  #spare(): Quota | undefined {
    const { minimum } = this.#facts;
    if (minimum === undefined) return undefined;
    const total = minimum.machines.map(coresAndBytesOf);
    const sum = (key: "cores" | "bytes") => total.reduce((all, one) => all + one[key], 0);
    const { cores = 0, bytes = 0 } = minimum.limits;
    return new Quota(
      { cores: Math.max(0, sum("cores") - cores), bytes: Math.max(0, sum("bytes") - bytes) },
      [],
    );
  }
}
