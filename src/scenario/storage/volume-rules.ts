/** Finds the rule for the replicas of a class: that of a cloud's disks, or that of a storage product. */
import { present } from "../../base/assert.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import { STORAGE_BY_PRODUCT } from "../../products/lists/storage.ts";
import type { PlacedStoreSettings } from "../compile/placed-store.ts";
import type { ProductStorage, VolumeRule } from "./product-storage.ts";
import { ASSUMED_FAILOVER, lastVolumeRule } from "./replica-sets.ts";

/** The providers publish no time for which a disk waits for a lost zone. */
const ASSUMED_CLOUD_FAILOVER = "10s";

/** It uses three zones of its region, whichever the class allows, and is specified to survive the loss of one. */
const ZONE_REDUNDANT_DISK: VolumeRule = {
  possibleStores: (count, allowed, all) => {
    const sites = new Set(allowed.map(({ site }) => site));
    const centres = all.flatMap(({ site, name }) => (sites.has(site) ? name : []));
    const election = centres.length < count ? "provider" : "quorum";
    return [{ centres, election, failover: ASSUMED_CLOUD_FAILOVER }];
  },
};

const STORAGE: Readonly<Record<string, ProductStorage>> = {
  ...STORAGE_BY_PRODUCT,
  regionalDisk: { volumeRule: { ...lastVolumeRule(ASSUMED_CLOUD_FAILOVER), followsPod: true } },
  zoneRedundantDisk: { volumeRule: ZONE_REDUNDANT_DISK },
};

export function volumeRuleOf({ replicas }: StorageClass): VolumeRule | undefined {
  return replicas && present(STORAGE[replicas.product]?.volumeRule, "the rule for the replicas of a class");
}

/** Returns the defaults for replicas whose centres a scenario declares. A known product keeps its own rule. */
export function declaredStore(storageClass: StorageClass, centres: string[]): PlacedStoreSettings {
  const ofProduct = volumeRuleOf(storageClass)?.declaredStore?.(centres);
  return ofProduct ?? { centres, election: "quorum", failover: ASSUMED_FAILOVER };
}
