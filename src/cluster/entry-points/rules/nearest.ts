/** Says which centres are nearest to the users of one centre. */
import { meanDelayUs } from "../../../topology/routing.ts";
import { clusterNames, linkBetween, type Topology } from "../../../topology/topology.ts";

/** Returns 0 for the same centre, 1 for the same site, and 2 otherwise. */
export function distance({ centres }: Topology, a: number, b: number): number {
  if (a === b) return 0;
  return centres[a]?.site === centres[b]?.site ? 1 : 2;
}

/** At the same {@link distance}, the link's delay decides among several clusters, and then the order of the file. */
export function nearestFirst(topology: Topology, home: number, centres: readonly number[]): number[] {
  const delayUs = (to: number): number =>
    to === home || clusterNames(topology).length === 1 ? 0 : meanDelayUs([linkBetween(topology, home, to)]);
  return centres.toSorted(
    (a, b) => distance(topology, home, a) - distance(topology, home, b) || delayUs(a) - delayUs(b) || a - b,
  );
}
