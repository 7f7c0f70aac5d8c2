import { labelOf } from "../../kube/api/selectors.ts";
import type { NodeInfo } from "../framework/view.ts";

/**
 * Maps the topology domains of one key to small integers. Each label value gets the next id when it is first
 * seen. Ids are never reused, so they stay valid for the lifetime of this object.
 */
export class DomainColumn {
  readonly topologyKey: string;
  readonly #idByValue = new Map<string, number>();
  /**
   * Caches each node's domain by node id. `#domains[n]` is valid only for the NodeInfo object in `#nodes[n]`,
   * so an updated node is looked up again.
   */
  readonly #nodes: (NodeInfo | undefined)[] = [];
  readonly #domains: number[] = [];

  constructor(topologyKey: string) {
    this.topologyKey = topologyKey;
  }

  /** The number of domain ids assigned so far. */
  get size(): number {
    return this.#idByValue.size;
  }

  /** Returns the node's domain, or -1 if it lacks the key. */
  of(node: NodeInfo): number {
    const id = node.id;
    return this.#nodes[id] === node ? (this.#domains[id] as number) : this.#lookUp(node);
  }

  /** Returns the domain of a label value, and assigns an id if the value is new. */
  ofValue(value: string): number {
    return this.#idByValue.getOrInsert(value, this.#idByValue.size);
  }

  #lookUp(node: NodeInfo): number {
    const value = labelOf(node.labels, this.topologyKey);
    const domain = value === undefined ? -1 : this.ofValue(value);
    for (let n = this.#nodes.length; n < node.id; n++) {
      this.#nodes[n] = undefined;
      this.#domains[n] = -1;
    }
    this.#nodes[node.id] = node;
    this.#domains[node.id] = domain;
    return domain;
  }
}

/** Holds one {@link DomainColumn} per topology key, for one plugin instance. */
export class TopologyDomains {
  readonly #columns = new Map<string, DomainColumn>();

  column(topologyKey: string): DomainColumn {
    return this.#columns.getOrInsertComputed(topologyKey, () => new DomainColumn(topologyKey));
  }
}
