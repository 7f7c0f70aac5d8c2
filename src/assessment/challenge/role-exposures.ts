/** Finds the exposures that depend on where a store has its primaries and its synchronous standbys. */

import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { ExposureKind } from "../../outages/placement-kinds.ts";
import type { ClusterPlacement } from "../../placement/sampling/samples.ts";
import { type PlaceExposure, type ScreenedCluster, WEIGHTS } from "./exposures.ts";

export function roleExposures(
  cluster: ScreenedCluster,
  { name: of, members, operators, shards }: ApplicationModel,
  rolesOfCluster: ClusterPlacement["roles"],
): PlaceExposure[] {
  const { placeOf } = cluster.division;
  const workloads = members.map(({ workload }) => workload);
  // A store has one entry for each of its shards.
  const roles = rolesOfCluster.filter((entry) => entry.of === of);
  const nodesWithRole = roles.flatMap(({ primary, synchronous }) => [primary, ...synchronous]);
  const places = new Set(nodesWithRole.flatMap((node) => placeOf(node) ?? []));
  const nodesOf = (names: readonly string[]): string[] => cluster.podsOf(names).map(({ node }) => node);

  return [...places].flatMap((place) => {
    const isInside = (node: string): boolean => placeOf(node) === place;
    const areAllInside = (nodes: readonly string[]): boolean => nodes.length > 0 && nodes.every(isInside);
    const primaryCount = roles.filter(({ primary }) => isInside(primary)).length;
    const exposure = (kind: ExposureKind, weight: number, amount = 1): PlaceExposure => ({
      ...cluster.locate(`${of} ${kind}`, place),
      of,
      workloads: kind === "operator" ? [...operators, ...workloads] : workloads,
      kind,
      count: primaryCount,
      size: roles.length,
      amount,
      weight,
    });
    if (primaryCount === 0) return [exposure("standby", WEIGHTS.role)];

    // The members beside a primary are the nearest, and so the first to confirm its writes.
    const amount = shards ? primaryCount : nodesOf(workloads).filter(isInside).length;
    const exposures = [exposure("primary", WEIGHTS.role, amount)];
    if (areAllInside(roles.flatMap(({ synchronous }) => synchronous)))
      exposures.push(exposure("syncCopies", WEIGHTS.fatal));
    if (areAllInside(nodesOf(operators))) exposures.push(exposure("operator", WEIGHTS.fatal));
    return exposures;
  });
}
