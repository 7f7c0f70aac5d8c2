/** Says why a plan gives the zones of one kind of node different counts. */
import { termFor } from "../../base/topology-terms.ts";
import { listText } from "../../base/words.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { poolNames } from "./resources.ts";
import { shortfallText, type Terms } from "./words.ts";

export function unevenZonesText({ unevenZones, pools }: MultiPoolReport, terms: Terms): string | undefined {
  if (unevenZones === undefined) return undefined;
  const { cause } = unevenZones;
  const head = `The counts of ${listText(poolNames(pools, unevenZones.pools))} differ by ${termFor("centre", terms)}`;
  if (cause === undefined) return `${head} because of the limits, ratios or prices of the pools.`;
  return typeof cause === "string"
    ? `${head} because the plan needs ${cause}.`
    : `${head}: with even counts, ${shortfallText(cause, terms)}.`;
}
