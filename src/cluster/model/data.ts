/** The replicated data whose loss a run measures. */
import type { Micros } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import { type CentreStoreModel, type DataStorage, hasOneCopy } from "../applications/rules/model.ts";
import type { Model } from "./model.ts";

/** Replicated data whose acknowledged writes can be lost. */
export interface DataModel {
  /** The owner of the data: `etcd` or a workload. */
  readonly of: string;
  readonly writesPerSecond: number;
  /** Set if the data may be lost. The simulation does not read it. */
  readonly isCache?: true;
  /** The primary and its replicas; undefined for etcd, whose members are the replicas. */
  readonly source?: {
    readonly centre: number;
    readonly copies: readonly DataCopyModel[];
  };
}

/** A database with one pod, which is no application. */
export interface SingleStore {
  readonly of: string;
  readonly storage: DataStorage;
  readonly reportsData: boolean;
  readonly isCache?: true;
  readonly writesPerSecond?: number;
}

export interface StoredData extends Pick<SingleStore, "of" | "storage"> {
  readonly hasOneCopy: boolean;
}

export function dataStoragesOf({ applications = [], singleStores = [] }: Model): StoredData[] {
  return [
    ...singleStores.map(({ of, storage }) => ({ of, storage, hasOneCopy: true })),
    ...applications.flatMap((one) => {
      const storage = one.members.find((member) => member.storage)?.storage;
      return storage ? { of: one.name, storage, hasOneCopy: hasOneCopy(one) } : [];
    }),
  ];
}

/** `copies` are shorthand for a store with a primary and without an election, whose members are centres. */
export function centreStoresOf({ data = [] }: Pick<Model, "data">): CentreStoreModel[] {
  return data.flatMap(({ of: name, source, writesPerSecond, isCache = false }) => {
    if (source === undefined) return [];
    const replication = source.copies.map(({ centre, mode, lagUs, timeoutUs }) => ({
      centre,
      confirmations: mode === "async" ? 0 : 1,
      timeoutUs: mode === "semiSync" ? timeoutUs : Infinity,
      lagUs,
      promoteAsync: true,
    }));
    return {
      name,
      serves: "primary",
      election: "none",
      centre: source.centre,
      replication,
      writesPerSecond,
      isCache,
    };
  });
}

/** Returns the data stores that are declared as caches. */
export function cachesOf({
  placedStores = [],
  data = [],
  applications = [],
  singleStores = [],
}: Pick<Model, "data" | "applications" | "placedStores" | "singleStores">): string[] {
  const stores = [
    ...data,
    ...singleStores,
    ...[...applications, ...placedStores].map(({ name, isCache }) => ({ of: name, isCache })),
  ];
  return stores.flatMap(({ of, isCache }) => (isCache ? of : []));
}

/** Whether the cluster holds neither the data of the workload nor one of its `copies`. A cache needs none. */
export function lacksCopy(
  { data = [], homeClusters = [], topology }: Pick<Model, "data" | "homeClusters" | "topology">,
  workload: string,
  cluster: number,
): boolean {
  if (homeClusters.some((home) => home.of === workload && home.cluster !== cluster)) return true;
  const { source, isCache } = data.find(({ of }) => of === workload) ?? {};
  if (source === undefined || isCache) return false;
  return [source, ...source.copies].every(({ centre }) => clusterOfCentre(topology, centre) !== cluster);
}

export interface DataCopyModel {
  readonly centre: number;
  readonly mode: "sync" | "semiSync" | "async";
  /** For `async`: the replication lag. */
  readonly lagUs: Micros;
  /** For `semiSync`: how long a write waits for an unreachable replica before the primary continues alone. */
  readonly timeoutUs: Micros;
}
