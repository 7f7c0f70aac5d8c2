/**
 * Tracks how a workload's pods are distributed over nodes, racks, centres and sites, and how many pods would
 * survive the loss of one such failure domain.
 */

import { DOMAINS, type Domain } from "../dimensions.ts";
import { minSurvivors, type SurvivorMinimum } from "../rules.ts";
import type { Check, CheckedRule, CheckScope } from "./check.ts";
import { DomainCounts } from "./domain-counts.ts";
import type { DomainColumn } from "./topology.ts";

/** Counts the pods of one workload that are on nodes that are up. */
export class PodDistribution {
  readonly workload: string;
  readonly #columns: Readonly<Record<Domain, DomainColumn>>;
  readonly #counts: Readonly<Record<Domain, DomainCounts>>;
  #desired: number;
  /** The number of running pods. */
  total = 0;
  /**
   * Whether the workload has ever had all its desired pods. Its distribution is not evaluated before then, so
   * that the initial rollout does not count as a violation.
   */
  complete = false;

  constructor(workload: string, desired: number, columns: Readonly<Record<Domain, DomainColumn>>) {
    this.workload = workload;
    this.#desired = desired;
    this.#columns = columns;
    this.#counts = {
      site: new DomainCounts(),
      centre: new DomainCounts(),
      rack: new DomainCounts(),
      node: new DomainCounts(),
    };
  }

  /** The current desired replica count. */
  get desired(): number {
    return this.#desired;
  }

  setDesired(replicas: number): void {
    this.#desired = replicas;
    this.#updateComplete();
  }

  move(node: number, delta: 1 | -1): void {
    this.total += delta;
    for (const domain of DOMAINS) {
      const domainId = this.#columns[domain].of[node] as number;
      if (domainId >= 0) this.#counts[domain].add(domainId, delta);
    }
    this.#updateComplete();
  }

  /**
   * Returns the largest number of the workload's pods in any one site, centre, rack or node, as selected by
   * `domain`.
   */
  maxPods(domain: Domain): number {
    return this.#counts[domain].max;
  }

  /**
   * Returns {@link maxPods} as a fraction of the desired pods, or of the running pods if there are more of
   * those. Returns 0 until the workload has had all its desired pods at least once.
   */
  maxFraction(domain: Domain): number {
    return this.complete ? this.maxPods(domain) / Math.max(1, this.#desired, this.total) : 0;
  }

  /** Returns the name of the domain with the most pods, or "" if there are no pods. */
  fullest(domain: Domain): string {
    return this.#columns[domain].names[this.#counts[domain].fullest()] ?? "";
  }

  #updateComplete(): void {
    if (!this.complete && this.#desired > 0 && this.total >= this.#desired) this.complete = true;
  }
}

/**
 * Checks that enough of a workload's pods would survive the loss of any one failure domain, such as a node or
 * a centre.
 */
export class SurvivorsCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope = {};
  readonly distribution: PodDistribution;
  readonly #over: Domain;
  readonly #minimum: SurvivorMinimum;

  constructor(ruling: CheckedRule, distribution: PodDistribution, over: Domain, minimum: SurvivorMinimum) {
    this.ruling = ruling;
    this.distribution = distribution;
    this.#over = over;
    this.#minimum = minimum;
  }

  /**
   * Always returns 0, which means that no pod is passed to `move`. This check reads the workload's pod
   * distribution instead, which the audit updates separately.
   */
  roleOf(): number {
    return 0;
  }

  move(): void {}

  get isBelowMinimum(): boolean {
    const { complete, desired, total } = this.distribution;
    return complete && total < minSurvivors(this.#minimum, desired);
  }

  /**
   * How many pods the workload would be short of its required minimum after losing the failure domain that
   * has the most of its pods.
   */
  get extent(): number {
    const { complete, desired, total } = this.distribution;
    if (!complete) return 0;
    return Math.max(
      0,
      minSurvivors(this.#minimum, desired) - (total - this.distribution.maxPods(this.#over)),
    );
  }
}
