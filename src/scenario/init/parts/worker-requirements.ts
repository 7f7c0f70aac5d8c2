/**
 * What a generated scenario requires if no Service has traffic, so that no RTO can be measured.
 *
 * Every workload must get its pods back without the repair. One with several pods may have some wait, as it does if they must be
 * spread over the zones. So may a Job, which is not meant to keep running. If all pods of a workload wait, that is
 * still a WARN (`noRunningPod`).
 */

import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { topLevelObjects } from "../../../kube/rules/snapshot/workloads.ts";
import { isWorkload, subjectOf, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import type { ExceptionInput } from "../../schema/requirements.ts";
import type { ScenarioSpec } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

const TEXT = "each workload only needs a running pod again before the repair, since no Service has traffic";
const WAITING: ExceptionInput["harms"] = ["pending", "unreplaced"];

export function workerRequirementsPart({
  objects,
  survivable,
}: Pick<ClusterFacts, "objects" | "survivable">): Contribution {
  const except = topLevelObjects(objects)
    .filter(isWorkload)
    .filter((workload) => workload.kind === "Job" || workloadSize(workload) !== 1)
    .map((workload) => ({ of: subjectOf(workload), harms: WAITING }));
  const recoverFrom = survivable?.map(({ failureClass }) => failureClass);
  return {
    spec: { requirements: { ...(recoverFrom && { recoverFrom }), ...(except.length > 0 && { except }) } },
    comments: { requirements: "an assumption; write what your workloads must achieve" },
    assumptions: [{ text: TEXT, field: "requirements", decidesResult: true }],
  };
}

/** Whether the requirements are still those that `init` assumed. */
export function hasAssumedRequirements({ assumptions = [], requirements }: ScenarioSpec): boolean {
  if (requirements === undefined || !assumptions.some(({ text }) => text === TEXT)) return false;
  const { recoverFrom: _, except = [], ...others } = requirements;
  return Object.keys(others).length === 0 && except.every(({ harms }) => isDeepEqual(harms, WAITING));
}
