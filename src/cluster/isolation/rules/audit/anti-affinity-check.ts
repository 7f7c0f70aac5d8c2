/**
 * Checks a pod anti-affinity term against running pods. No pod of the workload may share a topology domain
 * with another pod that the term matches.
 */
import type { Labels } from "../../../../kube/api/metadata.ts";
import type { AffinityTerm } from "../../../../policies/framework/pod-info.ts";
import type { Check, CheckedRule, CheckScope, PodKind } from "./check.ts";
import { Revisions } from "./revisions.ts";
import type { DomainColumn } from "./topology.ts";

const OWN = 1;
const MATCHED = 2;
/**
 * `roleOf` encodes a pod in one number. The OWN bit means that the pod belongs to the workload, and the
 * MATCHED bit means that the term matches it. This constant times the id of the pod's matchLabelKeys group
 * (its revision) is added to those bits.
 */
const REVISION = 4;

interface DomainPods {
  /**
   * `plain` counts the workload's own pods that the anti-affinity term does not match, and `matched` counts
   * those that it matches.
   */
  plain: number;
  matched: number;
  /** The number of other workloads' pods that the term matches. */
  others: number;
}

export class AntiAffinityCheck implements Check {
  readonly ruling: CheckedRule;
  readonly scope: CheckScope;
  readonly #term: AffinityTerm;
  readonly #column: DomainColumn;
  readonly #labelsOf: (namespace: string) => Labels;
  /** Selects the pods that count. All others are ignored. */
  readonly #isRelevant: (kind: PodKind) => boolean;
  readonly #revisions: Revisions;
  /**
   * The pod counts for each topology domain and matchLabelKeys group (revision). The key is `domain +
   * revision × number of domains`.
   */
  readonly #podsByDomain = new Map<number, DomainPods>();
  /** The number of the workload's pods that share a domain with another matching pod. */
  extent = 0;

  /** `term` must be compiled without its matchLabelKeys, which this class handles itself. */
  constructor(
    ruling: CheckedRule,
    term: AffinityTerm,
    matchLabelKeys: readonly string[],
    column: DomainColumn,
    namespaceLabels: (namespace: string) => Labels,
    isRelevant: (kind: PodKind) => boolean = () => true,
  ) {
    this.#isRelevant = isRelevant;
    this.ruling = ruling;
    this.scope = { workloads: [ruling.workload], labels: term.neededLabels };
    this.#term = term;
    this.#revisions = new Revisions(matchLabelKeys);
    this.#column = column;
    this.#labelsOf = namespaceLabels;
  }

  roleOf(kind: PodKind): number {
    if (!this.#isRelevant(kind)) return 0;
    const matched = this.#term.matches(kind, this.#labelsOf(kind.namespace));
    const role = (kind.workload === this.ruling.workload ? OWN : 0) + (matched ? MATCHED : 0);
    return role === 0 ? 0 : role + REVISION * this.#revisions.of(kind.labels);
  }

  move(roles: number, node: number, delta: 1 | -1): void {
    const domain = this.#column.of[node] as number;
    if (domain < 0) return;
    const role = roles % REVISION;
    const key = domain + ((roles - role) / REVISION) * this.#column.names.length;
    const pods = this.#podsByDomain.get(key) ?? { plain: 0, matched: 0, others: 0 };
    this.extent -= violatingCount(pods);
    if (role === OWN) pods.plain += delta;
    else if (role === MATCHED) pods.others += delta;
    else pods.matched += delta;
    this.extent += violatingCount(pods);
    if (pods.plain + pods.matched + pods.others === 0) this.#podsByDomain.delete(key);
    else this.#podsByDomain.set(key, pods);
  }
}

function violatingCount({ plain, matched, others }: DomainPods): number {
  const matching = matched + others;
  return (matching > 0 ? plain : 0) + (matching > 1 ? matched : 0);
}
