/** Where the storage products put the replicas of a volume, and how these fail over. */
import { storageWorkersIn } from "../../cluster/applications/rules/places.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import type { Centre, Topology } from "../../topology/topology.ts";
import type { PlacedStoreSettings } from "../compile/placed-store.ts";

export type ReplicaParameters = NonNullable<StorageClass["replicas"]>;

/** No vendor of arrays promises a time. This is the default timeout of a SCSI command in Linux. */
const ASSUMED_FAILOVER = "30s";
/** The providers publish no time for which a disk waits for a lost zone. */
const ASSUMED_CLOUD_FAILOVER = "10s";
/** Longhorn's setting "Engine to Replica Timeout". */
const LONGHORN_TIMEOUT = "8s";

/** Returns the settings for each set of centres that a volume can get. `all` are the centres of the cluster. */
export function possibleStores(
  { product, count }: ReplicaParameters,
  allowed: readonly Centre[],
  all: readonly Centre[],
): PlacedStoreSettings[] {
  const names = allowed.map(({ name }) => name);
  const distinct = (failover: string): PlacedStoreSettings[] =>
    subsets(names, Math.min(count, names.length)).map((centres) => ({
      centres,
      election: "provider",
      failover,
    }));
  switch (product) {
    // Both continue with their last replica, and need no quorum.
    case "longhorn":
      return distinct(LONGHORN_TIMEOUT);
    case "regionalDisk":
      return distinct(ASSUMED_CLOUD_FAILOVER);
    // It uses three zones of its region, whichever the class allows, and is specified to survive the loss of one.
    case "zoneRedundantDisk": {
      const centres = all.flatMap(({ site, name }) => (allowed.some((one) => one.site === site) ? name : []));
      return [
        {
          centres,
          election: centres.length < count ? "provider" : "quorum",
          failover: ASSUMED_CLOUD_FAILOVER,
        },
      ];
    }
    case "portworx":
      return evenSpreads(names, count).flatMap(portworxVolumes);
  }
}

/** Returns the defaults for replicas whose centres a scenario declares. A known product keeps its own rule. */
export function declaredStore({ replicas }: StorageClass, centres: string[]): PlacedStoreSettings {
  const { product } = replicas ?? {};
  if (product === "longhorn") return { centres, election: "provider", failover: LONGHORN_TIMEOUT };
  if (product === "regionalDisk") return { centres, election: "provider", failover: ASSUMED_CLOUD_FAILOVER };
  const [own] = product === "portworx" ? portworxVolumes(centres) : [];
  return own ?? { centres, election: "quorum", failover: ASSUMED_FAILOVER };
}

export function runsOnWorkers({ replicas }: StorageClass): boolean {
  return replicas?.product === "longhorn" || replicas?.product === "portworx";
}

/** A volume with three replicas needs two of them. Then only the loss of its primary pauses it, which any can be. */
function portworxVolumes(centres: string[]): PlacedStoreSettings[] {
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
export function otherStorageNodes(replicas: readonly number[], topology: Topology): number[] {
  const all = topology.centres.filter(({ cluster }) =>
    replicas.some((id) => topology.centres[id]?.cluster === cluster),
  );
  return all.flatMap(({ id }) =>
    storageWorkersIn(id, topology)
      .slice(replicas.filter((one) => one === id).length)
      .map(() => id),
  );
}

function evenSpreads(names: readonly string[], count: number): string[][] {
  if (count <= names.length) return subsets(names, count);
  return evenSpreads(names, count - names.length).map((rest) => [...names, ...rest]);
}

function subsets(names: readonly string[], size: number): string[][] {
  if (size === 0) return [[]];
  return names.flatMap((first, index) =>
    subsets(names.slice(index + 1), size - 1).map((rest) => [first, ...rest]),
  );
}
