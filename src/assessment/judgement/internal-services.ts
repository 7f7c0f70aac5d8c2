/**
 * Decides what the harm to an internal Service without an objective does to the label.
 *
 * Such a Service has traffic only because `workload.defaultTraffic` gives it to all, so its outage need not be one for users.
 * - If the requests of a Service with an objective need it, that objective judges its outages.
 * - If the input shows it to be auxiliary, nothing that happens to it counts. Nor do the stuck pods of an auxiliary worker.
 * - Otherwise an address that is built into an image may lead to it. An outage within the longest RTO would do no harm even
 *   then. Any other harm gives a WARN of the lowest rank.
 *
 * For example, `web` has an RTO objective of 2 minutes, and recovers in 50 seconds. If `grafana` is down until the repair, and
 * `sync` for 50 seconds, the label is PASS. If `sync` is down for 6 minutes, it is WARN.
 */

import { boundsAny } from "../../base/objective-subjects.ts";
import type { InternalService } from "../../base/service-roles.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { harmKindOf } from "./harm-kind.ts";
import { longestRtoSeconds } from "./long-outages.ts";
import { type InternalHarm, isInternalHarm, type Reason } from "./reasons.ts";
import { REQUEST_METRICS, type Requirements } from "./requirements.ts";

/** `applying` are the objectives for the failure that the reasons are about. */
export function withInternalServices(
  reasons: readonly Reason[],
  applying: readonly Objective[],
  { objectives, internalServices = [], auxiliaryWorkers = [] }: Requirements,
): readonly Reason[] {
  const onRequests = applying.filter(({ metric }) => REQUEST_METRICS.includes(metric));
  const boundsWorkers = applying.some(({ metric }) => metric === "timeWithoutPods");
  if (onRequests.length === 0 && !boundsWorkers) return reasons;
  const hasObjective = (subjects: readonly string[]): boolean =>
    objectives.some(
      (objective) => REQUEST_METRICS.includes(objective.metric) && boundsAny(objective, subjects),
    );
  const isCovered = ({ neededBy }: InternalService): boolean =>
    onRequests.some((objective) => boundsAny(objective, neededBy));
  return reasons.flatMap((reason): Reason[] => {
    if (harmKindOf(reason) === undefined && !isInternalHarm(reason)) return [reason];
    if (auxiliaryWorkers.includes(reason.of) && harmKindOf(reason) === "state")
      return objectives.some((objective) => boundsAny(objective, [reason.of])) ? [reason] : [];
    const services = internalServices.filter(
      ({ of, workloads }) => of === reason.of || workloads.includes(reason.of),
    );
    if (
      services.length === 0 ||
      services.some(({ of, workloads }) => hasObjective(["cluster", of, ...workloads]))
    )
      return [reason];
    const isNeeded = services.some(({ neededBy }) => neededBy.length > 0);
    if (!isNeeded && services.every(({ isAuxiliary }) => isAuxiliary)) return [];
    if (!isInternalHarm(reason)) return [reason];
    // An objective does not show pods that are stuck while their Service still answers.
    if (isNeeded) return harmKindOf(reason) !== "state" && services.some(isCovered) ? [] : [reason];
    return isWithinRto(reason, applying) ? [] : [{ kind: "internalHarm", of: reason.of, reason }];
  });
}

/** An outage that a failure caused, and that is too long, has a further reason. */
function isWithinRto(reason: InternalHarm, applying: readonly Objective[]): boolean {
  const allowedSeconds = longestRtoSeconds(applying);
  if (reason.kind !== "uncoveredOutage" || allowedSeconds === undefined) return false;
  return reason.secondsAnyway === undefined || reason.secondsAnyway <= allowedSeconds;
}
