/** The nodes that each policy needs to survive a loss, as `compare --survive` gets them from the planner. */
import type { Survival } from "../../../outages/survivals.ts";

/** `--json` prints it, so its keys are released. */
export interface PolicyNeed {
  readonly policy: string;
  readonly survive: readonly Survival[];
  /** The number of nodes that are drained during the loss. It is set with `--drained`. */
  readonly drained?: number;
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

/** Returns undefined without `--survive`. */
export function needOf(
  results: { readonly needs?: readonly PolicyNeed[] | undefined },
  policy: string,
): PolicyNeed | undefined {
  return results.needs?.find((need) => need.policy === policy);
}

/** Policies are compared by the price of their nodes, or by their number if they have no prices. */
export function costOfNeed(need: PolicyNeed | undefined): number {
  return need?.price?.sum ?? need?.nodes ?? Number.POSITIVE_INFINITY;
}

/** Confirmed nodes (0) are better than unconfirmed ones (1), and those are better than a plan without any (2). */
export function unconfirmedCostOf(need: PolicyNeed | undefined): number {
  if (need === undefined) return 0;
  return Number(need.isUnconfirmed) + Number(need.nodes === null);
}
