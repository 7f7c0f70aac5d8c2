/** InterPodAffinity for many nodes at once: who is in which domain comes from counts by group of nodes. */
import { LABEL_HOSTNAME } from "../../topology/topology.js";
import type { InterPodAffinityArgs } from "../args.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { AffinityTerm, GroupedRule, PodInfo, PodShape, Rejection } from "../framework/types.js";
import type { ClusterGroups } from "../grouped/cluster-groups.js";
import type { FeasibleNodes } from "../grouped/feasible-nodes.js";
import { keepUnrefused } from "../grouped/keep-unrefused.js";
import type { NodeCounts } from "../grouped/node-counts.js";
import { NodeMarks } from "../grouped/node-marks.js";
import { ClassSelection, type PodClass } from "../grouped/pod-classes.js";
import {
  EXISTING_ANTI_AFFINITY,
  matchesAll,
  REQUIRED_AFFINITY,
  REQUIRED_ANTI_AFFINITY,
  selectsForIncoming,
} from "./affinity-filter.js";
import { normalizedAffinity } from "./affinity-score.js";

/** Pods of some classes, in whose domains of the key something is so. */
interface Concern {
  readonly topologyKey: string;
  readonly weight: number;
  readonly classes: () => readonly PodClass[];
}

/** What concerns pods of one shape. */
interface AffinityPlan {
  /** What selectors said holds as long as namespaces keep their labels. */
  readonly namespacesVersion: number;
  readonly matchesOwnAffinity: boolean;
  /** A key each; the pods are those that match all required terms. */
  readonly affinity: readonly Concern[];
  readonly antiAffinity: readonly Concern[];
  readonly preferences: readonly Concern[];
  readonly objections: readonly Concern[];
  readonly opinions: readonly Concern[];
  /** Topology keys of the pod's own terms, without the hostname; and those of what others say of it. */
  readonly ownKeys: readonly string[];
  readonly heardKeys: readonly string[];
}

/** What pods with terms of their own say of pods with certain labels, found as their classes appear. */
interface Hearsay {
  readonly namespacesVersion: number;
  readonly objections: Concern[];
  readonly opinions: Concern[];
  readonly keys: string[];
  classesHeard: number;
}

/** What is marked on a host of its own. */
const NEAR_FRIEND = 1;
const NEAR_FOE = 2;
const OBJECTED_TO = 4;

export class AffinityGroups implements GroupedRule {
  readonly #args: InterPodAffinityArgs;
  /** By the pod's class: what is the same for all of it is found out once. */
  readonly #plans = new WeakMap<PodClass, AffinityPlan>();
  readonly #hearsay = new WeakMap<PodClass, Hearsay>();
  /** Of shapes that no term concerns: how much there was to hear of when that was last so. */
  readonly #unconcerned = new ShapeMemory<number>();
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

  constructor(args: InterPodAffinityArgs) {
    this.#args = args;
  }

  begin(groups: ClusterGroups, { shape }: PodInfo): boolean {
    this.#plan = undefined;
    this.#hasRules = false;
    // Both only grow.
    const news = groups.namespacesVersion + groups.pods.withTerms.length;
    if (this.#unconcerned.get(shape) === news) return true;
    const plan = this.#planOf(groups, shape);
    this.#groups = groups;
    this.#judged = "nothing";
    const { affinity, antiAffinity, objections, preferences, opinions } = plan;
    this.#hasRules = affinity.length + antiAffinity.length + objections.length > 0;
    if (!this.#hasRules && preferences.length + opinions.length === 0) {
      this.#unconcerned.set(shape, news);
      return true;
    }
    this.#plan = plan;
    return groups.nodes.hostsAreNodes && groups.ask(plan.ownKeys) && groups.ask(plan.heardKeys);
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
    const { affinity, antiAffinity, objections, preferences, opinions } = this.#plan;
    const show = (concerns: readonly Concern[], areRefused: boolean): void => {
      for (const { topologyKey, classes } of concerns)
        if (topologyKey === LABEL_HOSTNAME) for (const { on } of classes()) visit(on, areRefused);
    };
    const { isEachHostNamed } = groups.nodes;
    show(antiAffinity, isEachHostNamed);
    show(objections, isEachHostNamed);
    show(affinity, false);
    show(preferences, false);
    show(opinions, false);
  }

  score({ nodes, groupOf, groups: present }: FeasibleNodes, totals: Float64Array, weight: number): void {
    const groups = this.#groups;
    const plan = this.#plan;
    if (groups === undefined || plan === undefined) return;
    const { preferences, opinions } = plan;
    if (this.#args.ignorePreferredTermsOfExistingPods && preferences.length === 0) return;
    if (preferences.length + opinions.length === 0) return;
    const marks = this.#marks;
    marks.clear(groups.cache.nodeIdsEnd);
    const byKey = new Map<string, number[]>();
    for (const concern of preferences) weigh(groups, concern, byKey, marks);
    for (const concern of opinions) weigh(groups, concern, byKey, marks);
    const ordinary = new Array<number>(groups.nodes.count).fill(0);
    for (const [key, weights] of byKey) {
      const { of } = groups.nodes.domains(key);
      for (const group of present) {
        const domain = of[group] as number;
        if (domain >= 0) ordinary[group] = (ordinary[group] as number) + (weights[domain] as number);
      }
    }
    const onHost = marks.values;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < nodes.length; i++) {
      const raw = (ordinary[groupOf[i] as number] as number) + (onHost[nodes[i] as number] as number);
      if (raw < min) min = raw;
      if (raw > max) max = raw;
    }
    if (!(max > min)) return;
    for (let i = 0; i < nodes.length; i++) {
      const raw = (ordinary[groupOf[i] as number] as number) + (onHost[nodes[i] as number] as number);
      totals[i] = (totals[i] as number) + weight * normalizedAffinity(raw, min, max - min);
    }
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

  #planOf(groups: ClusterGroups, shape: PodShape): AffinityPlan {
    const { labels, terms } = groups.pods.of(shape, false);
    const own = terms ?? labels;
    let plan = this.#plans.get(own);
    if (plan?.namespacesVersion !== groups.namespacesVersion) {
      plan = planFor(groups, shape, this.#hearsayOf(groups, labels));
      this.#plans.set(own, plan);
    }
    this.#hear(groups, shape, this.#hearsayOf(groups, labels));
    return plan;
  }

  #hearsayOf({ namespacesVersion }: ClusterGroups, labels: PodClass): Hearsay {
    let hearsay = this.#hearsay.get(labels);
    if (hearsay?.namespacesVersion !== namespacesVersion) {
      hearsay = { namespacesVersion, objections: [], opinions: [], keys: [], classesHeard: 0 };
      this.#hearsay.set(labels, hearsay);
    }
    return hearsay;
  }

  /** Asks classes with terms that have appeared since what they say of such a pod. */
  #hear(groups: ClusterGroups, incoming: PodShape, heard: Hearsay): void {
    const { pods: classes } = groups;
    if (heard.classesHeard === classes.withTerms.length) return;
    const labels = groups.cache.namespaceLabels(incoming.namespace);
    for (const pods of classes.withTermsAbout(incoming.labels, heard.classesHeard)) {
      const alone = [pods];
      const say = (
        to: Concern[],
        terms: readonly AffinityTerm[],
        weightOf: (term: AffinityTerm) => number,
      ) => {
        for (const term of terms) {
          if (!term.matches(incoming, labels)) continue;
          to.push({ topologyKey: term.topologyKey, weight: weightOf(term), classes: () => alone });
          if (term.topologyKey !== LABEL_HOSTNAME && !heard.keys.includes(term.topologyKey))
            heard.keys.push(term.topologyKey);
        }
      };
      const { requiredAntiAffinity, requiredAffinity, preferredAffinity, preferredAntiAffinity } = pods.shape;
      say(heard.objections, requiredAntiAffinity, () => 1);
      const { hardPodAffinityWeight } = this.#args;
      if (hardPodAffinityWeight > 0) say(heard.opinions, requiredAffinity, () => hardPodAffinityWeight);
      say(heard.opinions, preferredAffinity, (term) => term.weight);
      say(heard.opinions, preferredAntiAffinity, (term) => -term.weight);
    }
    heard.classesHeard = classes.withTerms.length;
  }
}

function planFor(
  groups: ClusterGroups,
  shape: PodShape,
  { objections, opinions, keys: heardKeys }: Hearsay,
): AffinityPlan {
  const { cache, pods } = groups;
  const labelsOf = (other: PodShape) => cache.namespaceLabels(other.namespace);
  const concern = (
    { topologyKey, weight }: Pick<Concern, "topologyKey" | "weight">,
    needed: readonly string[],
    test: (other: PodShape) => boolean,
  ): Concern => {
    const selection = new ClassSelection(needed, (candidate) => test(candidate.shape));
    return { topologyKey, weight, classes: () => selection.among(pods) };
  };
  const { requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity } = shape;
  const selecting = (term: AffinityTerm, weight: number) =>
    concern({ topologyKey: term.topologyKey, weight }, term.neededLabels, (other) =>
      selectsForIncoming(term, other, labelsOf(other)),
    );
  const neededByAll = requiredAffinity.flatMap((term) => term.neededLabels);
  return {
    namespacesVersion: groups.namespacesVersion,
    matchesOwnAffinity: matchesAll(requiredAffinity, shape, labelsOf(shape)),
    affinity: [...new Set(requiredAffinity.map(({ topologyKey }) => topologyKey))].map((topologyKey) =>
      concern({ topologyKey, weight: 1 }, neededByAll, (other) =>
        matchesAll(requiredAffinity, other, labelsOf(other)),
      ),
    ),
    antiAffinity: requiredAntiAffinity.map((term) => selecting(term, 1)),
    preferences: [
      ...preferredAffinity.map((term) => selecting(term, term.weight)),
      ...preferredAntiAffinity.map((term) => selecting(term, -term.weight)),
    ],
    objections,
    opinions,
    ownKeys: [requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity]
      .flatMap((terms) => terms.map(({ topologyKey }) => topologyKey))
      .filter((key) => key !== LABEL_HOSTNAME),
    heardKeys,
  };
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

/** Adds what the concern's pods weigh: on hosts as marks, in other domains to those of their key. All are whole numbers. */
function weigh(
  groups: ClusterGroups,
  { topologyKey, weight, classes }: Concern,
  byKey: Map<string, number[]>,
  marks: NodeMarks,
): void {
  const { nodes } = groups;
  for (const some of classes()) {
    const { on } = some;
    if (on.nodes.length === 0) continue;
    if (topologyKey === LABEL_HOSTNAME) {
      for (let i = 0; i < on.nodes.length; i++) {
        const node = on.nodes[i] as number;
        if (nodes.hasHostname(nodes.of[node] as number)) marks.add(node, weight * (on.counts[i] as number));
      }
      continue;
    }
    const domains = nodes.domains(topologyKey);
    let weights = byKey.get(topologyKey);
    if (weights === undefined) {
      weights = new Array<number>(domains.count).fill(0);
      byKey.set(topologyKey, weights);
    }
    // Many pods may have terms of their own: where each is on a node or two, that is all to look at.
    if (on.nodes.length < some.byGroup.length) {
      for (let i = 0; i < on.nodes.length; i++) {
        const domain = domains.of[nodes.of[on.nodes[i] as number] as number] as number;
        if (domain >= 0) weights[domain] = (weights[domain] as number) + weight * (on.counts[i] as number);
      }
      continue;
    }
    for (let group = 0; group < some.byGroup.length; group++) {
      const domain = domains.of[group] as number;
      if (domain >= 0)
        weights[domain] = (weights[domain] as number) + weight * (some.byGroup[group] as number);
    }
  }
}

/** Visits the groups that the pods are in, some perhaps in parts; by node where those are fewer. */
function forEachGroup(
  { nodes }: ClusterGroups,
  { byGroup, on }: PodClass,
  visit: (group: number, count: number) => void,
): void {
  if (on.nodes.length < byGroup.length) {
    for (let i = 0; i < on.nodes.length; i++)
      visit(nodes.of[on.nodes[i] as number] as number, on.counts[i] as number);
    return;
  }
  for (let group = 0; group < byGroup.length; group++) visit(group, byGroup[group] as number);
}
