/**
 * Karpenter's provisioning: the fewest machines for pods without a place, each as cheap as its pods allow. Rule:
 * sigs.k8s.io/karpenter, pkg/controllers/provisioning/scheduling.
 */
import type { NodeFacts } from "../../../../policies/framework/node.js";
import type { PodInfo } from "../../../../policies/framework/types.js";
import { podRequestOf } from "../cluster-autoscaler/amounts.js";
import type { ClusterSimulation } from "../cluster-autoscaler/simulation.js";
import type { NodeTemplate } from "../cluster-autoscaler/types.js";

/** A kind of machine that can be launched. */
export interface MachineType {
  readonly name: string;
  /** Of one for an hour. */
  readonly price: number;
  /** So many more there may be. */
  readonly left: number;
  readonly template: NodeTemplate;
}

export interface Provisioning {
  /** One machine each. */
  readonly launches: readonly MachineType[];
  /** Pods that no machine helps. */
  readonly helpless: readonly PodInfo[];
}

/** Decides; the simulation, which has the nodes that there are and those on their way, is as before afterwards. */
export function provision(
  simulation: ClusterSimulation,
  pending: readonly PodInfo[],
  types: readonly MachineType[],
): Provisioning {
  const mark = simulation.fork();
  const planning = new Planning(simulation, types);
  const helpless = largestFirst(pending).filter((pod) => !planning.add(pod));
  simulation.revert(mark);
  return { launches: planning.claims.map(({ type }) => type), helpless };
}

/** By CPU, then memory; equals in the order given. */
function largestFirst(pods: readonly PodInfo[]): PodInfo[] {
  return pods.toSorted(
    (a, b) =>
      podRequestOf(b, "cpu") - podRequestOf(a, "cpu") ||
      podRequestOf(b, "memory") - podRequestOf(a, "memory"),
  );
}

/** A machine to be launched, simulated as the cheapest type that holds its pods. */
interface Claim {
  type: MachineType;
  /** All that hold them. */
  types: readonly MachineType[];
  readonly pods: PodInfo[];
  node: number;
  facts: NodeFacts;
}

class Planning {
  readonly claims: Claim[] = [];
  readonly #simulation: ClusterSimulation;
  readonly #types: readonly MachineType[];
  #named = 0;

  constructor(simulation: ClusterSimulation, types: readonly MachineType[]) {
    this.#simulation = simulation;
    this.#types = types;
  }

  /** On a node there is, on a planned machine (the one with the fewest pods first), or on a new one; false: nowhere. */
  add(pod: PodInfo): boolean {
    const planned = new Set(this.claims.map(({ node }) => node));
    if (this.#simulation.scheduleAnywhere(pod, (node) => !planned.has(node)) >= 0) return true;
    const byPods = this.claims.toSorted((a, b) => a.pods.length - b.pods.length);
    return byPods.some((claim) => this.#extend(claim, pod)) || this.#open(pod);
  }

  #extend(claim: Claim, pod: PodInfo): boolean {
    const pods = [...claim.pods, pod];
    const mark = this.#simulation.fork();
    this.#clear(claim);
    const types = claim.types.filter((type) => this.#holds(type, pods));
    const type = this.#cheapest(types, claim);
    if (type === undefined) {
      this.#simulation.revert(mark);
      return false;
    }
    claim.pods.push(pod);
    Object.assign(claim, { type, types, ...this.#build(type, pods) });
    return true;
  }

  #open(pod: PodInfo): boolean {
    const types = this.#types.filter((type) => this.#holds(type, [pod]));
    const type = this.#cheapest(types);
    if (type === undefined) return false;
    this.claims.push({ type, types, pods: [pod], ...this.#build(type, [pod]) });
    return true;
  }

  /** The first of equally cheap ones, of which there are more to be had. */
  #cheapest(types: readonly MachineType[], own?: Claim): MachineType | undefined {
    let best: MachineType | undefined;
    for (const type of types) {
      const taken = this.claims.filter((claim) => claim !== own && claim.type === type).length;
      if (taken < type.left && (best === undefined || type.price < best.price)) best = type;
    }
    return best;
  }

  #holds(type: MachineType, pods: readonly PodInfo[]): boolean {
    const mark = this.#simulation.fork();
    const { isComplete } = this.#build(type, pods);
    this.#simulation.revert(mark);
    return isComplete;
  }

  /** A new node of this type with these pods, as far as they fit. */
  #build(
    { template }: MachineType,
    pods: readonly PodInfo[],
  ): { node: number; facts: NodeFacts; isComplete: boolean } {
    const name = `${template.facts.name}-claim-${this.#named++}`;
    const labels = { ...template.facts.labels, "kubernetes.io/hostname": name };
    const facts = { ...template.facts, name, labels };
    const node = this.#simulation.addNode(facts);
    for (const pod of template.pods) this.#simulation.place(pod, node);
    const isComplete = pods.every((pod) => this.#simulation.schedule(pod, node) === undefined);
    return { node, facts, isComplete };
  }

  #clear({ node, facts, pods, type }: Claim): void {
    for (const pod of [...pods, ...type.template.pods]) this.#simulation.unplace(pod, node);
    this.#simulation.removeNode(node, facts);
  }
}
