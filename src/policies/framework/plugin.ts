/**
 * The interface between the scheduling framework and its plugins. Extension points and their semantics are
 * those of kube-scheduler (k8s.io/kube-scheduler/framework). Nothing here depends on clocks, queues or API
 * servers.
 */
import type { RandomStreams } from "../../engine/random.ts";
import type { KubernetesVersion } from "../../kube/api/version.ts";
import type { GroupedRule } from "../fast/grouped-rule.ts";
import type { ArgDeclarations } from "../policy-args.ts";
import type { TypicalPod } from "../research/gpu-cards/fragmentation.ts";
import type { SchedulerCache } from "./cache.ts";
import type { ClusterEvent, QueueEvent } from "./cluster-events.ts";
import type { Rejection } from "./decision.ts";
import type { JobRules, PolicyJobs } from "./jobs.ts";
import type { PodInfo, PodShape } from "./pod-info.ts";
import type { PostFilterContext, PostFilterResult } from "./post-filter.ts";
import type { ResourceIds } from "./resource-ids.ts";
import type { SchedulerView } from "./view.ts";

/** The highest normalised score (framework.MaxNodeScore). */
export const MAX_NODE_SCORE = 100;

/** Declares what a plugin's result depends on. This is informational: the framework does not cache by it. */
export type DependsOn =
  /** The result depends only on the pod and the Node object. */
  | "facts"
  /** The result also depends on the pods that are currently on the node. */
  | "node"
  /** The result depends on the pods in the node's topology domains. */
  | "domain"
  /** The result depends on the whole cluster or on the plugin's own state. */
  | "cluster";

/**
 * The result of PreFilter: skip this plugin's Filter, reject all nodes, or continue with a state and
 * optionally a set of allowed node names.
 */
export type PreFilterResult<S> =
  | { readonly kind: "skip" }
  | { readonly kind: "reject"; readonly rejection: Rejection }
  | { readonly kind: "state"; readonly state: S; readonly nodeNames?: readonly string[] };

/** The result of PreScore. */
export type PreScoreResult<S> = { readonly kind: "skip" } | { readonly kind: "state"; readonly state: S };

/**
 * How raw scores are mapped to 0..100 over the scored nodes. `byMax` and `byMaxReversed` are
 * helper.DefaultNormalizeScore. `byMinMax` maps [min, max] linearly and truncates; if all scores are equal,
 * they become 0. `none` leaves the raw integers unchanged.
 */
export type Normalizer = "none" | "byMax" | "byMaxReversed" | "byMinMax";

/**
 * The result of Permit for an assumed pod. With "allow", the pod may be bound, together with `others` that
 * were waiting for it. With "wait", it keeps its node and waits for at most `atMostUs`.
 */
export type PermitResult =
  | { readonly kind: "allow"; readonly others: readonly PodInfo[] }
  | { readonly kind: "wait"; readonly atMostUs: number };

/** A pod in the scheduling queue, with the fields that QueueSort needs. */
export interface QueuedPod {
  readonly pod: PodInfo;
  /** The time at which the pod last entered the queue, in µs. */
  readonly timestampUs: number;
  /** A unique, increasing number that orders pods which are otherwise equal. */
  readonly sequence: number;
}

/**
 * A scheduling plugin. It defines only the extension points that it implements. S is the PreFilter state and
 * T the PreScore state.
 */
export interface Plugin<S = unknown, T = unknown> {
  readonly name: string;
  readonly dependsOn: DependsOn;
  /**
   * Orders the active queue: the result is negative if `a` goes first. One plugin per profile implements it.
   */
  queueSort?(a: QueuedPod, b: QueuedPod): number;
  /** Set if the plugin follows or controls whole jobs. Rules that control the queue take the place of `queueSort`. */
  readonly jobRules?: JobRules;
  /** What is wrong with a user's policy, although it can run. */
  readonly warnings?: readonly string[];
  /** Returns a rejection to keep the pod out of the active queue, or undefined to admit it. */
  preEnqueue?(pod: PodInfo): Rejection | undefined;
  preFilter?(view: SchedulerView, pod: PodInfo): PreFilterResult<S>;
  /**
   * Updates `state` to what a fresh PreFilter would return after `added` was placed on `node`. A contract
   * test checks this.
   */
  addPod?(state: S, view: SchedulerView, pod: PodInfo, added: PodInfo, node: number): void;
  /** Updates `state` to what a fresh PreFilter would return after `removed` was removed from `node`. */
  removePod?(state: S, view: SchedulerView, pod: PodInfo, removed: PodInfo, node: number): void;
  /**
   * Returns a copy that `addPod` and `removePod` may change without affecting the original. Required if
   * `addPod` is defined.
   */
  cloneState?(state: S): S;
  filter?(view: SchedulerView, pod: PodInfo, node: number, state: S): Rejection | undefined;
  /** PreScore: computes the state for `score`. `nodes` are the feasible nodes. */
  preScore?(view: SchedulerView, pod: PodInfo, nodes: Int32Array): PreScoreResult<T>;
  /** Returns the raw score. It must be an integer unless the plugin defines `normalizeScore`. */
  score?(view: SchedulerView, pod: PodInfo, node: number, state: T): number;
  readonly normalizer?: Normalizer;
  /** Normalises the scores in place, instead of `normalizer`. `scores[i]` belongs to `nodes[i]`. */
  normalizeScore?(view: SchedulerView, pod: PodInfo, nodes: Int32Array, scores: Float64Array, state: T): void;
  /** Returns the indexes of the GPUs that the pod gets on its node, or undefined for the default ones. */
  chooseGpus?(view: SchedulerView, pod: PodInfo, node: number): readonly number[] | undefined;
  /** Reserve: called when the pod is assigned to the node. Stateful plugins such as RoundRobin use it. */
  reserve?(view: SchedulerView, pod: PodInfo, node: number): void;
  /** Permit: called after the pod was assumed on its node. If absent, the pod may be bound. */
  permit?(pod: PodInfo): PermitResult;
  /**
   * Called when the pod found no node ("refused") or lost the node on which it was waiting in Permit ("lost",
   * Unreserve). Returns the pods that were waiting with it and must release their nodes.
   */
  giveUp?(pod: PodInfo, why: "refused" | "lost"): readonly PodInfo[];
  /** Called when the pod is deleted, whether or not it had a node, so that stateful plugins can drop it. */
  forget?(pod: PodInfo): void;
  /**
   * PostFilter: called when no node is feasible. `rejections` must be read during the call, because it may be
   * computed lazily.
   */
  postFilter?(
    context: PostFilterContext,
    pod: PodInfo,
    rejections: ReadonlyMap<number, Rejection>,
  ): PostFilterResult;
  /**
   * The cluster events after which a pod that this plugin rejected may fit (EventsToRegister). If absent, any
   * event counts. A plugin that registers NodeAdd also receives every change of a node's taints, as in v1.34
   * (scheduler.go, Kubernetes issue 109437).
   */
  readonly requeueOn?: readonly ClusterEvent[];
  /**
   * Marks a static plugin, whose result depends only on the pod's spec and the Node object. Returns the node
   * label keys that the plugin reads for this pod shape. The plugin is then called once for each group of
   * nodes that have the same values for these labels, the same taints and the same `unschedulable` flag. If
   * the method is absent or returns undefined, the plugin is called for each node.
   */
  nodeLabelsAsked?(shape: PodShape): readonly string[] | undefined;
  /**
   * Implemented by plugins that depend only on the pod's spec and the Node object (see {@link
   * nodeLabelsAsked}). Returns everything that the plugin reads from a pod, as a string. Pods with the same
   * string share cached results. If absent, results are cached per distinct pod spec.
   */
  podFactsAsked?(shape: PodShape): string;
  /** The plugin's implementation for many nodes at once, if it has one. */
  readonly grouped?: GroupedRule;
  /**
   * Returns true if the event, whose kind is one of `requeueOn`, may make a pod that this plugin rejected
   * schedulable (QueueingHintFn: Queue or QueueSkip). If absent, any such event requeues the pod.
   */
  queueingHint?(pod: PodInfo, event: QueueEvent): boolean;
  /** Set for a policy file. It turns the error about an invalid score into one that names the line in the file. */
  locateScoreError?(error: Error): Error;
}

/** What a plugin's factory receives besides its arguments. */
export interface PluginContext {
  /** The release whose rules apply. The default is 1.34. */
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  readonly streams: RandomStreams;
  readonly resources: ResourceIds;
  /**
   * The scheduler cache, for plugins that keep their own counts. It may be absent if only filters are run.
   */
  readonly cache?: SchedulerCache;
  /** Returns the simulated time in µs. It may be absent if only filters are run. */
  readonly now?: () => number;
  /** The waiting and running jobs, which are followed only if a plugin has `jobRules`. */
  readonly jobs?: PolicyJobs | undefined;
  /**
   * Returns a pod's CPU usage in millicores as last reported by metrics-server, or undefined if there is no
   * report. Absent if there is no metrics-server.
   */
  readonly cpuMilliOf?: (podId: number) => number | undefined;
  /** The most common kinds of pod among the arrivals. Absent if no node has `alibabacloud.com/gpu-milli`. */
  readonly typicalPods?: readonly TypicalPod[] | undefined;
}

/** An entry in the policy registry, which creates the plugin for each run. */
export interface PluginFactory {
  readonly name: string;
  /** A one-sentence description, for `seatrial policies` and the manual. */
  readonly description: string;
  /**
   * Whether the plugin is part of kube-scheduler, a built-in policy for comparison, or from a user's policy
   * file.
   */
  readonly origin: "kubernetes" | "research" | "user";
  /**
   * Set if the plugin is a QueueSort policy that replaces PrioritySort. A profile for it keeps
   * the cluster's score plugins.
   */
  readonly ordersQueue?: true;
  /**
   * Set if the plugin reads the pods' measured CPU usage. If the scenario models load, the simulation then
   * runs a metrics-server.
   */
  readonly asksUsage?: true;
  /** The arguments that a policy declares. If absent, `create` or the configuration reader checks them. */
  readonly args?: ArgDeclarations;
  /**
   * `args` are the plugin's pluginConfig arguments, already validated and defaulted by the configuration
   * reader.
   */
  create(args: unknown, context: PluginContext): Plugin;
  /** Ends the child processes of the plugins that it has created. Call it after their last use. */
  close?(): void;
}
