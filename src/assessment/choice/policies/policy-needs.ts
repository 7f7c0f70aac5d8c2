import type { Survival } from "../../../outages/survivals.js";

export interface PolicyNeed {
  readonly policy: string;
  readonly survive: readonly Survival[];
  /** It is null if no count was enough. The nodes of the control plane are left out. */
  readonly nodes: number | null;
  /** The sum of the nodes' prices. It is null without nodes or prices. */
  readonly price: { readonly sum: number; readonly perMonth: number | null; readonly text: string } | null;
  /** The plan's own label, in lower case. */
  readonly result: string;
  /** Set if the plan has no nodes that were confirmed to survive. */
  readonly isUnconfirmed: boolean;
  /** The plan's first warning. */
  readonly caveat: string | undefined;
  /** The sub-folder with the plan. */
  readonly folder: string;
}

export function costOfNeed(need: PolicyNeed | undefined): number {
  return need?.price?.sum ?? need?.nodes ?? Number.POSITIVE_INFINITY;
}
