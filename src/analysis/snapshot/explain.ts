/** Why a pod is where it is, or is nowhere: the scheduler's answer for each node, and what would change it. */
import { assert } from "../../base/assert.js";
import { formatQuantity } from "../../base/units/quantity.js";
import type { Diagnosis } from "../../policies/framework/diagnosis.js";
import { excludedByPreFilter } from "../../policies/framework/failure.js";
import type { Decision, PreemptionResult, Rejection } from "../../policies/framework/types.js";
import { causesOf } from "./causes.js";
import { keyOfInfo, type PlacedPod, type PlacementCluster } from "./cluster.js";
import { fixesFor } from "./fixes.js";
import { oneLeavingSuffices, quantityOf, shortagesOf } from "./fixes-resources.js";
import type { NodeAnswer } from "./node-answer.js";
import { Sandbox } from "./sandbox.js";
import { type Suggestion, suggest } from "./suggestions.js";
import { forAll } from "./together.js";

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
  /** Fits now; `best` are the nodes with the highest total. */
  | { readonly kind: "schedulable"; readonly best: readonly string[]; readonly total: number }
  /** Waits for its gates, whatever the nodes say. */
  | { readonly kind: "gated"; readonly gates: readonly string[] }
  /** No profile of the configuration has this name: another scheduler decides, or none does. */
  | { readonly kind: "otherScheduler"; readonly schedulerName: string }
  /** Every node refuses for a reason that no leaving pod changes: nodes or the pod must be changed. */
  | { readonly kind: "forever" }
  /** Full: on no node would one pod's leaving make room. */
  | { readonly kind: "untilCapacity"; readonly preemption: Preemption }
  /**
   * A rule about other pods is in the way, and those who hold the places are of its own kind: whoever left would be
   * made again, and wait instead.
   */
  | { readonly kind: "untilRuleChanges"; readonly preemption: Preemption }
  /** On some node a pod's leaving makes it fit, be it by preemption or by itself. */
  | { readonly kind: "untilPodLeaves"; readonly preemption: Preemption };

export interface Explanation {
  readonly pod: string;
  /** All pods to which the very same applies, this one first. */
  readonly pods: readonly string[];
  readonly schedulerName: string;
  readonly priority: number;
  /** The node that it is on: the answers are what the scheduler would say were it to be placed again. */
  readonly boundTo: string | undefined;
  readonly nominatedNode: string | undefined;
  readonly verdict: Verdict;
  /** kube-scheduler's own words for a pod that finds no node (FailedScheduling); undefined where it finds one. */
  readonly message: string | undefined;
  /** In node order. */
  readonly nodes: readonly NodeAnswer[];
  /** What binds, with its figures: one sentence each, without a full stop. */
  readonly causes: readonly string[];
  /** Each by itself makes the pod schedulable. */
  readonly suggestions: readonly Suggestion[];
}

export interface ExplainOptions {
  /** Answers and suggestions for this node alone. */
  readonly node?: string;
  /** false: the answers alone. */
  readonly suggestions?: boolean;
}

/** Many pods at once get by with fewer tries for each. */
const CANDIDATES_OF_MANY = 4;

/** Explains pods of one cluster, which it leaves as it is. */
export class Explainer {
  readonly #cluster: PlacementCluster;
  #sandbox: Sandbox | undefined;

  constructor(cluster: PlacementCluster) {
    this.#cluster = cluster;
  }

  /** The pod with this key, pending or bound; it is there. */
  explain(key: string, options: ExplainOptions = {}): Explanation {
    return this.#explain(this.#cluster.pod(key), [key], options);
  }

  /** Every pending pod, pods that ask for the same under the same conditions together. */
  explainPending(options: ExplainOptions = {}): Explanation[] {
    const groups = new Map<string, PlacedPod[]>();
    for (const pod of pendingPods(this.#cluster)) {
      const key = `${pod.info.shape.id}/${pod.info.nominatedNode}`;
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [pod]);
      else group.push(pod);
    }
    const candidates = groups.size > 1 ? { candidates: CANDIDATES_OF_MANY } : {};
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
    options: ExplainOptions & { readonly candidates?: number },
  ): Explanation {
    const { info, node: boundTo } = pod;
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
    sandbox.take(pod.key);
    try {
      const all = answersOf(sandbox);
      const gate = sandbox.gate();
      const fits = all.some(({ kind }) => kind === "feasible");
      // A whole attempt is made only where it fails: a decision has effects on plugins' memory.
      const decision = gate !== undefined || fits ? undefined : this.#attempt(pod, sandbox);
      return {
        ...head,
        verdict: verdictOf(sandbox, all, decision),
        message:
          gate?.reasons.join(", ") ?? (decision?.kind === "unschedulable" ? decision.message : undefined),
        nodes: all.filter(({ node }) => options.node === undefined || node === options.node),
        causes: fits ? [] : causesOf(sandbox, all),
        suggestions: options.suggestions === false ? [] : forAll(sandbox, pods, suggest(sandbox, options)),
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

/** Pods that wait for a node, in the cluster's order. Those being deleted wait no more. */
export function pendingPods(cluster: PlacementCluster): PlacedPod[] {
  return [...cluster.pods].filter(({ node, info }) => node === undefined && !info.terminating);
}

function answersOf(sandbox: Sandbox): NodeAnswer[] {
  const { cluster, info } = sandbox;
  const { cache } = cluster;
  const diagnosis = cluster.framework(info)?.diagnose(info);
  assert(diagnosis !== undefined, "the pod has a profile");
  const left = leftOut(diagnosis);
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
    const answer = answers.get(node) ?? (left && refusal(sandbox, node, left));
    return answer === undefined ? [] : [answer];
  });
}

/** Who refused the nodes that no filter looked at. */
function leftOut({ preFilter, limited }: Diagnosis): Rejection | undefined {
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
  const preemption = preemptionOf(cluster, decision.preemption);
  const resolvable = [...decision.rejections].filter(([, { code }]) => code === "Unschedulable");
  if (resolvable.length === 0) return { kind: "forever" };
  const full = resolvable.filter(([, { plugin }]) => plugin === "NodeResourcesFit");
  const leaving =
    preemption.kind === "helps" ||
    full.some(([node]) => oneLeavingSuffices(cluster, info, node)) ||
    ruledOut(sandbox, resolvable);
  if (leaving) return { kind: "untilPodLeaves", preemption };
  return { kind: full.length > 0 ? "untilCapacity" : "untilRuleChanges", preemption };
}

/** Nodes asked of each refusal by a rule, a port or a volume. */
const ASKED = 2;

/** Does a pod hold a node's place that is no sibling, which would be made again and be in the way again? */
function ruledOut(sandbox: Sandbox, refusals: readonly (readonly [number, Rejection])[]): boolean {
  const asked = new Map<string, number>();
  return refusals.some(([node, rejection]) => {
    if (rejection.plugin === "NodeResourcesFit") return false;
    const count = asked.get(rejection.plugin) ?? 0;
    asked.set(rejection.plugin, count + 1);
    if (count >= ASKED) return false;
    const { name } = sandbox.cluster.cache.node(node);
    return !KNOWN_EVICTIONS.has(rejection.plugin) || fixesFor(sandbox, name, rejection, "evict").length > 0;
  });
}

/** Plugins for which it is known who would have to leave. */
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

/** What the event may hold (apimachinery validation.NoteLengthLimit); kube-scheduler cuts the rest. */
const NOTE_LENGTH_MAX = 1024;

/** The message as the FailedScheduling event shows it (scheduler.truncateMessage). */
export function eventNote(message: string): string {
  const suffix = " ...";
  if (message.length <= NOTE_LENGTH_MAX) return message;
  return message.slice(0, NOTE_LENGTH_MAX - suffix.length) + suffix;
}
