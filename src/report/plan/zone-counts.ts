/** Shows the nodes of one kind in all zones as one cell, such as `5+5+4`. */

import { sum } from "d3-array";
import { termFor } from "../../base/topology-terms.ts";
import type { PlanPool } from "../../capacity/pools.ts";
import { type Counts, centreOfPool } from "../../placement/pools/counts.ts";
import type { NodeKind } from "./months.ts";
import type { Terms } from "./words.ts";

/**
 * A kind has the pools of one name and machine type in all zones. A type of `--types` has the name of the pool that it
 * replaces.
 */
export function poolKindsOf(all: readonly PlanPool[]): (NodeKind & { readonly type: string | undefined })[] {
  return [...Map.groupBy(all, ({ group, type = "" }) => `${group} ${type}`).values()].flatMap((pools) =>
    pools[0] ? { name: pools[0].candidateFor ?? pools[0].group, type: pools[0].type, pools } : [],
  );
}

export function zonesOf(kinds: readonly NodeKind[]): string[] {
  return [...new Set(kinds.flatMap(({ pools }) => pools.map(({ name }) => centreOfPool(name))))];
}

/** Every kind has a number for each zone of the table, so that a place in the list always means the same zone. */
export function byZone(kinds: readonly NodeKind[], { pools }: NodeKind, counts: Counts): number[] {
  return zonesOf(kinds).map((zone) =>
    sum(pools, ({ name }) => (centreOfPool(name) === zone ? counts[name] : 0)),
  );
}

export function zoneNotes(kinds: readonly NodeKind[], terms: Terms): string[] {
  const zones = zonesOf(kinds);
  return zones.length > 1 ? [`By ${termFor("centre", terms)}: ${zones.join(" + ")}`] : [];
}

export function zonesHeading(terms: Terms): string {
  return `BY ${termFor("centre", terms).toUpperCase()}`;
}
