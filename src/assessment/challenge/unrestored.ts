/** Makes findings of what the simulated ways back have not restored (placement/sampling/redundancy.ts). */

import { placeText, termFor } from "../../base/topology-terms.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { lostCentresOf } from "../../cluster/model/requirements.ts";
import type { SimulatedRepair } from "../../placement/sampling/simulated-repairs.ts";
import type { Unrestored } from "./risks.ts";

/** A finding counts against the loss of its site. If that is not among `failures`, it counts against the first of them. */
export function unrestoredIn(
  repairs: readonly SimulatedRepair[],
  failures: readonly FailureModel[],
  { topology, terms }: Model,
  policy: string,
): Unrestored[] {
  return repairs.flatMap(({ site, unrestored }) => {
    const centres = topology.centres.filter((centre) => topology.sites[centre.site]?.name === site);
    const takesSite = (failure: FailureModel): boolean =>
      centres.every(({ name }) => lostCentresOf(failure, topology).includes(name));
    const failure = failures.find(takesSite) ?? failures[0];
    const place = placeText(termFor("site", terms), site);
    return failure ? unrestored.map((lost) => ({ policy, failure: failure.name, place, lost })) : [];
  });
}

/** Several repairs, start times and states can show the same loss. */
export function distinctUnrestored(all: readonly Unrestored[]): { unrestored?: Unrestored[] } {
  const groups = Map.groupBy(all, ({ policy, place, lost }) => `${policy} ${place} ${lost.of}`);
  const unrestored = [...groups.values()].flatMap((same) => same.slice(0, 1));
  return unrestored.length > 0 ? { unrestored } : {};
}
