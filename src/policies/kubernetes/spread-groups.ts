/** PodTopologySpread for many nodes at once: counts by domain come from counts by group of nodes. */
import type { GroupedRule, PodInfo, Rejection } from "../framework/types.js";
import type { ClusterGroups } from "../grouped/cluster-groups.js";
import type { FeasibleNodes } from "../grouped/feasible-nodes.js";
import { keepUnrefused } from "../grouped/keep-unrefused.js";
import type { NodeCounts } from "../grouped/node-counts.js";
import type { GroupDomains } from "../grouped/node-groups.js";
import { NodeMarks } from "../grouped/node-marks.js";
import type { PodClass } from "../grouped/pod-classes.js";
import type { Deduction } from "../grouped/winners.js";
import type { SpreadTasks } from "./spread-constraints.js";
import { MISSING_KEY, SKEW_TOO_LARGE } from "./spread-filter.js";
import { SpreadScoring } from "./spread-group-scores.js";
import { type GroupedConstraint, type SpreadPlan, SpreadPlans, type SpreadRule } from "./spread-plan.js";

/** By domain; no node takes part in counting. */
const UNREGISTERED = -1;

export class SpreadGroups implements GroupedRule {
  readonly #plans: SpreadPlans;
  #groups: ClusterGroups | undefined;
  #plan: SpreadPlan | undefined;
  /** The hard constraints have been counted for this pod. */
  #isCounted = false;
  /** By group: refused before the constraint over hosts is looked at, and after. */
  #before: (Rejection | undefined)[] = [];
  #after: (Rejection | undefined)[] = [];
  /** More matching pods than this on a host are too many. */
  #mostOnHost = Number.POSITIVE_INFINITY;
  readonly #hosts = new NodeMarks();
  readonly #scoring = new SpreadScoring();

  constructor(tasks: SpreadTasks) {
    this.#plans = new SpreadPlans(tasks);
  }

  begin(groups: ClusterGroups, pod: PodInfo): boolean {
    const plan = this.#plans.of(pod.shape);
    this.#groups = groups;
    this.#plan = plan;
    this.#isCounted = false;
    return !plan.isTooSpecial && groups.nodes.hostsAreNodes && groups.ask(plan.labels);
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const groups = this.#groups;
    const plan = this.#plan;
    if (groups === undefined || plan === undefined || plan.hard.length === 0) return;
    if (!this.#isCounted) this.#count(groups, plan.hard);
    const { of } = groups.nodes;
    const before = this.#before;
    const after = this.#after;
    const onHost = this.#hosts.values;
    const most = this.#mostOnHost;
    for (let i = 0; i < count; i++) {
      if (verdicts[i] !== undefined) continue;
      const node = nodes[i] as number;
      const group = of[node] as number;
      verdicts[i] = before[group] ?? ((onHost[node] as number) > most ? SKEW_TOO_LARGE : after[group]);
    }
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    return this.#plan?.hard.length === 0 ? end : keepUnrefused(this, nodes, from, end);
  }

  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void {
    const pods = this.#groups?.pods;
    if (pods === undefined || this.#plan === undefined) return;
    for (const { rule, counted } of this.#plan.hard) {
      if (rule.isHostname) for (const { on } of counted.among(pods)) visit(on, false);
    }
  }

  score(feasible: FeasibleNodes, totals: Float64Array, weight: number): void {
    if (this.#groups === undefined || this.#plan === undefined) return;
    this.#scoring.score(this.#groups, this.#plan, feasible, totals, weight);
  }

  less(): Deduction | undefined {
    return this.#scoring.less;
  }

  /** Counts by domain, and what follows for each group. */
  #count(groups: ClusterGroups, hard: readonly GroupedConstraint[]): void {
    this.#isCounted = true;
    const { nodes } = groups;
    this.#before = new Array<Rejection | undefined>(nodes.count).fill(undefined);
    this.#after = new Array<Rejection | undefined>(nodes.count).fill(undefined);
    this.#mostOnHost = Number.POSITIVE_INFINITY;
    this.#hosts.clear(groups.cache.nodeIdsEnd);
    let refusals = this.#before;
    for (const { rule, counted, takesPart: fact } of hard) {
      const takesPart = fact.among(groups);
      const classes = counted.among(groups.pods);
      if (rule.isHostname) {
        for (let group = 0; group < nodes.count; group++) {
          if (!nodes.hasHostname(group)) refusals[group] ??= MISSING_KEY;
        }
        this.#mostOnHost = this.#countHosts(groups, rule, classes, takesPart);
        refusals = this.#after;
        continue;
      }
      const domains = nodes.domains(rule.topologyKey);
      const counts = countDomains(groups, domains, classes, takesPart);
      const most = rule.maxSkew - rule.selfMatch + leastOf(counts, rule.minDomains);
      for (let group = 0; group < nodes.count; group++) {
        const domain = domains.of[group] as number;
        if (domain < 0) refusals[group] ??= MISSING_KEY;
        else if (Math.max(0, counts[domain] as number) > most) refusals[group] ??= SKEW_TOO_LARGE;
      }
    }
  }

  /** Marks hosts with their matching pods; returns how many are not too many. */
  #countHosts(
    { nodes }: ClusterGroups,
    rule: SpreadRule,
    classes: readonly PodClass[],
    takesPart: readonly boolean[],
  ): number {
    const marks = this.#hosts;
    markHosts(marks, classes, (node) => takesPart[nodes.of[node] as number] === true);
    let hosts = 0;
    for (let group = 0; group < nodes.count; group++)
      if (takesPart[group] === true) hosts += nodes.sizes[group] as number;
    const used = new Set(marks.marked);
    let least = 0;
    if (hosts >= rule.minDomains && used.size === hosts && hosts > 0) {
      least = Number.POSITIVE_INFINITY;
      for (const node of used) least = Math.min(least, marks.values[node] as number);
    }
    return rule.maxSkew - rule.selfMatch + least;
  }
}

function markHosts(marks: NodeMarks, classes: readonly PodClass[], counts: (node: number) => boolean): void {
  for (const { on } of classes) {
    for (let i = 0; i < on.nodes.length; i++) {
      const node = on.nodes[i] as number;
      if (counts(node)) marks.add(node, on.counts[i] as number);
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
    for (const { byGroup } of classes) pods += byGroup[group] ?? 0;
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
