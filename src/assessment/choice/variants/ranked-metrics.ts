/**
 * Decides by which metrics a study ranks its variants.
 *
 * A failure improves some metrics. For example, a node that is down is not in use, so a policy would gain by having its pods
 * on the nodes that fail. A study of policies therefore ranks by `nodesUsedBeforeFailure` if the user has named `nodesUsed`.
 */

import { beforeFailure, isImprovedByHarm } from "../../../base/metrics/before-failure.ts";
import type { StudyPlan } from "../../../experiments/execution/study-plan.ts";
import type { StudyRun } from "../../../experiments/results/study-runs.ts";
import type { StudyHead } from "../../../experiments/results/study-tables.ts";
import type { EndedRun } from "../../../experiments/runner/runs.ts";

/** A study that compares no policies may well ask what a failure costs, so it keeps the metrics of the whole run. */
export function ranksPoliciesByUse({ tunedAxes, policies, primary, also }: StudyPlan): boolean {
  return (tunedAxes !== undefined || policies.length > 1) && [primary, ...also].some(isImprovedByHarm);
}

/** Puts the metrics before the failure in place of the study's, if every run has them. Those of a study without failures do not. */
export function rankedHead<Head extends StudyHead>(head: Head, ended: readonly EndedRun<StudyRun>[]): Head {
  const isMeasuredBeforeFailure = (run: EndedRun<StudyRun>): boolean =>
    run.status !== "done" || run.read().metrics.some(({ metric }) => metric === "nodesUsedBeforeFailure");
  if (!ranksPoliciesByUse(head) || !ended.every(isMeasuredBeforeFailure)) return head;
  return { ...head, primary: beforeFailure(head.primary), also: head.also.map(beforeFailure) };
}
