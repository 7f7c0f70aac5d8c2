/** Says which nodes a plan has only for its drain, and what the alternative saves and risks. */
import { sum } from "d3-array";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { DrainSaving } from "../../capacity/drain-saving.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import type { PlanTotals } from "../../capacity/plan-totals.ts";
import { sunkCostOf, workersIn } from "../../capacity/pools.ts";
import { moneyOf } from "./money.ts";
import { periodText } from "./months.ts";

export function drainSavingText(report: MultiPoolReport): string | undefined {
  const { drainSaving } = report;
  if (drainSaving === undefined) return undefined;
  const { planned, alternative, allowPendingIfEvicted } = drainSaving;
  const groups = [...Map.groupBy(report.pools, ({ group }) => group)].flatMap(([group, own]) =>
    workersIn(own, alternative.counts) < workersIn(own, planned.counts) ? group : [],
  );
  const nodes = sum(report.breakdown?.sets ?? [], ({ steps }) => steps.drain);
  const saved = planned.nodes - alternative.nodes;
  const amount = amountText(report, drainSaving);
  const kinds = saved < nodes ? "" : ` of ${listText(groups, 2)}`;
  const need = `${counted(nodes, "node")}${kinds} ${nodes === 1 ? "is" : "are"} only for the drain`;
  const saving =
    saved < nodes
      ? `${saved} of the ${nodes} (${[listText(groups, 2), amount].filter(Boolean).join("; ")})`
      : (amount ?? (nodes === 1 ? "it" : "them"));
  const [change, risk] =
    allowPendingIfEvicted.length === 0
      ? [
          "a plan without --drained",
          `pods can then stay Pending ${report.survive.length > 0 ? "after a loss " : ""}during a drain`,
        ]
      : [
          `spec.plan.allowPendingIfEvicted: [${allowPendingIfEvicted.join(", ")}]`,
          `a replica is then down during a drain${report.survive.length > 0 ? ", and a loss can take another" : ""}`,
        ];
  return `${need}. By placement, ${change} saves ${saving}, but ${risk}.`;
}

function amountText(report: MultiPoolReport, { planned, alternative }: DrainSaving): string | undefined {
  const money = moneyOf(report);
  const purchases = planned.purchases - alternative.purchases;
  if (purchases > 0) return `${money.whole(purchases)} of purchases`;
  if (!money.isMonthly) return undefined;
  // A plan by month keeps its owned nodes.
  const totalOf = ({ costs, counts }: PlanTotals): number =>
    sum(costs, (cost) => money.shown(cost + (report.byMonth ? 0 : sunkCostOf(report, counts))));
  const saved = money.format(totalOf(planned) - totalOf(alternative));
  return `${saved} ${report.byMonth ? `over ${periodText(report.byMonth)}` : "a month"}`;
}
