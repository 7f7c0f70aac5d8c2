/** The peak has the least free capacity, but few replicas gather more easily. A plan therefore challenges each simulated month. */

import { least } from "d3-array";
import { decidingMisses } from "../../assessment/challenge/risks.ts";
import { asCandidate, joinedFindings } from "../../assessment/choice/candidates.ts";
import { present } from "../../base/assert.ts";
import { type CalendarMonth, monthText } from "../../base/units/calendar.ts";
import { listText, nameText } from "../../base/words.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import type { ChallengeContext, PlanRisks } from "../risks.ts";
import type { Proof } from "../verifier.ts";
import { peakMonth } from "./resources.ts";
import type { Timeline } from "./timeline.ts";

/** Returns the peak, and further months until each workload has its fewest replicas in one of them. */
export function extremeMonths(months: readonly number[], timeline: Timeline): number[] {
  const peak = peakMonth(timeline, months);
  const chosen = peak === undefined ? [] : [peak];
  const sizes = months.flatMap((month) => sizesIn(month, timeline));
  for (const own of Map.groupBy(
    sizes.filter(({ size }) => size > 0),
    ({ of }) => of,
  ).values()) {
    const fewest = present(
      least(own, ({ size }) => size),
      "a group has a member",
    );
    if (!own.some(({ month, size }) => size === fewest.size && chosen.includes(month)))
      chosen.push(fewest.month);
  }
  return chosen;
}

export function challengeContextIn(
  month: number,
  months: readonly number[],
  timeline: Timeline,
  context: ChallengeContext,
): ChallengeContext {
  return { ...context, depth: extremeMonths(months, timeline).includes(month) ? "full" : "doubts" };
}

/** Explains a missed objective in a month whose low load leaves a workload with a single replica. */
export function shrunkText(failed: Proof | undefined, month: number, timeline: Timeline): string | undefined {
  const singleIn = (one: number): string[] =>
    sizesIn(one, timeline).flatMap(({ of, size }) => (size === 1 ? of : []));
  const today = singleIn(0);
  const names = listText(
    singleIn(month)
      .filter((of) => !today.includes(of))
      .map((of) => nameText(of)),
    3,
  );
  if (!failed?.missed?.length || names === "") return undefined;
  return `the lower load leaves one replica of ${names}, and the simulation misses an objective (${failed.detail}); keep two replicas with minReplicas, or with a column of the forecast`;
}

function sizesIn(month: number, timeline: Timeline): { month: number; of: string; size: number }[] {
  const workloads = timeline.plannerIn(month).cluster.objects.filter(isWorkload);
  return workloads.map((one) => ({ month, of: subjectOf(one), size: workloadSize(one) ?? 0 }));
}

const WORST_FIRST: readonly PlanRisks["inNewCluster"][] = ["missed", "missedAsToday", "met"];

/** Keeps one risk of each subject: the one that decides most, and of equal ones that of the peak. */
export function monthlyRisks(
  byMonth: ReadonlyMap<number, PlanRisks>,
  { peak, start }: { readonly peak: number | undefined; readonly start: CalendarMonth | undefined },
): PlanRisks {
  const parts = [...byMonth]
    .sort(([a], [b]) => Number(b === peak) - Number(a === peak))
    .map(([month, found]): PlanRisks => {
      if (month === peak) return found;
      const name = `the load of ${start === undefined ? `month ${month}` : monthText(start + month - 1)}`;
      const { findings, bases } = asCandidate(
        { findings: found, bases: found.bases },
        name,
        `month-${month}`,
      );
      return { ...findings, bases };
    })
    .sort((a, b) => WORST_FIRST.indexOf(a.inNewCluster) - WORST_FIRST.indexOf(b.inNewCluster));
  const all = joinedFindings(parts);
  const bySubject = Map.groupBy(all.risks, ({ of }) => of);
  return {
    ...present(parts[0], "a month was challenged"),
    ...all,
    risks: [...bySubject.values()].flatMap(
      (own) => own.find((risk) => decidingMisses(risk).length > 0) ?? own.slice(0, 1),
    ),
    bases: Object.fromEntries(parts.flatMap(({ bases }) => Object.entries(bases))),
  };
}
