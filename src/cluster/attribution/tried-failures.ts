/**
 * Chooses the failures that get a paired run of their own. A long run has hundreds, so most are blamed by traced links.
 *
 * The two methods can disagree, so the choice for one failure must not depend on an unrelated one. It therefore ignores
 * what begins later, and failures that take nothing have a separate allowance.
 */
import type { Micros } from "../../base/units/time.ts";
import type { Suspect } from "./counterfactuals.ts";
import type { OutageRules, Stretch } from "./outage-periods.ts";

export const TRIED_MAX = 8;

export interface TriedFailures {
  readonly suspects: ReadonlySet<Suspect>;
  /** Harm that begins from this time on is blamed by traced links alone. */
  readonly untilUs: Micros;
}

/** `suspects` are in order of time. */
export function triedAmong(suspects: readonly Suspect[]): TriedFailures {
  const takesNothing = (one: Suspect): boolean => !one.mayNeedRunbook && one.degradesUntilUs === undefined;
  const taking = suspects.filter((one) => !takesNothing(one));
  const untilUs = taking[TRIED_MAX]?.atUs ?? Infinity;
  const others = suspects.filter((one) => takesNothing(one) && one.atUs < untilUs);
  return { suspects: new Set([...taking.slice(0, TRIED_MAX), ...others.slice(0, TRIED_MAX)]), untilUs };
}

/** Returns the outages that begin in time to be tried, and those that join them if several Services count as one. */
export function triedOutages(
  outages: readonly Stretch[],
  tried: TriedFailures,
  { recoveryHoldUs }: OutageRules,
): Stretch[] {
  const found: Stretch[] = [];
  let limitUs = tried.untilUs;
  for (const outage of outages.toSorted((a, b) => a.fromUs - b.fromUs)) {
    if (outage.fromUs >= limitUs) break;
    found.push(outage);
    limitUs = Math.max(limitUs, outage.untilUs + recoveryHoldUs);
  }
  return found;
}
