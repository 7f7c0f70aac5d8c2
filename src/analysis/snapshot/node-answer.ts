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
      /** Where NodeResourcesFit refused. */
      readonly shortages: readonly NodeShortage[];
    }
  | {
      readonly node: string;
      readonly kind: "feasible";
      /** The sum of weight × normalised score. */
      readonly total: number;
      readonly scores: readonly ScoreDetail[];
    };

/** What a node lacks. Amounts are quantities as Kubernetes writes them. */
export interface NodeShortage {
  readonly resource: string;
  readonly requested: string;
  readonly by: string;
}
