import { assert } from "../../base/assert.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { ScorePlugin } from "../framework/score-runner.js";
import { ShapeMemory } from "../framework/shape-memory.js";
import type { RejectionTally } from "../framework/tally.js";
import type { GroupedRule, Plugin, PodInfo, PodShape, Rejection } from "../framework/types.js";
import { BestNodeSearch, type BestNodes, type PluginsOnSamples } from "./best-node.js";
import { ClusterGroups } from "./cluster-groups.js";
import type { FeasibleNodes, FeasibleSorter } from "./feasible-nodes.js";
import type { GroupAnswers } from "./group-answers.js";
import { GroupScorer } from "./group-scorer.js";
import type { NodeCounts } from "./node-counts.js";
import type { NominatedNodes } from "./nominated-nodes.js";
import { ResourceWorth, type WorthTerms } from "./resource-worth.js";
import type { Lacking } from "./room-counts.js";
import { SampleSearch } from "./sample-search.js";
import type { Sample } from "./sample-window.js";
import type { ScanPlugins } from "./scan-plugins.js";
import type { Deduction } from "./winners.js";

/** One profile's side of the search for the best of all nodes: what is a matter of resources, and what of groups. */
export class ProfileSearch implements PluginsOnSamples {
  readonly #cache: SchedulerCache;
  readonly #answers: GroupAnswers;
  readonly #nominated: NominatedNodes;
  /** Filters and scores by which nodes of one group differ. */
  readonly #weighing: readonly { readonly rule: GroupedRule; readonly weight: number }[];
  readonly #judging: readonly GroupedRule[];
  readonly #scoring: readonly GroupedRule[];
  readonly #onlyScoring: readonly GroupedRule[];
  readonly #scorer: GroupScorer;
  /** Is there a filter that says which nodes have room? */
  readonly #knowsRoom: boolean;
  /** That filter, where no other one comes between it and those of facts. */
  readonly #firstOfRoom: GroupedRule | undefined;
  readonly #canSearch: boolean;
  /** False: more than a matter of cpu and memory. Shapes that ask for the same share theirs. */
  #worths = new ShapeMemory<ResourceWorth | false>();
  /** Of the images that nodes had when those were weighed. */
  #imagesVersion = 0;
  readonly #worthsByKey = new Map<string, ResourceWorth>();
  #search: BestNodeSearch | undefined;
  readonly #sampleSearch = new SampleSearch();
  #pod: PodInfo | undefined;
  #knownGroups: ClusterGroups | undefined;
  readonly #isClosed = (group: number): boolean =>
    this.#pod !== undefined && this.#answers.isClosed(this.#groups.nodes, this.#pod.shape, group);

  /** `others`: the filters that `answers` does not speak for. */
  constructor(
    cache: SchedulerCache,
    { scorers, scoreRunner }: ScanPlugins,
    others: readonly Plugin[],
    answers: GroupAnswers,
    nominated: NominatedNodes,
  ) {
    this.#nominated = nominated;
    this.#cache = cache;
    this.#answers = answers;
    const filters = rulesOf(others.map((plugin) => ({ plugin, weight: 0 })));
    const scores = rulesOf(scorers);
    const weighs = ({ rule }: { readonly rule: GroupedRule }) => rule.weighResources !== undefined;
    this.#weighing = [...filters, ...scores].filter(weighs);
    this.#judging = filters.filter((entry) => !weighs(entry)).map(({ rule }) => rule);
    this.#scoring = scores.filter((entry) => !weighs(entry)).map(({ rule }) => rule);
    this.#onlyScoring = this.#scoring.filter((rule) => !this.#judging.includes(rule));
    const onGroups = scorers.filter(({ plugin }) => plugin.grouped?.weighResources === undefined);
    this.#scorer = new GroupScorer(cache, onGroups, scoreRunner, answers);
    this.#knowsRoom = filters.some(weighs);
    const first = filters[0]?.rule;
    this.#firstOfRoom = first?.tallyLacking === undefined ? undefined : first;
    this.#canSearch =
      this.#knowsRoom &&
      scorers.every(({ plugin }) => (plugin.grouped ?? plugin.nodeLabelsAsked) !== undefined);
  }

  /** Made when the first pod asks. */
  get #groups(): ClusterGroups {
    this.#knownGroups ??= ClusterGroups.of(this.#cache);
    return this.#knownGroups;
  }

  /** The rules have turned to the pod. undefined: see {@link BestNodeSearch.find}, or a rule needs to look at each node. */
  best(pod: PodInfo, sample: Sample | undefined): BestNodes | "none" | undefined {
    const worth = this.#canSearch ? this.#worthFor(pod.shape) : undefined;
    if (worth === undefined) return undefined;
    this.#search ??= new BestNodeSearch(this.#groups);
    this.#pod = pod;
    this.#nominated.begin(pod);
    return this.#search.find(worth, this, sample);
  }

  /** After {@link best} found none: why. undefined: each node has to be asked. */
  refusals(): RejectionTally | undefined {
    if (this.#firstOfRoom === undefined || this.#search === undefined) return undefined;
    return this.#nominated.reword(this.#search.taking.refusals(this));
  }

  /**
   * Those of some nodes that have the best total, in their order; valid until the next call. All of them take the pod. undefined:
   * resources are more than a matter of cpu and memory.
   */
  bestAmong(pod: PodInfo, nodes: Int32Array, sorter: FeasibleSorter): Int32Array | undefined {
    const worth = this.#knowsRoom ? this.#worthFor(pod.shape) : undefined;
    if (worth === undefined) return undefined;
    const groups = this.#groups;
    const own = this.#scorer.score(pod, groups, sorter.sort(nodes, groups.nodes));
    const search = this.#sampleSearch;
    return search.find(worth, this.#cache.columns, nodes, own) ? search.winners.all() : undefined;
  }

  judge(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[], areOrdinary: boolean): void {
    this.judgeFacts(nodes, count, verdicts);
    for (const rule of this.#judging) rule.filter?.(nodes, count, verdicts, areOrdinary);
    this.#nominated.judge(nodes, count, verdicts);
  }

  judgeFacts(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    const pod = this.#pod;
    assert(pod !== undefined, "a search is about a pod");
    const groups = this.#groups.nodes;
    this.#answers.filter(groups, this.#cache, pod, nodes, count, verdicts);
  }

  tallyLacking(tally: RejectionTally, lacking: Lacking): void {
    this.#firstOfRoom?.tallyLacking?.(tally, lacking);
  }

  score(feasible: FeasibleNodes): Float64Array {
    const pod = this.#pod;
    assert(pod !== undefined, "a search is about a pod");
    return this.#scorer.score(pod, this.#groups, feasible);
  }

  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void {
    for (const rule of this.#judging) rule.apart?.(visit, this.#isClosed);
    visit(this.#nominated.held, false);
    // A rule that the profile has for its scores alone refuses nobody.
    for (const rule of this.#onlyScoring)
      rule.apart?.((nodes, areRefused) => areRefused || visit(nodes, false), this.#isClosed);
  }

  less(): Deduction | undefined {
    let less: Deduction | undefined;
    for (const rule of this.#scoring) {
      const next = rule.less?.();
      if (next !== undefined) less = less === undefined ? next : both(less, next);
    }
    return less;
  }

  /** undefined where resources are more than a matter of cpu and memory. */
  #worthFor(shape: PodShape): ResourceWorth | undefined {
    if (this.#imagesVersion !== this.#cache.imagesVersion) {
      this.#imagesVersion = this.#cache.imagesVersion;
      this.#worths = new ShapeMemory();
    }
    let worth = this.#worths.get(shape);
    if (worth === undefined) {
      worth = this.#weigh(shape);
      this.#worths.set(shape, worth);
    }
    return worth === false ? undefined : worth;
  }

  #weigh(shape: PodShape): ResourceWorth | false {
    const terms: WorthTerms = {};
    for (const { rule, weight } of this.#weighing)
      if (rule.weighResources?.(terms, weight) === false) return false;
    const made = new ResourceWorth(shape, terms);
    if (!made.isSearchable) return false;
    const worth = this.#worthsByKey.get(made.key) ?? made;
    this.#worthsByKey.set(worth.key, worth);
    return worth;
  }
}

function both(one: Deduction, other: Deduction): Deduction {
  return {
    lists: [...one.lists, ...other.lists],
    listed: one.listed + other.listed,
    of: (node) => one.of(node) + other.of(node),
    mark: (candidates, marks) => {
      one.mark(candidates, marks);
      other.mark(candidates, marks);
    },
    isRough: one.isRough || other.isRough,
  };
}

function rulesOf(plugins: readonly ScorePlugin[]): { readonly rule: GroupedRule; readonly weight: number }[] {
  return plugins.flatMap(({ plugin, weight }) =>
    plugin.grouped === undefined ? [] : [{ rule: plugin.grouped, weight }],
  );
}
