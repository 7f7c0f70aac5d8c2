/** Divides the bandwidth of each link equally between the transfers of all applications that cross it. */
import type { Link } from "../../topology/topology.ts";
import type { Network } from "../core.ts";

/** The centres from which and to which data is copied. */
export type Flow = readonly [from: number, to: number];

export class LinkShares {
  readonly #network: Network;
  readonly #onChange: () => void;
  /** For each owner, one entry for each link that each of its flows crosses. */
  readonly #crossed = new Map<object, readonly string[]>();

  /** `onChange` is called when the shares of the other owners may have changed. */
  constructor(network: Network, onChange: () => void) {
    this.#network = network;
    this.#onChange = onChange;
  }

  /** Replaces the flows of one owner, and returns the bytes per second of each. Infinity means no known limit. */
  share(owner: object, flows: readonly Flow[]): number[] {
    const paths = flows.map((flow) => this.#linksOf(flow));
    const own = paths.flat().map(keyOf);
    const hasChanged = own.join(" ") !== (this.#crossed.get(owner) ?? []).join(" ");
    this.#crossed.set(owner, own);
    if (hasChanged) this.#onChange();
    const all = [...this.#crossed.values()].flat();
    const shareOf = (link: Link): number =>
      (link.bytesPerSecond ?? Infinity) / all.filter((one) => one === keyOf(link)).length;
    return paths.map((links) => Math.min(...links.map(shareOf)));
  }

  #linksOf([from, to]: Flow): readonly Link[] {
    return from === to ? [] : this.#network.route(from, to);
  }
}

function keyOf({ from, to }: Link): string {
  return `${from}/${to}`;
}
