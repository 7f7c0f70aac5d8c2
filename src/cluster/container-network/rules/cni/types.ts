/**
 * Describes a container network as plain data, so that users can define their own in a file. The values are
 * listed in docs/reference/built-in-models.md.
 */

/** How a network detects a failed link and recovers when it returns. */
export type Convergence =
  /** Routes or tunnels are derived from the Node objects, so a restored link is used immediately. */
  | { readonly kind: "static" }
  /** Nodes exchange routes over BGP. A failed session is re-established some time after the link returns. */
  | {
      readonly kind: "bgp";
      readonly holdMs: number;
      /**
       * How long both BGP peers wait after a session has failed. They then try to connect every `retryMs`
       * until the other side responds.
       */
      readonly errorWaitMs: number;
      readonly retryMs: number;
    }
  /**
   * Nodes form a mesh and exchange heartbeats. Once a link failure is detected, nodes that are connected to
   * both sides relay the packets.
   */
  | { readonly kind: "mesh"; readonly heartbeatMs: number; readonly missed: number };

/** One mode of carrying packets between nodes, such as VXLAN or native routing. */
export interface PathMode {
  /**
   * The encapsulation overhead per packet. The pod MTU is smaller than the MTU of the underlying network by
   * this amount.
   */
  readonly overheadBytes: number;
  /** The one-way latency added between two nodes. */
  readonly hopUs: number;
  readonly convergence: Convergence;
  /** The throughput of one TCP stream as a fraction of bare metal, or undefined if it was not measured. */
  readonly streamShare?: number;
  readonly encrypts: boolean;
}

export type Ipam =
  /** Each node gets its own range from the cluster CIDR. */
  | { readonly kind: "podCIDR" }
  /**
   * Nodes claim blocks of addresses on demand, as in Calico. When no block is free, a node borrows single
   * addresses from other nodes' blocks.
   */
  | { readonly kind: "blocks"; readonly prefix: number; readonly blocksPerNodeMax: number }
  /** All nodes allocate from one shared range. */
  | { readonly kind: "shared" };

export interface ContainerNetwork {
  readonly name: string;
  /** A one-line description. */
  readonly description: string;
  readonly modes: Readonly<Record<string, PathMode>>;
  readonly defaultMode: string;
  readonly ipam: Ipam;
  /**
   * How long a NetworkPolicy change takes to reach every node. Undefined if the network does not enforce
   * policies. `podRange` is set if an ipBlock also matches pods, and is the plugin's default range for them.
   */
  readonly policies: { readonly delayMs: number; readonly podRange?: string } | undefined;
  /** The largest cluster that the default configuration supports. */
  readonly nodesMax?: number;
}

export const STATIC: Convergence = { kind: "static" };
