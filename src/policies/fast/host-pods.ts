import { NodeMarks } from "./node-marks.ts";
import type { PodClass } from "./pod-class.ts";

/** The number of pods on each node that match a selector, which is the sum over the matching pod classes. */
export class HostPods {
  readonly #sums = new NodeMarks();
  /** The class on the most nodes, if looking up its counts costs less than adding them to `#sums`. */
  #lookedUp: PodClass["on"] | undefined;

  /**
   * Selects the pods to count. `lookups` estimates how often {@link on} will be called. The counts are valid
   * until a pod is added or removed.
   */
  set(classes: readonly PodClass[], nodeIdsEnd: number, lookups: number): void {
    this.#sums.clear(nodeIdsEnd);
    let largest: PodClass["on"] | undefined;
    for (const { on } of classes) if (on.size > (largest?.size ?? lookups)) largest = on;
    this.#lookedUp = largest;
    for (const { on } of classes) if (on !== largest) on.forEach(this.#add);
  }

  on(node: number): number {
    const sum = this.#sums.values[node] as number;
    return this.#lookedUp === undefined ? sum : sum + (this.#lookedUp.get(node) ?? 0);
  }

  readonly #add = (pods: number, node: number): void => this.#sums.add(node, pods);
}
