/** Where Portworx puts the replicas of a volume, and which quorums these need. */
import { type PlacedStoreModel, storageWorkersIn } from "../../cluster/applications/rules/places.ts";
import type { PlacedStoreSettings } from "../../scenario/compile/placed-store.ts";
import type { ProductStorage } from "../../scenario/storage/product-storage.ts";
import { ASSUMED_FAILOVER, evenSpreads } from "../../scenario/storage/replica-sets.ts";
import type { Topology } from "../../topology/topology.ts";

export const STORAGE: ProductStorage = {
  volumeRule: {
    possibleStores: (count, allowed) => evenSpreads(allowed, count).flatMap(volumesIn),
    declaredStore: (centres) => volumesIn(centres)[0],
    isOnWorkers: true,
    otherVoters: { assumption: "has a Portworx storage node on every worker", centresOf: otherStorageNodes },
  },
};

/** A volume with three replicas needs two of them. Then only the loss of its primary pauses it, which any can be. */
function volumesIn(centres: string[]): PlacedStoreSettings[] {
  const settings = { centres, election: "quorum", failover: ASSUMED_FAILOVER } as const;
  if (centres.length < 3) return [settings];
  return centres.map((_, first) => ({
    ...settings,
    centres: [...centres.slice(first), ...centres.slice(0, first)],
    replication: { mode: "sync", replicas: 1, lag: "0s" },
  }));
}

/**
 * Portworx stops without a majority of its storage nodes (proto/state/quorum.go in libopenstorage/gossip). Returns the
 * centre of each that has none of the replicas.
 */
function otherStorageNodes({ centres: replicas }: PlacedStoreModel, topology: Topology): number[] {
  const all = topology.centres.filter(({ cluster }) =>
    replicas.some((id) => topology.centres[id]?.cluster === cluster),
  );
  return all.flatMap(({ id }) =>
    storageWorkersIn(id, topology)
      .slice(replicas.filter((centre) => centre === id).length)
      .map(() => id),
  );
}
