/**
 * What a layout consists of, as plain data that a shard stores. The ranking reads its price, its clusters and its
 * replication, and the report draws it.
 */

export interface LayoutSketch {
  readonly sites: readonly { readonly name: string; readonly centres: readonly SketchCentre[] }[];
  /** How each application with a primary replicates its writes. */
  readonly replication: readonly { readonly of: string; readonly pods: number; readonly mode: string }[];
  /** The price of the initial nodes and the control planes. It is undefined unless all nodes have one. */
  readonly pricePerHour?: number;
  /** Set if the price lacks a control plane, because the scenario gives none for it. */
  readonly omitsControlPlane?: true;
  /** A centre of `network.standby` is in none of them. */
  readonly clusters: readonly SketchCluster[];
  readonly currency?: string | undefined;
}

export interface SketchCluster {
  readonly name: string;
  readonly centres: readonly string[];
  readonly voters: number;
  /** The applications that hold data here, except caches. With `own`, each cluster has separate data. */
  readonly data: readonly {
    readonly of: string;
    readonly role: SketchCentre["data"][number]["role"] | "own";
  }[];
}

export interface SketchCentre {
  readonly name: string;
  readonly nodes: number;
  /** The numbers of etcd members. */
  readonly voters: number;
  readonly learners: number;
  /** Whether the centre has a separate standby cluster. */
  readonly isStandby: boolean;
  readonly data: readonly {
    readonly of: string;
    readonly role: "primary" | "sync" | "semiSync" | "async" | "replica";
  }[];
}
