/**
 * The common part of the published GPU packing policies. The node with the best score wins, and the policy
 * then selects the cards. Ties go to the node with the lowest rank, a number that each node gets at random once
 * per run unless `nodeRanks` is given.
 */

import type { CounterBasedStream } from "../../../engine/random.ts";
import { ShapeMap } from "../../fast/shape-map.ts";
import { keepOnlyBest } from "../../framework/normalize.ts";
import type { PluginFactory } from "../../framework/plugin.ts";
import type { PodInfo, PodShape } from "../../framework/pod-info.ts";
import { podNumber } from "../../framework/pod-number.ts";
import type { SchedulerView } from "../../framework/view.ts";
import type { TypicalPod } from "./fragmentation.ts";
import { demandOf, type GpuNode, type GpuPodDemand, gpuNodeOf } from "./gpu-node.ts";

export interface GpuPolicyArgs {
  /** Replaces the typical pods of the workload. Only Fgd uses them. */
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
  score(node: GpuNode, demand: GpuPodDemand): number;
  /**
   * Chooses the pod's GPU cards on a node. If absent, the fitting cards with the least free capacity are
   * chosen.
   */
  readonly choose?: (node: GpuNode, demand: GpuPodDemand, pod: PodInfo) => readonly number[];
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

const RANKS = "policies/gpu-node-rank";

export function defineGpuPolicy({
  name,
  description,
  rule,
  anyNode = false,
}: GpuPolicyDefinition): PluginFactory {
  return {
    name,
    description,
    origin: "research",
    create: (args, { streams, typicalPods: ofWorkload = [] }) => {
      const { typicalPods = ofWorkload, nodeRanks } = (args ?? {}) as GpuPolicyArgs;
      const random = streams.counted(`policies/${name}`);
      const { score, choose } = rule({
        typicalPods,
        randomFor: (pod, index) => random.uniform(podNumber(pod), index),
      });
      const scores = new ScoreCache(score);
      const rankOf = ranks(nodeRanks, streams.counted(RANKS));
      return {
        name,
        dependsOn: "cluster",
        score: anyNode
          ? (_view, pod, node) => random.uniform(podNumber(pod), 1 + node)
          : (view, pod, node) => scores.of(view, pod.shape, node),
        normalizeScore: (view, _pod, nodes, scores) => {
          keepOnlyBest(scores);
          keepLowestRank(view, nodes, scores, rankOf);
        },
        chooseGpus: (view, pod, node) => choose?.(gpuNodeOf(view, node), demandOf(pod.shape), pod),
      };
    },
  };
}

/** The scores of the nodes for one demand, each with the state of the node for which it was computed. */
interface Scores {
  readonly demand: GpuPodDemand;
  readonly nodes: GpuNode[];
  readonly scores: number[];
}

/** Caches each node's score for each distinct CPU and GPU request, until the node or its pods change. */
class ScoreCache {
  readonly #score: GpuRule["score"];
  readonly #nodes: GpuNode[] = [];
  readonly #byShape = new ShapeMap<Scores>();
  readonly #byDemand = new Map<string, Scores>();

  constructor(score: GpuRule["score"]) {
    this.#score = score;
  }

  of(view: SchedulerView, shape: PodShape, id: number): number {
    let node = this.#nodes[id];
    // The scheduler cache replaces both objects when they change.
    if (node?.pods !== view.podsOn(id) || node.info !== view.node(id)) {
      node = gpuNodeOf(view, id);
      this.#nodes[id] = node;
    }
    const { demand, nodes, scores } = this.#byShape.get(shape) ?? this.#add(shape);
    if (nodes[id] !== node) {
      nodes[id] = node;
      scores[id] = this.#score(node, demand);
    }
    return scores[id] as number;
  }

  #add(shape: PodShape): Scores {
    const demand = demandOf(shape);
    const key = JSON.stringify(demand);
    const scores = this.#byDemand.getOrInsertComputed(key, () => ({ demand, nodes: [], scores: [] }));
    this.#byShape.set(shape, scores);
    return scores;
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
