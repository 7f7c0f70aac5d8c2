/**
 * Starts pods on the nodes that the scenario names. A pod is only nominated to its node, so the scheduler's filters
 * still apply, and no placement arises that Kubernetes would refuse.
 */
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";

export class InitialPlacement {
  /** The nodes that no pod has taken yet, by workload, the next one last. */
  readonly #remaining: Map<string, number[]>;

  private constructor(placement: NonNullable<Model["placement"]>) {
    this.#remaining = new Map([...placement].map(([workload, nodes]) => [workload, nodes.toReversed()]));
  }

  takeOver(warm: InitialPlacement): void {
    for (const [workload, nodes] of warm.#remaining) this.#remaining.set(workload, [...nodes]);
  }

  static of({ placement }: Model): InitialPlacement | undefined {
    return placement && new InitialPlacement(placement);
  }

  /** Returns the node for a new pod, or undefined if its workload has none left. */
  takeNode({ workload }: PodRecord): number | undefined {
    return this.#remaining.get(workload)?.pop();
  }
}
