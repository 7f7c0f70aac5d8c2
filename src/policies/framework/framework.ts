/**
 * Runs the scheduling cycle of one profile: PreFilter, Filter, PostFilter, PreScore, Score, NormalizeScore
 * and host selection. It follows pkg/scheduler/schedule_one.go with a parallelism of 1. A cycle
 * changes only the rotating start index and the plugins' own state (in Reserve). The caller binds pods,
 * nominates them and evicts victims.
 *
 * There are two implementations of Filter and Score, which make the same decision. The fast scan visits the
 * nodes in batches (see ../fast/fast-scan.ts). The reference scan calls every plugin for every node.
 */
import { assert } from "../../base/assert.ts";
import type { RandomStreams } from "../../engine/random.ts";
import { FastScan } from "../fast/fast-scan.ts";
import { withOwnShortcuts } from "../fast/plugin-shortcuts.ts";
import type { SchedulerCache } from "./cache.ts";
import type { ClusterEvent, QueueEvent } from "./cluster-events.ts";
import { type Decision, isLackOfResources, type Rejection } from "./decision.ts";
import { diagnosisOf, type FilterDiagnosis } from "./diagnosis.ts";
import { excludedByPreFilter } from "./failure.ts";
import { FilterRunner, type ScanResult } from "./filter-runner.ts";
import { gpuFit } from "./gpu-fit.ts";
import type { JobTable } from "./job-table.ts";
import { combinedRules, controlsQueue, type JobRules } from "./jobs.ts";
import { Nominator } from "./nominator.ts";
import { OpportunisticBatch } from "./opportunistic-batch.ts";
import { Permits } from "./permits.ts";
import type { Plugin, PluginFactory, QueuedPod } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";
import type { DisruptionBudget } from "./post-filter.ts";
import { noNodes, PostFilterRunner } from "./post-filter-runner.ts";
import type { ProfileSpec } from "./profile-spec.ts";
import { ReferenceScan } from "./reference-scan.ts";
import { feasibleNodesToFind } from "./sampling.ts";
import { ScanBuffers } from "./scan-buffers.ts";
import { type PluginScores, ScoreRunner } from "./score-runner.ts";
import { TieBreak } from "./tie-break.ts";

/** What the profiles of one scheduler share. */
export interface FrameworkContext {
  readonly cache: SchedulerCache;
  readonly nominator: Nominator;
  readonly streams: RandomStreams;
  /** If absent, policies see no jobs. */
  readonly jobs?: JobTable;
  /** The profiles have one queue, so they share the plugins that control it. The first profile fills this map. */
  readonly queuePlugins?: Map<string, Plugin>;
  /** Returns the simulated time in µs. If absent, the time is always 0. */
  readonly now?: () => number;
  /** Returns a pod's measured CPU usage in millicores. See {@link PluginContext}. */
  readonly cpuMilliOf?: (podId: number) => number | undefined;
  /**
   * Call every plugin for every node in each attempt, instead of using the fast scan. This is
   * slower and makes the same decisions.
   */
  readonly referenceScan?: boolean;
  /** Returns the current PodDisruptionBudgets. It is called when preemption selects victims. */
  podDisruptionBudgets(): readonly DisruptionBudget[];
}

/** A cluster can come to violate the rules of these plugins, because they depend on where other pods were at the time. */
const INTER_POD_FILTERS: readonly string[] = ["PodTopologySpread", "InterPodAffinity"];

export class SchedulingFramework {
  readonly profile: ProfileSpec;
  readonly permits: Permits;
  /** The plugins that decide when jobs start, if there are any. */
  readonly queuePolicy: { readonly names: readonly string[]; readonly rules: JobRules } | undefined;
  readonly warnings: readonly string[];
  readonly #percentageOfNodesToScore: number;
  /** The filters of the plugins that do not follow jobs. */
  readonly #clusterFilters: FilterRunner;
  readonly #runningFilters: FilterRunner;
  readonly #context: FrameworkContext;
  readonly #plugins: ReadonlyMap<string, Plugin>;
  readonly #postFilters: PostFilterRunner;
  readonly #reserving: readonly Plugin[];
  readonly #gpuChooser: Plugin | undefined;
  readonly #filters: FilterRunner;
  readonly #scores: ScoreRunner;
  /** The optimised implementation of Filter and Score, or undefined if `referenceScan` turned it off. */
  readonly #fastScan: FastScan | undefined;
  readonly #ties: TieBreak;
  readonly #batch: OpportunisticBatch | undefined;
  /**
   * The position in the node order at which the next attempt starts. It rotates, so that all nodes get a turn
   * when only a percentage of them is evaluated.
   */
  #nextStartIndex = 0;
  readonly #buffers = new ScanBuffers();
  readonly #referenceScan: ReferenceScan;

  /** `registry` must contain every plugin that the profile names. */
  constructor(profile: ProfileSpec, registry: ReadonlyMap<string, PluginFactory>, context: FrameworkContext) {
    this.profile = profile;
    this.#context = context;
    const isReferenceScan = context.referenceScan ?? false;
    const { streams, cache, jobs, now = () => 0, cpuMilliOf = () => undefined } = context;
    const { kubernetesVersion, typicalPods } = profile;
    const pluginContext = {
      kubernetesVersion,
      streams,
      resources: cache.resources,
      cache,
      jobs,
      now,
      cpuMilliOf,
      typicalPods,
    };
    const enabled = profile.plugins.map((entry) => {
      const factory = registry.get(entry.name);
      assert(
        factory !== undefined,
        `profile ${profile.schedulerName} names ${entry.name}, which is not in the registry`,
      );
      const plugin =
        context.queuePlugins?.get(entry.name) ?? factory.create(profile.args[entry.name], pluginContext);
      if (controlsQueue(plugin.jobRules ?? {})) context.queuePlugins?.set(entry.name, plugin);
      return { entry, plugin: withOwnShortcuts(plugin, factory) };
    });
    const fit = gpuFit(profile);
    enabled.push({ entry: { name: fit.name, scoreWeight: 0, filter: true, postFilter: false }, plugin: fit });
    this.#gpuChooser = enabled.find(({ plugin }) => plugin.chooseGpus !== undefined)?.plugin;
    this.#plugins = new Map(enabled.map(({ plugin }) => [plugin.name, plugin]));
    this.permits = new Permits(this.#plugins.values());
    this.warnings = enabled.flatMap(({ plugin }) => plugin.warnings ?? []);
    const followers = enabled.flatMap(({ plugin: { name, jobRules: rules } }) =>
      rules ? { name, rules } : [],
    );
    for (const { rules } of followers) jobs?.follow(rules);
    const controllers = followers.filter(({ rules }) => controlsQueue(rules));
    this.queuePolicy = controllers[0] && {
      names: controllers.map(({ name }) => name),
      rules: combinedRules(controllers.map(({ rules }) => rules)),
    };
    const filters = enabled
      .filter(({ entry, plugin }) => entry.filter && (plugin.preFilter ?? plugin.filter) !== undefined)
      .map(({ plugin }) => plugin);
    this.#filters = new FilterRunner(filters, context.nominator, isReferenceScan ? undefined : cache);
    const clusterFilters = filters.filter(({ jobRules }) => jobRules === undefined);
    this.#clusterFilters = new FilterRunner(clusterFilters, context.nominator);
    const runningFilters = filters.filter(({ name }) => !INTER_POD_FILTERS.includes(name));
    this.#runningFilters = new FilterRunner(runningFilters, new Nominator());
    this.#referenceScan = new ReferenceScan(cache, this.#filters, this.#buffers);
    const postFilters = enabled
      .filter(({ entry, plugin }) => entry.postFilter && plugin.postFilter !== undefined)
      .filter(
        ({ entry }) => entry.name !== "DefaultPreemption" || this.queuePolicy?.rules.preempt === undefined,
      )
      .map(({ plugin }) => plugin);
    const preemptionRandom = streams.counted(`scheduler/preemption/${profile.schedulerName}`);
    this.#postFilters = new PostFilterRunner(
      postFilters,
      this.#filters,
      context,
      preemptionRandom,
      isReferenceScan,
    );
    const { ifPolicyScores } = profile;
    const policy = enabled.find(({ entry }) => entry.name === ifPolicyScores?.policy)?.plugin;
    const own = policy?.score === undefined ? undefined : ifPolicyScores;
    this.#percentageOfNodesToScore = (own ?? profile).percentageOfNodesToScore;
    const scorers = enabled
      .map(({ entry, plugin }) => ({
        plugin,
        weight: own ? (own.weights[entry.name] ?? 0) : entry.scoreWeight,
      }))
      .filter(({ plugin, weight }) => weight > 0 && plugin.score !== undefined);
    this.#scores = new ScoreRunner(scorers);
    const runners = { filterRunner: this.#filters, scoreRunner: this.#scores };
    if (!isReferenceScan)
      this.#fastScan = new FastScan(cache, context.nominator, { filters, scorers, ...runners });
    this.#reserving = enabled.map(({ plugin }) => plugin).filter((plugin) => plugin.reserve !== undefined);
    const tieRandom = streams.counted(`scheduler/ties/${profile.schedulerName}`);
    this.#ties = new TieBreak(cache, profile.tieBreak, tieRandom);
    this.#batch = OpportunisticBatch.of(profile, registry, now);
  }

  /** Continues the scan where `warm` has stopped. Returns false if a plugin remembers its earlier decisions. */
  takeOver(warm: SchedulingFramework): boolean {
    this.#nextStartIndex = warm.#nextStartIndex;
    return this.#reserving.length === 0 && this.#context.jobs?.isFollowed !== true;
  }

  /**
   * Runs one scheduling attempt. If it selects a node, the plugins' Reserve has run, and the caller must add
   * the pod to the cache (assume it). If preemption nominated a node, the caller must evict the victims,
   * clear the lower-priority nominations on that node and call {@link nominate}.
   */
  schedule(pod: PodInfo): Decision {
    const { cache, jobs } = this.#context;
    jobs?.settle();
    cache.attempts++;
    if (cache.nodeOrder.length === 0) return noNodes();
    const isNominated = cache.nodePosition(pod.nominatedNode) >= 0;
    let nominatedRejection: Rejection | undefined;
    if (isNominated && this.#fastScan !== undefined) {
      nominatedRejection = this.check(pod, pod.nominatedNode);
      if (nominatedRejection === undefined) return this.#scheduled(pod, pod.nominatedNode, 1, 1);
    }
    const batched =
      this.#batch === undefined || isNominated ? undefined : this.#batchedNode(pod, this.#batch);
    if (batched !== undefined) return this.#scheduled(pod, batched, 1, 1);
    const fastScan = this.#fastScan?.begin(pod) === true ? this.#fastScan : undefined;
    const decision = fastScan === undefined || isNominated ? undefined : this.#tryFastScan(pod, fastScan);
    if (decision !== undefined) return decision;
    const scan =
      fastScan === undefined
        ? this.#runReferenceScan(pod, true)
        : this.#fastScanWithRejections(pod, fastScan, nominatedRejection);
    this.#advance(scan);
    if (scan.feasible.length === 0) return this.#postFilters.unschedulable(pod, scan);
    const node = this.#choose(pod, scan.feasible, fastScan);
    const feasible = scan.feasible.length;
    return this.#scheduled(pod, node, feasible, feasible + scan.rejected.length);
  }

  #batchedNode(pod: PodInfo, batch: OpportunisticBatch): number | undefined {
    const { cache } = this.#context;
    return batch.take(pod.shape, cache.attempts, (node) =>
      cache.nodePosition(node) < 0 ? undefined : this.check(pod, node) === undefined,
    );
  }

  /**
   * Runs one scheduling attempt on the given nodes only, without preemption. Returns the rejection of each node
   * if none is feasible.
   */
  scheduleAmong(pod: PodInfo, nodes: readonly number[]): Decision | Rejection[] {
    const { cache } = this.#context;
    const preFilter = this.#filters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return nodes.map(() => preFilter.rejection);
    const { cycle, nodeNames, limitedBy } = preFilter;
    const rejections = nodes.map((node) =>
      nodeNames?.includes(cache.node(node).name) === false
        ? excludedByPreFilter(limitedBy)
        : this.#filters.filter(cache, cycle, pod, node),
    );
    const feasible = Int32Array.from(nodes.filter((_, index) => rejections[index] === undefined));
    if (feasible.length === 0) return rejections.filter((rejection) => rejection !== undefined);
    const totals = feasible.length === 1 ? undefined : this.#scores.run(cache, pod, feasible);
    const node =
      totals === undefined ? (feasible[0] as number) : this.#ties.chooseBest(pod, feasible, totals);
    return this.#scheduled(pod, node, feasible.length, nodes.length);
  }

  #scheduled(pod: PodInfo, node: number, feasible: number, evaluated: number): Decision {
    const { cache } = this.#context;
    if (pod.shape.gpus > 0)
      cache.gpuCards.reserve(pod, node, this.#gpuChooser?.chooseGpus?.(cache, pod, node) ?? []);
    for (const plugin of this.#reserving) plugin.reserve?.(cache, pod, node);
    return { kind: "scheduled", node, feasible, evaluated };
  }

  /**
   * Reports what a scheduling attempt would find on each node: the plugin that rejects the node, or the
   * node's scores. It changes no state. It evaluates all nodes unless `sampled` is set, which applies
   * `percentageOfNodesToScore`. Unlike a real attempt, it also scores a node that is the only feasible one.
   */
  diagnose(pod: PodInfo, options: { readonly sampled?: boolean } = {}): FilterDiagnosis {
    const scan = this.#runReferenceScan(pod, options.sampled === true);
    const details: PluginScores[] = [];
    const { cache } = this.#context;
    const totals = this.#scores.run(cache, pod, scan.feasible, details);
    return diagnosisOf(cache, scan, totals, details);
  }

  /**
   * Returns the rejection of one node by PreFilter or Filter, or undefined if the node is feasible. It
   * changes nothing.
   */
  check(pod: PodInfo, node: number): Rejection | undefined {
    return this.#check(this.#filters, pod, node);
  }

  /** Whether the pod could be running on the node, whatever the order in which the pods were scheduled. */
  canRunOn(pod: PodInfo, node: number): boolean {
    return this.#context.cache.nodePosition(node) >= 0 && this.checkRunning(pod, node) === undefined;
  }

  /** Like {@link check}, but without the rules between pods and without nominated pods. */
  checkRunning(pod: PodInfo, node: number): Rejection | undefined {
    return this.#check(this.#runningFilters, pod, node);
  }

  /** Selects a node that the pod {@link canRunOn}. */
  scheduleOn(pod: PodInfo, node: number): Decision {
    this.#context.cache.attempts++;
    return this.#scheduled(pod, node, 1, 1);
  }

  #check(filters: FilterRunner, pod: PodInfo, node: number): Rejection | undefined {
    const { cache } = this.#context;
    const preFilter = filters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return preFilter.rejection;
    const { nodeNames, limitedBy } = preFilter;
    if (nodeNames !== undefined && !nodeNames.includes(cache.node(node).name))
      return excludedByPreFilter(limitedBy);
    return filters.filter(cache, preFilter.cycle, pod, node);
  }

  /** Yields each node with the rejections of all filters, or nothing if PreFilter rejects the pod. It changes nothing. */
  *allRejections(pod: PodInfo): Generator<readonly [node: number, rejections: Rejection[]]> {
    const { cache } = this.#context;
    const preFilter = this.#filters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return;
    for (const node of cache.nodeOrder)
      yield [node, this.#filters.filterAll(cache, preFilter.cycle, pod, node)];
  }

  /** Returns the nodes that the cluster's filters accept, or reject only for a lack of free resources. */
  possibleNodes(pod: PodInfo): number[] {
    const { cache } = this.#context;
    const preFilter = this.#clusterFilters.preFilter(cache, pod);
    if (preFilter.kind === "rejected") return [];
    return [...cache.nodeOrder].filter((node) =>
      this.#clusterFilters.filterAll(cache, preFilter.cycle, pod, node).every(isLackOfResources),
    );
  }

  /** Rejects a pod that must not enter the active queue, for example because of scheduling gates. */
  preEnqueue(pod: PodInfo): Rejection | undefined {
    for (const plugin of this.#plugins.values()) {
      const rejection = plugin.preEnqueue?.(pod);
      if (rejection !== undefined) return rejection;
    }
    return undefined;
  }

  /**
   * Orders the active queue: the result is negative if `a` goes first. Without a QueueSort plugin, the order
   * is first come, first served.
   */
  compareQueued(a: QueuedPod, b: QueuedPod): number {
    for (const plugin of this.#plugins.values()) {
      if (plugin.queueSort !== undefined) return plugin.queueSort(a, b);
    }
    return a.sequence - b.sequence;
  }

  /**
   * Returns true if the event may make the pod schedulable. `rejectedBy` names the plugins that rejected it
   * (isPodWorthRequeuing in kube-scheduler).
   */
  mayRequeue(pod: PodInfo, rejectedBy: Iterable<string>, event: QueueEvent): boolean {
    for (const name of rejectedBy) {
      if (!this.listens([name], event.kind)) continue;
      const plugin = this.#plugins.get(name);
      const isRegistered = plugin?.requeueOn?.includes(event.kind) ?? true;
      if (!isRegistered || plugin?.queueingHint?.(pod, event) !== false) return true;
    }
    return false;
  }

  /**
   * Returns true if one of the plugins in `rejectedBy` has registered for events of this kind, so that such
   * an event could make a pod that it rejected schedulable.
   */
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

  #runReferenceScan(pod: PodInfo, sampled: boolean): ScanResult {
    if (!sampled) return this.#referenceScan.run(pod, 0, (nodes) => nodes);
    return this.#referenceScan.run(pod, this.#nextStartIndex, (nodes) => this.#feasibleNodesWanted(nodes));
  }

  /**
   * Tries to schedule the pod by filtering the nodes in batches, without recording why nodes are rejected.
   * Returns undefined if no node is feasible or if any pod is nominated.
   */
  #tryFastScan(pod: PodInfo, fastScan: FastScan): Decision | undefined {
    const { cache, nominator } = this.#context;
    if (!nominator.isEmpty) return undefined;
    const nodes = cache.nodeOrder;
    this.#buffers.clear(nodes.length);
    const found = fastScan.find(
      pod,
      nodes,
      this.#nextStartIndex,
      this.#feasibleNodesWanted(nodes.length),
      this.#buffers.feasible,
    );
    if (found === 0) return undefined;
    const evaluated = fastScan.evaluatedCount;
    this.#nextStartIndex = (this.#nextStartIndex + evaluated) % nodes.length;
    const node = this.#choose(pod, this.#buffers.feasible.subarray(0, found), fastScan);
    return this.#scheduled(pod, node, found, evaluated);
  }

  /** Returns the number of feasible nodes after which a scan stops. */
  #feasibleNodesWanted(nodes: number): number {
    return this.#scores.hasScoring ? feasibleNodesToFind(nodes, this.#percentageOfNodesToScore) : 1;
  }

  /**
   * Filters the nodes in batches and records why each node was rejected. The result is the same as if every
   * plugin were called for every node. PreFilter must neither reject the pod nor restrict it to named nodes.
   */
  #fastScanWithRejections(pod: PodInfo, fastScan: FastScan, nominatedRejection?: Rejection): ScanResult {
    const { cache } = this.#context;
    const nodes = cache.nodeOrder;
    const buffers = this.#buffers;
    buffers.clear(nodes.length);
    const preFilter = this.#filters.lazyPreFilter(cache, pod);
    const wanted = this.#feasibleNodesWanted(nodes.length);
    const start = this.#nextStartIndex;
    const feasible = fastScan.scanWithRejections(pod, nodes, start, wanted, buffers, () => preFilter.cycle);
    if (nominatedRejection !== undefined) buffers.rejectIfUnvisited(pod.nominatedNode, nominatedRejection);
    return buffers.toResult(preFilter, start, feasible);
  }

  /** Advances the start index, except after a PreFilter rejection or when the nominated node was chosen. */
  #advance(scan: ScanResult): void {
    if (scan.preFilter.kind === "rejected" || scan.nominatedOnly) return;
    const evaluated = scan.feasible.length + scan.rejected.length;
    this.#nextStartIndex = (this.#nextStartIndex + evaluated) % this.#context.cache.nodeOrder.length;
  }

  #choose(pod: PodInfo, feasible: Int32Array, fastScan: FastScan | undefined): number {
    if (feasible.length === 1) return feasible[0] as number;
    const totals = fastScan?.score(pod, feasible) ?? this.#scores.run(this.#context.cache, pod, feasible);
    if (this.#context.cache.devices?.isNeededBy(pod.shape) !== true)
      this.#batch?.store(pod.shape, this.#context.cache.attempts, feasible, totals);
    return this.#ties.chooseBest(pod, feasible, totals);
  }
}
