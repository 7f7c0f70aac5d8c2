/**
 * Checks a topology spread constraint against running pods, counting them as the PodTopologySpread plugin
 * does (podtopologyspread/filtering.go).
 */
import { neededLabels } from "../../../../kube/api/selectors.ts";
import type { SpreadConstraint } from "../../../../policies/framework/pod-info.ts";
import type { Check, CheckedRule, CheckScope, PodKind } from "./check.ts";
import { DomainCounts } from "./domain-counts.ts";
import { Revisions } from "./revisions.ts";
import type { EligibleNodes } from "./topology.ts";

export class SpreadCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope;
  readonly eligibleNodes: EligibleNodes;
  readonly #constraint: SpreadConstraint;
  readonly #namespace: string;
  readonly #revisions: Revisions;
  /**
   * The pod counts per topology domain, kept separately for each group of pods with the same matchLabelKeys
   * values.
   */
  readonly #counts: DomainCounts[] = [];

  /** `constraint` must be compiled without its matchLabelKeys, which this class handles itself. */
  constructor(
    ruling: CheckedRule,
    constraint: SpreadConstraint,
    matchLabelKeys: readonly string[],
    namespace: string,
    eligibleNodes: EligibleNodes,
  ) {
    this.ruling = ruling;
    this.eligibleNodes = eligibleNodes;
    this.scope = { labels: neededLabels(constraint.matches) };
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
    if (this.eligibleNodes.isEligible(node)) this.recount(role, node, delta);
  }

  /**
   * Adds a pod to its topology domain's count or removes it, without checking that its node is eligible for
   * the constraint. The audit calls this directly when a node's eligibility changes.
   */
  recount(role: number, node: number, delta: 1 | -1): void {
    let counts = this.#counts[role - 1];
    if (counts === undefined) {
      counts = new DomainCounts();
      this.#counts[role - 1] = counts;
    }
    counts.add(this.eligibleNodes.column.of[node] as number, delta);
  }

  /** The amount by which the skew exceeds maxSkew. */
  get extent(): number {
    const { maxSkew, minDomains = 1 } = this.#constraint;
    const { domains } = this.eligibleNodes;
    let extent = 0;
    for (const counts of this.#counts) {
      if (counts === undefined || counts.max <= maxSkew) continue;
      const min = domains < minDomains ? 0 : counts.min(domains);
      extent = Math.max(extent, counts.max - min - maxSkew);
    }
    return extent;
  }
}
