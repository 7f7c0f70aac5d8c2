/** PodTopologySpread for many nodes at once: counts by domain come from counts by group of nodes. */
import { SKIP } from "../../framework/skip.js";
import type { GroupedRule, PodInfo, PreFilterResult, Rejection } from "../../framework/types.js";
import type { SpreadTasks } from "../../kubernetes/spread-constraints.js";
import {
  MISSING_KEY,
  SKEW_TOO_LARGE,
  type SpreadState,
  UNREGISTERED,
} from "../../kubernetes/spread-filter.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import { keepUnrefused } from "../keep-unrefused.js";
import type { NodeCounts } from "../node-counts.js";
import type { GroupDomains } from "../node-groups.js";
import type { PodClass } from "../pod-class.js";
import type { Deduction } from "../winners.js";
import { CountedSpread } from "./spread-counted.js";
import { SpreadScoring } from "./spread-group-scores.js";
import { CrowdedHosts } from "./spread-hosts.js";
import { type SpreadPlan, SpreadPlans } from "./spread-plan.js";

export class SpreadGroups implements GroupedRule {
  readonly #tasks: SpreadTasks;
  readonly #plans: SpreadPlans;
  readonly #states = new CountedSpread();
  #groups: ClusterGroups | undefined;
  #plan: SpreadPlan | undefined;
  /** The hard constraints have been counted for this pod. */
  #isCounted = false;
  /** By group: refused before the constraint over hosts is looked at, and after. */
  #before: (Rejection | undefined)[] = [];
  #after: (Rejection | undefined)[] = [];
  readonly #hosts = new CrowdedHosts();
  #isOverHosts = false;
  readonly #scoring = new SpreadScoring();

  constructor(tasks: SpreadTasks) {
    this.#tasks = tasks;
    this.#plans = new SpreadPlans(tasks);
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    const plan = this.#plans.of(pod.shape);
    this.#groups = groups;
    this.#plan = plan;
    this.#isCounted = false;
    return !plan.rules.isTooSpecial && groups.nodes.hostsAreNodes && groups.ask(plan.rules.labels);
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

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[], areOrdinary = false): void {
    const groups = this.#groups;
    const plan = this.#plan;
    if (groups === undefined || plan === undefined || plan.rules.hard.length === 0) return;
    if (!this.#isCounted) this.#count(groups, plan);
    const { of } = groups.nodes;
    const before = this.#before;
    const after = this.#after;
    const hosts = this.#isOverHosts && !areOrdinary ? this.#hosts : undefined;
    for (let i = 0; i < count; i++) {
      if (verdicts[i] !== undefined) continue;
      const node = nodes[i] as number;
      const group = of[node] as number;
      verdicts[i] =
        before[group] ?? (hosts?.hasTooMany(node, group) === true ? SKEW_TOO_LARGE : after[group]);
    }
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    return this.#plan?.rules.hard.length === 0 ? end : keepUnrefused(this, nodes, from, end);
  }

  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void, isClosed: (group: number) => boolean): void {
    if (this.#groups === undefined || this.#plan === undefined || this.#plan.rules.hard.length === 0) return;
    if (!this.#isCounted) this.#count(this.#groups, this.#plan);
    if (this.#isOverHosts) this.#hosts.apart(visit, isClosed);
  }

  score(feasible: FeasibleNodes, totals: Float64Array, weight: number): void {
    if (this.#groups === undefined || this.#plan === undefined) return;
    this.#scoring.score(this.#groups, this.#plan, feasible, totals, weight);
  }

  less(): Deduction | undefined {
    return this.#scoring.less;
  }

  /** Counts by domain, and what follows for each group. */
  #count(groups: ClusterGroups, plan: SpreadPlan): void {
    this.#isCounted = true;
    const { nodes } = groups;
    this.#before = new Array<Rejection | undefined>(nodes.count).fill(undefined);
    this.#after = new Array<Rejection | undefined>(nodes.count).fill(undefined);
    this.#isOverHosts = false;
    let refusals = this.#before;
    for (const constraint of plan.rules.hard) {
      const { rule, takesPart } = constraint;
      const counted = plan.countedBy(constraint, groups.pods);
      if (rule.isHostname) {
        for (let group = 0; group < nodes.count; group++) {
          if (!nodes.hasHostname(group)) refusals[group] ??= MISSING_KEY;
        }
        this.#hosts.begin(groups, constraint, counted);
        this.#isOverHosts = true;
        refusals = this.#after;
        continue;
      }
      const domains = nodes.domains(rule.topologyKey);
      const counts = countDomains(groups, domains, counted, takesPart.among(groups));
      const most = rule.maxSkew - rule.selfMatch + leastOf(counts, rule.minDomains);
      for (let group = 0; group < nodes.count; group++) {
        const domain = domains.of[group] as number;
        if (domain < 0) refusals[group] ??= MISSING_KEY;
        else if (Math.max(0, counts[domain] as number) > most) refusals[group] ??= SKEW_TOO_LARGE;
      }
    }
  }
}

/** Matching pods by domain; {@link UNREGISTERED} where no live node takes part. */
function countDomains(
  { nodes }: ClusterGroups,
  domains: GroupDomains,
  classes: readonly PodClass[],
  takesPart: readonly boolean[],
): Int32Array {
  const counts = new Int32Array(domains.count).fill(UNREGISTERED);
  for (let group = 0; group < nodes.count; group++) {
    if (takesPart[group] !== true || nodes.sizes[group] === 0) continue;
    const domain = domains.of[group] as number;
    let pods = 0;
    for (const some of classes) pods += some.inGroup(group);
    counts[domain] = Math.max(0, counts[domain] as number) + pods;
  }
  return counts;
}

/** Smallest count over the domains in which nodes take part; 0 where they are fewer than `minDomains`. */
function leastOf(counts: Int32Array, minDomains: number): number {
  let registered = 0;
  let least = Number.POSITIVE_INFINITY;
  for (const count of counts) {
    if (count === UNREGISTERED) continue;
    registered++;
    if (count < least) least = count;
  }
  return registered === 0 || registered < minDomains ? 0 : least;
}
