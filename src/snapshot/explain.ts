/**
 * Explains a pod's placement, or why it is Pending: the scheduler's result for each node, and the changes
 * that would help.
 */

import { assert } from "../base/assert.ts";
import { formatQuantity } from "../base/units/quantity.ts";
import { bindingOf } from "../outages/diagnosis/binding.ts";
import { keyOfInfo, type PlacedPod, type PlacementCluster } from "../placement/cluster.ts";
import { pendingPods } from "../placement/schedule.ts";
import type { Decision, Rejection } from "../policies/framework/decision.ts";
import type { FilterDiagnosis } from "../policies/framework/diagnosis.ts";
import { excludedByPreFilter, pendingReasonsOf } from "../policies/framework/failure.ts";
import { withObstacles } from "../policies/framework/obstacles.ts";
import type { PreemptionResult } from "../policies/framework/post-filter.ts";
import { type BindingConstraint, constraintOf } from "../report/phrases/constraints.ts";
import { causesOf } from "./causes.ts";
import { deviceRelief } from "./device-causes.ts";
import { explainGang } from "./explain-gang.ts";
import { fixesFor } from "./fixes.ts";
import { isOneRemovalEnough, quantityOf, shortagesOf } from "./fixes-resources.ts";
import { evaluateForGroup } from "./group-suggestions.ts";
import type { NodeAnswer } from "./node-answer.ts";
import { Sandbox } from "./sandbox.ts";
import { type Suggestion, suggest } from "./suggestions.ts";

export type Preemption =
  | {
      readonly kind: "helps";
      readonly node: string;
      readonly victims: readonly string[];
      readonly pdbViolations: number;
    }
  | { readonly kind: "doesNotHelp" | "notEligible"; readonly message: string }
  | { readonly kind: "off" };

export type Verdict =
  /** The pod fits now. `best` are the nodes with the highest total score. */
  | { readonly kind: "schedulable"; readonly best: readonly string[]; readonly total: number }
  /** The pod has scheduling gates, so it is not scheduled even if a node is feasible. */
  | { readonly kind: "gated"; readonly gates: readonly string[] }
  /** The pod would fit on its own, but its gang cannot be scheduled. */
  | { readonly kind: "gang"; readonly group: string; readonly minCount: number }
  /** No profile in the configuration has the pod's schedulerName. */
  | { readonly kind: "otherScheduler"; readonly schedulerName: string }
  /**
   * Every node rejects the pod for a reason that removing other pods cannot fix. The nodes or the pod must
   * change.
   */
  | { readonly kind: "forever" }
  /** The pod bypasses the scheduler with spec.nodeName, and cannot run on that node. */
  | { readonly kind: "namedNode"; readonly node: string }
  /** A node autoscaler launches a node for the pod, or has one that is starting. */
  | { readonly kind: "untilNewNode"; readonly autoscaler: string }
  /** The nodes are full, and removing a single pod would not free enough on any of them. */
  | { readonly kind: "untilCapacity"; readonly preemption: Preemption }
  /**
   * An affinity, spread or host port constraint blocks the pod, and evicting other pods would not help.
   * Typically the conflicting pods have the same controller as this one, so the replacement of an evicted pod
   * would be Pending instead.
   */
  | { readonly kind: "untilRuleChanges"; readonly preemption: Preemption }
  /** The pod fits on some node once another pod leaves it, through preemption or otherwise. */
  | { readonly kind: "untilPodLeaves"; readonly preemption: Preemption };

export interface Explanation {
  readonly pod: string;
  /** All pods to which this explanation applies, starting with `pod`. */
  readonly pods: readonly string[];
  readonly schedulerName: string;
  readonly priority: number;
  /**
   * The pod's current node. For a bound pod, the explanation shows what would happen if it were scheduled
   * again.
   */
  readonly boundTo: string | undefined;
  readonly nominatedNode: string | undefined;
  readonly verdict: Verdict;
  /** kube-scheduler's FailedScheduling message; undefined if the pod fits. */
  readonly message: string | undefined;
  /** The scheduler's result for each node, in the scheduler's node order. */
  readonly nodes: readonly NodeAnswer[];
  /** Why no node accepts the pod, and the general remedy. */
  readonly limitingFactor?: Omit<BindingConstraint, "pods"> | undefined;
  /** The blocking constraints with their amounts, each as one sentence without a full stop. */
  readonly causes: readonly string[];
  /** Alternatives, each of which makes the pod schedulable. */
  readonly suggestions: readonly Suggestion[];
}

export interface ExplainOptions {
  /** Restricts the node results and the suggestions to this node. */
  readonly node?: string;
  /** Set to false to skip the search for suggestions. */
  readonly suggestions?: boolean;
}

/**
 * The number of nodes on which to search for suggested changes, if several different Pending pods are
 * explained at once. It is lower than the default, to save time.
 */
const CANDIDATES_PER_GROUP = 4;

/** Explains the pods of a cluster without changing it. */
export class Explainer {
  readonly #cluster: PlacementCluster;
  #sandbox: Sandbox | undefined;

  constructor(cluster: PlacementCluster) {
    this.#cluster = cluster;
  }

  /** Explains a Pending or bound pod, which must exist. */
  explain(key: string, options: ExplainOptions = {}): Explanation {
    return this.#explain(this.#cluster.pod(key), [key], options);
  }

  /**
   * Explains all Pending pods. Pods with the same scheduling requirements and the same nominated node share
   * one explanation.
   */
  explainPending(options: ExplainOptions = {}): Explanation[] {
    const groups = Map.groupBy(
      pendingPods(this.#cluster),
      ({ info }) => `${info.shape.id}/${info.nominatedNode}`,
    );
    const candidates = groups.size > 1 ? { candidates: CANDIDATES_PER_GROUP } : {};
    return Array.from(groups.values(), (pods) => {
      const [first] = pods;
      assert(first !== undefined, "no group is empty");
      return this.#explain(
        first,
        pods.map(({ key }) => key),
        { ...options, ...candidates },
      );
    });
  }

  #explain(
    pod: PlacedPod,
    pods: readonly string[],
    given: ExplainOptions & { readonly candidates?: number },
  ): Explanation {
    const { info, node: boundTo } = pod;
    const { requestedNode } = pod.object;
    const options =
      requestedNode && this.#cluster.node(requestedNode) ? { node: requestedNode, ...given } : given;
    const head = {
      pod: pod.key,
      pods,
      schedulerName: info.shape.schedulerName,
      priority: info.shape.priority,
      boundTo,
      nominatedNode: info.nominatedNode < 0 ? undefined : this.#cluster.cache.node(info.nominatedNode).name,
    };
    if (this.#cluster.framework(info) === undefined) {
      const verdict = { kind: "otherScheduler", schedulerName: info.shape.schedulerName } as const;
      return { ...head, verdict, message: undefined, nodes: [], causes: [], suggestions: [] };
    }
    this.#sandbox ??= new Sandbox(this.#cluster);
    const sandbox = this.#sandbox;
    sandbox.selectPod(pod.key);
    try {
      const all = answersOf(sandbox);
      const gate = sandbox.gate();
      const fits = all.some(({ kind }) => kind === "feasible");
      // Run a full scheduling cycle, which yields the failure message and the preemption result, only if no
      // node is feasible. A successful cycle would change the state of the scheduler's plugins.
      const decision = gate !== undefined || fits ? undefined : this.#attempt(pod, sandbox);
      const nodes = all.filter(({ node }) => options.node === undefined || node === options.node);
      const ofGang = fits && gate === undefined ? explainGang(this.#cluster, pod, all) : undefined;
      if (ofGang !== undefined) return { ...head, ...ofGang, nodes, suggestions: [] };
      const reasons =
        decision?.kind === "unschedulable"
          ? withObstacles(pendingReasonsOf(decision), sandbox.cluster, sandbox.info, sandbox.pod.spec)
          : undefined;
      return {
        ...head,
        verdict: verdictOf(sandbox, all, decision),
        message:
          gate?.reasons.join(", ") ?? (decision?.kind === "unschedulable" ? decision.message : undefined),
        nodes,
        limitingFactor: reasons && constraintOf(reasons),
        causes: fits ? [] : causesOf(sandbox, all, reasons && bindingOf(reasons)),
        suggestions:
          options.suggestions === false ? [] : evaluateForGroup(sandbox, pods, suggest(sandbox, options)),
      };
    } finally {
      sandbox.release();
    }
  }

  #attempt(pod: PlacedPod, sandbox: Sandbox): Decision | undefined {
    const cluster = pod.node === undefined ? this.#cluster : sandbox.cluster;
    const info = pod.node === undefined ? pod.info : sandbox.info;
    return cluster.framework(info)?.schedule(info);
  }
}

function answersOf(sandbox: Sandbox): NodeAnswer[] {
  const { cluster, info } = sandbox;
  const { cache } = cluster;
  const diagnosis = cluster.framework(info)?.diagnose(info);
  assert(diagnosis !== undefined, "the pod has a profile");
  const skipped = preFilterRejection(diagnosis);
  const answers = new Map<number, NodeAnswer>();
  for (const node of diagnosis.nodes) {
    const { name } = cache.node(node.node);
    answers.set(
      node.node,
      node.kind === "feasible"
        ? { node: name, kind: "feasible", total: node.total, scores: node.scores }
        : refusal(sandbox, node.node, node.rejection),
    );
  }
  return [...cache.nodeOrder].flatMap((node) => {
    const answer = answers.get(node) ?? (skipped && refusal(sandbox, node, skipped));
    return answer === undefined ? [] : [answer];
  });
}

/**
 * Returns the rejection that applies to the nodes that a PreFilter plugin excluded before the Filter plugins
 * ran. Returns undefined if none were excluded.
 */
function preFilterRejection({ preFilter, limited }: FilterDiagnosis): Rejection | undefined {
  return preFilter ?? (limited && excludedByPreFilter(limited.plugins));
}

function refusal({ cluster, info }: Sandbox, node: number, rejection: Rejection): NodeAnswer {
  const { plugin, code, reasons } = rejection;
  const shortages =
    plugin === "NodeResourcesFit"
      ? shortagesOf(cluster, info, node).map(({ resource, name, requested, by }) => ({
          resource: name,
          requested: formatQuantity(quantityOf(resource, requested)),
          by: formatQuantity(quantityOf(resource, by)),
        }))
      : [];
  return { node: cluster.cache.node(node).name, kind: "refused", plugin, code, reasons, shortages };
}

function verdictOf(
  sandbox: Sandbox,
  answers: readonly NodeAnswer[],
  decision: Decision | undefined,
): Verdict {
  const { cluster, info } = sandbox;
  const { schedulingGates: gates } = info.shape;
  if (sandbox.gate() !== undefined) return { kind: "gated", gates };
  if (decision?.kind !== "unschedulable") return best(answers);
  if (info.shape.nodeName !== undefined && decision.preemption?.kind !== "nominated")
    return { kind: "namedNode", node: info.shape.nodeName };
  const preemption = preemptionOf(cluster, decision.preemption);
  const resolvable = [...decision.rejections].filter(([, { code }]) => code === "Unschedulable");
  const lackingDevices = [...decision.rejections].flatMap(([node, { plugin }]) =>
    plugin === "DynamicResources" ? [node] : [],
  );
  const relief = deviceRelief(sandbox, lackingDevices);
  if (relief === "onePod") return { kind: "untilPodLeaves", preemption };
  if (resolvable.length === 0)
    return relief === undefined ? { kind: "forever" } : { kind: "untilCapacity", preemption };
  const full = resolvable.filter(([, { plugin }]) => plugin === "NodeResourcesFit");
  const evictionHelps =
    preemption.kind === "helps" ||
    full.some(([node]) => isOneRemovalEnough(cluster, info, node)) ||
    isResolvableByEviction(sandbox, resolvable);
  if (evictionHelps) return { kind: "untilPodLeaves", preemption };
  return { kind: full.length > 0 ? "untilCapacity" : "untilRuleChanges", preemption };
}

/**
 * When checking whether evicting pods would help, at most this many nodes are examined for each plugin that
 * rejected the pod.
 */
const NODES_PER_PLUGIN = 2;

/**
 * Whether evicting other pods would resolve an affinity, spread, host port or volume conflict. Pods with the
 * same controller as the Pending pod are not considered, because their replacements would conflict again.
 */
function isResolvableByEviction(
  sandbox: Sandbox,
  refusals: readonly (readonly [number, Rejection])[],
): boolean {
  const examined = new Map<string, number>();
  return refusals.some(([node, rejection]) => {
    if (rejection.plugin === "NodeResourcesFit") return false;
    const count = examined.get(rejection.plugin) ?? 0;
    examined.set(rejection.plugin, count + 1);
    if (count >= NODES_PER_PLUGIN) return false;
    const { name } = sandbox.cluster.cache.node(node);
    return !KNOWN_EVICTIONS.has(rejection.plugin) || fixesFor(sandbox, name, rejection, "evict").length > 0;
  });
}

/**
 * The plugins for which Seatrial can work out which pods would have to be evicted. For other plugins, it
 * assumes that an eviction would help.
 */
const KNOWN_EVICTIONS: ReadonlySet<string> = new Set(["NodePorts", "PodTopologySpread", "InterPodAffinity"]);

function best(answers: readonly NodeAnswer[]): Verdict {
  const feasible = answers.filter((answer) => answer.kind === "feasible");
  const total = feasible.reduce(
    (highest, answer) => Math.max(highest, answer.total),
    Number.NEGATIVE_INFINITY,
  );
  const nodes = feasible.filter((answer) => answer.total === total).map(({ node }) => node);
  return { kind: "schedulable", best: nodes.sort(), total };
}

function preemptionOf(cluster: PlacementCluster, result: PreemptionResult | undefined): Preemption {
  if (result === undefined) return { kind: "off" };
  if (result.kind === "nominated") {
    return {
      kind: "helps",
      node: cluster.cache.node(result.node).name,
      victims: result.victims.map(keyOfInfo),
      pdbViolations: result.pdbViolations,
    };
  }
  return {
    kind: result.kind === "notEligible" ? "notEligible" : "doesNotHelp",
    message: result.message.replace(/^preemption: /, ""),
  };
}

/**
 * The maximum length of an event's note (apimachinery validation.NoteLengthLimit). kube-scheduler truncates
 * longer messages.
 */
const NOTE_LENGTH_MAX = 1024;

/** Returns the message as the FailedScheduling event shows it (scheduler.truncateMessage). */
export function eventNote(message: string): string {
  const suffix = " ...";
  if (message.length <= NOTE_LENGTH_MAX) return message;
  return message.slice(0, NOTE_LENGTH_MAX - suffix.length) + suffix;
}
