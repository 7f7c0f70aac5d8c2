/** The plugin RemovePodsViolatingTopologySpreadConstraint. Like upstream, it counts only evictable pods. */
import type { TopologySpreadConstraint } from "../../../../kube/api/affinity.ts";
import type { LabelSelector } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { compileLabelSelector, labelOf } from "../../../../kube/api/selectors.ts";
import { type BoundPod, matchesNode, type ReadyNode, toleratesNode } from "./cluster-view.ts";
import { type Evictions, type Evictor, scopeTest } from "./evictor.ts";
import type { SpreadPlugin } from "./policy.ts";

interface Constraint extends TopologySpreadConstraint {
  /** The spec of a pod that has the constraint. */
  readonly spec: PodSpec;
}

interface Domain {
  /** The nodes that the constraint's inclusion policies admit. */
  readonly nodes: ReadyNode[];
  pods: BoundPod[];
}

export function* removeSkew(args: SpreadPlugin, nodes: readonly ReadyNode[], evictor: Evictor): Evictions {
  const isInScope = scopeTest(args);
  const evictable = nodes.flatMap(({ pods }) => pods).filter((pod) => isInScope(pod) && evictor.filter(pod));
  const chosen = new Set<BoundPod>();
  for (const pods of Map.groupBy(evictable, ({ namespace }) => namespace).values()) {
    for (const constraint of constraintsOf(pods, args)) {
      const domains = domainsOf(constraint, nodes, pods);
      const mean = domains.reduce((sum, domain) => sum + domain.pods.length, 0) / domains.length;
      const targets = domains.flatMap((domain) => (domain.pods.length < mean ? domain.nodes : []));
      const fits = evictor.requests.fitsElsewhere(targets);
      for (const pod of balanceDomains(domains, constraint.maxSkew, mean, fits))
        if (args.topologyBalanceNodeFit === false || fits(pod)) chosen.add(pod);
    }
  }
  for (const pod of chosen) if (evictor.preEvictionFilter(pod)) yield* evictor.log.evict(pod);
}

/** Returns the distinct constraints of one namespace's pods, with `matchLabelKeys` merged into the selectors. */
function constraintsOf(pods: readonly BoundPod[], { constraints = [] }: SpreadPlugin): Constraint[] {
  const kinds = constraints.length === 0 ? ["DoNotSchedule"] : constraints;
  const distinct = new Map<string, Constraint>();
  for (const pod of pods) {
    const { spec } = pod;
    for (const written of spec.topologySpreadConstraints) {
      const { maxSkew, topologyKey, nodeAffinityPolicy, nodeTaintsPolicy } = written;
      if (written.labelSelector === undefined || !kinds.includes(written.whenUnsatisfiable)) continue;
      const labelSelector = withOwnLabels(written.labelSelector, written.matchLabelKeys, pod);
      const affinity = nodeAffinityPolicy === "Honor" && [
        spec.nodeSelector,
        spec.affinity?.nodeAffinity?.required,
      ];
      const tolerations = nodeTaintsPolicy === "Honor" && spec.tolerations;
      const key = JSON.stringify([maxSkew, topologyKey, labelSelector, affinity, tolerations]);
      if (!distinct.has(key)) distinct.set(key, { ...written, labelSelector, spec });
    }
  }
  return [...distinct.values()];
}

function withOwnLabels(
  selector: LabelSelector,
  keys: readonly string[],
  { labels }: BoundPod,
): LabelSelector {
  const own = keys.flatMap((key) => {
    const value = labelOf(labels, key);
    return value === undefined ? [] : [{ key, operator: "In" as const, values: [value] }];
  });
  return { ...selector, matchExpressions: [...selector.matchExpressions, ...own] };
}

/** Returns the domains that have an admitted node or a selected pod, the smallest first. */
function domainsOf(constraint: Constraint, nodes: readonly ReadyNode[], pods: readonly BoundPod[]): Domain[] {
  const { topologyKey, labelSelector, nodeAffinityPolicy, nodeTaintsPolicy, spec } = constraint;
  const byName = new Map<string, Domain>();
  const byNode = new Map<number, Domain>();
  for (const node of nodes) {
    const name = labelOf(node.labels, topologyKey);
    if (name === undefined) continue;
    const domain = byName.getOrInsertComputed(name, () => ({ nodes: [], pods: [] }));
    byNode.set(node.id, domain);
    const isAdmitted =
      (nodeAffinityPolicy === "Ignore" || matchesNode(spec, node)) &&
      (nodeTaintsPolicy === "Ignore" || toleratesNode(spec, node));
    if (isAdmitted) domain.nodes.push(node);
  }
  const matches = compileLabelSelector(labelSelector);
  for (const pod of pods) if (matches(pod.labels)) byNode.get(pod.node)?.pods.push(pod);
  const domains = [...byName.values()].filter((domain) => domain.nodes.length + domain.pods.length > 0);
  for (const domain of domains) domain.pods.sort(evictedLastFirst);
  return domains.sort((a, b) => a.pods.length - b.pods.length);
}

/**
 * Pods are evicted from the end of a domain's list. Upstream's sortDomains puts the pods without node selection
 * there, and among equals those with the highest priority, although its comments describe the opposite order.
 */
function evictedLastFirst(a: BoundPod, b: BoundPod): number {
  const selects = ({ spec }: BoundPod): number =>
    Number(Object.keys(spec.nodeSelector).length > 0 || spec.affinity?.nodeAffinity !== undefined);
  return selects(b) - selects(a) || (a.spec.priority ?? 0) - (b.spec.priority ?? 0) || a.id - b.id;
}

/** Returns the pods to move from the fullest domains to the emptiest, without taking any domain past the mean. */
function balanceDomains(
  domains: readonly Domain[],
  maxSkew: number,
  mean: number,
  fits: (pod: BoundPod) => boolean,
): BoundPod[] {
  const moved: BoundPod[] = [];
  let [low, high] = [0, domains.length - 1];
  while (low < high) {
    if ((domains[high] as Domain).pods.length <= mean) high--;
    const [to, from] = [domains[low] as Domain, domains[high] as Domain];
    const [few, many] = [to.pods.length, from.pods.length];
    const count = Math.min(
      Math.ceil(many - mean),
      Math.ceil(mean - few),
      Math.ceil((many - few - maxSkew) / 2),
    );
    if (count <= 0) {
      low++;
      continue;
    }
    from.pods.sort((a, b) => Number(fits(a)) - Number(fits(b)));
    for (const pod of from.pods.splice(-count)) {
      moved.push(pod);
      to.pods.push(pod);
    }
  }
  return moved;
}
