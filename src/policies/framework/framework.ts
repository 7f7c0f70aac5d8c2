/**
 * One profile of the scheduler at work: PreFilter, Filter, PostFilter, PreScore, Score, NormalizeScore and the choice
 * of the host, as pkg/scheduler/schedule_one.go of v1.34 with parallelism 1. It decides and changes nothing but its
 * own rotating start index and the plugins' memory (Reserve); binding, nominating and evicting are the caller's.
 */
import { assert } from "../../base/assert.js";
import type { RandomStreams } from "../../engine/random.js";
import { FastScan, MIN_NODES_FOR_SEARCH } from "../fast/fast-scan.js";
import type { WindowRequest } from "../fast/scan-window.js";
import type { SchedulerCache } from "./cache.js";
import { type Diagnosis, diagnosisOf } from "./diagnosis.js";
import { leftOutBy } from "./failure.js";
import { FilterRunner, type Search } from "./filter-runner.js";
import { Found } from "./found.js";
import { LiteralScan } from "./literal-scan.js";
import type { Nominator } from "./nominator.js";
import { Permits } from "./permits.js";
import { noNodes, PostFilterRunner } from "./post-filter-runner.js";
import { feasibleNodesToFind } from "./sampling.js";
import { type PluginScores, ScoreRunner } from "./score-runner.js";
import { withOwnShortcuts } from "./shortcuts.js";
import { TieBreak } from "./tie-break.js";
import type {
  ClusterEvent,
  Decision,
  DisruptionBudget,
  Plugin,
  PluginFactory,
  PodInfo,
  ProfileSpec,
  QueuedPod,
  QueueEvent,
  Rejection,
} from "./types.js";

/** What profiles of one scheduler share. */
export interface FrameworkContext {
  readonly cache: SchedulerCache;
  readonly nominator: Nominator;
  readonly streams: RandomStreams;
  /** Time of the cluster, µs; absent: it stands still. */
  readonly now?: () => number;
  /** See {@link PluginContext}. */
  readonly cpuMilliOf?: (podId: number) => number | undefined;
  /** Ask each plugin about each node in every attempt, instead of asking about many at once. Slower, the same decisions. */
  readonly literalScan?: boolean;
  /**
   * Who reads the `rejections` of a decision does so before anything changes, or not at all: then refusals are counted, and nodes are
   * asked one by one only for such a reader.
   */
  readonly rejectionsOnDemand?: boolean;
  /** From so many nodes on the best of all is searched for where it can be; the default is where that begins to pay. */
  readonly searchFromNodes?: number;
  /** Asked when preemption looks for victims. */
  podDisruptionBudgets(): readonly DisruptionBudget[];
}

const READ_AT_ONCE = "rejections are read before anything changes";

export class SchedulingFramework {
  readonly profile: ProfileSpec;
  readonly permits: Permits;
  /** Does the order of waiting pods change as others are placed? */
  readonly queueSortMoves: boolean;
  readonly #context: FrameworkContext;
  readonly #plugins: ReadonlyMap<string, Plugin>;
  readonly #postFilters: PostFilterRunner;
  readonly #reserving: readonly Plugin[];
  readonly #filters: FilterRunner;
  readonly #scores: ScoreRunner;
  /** undefined: every scan is literal. */
  readonly #grouped: FastScan | undefined;
  readonly #ties: TieBreak;
  /** Rotates so that all nodes get their turn when only a sample is looked at. */
  #nextStartIndex = 0;
  readonly #found = new Found();
  readonly #literal: LiteralScan;

  /** `shelf`: every factory that the profile names, by name. */
  constructor(profile: ProfileSpec, shelf: ReadonlyMap<string, PluginFactory>, context: FrameworkContext) {
    this.profile = profile;
    this.#context = context;
    const { streams, cache: known, now = () => 0, cpuMilliOf = () => undefined } = context;
    const pluginContext = { streams, resources: known.resources, cache: known, now, cpuMilliOf };
    const enabled = profile.plugins.map((entry) => {
      const factory = shelf.get(entry.name);
      assert(
        factory !== undefined,
        `profile ${profile.schedulerName} names ${entry.name}, which is on no shelf`,
      );
      const plugin = factory.create(profile.args[entry.name], pluginContext);
      return { entry, plugin: withOwnShortcuts(plugin, factory) };
    });
    this.#plugins = new Map(enabled.map(({ plugin }) => [plugin.name, plugin]));
    this.permits = new Permits(this.#plugins.values());
    this.queueSortMoves = enabled.some(({ plugin }) => plugin.queueSortMoves === true);
    const filters = enabled
      .filter(({ entry, plugin }) => entry.filter && (plugin.preFilter ?? plugin.filter) !== undefined)
      .map(({ plugin }) => plugin);
    this.#filters = new FilterRunner(
      filters,
      context.nominator,
      context.literalScan === true ? undefined : known,
    );
    this.#literal = new LiteralScan(known, this.#filters, this.#found);
    const postFilters = enabled
      .filter(({ entry, plugin }) => entry.postFilter && plugin.postFilter !== undefined)
      .map(({ plugin }) => plugin);
    const preemptionDraws = streams.counted(`scheduler/preemption/${profile.schedulerName}`);
    this.#postFilters = new PostFilterRunner(postFilters, this.#filters, context, preemptionDraws);
    const scorers = enabled
      .filter(({ entry, plugin }) => entry.scoreWeight > 0 && plugin.score !== undefined)
      .map(({ entry, plugin }) => ({ plugin, weight: entry.scoreWeight }));
    this.#scores = new ScoreRunner(scorers);
    const runners = { filterRunner: this.#filters, scoreRunner: this.#scores };
    if (context.literalScan !== true) {
      const { cache, nominator, searchFromNodes = MIN_NODES_FOR_SEARCH } = context;
      this.#grouped = new FastScan(cache, nominator, { filters, scorers, ...runners }, searchFromNodes);
    }
    this.#reserving = enabled.map(({ plugin }) => plugin).filter((plugin) => plugin.reserve !== undefined);
    const draws = streams.counted(`scheduler/ties/${profile.schedulerName}`);
    this.#ties = new TieBreak(known, profile.tieBreak, draws);
  }

  /**
   * One scheduling attempt. When it decides on a node, the plugins' Reserve has run; the caller then puts the pod into
   * the cache (assumes it). When preemption nominated a node, the caller evicts the victims, clears lower-priority
   * nominations there and calls {@link nominate}.
   */
  schedule(pod: PodInfo): Decision {
    const { cache } = this.#context;
    if (cache.nodeOrder.length === 0) return noNodes();
    const isNominated = cache.nodePosition(pod.nominatedNode) >= 0;
    if (isNominated && this.#grouped !== undefined && this.check(pod, pod.nominatedNode) === undefined)
      return this.#scheduled(pod, pod.nominatedNode, 1, 1);
    const grouped = this.#grouped?.begin(pod) === true ? this.#grouped : undefined;
    const known = this.#scores.hasScoring ? grouped?.best(pod, this.#sample()) : undefined;
    if (known === "none") return this.#refused(pod);
    if (known === undefined) return this.#walked(pod, isNominated ? undefined : grouped);
    const nodes = cache.nodeOrder.length;
    const start = this.#nextStartIndex % nodes;
    const node = this.#ties.of(pod, known.ties, start);
    // A nominated node outside the sample was looked at all the same.
    const isOutside =
      isNominated && (cache.nodePosition(pod.nominatedNode) - start + nodes) % nodes >= known.evaluated;
    const evaluated = known.evaluated + (isOutside ? 1 : 0);
    this.#nextStartIndex = (start + evaluated) % nodes;
    return this.#scheduled(pod, node, known.feasible, evaluated);
  }

  #scheduled(pod: PodInfo, node: number, feasible: number, evaluated: number): Decision {
    for (const plugin of this.#reserving) plugin.reserve?.(this.#context.cache, pod, node);
    return { kind: "scheduled", node, feasible, evaluated };
  }

  /** The attempt by a walk over the nodes, which is the literal one unless `grouped` has turned to the pod. */
  #walked(pod: PodInfo, grouped: FastScan | undefined): Decision {
    const quick = grouped === undefined ? undefined : this.#findGrouped(pod, grouped);
    if (quick !== undefined) return quick;
    const search = grouped === undefined ? this.#search(pod, true) : this.#searchGrouped(pod, grouped);
    this.#advance(search);
    if (search.feasible.length === 0) return this.#postFilters.unschedulable(pod, search);
    const node = this.#choose(pod, search.feasible, grouped);
    const feasible = search.feasible.length;
    return this.#scheduled(pod, node, feasible, feasible + search.rejected.length);
  }

  /**
   * What an attempt would find, node by node, changing nothing: who refused, or how the score came about. Looks at
   * all nodes unless `sampled`, and scores even a single feasible one.
   */
  diagnose(pod: PodInfo, options: { readonly sampled?: boolean } = {}): Diagnosis {
    const search = this.#search(pod, options.sampled === true);
    const details: PluginScores[] = [];
    const { cache } = this.#context;
    const totals = this.#scores.run(cache, pod, search.feasible, details);
    return diagnosisOf(cache, search, totals, details);
  }

  /** Who refuses this one node, in PreFilter or Filter; undefined where it would take the pod. Changes nothing. */
  check(pod: PodInfo, node: number): Rejection | undefined {
    const { cache } = this.#context;
    const preFilter = this.#filters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return preFilter.rejection;
    const { nodeNames, limitedBy } = preFilter;
    if (nodeNames !== undefined && !nodeNames.includes(cache.node(node).name)) return leftOutBy(limitedBy);
    return this.#filters.filter(cache, preFilter.cycle, pod, node);
  }

  /** Refuses pods that must not enter the active queue (scheduling gates). */
  preEnqueue(pod: PodInfo): Rejection | undefined {
    for (const plugin of this.#plugins.values()) {
      const rejection = plugin.preEnqueue?.(pod);
      if (rejection !== undefined) return rejection;
    }
    return undefined;
  }

  /** The active queue's order: negative when `a` goes first. Without a queue sort plugin: first come, first served. */
  compareQueued(a: QueuedPod, b: QueuedPod): number {
    for (const plugin of this.#plugins.values()) {
      if (plugin.queueSort !== undefined) return plugin.queueSort(a, b);
    }
    return a.sequence - b.sequence;
  }

  /** May the event help a pod that these plugins refused? (isPodWorthRequeuing) */
  mayRequeue(pod: PodInfo, rejectedBy: Iterable<string>, event: QueueEvent): boolean {
    for (const name of rejectedBy) {
      if (!this.listens([name], event.kind)) continue;
      const plugin = this.#plugins.get(name);
      const asked = plugin?.requeueOn?.includes(event.kind) ?? true;
      if (!asked || plugin?.queueingHint?.(pod, event) !== false) return true;
    }
    return false;
  }

  /** Could an event of this kind help a pod that these plugins refused, whatever its object? */
  listens(rejectedBy: Iterable<string>, kind: ClusterEvent): boolean {
    for (const name of rejectedBy) {
      const events = this.#plugins.get(name)?.requeueOn;
      if (events === undefined || events.includes(kind)) return true;
      if (kind === "NodeTaintUpdate" && events.includes("NodeAdd")) return true;
    }
    return false;
  }

  nominate(pod: PodInfo, node: number): void {
    this.#context.nominator.nominate(pod, node);
  }

  denominate(pod: PodInfo): void {
    this.#context.nominator.denominate(pod);
  }

  #search(pod: PodInfo, sampled: boolean): Search {
    if (!sampled) return this.#literal.search(pod, 0, (nodes) => nodes);
    return this.#literal.search(pod, this.#nextStartIndex, (nodes) => this.#wanted(nodes));
  }

  /** The decision for a pod that some node takes; undefined where none does, or where pods are nominated. */
  #findGrouped(pod: PodInfo, grouped: FastScan): Decision | undefined {
    const { cache, nominator } = this.#context;
    if (!nominator.isEmpty) return undefined;
    const nodes = cache.nodeOrder;
    this.#found.clear(nodes.length);
    const found = grouped.find(
      pod,
      nodes,
      this.#nextStartIndex,
      this.#wanted(nodes.length),
      this.#found.feasible,
    );
    if (found === 0) return undefined;
    const evaluated = grouped.evaluatedCount;
    this.#nextStartIndex = (this.#nextStartIndex + evaluated) % nodes.length;
    const node = this.#choose(pod, this.#found.feasible.subarray(0, found), grouped);
    return this.#scheduled(pod, node, found, evaluated);
  }

  /** Of a pod that the search found no node for. A walk over all nodes ends where it began. */
  #refused(pod: PodInfo): Decision {
    const { cache, rejectionsOnDemand } = this.#context;
    const grouped = this.#grouped;
    assert(grouped !== undefined, "the search is the grouped scan's");
    const start = this.#nextStartIndex % cache.nodeOrder.length;
    this.#nextStartIndex = start;
    const tally = rejectionsOnDemand === true ? grouped.refusals() : undefined;
    if (tally === undefined) return this.#postFilters.unschedulable(pod, this.#searchGrouped(pod, grouped));
    const { version } = cache;
    const preFilter = this.#filters.readyWhenAsked(cache, pod);
    const walk = (): Search => {
      assert(cache.version === version && grouped.begin(pod), READ_AT_ONCE);
      return this.#searchGrouped(pod, grouped, start);
    };
    return this.#postFilters.counted(pod, preFilter, tally, walk, (node) => {
      assert(cache.version === version, READ_AT_ONCE);
      return cache.nodePosition(node) < 0
        ? undefined
        : this.#filters.filter(cache, preFilter.cycle, pod, node);
    });
  }

  /** After how many feasible nodes an attempt ends. */
  #wanted(nodes: number): number {
    return this.#scores.hasScoring ? feasibleNodesToFind(nodes, this.profile.percentageOfNodesToScore) : 1;
  }

  /** As {@link #search} finds it for a pod that no plugin refuses as a whole or limits to some nodes. */
  #searchGrouped(pod: PodInfo, grouped: FastScan, startIndex = this.#nextStartIndex): Search {
    const { cache } = this.#context;
    const nodes = cache.nodeOrder;
    this.#found.clear(nodes.length);
    const preFilter = this.#filters.readyWhenAsked(cache, pod);
    const wanted = this.#wanted(nodes.length);
    const found = this.#found;
    const feasible = grouped.walk(pod, nodes, startIndex, wanted, found, () => preFilter.cycle);
    return found.asSearch(preFilter, startIndex, feasible);
  }

  /** Not after a PreFilter rejection, nor when the nominated node was taken. */
  #advance(search: Search): void {
    if (search.preFilter.kind === "rejected" || search.nominatedOnly) return;
    const looked = search.feasible.length + search.rejected.length;
    this.#nextStartIndex = (this.#nextStartIndex + looked) % this.#context.cache.nodeOrder.length;
  }

  #choose(pod: PodInfo, feasible: Int32Array, grouped: FastScan | undefined): number {
    if (feasible.length === 1) return feasible[0] as number;
    const equals = grouped?.bestAmong(pod, feasible);
    if (equals !== undefined) return this.#ties.ofListed(pod, equals);
    const totals = grouped?.score(pod, feasible) ?? this.#scores.run(this.#context.cache, pod, feasible);
    return this.#ties.ofBest(pod, feasible, totals);
  }

  /** What an attempt looks at; undefined: at all nodes. Then its start index stays where it is. */
  #sample(): WindowRequest | undefined {
    const nodes = this.#context.cache.nodeOrder.length;
    const wanted = feasibleNodesToFind(nodes, this.profile.percentageOfNodesToScore);
    return wanted >= nodes ? undefined : { start: this.#nextStartIndex % nodes, wanted };
  }
}
