/**
 * Counts pods per topology domain, such as a zone or a node, and provides the minimum and maximum without
 * scanning all domains.
 */
import { assert } from "../../../../base/assert.ts";

export class DomainCounts {
  /** Domains without pods have no entry. */
  readonly #counts = new Map<number, number>();
  /** For each pod count from 1 upwards, the number of domains with that count. */
  readonly #domainsWith: number[] = [];
  #max = 0;

  add(domain: number, delta: 1 | -1): void {
    const before = this.#counts.get(domain) ?? 0;
    const after = before + delta;
    assert(after >= 0, "a pod leaves a domain where it was");
    if (after === 0) this.#counts.delete(domain);
    else this.#counts.set(domain, after);
    if (before > 0) this.#domainsWith[before] = (this.#domainsWith[before] ?? 0) - 1;
    if (after > 0) this.#domainsWith[after] = (this.#domainsWith[after] ?? 0) + 1;
    if (after > this.#max) this.#max = after;
    else if (before === this.#max && this.#domainsWith[before] === 0) this.#max = after;
  }

  get max(): number {
    return this.#max;
  }

  /**
   * Returns the smallest pod count of any topology domain. `domains` is the total number of domains,
   * including those without pods.
   */
  min(domains: number): number {
    if (this.#counts.size < domains || domains === 0) return 0;
    let count = 1;
    while ((this.#domainsWith[count] ?? 0) === 0) count++;
    return count;
  }

  /** Returns the domain with the most pods (the lowest id on a tie), or -1 if there are no pods. */
  fullest(): number {
    let fullest = -1;
    for (const [domain, count] of this.#counts) {
      if (count === this.#max && (fullest < 0 || domain < fullest)) fullest = domain;
    }
    return fullest;
  }
}
