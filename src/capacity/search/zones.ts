/**
 * Zones that are alike get node counts that differ by at most one. Uneven counts can fit by an accident of the scheduler's
 * scores, which no buyer could defend and no other order of the pods would repeat.
 */
import { type CountVector, isMet, type Space, type SupplyRequirement } from "./space.ts";

/**
 * Returns the requirements that keep the pools of equal zones even. Two zones are no longer equal if their limits differ
 * by more than a node, as with the servers that they own already, or if the user has given their pools a ratio.
 */
export function evenCounts({ pools, ratios, equalZones = [] }: Space): SupplyRequirement[] {
  const areAlike = (one: number, other: number | undefined): boolean => {
    const [a, b] = [pools[one], pools[other ?? -1]];
    return (
      a !== undefined &&
      b !== undefined &&
      a.price === b.price &&
      Math.abs(a.min - b.min) <= 1 &&
      Math.abs(a.max - b.max) <= 1 &&
      !ratios.some((ratio) => a.name in ratio || b.name in ratio)
    );
  };
  const pairs = equalZones.flatMap((zones) =>
    zones.flatMap((zone) =>
      zones
        .filter((other) => other !== zone && zone.every((pool, kind) => areAlike(pool, other[kind])))
        .flatMap((other) => zone.map((pool, kind) => [pool, other[kind]])),
    ),
  );
  return pairs.map(([more, fewer]) => ({
    perNode: pools.map((_, index) => Number(index === fewer) - Number(index === more)),
    need: -1,
    losesNode: false,
    text: "even counts in equal zones",
  }));
}

export function isEven(space: Space, point: CountVector): boolean {
  return evenCounts(space).every((one) => isMet(one, point));
}

/** Returns the same point for all counts that only exchange equal zones, because what fails in one fails in all. */
export function withZonesSorted({ equalZones = [] }: Space, point: CountVector): CountVector {
  const sorted = [...point];
  for (const zones of equalZones) {
    const counts = zones
      .map((zone) => zone.map((pool) => point[pool] ?? 0))
      .sort((a, b) => a.reduce((order, count, kind) => order || (b[kind] ?? 0) - count, 0));
    for (const [position, zone] of zones.entries())
      for (const [kind, pool] of zone.entries()) sorted[pool] = counts[position]?.[kind] ?? 0;
  }
  return sorted;
}
