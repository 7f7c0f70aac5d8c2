/** Words the reasons that only a plan of nodes has. Each is one sentence, which for a WARN says what decides it. */

import { sum } from "d3-array";
import type { Reason } from "../../assessment/judgement/reasons.js";
import type { SetAside } from "../../assessment/plan/loss.js";
import { selectorsText } from "../../base/failures/failure-selectors.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import { boundText } from "../../base/metrics/metric-text.js";
import { counted } from "../../base/text-table.js";
import { listText } from "../../base/words.js";
import { lossText } from "../../capacity/detail-text.js";
import type { MonthlyPlan } from "../../capacity/months/plan-months.js";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.js";
import type { CapacityPlan } from "../../capacity/plan-capacity.js";
import { PHASE_TEXTS } from "../../capacity/plan-phases.js";
import { unpricedGroups } from "../../capacity/pools.js";
import { objectiveSubject } from "../data/objective-matrix.js";
import { outagesText } from "../phrases/harms.js";
import { lowerCased } from "../summary/spread.js";
import { podsToday } from "./autoscalers.js";
import { monthName } from "./months.js";
import { conditionText } from "./risks.js";
import { decidingAdvice } from "./single-pool.js";
import type { Terms } from "./words.js";

/** See `PlanWording.sentenceOf`. */
export function planReasonSentence(reason: Reason, plan: CapacityPlan): string | undefined {
  if (plan.kind === "multiPool") return poolsSentence(reason, plan);
  if (reason.kind === "inconclusive" && plan.report.enough) return decidingAdvice(plan, plan.report.enough);
  return reason.kind === "infeasible" || reason.kind === "refuted" ? "" : undefined;
}

const TOO_SMALL = "The plan may be too small, because it";

function poolsSentence(
  { kind, of }: Reason,
  { report, terms, placements, omission }: MultiPoolPlan,
): string | undefined {
  const { byMonth, unfinished = "search", uncounted = [], blockedDrains: [blocked, ...others] = [] } = report;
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
      const more = others.length === 0 ? "" : ` (plan.json lists ${others.length} more)`;
      return `However, kubectl drain would never finish on some nodes, whatever their number: ${blocked}${more}; relax the budget.`;
    }
    default: {
      // This also states the doubts that the trials have about such an outage.
      const outage =
        kind === "simplification" || kind === "doubt"
          ? undefined
          : outagesAsToday.find((one) => one.of === of);
      if (outage === undefined) return undefined;
      const same = outagesAsToday.filter(({ lost }) => lost === outage.lost);
      const when = outage.lost === undefined ? "" : ` when ${lossText(outage.lost, terms)} fails`;
      return `As on today's nodes, ${outagesText(same)}${when}; a run of planned.yaml shows why.`;
    }
  }
}

function lateText(plan: MonthlyPlan): string {
  const short = plan.months.filter(({ missing }) => missing !== undefined);
  const names = short.map(({ month }) => monthName(plan, month));
  const isUnbroken = short.length > 2 && short.every(({ month }, index) => month - index === short[0]?.month);
  const when = isUnbroken ? `From ${names[0]} to ${names.at(-1)}` : `In ${listText(names)}`;
  const most = Math.max(...short.map(({ missing = {} }) => sum(Object.values(missing))));
  return `${when}, ${short.length > 1 && most > 1 ? "up to " : ""}${counted(most, "node is", "nodes are")} missing, because of the lead time; shorten it, or add a rented pool.`;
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
