/**
 * Proposes changes that would remove one plugin's rejection of one node. The caller must check them with the
 * scheduler, because other plugins may still reject the node.
 */
import type { NodeSelectorRequirement, NodeSelectorTerm } from "../kube/api/affinity.ts";
import { labelOf } from "../kube/api/selectors.ts";
import { type Taint, type Toleration, untoleratedTaints } from "../kube/api/tolerations.ts";
import { podKey } from "../placement/cluster.ts";
import { CORDON } from "../placement/displacement.ts";
import { areSiblings, isDaemonPod, isNodeDownTaint } from "../placement/nodes.ts";
import type { Rejection } from "../policies/framework/decision.ts";
import {
  compileExpression,
  compileField,
  compileNodeSelectorTerms,
  parseInt64,
} from "../policies/framework/node-selector.ts";
import { UsedPorts } from "../policies/framework/ports.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import type { NodeInfo } from "../policies/framework/view.ts";
import { profileFor } from "../policies/profiles.ts";
import type { Change } from "./changes.ts";
import type { Fix, Side } from "./fix.ts";
import { resourceFixes } from "./fixes-resources.ts";
import { affinityFixes, spreadFixes } from "./fixes-topology.ts";
import type { Sandbox } from "./sandbox.ts";

/**
 * Returns the fixes for the rejection that `sandbox` has just reported for `node`. `side` selects what a fix
 * may do: change the pod, change the node, or evict other pods. The list is empty if no such fix is known.
 */
export function fixesFor(sandbox: Sandbox, node: string, refusal: Rejection, side: Side): Fix[] {
  return proposals(sandbox, node, refusal, side).filter((fix) => fix.side === side);
}

/**
 * Returns candidate fixes for the plugin that rejected the node. Most cases ignore `side` (whether a fix
 * changes the pod, changes the node or evicts pods), and the caller filters the result by it. Fixes for
 * topology spread and pod affinity are expensive to find, so those two cases compute only the fixes for
 * `side`.
 */
function proposals(sandbox: Sandbox, node: string, rejection: Rejection, side: Side): Fix[] {
  switch (rejection.plugin) {
    case "NodeUnschedulable":
      return cordonFixes(sandbox, node);
    case "TaintToleration":
      return taintFixes(sandbox, node);
    case "NodeAffinity":
    case "PreFilterResult":
      return nodeAffinityFixes(sandbox, node);
    case "NodePorts":
      return portFixes(sandbox, node);
    case "NodeResourcesFit":
      return resourceFixes(sandbox, node);
    case "PodTopologySpread":
      return spreadFixes(sandbox, node, side);
    case "InterPodAffinity":
      return affinityFixes(sandbox, node, rejection, side);
    default:
      return [];
  }
}

function cordonFixes(sandbox: Sandbox, node: string): Fix[] {
  return [
    { side: "pod", changes: [tolerationChange(sandbox, CORDON)] },
    { side: "node", changes: [{ kind: "uncordon", node }] },
  ];
}

/**
 * Proposes to tolerate or to remove the node's untolerated taints. Each fix covers all of them, although the
 * TaintToleration plugin reports only the first.
 */
function taintFixes(sandbox: Sandbox, node: string): Fix[] {
  const taints = untoleratedTaints(sandbox.pod.spec.tolerations, sandbox.cluster.node(node)?.taints ?? []);
  const dead = taints.filter(isNodeDownTaint);
  const removed = [...taints.filter((taint) => !isNodeDownTaint(taint)), ...dead.slice(0, 1)];
  const fixes: Fix[] = [
    { side: "node", changes: removed.map((taint) => ({ kind: "removeTaint", node, taint })) },
  ];
  // Do not suggest tolerating the taints of a failed node, because the pod would be bound to it and never
  // start.
  if (dead.length === 0) {
    fixes.unshift({ side: "pod", changes: taints.map((taint) => tolerationChange(sandbox, taint)) });
  }
  return fixes;
}

function tolerationChange(sandbox: Sandbox, { key, value, effect }: Taint): Change {
  const toleration: Toleration =
    value === "" ? { key, operator: "Exists", value, effect } : { key, operator: "Equal", value, effect };
  return { kind: "addToleration", pod: podKey(sandbox.pod), toleration };
}

/**
 * Proposes fixes for a node that fails the pod's nodeSelector or required node affinity, or the
 * `addedAffinity` of the scheduler profile.
 */
function nodeAffinityFixes(sandbox: Sandbox, node: string): Fix[] {
  const { pod } = sandbox;
  const info = sandbox.cluster.cache.node(sandbox.cluster.nodeId(node));
  const fixes: Fix[] = [];
  const own = ownAffinityChanges(sandbox, info);
  if (own.length > 0 && !isDaemonPod(pod)) fixes.push({ side: "pod", changes: own });
  const labels = labelChanges(sandbox, info);
  if (labels !== undefined && labels.length > 0) fixes.push({ side: "node", changes: labels });
  return fixes;
}

/**
 * Returns the changes that remove the pod's nodeSelector entries and required node affinity that the node
 * does not match.
 */
function ownAffinityChanges({ pod }: Sandbox, info: NodeInfo): Change[] {
  const changes = unmetSelectors(pod, info).map(
    ([key]): Change => ({ kind: "removeNodeSelector", pod: podKey(pod), key }),
  );
  const required = pod.spec.affinity?.nodeAffinity?.required;
  if (required !== undefined && !required.some((term) => termHolds(term, info))) {
    changes.push({ kind: "removeRequiredNodeAffinity", pod: podKey(pod) });
  }
  return changes;
}

/** Returns the label changes that the node needs, or undefined if no labels make it match. */
function labelChanges({ pod, cluster }: Sandbox, info: NodeInfo): Change[] | undefined {
  const changes = unmetSelectors(pod, info).map(
    ([key, value]): Change => ({ kind: "setNodeLabel", node: info.name, key, value }),
  );
  const added = addedAffinityOf(profileFor(cluster.profiles, pod.spec.schedulerName));
  for (const terms of [pod.spec.affinity?.nodeAffinity?.required, added]) {
    if (terms === undefined || terms.some((term) => termHolds(term, info))) continue;
    const alternatives = terms
      .map((term) => labelsForTerm(term, info))
      .filter((alternative) => alternative !== undefined);
    const shortest = alternatives.sort((a, b) => a.length - b.length)[0];
    if (shortest === undefined) return undefined;
    changes.push(...shortest);
  }
  // Give up if the changes would alter the hostname label, or would change the same label key twice.
  const keys = changes.map((change) => ("key" in change ? change.key : ""));
  return keys.includes("kubernetes.io/hostname") || new Set(keys).size < keys.length ? undefined : changes;
}

function unmetSelectors({ spec }: Sandbox["pod"], { labels }: NodeInfo): [key: string, value: string][] {
  return Object.entries(spec.nodeSelector).filter(([key, value]) => labelOf(labels, key) !== value);
}

function addedAffinityOf(profile: ProfileSpec | undefined): readonly NodeSelectorTerm[] | undefined {
  const args = profile?.args.NodeAffinity;
  if (typeof args !== "object" || args === null || !("addedAffinity" in args)) return undefined;
  const { addedAffinity } = args as {
    readonly addedAffinity?: { readonly required?: readonly NodeSelectorTerm[] };
  };
  return addedAffinity?.required;
}

function termHolds(term: NodeSelectorTerm, info: NodeInfo): boolean {
  return compileNodeSelectorTerms([term])(info);
}

function labelsForTerm(term: NodeSelectorTerm, info: NodeInfo): Change[] | undefined {
  if (term.matchExpressions.length === 0) return undefined;
  if (!term.matchFields.every((requirement) => compileField(requirement)(info))) return undefined;
  const changes: Change[] = [];
  for (const requirement of term.matchExpressions) {
    if (compileExpression(requirement)(info)) continue;
    const change = labelFor(requirement, info.name);
    if (change === undefined) return undefined;
    changes.push(change);
  }
  return changes;
}

/**
 * Returns the label change that satisfies a requirement. It is undefined if there is none, for example for an
 * invalid requirement.
 */
function labelFor({ key, operator, values }: NodeSelectorRequirement, node: string): Change | undefined {
  const [first] = values;
  switch (operator) {
    case "In":
      return first === undefined ? undefined : { kind: "setNodeLabel", node, key, value: first };
    case "Exists":
      return first === undefined ? { kind: "setNodeLabel", node, key, value: "true" } : undefined;
    case "NotIn":
      return first === undefined ? undefined : { kind: "removeNodeLabel", node, key };
    case "DoesNotExist":
      return first === undefined ? { kind: "removeNodeLabel", node, key } : undefined;
    case "Gt":
    case "Lt": {
      const bound = values.length === 1 ? parseInt64(first ?? "") : undefined;
      if (bound === undefined) return undefined;
      const value = String(bound + (operator === "Gt" ? 1n : -1n));
      // A label value cannot begin with a dash.
      return value.startsWith("-") ? undefined : { kind: "setNodeLabel", node, key, value };
    }
  }
}

const PORT_MAX = 65_535;

function portFixes(sandbox: Sandbox, node: string): Fix[] {
  const pod = podKey(sandbox.pod);
  const others = sandbox.cluster.podsOn(node);
  const nominated = sandbox.cluster.nominatedOn(sandbox.cluster.nodeId(node));
  const taken = [...others.map(({ info }) => info), ...nominated].flatMap(({ shape }) => shape.hostPorts);
  const wanted = sandbox.info.shape.hostPorts;
  const evictions = others
    .filter(({ info }) => new UsedPorts(info.shape.hostPorts).conflicts(wanted))
    .filter(({ object }) => !areSiblings(object, sandbox.pod))
    .map(({ key }): Change => ({ kind: "removePod", pod: key, node }));
  const moves: Change[] = [];
  const used = new Set([...taken, ...wanted].map(({ port }) => port));
  for (const port of wanted) {
    if (!new UsedPorts(taken).conflicts([port])) continue;
    if (moves.some((move) => "from" in move && move.from === port.port)) continue;
    let to = port.port + 1;
    while (to <= PORT_MAX && used.has(to)) to++;
    if (to > PORT_MAX) continue;
    used.add(to);
    moves.push({ kind: "changeHostPort", pod, protocol: port.protocol, from: port.port, to });
  }
  const fixes: Fix[] = [];
  if (moves.length > 0) fixes.push({ side: "pod", changes: moves });
  if (evictions.length > 0) fixes.push({ side: "evict", changes: evictions });
  return fixes;
}
