/** The input for the speed of people: one factor on all the times of all runbooks. */

import { SECOND } from "../../../base/units/time.ts";
import { firstFailureUs } from "../../../outages/recovery-time.ts";
import { withSlowerPeople } from "../changes.ts";
import { hasStage, type MarginOutage } from "../outage.ts";
import {
  clusterInput,
  damagesIn,
  earliestFailureUs,
  type MarginInputRow,
  type MarginSources,
} from "./row.ts";

/** Slower people lose more of damaged data only once its clean copy is gone. That can take days, which are slow to simulate. */
const DAMAGE_FACTOR_MAX = 10;

export function people(sources: MarginSources): MarginInputRow[] {
  const recoverySpans = sources.outages.flatMap(({ run }) => run.failures).flatMap(({ users = [] }) => users);
  const responders = new Set(recoverySpans.flatMap(({ runbook }) => runbook ?? []));
  const isLossByDamage = ({ run, losses }: MarginOutage): boolean =>
    [...losses.keys()].some((of) => damagesIn(run, of).length > 0);
  return [
    {
      ...clusterInput("people", "actors", "factor", 1),
      ...(sources.outages.some(isLossByDamage) && { max: DAMAGE_FACTOR_MAX }),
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
