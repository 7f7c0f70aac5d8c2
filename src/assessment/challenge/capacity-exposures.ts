/** Finds the exposures that come from a lack of capacity: before the failure, for the replacements, or among the survivors. */

import { present } from "../../base/assert.ts";
import type { LossShortage } from "../../placement/sampling/shortages.ts";
import type { MovableWorkload } from "../../placement/sampling/started-cluster.ts";
import type { Topology } from "../../topology/topology.ts";
import { type CpuSizes, mostCrowded } from "./crowding.ts";
import { type PlaceExposure, type ScreenedCluster, WEIGHTS } from "./exposures.ts";
import { isPartition, placeOfLoss } from "./places.ts";

/** Each place takes a pass over all pods, so only those with the most pods are screened for crowding. */
const CROWDING_PLACES_MAX = 8;

/**
 * Finds the workloads with more Pending pods than in the scenario's first run. That is an exposure under the loss of any
 * place, so the first place stands for all. The amount is the number of Pending pods.
 */
export function pendingExposures(
  cluster: ScreenedCluster,
  workloads: readonly MovableWorkload[],
  topology: Topology,
): PlaceExposure[] {
  return workloads.flatMap(({ name: of, replicas, services }): PlaceExposure | [] => {
    const size = replicas.length;
    const count = size - cluster.podsOf([of]).length;
    const countInFirstRun = replicas.filter(({ node }) => node === undefined).length;
    const areAllPending = count === size;
    if (count <= countInFirstRun || !(areAllPending || cluster.countsPods)) return [];
    const place = topology.nodes.map(({ name }) => cluster.division.placeOf(name)).find(Boolean);
    if (place === undefined) return [];
    return {
      ...cluster.locate(`${of} pending`, place),
      of,
      workloads: [of],
      kind: "pending",
      count,
      size,
      amount: count,
      weight: areAllPending && services.length > 0 ? WEIGHTS.fatal : WEIGHTS.partial,
    };
  });
}

/** Finds the replacements that would get no node after a loss. The sampler has rehearsed that loss with the scheduler alone. */
export function shortageExposures(
  cluster: ScreenedCluster,
  shortages: readonly LossShortage[],
): PlaceExposure[] {
  return shortages.flatMap(({ pendingPods, daemons = [], stopped, race, ...loss }) => {
    const place = placeOfLoss(loss, cluster.division);
    if (place === undefined) return [];
    const unplaced = (of: string) =>
      ({ ...cluster.locate(`${of} unplaced`, place), of, workloads: [of], kind: "unplaced" }) as const;
    const ofWorkloads = stopped.map(({ workload, isRace }): PlaceExposure => {
      const size = cluster.podsOf([workload]).length;
      // A workload that is left without pods in every order of the replacements is worse off than one that can win a race.
      return {
        ...unplaced(workload),
        count: size,
        size,
        amount: isRace ? 1 : 2,
        weight: WEIGHTS.fatal,
        isRace,
      };
    });
    const ofDaemons = daemons.map(
      ({ workload: of, count }): PlaceExposure => ({
        ...cluster.locate(`${of} preempted`, place),
        of,
        // Its Pending pods also count against an objective of the whole cluster.
        workloads: [of, "cluster"],
        kind: "preempted",
        count,
        size: count,
        amount: count,
        weight: WEIGHTS.role,
        isRace: true,
      }),
    );
    const ofCluster = (count: number): PlaceExposure => ({
      ...unplaced("cluster"),
      count,
      size: cluster.layout.length,
      amount: count,
      weight: WEIGHTS.role,
    });
    // Each run tries the race of all its losers, so they share one exposure.
    const ofRace = race && {
      ...ofCluster(race.pendingPods),
      ...cluster.locate("race", place),
      workloads: race.losers,
      isRace: true,
    };
    return [
      ...ofWorkloads,
      ...ofDaemons,
      ...(cluster.countsPods && pendingPods > 0 ? [ofCluster(pendingPods)] : []),
      ...(ofRace ? [ofRace] : []),
    ];
  });
}

/** Finds the most crowded node among those that survive the loss of each place. The amount is its ratio of work to CPU. */
export function crowdingExposures(cluster: ScreenedCluster, cpuSizes: CpuSizes): PlaceExposure[] {
  const { layout, division } = cluster;
  if (isPartition(division)) return [];
  const fullestPlaces = [...Map.groupBy(layout, ({ node }) => division.placeOf(node))]
    .sort(([, a], [, b]) => b.length - a.length)
    .flatMap(([place]) => place ?? [])
    .slice(0, CROWDING_PLACES_MAX);
  return fullestPlaces.flatMap((place): PlaceExposure | [] => {
    const survivors = layout.filter(({ node }) => division.placeOf(node) !== place);
    const crowded = mostCrowded(survivors, cpuSizes);
    if (crowded === undefined) return [];
    const { workloads, ratio } = crowded;
    const [busiest, secondBusiest] = workloads;
    return {
      ...cluster.locate("crowded", place),
      of: present(busiest, "a crowded node has a workload"),
      workloads,
      kind: "crowded",
      count: workloads.length,
      size: workloads.length,
      amount: ratio,
      weight: WEIGHTS.role,
      ...(secondBusiest && { dependent: secondBusiest }),
    };
  });
}
