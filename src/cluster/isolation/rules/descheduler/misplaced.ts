/** The plugins RemovePodsViolatingNodeTaints, RemovePodsViolatingNodeAffinity and RemoveDuplicates. */
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { isTolerated, type Taint } from "../../../../kube/api/tolerations.ts";
import { compilePreferredNodeAffinity } from "../../../../policies/framework/node-selector.ts";
import { accepts, type BoundPod, matchesNode, type ReadyNode, toleratesNode } from "./cluster-view.ts";
import { type Evictions, type Evictor, scopeTest } from "./evictor.ts";
import {
  type DuplicatesPlugin,
  type NodeAffinityPlugin,
  type NodeTaintsPlugin,
  type PodScope,
  REQUIRED_AFFINITY,
} from "./policy.ts";

export function* removeUntolerated(
  args: NodeTaintsPlugin,
  nodes: readonly ReadyNode[],
  evictor: Evictor,
): Evictions {
  const isListed = ({ key, value }: Taint, list: readonly string[]): boolean =>
    list.includes(key) || (value !== "" && list.includes(`${key}=${value}`));
  const counts = (taint: Taint): boolean =>
    (taint.effect === "NoSchedule" ||
      (taint.effect === "PreferNoSchedule" && args.includePreferNoSchedule === true)) &&
    !isListed(taint, args.excludedTaints ?? []) &&
    (args.includedTaints === undefined || isListed(taint, args.includedTaints));
  const isCandidate = candidateTest(args, evictor);
  for (const node of nodes) {
    const taints = node.taints.filter(counts);
    for (const pod of node.pods) {
      const isViolating = taints.some((taint) => !isTolerated(pod.spec.tolerations, taint));
      if (isViolating && isCandidate(pod)) yield* evictor.log.evict(pod);
    }
  }
}

/** A pod that has only a `nodeSelector` is never evicted, even if its node no longer matches it. */
export function* removeAffinityViolations(
  args: NodeAffinityPlugin,
  nodes: readonly ReadyNode[],
  evictor: Evictor,
): Evictions {
  const isCandidate = candidateTest(args, evictor);
  const fitsElsewhere = evictor.requests.fitsElsewhere(nodes);
  const bestWeights = new Map<PodSpec, number>();
  const prefersAnother = ({ spec }: BoundPod, node: ReadyNode): boolean => {
    if ((spec.affinity?.nodeAffinity?.preferred.length ?? 0) === 0) return false;
    const best = bestWeights.getOrInsertComputed(spec, () =>
      nodes.reduce((max, one) => Math.max(max, weightOf(spec, one)), 0),
    );
    return best > weightOf(spec, node);
  };
  const requiresAnother = ({ spec }: BoundPod, node: ReadyNode): boolean =>
    spec.affinity?.nodeAffinity?.required !== undefined && !matchesNode(spec, node);
  for (const type of args.nodeAffinityType) {
    const isViolating = type === REQUIRED_AFFINITY ? requiresAnother : prefersAnother;
    for (const node of nodes) {
      for (const pod of node.pods) {
        if (isViolating(pod, node) && isCandidate(pod) && (accepts(node, pod) || fitsElsewhere(pod)))
          yield* evictor.log.evict(pod);
      }
    }
  }
}

/** Evicts the pods of a controller that exceed an even share of the nodes that could run them. */
export function* removeDuplicates(
  args: DuplicatesPlugin,
  nodes: readonly ReadyNode[],
  evictor: Evictor,
): Evictions {
  const excluded = args.excludeOwnerKinds ?? [];
  const candidates = nodes
    .flatMap(({ pods }) => pods)
    .filter(({ owner }) => owner !== undefined && !excluded.includes(owner.kind))
    .filter(candidateTest(args, evictor));
  for (const siblings of Map.groupBy(candidates, ({ owner }) => `${owner?.kind}/${owner?.id}`).values()) {
    const byNode = Map.groupBy(siblings, ({ node }) => node);
    const [first] = siblings;
    if (first === undefined || byNode.size === siblings.length) continue;
    const targets = nodes.filter((node) => toleratesNode(first.spec, node) && matchesNode(first.spec, node));
    if (targets.length < 2) continue;
    const perNodeMax = Math.ceil(siblings.length / targets.length);
    for (const pods of byNode.values())
      for (const pod of pods.slice(perNodeMax)) yield* evictor.log.evict(pod);
  }
}

function candidateTest(scope: PodScope, evictor: Evictor): (pod: BoundPod) => boolean {
  const isInScope = scopeTest(scope);
  return (pod) => isInScope(pod) && evictor.filter(pod) && evictor.preEvictionFilter(pod);
}

function weightOf(spec: PodSpec, node: ReadyNode): number {
  const terms = compilePreferredNodeAffinity(spec.affinity?.nodeAffinity);
  return terms.reduce((sum, { weight, matches }) => (matches(node) ? sum + weight : sum), 0);
}
