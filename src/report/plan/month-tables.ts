/** The tables of a plan over several months: the orders, and the months in which the nodes change. */

import { sum } from "d3-array";
import { termFor } from "../../base/topology-terms.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Order } from "../../capacity/months/orders.js";
import type { MonthlyPlan } from "../../capacity/months/plan-months.js";
import type { MultiPoolReport } from "../../capacity/multi-pool.js";
import type { PlanTable } from "./answer.js";
import { costToday, type Money } from "./money.js";
import { kindsOf, limitText, monthName, type NodeKind, orderMonth } from "./months.js";
import { purchasesOf } from "./purchases.js";
import type { Terms } from "./words.js";

/** A row for each kind of node in each order. Without purchase prices, it shows what the nodes add to each month. */
export function orderTable(
  report: MultiPoolReport,
  plan: MonthlyPlan,
  money: Money,
  terms: Terms,
): PlanTable {
  const { orders, nodes, cost } = purchasesOf(plan);
  const kinds = kindsOf(report, plan);
  const kindOf = ({ pool }: Order) => kinds.find(({ pools }) => pools.some(({ name }) => name === pool));
  const hasLeadTime = orders.some(({ month, orderBy }) => orderBy < month);
  const hasCost = cost !== undefined || money.isPriced;
  const row = ([orderBy, month, count, zones, price, why]: readonly string[]): string[] =>
    [hasLeadTime ? orderBy : undefined, month, count, zones, hasCost ? price : undefined, why].filter(
      (cell) => cell !== undefined,
    );
  const same = groupedBy(orders, (order) => `${order.orderBy} ${order.month} ${kindOf(order)?.name}`);
  const rows = [...same.values()].flatMap(([first, ...others]) => {
    const kind = first && kindOf(first);
    if (first === undefined || kind === undefined) return [];
    const own = [first, ...others];
    const counts = kind.pools.map(({ name }) => own.find(({ pool }) => pool === name)?.nodes ?? 0);
    return [
      row([
        monthName(plan, first.orderBy, "short"),
        monthName(plan, first.month, "short"),
        `${sum(counts)} x ${kind.name}`,
        counts.join("+"),
        cost === undefined
          ? money.amount(sum(kind.pools, ({ price }, index) => price * (counts[index] ?? 0)))
          : money.whole(sum(own, ({ purchase }) => purchase)),
        neededFor(plan, first.month, terms),
      ]),
    ];
  });
  const total =
    cost === undefined || rows.length === 1
      ? []
      : [row(["total", hasLeadTime ? "" : "total", `${nodes}`, "", money.whole(cost), ""])];
  const price = cost === undefined ? costHeading(money) : "PRICE";
  return {
    title: "Orders",
    kept: [rows.length - 1, rows.length],
    gap: 2,
    header: row([
      "ORDER BY",
      hasLeadTime ? "ARRIVAL" : "NEEDED IN",
      "NODES",
      zonesHeading(terms),
      price,
      "NEEDED FOR",
    ]),
    rows: [...rows, ...total],
    labelColumns: hasLeadTime ? 3 : 2,
    endsWithText: true,
  };
}

/** For example `cpu, zone a lost`. */
export function neededFor({ months, procurement }: MonthlyPlan, month: number, terms: Terms): string {
  const { counts = {}, added = {}, limit } = months[month] ?? {};
  const isReplacement = Object.entries(months[month - 1]?.counts ?? {}).some(
    ([name, before]) =>
      procurement[name]?.ownership === "owned" && (counts[name] ?? 0) < before + (added[name] ?? 0),
  );
  if (isReplacement) return "end of life";
  return limit === undefined ? "minimum size" : limitText(limit, terms).replace(/^Insufficient /, "");
}

/** A shortened table still has this many rows of the peak, the change after it and the last one. */
const KINDS_KEPT = 2;

/** A row for each kind of node whose number changes. The last column says why. */
export function changeTable(
  report: MultiPoolReport,
  plan: MonthlyPlan,
  money: Money,
  terms: Terms,
): PlanTable {
  const { months, peak = 0 } = plan;
  const countsOf = ({ pools }: NodeKind, month: number): number[] =>
    pools.map(({ name }) => months[month]?.counts[name] ?? 0);
  const kinds = kindsOf(report, plan).filter(
    ({ pools }) => !pools.every(({ isControlPlane }) => isControlPlane),
  );
  const hasOrders = months.some((month) => orderMonth(plan, month) !== undefined);
  const row = ([from, kind, pods, nodes, zones, cost, order, limit]: readonly string[]): string[] =>
    [
      from,
      kinds.length > 1 ? kind : undefined,
      pods,
      nodes,
      zones,
      money.isPriced ? cost : undefined,
      hasOrders ? order : undefined,
      limit,
    ].filter((cell) => cell !== undefined);
  const rows = months.flatMap((one) => {
    const { month, pods, cost, limit } = one;
    const changed = kinds.filter((kind) => countsOf(kind, month).join() !== countsOf(kind, month - 1).join());
    // A commitment can change the cost alone.
    const shown = changed.length === 0 && cost !== months[month - 1]?.cost ? kinds.slice(0, 1) : changed;
    const order = orderMonth(plan, one);
    return shown.map((kind, index) => {
      const counts = countsOf(kind, month);
      const first = (text: string): string => (index === 0 ? text : "");
      const cells = row([
        first(monthName(plan, month, "short")),
        kind.name,
        first(String(pods)),
        String(sum(counts)),
        counts.join("+"),
        first(month === 0 && costToday(report) === undefined ? "no price" : money.amount(cost)),
        first(order === undefined ? "" : monthName(plan, order, "short")),
        first(limit ? limitText(limit, terms) : ""),
      ]);
      return { month, index, cells };
    });
  });
  const around = [
    rows.findLast(({ month }) => month <= peak),
    rows.find(({ month }) => month > peak),
    rows.at(-1),
  ];
  const keptMonths = around.map((one) => one?.month);
  return {
    title: "When the nodes change",
    kept: rows.flatMap(({ month, index }, at) =>
      keptMonths.includes(month) && index < KINDS_KEPT ? at : [],
    ),
    gap: 2,
    header: row([
      "FROM",
      "KIND",
      "PODS",
      "NODES",
      zonesHeading(terms),
      costHeading(money),
      "ORDER BY",
      "LIMITED BY",
    ]),
    rows: rows.map(({ cells }) => cells),
    labelColumns: kinds.length > 1 ? 2 : 1,
    endsWithText: true,
  };
}

function zonesHeading(terms: Terms): string {
  return `BY ${termFor("centre", terms).toUpperCase()}`;
}

function costHeading({ isMonthly }: Money): string {
  return isMonthly ? "A MONTH" : "COST";
}
