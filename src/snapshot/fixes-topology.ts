/** Proposes changes that let a pod satisfy its spread constraints and pod affinity on a node. */

import { smallestByDoubling } from "../base/units/bisect.ts";
import type { PodAffinityTerm } from "../kube/api/affinity.ts";
import { labelOf } from "../kube/api/selectors.ts";
import { keyOfInfo, type PlacementCluster, podKey } from "../placement/cluster.ts";
import { areSiblings } from "../placement/nodes.ts";
import { hasReason, type Rejection } from "../policies/framework/decision.ts";
import type { AffinityTerm, PodInfo, SpreadConstraint } from "../policies/framework/pod-info.ts";
import type { AffinityRule, Change } from "./changes.ts";
import { EVICTIONS_MAX, type Fix, type Side } from "./fix.ts";
import type { Sandbox } from "./sandbox.ts";
import { domainsOf, hardConstraints, isCounted } from "./spread-domains.ts";

// ── PodTopologySpread ──

export function spreadFixes(sandbox: Sandbox, node: string, side: Side): Fix[] {
  const violated = violatedConstraints(sandbox, node);
  if (violated.length === 0) return [];
  const missing = violated.filter(({ topologyKey }) => labelAt(sandbox, node, topologyKey) === undefined);
  switch (side) {
    case "pod":
      return relaxations(sandbox, node, violated, missing.length === 0);
    case "node": {
      const nowhere = missing.filter(({ topologyKey }) => !isLabelKnown(sandbox, topologyKey));
      if (nowhere.length > 0)
        return [{ side, changes: nowhere.map(({ topologyKey }) => labelNodes(topologyKey)) }];
      const labels = missing.flatMap((constraint) => domainLabel(sandbox, node, constraint));
      const all = labels.length > 0 && labels.length === missing.length;
      return all ? [{ side, changes: labels }] : [];
    }
    case "evict": {
      const leaving = spreadEvictions(sandbox, node, violated);
      return leaving.length > 0 ? [{ side, changes: leaving }] : [];
    }
  }
}

/** Proposes to honour node taints, to raise maxSkew as little as possible, or to switch to ScheduleAnyway. */
function relaxations(
  sandbox: Sandbox,
  node: string,
  violated: readonly SpreadConstraint[],
  bySkew: boolean,
): Fix[] {
  const pod = podKey(sandbox.pod);
  const skews = bySkew ? violated.map((constraint) => skewChange(sandbox, node, constraint)) : [undefined];
  const soft = violated.map(
    ({ topologyKey }): Change => ({ kind: "softenSpreadConstraint", pod, topologyKey }),
  );
  const fixes: Fix[] = [{ side: "pod", changes: soft }];
  if (skews.every((change) => change !== undefined)) fixes.unshift({ side: "pod", changes: skews });
  const honoured = violated
    .filter(({ nodeTaintsPolicy }) => nodeTaintsPolicy === "Ignore")
    .map(({ topologyKey }): Change => ({ kind: "honorNodeTaints", pod, topologyKey }));
  if (honoured.length > 0 && bySkew && passesSpread(sandbox, node, honoured)) {
    fixes.unshift({ side: "pod", changes: honoured });
  }
  return fixes;
}

function passesSpread(sandbox: Sandbox, node: string, changes: readonly Change[]): boolean {
  return sandbox.checkWith(changes, node)?.plugin !== "PodTopologySpread";
}

function isLabelKnown({ cluster }: Sandbox, key: string): boolean {
  return cluster.nodes.some(({ metadata }) => labelOf(metadata.labels, key) !== undefined);
}

/**
 * Returns the change that adds a missing topology label to the nodes. All nodes get the same placeholder
 * value, because only the operator knows their real topology.
 */
function labelNodes(key: string): Change {
  return { kind: "labelNodes", key, value: "one" };
}

/**
 * Returns the pod's DoNotSchedule constraints that reject the node even if the other constraints are relaxed.
 */
function violatedConstraints(sandbox: Sandbox, node: string): SpreadConstraint[] {
  const hard = hardConstraints(sandbox.info);
  if (hard.length <= 1) return hard;
  return hard.filter((constraint) => !passesSpread(sandbox, node, othersSoftened(sandbox, constraint)));
}

function othersSoftened({ info, pod }: Sandbox, kept: SpreadConstraint): Change[] {
  return hardConstraints(info)
    .filter(({ topologyKey }) => topologyKey !== kept.topologyKey)
    .map(({ topologyKey }) => ({ kind: "softenSpreadConstraint", pod: podKey(pod), topologyKey }));
}

/** Finds the smallest maxSkew with which the node passes. */
function skewChange(sandbox: Sandbox, node: string, constraint: SpreadConstraint): Change | undefined {
  const pod = podKey(sandbox.pod);
  const { topologyKey, maxSkew } = constraint;
  const change = (skew: number): Change => ({ kind: "setMaxSkew", pod, topologyKey, maxSkew: skew });
  const others = othersSoftened(sandbox, constraint);
  const step = smallestByDoubling(0, SKEW_STEP_MAX, (more) =>
    passesSpread(sandbox, node, [...others, change(maxSkew + more)]),
  );
  return step === undefined ? undefined : change(maxSkew + step);
}

const SKEW_STEP_MAX = 4096;

/**
 * Proposes a value for the topology label that the node lacks. It picks the domain with the fewest matching
 * pods, because one more pod there does not increase the skew beyond 1.
 */
function domainLabel(sandbox: Sandbox, node: string, constraint: SpreadConstraint): Change[] {
  const domains = domainsOf(sandbox.cluster, sandbox.info, constraint);
  const [least] = [...domains].sort(([a, x], [b, y]) => x.pods - y.pods || (a < b ? -1 : 1));
  if (least === undefined) return [];
  return [{ kind: "setNodeLabel", node, key: constraint.topologyKey, value: least[0] }];
}

/**
 * Finds pods to evict so that the node satisfies the spread constraints. It removes matching pods from the
 * node's topology domain one at a time, and returns no changes if `EVICTIONS_MAX` pods are not enough.
 */
function spreadEvictions(sandbox: Sandbox, node: string, violated: readonly SpreadConstraint[]): Change[] {
  const changes: Change[] = [];
  const mark = sandbox.mark();
  for (const constraint of violated) {
    const value = labelAt(sandbox, node, constraint.topologyKey);
    if (value === undefined) continue;
    for (const { pod, on } of podsInDomain(sandbox.cluster, constraint.topologyKey, value)) {
      if (isSibling(sandbox, pod)) continue;
      if (changes.length >= EVICTIONS_MAX || sandbox.check(node)?.plugin !== "PodTopologySpread") break;
      if (!isCounted(constraint, sandbox.info, pod)) continue;
      const change: Change = { kind: "removePod", pod: keyOfInfo(pod), node: on };
      sandbox.apply(change);
      changes.push(change);
    }
  }
  const enough = sandbox.check(node)?.plugin !== "PodTopologySpread";
  sandbox.rollBack(mark);
  return enough ? changes : [];
}

// ── InterPodAffinity ──

export function affinityFixes(sandbox: Sandbox, node: string, rejection: Rejection, side: Side): Fix[] {
  if (hasReason(rejection, "existingAntiAffinity")) return existingAntiAffinityFixes(sandbox, node);
  if (hasReason(rejection, "antiAffinity")) return antiAffinityFixes(sandbox, node);
  return side === "pod" ? dropAffinityFixes(sandbox, node) : joinDomainFixes(sandbox, node);
}

/** Proposes to remove the existing pods whose anti-affinity rejects the incoming pod. */
function existingAntiAffinityFixes(sandbox: Sandbox, node: string): Fix[] {
  const { cluster, info } = sandbox;
  const namespace = cluster.cache.namespaceLabels(info.shape.namespace);
  const rejectsIncoming = (pod: PodInfo, on: string): boolean =>
    pod.shape.requiredAntiAffinity.some(
      (term) =>
        term.matches(info.shape, namespace) &&
        labelAt(sandbox, node, term.topologyKey) !== undefined &&
        labelAt(sandbox, node, term.topologyKey) === labelAt(sandbox, on, term.topologyKey),
    );
  const changes: Change[] = [];
  for (const id of cluster.cache.nodesWithRequiredAntiAffinityPods()) {
    const on = cluster.cache.node(id).name;
    for (const pod of cluster.cache.podsWithRequiredAntiAffinityOn(id)) {
      if (rejectsIncoming(pod, on) && isSibling(sandbox, pod)) return [];
      if (rejectsIncoming(pod, on)) changes.push({ kind: "removePod", pod: keyOfInfo(pod), node: on });
    }
  }
  return fewEvictions(changes);
}

/**
 * Proposes fixes for a node that the Pending pod's own required anti-affinity rejects: evict the matching
 * pods, or drop the anti-affinity terms.
 */
function antiAffinityFixes(sandbox: Sandbox, node: string): Fix[] {
  const matched = matchedTerms(sandbox, node, sandbox.info.shape.requiredAntiAffinity);
  const evictions = new Map<string, Change>();
  for (const { pods } of matched) {
    for (const { pod, on } of pods) {
      const key = keyOfInfo(pod);
      evictions.set(key, { kind: "removePod", pod: key, node: on });
    }
  }
  const terms = ownTerms(sandbox, "podAntiAffinity");
  const changes = matched.flatMap(({ index }): Change[] => {
    const term = terms[index];
    const pod = podKey(sandbox.pod);
    return term === undefined ? [] : [{ kind: "removeAffinityTerm", pod, rule: "podAntiAffinity", term }];
  });
  const siblings = matched.some(({ pods }) => pods.some(({ pod: other }) => isSibling(sandbox, other)));
  const fixes = siblings ? [] : fewEvictions([...evictions.values()]);
  if (changes.length > 0) fixes.push({ side: "pod", changes });
  return fixes;
}

/**
 * Proposes a fix for a node that fails the Pending pod's required pod affinity. It drops one affinity term if
 * that is enough, and otherwise all of them.
 */
function dropAffinityFixes(sandbox: Sandbox, node: string): Fix[] {
  const terms = ownTerms(sandbox, "podAffinity");
  const pod = podKey(sandbox.pod);
  const removal = (term: PodAffinityTerm): Change => ({
    kind: "removeAffinityTerm",
    pod,
    rule: "podAffinity",
    term,
  });
  if (terms.length <= 1) return terms.length === 0 ? [] : [{ side: "pod", changes: terms.map(removal) }];
  const single = terms.find((term) => !hasReason(sandbox.checkWith([removal(term)], node), "affinity"));
  return [{ side: "pod", changes: (single === undefined ? terms : [single]).map(removal) }];
}

/**
 * Proposes a fix for a node that lacks the topology label of a required pod affinity term. The node gets the
 * label value of a domain in which matching pods run.
 */
function joinDomainFixes(sandbox: Sandbox, node: string): Fix[] {
  const { cluster, info } = sandbox;
  const labels: Change[] = [];
  for (const term of info.shape.requiredAffinity) {
    if (!isLabelKnown(sandbox, term.topologyKey)) {
      labels.push(labelNodes(term.topologyKey));
      continue;
    }
    if (labelAt(sandbox, node, term.topologyKey) !== undefined) continue;
    const value = domainWith(cluster, term);
    if (value !== undefined && !labels.some((label) => "key" in label && label.key === term.topologyKey)) {
      labels.push({ kind: "setNodeLabel", node, key: term.topologyKey, value });
    }
  }
  return labels.length > 0 ? [{ side: "node", changes: labels }] : [];
}

/**
 * Whether `other` has the same controller as the Pending pod. Evicting such a pod would not help, because its
 * replacement would have the same conflict.
 */
function isSibling({ cluster, pod }: Sandbox, other: PodInfo): boolean {
  const found = cluster.find(keyOfInfo(other));
  return found !== undefined && areSiblings(found.object, pod);
}

function fewEvictions(changes: readonly Change[]): Fix[] {
  return changes.length > 0 && changes.length <= EVICTIONS_MAX ? [{ side: "evict", changes }] : [];
}

function ownTerms({ pod }: Sandbox, rule: AffinityRule): readonly PodAffinityTerm[] {
  return pod.spec.affinity?.[rule]?.required ?? [];
}

interface PodOn {
  readonly pod: PodInfo;
  readonly on: string;
}

/** Returns the terms that select pods in the node's domain, with those pods. */
function matchedTerms(
  { cluster }: Sandbox,
  node: string,
  terms: readonly AffinityTerm[],
): { readonly index: number; readonly pods: readonly PodOn[] }[] {
  const labels = cluster.node(node)?.metadata.labels ?? {};
  return terms
    .map((term, index) => {
      const value = labelOf(labels, term.topologyKey);
      const pods =
        value === undefined
          ? []
          : podsInDomain(cluster, term.topologyKey, value).filter(({ pod }) => selects(cluster, term, pod));
      return { index, pods };
    })
    .filter(({ pods }) => pods.length > 0);
}

/**
 * Whether the Pending pod's affinity term selects the given pod. As in kube-scheduler, the term's namespace
 * selector is also tested against an empty label set.
 */
function selects({ cache }: PlacementCluster, term: AffinityTerm, { shape }: PodInfo): boolean {
  return term.matches(shape, cache.namespaceLabels(shape.namespace)) || term.matches(shape, {});
}

function domainWith(cluster: PlacementCluster, term: AffinityTerm): string | undefined {
  const { cache } = cluster;
  for (const id of cache.nodeOrder) {
    const value = labelOf(cache.node(id).labels, term.topologyKey);
    if (value !== undefined && cache.podsOn(id).some((pod) => selects(cluster, term, pod))) return value;
  }
  return undefined;
}

/**
 * Returns the pods on the nodes that have the label `key=value`, lowest priority first. Pods of equal
 * priority are in node order.
 */
function podsInDomain({ cache }: PlacementCluster, key: string, value: string): PodOn[] {
  const found: PodOn[] = [];
  for (const id of cache.nodeOrder) {
    const { name, labels } = cache.node(id);
    if (labelOf(labels, key) !== value) continue;
    for (const pod of cache.podsOn(id)) found.push({ pod, on: name });
  }
  return found.sort((a, b) => a.pod.shape.priority - b.pod.shape.priority);
}

function labelAt({ cluster }: Sandbox, node: string, key: string): string | undefined {
  return labelOf(cluster.node(node)?.metadata.labels ?? {}, key);
}
