/** InterPodAffinity for many nodes at once: who is in which domain comes from counts by group of nodes. */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import type { InterPodAffinityArgs } from "../../args.js";
import { SKIP } from "../../framework/skip.js";
import type { GroupedRule, PodInfo, PreFilterResult, Rejection } from "../../framework/types.js";
import {
  type AffinityState,
  EXISTING_ANTI_AFFINITY,
  REQUIRED_AFFINITY,
  REQUIRED_ANTI_AFFINITY,
} from "../../kubernetes/affinity-filter.js";
import type { TopologyDomains } from "../../kubernetes/topology-domains.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import { keepUnrefused } from "../keep-unrefused.js";
import type { NodeCounts } from "../node-counts.js";
import { NodeMarks } from "../node-marks.js";
import type { PodClass } from "../pod-class.js";
import type { Deduction } from "../winners.js";
import { affinityByClasses } from "./affinity-counted.js";
import { AffinityScoring } from "./affinity-group-scores.js";
import { ShunnedHosts } from "./affinity-hosts.js";
import { type AffinityPlan, AffinityPlans, type Concern, mayRefuse } from "./affinity-plan.js";

/** What is marked on a host of its own. */
const NEAR_FRIEND = 1;
const NEAR_FOE = 2;
const OBJECTED_TO = 4;

export class AffinityGroups implements GroupedRule {
  readonly #args: InterPodAffinityArgs;
  readonly #plans: AffinityPlans;
  readonly #columns: TopologyDomains;
  #groups: ClusterGroups | undefined;
  /** undefined: no term concerns the pod. */
  #plan: AffinityPlan | undefined;
  /** What verdicts are ready for in this attempt. */
  #judged: "nothing" | "ordinary nodes" | "all nodes" = "nothing";
  #hasRules = false;
  /** By group, of a node without marks. */
  readonly #ordinary: (Rejection | undefined)[] = [];
  #judge: ((group: number, marks: number) => Rejection | undefined) | undefined;
  readonly #marks = new NodeMarks();
  /** What the score is made of. */
  #weighing: readonly Concern[] = [];
  #shunned: ShunnedHosts | undefined;
  readonly #scoring = new AffinityScoring();
  #less: Deduction | undefined;

  /** `columns`: those of the plugin's own states. */
  constructor(args: InterPodAffinityArgs, columns: TopologyDomains) {
    this.#columns = columns;
    this.#args = args;
    this.#plans = new AffinityPlans(args);
  }

  begin(groups: ClusterGroups, { shape }: PodInfo): boolean {
    const plan = this.#plans.of(groups, shape);
    this.#plan = plan;
    this.#hasRules = plan !== undefined && mayRefuse(plan);
    this.#less = undefined;
    if (plan === undefined) return true;
    this.#groups = groups;
    this.#judged = "nothing";
    const { preferences, opinions } = plan;
    const isDeaf = this.#args.ignorePreferredTermsOfExistingPods && preferences.length === 0;
    this.#weighing = isDeaf ? [] : [...preferences, ...opinions];
    this.#shunned = ShunnedHosts.of(groups, this.#weighing);
    return groups.nodes.hostsAreNodes && groups.ask(plan.ownKeys) && groups.ask(plan.heardKeys);
  }

  preFilter(groups: ClusterGroups, { shape }: PodInfo): PreFilterResult<AffinityState> {
    const plan = this.#plans.of(groups, shape);
    const state =
      plan === undefined ? undefined : affinityByClasses(groups.cache, shape, plan, this.#columns);
    return state === undefined ? SKIP : { kind: "state", state };
  }

  counts(groups: ClusterGroups, { shape }: PodInfo): readonly PodClass[] {
    const plan = this.#plans.of(groups, shape);
    const concerns = plan === undefined ? [] : [...plan.affinity, ...plan.antiAffinity, ...plan.objections];
    return concerns.flatMap(({ classes }) => classes());
  }

  filter(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[], areOrdinary = false): void {
    const groups = this.#groups;
    const plan = this.#plan;
    if (groups === undefined || plan === undefined || !this.#hasRules) return;
    if (this.#judged !== "all nodes" && (this.#judged === "nothing" || !areOrdinary))
      this.#prepare(groups, plan, areOrdinary);
    const { of } = groups.nodes;
    const marks = this.#marks.values;
    for (let i = 0; i < count; i++) {
      if (verdicts[i] !== undefined) continue;
      const node = nodes[i] as number;
      const group = of[node] as number;
      const mark = marks[node] as number;
      verdicts[i] = mark === 0 ? this.#ordinary[group] : this.#judge?.(group, mark);
    }
  }

  keep(nodes: Int32Array, from: number, end: number): number {
    return this.#hasRules ? keepUnrefused(this, nodes, from, end) : end;
  }

  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void {
    const groups = this.#groups;
    if (this.#plan === undefined || groups === undefined) return;
    const { affinity, antiAffinity, objections } = this.#plan;
    const { isEachHostNamed } = groups.nodes;
    showHosts(visit, antiAffinity, isEachHostNamed);
    showHosts(visit, objections, isEachHostNamed);
    showHosts(visit, affinity, false);
    if (this.#shunned === undefined) showHosts(visit, this.#weighing, false);
  }

  score(feasible: FeasibleNodes, totals: Float64Array, weight: number): void {
    if (this.#groups === undefined || this.#plan === undefined || this.#weighing.length === 0) return;
    this.#less = this.#scoring.score(this.#groups, this.#weighing, this.#shunned, feasible, totals, weight);
  }

  less(): Deduction | undefined {
    return this.#less;
  }

  /** Sets up the verdicts of this attempt; hosts are marked unless the nodes are ordinary. */
  #prepare(
    groups: ClusterGroups,
    { affinity, antiAffinity, objections, matchesOwnAffinity }: AffinityPlan,
    areOrdinary: boolean,
  ): void {
    this.#judged = areOrdinary ? "ordinary nodes" : "all nodes";
    this.#marks.clear(groups.cache.nodeIdsEnd);
    const marks = areOrdinary ? undefined : this.#marks;
    const near = affinity.map((concern) => whereabouts(groups, concern, marks, NEAR_FRIEND));
    const foes = antiAffinity.map((concern) => whereabouts(groups, concern, marks, NEAR_FOE));
    const objected = objections.map((concern) => whereabouts(groups, concern, marks, OBJECTED_TO));
    // The first of a group that wants to be together with itself may go anywhere.
    const isFirst = matchesOwnAffinity && near.every(({ isNowhere }) => isNowhere);
    this.#judge = (group, mark) => {
      let podsExist = true;
      for (const { hasKey, isIn } of near) {
        if (!hasKey(group)) return REQUIRED_AFFINITY;
        if (!isIn(group, mark)) podsExist = false;
      }
      if (!podsExist && !isFirst) return REQUIRED_AFFINITY;
      for (const { isIn } of foes) if (isIn(group, mark)) return REQUIRED_ANTI_AFFINITY;
      for (const { isIn } of objected) if (isIn(group, mark)) return EXISTING_ANTI_AFFINITY;
      return undefined;
    };
    for (let group = 0; group < groups.nodes.count; group++) this.#ordinary[group] = this.#judge(group, 0);
  }
}

function showHosts(
  visit: (nodes: NodeCounts, areRefused: boolean) => void,
  concerns: readonly Concern[],
  areRefused: boolean,
): void {
  for (const { topologyKey, classes } of concerns)
    if (topologyKey === LABEL_HOSTNAME) for (const { on } of classes()) visit(on, areRefused);
}

/** In which domains the pods of a concern are. */
interface Whereabouts {
  readonly isNowhere: boolean;
  hasKey(group: number): boolean;
  /** `mark`: the node's own. */
  isIn(group: number, mark: number): boolean;
}

/** Hosts are marked with `bit` where there are marks, other domains are counted. */
function whereabouts(
  groups: ClusterGroups,
  { topologyKey, classes }: Concern,
  marks: NodeMarks | undefined,
  bit: number,
): Whereabouts {
  const { nodes } = groups;
  if (topologyKey === LABEL_HOSTNAME) {
    let isNowhere = true;
    for (const { on } of classes()) {
      if (marks === undefined && nodes.isEachHostNamed) {
        isNowhere &&= on.size === 0;
        continue;
      }
      for (const node of on.nodes) {
        if (!nodes.hasHostname(nodes.of[node] as number)) continue;
        isNowhere = false;
        if (marks === undefined) break;
        marks.flag(node, bit);
      }
    }
    return {
      isNowhere,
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
    isNowhere: present.size === 0,
    hasKey: (group) => (domains.of[group] as number) >= 0,
    isIn: (group) => present.has(domains.of[group] as number),
  };
}

/** Visits the groups that the pods are in, some perhaps in parts; by node where those are fewer. */
function forEachGroup(
  { nodes }: ClusterGroups,
  pods: PodClass,
  visit: (group: number, count: number) => void,
): void {
  const { on } = pods;
  if (on.size < pods.groupsEnd) {
    for (let i = 0; i < on.size; i++) visit(nodes.of[on.nodes[i] as number] as number, on.countAt(i));
    return;
  }
  for (let group = 0; group < pods.groupsEnd; group++) visit(group, pods.inGroup(group));
}
