/** The input for the speed of people: one factor on all the times of all runbooks. */

import { SECOND } from "../../../base/units/time.js";
import { firstFailureUs } from "../../../outages/recovery-time.js";
import { withSlowerPeople } from "../changes.js";
import { hasStage, type MarginOutage } from "../outage.js";
import { clusterInput, earliestFailureUs, type MarginInputRow, type MarginSources } from "./row.js";

export function people(sources: MarginSources): MarginInputRow[] {
  const recoverySpans = sources.outages.flatMap(({ run }) => run.failures).flatMap(({ users = [] }) => users);
  const responders = new Set(recoverySpans.flatMap(({ runbook }) => runbook ?? []));
  return [
    {
      ...clusterInput("people", "actors", "factor", 1),
      tookPart: (outage) =>
        runbookSecondsIn(outage) > 0 || hasStage(outage, "triggered", "reacted", "step", "shifted"),
      estimate: (outage, spareSeconds) => 1 + spareSeconds / (runbookSecondsIn(outage) || outage.seconds),
      canAffect: ({ runbooks }) => runbooks !== undefined,
      inModel: (model, factor) => withSlowerPeople(model, factor, responders, earliestFailureUs(sources)),
    },
  ];
}

/** The longest time that a runbook has taken during the outage. Later steps, such as those of a failback, are left out. */
function runbookSecondsIn({ run, seconds }: MarginOutage): number {
  const failureUs = firstFailureUs(run);
  const outageEndUs = failureUs + (seconds + 1) * SECOND;
  const spentUs = (run.runbooks ?? []).map(({ sinceUs, steps }) => {
    const lastStep = steps.findLast(({ actedUs = Infinity }) => actedUs <= outageEndUs);
    return (lastStep?.actedUs ?? 0) - Math.max(failureUs, sinceUs);
  });
  return Math.max(0, ...spentUs) / SECOND;
}
