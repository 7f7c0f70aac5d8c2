/**
 * The results of a comparison of layouts, which are alternative arrangements of a cluster across centres and sites.
 * They form a table, with a cell for each layout under each of its failures.
 */

import type { CommitLatency } from "../../../cluster/etcd/commit-latency.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import type { LayoutSketch } from "./layout-sketch.ts";

export interface LayoutView {
  readonly name: string;
  readonly question: string;
  readonly sketch: LayoutSketch;
  /** The latencies of an etcd write from each centre, without any failure. */
  readonly latencies: readonly CommitLatency[];
  readonly cells: readonly LayoutCell[];
  /** Whether an objective names a failure that the layout does not have. */
  readonly hasUntested?: boolean;
}

export interface LayoutCell {
  readonly failure: string;
  readonly result: ScenarioResults;
  /** Set if the cell is the worst of several (worst-losses.ts). All of them count in the label and the yearly downtime. */
  readonly worstOf?: readonly LayoutCell[];
  /** Whether users can move to a cluster of `network.standby`, which is not simulated. */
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
