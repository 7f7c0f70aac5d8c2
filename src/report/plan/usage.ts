/** Says what a plan for measured use saves against today's requests, in total and for each workload. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.ts";
import { listText, rangeText } from "../../base/words.ts";
import {
  type MeasuredResource,
  RESOURCES,
  type UsageReport,
  type WorkloadUsage,
} from "../../capacity/measured-use.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { samplesNeeded, USUAL_PERCENTILE } from "../../capacity/percentile.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import { sunkCostOf, workersIn } from "../../capacity/pools.ts";
import type { PlanTable } from "./answer.ts";
import { moneyOf } from "./money.ts";
import { totalOf } from "./months.ts";
import { purchasesOf } from "./purchases.ts";
import { percent } from "./words.ts";

/** Spikes are mentioned if they make up this fraction of all measured use. */
const SPIKES_MIN = 0.05;

export function usageCondition({ workloads }: UsageReport): string {
  const above = workloads.filter(isAboveRequest).map(({ workload }) => workload);
  const higher =
    above.length === 0 ? "" : `, which is above the request for ${listText(above.toReversed(), 1)}`;
  return `the requests are set to the measured use${higher}`;
}

export function usageNotes(report: MultiPoolReport, usage: UsageReport, isFeasible: boolean): string[] {
  const { workloads, percentile } = usage;
  const needed = samplesNeeded(percentile ?? 100);
  const few = workloads.flatMap(({ workload, cpu }) => (cpu && cpu.samples < needed ? workload : []));
  const held = workloads.flatMap((one) =>
    RESOURCES.flatMap((resource) => {
      const { planned = 0, targetUtilisation } = one[resource] ?? {};
      const request = `${amountText(planned, resource)} ${resource === "cpu" ? "CPU" : resource}`;
      return targetUtilisation ? `${request} for ${one.workload} (target ${percent(targetUtilisation)})` : [];
    }),
  );
  return [
    isFeasible && savingText(report),
    held.length > 0 &&
      `The plan requests more than the use where the HPA would otherwise add pods: ${listText(held, 2)}.`,
    few.length > 0 &&
      `There are too few samples for a p${percentile}, which needs ${needed} of one pod, so the peak counts for ${listText(few, 1)}. Export a week from Prometheus.`,
    percentile !== undefined &&
      workloads.every(({ cpu }) => cpu === undefined) &&
      "--percentile has no effect, because it applies to CPU, and only memory was measured.",
    ...RESOURCES.map((resource) => spikesText(workloads, resource)),
  ].filter((line) => line !== false);
}

/** A shortened table keeps the total, and the last workload that uses more than it requests. */
export function usageTable({ workloads, percentile, unmeasured }: UsageReport): PlanTable {
  const rows = workloads.map((one) => {
    const cells = RESOURCES.flatMap((resource) => {
      const change = one[resource];
      const amounts = change && [change.request, change.use, one.saving[resource]];
      return amounts?.map((value) => amountText(value, resource)) ?? ["-", "-", "-"];
    });
    return [one.workload, String(one.pods), ...cells];
  });
  const total = (resource: MeasuredResource): number => sum(workloads, ({ saving }) => saving[resource]);
  const totals = RESOURCES.flatMap((resource) => ["", "", amountText(total(resource), resource)]);
  const samples = workloads.flatMap(({ cpu, memory }) => (cpu ?? memory)?.samples ?? []);
  const hasPercentile =
    percentile !== undefined && samples.some((count) => count >= samplesNeeded(percentile));
  const use = hasPercentile ? `P${percentile}` : "PEAK";
  return {
    title: "Requests and measured use",
    header: ["WORKLOAD", "PODS", "CPU REQUEST", use, "SAVING", "MEMORY REQUEST", "PEAK", "SAVING"],
    rows: [...rows, ["total", String(sum(workloads, ({ pods }) => pods)), ...totals]],
    kept: [workloads.findLastIndex(isAboveRequest), rows.length],
    gap: 2,
    footnotes: [
      `Use of the busiest pod (${rangeText(samples, "sample")}); saving of all pods. All rows: ${PLAN_FILES.usage}`,
      ...(unmeasured.length === 0 ? [] : [`Not measured: ${listText(unmeasured, 2)}`]),
    ],
  };
}

/** Compares the plan with the one that today's requests need. For months, the nodes are those of the largest month. */
function savingText(report: MultiPoolReport): string | false {
  const { pools, plan, byMonth, byRequests, monthsByRequests } = report;
  const money = moneyOf(report);
  const overMonths = (of: MonthlyPlan) => ({
    nodes: Math.max(...of.months.slice(1).map(({ counts }) => workersIn(pools, counts))),
    figure: totalOf(of.months.slice(1), money),
  });
  const own = byMonth
    ? overMonths(byMonth)
    : { nodes: workersIn(pools, plan.search.counts ?? {}), figure: money.shown(plan.search.cost) };
  const other =
    monthsByRequests && monthsByRequests.obstacle === undefined
      ? overMonths(monthsByRequests)
      : byRequests && { nodes: byRequests.nodes, figure: money.shown(byRequests.cost) };
  if (other === undefined)
    return !report.stopped && "For today's requests, no nodes were found that are enough.";
  const sunk = byMonth ? 0 : sunkCostOf(report, plan.search.counts ?? {}) - (byRequests?.sunkCost ?? 0);
  const [nodes, saved] = [other.nodes - own.nodes, other.figure - own.figure - money.shown(sunk)];
  const period = byMonth ? ` in ${counted(byMonth.length, "month")}` : money.isMonthly ? " a month" : "";
  const need = `By placement, today's requests take ${byMonth ? "up to " : ""}${counted(other.nodes, "node")}`;
  const change = `this plan has ${nodes === 0 ? "as many" : `${Math.abs(nodes)} ${nodes < 0 ? "more" : "fewer"}`}`;
  if (!(byMonth ? money.isMonthly : money.isPriced)) return `${need}; ${change}.`;
  const cost = saved < 0 ? `costs ${money.format(-saved)} more` : `saves ${money.format(saved)}`;
  const [bought, boughtOwn] = [monthsByRequests, byMonth].map((one) => one && purchasesOf(one).cost);
  if (bought && boughtOwn !== undefined)
    return `${need}, with ${money.whole(bought)} of purchases; ${change}, with ${money.whole(boughtOwn)}, and ${cost}${period}.`;
  return `${need} (${money.format(other.figure)}${period}); ${change} and ${cost}.`;
}

function spikesText(workloads: readonly WorkloadUsage[], resource: MeasuredResource): string | false {
  const excessOf = ({ pods, ...one }: WorkloadUsage): number => {
    const { use = 0, withoutSpikes = use } = one[resource] ?? {};
    return pods * (use - withoutSpikes);
  };
  const spiky = workloads.filter((one) => excessOf(one) > 0).sort((a, b) => excessOf(b) - excessOf(a));
  const total = sum(workloads, (one) => one.pods * (one[resource]?.use ?? 0));
  if (sum(spiky, excessOf) <= SPIKES_MIN * total) return false;
  const { peak = 0, withoutSpikes = 0 } = spiky[0]?.[resource] ?? {};
  const advice =
    resource === "cpu"
      ? `--percentile ${USUAL_PERCENTILE} leaves them out.`
      : "They count with any --percentile, because a pod without enough memory is killed.";
  const names = spiky.map(({ workload }) => workload);
  return `A few spikes decide the ${resource === "cpu" ? "CPU" : resource} of ${listText(names, 1)} (peak ${amountText(peak, resource)}, p${USUAL_PERCENTILE} ${amountText(withoutSpikes, resource)}). ${advice}`;
}

function isAboveRequest({ saving }: WorkloadUsage): boolean {
  return saving.cpu < 0 || saving.memory < 0;
}

/** In cores, or in Mi or Gi. */
export function amountText(value: number, resource: MeasuredResource): string {
  const [size, unit] =
    resource === "cpu" ? [1, ""] : Math.abs(value) < 2 ** 30 ? [2 ** 20, "Mi"] : [2 ** 30, "Gi"];
  const scaled = value / size;
  return `${Number(Math.abs(scaled) >= 100 ? scaled.toFixed(0) : scaled.toPrecision(3))}${unit}`;
}
