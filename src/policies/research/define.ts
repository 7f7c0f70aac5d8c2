/**
 * Defines the built-in research policies. They use the same API as a user's policy, and may also score many
 * nodes at once.
 */

import type { ClusterGroups } from "../fast/cluster-groups.ts";
import type { FeasibleNodes } from "../fast/feasible-nodes.ts";
import type { GroupedRule } from "../fast/grouped-rule.ts";
import type { SchedulerCache } from "../framework/cache.ts";
import { normalize } from "../framework/normalize.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { definePolicy, type PolicyContext, type PolicyDefinition, type PolicyRules } from "../policy.ts";
import type { ArgDeclarations } from "../policy-args.ts";

export interface ResearchRules extends PolicyRules {
  /** Writes the result of `score` for `nodes[i]` into `scores[i]`. */
  scoreAll?(cache: SchedulerCache, pod: PodInfo, nodes: Int32Array, scores: Float64Array): void;
}

export interface ResearchDefinition extends PolicyDefinition<ArgDeclarations | undefined>, ResearchRules {
  readonly description: string;
  create?(context: PolicyContext, args: unknown): ResearchRules;
  /** Set if the policy reads the pods' measured CPU usage. See {@link PluginFactory}. */
  readonly asksUsage?: true;
}

export function defineResearchPolicy(definition: ResearchDefinition): PluginFactory {
  const { create } = definition;
  let rules: ResearchRules = definition;
  const factory = definePolicy({
    ...definition,
    ...(create !== undefined && {
      create: (context: PolicyContext, args: unknown) => {
        rules = create(context, args);
        return rules;
      },
    }),
  });
  return {
    ...factory,
    origin: "research",
    args: definition.args ?? {},
    ...(definition.asksUsage === true && { asksUsage: true }),
    create: (args, context) => {
      // These policies do not read the jobs, and `scoreAll` is a known function in them.
      const { jobRules: _, warnings: __, ...plugin } = factory.create(args, context);
      const { scoreAll } = rules;
      return scoreAll === undefined ? plugin : { ...plugin, grouped: new BatchScoreRule(plugin, scoreAll) };
    },
  };
}

/** Marks a policy that decides when jobs start as built in. */
export function asQueuePolicy(factory: PluginFactory): PluginFactory {
  return { ...factory, origin: "research", ordersQueue: true };
}

/**
 * Lets the fast scan score all nodes with one call of the policy's `scoreAll`. It normalises the result as
 * the framework does.
 */
class BatchScoreRule implements GroupedRule {
  readonly #plugin: Plugin;
  readonly #scoreAll: NonNullable<ResearchRules["scoreAll"]>;
  #cache: SchedulerCache | undefined;
  #pod: PodInfo | undefined;
  /** A reused buffer. */
  #scores = new Float64Array(0);

  constructor(plugin: Plugin, scoreAll: NonNullable<ResearchRules["scoreAll"]>) {
    this.#plugin = plugin;
    this.#scoreAll = scoreAll;
  }

  begin({ cache }: ClusterGroups, pod: PodInfo): boolean {
    this.#cache = cache;
    this.#pod = pod;
    return true;
  }

  score({ nodes }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const cache = this.#cache;
    const pod = this.#pod;
    if (cache === undefined || pod === undefined) return;
    const plugin = this.#plugin;
    if (this.#scores.length < nodes.length) this.#scores = new Float64Array(2 * nodes.length);
    const scores = this.#scores.subarray(0, nodes.length);
    plugin.preScore?.(cache, pod, nodes);
    this.#scoreAll(cache, pod, nodes, scores);
    if (plugin.normalizeScore !== undefined) plugin.normalizeScore(cache, pod, nodes, scores, undefined);
    else normalize(plugin.normalizer ?? "none", scores, nodes.length);
    for (let i = 0; i < nodes.length; i++) totals[i] = (totals[i] as number) + weight * (scores[i] as number);
  }
}
