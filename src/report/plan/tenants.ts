/** The cost of a plan by namespace, in the figures that are shown. They add up to the plan's total exactly. */

import { sum } from "d3-array";
import { present } from "../../base/assert.ts";
import { counted } from "../../base/text-table.ts";
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import { SYSTEM_NAMESPACE } from "../../capacity/scaling.ts";
import type { TenantCost } from "../../capacity/tenant-costs.ts";
import type { PlanTable } from "./answer.ts";
import { type Money, moneyOf, pricesOfPlan } from "./money.ts";
import { unitOf } from "./resources.ts";

export interface TenantsAnswer {
  /** It names the dearest namespaces. */
  readonly sentence: string;
  readonly table: PlanTable;
}

/** Whether the plan has the costs of more than one namespace besides that of the system. */
export function hasSeveralTenants({ report: { tenants = [] } }: CapacityPlan): boolean {
  const namespaces = new Set(tenants.flatMap(({ namespace }) => namespace ?? []));
  namespaces.delete(SYSTEM_NAMESPACE);
  return namespaces.size > 1;
}

/** In a plan by month, the costs are those of all months, and the requests those of the peak. */
export function tenantsAnswer(plan: CapacityPlan): TenantsAnswer | undefined {
  const { tenants } = plan.report;
  if (tenants === undefined) return undefined;
  const money = moneyOf(pricesOfPlan(plan));
  const byMonth = plan.kind === "multiPool" ? plan.report.byMonth : undefined;
  const shown = shownTenantCosts(tenants, money);
  const totalOf = (costs: readonly TenantCost[]): number =>
    sum(costs, (cost) => cost.requestCost + cost.idleCost);
  const rowOf = (name: string, costs: readonly TenantCost[]): string[] => {
    const atPeak = costs.filter(({ month }) => month === byMonth?.peak);
    return [
      name,
      ...(["cpu", "memory"] as const).map((resource) =>
        String(
          Math.round(10 * unitOf(resource).amount(sum(atPeak, ({ requests }) => requests[resource]))) / 10,
        ),
      ),
      money.format(sum(costs, ({ requestCost }) => requestCost)),
      money.format(sum(costs, ({ idleCost }) => idleCost)),
      money.format(totalOf(costs)),
    ];
  };
  const namespaces = [...Map.groupBy(shown, ({ namespace }) => namespace)].sort(
    ([, a], [, b]) => totalOf(b) - totalOf(a),
  );
  const fixed = (byMonth?.length ?? 1) * money.fixed;
  const rows = [
    ...namespaces.map(([namespace, costs]) => rowOf(namespace ?? "(unused pools)", costs)),
    ...(fixed > 0 ? [["(fixed prices)", "", "", "", "", money.format(fixed)]] : []),
    [...rowOf("total", shown).slice(0, -1), money.format(totalOf(shown) + fixed)],
  ];
  const period = byMonth ? counted(byMonth.length, "month") : "a month";
  const table = {
    title: "Cost by namespace",
    header: [
      "NAMESPACE",
      ...["CORES", "GiB"].map((unit) => (byMonth ? `PEAK ${unit}` : unit)),
      "FOR REQUESTS",
      "IDLE, SPARE",
      money.isMonthly ? period.toUpperCase() : "COST",
    ],
    rows,
    gap: 2,
    kept: [rows.length - 1],
  };
  const shares = namespaces.flatMap(([name, costs]) =>
    name === null ? [] : `${name} ${money.format(totalOf(costs))}`,
  );
  return {
    sentence: `By namespace${money.isMonthly ? `, ${byMonth ? "for " : ""}${period}` : ""}: ${listText(shares)}.`,
    table,
  };
}

export const TENANTS_NOTE = `Each pool's cost is shared by the requests of its pods, and so is its idle and spare capacity. ${PLAN_FILES.tenants} has a row for each pool.`;

/**
 * Converts the costs to the figures that are shown. Each is rounded down, and those with the largest remainders are then
 * rounded up until their month has its total. For example, three thirds of 100 become 34, 33 and 33.
 */
export function shownTenantCosts(tenants: readonly TenantCost[], money: Money): TenantCost[] {
  return [...Map.groupBy(tenants, ({ month }) => month).values()].flatMap((costs) => {
    const exact = costs.flatMap(({ requestCost, idleCost }) => [requestCost, idleCost]);
    // The plan's own cost is rounded in the same way, which drops the noise of floating point.
    const total = money.shown(Number(sum(exact).toPrecision(12)));
    const parts = money.isMonthly ? 1 : partsOfUnit(total);
    const scale = money.isMonthly ? HOURS_PER_MONTH : parts;
    const cells = exact.map((cost) => ({ whole: Math.floor(cost * scale), remainder: (cost * scale) % 1 }));
    const missing = Math.round(total * parts) - sum(cells, ({ whole }) => whole);
    for (const cell of cells.toSorted((a, b) => b.remainder - a.remainder).slice(0, missing)) cell.whole++;
    const figureAt = (index: number): number => present(cells[index], "each cost has a cell").whole / parts;
    return costs.map((cost, index) => ({
      ...cost,
      requestCost: figureAt(2 * index),
      idleCost: figureAt(2 * index + 1),
    }));
  });
}

/** A cost without a period is shown with four digits, and with at least one decimal. */
function partsOfUnit(total: number): number {
  let parts = 10;
  while (total > 0 && total * parts < 1_000) parts *= 10;
  return parts;
}
