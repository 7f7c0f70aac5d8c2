/** Words the reasons that only a plan of nodes has. Each is one sentence, which for a WARN says what decides it. */

import { sum } from "d3-array";
import type { Reason } from "../../assessment/judgement/reasons.ts";
import type { SetAside } from "../../assessment/plan/loss.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { boundText } from "../../base/metrics/metric-text.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { lossText } from "../../capacity/detail-text.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import { PHASE_TEXTS } from "../../capacity/plan-phases.ts";
import { unpricedGroups } from "../../capacity/pools.ts";
import type { UnappliedObjectives } from "../../capacity/unapplied-objectives.ts";
import { objectiveSubject } from "../data/objective-matrix.ts";
import { outagesText } from "../phrases/harms.ts";
import { lowerCased } from "../summary/spread.ts";
import { podsToday } from "./autoscalers.ts";
import { monthName } from "./months.ts";
import { conditionText } from "./risks.ts";
import { decidingAdvice } from "./single-pool.ts";
import type { Terms } from "./words.ts";

/** See `PlanWording.sentenceOf`. */
export function planReasonSentence(reason: Reason, plan: CapacityPlan): string | undefined {
  if (plan.kind === "multiPool") return poolsSentence(reason, plan);
  if (reason.kind === "inconclusive" && plan.report.enough) return decidingAdvice(plan, plan.report.enough);
  return reason.kind === "infeasible" || reason.kind === "refuted" ? "" : undefined;
}

const TOO_SMALL = "The plan may be too small, because it";

function poolsSentence(
  { kind, of }: Reason,
  { report, terms, placements, omission, unapplied }: MultiPoolPlan,
): string | undefined {
  const { byMonth, unfinished = "search", uncounted = [], blockedDrains = [] } = report;
  const { setAside = [], outagesAsToday = [] } = byMonth ?? report;
  const condition = conditionText(placements);
  switch (kind) {
    case "infeasible":
      return "";
    case "refuted":
    case "atRisk":
      return condition && `The plan holds ${condition}.`;
    case "interrupted":
      return `The plan was stopped before finishing ${PHASE_TEXTS[unfinished]}; to continue, repeat the command with --resume.`;
    case "unsimulated":
      // A month that does not get its nodes in time is not simulated.
      return omission?.cause !== "unsimulated" && byMonth?.months.some(({ missing }) => missing)
        ? lateText(byMonth)
        : "This result is based on placement only; drop --no-simulate to test it.";
    case "setAside":
      return `The plan misses ${setAsideText(setAside, terms)}, as do today's nodes and twice the nodes; a run of planned.yaml shows what happens.`;
    case "unappliedObjectives":
      return unapplied && unappliedText(unapplied);
    case "lateNodes":
      return byMonth && lateText(byMonth);
    case "uncountedPods":
      return `${TOO_SMALL} counts ${uncounted.join("; and ")}; add what is missing to the workload.`;
    case "minReplicas":
      return `${TOO_SMALL} starts from the HPA's minReplicas: ${podsToday(report, "minReplicas")}; if more run, set replicas, or pass --usage or --hpa-max.`;
    case "unmanagedPods":
      return `${TOO_SMALL} has no growth for ${listText(byMonth?.projection.exceptions.unmanaged ?? [], 2)}; add the workloads of these pods to the input.`;
    case "unpriced":
      return `The choice and the costs are not reliable, because there is no price for ${listText(unpricedGroups(report.pools))}; set the pool's price.`;
    case "blockedDrain": {
      const [blocked, ...further] = blockedDrains;
      const more = further.length === 0 ? "" : ` (plan.json lists ${further.length} more)`;
      return `However, kubectl drain would never finish on some nodes, whatever their number: ${blocked}${more}; relax the budget.`;
    }
    case "simplification":
    case "doubt":
      return undefined;
    default:
      // This also stands for the other reasons that the trials have about the subject of such an outage.
      return outageAsTodayText(of, outagesAsToday, terms);
  }
}

function unappliedText({ metrics, failures, advisedLosses }: UnappliedObjectives): string {
  const subjects = listText(metrics.map((metric) => lowerCased(objectiveSubject({ metric, of: "cluster" }))));
  const objectivesWere =
    metrics.length === 1 ? `objective for ${subjects} was` : `objectives for ${subjects} were`;
  const step =
    advisedLosses.length > 0
      ? `add --survive ${advisedLosses.join(" ")}`
      : "add the file's failures to a copy of planned.yaml, with any objective that it lacks";
  const aboutMetrics = `The ${objectivesWere} not tested, because the plan simulated no failure; ${step}.`;
  const aboutFailures = `The objectives under ${listText(failures)} were not tested, because a plan tries only the losses of --survive; add these objectives and failures to a copy of planned.yaml.`;
  return [
    ...(metrics.length > 0 ? [aboutMetrics] : []),
    ...(failures.length > 0 ? [aboutFailures] : []),
  ].join(" ");
}

type OutagesAsToday = NonNullable<MultiPoolPlan["report"]["outagesAsToday"]>;

function outageAsTodayText(subject: string, outages: OutagesAsToday, terms: Terms): string | undefined {
  const outage = outages.find(({ of }) => of === subject);
  if (outage === undefined) return undefined;
  const underSameLoss = outages.filter(({ lost }) => lost === outage.lost);
  const when = outage.lost === undefined ? "" : ` when ${lossText(outage.lost, terms)} fails`;
  return `As on today's nodes, ${outagesText(underSameLoss)}${when}; a run of planned.yaml shows why.`;
}

function lateText(plan: MonthlyPlan): string {
  const shortMonths = plan.months.filter(({ missing }) => missing !== undefined);
  const names = shortMonths.map(({ month }) => monthName(plan, month));
  const areConsecutive =
    shortMonths.length > 2 &&
    shortMonths.every(({ month }, index) => month - index === shortMonths[0]?.month);
  const when = areConsecutive ? `From ${names[0]} to ${names.at(-1)}` : `In ${listText(names)}`;
  const missingMax = Math.max(...shortMonths.map(({ missing = {} }) => sum(Object.values(missing))));
  const upTo = shortMonths.length > 1 && missingMax > 1 ? "up to " : "";
  return `${when}, ${upTo}${counted(missingMax, "node is", "nodes are")} missing, because of the lead time; shorten it, or add a rented pool.`;
}

/** For example `the objective for RTO of shop/web (at most 2m under any zone)`. */
function setAsideText(setAside: readonly SetAside[], terms: Terms): string {
  const texts = setAside.flatMap(({ objective, missedBy }) => {
    const { metric, under } = objective;
    const bound = boundText(objective, METRICS.Scenario.find(metric)?.unit ?? "");
    const when = under === undefined ? "" : ` under ${selectorsText(under, terms)}`;
    return missedBy.map((of) => `${lowerCased(objectiveSubject({ metric, of }))} (${bound}${when})`);
  });
  return `the objective for ${listText(texts, 2)}`;
}
