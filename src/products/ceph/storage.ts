/** What the pools and monitors of Rook mean for the volumes of a StorageClass. */

import { evenSpread } from "../../cluster/applications/rules/quorum.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import type { Field } from "../../kube/read/field.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { countAt, nameOf } from "../../scenario/applications/settings/row.ts";
import type { RiskInput } from "../../scenario/schema/applications.ts";
import type { ProductStorage } from "../../scenario/storage/product-storage.ts";
import type { Topology } from "../../topology/topology.ts";
import { GROUP, type Pool, poolOf } from "./pools.ts";

export const STORAGE: ProductStorage = { risksOf, settingNeedingEveryZone: poolNeedingEveryZone };

interface UsedPool extends Pool {
  readonly name: string;
  /** Whether every volume of the class depends on it. */
  readonly hasAllVolumes: boolean;
}

function risksOf(
  storageClass: StorageClass,
  configuration: PodConfiguration,
  { nodes }: Topology,
): RiskInput[] {
  if (!isCeph(storageClass)) return [];
  const hostsMax = Math.max(
    ...Array.from(Map.groupBy(nodes, ({ centre }) => centre).values(), ({ length }) => length),
  );
  return [
    ...poolsOf(storageClass, configuration).flatMap((pool) => poolRisks(pool, hostsMax)),
    ...configuration.resources(GROUP, "CephCluster").flatMap(monitorRisks),
  ];
}

/**
 * Returns the settings of a pool whose I/O stops without any one of `zoneCount` zones, even if its copies are spread
 * evenly. Unless the scenario has declared them, they must be so few that the pool has to use them all.
 */
function poolNeedingEveryZone(
  storageClass: StorageClass,
  configuration: PodConfiguration,
  zoneCount: number,
  areDeclared: boolean,
): string | undefined {
  if (!isCeph(storageClass) || zoneCount < 2) return undefined;
  const pool = poolsOf(storageClass, configuration).find(
    ({ size, needed, domain, copiesPerDomain, isSizeStated, hasAllVolumes }) =>
      isSizeStated &&
      hasAllVolumes &&
      (areDeclared || (domain === "zone" && zoneCount * copiesPerDomain <= size)) &&
      evenSpread(size, zoneCount - 1, zoneCount)[0] < needed,
  );
  return pool && `${pool.name} (size=${pool.size} and min_size=${pool.needed})`;
}

function isCeph({ provisioner }: StorageClass): boolean {
  return /\bceph\b/.test(provisioner);
}

function poolsOf(storageClass: StorageClass, configuration: PodConfiguration): UsedPool[] {
  const parameters = configuration.manifestOf(storageClass)?.at("parameters");
  const named = (kind: string, ...keys: string[]): Field[] =>
    configuration
      .resources(GROUP, kind)
      .filter((resource) =>
        keys.some((key) => parameters?.at(key).value === resource.in("metadata", "name").value),
      );
  // A class with a pool for each zone takes its volumes from those.
  const isUsed = parameters?.at("topologyConstrainedPools").present !== true;
  return [
    ...named("CephBlockPool", "pool", "dataPool").map((pool) => usedPool(pool, pool.at("spec"), isUsed)),
    ...named("CephFilesystem", "fsName").flatMap((fileSystem) => {
      const dataPools = fileSystem.onlyWarning().in("spec", "dataPools").list();
      return [
        usedPool(fileSystem, fileSystem.in("spec", "metadataPool"), true),
        ...dataPools.map((pool) => usedPool(fileSystem, pool, dataPools.length === 1)),
      ];
    }),
  ];
}

function usedPool(resource: Field, spec: Field, hasAllVolumes: boolean): UsedPool {
  return { ...poolOf(spec.value), name: nameOf(resource), hasAllVolumes };
}

/** Nothing says which nodes have the OSDs, so their loss is not simulated. */
function poolRisks({ name, size, needed, domain }: UsedPool, hostsPerZone: number): RiskInput[] {
  const blocks = (setting: string, place: "node" | "zone"): RiskInput[] => [
    {
      setting: `volumes in ${name} (${setting})`,
      effect: `the loss of one ${place} can block them all`,
      after: `${place}Loss`,
    },
  ];
  if (needed >= size) return blocks(`size=${size} and min_size=${needed}`, "node");
  if (domain === "osd") return blocks("failureDomain=osd", "node");
  return domain === "host" && hostsPerZone > size - needed ? blocks("failureDomain=host", "zone") : [];
}

function monitorRisks(cluster: Field): RiskInput[] {
  const count = countAt(cluster.in("spec", "mon", "count")) ?? 3;
  if (count >= 3 && cluster.in("spec", "mon", "allowMultiplePerNode").value !== true) return [];
  const setting = `volumes in ${nameOf(cluster)} (mon.${count < 3 ? `count=${count}` : "allowMultiplePerNode"})`;
  return [
    { setting, effect: "the loss of one node can block them all", harms: "requests", after: "nodeLoss" },
  ];
}
