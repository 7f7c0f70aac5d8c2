/** The parts from which a storage product builds its rule for replicas. */
import type { Centre } from "../../topology/topology.ts";
import type { PlacedStoreSettings } from "../compile/placed-store.ts";
import type { VolumeRule } from "./product-storage.ts";

/** No vendor of arrays promises a time. This is the default timeout of a SCSI command in Linux. */
export const ASSUMED_FAILOVER = "30s";

/** Each replica is in another centre. A volume continues with its last replica after `failover`, and needs no quorum. */
export function lastVolumeRule(failover: string): VolumeRule {
  const declaredStore = (centres: string[]): PlacedStoreSettings => ({
    centres,
    election: "provider",
    failover,
  });
  return {
    possibleStores: (count, allowed) =>
      evenSpreads(allowed, Math.min(count, allowed.length)).map(declaredStore),
    declaredStore,
  };
}

/** Returns each way to spread `count` replicas evenly, as the names of their centres. */
export function evenSpreads(centres: readonly Centre[], count: number): string[][] {
  const names = centres.map(({ name }) => name);
  if (count <= names.length) return subsets(names, count);
  return evenSpreads(centres, count - names.length).map((rest) => [...names, ...rest]);
}

function subsets(names: readonly string[], size: number): string[][] {
  if (size === 0) return [[]];
  return names.flatMap((first, index) =>
    subsets(names.slice(index + 1), size - 1).map((rest) => [first, ...rest]),
  );
}
