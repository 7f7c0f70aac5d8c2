/**
 * Karpenter's provisioning (sigs.k8s.io/karpenter, pkg/controllers/provisioning/scheduling). It packs
 * unschedulable pods onto as few new machines as it can, and gives each machine the cheapest type that fits
 * its pods.
 */
import type { NodeFacts } from "../../../../policies/framework/node.js";
import type { PodInfo } from "../../../../policies/framework/types.js";
import { podRequestOf } from "../cluster-autoscaler/amounts.js";
import type { ClusterSimulation } from "../cluster-autoscaler/simulation.js";
import type { NodeTemplate } from "../cluster-autoscaler/types.js";

/** An instance type that can be launched. */
export interface MachineType {
  readonly name: string;
  /** The hourly price of one instance. */
  readonly price: number;
  /** How many more instances may be launched. */
  readonly left: number;
  readonly template: NodeTemplate;
}

export interface Provisioning {
  /** One entry per instance to launch. */
  readonly launches: readonly MachineType[];
  /** Pods that fit on no existing node and no available instance type. */
  readonly unschedulable: readonly PodInfo[];
}

/**
 * Plans which instances to launch for the Pending pods. The simulation must contain the existing nodes and
 * those that are still being provisioned. It is left unchanged.
 */
export function provision(
  simulation: ClusterSimulation,
  pending: readonly PodInfo[],
  types: readonly MachineType[],
): Provisioning {
  const mark = simulation.fork();
  const planning = new Planning(simulation, types);
  const unschedulable = largestFirst(pending).filter((pod) => !planning.add(pod));
  simulation.revert(mark);
  return { launches: planning.claims.map(({ type }) => type), unschedulable };
}

/** Sorts by CPU request and then by memory request, in descending order. Ties keep their input order. */
function largestFirst(pods: readonly PodInfo[]): PodInfo[] {
  return pods.toSorted(
    (a, b) =>
      podRequestOf(b, "cpu") - podRequestOf(a, "cpu") ||
      podRequestOf(b, "memory") - podRequestOf(a, "memory"),
  );
}

/** A NodeClaim: an instance to launch, simulated as the cheapest type that fits its pods. */
interface NodeClaim {
  type: MachineType;
  /** All instance types that fit the claim's pods. */
  types: readonly MachineType[];
  readonly pods: PodInfo[];
  node: number;
  facts: NodeFacts;
}

class Planning {
  readonly claims: NodeClaim[] = [];
  readonly #simulation: ClusterSimulation;
  readonly #types: readonly MachineType[];
  #nextNameIndex = 0;

  constructor(simulation: ClusterSimulation, types: readonly MachineType[]) {
    this.#simulation = simulation;
    this.#types = types;
  }

  /**
   * Places the pod on an existing node if possible. Otherwise it tries the instances already planned,
   * starting with the one that has the fewest pods, and finally a new instance. Returns false if the pod fits
   * nowhere.
   */
  add(pod: PodInfo): boolean {
    const planned = new Set(this.claims.map(({ node }) => node));
    if (this.#simulation.scheduleAnywhere(pod, (node) => !planned.has(node)) >= 0) return true;
    const byPods = this.claims.toSorted((a, b) => a.pods.length - b.pods.length);
    return byPods.some((claim) => this.#extend(claim, pod)) || this.#addClaim(pod);
  }

  #extend(claim: NodeClaim, pod: PodInfo): boolean {
    const pods = [...claim.pods, pod];
    const mark = this.#simulation.fork();
    this.#clear(claim);
    const types = claim.types.filter((type) => this.#fits(type, pods));
    const type = this.#cheapest(types, claim);
    if (type === undefined) {
      this.#simulation.revert(mark);
      return false;
    }
    claim.pods.push(pod);
    Object.assign(claim, { type, types, ...this.#build(type, pods) });
    return true;
  }

  #addClaim(pod: PodInfo): boolean {
    const types = this.#types.filter((type) => this.#fits(type, [pod]));
    const type = this.#cheapest(types);
    if (type === undefined) return false;
    this.claims.push({ type, types, pods: [pod], ...this.#build(type, [pod]) });
    return true;
  }

  /** Returns the cheapest type that is still available. On a tie, the first one wins. */
  #cheapest(types: readonly MachineType[], own?: NodeClaim): MachineType | undefined {
    let best: MachineType | undefined;
    for (const type of types) {
      const taken = this.claims.filter((claim) => claim !== own && claim.type === type).length;
      if (taken < type.left && (best === undefined || type.price < best.price)) best = type;
    }
    return best;
  }

  #fits(type: MachineType, pods: readonly PodInfo[]): boolean {
    const mark = this.#simulation.fork();
    const { isComplete } = this.#build(type, pods);
    this.#simulation.revert(mark);
    return isComplete;
  }

  /** Adds a node of this type to the simulation, and places the pods on it until one does not fit. */
  #build(
    { template }: MachineType,
    pods: readonly PodInfo[],
  ): { node: number; facts: NodeFacts; isComplete: boolean } {
    const name = `${template.facts.name}-claim-${this.#nextNameIndex++}`;
    const labels = { ...template.facts.labels, "kubernetes.io/hostname": name };
    const facts = { ...template.facts, name, labels };
    const node = this.#simulation.addNode(facts);
    for (const pod of template.pods) this.#simulation.place(pod, node);
    const isComplete = pods.every((pod) => this.#simulation.schedule(pod, node) === undefined);
    return { node, facts, isComplete };
  }

  #clear({ node, facts, pods, type }: NodeClaim): void {
    for (const pod of [...pods, ...type.template.pods]) this.#simulation.unplace(pod, node);
    this.#simulation.removeNode(node, facts);
  }
}
