/**
 * The descheduler (sigs.k8s.io/descheduler) as a pure function that selects running pods to evict. It does
 * not decide where their replacements go, which is up to the scheduler.
 */
import type { Labels, PodSpec, TopologySpreadConstraint } from "../../../kube/api/objects.js";
import { compileLabelSelector, labelOf } from "../../../kube/api/selectors.js";
import { isTolerated } from "../../../kube/api/tolerations.js";
import { CRITICAL_PRIORITY } from "../../../kube/api/well-known.js";
import { compileRequiredNodeAffinity } from "../../../policies/framework/node-selector.js";
import type { NodeInfo } from "../../../policies/framework/types.js";

/** The supported plugins, in the order in which they run. */
export const DESCHEDULER_PLUGINS = [
  "RemovePodsViolatingNodeTaints",
  "RemovePodsViolatingNodeAffinity",
  "RemoveDuplicates",
  "RemovePodsViolatingTopologySpreadConstraint",
] as const;
export type DeschedulerPlugin = (typeof DESCHEDULER_PLUGINS)[number];

export interface DeschedulerSettings {
  readonly plugins: readonly DeschedulerPlugin[];
  /** The eviction limits for one round. Infinity means no limit. */
  readonly perNodeMax: number;
  readonly perNamespaceMax: number;
  readonly totalMax: number;
}

/** A running pod that is not terminating. */
export interface RunningPod {
  readonly id: number;
  readonly namespace: string;
  /** The pod's controller, or "" if it has none and would not be recreated. */
  readonly owner: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** The index of its node in the `nodes` argument. */
  readonly node: number;
  /** Whether the pod belongs to a DaemonSet, which would recreate it on the same node. */
  readonly daemon: boolean;
}

/**
 * Returns the ids of the pods to evict, in order. `nodes` and `pods` must contain only Ready nodes and their
 * pods.
 */
export function deschedule(
  nodes: readonly NodeInfo[],
  pods: readonly RunningPod[],
  settings: DeschedulerSettings,
): number[] {
  const round = new Round(nodes, pods, settings);
  for (const plugin of DESCHEDULER_PLUGINS) if (settings.plugins.includes(plugin)) round.run(plugin);
  return round.evicted;
}

class Round {
  readonly evicted: number[] = [];
  readonly #nodes: readonly NodeInfo[];
  readonly #settings: DeschedulerSettings;
  #pods: readonly RunningPod[];
  readonly #counts = new Map<string, number>();

  constructor(nodes: readonly NodeInfo[], pods: readonly RunningPod[], settings: DeschedulerSettings) {
    this.#nodes = nodes;
    this.#pods = pods;
    this.#settings = settings;
  }

  run(plugin: DeschedulerPlugin): void {
    const evictedNow = new Set<RunningPod>();
    for (const pod of this.#chosenBy(plugin)) if (mayEvict(pod) && this.#evict(pod)) evictedNow.add(pod);
    if (evictedNow.size > 0) this.#pods = this.#pods.filter((pod) => !evictedNow.has(pod));
  }

  #chosenBy(plugin: DeschedulerPlugin): readonly RunningPod[] {
    switch (plugin) {
      case "RemovePodsViolatingNodeTaints":
        return this.#pods.filter(({ spec, node }) => !toleratesNode(spec, this.#node(node)));
      case "RemovePodsViolatingNodeAffinity":
        // Evict only if another node would accept the pod, since the eviction would otherwise be pointless.
        return this.#pods.filter(
          ({ spec, node }) =>
            !matchesNodeAffinity(spec, this.#node(node)) && this.#nodes.some((other) => accepts(other, spec)),
        );
      case "RemoveDuplicates":
        return duplicates(this.#nodes, this.#pods);
      case "RemovePodsViolatingTopologySpreadConstraint":
        return this.#skewed();
    }
  }

  /** Records an eviction, or returns false if it would exceed a limit. */
  #evict({ id, namespace, node }: RunningPod): boolean {
    const { perNodeMax, perNamespaceMax, totalMax } = this.#settings;
    const limits = [
      [`node/${node}`, perNodeMax],
      [`namespace/${namespace}`, perNamespaceMax],
      ["total", totalMax],
    ] as const;
    if (limits.some(([name, limit]) => (this.#counts.get(name) ?? 0) >= limit)) return false;
    for (const [name] of limits) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    this.evicted.push(id);
    return true;
  }

  /**
   * Returns the pods to evict because they violate a topology spread constraint. Each distinct DoNotSchedule
   * constraint is evaluated once per namespace.
   */
  #skewed(): RunningPod[] {
    const seen = new Set<string>();
    const chosen = new Set<RunningPod>();
    for (const { namespace, spec } of this.#pods) {
      for (const constraint of spec.topologySpreadConstraints) {
        if (constraint.whenUnsatisfiable !== "DoNotSchedule") continue;
        const name = JSON.stringify([namespace, constraint]);
        if (seen.has(name)) continue;
        seen.add(name);
        const pods = this.#pods.filter((pod) => pod.namespace === namespace && !chosen.has(pod));
        for (const pod of podsToRebalance(constraint, spec, this.#nodes, pods)) chosen.add(pod);
      }
    }
    return [...chosen];
  }

  #node(index: number): NodeInfo {
    return this.#nodes[index] as NodeInfo;
  }
}

/**
 * Returns whether the descheduler's DefaultEvictor allows the pod to be evicted. PodDisruptionBudgets are not
 * checked here, because the API server enforces them.
 */
function mayEvict({ owner, daemon, spec }: RunningPod): boolean {
  return (
    owner !== "" &&
    !daemon &&
    (spec.priority ?? 0) < CRITICAL_PRIORITY &&
    spec.volumes.every(({ local }) => local !== true)
  );
}

function matchesNodeAffinity(spec: PodSpec, node: NodeInfo): boolean {
  return compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity)?.(node) ?? true;
}

function toleratesNode({ tolerations }: PodSpec, { taints }: NodeInfo): boolean {
  return taints.every(({ effect, ...taint }) => {
    return effect !== "NoSchedule" || isTolerated(tolerations, { ...taint, effect });
  });
}

function accepts(node: NodeInfo, spec: PodSpec): boolean {
  return !node.unschedulable && matchesNodeAffinity(spec, node) && toleratesNode(spec, node);
}

/**
 * Implements RemoveDuplicates. For each controller, it computes how many pods each node would have if they
 * were spread evenly over the nodes that accept them, and returns the pods above that number.
 */
function duplicates(nodes: readonly NodeInfo[], pods: readonly RunningPod[]): RunningPod[] {
  const byOwner = new Map<string, RunningPod[]>();
  for (const pod of pods) {
    if (pod.owner === "" || pod.daemon) continue;
    const siblings = byOwner.get(pod.owner);
    if (siblings === undefined) byOwner.set(pod.owner, [pod]);
    else siblings.push(pod);
  }
  return [...byOwner.values()].flatMap((siblings) => {
    const [first] = siblings;
    if (first === undefined || siblings.length < 2) return [];
    const targets = nodes.filter((node) => accepts(node, first.spec)).length;
    if (targets < 2) return [];
    const maxPerNode = Math.ceil(siblings.length / targets);
    const countsByNode = new Map<number, number>();
    return siblings.filter(({ node }) => {
      const count = (countsByNode.get(node) ?? 0) + 1;
      countsByNode.set(node, count);
      return count > maxPerNode;
    });
  });
}

/**
 * Returns the pods to move out of the fullest domains to bring the skew within maxSkew, without moving any
 * domain past the mean (plugins/removepodsviolatingtopologyspreadconstraint).
 */
function podsToRebalance(
  constraint: TopologySpreadConstraint,
  spec: PodSpec,
  nodes: readonly NodeInfo[],
  pods: readonly RunningPod[],
): RunningPod[] {
  const { topologyKey, maxSkew, labelSelector, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
  const matches = compileLabelSelector(labelSelector);
  const domains = new Map<string, RunningPod[]>();
  const domainOf = nodes.map((node) => {
    const name = labelOf(node.labels, topologyKey);
    const counts =
      (nodeAffinityPolicy === "Ignore" || matchesNodeAffinity(spec, node)) &&
      (nodeTaintsPolicy === "Ignore" || toleratesNode(spec, node));
    if (name === undefined || !counts) return undefined;
    const domain = domains.get(name) ?? [];
    domains.set(name, domain);
    return domain;
  });
  for (const pod of pods) if (matches(pod.labels)) domainOf[pod.node]?.push(pod);
  // Pods to evict are taken from the end of each list. Pods that cannot be evicted are therefore sorted
  // first, and those with the lowest priority last.
  const order = (pod: RunningPod): number =>
    mayEvict(pod) ? (pod.spec.priority ?? 0) : Number.MAX_SAFE_INTEGER;
  const sorted = [...domains.values()].sort((a, b) => a.length - b.length);
  for (const domain of sorted) domain.sort((a, b) => order(b) - order(a) || a.id - b.id);
  const mean = sorted.reduce((sum, domain) => sum + domain.length, 0) / Math.max(1, sorted.length);
  const sizes = sorted.map((domain) => domain.length);
  const moved: RunningPod[] = [];
  let [low, high] = [0, sorted.length - 1];
  while (low < high) {
    const [few, many] = [sizes[low] as number, sizes[high] as number];
    if (many <= mean) {
      high--;
      continue;
    }
    const skew = many - few;
    const count = Math.min(Math.ceil(many - mean), Math.ceil(mean - few), Math.ceil((skew - maxSkew) / 2));
    if (skew <= maxSkew || count <= 0) {
      low++;
      continue;
    }
    moved.push(...(sorted[high] as RunningPod[]).splice(-count));
    sizes[high] = many - count;
    sizes[low] = few + count;
  }
  return moved;
}
