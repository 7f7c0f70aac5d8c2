/**
 * Computes how many requests each host of an entry point gets, and so how many of them its `hostCapacity` lets through.
 *
 * A host that gets no requests adds no usable capacity. The users' requests are therefore followed through the chain, one
 * entry point at a time, and each host is compared with its own load. All Services share the same hosts.
 *
 * For example, a virtual IP sends 100 requests per second to the load balancer in centre a, whose host can handle 60. Of these,
 * 40 fail, although the load balancer has an idle host in b.
 */
import { sumOf } from "../../base/units/lists.ts";
import type { CentreFraction } from "./entry-point.ts";
import type { EntryPointHost, EntryPointModel } from "./rules/model.ts";

/** The requests for a Service that reach an entry point in one centre. */
export interface Arrival {
  readonly centre: number;
  readonly service: number;
  readonly perSecond: number;
  /** Set if a DNS name has led them past the entry point behind it (detours.ts). */
  readonly isDirect: boolean;
}

/** What an entry point does with an arrival. */
export interface Passage {
  /** The hosts that share the requests equally. */
  readonly hosts: readonly EntryPointHost[];
  readonly forwarded: readonly (CentreFraction & Pick<Arrival, "isDirect">)[];
}

export class HostLoads {
  readonly #perSecond = new Map<EntryPointHost, number>();

  constructor(
    models: readonly EntryPointModel[],
    users: readonly Arrival[],
    passageOf: (position: number, arrival: Arrival) => Passage,
  ) {
    const end = models.findLastIndex(({ hostCapacity }) => hostCapacity !== undefined) + 1;
    let arrivals = users;
    for (const [position, { hostCapacity = Infinity }] of models.slice(0, end).entries()) {
      const passages = arrivals.map((arrival) => ({ ...arrival, ...passageOf(position, arrival) }));
      for (const { hosts, perSecond } of passages)
        for (const host of hosts) this.#perSecond.set(host, this.#loadOf(host) + perSecond / hosts.length);
      arrivals = passages.flatMap(({ hosts, forwarded, service, perSecond }) => {
        const handled = perSecond * this.handledFraction(hosts, hostCapacity);
        return forwarded.map(({ centre, fraction, isDirect }) => ({
          centre,
          service,
          isDirect,
          perSecond: handled * fraction,
        }));
      });
    }
  }

  /** Returns the fraction that the hosts can handle of the requests that they share equally. */
  handledFraction(hosts: readonly EntryPointHost[], hostCapacity: number): number {
    if (hosts.length === 0) return 1;
    return sumOf(hosts, (host) => Math.min(1, hostCapacity / this.#loadOf(host))) / hosts.length;
  }

  /** A host that no request has reached is idle. */
  #loadOf(host: EntryPointHost): number {
    return this.#perSecond.get(host) ?? 0;
  }
}
