/**
 * The results of a comparison of layouts, which are alternative arrangements of a cluster across
 * centres and sites.
 */
import type { CommitLatency } from "../../cluster/etcd/commit-latency.js";
import type { ScenarioResults } from "../scenario-results.js";

export interface LayoutSketch {
  readonly sites: readonly { readonly name: string; readonly centres: readonly SketchCentre[] }[];
  /** How each application with a primary replicates its writes. The shards of older versions have none. */
  readonly replication?: readonly { readonly of: string; readonly pods: number; readonly mode: string }[];
  /** The price of the initial nodes and the control planes. It is undefined unless all nodes have one. */
  readonly pricePerHour?: number;
  /** Set if the price lacks a control plane, because the scenario gives none for it. */
  readonly omitsControlPlane?: true;
  /** The shards of older versions have none. A centre of `network.standby` is in none of them. */
  readonly clusters?: readonly SketchCluster[];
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

export interface LayoutView {
  readonly name: string;
  readonly question: string;
  /** The shards of older versions have none. */
  readonly sketch?: LayoutSketch | undefined;
  readonly latencies: readonly CommitLatency[];
  readonly cells: readonly LayoutCell[];
  /** Whether an objective names a failure that the layout does not have. */
  readonly hasUntested?: boolean;
}

export interface LayoutCell {
  readonly failure: string;
  readonly result: ScenarioResults;
  /** Set if the cell is the worst of several, which all count in the yearly downtime. */
  readonly worstOf?: readonly LayoutCell[];
  /** Whether users can move to a second cluster. */
  readonly hasStandby?: boolean;
}

export interface LayoutsView {
  readonly layouts: readonly LayoutView[];
  readonly replications: number;
  /** Whether each layout has the standard failures of its topology. */
  readonly isEachFailure?: boolean;
  /** Whether the failures and their rates follow from each topology, so that a missing failure cannot happen there. */
  readonly isExhaustive?: boolean;
}
