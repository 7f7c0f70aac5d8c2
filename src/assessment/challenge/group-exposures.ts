/** Finds the exposures of the groups of pods that must not be lost together (pod-groups.ts). */

import type { PodLayout } from "../../placement/sampling/placer.ts";
import { type PlaceExposure, type ScreenedCluster, WEIGHTS } from "./exposures.ts";
import type { VitalPods } from "./pod-groups.ts";

/** A group that the loss of a place leaves with too few pods. */
interface StoppedGroup {
  readonly group: VitalPods;
  readonly exposure: PlaceExposure;
}

/** `hasLocalRouting` says whether requests can prefer the pods of their own centre. */
export function groupExposures(
  cluster: ScreenedCluster,
  groups: readonly VitalPods[],
  hasLocalRouting: boolean,
): PlaceExposure[] {
  const exposures: PlaceExposure[] = [];
  const stopped: StoppedGroup[] = [];
  for (const group of groups) {
    const pods = cluster.podsOf(group.workloads).filter(({ pod }) => group.pods?.includes(pod) ?? true);
    for (const exposure of lossExposures(cluster, group, pods)) {
      exposures.push(exposure);
      if (exposure.weight === WEIGHTS.fatal) stopped.push({ group, exposure });
    }
    if (hasLocalRouting) exposures.push(...absenceExposures(cluster, group, pods));
  }
  const stoppedByPlace = Map.groupBy(stopped, ({ exposure }) => exposure.place);
  return [
    ...exposures,
    ...[...stoppedByPlace.values()].flatMap((together) => dependencyExposures(cluster, together)),
  ];
}

/** The amount is the fraction of the group's pods that a place holds. */
function lossExposures(cluster: ScreenedCluster, group: VitalPods, pods: PodLayout): PlaceExposure[] {
  const { id, of, workloads, needed, isUsed, replicas } = group;
  const size = pods.length;
  const hasPendingPods = replicas !== undefined && size < replicas;
  const podsByPlace = Map.groupBy(pods, ({ node }) => cluster.division.placeOf(node));
  return [...podsByPlace].flatMap(([place, { length: count }]): PlaceExposure | [] => {
    const leavesTooFew = size - count < needed;
    if (place === undefined || !(leavesTooFew || isUsed)) return [];
    // Where the number does not matter, all partial losses get the same amount, so that one run clears them.
    const doesCountMatter = leavesTooFew || cluster.countsPods || group.kind !== "pods";
    return {
      ...cluster.locate(id, place),
      of,
      workloads,
      kind: hasPendingPods ? "running" : group.kind,
      count,
      size,
      amount: doesCountMatter ? count / size : Number.EPSILON,
      weight: leavesTooFew && isUsed ? WEIGHTS.fatal : WEIGHTS.partial,
    };
  });
}

/** Requests that would stay in their centre must leave one that has no pod, which they cannot while it is cut off. */
function absenceExposures(cluster: ScreenedCluster, group: VitalPods, pods: PodLayout): PlaceExposure[] {
  const { id, of, workloads, kind, isUsed } = group;
  if (!isUsed || kind !== "pods") return [];
  const { cutOff, placeOf } = cluster.division;
  return cutOff
    .filter((place) => !pods.some(({ node }) => placeOf(node) === place))
    .map((place) => ({
      ...cluster.locate(`${id} absent`, place),
      of,
      workloads,
      kind: "absent",
      count: 0,
      size: pods.length,
      amount: 1,
      weight: WEIGHTS.role,
    }));
}

/**
 * Two groups that each recover alone may not if they stop together, and one needs the other to start. The subject of such an
 * exposure is the group that is needed.
 */
function dependencyExposures(
  cluster: ScreenedCluster,
  stoppedTogether: readonly StoppedGroup[],
): PlaceExposure[] {
  return stoppedTogether.flatMap(({ group: dependent }) => {
    if (dependent.dependencies.size === 0) return [];
    return stoppedTogether
      .filter(({ group }) => group.workloads.some((workload) => dependent.dependencies.has(workload)))
      .map(
        ({ group: needed, exposure }): PlaceExposure => ({
          ...exposure,
          ...cluster.locate(`${dependent.id} needs ${needed.id}`, exposure.place),
          kind: "dependency",
          dependent: dependent.of,
          workloads: [...needed.workloads, ...dependent.workloads],
          amount: 1,
        }),
      );
  });
}
