/** The table `tenants.csv` of a plan with prices. */

import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import type { TenantCost } from "../../capacity/tenant-costs.ts";
import { moneyOf, pricesOfPlan } from "../plan/money.ts";
import { shownTenantCosts } from "../plan/tenants.ts";
import type { CsvCell } from "./csv.ts";
import { planCsv } from "./plan-csv.ts";
import { dateOf } from "./plan-orders.ts";

const COLUMNS = [
  "month",
  "date",
  "namespace",
  "pool",
  "cpuRequestCores",
  "memoryRequestBytes",
  "otherRequests",
  "requestCost",
  "idleCost",
  "cost",
  "currency",
] as const;

type TenantRow = Partial<Record<(typeof COLUMNS)[number], CsvCell>>;

/** The fixed prices have a row without a namespace and a pool, so that `cost` adds up to the plan's total. */
export function tenantsCsv(plan: CapacityPlan, tenants: readonly TenantCost[]): string {
  const prices = pricesOfPlan(plan);
  const money = moneyOf(prices);
  const byMonth = plan.kind === "multiPool" ? plan.report.byMonth : undefined;
  const months = Map.groupBy(shownTenantCosts(tenants, money), ({ month = 0 }) => month);
  const rows = [...months].flatMap(([month, costs]) =>
    [...costs.map(rowOf), ...(money.fixed > 0 ? [{ cost: money.fixed }] : [])].map(
      (row): TenantRow => ({
        ...row,
        month,
        date: byMonth ? dateOf(byMonth, month) : null,
        currency: prices.currency,
      }),
    ),
  );
  const cells = rows.map((row) => COLUMNS.map((column) => row[column] ?? null));
  return planCsv([COLUMNS, ...cells], plan.displayNames, (cell) => [cell("namespace"), cell("pool")]);
}

function rowOf({ namespace, pool, requests, requestCost, idleCost }: TenantCost): TenantRow {
  const { cpu = 0, memory = 0, ...others } = requests;
  return {
    namespace,
    pool,
    cpuRequestCores: cpu / 1000,
    memoryRequestBytes: memory,
    otherRequests: Object.entries(others)
      .map(([resource, amount]) => `${resource}=${amount}`)
      .sort()
      .join(" "),
    requestCost,
    idleCost,
    cost: Number((requestCost + idleCost).toPrecision(12)),
  };
}
