/** Evaluates suggestions for a whole group of identical Pending pods, and not only for the first. */
import { smallestByDoubling } from "../base/units/bisect.ts";
import { keyOfInfo } from "../placement/cluster.ts";
import { type Change, changePod, isPodChange, movedPod } from "./changes.ts";
import type { Sandbox } from "./sandbox.ts";
import type { Suggestion } from "./suggestions.ts";

/**
 * Limits on the work for one suggested change. At most `PODS_MAX` pods of the group are tried. In a large
 * cluster fewer are tried (but at least two), so that pods × nodes stays within `CHECKS_MAX`.
 */
const PODS_MAX = 50;
const CHECKS_MAX = 10_000;

/**
 * Works out how many pods of a group each suggested change would make schedulable, and sorts the most helpful
 * first. Suggestions that help no pod are dropped. If a suggestion adds one node and that is not enough, it
 * tries adding several. `pods` are identical Pending pods, starting with the sandbox's current pod.
 */
export function evaluateForGroup(
  sandbox: Sandbox,
  pods: readonly string[],
  suggestions: readonly Suggestion[],
): Suggestion[] {
  const perPod = Math.max(1, sandbox.cluster.nodes.length);
  const tried = pods.slice(0, Math.min(PODS_MAX, Math.max(2, Math.floor(CHECKS_MAX / perPod))));
  if (tried.length < 2) return [...suggestions];
  const evaluated = suggestions.map((suggestion) => {
    const placed = placedWith(sandbox, tried, suggestion.changes);
    const more = placed < tried.length ? withMoreNodes(sandbox, tried, suggestion, placed) : undefined;
    return more ?? { ...suggestion, places: { pods: placed, of: tried.length } };
  });
  return evaluated
    .filter(({ places }) => places.pods > 0)
    .sort((a, b) => b.places.pods - a.places.pods || a.changes.length - b.changes.length);
}

type EvaluatedSuggestion = Suggestion & { readonly places: { readonly pods: number; readonly of: number } };

/** Finds the number of new nodes that all pods need. */
function withMoreNodes(
  sandbox: Sandbox,
  pods: readonly string[],
  suggestion: Suggestion,
  placed: number,
): EvaluatedSuggestion | undefined {
  const [addition, ...others] = suggestion.changes;
  if (addition?.kind !== "addNode" || others.length > 0 || placed === 0) return undefined;
  const nodes = (count: number): Change[] =>
    Array.from({ length: count }, (_, index) =>
      index === 0 ? addition : { ...addition, name: `${addition.name}-${index + 1}` },
    );
  const enough = (count: number): boolean => placedWith(sandbox, pods, nodes(count)) === pods.length;
  // Each useful node takes at least one pod, so more nodes than pods cannot help.
  const count = smallestByDoubling(1, pods.length, enough);
  if (count === undefined) return undefined;
  return { ...suggestion, changes: nodes(count), places: { pods: pods.length, of: pods.length } };
}

/**
 * Applies the changes and counts how many of the pods can then be scheduled, one after another. Changes to
 * the first pod's spec are made to the other pods too. The sandbox is restored afterwards.
 */
function placedWith(sandbox: Sandbox, pods: readonly string[], changes: readonly Change[]): number {
  const start = sandbox.mark();
  for (const change of changes) sandbox.apply(change);
  const podChanges = changes.filter(isPodChange);
  const { cluster } = sandbox;
  const undo: (() => void)[] = [];
  let placed = 0;
  for (const [index, key] of pods.entries()) {
    const before = cluster.removePod(key).object;
    const wanted = index === 0 ? before : podChanges.reduce(changePod, before);
    let { info } = cluster.addPod(wanted);
    undo.push(() => {
      cluster.removePod(key);
      cluster.addPod(before);
    });
    let decision = cluster.framework(info)?.schedule(info);
    if (decision?.kind === "unschedulable" && decision.preemption?.kind === "nominated") {
      for (const victim of decision.preemption.victims) {
        const { object } = cluster.removePod(keyOfInfo(victim));
        undo.push(() => cluster.addPod(object));
      }
      decision = cluster.framework(info)?.schedule(info);
    }
    if (decision?.kind !== "scheduled") continue;
    placed++;
    const node = cluster.cache.node(decision.node).name;
    cluster.removePod(key);
    ({ info } = cluster.addPod(movedPod(wanted, node)));
  }
  while (undo.length > 0) undo.pop()?.();
  sandbox.resume(pods[0] ?? "");
  sandbox.rollBack(start);
  return placed;
}
