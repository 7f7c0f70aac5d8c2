/** Pods by domain, with the fewest and the most at hand at any time. */
import { assert } from "../../../../base/assert.js";

export class DomainCounts {
  /** Domains without pods are not among them. */
  readonly #counts = new Map<number, number>();
  /** How many domains have so many pods, from 1 on. */
  readonly #domainsWith: number[] = [];
  #max = 0;
  /** Pods in all. */
  total = 0;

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
    this.total += delta;
  }

  of(domain: number): number {
    return this.#counts.get(domain) ?? 0;
  }

  get max(): number {
    return this.#max;
  }

  /** Domains with pods. */
  get occupied(): number {
    return this.#counts.size;
  }

  /** The fewest pods in one of `domains` domains, which take in all that have pods. */
  min(domains: number): number {
    if (this.#counts.size < domains || domains === 0) return 0;
    let count = 1;
    while ((this.#domainsWith[count] ?? 0) === 0) count++;
    return count;
  }

  /** The lowest of the domains with most pods; -1: there are none. */
  fullest(): number {
    let fullest = -1;
    for (const [domain, count] of this.#counts) {
      if (count === this.#max && (fullest < 0 || domain < fullest)) fullest = domain;
    }
    return fullest;
  }
}
