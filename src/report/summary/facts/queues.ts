/** Which rule made Kueue preempt the Workloads of a ClusterQueue. */
import type { PreemptionReason } from "../../../base/metrics/queues.ts";
import { rangeText } from "../../../base/words.ts";
import type { Fact, FactSources } from "./fact.ts";

/** `by` is the ClusterQueue of the Workload that took the quota. Its spec has the named field. */
const RULES: Readonly<Record<PreemptionReason, (by: string) => string>> = {
  InClusterQueue: () => "for other Workloads of that queue (preemption.withinClusterQueue)",
  InCohortReclamation: (by) =>
    `so that ClusterQueue ${by} could reclaim its quota (preemption.reclaimWithinCohort)`,
  InCohortReclaimWhileBorrowing: (by) =>
    `so that ClusterQueue ${by} could borrow (preemption.borrowWithinCohort)`,
  InCohortFairSharing: (by) => `because ClusterQueue ${by} had a smaller share of the cohort (Fair Sharing)`,
};

export function preemptionFacts({ results }: FactSources): Fact[] {
  // A run has one row for each flavor and resource of a queue, and they all have the same preemptions.
  const entries = results.runs.flatMap(({ queues = [] }) =>
    [...new Map(queues.map((row) => [row.clusterQueue, row.facts.preemptions]))].flatMap(
      ([queue, preemptions]) => preemptions.map((preemption) => ({ queue, ...preemption })),
    ),
  );
  const groups = [...Map.groupBy(entries, ({ queue, reason, by }) => `${queue} ${reason} ${by}`).values()];
  const most = (group: typeof entries): number => Math.max(...group.map(({ count }) => count));
  return groups
    .sort((a, b) => most(b) - most(a))
    .flatMap((group) =>
      group.slice(0, 1).map(({ queue, reason, by }): Fact => {
        const times =
          most(group) === 1
            ? "once"
            : rangeText(
                group.map(({ count }) => count),
                "time",
              );
        const often =
          group.length < results.runs.length ? ` (in ${group.length} of ${results.runs.length} runs)` : "";
        const sentence = `Kueue preempted a Workload of ClusterQueue ${queue} ${times}, ${RULES[reason](by)}${often}.`;
        return { severity: "detail", isFinding: true, sentences: [sentence], startsWithName: true };
      }),
    );
}
