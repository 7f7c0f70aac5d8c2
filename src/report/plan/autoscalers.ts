/** Says what a plan assumes of the workloads with a HorizontalPodAutoscaler. */

import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { ReplicasToday } from "../../capacity/autoscaled-replicas.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";

export function autoscalerAssumptions(report: MultiPoolReport): string[] {
  const [measured, loaded] = [podsToday(report, "measured"), podsToday(report, "load")];
  return [
    measured !== "" && `today's load is ${measured}, as measured (--usage)`,
    loaded !== "" && `today's load is ${loaded}, which the HPA needs for the traffic (workload.load)`,
  ].filter((text) => text !== false);
}

/** For example `12 pods of shop/web`. */
export function podsToday({ autoscaled }: MultiPoolReport, source: ReplicasToday["source"]): string {
  const texts = autoscaled.flatMap(({ workload, today }) =>
    today?.source === source ? `${counted(today.replicas, "pod")} of ${workload}` : [],
  );
  return texts.length === 0 ? "" : listText(texts, 2);
}
