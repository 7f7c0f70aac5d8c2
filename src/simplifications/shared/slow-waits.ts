/** How long requests and commits waited for the links that a `slow` failure had degraded. */

import type { Micros } from "../../base/units/time.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SharedFacts } from "./facts.ts";
import { slowLinks } from "./run-queries.ts";

export function slowRoundTripsUs(run: OutageRun, facts: SharedFacts): Micros[] {
  return slowLinks(run, facts).map(({ oneWayUs }) => 2 * oneWayUs);
}

/** Returns, for each store whose commits waited on a degraded link, how long they did so on average. */
export function slowCommitsUs({ facts }: OutageRun): Micros[] {
  return (facts.slowedCommits ?? []).map(({ meanUs }) => meanUs);
}
