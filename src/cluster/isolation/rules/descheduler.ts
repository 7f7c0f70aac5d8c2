/**
 * The descheduler (sigs.k8s.io/descheduler) as a function: of a cluster's running pods it names those to evict, so that the
 * scheduler places them anew. It only evicts; where the new pods go it does not decide.
 */
import type { Labels, PodSpec, TopologySpreadConstraint } from "../../../kube/api/objects.js";
import { compileLabelSelector, labelOf } from "../../../kube/api/selectors.js";
import { isTolerated } from "../../../kube/api/tolerations.js";
import { CRITICAL_PRIORITY } from "../../../kube/api/well-known.js";
import { compileRequiredNodeAffinity } from "../../../policies/framework/node-selector.js";
import type { NodeInfo } from "../../../policies/framework/types.js";

/** Its plugins, in the order in which they run here. */
export const DESCHEDULER_PLUGINS = [
  "RemovePodsViolatingNodeTaints",
  "RemovePodsViolatingNodeAffinity",
  "RemoveDuplicates",
  "RemovePodsViolatingTopologySpreadConstraint",
] as const;
export type DeschedulerPlugin = (typeof DESCHEDULER_PLUGINS)[number];

export interface DeschedulerSettings {
  readonly plugins: readonly DeschedulerPlugin[];
  /** Most evictions of one round; Infinity: as many as it finds. */
  readonly perNodeMax: number;
  readonly perNamespaceMax: number;
  readonly totalMax: number;
}

/** A running pod that is not about to go. */
export interface RunningPod {
  readonly id: number;
  readonly namespace: string;
  /** Its ReplicaSet, StatefulSet or Job; "": nobody would make it anew. */
  readonly owner: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** Index in the list of nodes. */
  readonly node: number;
  /** A DaemonSet's pods come back where they were. */
  readonly daemon: boolean;
}

/** Ids of the pods to evict, in order. `nodes` are those that are Ready; pods of others are not looked at. */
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
    const gone = new Set<RunningPod>();
    for (const pod of this.#chosenBy(plugin)) if (mayEvict(pod) && this.#evict(pod)) gone.add(pod);
    if (gone.size > 0) this.#pods = this.#pods.filter((pod) => !gone.has(pod));
  }

  #chosenBy(plugin: DeschedulerPlugin): readonly RunningPod[] {
    switch (plugin) {
      case "RemovePodsViolatingNodeTaints":
        return this.#pods.filter(({ spec, node }) => !toleratesNode(spec, this.#node(node)));
      case "RemovePodsViolatingNodeAffinity":
        // Only where another node would do: else it would come back for nothing.
        return this.#pods.filter(
          ({ spec, node }) =>
            !selects(spec, this.#node(node)) && this.#nodes.some((other) => takes(other, spec)),
        );
      case "RemoveDuplicates":
        return duplicates(this.#nodes, this.#pods);
      case "RemovePodsViolatingTopologySpreadConstraint":
        return this.#skewed();
    }
  }

  /** False where a limit is reached. */
  #evict({ id, namespace, node }: RunningPod): boolean {
    const { perNodeMax, perNamespaceMax, totalMax } = this.#settings;
    const limits = [
      [`node/${node}`, perNodeMax],
      [`namespace/${namespace}`, perNamespaceMax],
      ["total", totalMax],
    ] as const;
    if (limits.some(([name, most]) => (this.#counts.get(name) ?? 0) >= most)) return false;
    for (const [name] of limits) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    this.evicted.push(id);
    return true;
  }

  /** Each constraint that insists once for each namespace. */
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
        for (const pod of surplus(constraint, spec, this.#nodes, pods)) chosen.add(pod);
      }
    }
    return [...chosen];
  }

  #node(index: number): NodeInfo {
    return this.#nodes[index] as NodeInfo;
  }
}

/** The default evictor's rules; budgets are the API server's business. */
function mayEvict({ owner, daemon, spec }: RunningPod): boolean {
  return (
    owner !== "" &&
    !daemon &&
    (spec.priority ?? 0) < CRITICAL_PRIORITY &&
    spec.volumes.every(({ local }) => local !== true)
  );
}

function selects(spec: PodSpec, node: NodeInfo): boolean {
  return compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity)?.(node) ?? true;
}

function toleratesNode({ tolerations }: PodSpec, { taints }: NodeInfo): boolean {
  return taints.every(({ effect, ...taint }) => {
    return effect !== "NoSchedule" || isTolerated(tolerations, { ...taint, effect });
  });
}

function takes(node: NodeInfo, spec: PodSpec): boolean {
  return !node.unschedulable && selects(spec, node) && toleratesNode(spec, node);
}

/** Pods of one owner beyond an even share of the nodes that would take them. */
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
    const targets = nodes.filter((node) => takes(node, first.spec)).length;
    if (targets < 2) return [];
    const share = Math.ceil(siblings.length / targets);
    const there = new Map<number, number>();
    return siblings.filter(({ node }) => {
      const count = (there.get(node) ?? 0) + 1;
      there.set(node, count);
      return count > share;
    });
  });
}

/**
 * Pods of the fullest domains that would have to move for the skew to be within bounds, so that no domain falls below the
 * mean or rises above it (plugins/removepodsviolatingtopologyspreadconstraint).
 */
function surplus(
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
      (nodeAffinityPolicy === "Ignore" || selects(spec, node)) &&
      (nodeTaintsPolicy === "Ignore" || toleratesNode(spec, node));
    if (name === undefined || !counts) return undefined;
    const domain = domains.get(name) ?? [];
    domains.set(name, domain);
    return domain;
  });
  for (const pod of pods) if (matches(pod.labels)) domainOf[pod.node]?.push(pod);
  // Who may not be evicted stays; of the others the least important go first.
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
