/** A container network as plain data, so that a user can bring one in a file. Figures and sources: docs/concepts/traffic.md. */

/** How a network finds out that a line carries no more, and uses it again. */
export type Convergence =
  /** Routes or tunnels follow the Node objects: a line that is back is used at once. */
  | { readonly kind: "static" }
  /** Nodes tell each other their routes; a session that died comes back some time after its line. */
  | {
      readonly kind: "bgp";
      readonly holdMs: number;
      /** Both sides wait so long after an error, and try again after `retryMs` where nobody answered. */
      readonly errorWaitMs: number;
      readonly retryMs: number;
    }
  /** Peers that still hear both sides pass their packets on, once the line is given up. */
  | { readonly kind: "mesh"; readonly heartbeatMs: number; readonly missed: number };

/** One way of carrying packets between nodes. */
export interface PathMode {
  /** Bytes around each packet: what pods may send is so much smaller than what the network takes. */
  readonly overheadBytes: number;
  /** Added to each way between two nodes, µs. */
  readonly hopUs: number;
  readonly convergence: Convergence;
  /** Throughput of one TCP stream, of what the bare machine has; undefined: not measured. */
  readonly streamShare?: number;
  readonly encrypts: boolean;
}

export type Ipam =
  /** Each node has a range of its own from the cluster's. */
  | { readonly kind: "podCIDR" }
  /** Nodes take blocks as they need them, and single addresses of others' blocks when none is left. */
  | { readonly kind: "blocks"; readonly prefix: number; readonly blocksPerNodeMax: number }
  /** All nodes draw on one range. */
  | { readonly kind: "shared" };

export interface ContainerNetwork {
  readonly name: string;
  /** One line for people. */
  readonly says: string;
  readonly modes: Readonly<Record<string, PathMode>>;
  readonly defaultMode: string;
  readonly ipam: Ipam;
  /** Whether NetworkPolicies mean anything, and how long after a change they do on every node. */
  readonly policies: { readonly delayMs: number } | undefined;
  /** Beyond so many nodes it needs more than its default set-up. */
  readonly nodesMax?: number;
}

export const STATIC: Convergence = { kind: "static" };
