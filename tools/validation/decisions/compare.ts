/** Compares one recorded scheduling step with the simulator's result for the same state. */
import { createHash } from "node:crypto";
import type { SchedulerCache } from "../../../src/policies/framework/cache.ts";
import type { Decision, Rejection } from "../../../src/policies/framework/decision.ts";
import type { FilterDiagnosis, NodeDiagnosis } from "../../../src/policies/framework/diagnosis.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import {
  type DryRun,
  leastHarmful,
  type PreemptionCandidate,
} from "../../../src/policies/kubernetes/default-preemption.ts";
import type { Differences } from "./differences.ts";
import type { RecordedNode, RecordedPreemption, RecordedRejection, RecordedStep } from "./recording.ts";

/** Compares the feasible nodes, the rejections of the other nodes, the scores and the best nodes. */
export function compareDiagnosis(
  diagnosis: FilterDiagnosis,
  step: RecordedStep,
  detail: "full" | "summary",
  cache: SchedulerCache,
  differences: Differences,
): void {
  const { nodes, preFilter, limited } = diagnosis;
  differences.same("nominatedOnly", diagnosis.nominatedOnly, step.nominatedOnly ?? false);
  differences.same(
    "preFilter",
    preFilter && plain(preFilter),
    step.preFilter && plain(step.preFilter),
    "",
    step.preFilter?.plugin ?? preFilter?.plugin,
  );
  // The recording omits the nodes that PreFilter selected if only the pod's nominated node was evaluated.
  if (step.nominatedOnly !== true) {
    differences.same("preFilterNodes", limited?.nodeNames, step.preFilterNodes, "", limited?.plugins[0]);
  }
  if (step.startIndex !== undefined) differences.same("startIndex", diagnosis.startIndex, step.startIndex);
  if (step.evaluated !== undefined) differences.same("evaluated", nodes.length, step.evaluated);
  if (step.rejectedBy !== undefined && step.preFilter === undefined) {
    compareCounts(rejectedBy(diagnosis, cache), step.rejectedBy, differences);
  }
  const totals = new Map<string, number>();
  for (const node of nodes) if (node.kind === "feasible") totals.set(cache.node(node.node).name, node.total);
  if (step.feasible !== undefined) differences.same("feasible", totals.size, step.feasible);
  compareTotals(totals, step, differences);
  if (detail === "full")
    compareNodes(nodes, step.nodes ?? {}, diagnosis.limited !== undefined, cache, differences);
}

function rejectedBy({ nodes, limited }: FilterDiagnosis, cache: SchedulerCache): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const node of nodes) {
    if (node.kind === "rejected") counts[node.rejection.plugin] = (counts[node.rejection.plugin] ?? 0) + 1;
  }
  const leftOut = limited === undefined ? 0 : cache.nodeOrder.length - nodes.length;
  if (leftOut > 0) counts.PreFilterResult = leftOut;
  return counts;
}

function compareCounts(
  ours: Readonly<Record<string, number>>,
  recorded: Readonly<Record<string, number>>,
  differences: Differences,
): void {
  for (const plugin of namesOf(ours, recorded)) {
    differences.same("rejectedBy", ours[plugin] ?? 0, recorded[plugin] ?? 0, "", plugin);
  }
}

function compareTotals(
  totals: ReadonlyMap<string, number>,
  step: RecordedStep,
  differences: Differences,
): void {
  if (step.totalsSum !== undefined) {
    let sum = 0;
    for (const total of totals.values()) sum += total;
    differences.same("totalsSum", sum, step.totalsSum);
  }
  if (step.totalsHash !== undefined) {
    const lines = Array.from(totals, ([name, total]) => `${name}=${total}`);
    differences.same("totalsHash", hashOf(lines), step.totalsHash);
  }
  if (step.bestTotal === undefined) return;
  let bestTotal = Number.NEGATIVE_INFINITY;
  for (const total of totals.values()) if (total > bestTotal) bestTotal = total;
  const best = [...totals.keys()].filter((name) => totals.get(name) === bestTotal).sort();
  differences.same("bestTotal", bestTotal, step.bestTotal);
  if (step.best !== undefined) differences.same("best", best, step.best);
  if (step.bestCount !== undefined) differences.same("bestCount", best.length, step.bestCount);
  if (step.bestHash !== undefined) differences.same("bestHash", hashOf(best), step.bestHash);
}

/** The hash that the recordings use: the first 16 hex digits of the SHA-256 of the sorted lines. */
function hashOf(lines: string[]): string {
  return createHash("sha256").update(lines.sort().join("\n")).digest("hex").slice(0, 16);
}

function compareNodes(
  nodes: readonly NodeDiagnosis[],
  recorded: Readonly<Record<string, RecordedNode>>,
  limited: boolean,
  cache: SchedulerCache,
  differences: Differences,
): void {
  const missing = new Set(Object.keys(recorded));
  for (const node of nodes) {
    const name = cache.node(node.node).name;
    missing.delete(name);
    compareNode(name, node, recorded[name], differences);
  }
  for (const name of missing) {
    const theirs = recorded[name] as RecordedNode;
    // The recording lists the nodes that PreFilter excluded, but the simulator never evaluates them.
    if (limited && "plugin" in theirs && theirs.plugin === "PreFilterResult") continue;
    differences.same("node", undefined, theirs, name, "plugin" in theirs ? theirs.plugin : "");
  }
}

function compareNode(
  name: string,
  ours: NodeDiagnosis,
  recorded: RecordedNode | undefined,
  differences: Differences,
): void {
  if (ours.kind === "rejected") {
    const theirs = recorded !== undefined && "plugin" in recorded ? plain(recorded) : recorded;
    const plugin = recorded !== undefined && "plugin" in recorded ? recorded.plugin : ours.rejection.plugin;
    differences.same("rejection", plain(ours.rejection), theirs, name, plugin);
    return;
  }
  if (recorded === undefined || "plugin" in recorded) {
    differences.same("feasible", true, recorded && plain(recorded), name, recorded?.plugin);
    return;
  }
  const scores = Object.fromEntries(ours.scores.map(({ plugin, normalized }) => [plugin, normalized]));
  for (const plugin of namesOf(scores, recorded.scores)) {
    differences.same("score", scores[plugin], recorded.scores[plugin], name, plugin);
  }
  differences.same("total", ours.total, recorded.total, name);
}

/**
 * Compares the simulator's decision with the recorded one. For a scheduled pod it compares the chosen node,
 * and otherwise the failure message and the preemption result.
 */
export function compareDecision(
  decision: Decision,
  step: RecordedStep,
  cache: SchedulerCache,
  differences: Differences,
): void {
  const outcome =
    decision.kind === "scheduled"
      ? "scheduled"
      : decision.preemption?.kind === "nominated"
        ? "nominated"
        : "unschedulable";
  differences.same("outcome", outcome, step.outcome);
  if (decision.kind === "scheduled") {
    differences.same("chosen", cache.node(decision.node).name, step.chosen);
    return;
  }
  const [message = "", ...preemption] = decision.message.split(/ (?=preemption: )/);
  if (step.message !== undefined) differences.same("message", message, step.message);
  if (step.postFilter === undefined) return;
  comparePreemption(decision, preemption.join(" "), step.postFilter, cache, differences);
}

function comparePreemption(
  decision: Extract<Decision, { kind: "unschedulable" }>,
  message: string,
  recorded: RecordedPreemption,
  cache: SchedulerCache,
  differences: Differences,
): void {
  const plugin = "DefaultPreemption";
  const result = decision.preemption;
  differences.same("eligible", result?.kind !== "notEligible", recorded.eligible, "", plugin);
  if (result?.kind === "nominated") {
    const node = cache.node(result.node).name;
    differences.same("nominated", node, recorded.nominated, "", plugin);
    differences.same("victims", result.victims.map(keyOf), recorded.victims, node, plugin);
  } else {
    differences.same("nominated", undefined, recorded.nominated, "", plugin);
    const text = recorded.message ?? recorded.reason;
    if (text !== undefined) {
      differences.same("preemption's message", withoutPrefix(message), withoutPrefix(text), "", plugin);
    }
  }
}

/**
 * Compares the results of the preemption dry run: the candidate nodes, the victims on each node in order, and
 * the best candidates.
 */
export function compareDryRun(
  found: DryRun,
  recorded: RecordedPreemption,
  cache: SchedulerCache,
  differences: Differences,
): void {
  const plugin = "DefaultPreemption";
  if (recorded.candidates !== undefined) {
    const ours = new Map<string, PreemptionCandidate>(
      found.candidates.map((candidate) => [cache.node(candidate.node).name, candidate]),
    );
    for (const node of new Set([...ours.keys(), ...Object.keys(recorded.candidates)])) {
      const candidate = ours.get(node);
      const theirs = recorded.candidates[node];
      const both = candidate && {
        pods: candidate.victims.map(keyOf),
        pdbViolations: candidate.pdbViolations,
      };
      const plainTheirs = theirs && { pods: theirs.pods, pdbViolations: theirs.pdbViolations };
      differences.same("candidate", both, plainTheirs, node, plugin);
    }
  }
  if (recorded.best !== undefined) {
    const best = leastHarmful(found.candidates).map(({ node }) => cache.node(node).name);
    differences.same("best candidates", best.sort(), [...recorded.best].sort(), "", plugin);
  }
}

export function keyOf(pod: PodInfo): string {
  return `${pod.shape.namespace}/${pod.name}`;
}

/** Strips the prefix "preemption: " from a message, because some fields of the recording omit it. */
function withoutPrefix(text: string): string {
  return text.replace(/^preemption: /, "");
}

function plain({ plugin, code, reasons }: Rejection | RecordedRejection): RecordedRejection {
  return { plugin, code, reasons };
}

function namesOf(a: object, b: object): readonly string[] {
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].sort();
}
