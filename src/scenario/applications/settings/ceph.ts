/** The settings of Rook's Ceph pools. Source: Documentation/CRDs/Block-Storage/ceph-block-pool-crd.md of rook/rook. */

import { evenSpread } from "../../../cluster/applications/rules/quorum.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import type { StorageClass } from "../../../kube/api/storage.ts";
import { groupOf } from "../../../kube/read/api-groups.ts";
import type { Field } from "../../../kube/read/field.ts";
import type { PodConfiguration } from "../../../kube/read/pod-configuration.ts";
import { usersOfClass } from "../../../kube/rules/storage-class-users.ts";
import type { Topology } from "../../../topology/topology.ts";
import type { RiskInput } from "../../schema/applications.ts";
import { countAt, nameOf, type SettingDoubt } from "./row.ts";

const GROUP = "ceph.rook.io";

interface Pool {
  readonly name: string;
  /** Its copies or chunks, and how many of them I/O needs. */
  readonly size: number;
  readonly needed: number;
  readonly domain: string;
  readonly copiesPerDomain: number;
  /** Whether the manifest gives its size, and every volume of the class depends on it. */
  readonly isCertain: boolean;
}

export function cephRisks(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration,
  { nodes }: Topology,
): (SettingDoubt & { readonly of: string })[] {
  const classes = objects.filter((one) => one.kind === "StorageClass").filter(isCeph);
  return classes.flatMap((storageClass) => {
    const hostsMax = Math.max(
      ...Array.from(Map.groupBy(nodes, ({ centre }) => centre).values(), ({ length }) => length),
    );
    const risks = [
      ...poolsOf(storageClass, configuration).flatMap((pool) => poolRisks(pool, hostsMax)),
      ...configuration.resources(GROUP, "CephCluster").flatMap(monitorRisks),
    ];
    return usersOfClass(storageClass, objects).flatMap((of) => risks.map((risk) => ({ of, ...risk })));
  });
}

/**
 * Returns the settings of a pool whose I/O stops without any one of `zoneCount` zones, even if its copies are spread
 * evenly. Unless the scenario has declared them, they must be so few that the pool has to use them all.
 */
export function poolNeedingEveryZone(
  storageClass: StorageClass,
  configuration: PodConfiguration,
  zoneCount: number,
  areDeclared: boolean,
): string | undefined {
  if (!isCeph(storageClass) || zoneCount < 2) return undefined;
  const pool = poolsOf(storageClass, configuration).find(
    ({ size, needed, domain, copiesPerDomain, isCertain }) =>
      isCertain &&
      (areDeclared || (domain === "zone" && zoneCount * copiesPerDomain <= size)) &&
      evenSpread(size, zoneCount - 1, zoneCount)[0] < needed,
  );
  return pool && `${pool.name} (size=${pool.size} and min_size=${pool.needed})`;
}

/** Returns the `spec` of a CephBlockPool for a reduced copy. It has only numbers and the name of a failure domain. */
export function reducedPoolSpec(resource: Field): object | undefined {
  const isPool =
    groupOf(resource.at("apiVersion").value) === GROUP && resource.at("kind").value === "CephBlockPool";
  if (!isPool) return undefined;
  const { size, needed, domain, copiesPerDomain, isCertain } = poolOf(resource, resource.at("spec"));
  if (!isCertain || !/^[a-z]+$/.test(domain)) return undefined;
  return {
    failureDomain: domain,
    replicated: { size, replicasPerFailureDomain: copiesPerDomain },
    parameters: { min_size: String(needed) },
  };
}

function isCeph({ provisioner }: StorageClass): boolean {
  return /\bceph\b/.test(provisioner);
}

function poolsOf(storageClass: StorageClass, configuration: PodConfiguration): Pool[] {
  const parameters = configuration.manifestOf(storageClass)?.at("parameters");
  const named = (kind: string, ...keys: string[]): Field[] =>
    configuration
      .resources(GROUP, kind)
      .filter((one) => keys.some((key) => parameters?.at(key).value === one.in("metadata", "name").value));
  // A class with a pool for each zone takes its volumes from those.
  const isUsed = parameters?.at("topologyConstrainedPools").present !== true;
  return [
    ...named("CephBlockPool", "pool", "dataPool").map((one) => poolOf(one, one.at("spec"), isUsed)),
    ...named("CephFilesystem", "fsName").flatMap((one) => {
      const dataPools = one.onlyWarning().in("spec", "dataPools").list();
      return [
        poolOf(one, one.in("spec", "metadataPool")),
        ...dataPools.map((pool) => poolOf(one, pool, dataPools.length === 1)),
      ];
    }),
  ];
}

/** Ceph's default min_size is size - size / 2, or k + min(1, m - 1) with erasure coding (OSDMonitor::prepare_pool_size). */
function poolOf(resource: Field, pool: Field, isUsed = true): Pool {
  const [k, m = 0] = ["dataChunks", "codingChunks"].map((key) => countAt(pool.in("erasureCoded", key)));
  const stated = k === undefined ? countAt(pool.in("replicated", "size")) : k + m;
  const size = stated ?? 3;
  return {
    name: nameOf(resource),
    size,
    needed:
      countAt(pool.in("parameters", "min_size")) ??
      (k === undefined ? Math.ceil(size / 2) : k + Math.min(1, m - 1)),
    domain: String(pool.at("failureDomain").value || "host"),
    copiesPerDomain: countAt(pool.in("replicated", "replicasPerFailureDomain")) ?? 1,
    isCertain: isUsed && stated !== undefined,
  };
}

/** Nothing says which nodes have the OSDs, so their loss is not simulated. */
function poolRisks({ name, size, needed, domain }: Pool, hostsPerZone: number): RiskInput[] {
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
