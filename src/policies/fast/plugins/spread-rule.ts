/**
 * An optimised implementation of PodTopologySpread. It works on groups of equivalent nodes, which have the
 * same taints and relevant labels. Every topology domain other than a hostname is a union of such groups. The
 * scheduler keeps pod counts per group, so the number of matching pods in a domain is a short sum, and each
 * group gets one filter result.
 *
 * A constraint over hostnames is handled by {@link CrowdedHosts}, and scoring by {@link SpreadScoring}.
 */

import type { Rejection } from "../../framework/decision.ts";
import type { PreFilterResult } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import { SKIP } from "../../framework/skip.ts";
import type { ConstraintCache } from "../../kubernetes/spread-constraints.ts";
import {
  MISSING_KEY,
  SKEW_TOO_LARGE,
  type SpreadState,
  UNREGISTERED,
} from "../../kubernetes/spread-filter.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import type { GroupedRule } from "../grouped-rule.ts";
import { keepPassing } from "../keep-passing.ts";
import type { GroupDomains } from "../node-groups.ts";
import type { PodClass } from "../pod-class.ts";
import { CrowdedHosts } from "./spread-hosts.ts";
import { type SpreadPlan, SpreadPlans } from "./spread-plan.ts";
import { SpreadPreFilter } from "./spread-prefilter.ts";
import { SpreadScoring } from "./spread-scoring.ts";

export class GroupedSpreadRule implements GroupedRule {
  readonly #tasks: ConstraintCache;
  readonly #plans: SpreadPlans;
  readonly #states = new SpreadPreFilter();
  #groups: ClusterGroups | undefined;
  #plan: SpreadPlan | undefined;
  /** True once the DoNotSchedule constraints have been counted for the current pod. */
  #isCounted = false;
  /**
   * The first rejection for each group of equivalent nodes. `#before` covers the constraints that come before
   * the hostname constraint in the pod's spec, and `#after` covers the rest. They are separate so that a node
   * gets the same rejection reason as in the plugin.
   */
  #before: (Rejection | undefined)[] = [];
  #after: (Rejection | undefined)[] = [];
  readonly #hosts = new CrowdedHosts();
  #hasHostnameConstraint = false;
  readonly #scoring = new SpreadScoring();

  constructor(tasks: ConstraintCache) {
    this.#tasks = tasks;
    this.#plans = new SpreadPlans(tasks);
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    const plan = this.#plans.of(pod.shape);
    this.#groups = groups;
    this.#plan = plan;
    this.#isCounted = false;
    return !plan.rules.needsReferenceScan && groups.nodes.hostsAreNodes && groups.ask(plan.rules.labels);
  }

  preFilter(groups: ClusterGroups, { shape }: PodInfo): PreFilterResult<SpreadState> {
    const { hard } = this.#tasks.of(shape);
    if (hard.length === 0) return SKIP;
    return { kind: "state", state: this.#states.stateOf(groups, shape, this.#plans.of(shape), hard) };
  }

  counts(groups: ClusterGroups, { shape }: PodInfo): readonly PodClass[] {
    const plan = this.#plans.of(shape);
    return plan.rules.hard.flatMap((constraint) => plan.countedBy(constraint, groups.pods));
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const groups = this.#groups;
    const plan = this.#plan;
    if (groups === undefined || plan === undefined || plan.rules.hard.length === 0) return;
    if (!this.#isCounted) this.#count(groups, plan);
    const { of } = groups.nodes;
    const before = this.#before;
    const after = this.#after;
    const hosts = this.#hasHostnameConstraint ? this.#hosts : undefined;
    for (let i = 0; i < count; i++) {
      if (verdicts[i] !== undefined) continue;
      const node = nodes[i] as number;
      const group = of[node] as number;
      verdicts[i] =
        before[group] ?? (hosts?.hasTooMany(node, group) === true ? SKEW_TOO_LARGE : after[group]);
    }
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    return this.#plan?.rules.hard.length === 0 ? end : keepPassing(this, nodes, from, end);
  }

  score(feasible: FeasibleNodes, totals: Float64Array, weight: number): void {
    if (this.#groups === undefined || this.#plan === undefined) return;
    this.#scoring.score(this.#groups, this.#plan, feasible, totals, weight);
  }

  /**
   * Counts the matching pods by topology domain and derives the filter result for each group of equivalent
   * nodes.
   */
  #count(groups: ClusterGroups, plan: SpreadPlan): void {
    this.#isCounted = true;
    const { nodes } = groups;
    this.#before = new Array<Rejection | undefined>(nodes.count).fill(undefined);
    this.#after = new Array<Rejection | undefined>(nodes.count).fill(undefined);
    this.#hasHostnameConstraint = false;
    let rejections = this.#before;
    for (const constraint of plan.rules.hard) {
      const { rule, isEligible } = constraint;
      const counted = plan.countedBy(constraint, groups.pods);
      if (rule.isHostname) {
        for (let group = 0; group < nodes.count; group++) {
          if (!nodes.hasHostname(group)) rejections[group] ??= MISSING_KEY;
        }
        this.#hosts.begin(groups, constraint, counted);
        this.#hasHostnameConstraint = true;
        rejections = this.#after;
        continue;
      }
      const domains = nodes.domains(rule.topologyKey);
      const counts = countDomains(groups, domains, counted, isEligible.byGroup(groups));
      const maxCount = rule.maxSkew - rule.selfMatch + minCountOf(counts, rule.minDomains);
      for (let group = 0; group < nodes.count; group++) {
        const domain = domains.of[group] as number;
        if (domain < 0) rejections[group] ??= MISSING_KEY;
        else if (Math.max(0, counts[domain] as number) > maxCount) rejections[group] ??= SKEW_TOO_LARGE;
      }
    }
  }
}

/**
 * Returns the number of matching pods by topology domain, or {@link UNREGISTERED} for a domain without an
 * eligible node.
 */
function countDomains(
  { nodes }: ClusterGroups,
  domains: GroupDomains,
  classes: readonly PodClass[],
  isEligible: readonly boolean[],
): Int32Array {
  const counts = new Int32Array(domains.count).fill(UNREGISTERED);
  for (let group = 0; group < nodes.count; group++) {
    if (isEligible[group] !== true || nodes.sizes[group] === 0) continue;
    const domain = domains.of[group] as number;
    let pods = 0;
    for (const podClass of classes) pods += podClass.inGroup(group);
    counts[domain] = Math.max(0, counts[domain] as number) + pods;
  }
  return counts;
}

/**
 * Returns the smallest count among the eligible domains, or 0 if there are fewer than `minDomains` of them.
 */
function minCountOf(counts: Int32Array, minDomains: number): number {
  let registered = 0;
  let min = Number.POSITIVE_INFINITY;
  for (const count of counts) {
    if (count === UNREGISTERED) continue;
    registered++;
    if (count < min) min = count;
  }
  return registered === 0 || registered < minDomains ? 0 : min;
}
