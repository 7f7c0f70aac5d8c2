/** Says which growth a plan assumes, and which workloads it does not apply to. */

import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { ProjectionReport } from "../../capacity/months/exceptions.ts";
import type { GrowthReach } from "../../capacity/months/timeline.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { autoscalerAssumptions } from "./autoscalers.ts";
import { procurementAssumptions } from "./procurement.ts";
import { percent } from "./words.ts";

/** For example `4 % growth per month`. */
export function growthText({ rate, rateOf, hasForecast }: ProjectionReport): string {
  if (hasForecast) return "the forecast";
  const named = Object.entries(rateOf).map(([name, own]) => `${percent(own)} for ${name}`);
  if (rate === undefined) return `a monthly growth of ${listText(named)}`;
  return `${percent(rate)} growth per month${named.length === 0 ? "" : ` (${listText(named)})`}`;
}

export function lastingText({ months, limited }: Pick<GrowthReach, "months" | "limited">): string {
  return `${limited ? "more than " : ""}${counted(months, "month")}`;
}

/** The plan's assumptions, with those about ownership and growth first. plan.json has the complete lists of workloads. */
export function assumptionsOf(report: MultiPoolReport): string[] {
  const { growth, byMonth, assumptions } = report;
  const projection = (byMonth ?? growth)?.projection;
  const procurement = byMonth === undefined ? [] : procurementAssumptions(report, byMonth);
  return [
    ...autoscalerAssumptions(report),
    ...procurement.slice(0, 1),
    ...(byMonth === undefined ? [] : [`the load follows ${growthText(byMonth.projection)}`]),
    ...procurement.slice(1),
    ...(projection === undefined ? [] : growthAssumptions(projection, byMonth !== undefined)),
    ...assumptions,
  ];
}

/** A plan over months warns of maxReplicas and of the pods without a workload instead. */
function growthAssumptions(
  { exceptions, ofScenario, hasForecast }: ProjectionReport,
  isMonthly: boolean,
): string[] {
  const { rates = {}, replaced = [] } = ofScenario ?? {};
  const option = hasForecast ? "the forecast" : "the command line";
  const { larger, withoutGrowth, roundedAway, unmanaged, aboveMaxReplicas, quotas, hasArrivals } = exceptions;
  const about = (names: readonly string[], text: (list: string) => string): string[] =>
    names.length === 0 ? [] : [text(listText(names, 2))];
  return [
    ...about(Object.keys(rates), (list) => `spec.plan.growth gives the growth of ${list}`),
    ...about(replaced, (list) => `${option} replaces spec.plan.growth for ${list}`),
    ...about(isMonthly ? [] : aboveMaxReplicas, (list) => `maxReplicas is raised for ${list}`),
    ...about(quotas, (list) => `the ResourceQuota ${list} is raised`),
    ...about(larger, (list) => `larger pods, not more, for ${list} (stateful)`),
    ...about(withoutGrowth, (list) => `no growth for ${list} (--growth-of)`),
    ...about(roundedAway, (list) => `no further replica of ${list} (under half a pod of growth)`),
    ...about(isMonthly ? [] : unmanaged, (list) => `no growth for ${list} (no known controller)`),
    ...(hasArrivals ? ["CronJobs and arrivals do not grow, and only the simulation includes them"] : []),
  ];
}
