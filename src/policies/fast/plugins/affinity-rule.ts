/**
 * An optimised implementation of InterPodAffinity. The plugin itself iterates over the existing pods in every
 * scheduling attempt. This implementation instead reads pod counts that are updated as pods come and go, and
 * so finds the topology domains that contain matching pods.
 *
 * Nodes with the same taints and relevant labels are in the same zone, region and so on. So the filter result
 * is computed once for each such group of equivalent nodes. Only a term whose topology key is the hostname
 * can give two equivalent nodes different results. The nodes that such a term affects are flagged.
 */
import { shortLived } from "../../../base/units/short-lived.ts";
import { LABEL_HOSTNAME } from "../../../topology/topology.ts";
import type { InterPodAffinityArgs } from "../../args.ts";
import type { Rejection } from "../../framework/decision.ts";
import type { PreFilterResult } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import { SKIP } from "../../framework/skip.ts";
import {
  type AffinityState,
  EXISTING_ANTI_AFFINITY,
  REQUIRED_AFFINITY,
  REQUIRED_ANTI_AFFINITY,
} from "../../kubernetes/affinity-filter.ts";
import type { TopologyDomains } from "../../kubernetes/topology-domains.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import type { GroupedRule } from "../grouped-rule.ts";
import { keepPassing } from "../keep-passing.ts";
import { NodeMarks } from "../node-marks.ts";
import type { PodClass } from "../pod-class.ts";
import { type AffinityPlan, AffinityPlans, hasRequiredTerms, type TermMatch } from "./affinity-plan.ts";
import { affinityByClasses } from "./affinity-prefilter.ts";
import { AffinityScoring } from "./affinity-scoring.ts";

/**
 * Bit flags for a node on which a term over hostnames matches. They say which kind of term it is: the
 * incoming pod's affinity, the incoming pod's anti-affinity, or an existing pod's anti-affinity.
 */
const AFFINITY_MATCH = 1;
const ANTI_AFFINITY_MATCH = 2;
const EXISTING_ANTI_AFFINITY_MATCH = 4;

export class GroupedAffinityRule implements GroupedRule {
  readonly #args: InterPodAffinityArgs;
  readonly #plans: AffinityPlans;
  readonly #columns: TopologyDomains;
  #groups: ClusterGroups | undefined;
  /** The affinity terms that apply to the current pod, or undefined if there are none. */
  #plan: AffinityPlan | undefined;
  /** True once the filter results have been computed for the current pod. */
  #isPrepared = false;
  #hasRequiredTerms = false;
  /** For each group of equivalent nodes, the filter result of a node that no term over hostnames affects. */
  readonly #groupVerdicts: (Rejection | undefined)[] = [];
  #verdictOf: ((group: number, marks: number) => Rejection | undefined) | undefined;
  readonly #marks = new NodeMarks();
  /** The terms that contribute to the score. */
  #scoredTerms: readonly TermMatch[] = [];
  readonly #scoring = new AffinityScoring();

  /**
   * `columns` maps nodes to topology domains. It is shared with the plugin, so that both build the same
   * PreFilter state.
   */
  constructor(args: InterPodAffinityArgs, columns: TopologyDomains) {
    this.#columns = columns;
    this.#args = args;
    this.#plans = new AffinityPlans(args);
  }

  begin(groups: ClusterGroups, { shape }: PodInfo): boolean {
    const plan = this.#plans.of(groups, shape);
    this.#plan = plan;
    this.#hasRequiredTerms = plan !== undefined && hasRequiredTerms(plan);
    if (plan === undefined) return true;
    this.#groups = groups;
    this.#isPrepared = false;
    const { preferences, existingPreferences } = plan;
    const skipsScoring = this.#args.ignorePreferredTermsOfExistingPods && preferences.length === 0;
    this.#scoredTerms = skipsScoring ? [] : [...preferences, ...existingPreferences];
    return groups.nodes.hostsAreNodes && groups.ask(plan.ownKeys) && groups.ask(plan.existingKeys);
  }

  preFilter(groups: ClusterGroups, { shape }: PodInfo): PreFilterResult<AffinityState> {
    const plan = this.#plans.of(groups, shape);
    const state =
      plan === undefined ? undefined : affinityByClasses(groups.cache, shape, plan, this.#columns);
    return state === undefined ? SKIP : { kind: "state", state };
  }

  counts(groups: ClusterGroups, { shape }: PodInfo): readonly PodClass[] {
    const plan = this.#plans.of(groups, shape);
    const matches =
      plan === undefined ? [] : [...plan.affinity, ...plan.antiAffinity, ...plan.existingAntiAffinity];
    return matches.flatMap(({ classes }) => classes());
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const groups = this.#groups;
    const plan = this.#plan;
    if (groups === undefined || plan === undefined || !this.#hasRequiredTerms) return;
    if (!this.#isPrepared) this.#prepare(groups, plan);
    const { of } = groups.nodes;
    const marks = this.#marks.values;
    for (let i = 0; i < count; i++) {
      if (verdicts[i] !== undefined) continue;
      const node = nodes[i] as number;
      const group = of[node] as number;
      const mark = marks[node] as number;
      verdicts[i] = mark === 0 ? this.#groupVerdicts[group] : this.#verdictOf?.(group, mark);
    }
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    return this.#hasRequiredTerms ? keepPassing(this, nodes, from, end) : end;
  }

  score(feasible: FeasibleNodes, totals: Float64Array, weight: number): void {
    if (this.#groups === undefined || this.#plan === undefined || this.#scoredTerms.length === 0) return;
    this.#scoring.score(this.#groups, this.#scoredTerms, feasible, totals, weight);
  }

  /**
   * Computes the filter result of each group of equivalent nodes for this attempt. It also flags the nodes
   * that terms over hostnames affect.
   */
  #prepare(
    groups: ClusterGroups,
    { affinity, antiAffinity, existingAntiAffinity, matchesOwnAffinity }: AffinityPlan,
  ): void {
    this.#isPrepared = true;
    const marks = this.#marks;
    marks.clear(groups.cache.nodeIdsEnd);
    const affinityDomains = affinity.map((match) => findMatchedDomains(groups, match, marks, AFFINITY_MATCH));
    const antiAffinityDomains = antiAffinity.map((match) =>
      findMatchedDomains(groups, match, marks, ANTI_AFFINITY_MATCH),
    );
    const existingDomains = existingAntiAffinity.map((match) =>
      findMatchedDomains(groups, match, marks, EXISTING_ANTI_AFFINITY_MATCH),
    );
    // If no existing pod matches the required affinity terms but the incoming pod matches them itself, it may
    // go to any node that has the terms' topology keys.
    const isFirst = matchesOwnAffinity && affinityDomains.every(({ isEmpty }) => isEmpty);
    this.#verdictOf = shortLived((group, mark) => {
      let podsExist = true;
      for (const { hasKey, isIn } of affinityDomains) {
        if (!hasKey(group)) return REQUIRED_AFFINITY;
        if (!isIn(group, mark)) podsExist = false;
      }
      if (!podsExist && !isFirst) return REQUIRED_AFFINITY;
      for (const { isIn } of antiAffinityDomains) if (isIn(group, mark)) return REQUIRED_ANTI_AFFINITY;
      for (const { isIn } of existingDomains) if (isIn(group, mark)) return EXISTING_ANTI_AFFINITY;
      return undefined;
    });
    for (let group = 0; group < groups.nodes.count; group++)
      this.#groupVerdicts[group] = this.#verdictOf(group, 0);
  }
}

/** The topology domains that contain pods matched by a term. */
interface MatchedDomains {
  readonly isEmpty: boolean;
  hasKey(group: number): boolean;
  /**
   * Returns true if a node in this group of equivalent nodes is in a topology domain that contains a matching
   * pod. `mark` holds the node's flags for terms over hostnames.
   */
  isIn(group: number, mark: number): boolean;
}

/**
 * Finds the topology domains that contain pods which the term matches. For a term over hostnames each domain
 * is one node, so the nodes are flagged with `bit` in `marks`.
 */
function findMatchedDomains(
  groups: ClusterGroups,
  { topologyKey, classes }: TermMatch,
  marks: NodeMarks,
  bit: number,
): MatchedDomains {
  const { nodes } = groups;
  if (topologyKey === LABEL_HOSTNAME) {
    let isEmpty = true;
    for (const { on } of classes()) {
      for (const node of on.keys()) {
        if (!nodes.hasHostname(nodes.of[node] as number)) continue;
        isEmpty = false;
        marks.flag(node, bit);
      }
    }
    return {
      isEmpty,
      hasKey: (group) => nodes.hasHostname(group),
      isIn: (_, mark) => (mark & bit) !== 0,
    };
  }
  const domains = nodes.domains(topologyKey);
  const present = new Set<number>();
  for (const pods of classes()) {
    forEachGroup(groups, pods, (group, count) => {
      const domain = domains.of[group] as number;
      if (domain >= 0 && count > 0) present.add(domain);
    });
  }
  return {
    isEmpty: present.size === 0,
    hasKey: (group) => (domains.of[group] as number) >= 0,
    isIn: (group) => present.has(domains.of[group] as number),
  };
}

/**
 * Reports how many of these pods run in each group of equivalent nodes, by calling `visit` with a group and a
 * pod count. If the pods run on fewer nodes than there are groups, it makes one call per node and may pass
 * the same group several times.
 */
function forEachGroup(
  { nodes }: ClusterGroups,
  pods: PodClass,
  visit: (group: number, count: number) => void,
): void {
  const { on } = pods;
  if (on.size < pods.groupsEnd) {
    for (const [node, count] of on) visit(nodes.of[node] as number, count);
    return;
  }
  for (let group = 0; group < pods.groupsEnd; group++) visit(group, pods.inGroup(group));
}
