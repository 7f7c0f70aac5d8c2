/** Splits failed requests between their causes. */
import type { Cause } from "../../base/metrics/causes.ts";
import type { ClusterModel } from "../model/clusters.ts";

interface WeightedCause {
  readonly cause: Cause;
  weight: number;
}

/** A set of causes with weights. Only the ratios between the weights matter to those who read it. */
export class Blame {
  readonly #parts = new Map<string, WeightedCause>();
  #total = 0;

  static of(cause: Cause): Blame {
    const blame = new Blame();
    blame.add(cause, 1);
    return blame;
  }

  /** The sum of the weights. */
  get total(): number {
    return this.#total;
  }

  /** The causes, by {@link keyOf}. */
  get parts(): ReadonlyMap<string, Readonly<WeightedCause>> {
    return this.#parts;
  }

  add(cause: Cause, weight: number): void {
    this.#add(keyOf(cause), cause, weight);
  }

  #add(key: string, cause: Cause, weight: number): void {
    if (weight <= 0) return;
    const part = this.#parts.get(key);
    if (part === undefined) this.#parts.set(key, { cause, weight });
    else part.weight += weight;
    this.#total += weight;
  }

  /** Adds the causes of `other`, scaled so that they weigh `weight` together. `change` rewrites each cause. */
  addAll(other: Blame, weight: number, change: (cause: Cause) => Cause = (cause) => cause): void {
    for (const [key, part] of other.#parts) {
      const cause = change(part.cause);
      this.#add(cause === part.cause ? key : keyOf(cause), cause, (weight * part.weight) / other.#total);
    }
  }

  some(matches: (cause: Cause) => boolean): boolean {
    for (const { cause } of this.#parts.values()) if (matches(cause)) return true;
    return false;
  }
}

/** Says in which of several clusters the requests fail, unless the cause knows that already. */
export function inCluster(cause: Cause, cluster: ClusterModel | undefined): Cause {
  return cluster === undefined || cause.cluster !== undefined ? cause : { ...cause, cluster: cluster.name };
}

/** Causes that differ only in their note and their facts count as the same. */
function keyOf({ kind, object, effect, failure = "", via = "", detail = "", cluster = "" }: Cause): string {
  return `${kind}\n${object}\n${effect}\n${failure}\n${via}\n${detail}\n${cluster}`;
}
