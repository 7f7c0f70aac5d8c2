/** Who carries a workload: how much of it one node, rack, centre or site has, and what its loss would leave. */
import { type Least, leastOf } from "../rules.js";
import { DOMAINS, type Domain } from "../words.js";
import type { About, Check, Ruling } from "./check.js";
import { DomainCounts } from "./domain-counts.js";
import type { DomainColumn } from "./places.js";

/** The pods of one workload that run on nodes which are up. */
export class Carried {
  readonly workload: string;
  readonly #columns: Readonly<Record<Domain, DomainColumn>>;
  readonly #counts: Readonly<Record<Domain, DomainCounts>>;
  #asked: number;
  /** Running pods. */
  total = 0;
  /** It had all its pods at some time: from then on it counts. */
  complete = false;

  constructor(workload: string, asked: number, columns: Readonly<Record<Domain, DomainColumn>>) {
    this.workload = workload;
    this.#asked = asked;
    this.#columns = columns;
    this.#counts = {
      site: new DomainCounts(),
      centre: new DomainCounts(),
      rack: new DomainCounts(),
      node: new DomainCounts(),
    };
  }

  /** Pods that are asked for now. */
  get asked(): number {
    return this.#asked;
  }

  ask(replicas: number): void {
    this.#asked = replicas;
    this.#look();
  }

  move(node: number, delta: 1 | -1): void {
    this.total += delta;
    for (const domain of DOMAINS) {
      const place = this.#columns[domain].of[node] as number;
      if (place >= 0) this.#counts[domain].add(place, delta);
    }
    this.#look();
  }

  /** The most pods that one has. */
  most(domain: Domain): number {
    return this.#counts[domain].max;
  }

  /** The same as a share of the pods asked for, or of those that run where they are more; 0 before it was complete. */
  share(domain: Domain): number {
    return this.complete ? this.most(domain) / Math.max(1, this.#asked, this.total) : 0;
  }

  /** Name of the one with most; "" where none has any. */
  fullest(domain: Domain): string {
    return this.#columns[domain].names[this.#counts[domain].fullest()] ?? "";
  }

  #look(): void {
    if (!this.complete && this.#asked > 0 && this.total >= this.#asked) this.complete = true;
  }
}

/** The loss of any one domain leaves enough. */
export class SurvivorsCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About = {};
  readonly carried: Carried;
  readonly #over: Domain;
  readonly #least: Least;

  constructor(ruling: Ruling, carried: Carried, over: Domain, least: Least) {
    this.ruling = ruling;
    this.carried = carried;
    this.#over = over;
    this.#least = least;
  }

  /** What it goes by is told of the pods. */
  roleOf(): number {
    return 0;
  }

  move(): void {}

  /** Pods that would be missing. */
  get extent(): number {
    const { complete, asked, total } = this.carried;
    if (!complete) return 0;
    return Math.max(0, leastOf(this.#least, asked) - (total - this.carried.most(this.#over)));
  }
}
