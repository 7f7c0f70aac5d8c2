/** A topology spread constraint on running pods: counted as PodTopologySpread counts (podtopologyspread/filtering.go). */
import { neededLabels } from "../../../../kube/api/selectors.js";
import type { SpreadConstraint } from "../../../../policies/framework/types.js";
import type { About, Check, PodKind, Ruling } from "./check.js";
import { DomainCounts } from "./domain-counts.js";
import type { Counting } from "./places.js";
import { Revisions } from "./revisions.js";

export class SpreadCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About;
  readonly counting: Counting;
  readonly #constraint: SpreadConstraint;
  readonly #namespace: string;
  readonly #revisions: Revisions;
  /** By revision. */
  readonly #counts: DomainCounts[] = [];

  /** `constraint` is compiled without its matchLabelKeys, which are looked at here. */
  constructor(
    ruling: Ruling,
    constraint: SpreadConstraint,
    matchLabelKeys: readonly string[],
    namespace: string,
    counting: Counting,
  ) {
    this.ruling = ruling;
    this.counting = counting;
    this.about = { labels: neededLabels(constraint.matches) };
    this.#constraint = constraint;
    this.#namespace = namespace;
    this.#revisions = new Revisions(matchLabelKeys);
  }

  roleOf({ namespace, labels }: PodKind): number {
    const { selectorIsEmpty, matches } = this.#constraint;
    if (namespace !== this.#namespace || selectorIsEmpty || !matches(labels)) return 0;
    return 1 + this.#revisions.of(labels);
  }

  move(role: number, node: number, delta: 1 | -1): void {
    if (this.counting.counts(node)) this.recount(role, node, delta);
  }

  /** The same of a pod whose node counts from now on, or no more. */
  recount(role: number, node: number, delta: 1 | -1): void {
    let counts = this.#counts[role - 1];
    if (counts === undefined) {
      counts = new DomainCounts();
      this.#counts[role - 1] = counts;
    }
    counts.add(this.counting.column.of[node] as number, delta);
  }

  /** Pods by which the fullest domain is ahead of the emptiest, beyond maxSkew. */
  get extent(): number {
    const { maxSkew, minDomains = 1 } = this.#constraint;
    const { domains } = this.counting;
    let extent = 0;
    for (const counts of this.#counts) {
      if (counts === undefined || counts.max <= maxSkew) continue;
      const min = domains < minDomains ? 0 : counts.min(domains);
      extent = Math.max(extent, counts.max - min - maxSkew);
    }
    return extent;
  }
}
