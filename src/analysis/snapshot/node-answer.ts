/** The scheduler's verdict on one node for one pod. */
import type { ScoreDetail } from "../../policies/framework/diagnosis.js";
import type { RejectionCode } from "../../policies/framework/types.js";

export type NodeAnswer =
  | {
      readonly node: string;
      readonly kind: "refused";
      readonly plugin: string;
      readonly code: RejectionCode;
      readonly reasons: readonly string[];
      /** Only filled if NodeResourcesFit rejected the node. */
      readonly shortages: readonly NodeShortage[];
    }
  | {
      readonly node: string;
      readonly kind: "feasible";
      /** The sum of weight × normalised score. */
      readonly total: number;
      readonly scores: readonly ScoreDetail[];
    };

/** The amount of one resource that a node lacks, as Kubernetes quantities. */
export interface NodeShortage {
  readonly resource: string;
  readonly requested: string;
  readonly by: string;
}
