import type { SchedulerCache } from "../framework/cache.js";
import { normalize } from "../framework/normalize.js";
import type { ScorePlugin, ScoreRunner } from "../framework/score-runner.js";
import type { PodInfo } from "../framework/types.js";
import type { ClusterGroups } from "./cluster-groups.js";
import type { FeasibleNodes } from "./feasible-nodes.js";
import type { GroupAnswers } from "./group-answers.js";

/** Scores of some plugins: those of facts once a group, those with a rule for many nodes together, others node by node. */
export class GroupScorer {
  readonly #cache: SchedulerCache;
  readonly #scorers: readonly ScorePlugin[];
  readonly #runner: ScoreRunner;
  readonly #answers: GroupAnswers;
  /** By group, reused; 0 between calls. */
  #shared = new Float64Array(0);
  #scores = new Float64Array(0);

  constructor(
    cache: SchedulerCache,
    scorers: readonly ScorePlugin[],
    runner: ScoreRunner,
    answers: GroupAnswers,
  ) {
    this.#cache = cache;
    this.#scorers = scorers;
    this.#runner = runner;
    this.#answers = answers;
  }

  /** Weighted totals, valid until the next call. What all nodes have alike may be left out. */
  score(pod: PodInfo, groups: ClusterGroups, feasible: FeasibleNodes): Float64Array {
    const { nodes, groupOf } = feasible;
    const totals = this.#runner.totalsFor(nodes);
    let isShared = false;
    for (const scorer of this.#scorers) {
      const { plugin, weight } = scorer;
      if (plugin.grouped?.score !== undefined) plugin.grouped.score(feasible, totals, weight);
      else if (plugin.nodeLabelsAsked !== undefined && plugin.normalizeScore === undefined)
        isShared = this.#scoreGroups(groups, scorer, pod, feasible) || isShared;
      else this.#runner.add(scorer, this.#cache, pod, nodes);
    }
    if (!isShared) return totals;
    const shared = this.#shared;
    for (let i = 0; i < nodes.length; i++)
      totals[i] = (totals[i] as number) + (shared[groupOf[i] as number] as number);
    shared.fill(0);
    return totals;
  }

  /** Adds what a plugin of facts says of each group: normalised over the groups, as over their nodes. False: nothing. */
  #scoreGroups(
    { nodes }: ClusterGroups,
    { plugin, weight }: ScorePlugin,
    pod: PodInfo,
    { groups, samples, nodes: feasible }: FeasibleNodes,
  ): boolean {
    const cache = this.#cache;
    if (this.#shared.length < nodes.count) {
      this.#shared = new Float64Array(2 * nodes.count);
      this.#scores = new Float64Array(2 * nodes.count);
    }
    const known = this.#answers.scoresOf(plugin, pod.shape, nodes);
    const scores = this.#scores;
    let state: unknown;
    let isAsked = false;
    let isUniform = true;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      let score = known[group];
      if (score === undefined) {
        if (!isAsked) {
          const asked = plugin.preScore?.(cache, pod, feasible);
          if (asked?.kind === "skip") return false;
          state = asked?.state;
          isAsked = true;
        }
        score = plugin.score?.(cache, pod, samples[i] as number, state) ?? 0;
        known[group] = score;
      }
      scores[i] = score;
      isUniform &&= score === scores[0];
    }
    if (isUniform) return false;
    normalize(plugin.normalizer ?? "none", scores, groups.length);
    const shared = this.#shared;
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i] as number;
      shared[group] = (shared[group] as number) + weight * (scores[i] as number);
    }
    return true;
  }
}
