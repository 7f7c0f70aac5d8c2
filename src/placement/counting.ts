/**
 * Decides by arithmetic, without the scheduler, that a pod finds a node in every order of the pods.
 *
 * A pod stays Pending only if each node that it may use lacks some resource for it. That takes a certain load on each of
 * those nodes. If all other pods together are less than the sum of these loads, some node has the capacity, wherever the
 * others are. A pod with a rule that depends on other pods or on volumes gets no such proof.
 */

import { sumOf } from "../base/units/lists.ts";
import { untoleratedTaints } from "../kube/api/tolerations.ts";
import { targetNodeOf } from "../kube/rules/daemon-pods.ts";
import type { PodShape } from "../policies/framework/pod-info.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import { EPHEMERAL_STORAGE } from "../policies/framework/resource-ids.ts";
import { defaultProfile } from "../policies/profiles.ts";
import type { LostAndDrained } from "./after-loss.ts";
import type { PlacedPod, PlacementCluster } from "./cluster.ts";
import { isDaemonPod } from "./nodes.ts";

/** In place of the names of the drained nodes, it can have their number. The proof then holds for any of them. */
export interface CountedLoss extends Pick<LostAndDrained, "nodes" | "drained"> {
  readonly drainCount?: number;
}

/** The load that keeps a pod from its nodes, in the amounts of one resource. */
interface Blockade {
  readonly byNode: ReadonlyMap<string, number>;
  /** The same entries, the largest load first. */
  readonly largest: readonly (readonly [string, number])[];
  readonly total: number;
  /** What the other pods that may use those nodes request together. */
  readonly others: number;
}

interface RivalPods {
  readonly shape: PodShape;
  readonly count: number;
}

/** It stands for the limit on the number of a node's pods, among the ids of the resources. */
const POD_SLOTS = -1;
/** Sums of fractions are not exact in floating point. */
const TOLERANCE = 1e-9;

/** The proofs do not depend on where the pods are, so they hold for every placement of the same pods and nodes. */
export class Counting {
  readonly #cluster: PlacementCluster;
  readonly #daemons: ReadonlyMap<string | undefined, readonly PlacedPod[]>;
  readonly #byShape: ReadonlyMap<PodShape, readonly PlacedPod[]>;
  readonly #isPlainScheduler: boolean;
  readonly #blockades = new Map<PodShape, readonly Blockade[]>();

  /** No node of the cluster may be lost or drained yet. */
  constructor(cluster: PlacementCluster) {
    const pods = Map.groupBy(cluster.pods, ({ object }) => isDaemonPod(object));
    this.#cluster = cluster;
    this.#daemons = Map.groupBy(
      pods.get(true) ?? [],
      ({ node, object }) => node ?? targetNodeOf(object.spec),
    );
    this.#byShape = Map.groupBy(pods.get(false) ?? [], ({ info }) => info.shape);
    this.#isPlainScheduler = cluster.profiles.every(filtersAsDefault);
  }

  /** Whether each of the wanted pods always finds a node. The pods of DaemonSets are taken to be on their nodes first. */
  allFit(loss: CountedLoss, isWanted: (pod: PlacedPod) => boolean): boolean {
    return [...this.#byShape.values()].every((pods) => {
      const pod = pods.find(isWanted);
      return pod === undefined || this.fits(pod, loss);
    });
  }

  fits(pod: PlacedPod, { nodes, drained = [], drainCount = 0 }: CountedLoss): boolean {
    const blockades = this.#blockades.getOrInsertComputed(pod.info.shape, () => this.#blockadesOf(pod));
    const gone = new Set([...nodes, ...drained]);
    return blockades.some(({ byNode, largest, total, others }) => {
      const lost = sumOf([...gone], (node) => byNode.get(node) ?? 0);
      const left = largest.slice(0, drainCount && drainCount + gone.size).filter(([node]) => !gone.has(node));
      const emptied = sumOf(left.slice(0, drainCount), ([, load]) => load);
      return total - lost - emptied > others + TOLERANCE * total;
    });
  }

  /** Returns one blockade for each resource that the pod requests, or none if a rule can keep the pod from a free node. */
  #blockadesOf({ info }: PlacedPod): Blockade[] {
    const { shape } = info;
    if (!this.#isPlainScheduler || !this.#dependsOnlyOnResources(shape)) return [];
    const { cache } = this.#cluster;
    const nodes = (this.#cluster.framework(info)?.possibleNodes(info) ?? []).map((id) => cache.node(id));
    const rivals = [...this.#byShape].flatMap(([other, pods]): RivalPods | [] => {
      const mayCompete = nodes.some(
        (node) =>
          other.nodeName !== undefined ||
          (other.nodeAffinity?.(node) !== false &&
            untoleratedTaints(other.tolerations, node.taints).length === 0) ||
          pods.some((pod) => pod.node === node.name),
      );
      return mayCompete ? { shape: other, count: pods.length - Number(other === shape) } : [];
    });
    const resources = [
      POD_SLOTS,
      ...shape.requests.flatMap(({ resource, amount }) => (amount > 0 ? resource : [])),
    ];
    return resources.map((measure) => {
      const limits = resources.map((resource) => ({
        resource,
        loadFor: blockingLoad(shape, rivals, resource, measure),
      }));
      const byNode = new Map(
        nodes.map(({ name }) => [
          name,
          Math.min(...limits.map(({ resource, loadFor }) => loadFor(this.#capacityOf(name, resource)))),
        ]),
      );
      const others = sumOf(rivals, (one) => one.count * amountOf(one.shape, measure));
      const largest = [...byNode].sort((a, b) => b[1] - a[1]);
      return { byNode, largest, total: sumOf([...byNode.values()], Number), others };
    });
  }

  #capacityOf(name: string, resource: number): number {
    const [{ cache }, node] = [this.#cluster, this.#cluster.nodeId(name)];
    const daemons = sumOf(this.#daemons.get(name) ?? [], ({ info }) => amountOf(info.shape, resource));
    return (resource === POD_SLOTS ? cache.podsMax(node) : cache.allocatable(node, resource)) - daemons;
  }

  #dependsOnlyOnResources(shape: PodShape): boolean {
    const { hostPorts, volumes, resourceClaims, requiredAffinity, requiredAntiAffinity, schedulingGates } =
      shape;
    const rules = [
      hostPorts,
      volumes,
      resourceClaims,
      requiredAffinity,
      requiredAntiAffinity,
      schedulingGates,
    ];
    const labels = this.#cluster.cache.namespaceLabels(shape.namespace);
    const daemons = [...this.#daemons.values()].flat().map(({ info }) => info.shape);
    return (
      rules.every(({ length }) => length === 0) &&
      (shape.nodeName ?? shape.podGroup) === undefined &&
      shape.requests.every(({ resource }) => resource <= EPHEMERAL_STORAGE) &&
      shape.spreadConstraints.every(({ whenUnsatisfiable }) => whenUnsatisfiable !== "DoNotSchedule") &&
      [...this.#byShape.keys(), ...daemons].every((other) =>
        other.requiredAntiAffinity.every((term) => !term.matches(shape, labels)),
      )
    );
  }
}

/**
 * Returns a function from a node's capacity of `resource` to the least load, in amounts of `measure`, with which the rivals
 * leave too little of it for the pod. It may split a rival, which errs towards a smaller load.
 */
function blockingLoad(shape: PodShape, rivals: readonly RivalPods[], resource: number, measure: number) {
  const users = rivals
    .map(({ shape: other, count }) => ({
      amount: amountOf(other, resource),
      weight: amountOf(other, measure),
      count,
    }))
    .filter(({ amount, count }) => amount * count > 0)
    .sort((a, b) => a.weight / a.amount - b.weight / b.amount);
  const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b));
  // What the rivals take of a node is a multiple of this.
  const unit = users.map(({ amount }) => amount).reduce(divisor, 0) || 1;
  return (capacity: number): number => {
    let [missing, load] = [unit * (Math.floor((capacity - amountOf(shape, resource)) / unit) + 1), 0];
    for (const { amount, weight, count } of users) {
      const taken = Math.max(0, Math.min(missing, amount * count));
      [missing, load] = [missing - taken, load + (taken * weight) / amount];
    }
    // No load blocks the node, and one more than all rivals have says so with a finite number.
    return missing > 0 ? 1 + 2 * sumOf(rivals, (one) => one.count * amountOf(one.shape, measure)) : load;
  };
}

function amountOf(shape: PodShape, resource: number): number {
  return resource === POD_SLOTS ? 1 : shape.requestOf(resource);
}

/** The built-in policies that choose among the feasible nodes, and reject none. */
const ONLY_SCORING = ["BestFit", "WorstFit", "FirstFit", "Random", "PowerOfTwo", "RoundRobin", "DotProduct"];

/** The arguments of PodTopologySpread can give every pod a required constraint. */
function filtersAsDefault({ plugins, args, schedulerName, kubernetesVersion }: ProfileSpec): boolean {
  const usual = defaultProfile(schedulerName, kubernetesVersion).plugins.map(({ name }) => name);
  return (
    args.PodTopologySpread === undefined &&
    plugins.every(({ name }) => usual.includes(name) || ONLY_SCORING.includes(name)) &&
    ["NodeAffinity", "TaintToleration"].every((name) =>
      plugins.some((one) => one.name === name && one.filter),
    )
  );
}

/** Says how many more pods with these requests the free resources of a node can hold. */
export function slotsOn(
  cluster: PlacementCluster,
  name: string,
  requests: readonly { readonly resource: number; readonly amount: number }[],
): number {
  const { cache } = cluster;
  const node = cluster.nodeId(name);
  return Math.min(
    ...requests.map(({ resource, amount }) =>
      Math.floor((cache.allocatable(node, resource) - cache.requested(node, resource)) / (amount || 1)),
    ),
  );
}
