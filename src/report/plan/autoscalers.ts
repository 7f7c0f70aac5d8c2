/** Says what a plan assumes and requires of the workloads with a HorizontalPodAutoscaler. */

import { counted } from "../../base/text-table.js";
import { listText } from "../../base/words.js";
import type { ReplicasToday } from "../../capacity/autoscaled-replicas.js";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.js";
import { monthName } from "./months.js";

export function autoscalerWarnings(report: MultiPoolReport): string[] {
  const { byMonth } = report;
  const atMinimum = podsToday(report, "minReplicas");
  const raises = byMonth?.projection.exceptions.maxReplicas ?? [];
  const texts = raises.map(({ workload, now, needed }) => `${workload} from ${now} to ${needed}`);
  return [
    atMinimum !== "" &&
      `The plan may be too small, because it starts from the HPA's minReplicas: ${atMinimum}. If more run, set replicas, or pass --usage or --hpa-max.`,
    byMonth !== undefined &&
      raises.length > 0 &&
      `Before ${monthName(byMonth, Math.min(...raises.map(({ month }) => month)))}, raise the maxReplicas of ${listText(texts, 2)}.`,
  ].filter((line) => line !== false);
}

export function autoscalerAssumptions(report: MultiPoolReport): string[] {
  const [measured, loaded] = [podsToday(report, "measured"), podsToday(report, "load")];
  return [
    measured !== "" && `today's load is ${measured}, as measured (--usage)`,
    loaded !== "" && `today's load is ${loaded}, which the HPA needs for the traffic (workload.load)`,
  ].filter((text) => text !== false);
}

/** For example `12 pods of shop/web`. */
function podsToday({ autoscaled }: MultiPoolReport, source: ReplicasToday["source"]): string {
  const texts = autoscaled.flatMap(({ workload, today }) =>
    today?.source === source ? `${counted(today.replicas, "pod")} of ${workload}` : [],
  );
  return texts.length === 0 ? "" : listText(texts, 2);
}
