/**
 * The per-node details of one scheduling attempt, for `explain` and for comparison with recorded decisions.
 */
import type { SchedulerCache } from "./cache.ts";
import type { Rejection } from "./decision.ts";
import type { ScanResult } from "./filter-runner.ts";
import type { PluginScores } from "./score-runner.ts";

export interface ScoreDetail {
  readonly plugin: string;
  readonly weight: number;
  readonly raw: number;
  readonly normalized: number;
}

export type NodeDiagnosis =
  | { readonly kind: "rejected"; readonly node: number; readonly rejection: Rejection }
  | {
      readonly kind: "feasible";
      readonly node: number;
      readonly total: number;
      /**
       * The node's score from each plugin, in the profile's order. Plugins whose PreScore returned Skip are
       * left out.
       */
      readonly scores: readonly ScoreDetail[];
    };

export interface FilterDiagnosis {
  /** Set if PreFilter rejected the pod for all nodes. `nodes` is then empty. */
  readonly preFilter: Rejection | undefined;
  /**
   * Set if PreFilter restricted the pod to named nodes. It holds the allowed names, some of which may not
   * exist, and the plugins that imposed the restriction.
   */
  readonly limited:
    | { readonly nodeNames: readonly string[]; readonly plugins: readonly string[] }
    | undefined;
  /** True if the nominated node passed, so that no other node was evaluated. */
  readonly nominatedOnly: boolean;
  /** The index into `nodeOrder` at which the scan started. */
  readonly startIndex: number;
  /** The evaluated nodes, in node order. */
  readonly nodes: readonly NodeDiagnosis[];
}

export function diagnosisOf(
  cache: SchedulerCache,
  scan: ScanResult,
  totals: Float64Array,
  details: readonly PluginScores[],
): FilterDiagnosis {
  const nodes: NodeDiagnosis[] = scan.rejections.map((rejection, i) => {
    return { kind: "rejected", node: scan.rejected[i] as number, rejection };
  });
  scan.feasible.forEach((node, i) => {
    const scores = details.map(({ plugin, weight, raw, normalized }) => {
      return { plugin, weight, raw: raw[i] as number, normalized: normalized[i] as number };
    });
    nodes.push({ kind: "feasible", node, total: totals[i] as number, scores });
  });
  const { preFilter } = scan;
  return {
    preFilter: preFilter.kind === "rejected" ? preFilter.rejection : undefined,
    limited:
      preFilter.kind === "ready" && preFilter.nodeNames !== undefined
        ? { nodeNames: preFilter.nodeNames, plugins: preFilter.limitedBy }
        : undefined,
    nominatedOnly: scan.nominatedOnly,
    startIndex: scan.startIndex,
    nodes: nodes.sort((a, b) => cache.nodePosition(a.node) - cache.nodePosition(b.node)),
  };
}
