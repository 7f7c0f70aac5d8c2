/** Takes the run without failures from the beginning of the run itself, if its cluster was at rest until then (../rest.ts). */

import type { Micros } from "../../base/units/time.ts";
import type { PairedRuns, UserRecord } from "../paired-runs.ts";
import type { SuccessHistory } from "../requests/success-history.ts";
import { isBelow, type OutageRules } from "./outage-periods.ts";

export function withOwnControl(paired: PairedRuns, record: UserRecord, rules: OutageRules): PairedRuns {
  if (paired.atRestUntilUs === undefined) return paired;
  // The load step that contains the failure begins before it.
  const untilUs = paired.atRestUntilUs - rules.lagUs;
  const histories = new Map(
    Array.from(record.histories, ([of, history]) => [of, historyBefore(history, untilUs)] as const),
  );
  const causes = record.causes.filter(({ fromUs }) => fromUs < untilUs);
  const wasHealthy =
    causes.every((cause) => cause.untilUs < untilUs) &&
    [...histories.values()].every(({ successRates }) => !isBelow(successRates.at(-1) ?? 0, 1, rules));
  return wasHealthy ? { ...paired, withoutFailures: () => ({ histories, causes }) } : paired;
}

/** The last success rate lasts for ever. */
function historyBefore(history: SuccessHistory, untilUs: Micros): SuccessHistory {
  const atUs = history.atUs.filter((us) => us < untilUs);
  return {
    ...history,
    atUs,
    successRates: history.successRates.slice(0, atUs.length),
    outcomes: history.outcomes.slice(0, atUs.length),
  };
}
