/**
 * The common part of the published GPU packing policies. A node is feasible if its individual GPU cards can
 * hold the pod. The node with the best score wins, and the policy then selects the cards. Ties go to the node
 * with the lowest rank, a number that each node gets at random once per run unless `nodeRanks` is given.
 */

import type { CounterBasedStream } from "../../../engine/random.js";
import { resolvable } from "../../framework/decision.js";
import { keepOnlyBest } from "../../framework/normalize.js";
import type { Plugin, PluginFactory } from "../../framework/plugin.js";
import type { PodInfo } from "../../framework/pod-info.js";
import { podNumber } from "../../framework/pod-number.js";
import type { SchedulerView } from "../../framework/view.js";
import { type ChooseCards, fitsCards, GpuCards, type GpuNode, leastFreeCards } from "./cards.js";
import { type GpuDemand, GpuDemands, type InternedDemand } from "./demand.js";
import type { TypicalPod } from "./fragmentation.js";

/** The arguments of these policies, which the scenario fills in. */
export interface GpuPolicyArgs {
  /** The kinds of pods that are common in the workload. Only Fgd uses them. */
  readonly typicalPods?: readonly TypicalPod[];
  /** The rank of each node by name; the lowest rank wins ties. If absent, ranks are random. */
  readonly nodeRanks?: Readonly<Record<string, number>>;
}

/** How one GPU policy scores nodes and chooses cards. */
export interface GpuRule {
  /**
   * Returns an integer score for the node, where higher is better. It must depend only on the node and the
   * demand, because it is cached.
   */
  score(node: GpuNode, demand: GpuDemand): number;
  /**
   * Chooses the pod's GPU cards on a node. If absent, the fitting cards with the least free capacity are
   * chosen.
   */
  readonly choose?: ChooseCards;
}

/** The inputs from which a GPU policy creates its scoring and card selection functions. */
export interface GpuRuleContext {
  readonly typicalPods: readonly TypicalPod[];
  /** Returns a uniform random number in [0, 1) that is determined by the pod and `index`. */
  randomFor(pod: PodInfo, index: number): number;
}

export interface GpuPolicyDefinition {
  readonly name: string;
  readonly description: string;
  rule(context: GpuRuleContext): GpuRule;
  /** If true, a feasible node is chosen uniformly at random instead of by score. */
  readonly anyNode?: boolean;
}

/** A GPU plugin, which also exposes its card assignments. */
export interface GpuPlugin extends Plugin {
  /** Returns the cards that the pod holds on its node, in ascending order. */
  cardsOf(view: SchedulerView, pod: PodInfo, node: number): readonly number[];
}

const RANKS = "policies/gpu-node-rank";

export function defineGpuPolicy({
  name,
  description,
  rule,
  anyNode = false,
}: GpuPolicyDefinition): PluginFactory & { create(...args: Parameters<PluginFactory["create"]>): GpuPlugin } {
  const rejection = resolvable(name, {
    code: "resource",
    reason: "Insufficient free GPU cards",
    resource: "GPU cards",
  });
  return {
    name,
    description,
    origin: "research",
    create: (args, { streams, resources }) => {
      const { typicalPods = [], nodeRanks } = (args ?? {}) as GpuPolicyArgs;
      const random = streams.counted(`policies/${name}`);
      const { score, choose = leastFreeCards } = rule({
        typicalPods,
        randomFor: (pod, index) => random.uniform(podNumber(pod), index),
      });
      const demands = new GpuDemands(resources);
      const cards = new GpuCards(demands, choose);
      const scores = new ScoreCache(score);
      const rankOf = ranks(nodeRanks, streams.counted(RANKS));
      return {
        name,
        dependsOn: "cluster",
        requeueOn: ["AssignedPodDelete", "NodeAdd", "NodeAllocatableUpdate"],
        preFilter: (view, pod) => {
          cards.setClusterView(view);
          return demands.of(pod.shape).gpus === 0 ? { kind: "skip" } : { kind: "state", state: undefined };
        },
        filter: (view, pod, node) =>
          fitsCards(cards.node(view, node), demands.of(pod.shape)) ? undefined : rejection,
        score: anyNode
          ? (_view, pod, node) => random.uniform(podNumber(pod), 1 + node)
          : (view, pod, node) => scores.of(cards.node(view, node), demands.of(pod.shape)),
        normalizeScore: (view, _pod, nodes, scores) => {
          keepOnlyBest(scores);
          keepLowestRank(view, nodes, scores, rankOf);
        },
        cardsOf: (view, pod, node) => cards.cardsOf(view, pod, node),
      };
    },
  };
}

/**
 * Caches each node's score for each distinct CPU and GPU request. A score is recomputed when its node has
 * changed.
 */
class ScoreCache {
  readonly #score: GpuRule["score"];
  readonly #byDemand: { readonly versions: number[]; readonly scores: number[] }[] = [];

  constructor(score: GpuRule["score"]) {
    this.#score = score;
  }

  of(node: GpuNode, demand: InternedDemand): number {
    let cached = this.#byDemand[demand.id];
    if (cached === undefined) {
      cached = { versions: [], scores: [] };
      this.#byDemand[demand.id] = cached;
    }
    const { versions, scores } = cached;
    if (versions[node.id] !== node.version) {
      versions[node.id] = node.version;
      scores[node.id] = this.#score(node, demand);
    }
    return scores[node.id] as number;
  }
}

type RankOf = (view: SchedulerView, node: number) => number;

function ranks(given: GpuPolicyArgs["nodeRanks"], random: CounterBasedStream): RankOf {
  if (given !== undefined) return (view, node) => given[view.node(node).name] ?? Number.POSITIVE_INFINITY;
  const randomRanks: number[] = [];
  return (_view, node) => {
    randomRanks[node] ??= random.uniform(node);
    return randomRanks[node] as number;
  };
}

/**
 * Breaks a tie between the best nodes. The node with the lowest tie-break rank keeps its score, and the other
 * scores are set to 0. Among equal ranks, the first node wins.
 */
function keepLowestRank(view: SchedulerView, nodes: Int32Array, scores: Float64Array, rankOf: RankOf): void {
  let best = -1;
  let lowest = Number.POSITIVE_INFINITY;
  for (let i = 0; i < nodes.length; i++) {
    if (scores[i] === 0) continue;
    const rank = rankOf(view, nodes[i] as number);
    if (best >= 0 && rank >= lowest) {
      scores[i] = 0;
      continue;
    }
    if (best >= 0) scores[best] = 0;
    best = i;
    lowest = rank;
  }
}
