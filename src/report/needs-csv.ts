/** Builds needs.csv, which lists the nodes that each policy needs to survive a loss. */
import type { PolicyNeed } from "../assessment/choice/policies/policy-needs.ts";
import { derived, type Table } from "../experiments/results/columns.ts";

export const NEEDS_FILE = "needs.csv";

const NEED_COLUMNS = [
  "policy",
  "survive",
  "nodes",
  "price",
  "pricePerMonth",
  "result",
  "folder",
  "drained",
] as const;

export function needsCsv(needs: readonly PolicyNeed[] = []): Table[] {
  const rows = needs.map(({ policy, survive, nodes, price, result, folder, drained = 0 }) => [
    ...[policy, survive.join(" "), nodes],
    ...[derived(price?.sum ?? null), price?.perMonth ?? null, result, folder, drained],
  ]);
  return rows.length === 0 ? [] : [{ file: NEEDS_FILE, header: NEED_COLUMNS, rows }];
}
