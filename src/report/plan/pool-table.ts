/** The nodes of a plan for today's load. It is the answer itself, so the terminal never leaves out a row. */

import { sum } from "d3-array";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { workersIn } from "../../capacity/pools.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { PlanTable } from "./answer.ts";
import { costToday, type Money } from "./money.ts";
import type { NodeKind } from "./months.ts";
import type { Terms } from "./words.ts";
import { byZone, poolKindsOf, zoneNotes, zonesHeading, zonesOf } from "./zone-counts.ts";

interface PoolRow {
  readonly name: string;
  readonly type?: string | undefined;
  readonly today: string;
  readonly planned: string;
  readonly zones?: string;
}

/** One row stands for the pools of one name and machine type in all zones. */
export function poolTable(report: MultiPoolReport, counts: Counts, money: Money, terms: Terms): PlanTable {
  const { now } = report;
  const nodesOf = ({ pools }: NodeKind, of: Counts): number => sum(pools, ({ name }) => of[name]);
  const kinds = poolKindsOf(report.pools).filter((kind) => nodesOf(kind, now) + nodesOf(kind, counts) > 0);
  const poolRows = [...Map.groupBy(kinds, ({ name }) => name).values()].flat().map(
    (kind): PoolRow => ({
      name: kind.name,
      type: kind.type,
      today: String(nodesOf(kind, now)),
      planned: String(nodesOf(kind, counts)),
      zones: byZone(kinds, kind, counts).join("+"),
    }),
  );
  const hasTypes = kinds.some(({ type }) => type !== undefined);
  const hasZones = zonesOf(kinds).length > 1;
  const cellsOf = ({ name, type = "", today, planned, zones = "" }: PoolRow): string[] => [
    name,
    ...(hasTypes ? [type] : []),
    today,
    planned,
    ...(hasZones ? [zones] : []),
  ];
  const rows = [
    ...poolRows,
    ...(kinds.length > 1 ? [totalRow(report, counts)] : []),
    ...costRows(report, money),
  ];
  return {
    title: "Node pools",
    header: cellsOf({
      name: "POOL",
      type: "TYPE",
      today: "TODAY",
      planned: "PLAN",
      zones: zonesHeading(terms),
    }),
    labelColumns: hasTypes ? 2 : 1,
    rows: rows.map(cellsOf),
    kept: [...rows.keys()],
    footnotes: zoneNotes(kinds, terms),
  };
}

function totalRow({ pools, now }: MultiPoolReport, counts: Counts): PoolRow {
  return {
    name: pools.some(({ isControlPlane }) => isControlPlane) ? "workers" : "total",
    today: String(workersIn(pools, now)),
    planned: String(workersIn(pools, counts)),
  };
}

function costRows(report: MultiPoolReport, money: Money): PoolRow[] {
  const today = costToday(report);
  const costRow = (name: string, months: number): PoolRow => {
    const text = (cost: number): string => money.format(months * (money.shown(cost) + money.fixed));
    return {
      name,
      today: today === undefined ? "no price" : text(today),
      planned: text(report.plan.search.cost),
    };
  };
  const fixed = money.format(money.fixed);
  const totals = money.isMonthly
    ? [costRow("cost a month", 1), costRow("cost a year", 12)]
    : [costRow("cost", 1)];
  return [
    ...(money.fixed > 0 ? [{ name: "fixed prices", today: fixed, planned: fixed }] : []),
    ...(money.isPriced ? totals : []),
  ];
}
