/**
 * Clients that are pods of the cluster. They use their own node's kube-proxy and pass no entry point. When a
 * centre or cluster is lost, its clients are gone and send nothing, so the remaining clients make up all requests.
 * If none is left, those of the clusters that had none take their place, as in a standby that has been scaled up.
 */
import { clusterOfCentre, type Topology } from "../../topology/topology.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";

/** The caller's name for such clients. No NetworkPolicy is evaluated for it. */
export const IN_CLUSTER = "cluster";

/** Returns the centres from which the requests of `home` are sent. `rates` has the rate of each centre. */
export function inClusterEntries(
  topology: Topology,
  home: number,
  rates: readonly number[],
  isPowered: (centre: number) => boolean,
): readonly CentreFraction[] {
  if (isPowered(home)) return [{ centre: home, fraction: 1 }];
  const own = rates.map((rate, centre) => (isPowered(centre) ? rate : 0));
  const isStandby = (centre: number): boolean =>
    rates.every(
      (rate, other) => rate === 0 || clusterOfCentre(topology, other) !== clusterOfCentre(topology, centre),
    );
  const remaining = own.some((rate) => rate > 0)
    ? own
    : rates.map((_, centre) => (isPowered(centre) && isStandby(centre) ? 1 : 0));
  const total = remaining.reduce((sum, rate) => sum + rate, 0);
  return remaining.flatMap((rate, centre) => (rate > 0 ? [{ centre, fraction: rate / total }] : []));
}
