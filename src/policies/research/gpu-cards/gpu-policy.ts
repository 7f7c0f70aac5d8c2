/**
 * What the published GPU packing policies share: a pod fits where single cards can take it, the best score takes it, and
 * among equal scores the node of the lowest rank, drawn once a run; then the policy's own choice of cards.
 */
import type { CounterBasedStream } from "../../../engine/random.js";
import { bestAlone } from "../../framework/normalize.js";
import { podNumber } from "../../framework/pod-number.js";
import type { Plugin, PluginFactory, PodInfo, Rejection, SchedulerView } from "../../framework/types.js";
import { type ChooseCards, fitsCards, GpuCards, type GpuNode, leastFreeCards } from "./cards.js";
import { type GpuDemand, GpuDemands, type KnownDemand } from "./demand.js";
import type { TypicalPod } from "./fragmentation.js";

/** Arguments of all these policies, filled in by the scenario. */
export interface GpuPolicyArgs {
  /** The kinds of pods that usually come; only Fgd asks. */
  readonly typicalPods?: readonly TypicalPod[];
  /** Rank by node name, the lowest wins among equal scores; absent: drawn. */
  readonly nodeRanks?: Readonly<Record<string, number>>;
}

/** The rule of one policy. */
export interface GpuRule {
  /** More is better; integers, since equal scores decide by rank. A function of node and demand. */
  score(node: GpuNode, demand: GpuDemand): number;
  /** Absent: the fitting cards with the least free. */
  readonly choose?: ChooseCards;
}

/** What a rule is made with. */
export interface GpuRuleContext {
  readonly typicalPods: readonly TypicalPod[];
  /** Uniform in [0, 1) for this pod and what is asked about it. */
  draw(pod: PodInfo, question: number): number;
}

export interface GpuPolicyDefinition {
  readonly name: string;
  readonly description: string;
  rule(context: GpuRuleContext): GpuRule;
  /** Any node that fits, uniformly, instead of the best score. */
  readonly anyNode?: boolean;
}

/** The plugin with its book of cards, for whoever wants to see them. */
export interface GpuPlugin extends Plugin {
  /** Cards that the pod holds on its node, ascending. */
  cardsOf(view: SchedulerView, pod: PodInfo, node: number): readonly number[];
}

const RANKS = "policies/gpu-node-rank";

export function defineGpuPolicy({
  name,
  description,
  rule,
  anyNode = false,
}: GpuPolicyDefinition): PluginFactory & { create(...args: Parameters<PluginFactory["create"]>): GpuPlugin } {
  const rejection: Rejection = {
    plugin: name,
    code: "Unschedulable",
    reasons: ["Insufficient free GPU cards"],
  };
  return {
    name,
    description,
    origin: "research",
    create: (args, { streams, resources }) => {
      const { typicalPods = [], nodeRanks } = (args ?? {}) as GpuPolicyArgs;
      const draws = streams.counted(`policies/${name}`);
      const { score, choose = leastFreeCards } = rule({
        typicalPods,
        draw: (pod, question) => draws.uniform(podNumber(pod), question),
      });
      const demands = new GpuDemands(resources);
      const cards = new GpuCards(demands, choose);
      const scores = new KnownScores(score);
      const rankOf = ranks(nodeRanks, streams.counted(RANKS));
      return {
        name,
        dependsOn: "cluster",
        requeueOn: ["AssignedPodDelete", "NodeAdd", "NodeAllocatableUpdate"],
        preFilter: (view, pod) => {
          cards.follow(view);
          return demands.of(pod.shape).gpus === 0 ? { kind: "skip" } : { kind: "state", state: undefined };
        },
        filter: (view, pod, node) =>
          fitsCards(cards.node(view, node), demands.of(pod.shape)) ? undefined : rejection,
        score: anyNode
          ? (_view, pod, node) => draws.uniform(podNumber(pod), 1 + node)
          : (view, pod, node) => scores.of(cards.node(view, node), demands.of(pod.shape)),
        normalizeScore: (view, _pod, nodes, scores) => {
          bestAlone(scores);
          keepLowestRank(view, nodes, scores, rankOf);
        },
        cardsOf: (view, pod, node) => cards.cardsOf(view, pod, node),
      };
    },
  };
}

/** Scores by demand and node, asked anew where the node has changed. */
class KnownScores {
  readonly #score: GpuRule["score"];
  readonly #byDemand: { readonly versions: number[]; readonly scores: number[] }[] = [];

  constructor(score: GpuRule["score"]) {
    this.#score = score;
  }

  of(node: GpuNode, demand: KnownDemand): number {
    let known = this.#byDemand[demand.id];
    if (known === undefined) {
      known = { versions: [], scores: [] };
      this.#byDemand[demand.id] = known;
    }
    const { versions, scores } = known;
    if (versions[node.id] !== node.version) {
      versions[node.id] = node.version;
      scores[node.id] = this.#score(node, demand);
    }
    return scores[node.id] as number;
  }
}

type RankOf = (view: SchedulerView, node: number) => number;

function ranks(given: GpuPolicyArgs["nodeRanks"], draws: CounterBasedStream): RankOf {
  if (given !== undefined) return (view, node) => given[view.node(node).name] ?? Number.POSITIVE_INFINITY;
  const drawn: number[] = [];
  return (_view, node) => {
    drawn[node] ??= draws.uniform(node);
    return drawn[node] as number;
  };
}

/** Of several best nodes only that of the lowest rank stays; among equal ranks the first. */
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
