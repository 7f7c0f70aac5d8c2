/** The interface between the fast scan and the plugins that support it. */

import type { Rejection } from "../framework/decision.ts";
import type { PreFilterResult } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { ClusterGroups } from "./cluster-groups.ts";
import type { FeasibleNodes } from "./feasible-nodes.ts";
import type { PodClass } from "./pod-class.ts";

/**
 * A plugin's implementation for many nodes at once, which the fast scan calls instead of the
 * plugin. It typically computes one result per group of equivalent nodes (same taints and relevant labels),
 * from pod counts that are updated as pods come and go. For each node it must give the same result as the
 * plugin's own `filter`, `score` and normalisation, which differential tests check. ../fast/fast-scan.ts
 * gives an overview.
 */
export interface GroupedRule {
  /**
   * Starts a scheduling attempt for the pod, which invalidates this object's earlier results. Returns false
   * if this implementation cannot handle the pod, so that every plugin must be called for every node.
   */
  begin(groups: ClusterGroups, pod: PodInfo): boolean;
  /**
   * Returns the same result as the plugin's own PreFilter on the scheduler cache, but without iterating over
   * all pods. It may be called for any pod, without `begin`.
   */
  preFilter?(groups: ClusterGroups, pod: PodInfo): PreFilterResult<unknown>;
  /**
   * Implemented by filters that count pods per topology domain. Returns the existing pods that the filter
   * counts for this pod, as sets with the same namespace and labels. Removing other pods never changes the
   * filter's result. It may be called for any pod, without `begin`.
   */
  counts?(groups: ClusterGroups, pod: PodInfo): readonly PodClass[];
  /**
   * Filters the first `count` nodes. It writes the result for `nodes[i]` to `verdicts[i]`, unless that
   * already holds a rejection.
   */
  filter?(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void;
  /**
   * Filters the nodes without computing rejection reasons. It compacts `nodes[from..end)` to the nodes that
   * pass, keeping their order, and returns the new end. If absent, `filter` is used.
   */
  keep?(nodes: Int32Array, from: number, end: number): number;
  /** Adds `weight` times each feasible node's normalised score to its total. */
  score?(feasible: FeasibleNodes, totals: Float64Array, weight: number): void;
  /** Set by a filter that reads only a node's free capacity, which removing pods can only increase. */
  readonly readsFreeCapacity?: true;
}
