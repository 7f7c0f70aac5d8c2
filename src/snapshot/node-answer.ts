/** The scheduler's verdict on one node for one pod. */

import type { RejectionCode } from "../policies/framework/decision.ts";
import type { ScoreDetail } from "../policies/framework/diagnosis.ts";

export type NodeAnswer =
  | {
      readonly node: string;
      readonly kind: "refused";
      readonly plugin: string;
      readonly code: RejectionCode;
      readonly reasons: readonly string[];
      /** The resources that the node lacks. The list is empty unless NodeResourcesFit rejected the node. */
      readonly shortages: readonly NodeShortage[];
    }
  | {
      readonly node: string;
      readonly kind: "feasible";
      /** The node's total score: the sum over the score plugins of weight × normalised score. */
      readonly total: number;
      readonly scores: readonly ScoreDetail[];
    };

/** The amount of one resource that a node lacks, as Kubernetes quantities. */
export interface NodeShortage {
  readonly resource: string;
  readonly requested: string;
  readonly by: string;
}
