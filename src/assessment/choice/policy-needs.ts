/** The nodes that each policy needs to survive a loss, as `compare --survive` gets them from the planner. */
import { derived, type Table } from "../../experiments/results/columns.js";
import type { Survival } from "../../outages/survivals.js";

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

export const NEEDS_FILE = "needs.csv";

const NEED_COLUMNS = ["policy", "survive", "nodes", "price", "pricePerMonth", "result", "folder"] as const;

export function needsCsv(needs: readonly PolicyNeed[] = []): Table[] {
  const rows = needs.map(({ policy, survive, nodes, price, result, folder }) => [
    ...[policy, survive.join(" "), nodes],
    ...[derived(price?.sum ?? null), price?.perMonth ?? null, result, folder],
  ]);
  return rows.length === 0 ? [] : [{ file: NEEDS_FILE, header: NEED_COLUMNS, rows }];
}
