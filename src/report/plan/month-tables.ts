/** The tables of a plan over several months: the orders, and the months in which the nodes change. */

import { greatest, sum } from "d3-array";
import type { NodeOrder } from "../../capacity/months/orders.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { workersIn } from "../../capacity/pools.ts";
import { costOf, pointOf } from "../../capacity/search/space.ts";
import type { PlanTable } from "./answer.ts";
import { costToday, type Money } from "./money.ts";
import { kindsOf, limitText, monthName, type NodeKind, orderMonth } from "./months.ts";
import { purchasesOf } from "./purchases.ts";
import { rulesLabel } from "./rule-costs.ts";
import type { Terms } from "./words.ts";
import { byZone, zoneNotes, zonesHeading } from "./zone-counts.ts";

/** A row for each kind of node in each order. Without purchase prices, it shows what the nodes add to each month. */
export function orderTable(
  report: MultiPoolReport,
  plan: MonthlyPlan,
  money: Money,
  terms: Terms,
): PlanTable {
  const { orders, nodes, cost } = purchasesOf(plan);
  const kinds = kindsOf(report, plan);
  const kindOf = ({ pool }: NodeOrder) => kinds.find(({ pools }) => pools.some(({ name }) => name === pool));
  const hasLeadTime = orders.some(({ month, orderBy }) => orderBy < month);
  const hasCost = cost !== undefined || money.isPriced;
  const row = ([orderBy, month, count, zones, price, why]: readonly string[]): string[] =>
    [hasLeadTime ? orderBy : undefined, month, count, zones, hasCost ? price : undefined, why].filter(
      (cell) => cell !== undefined,
    );
  const same = Map.groupBy(orders, (order) => `${order.orderBy} ${order.month} ${kindOf(order)?.name}`);
  const rows = [...same.values()].flatMap(([first, ...others]) => {
    const kind = first && kindOf(first);
    if (first === undefined || kind === undefined) return [];
    const own = [first, ...others];
    const added = Object.fromEntries(own.map((one) => [one.pool, one.nodes]));
    const counts = byZone(kinds, kind, added);
    return [
      row([
        monthName(plan, first.orderBy, "short"),
        monthName(plan, first.month, "short"),
        `${sum(counts)} x ${kind.name}`,
        counts.join("+"),
        cost === undefined
          ? money.amount(costOf(kind, pointOf(kind, added)))
          : money.whole(sum(own, ({ purchase }) => purchase)),
        neededFor(mergedOrder(first, others), report, terms),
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
    footnotes: zoneNotes(kinds, terms),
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

/** For example `cpu, zone a lost`, or `6 for rule cards` if that explains only a part of the order. */
export function neededFor(
  { nodes, ruleNodes = 0, isReplacement, isForDrain, limit }: NodeOrder,
  { ruleCosts }: MultiPoolReport,
  terms: Terms,
): string {
  if (ruleCosts && ruleNodes > 0)
    return `${ruleNodes < nodes ? `${ruleNodes} for ` : ""}${rulesLabel(ruleCosts.dearest.rules)}`;
  if (isReplacement) return "end of life";
  if (isForDrain) return "only the drain";
  return limit === undefined
    ? "pool limits or simulation"
    : limitText(limit, terms).replace(/^Insufficient /, "");
}

function mergedOrder(first: NodeOrder, others: readonly NodeOrder[]): NodeOrder {
  const all = [first, ...others];
  return {
    ...first,
    nodes: sum(all, ({ nodes }) => nodes),
    ruleNodes: sum(all, ({ ruleNodes }) => ruleNodes),
  };
}

/** A shortened table still has this many rows of each peak, the change after it and the last one. */
const KINDS_KEPT = 2;

/** A row for each kind of node whose number changes. The last column says why. */
export function changeTable(
  report: MultiPoolReport,
  plan: MonthlyPlan,
  money: Money,
  terms: Terms,
): PlanTable {
  const { months, peak = 0 } = plan;
  const kinds = kindsOf(report, plan).filter(
    ({ pools }) => !pools.every(({ isControlPlane }) => isControlPlane),
  );
  const countsOf = (kind: NodeKind, month: number): number[] =>
    byZone(kinds, kind, months[month]?.counts ?? {});
  const committed = kinds.filter(({ pools }) =>
    pools.some(({ name }) => plan.commitments.some((one) => one.pools.includes(name))),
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
    const shown = changed.length === 0 && cost !== months[month - 1]?.cost ? committed.slice(0, 1) : changed;
    const order = orderMonth(plan, one);
    const [firstOrder, ...laterOrders] = plan.orders.filter((arriving) => arriving.month === month);
    const forRule = firstOrder && mergedOrder(firstOrder, laterOrders);
    const reason = forRule?.ruleNodes ? neededFor(forRule, report, terms) : limit && limitText(limit, terms);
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
        first(reason ?? ""),
      ]);
      return { month, index, cells };
    });
  });
  const around = [firstYearPeak(report, plan) ?? peak, peak].flatMap((one) => [
    rows.findLast(({ month }) => month <= one),
    rows.find(({ month }) => month > one),
  ]);
  const keptMonths = [...around, rows.at(-1)].map((one) => one?.month);
  return {
    title: "When the nodes change",
    footnotes: zoneNotes(kinds, terms),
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

/** Of the first 12 months, returns the one with the most nodes that comes after a rise and just before a fall. */
function firstYearPeak({ pools }: MultiPoolReport, { months }: MonthlyPlan): number | undefined {
  const nodes = months.map(({ counts }) => workersIn(pools, counts));
  const peaks = nodes.slice(0, 13).flatMap((count, month) => {
    const hasRisen = nodes.slice(0, month).some((earlier) => earlier < count);
    return hasRisen && (nodes[month + 1] ?? count) < count ? month : [];
  });
  return greatest(peaks, (month) => nodes[month]);
}

function costHeading({ isMonthly }: Money): string {
  return isMonthly ? "A MONTH" : "COST";
}
