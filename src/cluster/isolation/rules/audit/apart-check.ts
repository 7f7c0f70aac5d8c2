/** A required anti-affinity term on running pods: none where another one is that the term matches. */
import type { Labels } from "../../../../kube/api/objects.js";
import type { AffinityTerm } from "../../../../policies/framework/types.js";
import type { About, Check, PodKind, Ruling } from "./check.js";
import type { DomainColumn } from "./places.js";
import { Revisions } from "./revisions.js";

const OWN = 1;
const MATCHED = 2;
/** Above these two: the revision. */
const REVISION = 4;

interface Company {
  /** Pods of the workload that the term does not match, and that it does. */
  plain: number;
  matched: number;
  /** Pods of others that the term matches. */
  others: number;
}

export class ApartCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About;
  readonly #term: AffinityTerm;
  readonly #column: DomainColumn;
  readonly #labelsOf: (namespace: string) => Labels;
  /** Others disturb nobody. */
  readonly #counts: (kind: PodKind) => boolean;
  readonly #revisions: Revisions;
  /** By domain, a column's length further for each revision. */
  readonly #companies = new Map<number, Company>();
  /** Pods of the workload that are not alone. */
  extent = 0;

  /** `term` is compiled without its matchLabelKeys, which are looked at here. */
  constructor(
    ruling: Ruling,
    term: AffinityTerm,
    matchLabelKeys: readonly string[],
    column: DomainColumn,
    namespaceLabels: (namespace: string) => Labels,
    counts: (kind: PodKind) => boolean = () => true,
  ) {
    this.#counts = counts;
    this.ruling = ruling;
    this.about = { workloads: [ruling.workload], labels: term.neededLabels };
    this.#term = term;
    this.#revisions = new Revisions(matchLabelKeys);
    this.#column = column;
    this.#labelsOf = namespaceLabels;
  }

  roleOf(kind: PodKind): number {
    if (!this.#counts(kind)) return 0;
    const matched = this.#term.matches(kind, this.#labelsOf(kind.namespace));
    const role = (kind.workload === this.ruling.workload ? OWN : 0) + (matched ? MATCHED : 0);
    return role === 0 ? 0 : role + REVISION * this.#revisions.of(kind.labels);
  }

  move(roles: number, node: number, delta: 1 | -1): void {
    const domain = this.#column.of[node] as number;
    if (domain < 0) return;
    const role = roles % REVISION;
    const place = domain + ((roles - role) / REVISION) * this.#column.names.length;
    const company = this.#companies.get(place) ?? { plain: 0, matched: 0, others: 0 };
    this.extent -= disturbed(company);
    if (role === OWN) company.plain += delta;
    else if (role === MATCHED) company.others += delta;
    else company.matched += delta;
    this.extent += disturbed(company);
    if (company.plain + company.matched + company.others === 0) this.#companies.delete(place);
    else this.#companies.set(place, company);
  }
}

function disturbed({ plain, matched, others }: Company): number {
  const near = matched + others;
  return (near > 0 ? plain : 0) + (near > 1 ? matched : 0);
}
