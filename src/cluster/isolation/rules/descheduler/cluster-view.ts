/** The descheduler's view of the cluster, and its own check of whether a pod fits on a node (pkg/descheduler/node). */
import type { Micros } from "../../../../base/units/time.ts";
import type { Labels, ResourceList } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { compileLabelSelector, labelOf } from "../../../../kube/api/selectors.ts";
import { toleratesAll } from "../../../../kube/api/tolerations.ts";
import { compileRequiredNodeAffinity } from "../../../../policies/framework/node-selector.ts";
import { amountOf, podRequestsOf } from "../../../../policies/framework/pod-requests.ts";
import type { NodeInfo } from "../../../../policies/framework/view.ts";

export interface ReadyNode extends NodeInfo {
  readonly allocatable: ResourceList;
  /** The pods that have not terminated. */
  readonly pods: readonly BoundPod[];
}

export interface BoundPod {
  readonly id: number;
  readonly namespace: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: PodSpec;
  /** The id of the pod's node. */
  readonly node: number;
  /** The pod's controller, with the number of pods that it has. A bare pod has none. */
  readonly owner: { readonly kind: string; readonly id: number; readonly podCount: number } | undefined;
  readonly isTerminating: boolean;
  /** Whether a PodDisruptionBudget selects the pod. */
  readonly hasBudget: boolean;
  /** The time since the pod was bound. */
  readonly ageUs: Micros;
}

export interface ClusterView {
  readonly nodes: readonly ReadyNode[];
  readonly namespaceLabels: ReadonlyMap<string, Labels>;
}

/** Amounts by resource name, in millicores for CPU and in whole units otherwise. */
export type Amounts = ReadonlyMap<string, number>;

export function allocatableOf({ allocatable }: ReadyNode, resource: string): number {
  return amountOf(resource, allocatable[resource] ?? 0n);
}

/** Computes the requests of pods and nodes once per round. */
export class Requests {
  readonly #bySpec = new Map<PodSpec, Amounts>();
  readonly #byNode = new Map<ReadyNode, Amounts>();

  /** Includes one unit of the resource "pods". */
  ofPod({ spec }: BoundPod): Amounts {
    let amounts = this.#bySpec.get(spec);
    if (amounts === undefined) {
      const own = [...podRequestsOf(spec).effective];
      amounts = new Map(own.map(([name, quantity]) => [name, amountOf(name, quantity)])).set("pods", 1);
      this.#bySpec.set(spec, amounts);
    }
    return amounts;
  }

  ofNode(node: ReadyNode): Amounts {
    const known = this.#byNode.get(node);
    if (known !== undefined) return known;
    const sums = new Map<string, number>();
    for (const pod of node.pods)
      for (const [name, amount] of this.ofPod(pod)) sums.set(name, (sums.get(name) ?? 0) + amount);
    this.#byNode.set(node, sums);
    return sums;
  }

  /** Returns a test of whether a pod fits on one of `nodes` other than its own (PodFitsAnyOtherNode). */
  fitsElsewhere(nodes: readonly ReadyNode[]): (pod: BoundPod) => boolean {
    // Two nodes per pod template are enough, because at most one of them is the pod's own.
    const fitting = new Map<PodSpec, number[]>();
    return (pod) => {
      let found = fitting.get(pod.spec);
      if (found === undefined) {
        found = [];
        for (const node of nodes) {
          if (accepts(node, pod) && this.#hasCapacity(node, pod)) found.push(node.id);
          if (found.length === 2) break;
        }
        fitting.set(pod.spec, found);
      }
      return found.some((id) => id !== pod.node);
    };
  }

  #hasCapacity(node: ReadyNode, pod: BoundPod): boolean {
    const used = this.ofNode(node);
    return [...this.ofPod(pod)].every(
      ([name, amount]) => amount <= allocatableOf(node, name) - (used.get(name) ?? 0),
    );
  }
}

/** The checks of NodeFit other than the one for free capacity. */
export function accepts(node: ReadyNode, pod: BoundPod): boolean {
  const { spec } = pod;
  return (
    !node.unschedulable && matchesNode(spec, node) && toleratesNode(spec, node) && !isRepelled(pod, node)
  );
}

/** Whether the node satisfies the pod's node selector and required node affinity. */
export function matchesNode(spec: PodSpec, node: NodeInfo): boolean {
  return compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity)?.(node) ?? true;
}

export function toleratesNode({ tolerations }: PodSpec, { taints }: NodeInfo): boolean {
  return toleratesAll(tolerations, taints);
}

/** Unlike the scheduler, the descheduler looks only at the pods on the node itself, whatever the topology key. */
function isRepelled(pod: BoundPod, node: ReadyNode): boolean {
  const terms = pod.spec.affinity?.podAntiAffinity?.required ?? [];
  return terms.some(({ labelSelector, namespaces, topologyKey }) => {
    if (labelOf(node.labels, topologyKey) === undefined) return false;
    const matches = compileLabelSelector(labelSelector);
    const scope = namespaces.length === 0 ? [pod.namespace] : namespaces;
    return node.pods.some(
      (other) => other !== pod && scope.includes(other.namespace) && matches(other.labels),
    );
  });
}
