/** Resolves the name of a centre or a site. */
import type { Problems } from "../../kube/read/problems.js";
import type { Topology } from "../../topology/topology.js";
import { addUnknown, type Place } from "../shape.js";

/** Returns the ids of a centre, or of a site's centres. An unknown name is reported at `place`. */
export function centresOf(
  value: string,
  { topology: { centres, sites } }: { readonly topology: Topology },
  place: Place,
  problems: Problems,
): number[] {
  const centre = centres.filter(({ name }) => name === value);
  const named = centre.length > 0 ? centre : centres.filter(({ site }) => sites[site]?.name === value);
  if (named.length === 0) {
    const known = [...centres, ...sites].map(({ name }) => name);
    addUnknown(place, [], { what: "a centre or a site", value, known }, problems);
  }
  return named.map(({ id }) => id);
}
