/** Resolves the name of a centre, a site or a cluster. */
import type { Problems } from "../../kube/read/problems.ts";
import type { Topology } from "../../topology/topology.ts";
import { addUnknown, type Place } from "../shape.ts";

/** Returns the ids of a centre, or of a site's or a cluster's centres. An unknown name is reported at `place`. */
export function centresOf(
  value: string,
  { topology }: { readonly topology: Topology },
  place: Place,
  problems: Problems,
): number[] {
  const { centres, sites, clusters = [] } = topology;
  const named = centresNamedBy(value, topology);
  if (named.length === 0) {
    const known = [...new Set([...[...centres, ...sites].map(({ name }) => name), ...clusters])];
    const what = clusters.length === 0 ? "a centre or a site" : "a centre, a site or a cluster";
    addUnknown(place, [], { what, value, known }, problems);
  }
  return named;
}

/** Returns the centres that the name of a centre, site or cluster stands for. An unknown name gives none. */
export function centresNamedBy(value: string, { centres, sites, clusters = [] }: Topology): number[] {
  const [named = []] = [
    centres.filter(({ name }) => name === value),
    centres.filter(({ site }) => sites[site]?.name === value),
    centres.filter(({ cluster = -1 }) => clusters[cluster] === value),
  ].filter(({ length }) => length > 0);
  return named.map(({ id }) => id);
}
