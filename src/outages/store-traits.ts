/** How the stores of a scenario replicate and keep their data. It explains a loss of data, and says which remedies apply. */

import { ROLES } from "../cluster/applications/rules/model.ts";
import { storeRulesOf } from "../cluster/applications/rules/places.ts";
import { dataStoragesOf, type StoredData } from "../cluster/model/data.ts";
import type { Model } from "../cluster/model/model.ts";

export interface StoreTraits {
  /** The applications that cannot replicate synchronously. */
  readonly asyncOnlyStores?: readonly string[];
  /** The applications whose writes are confirmed by a quorum of their members. */
  readonly quorumStores?: readonly string[];
  /** Where the stores keep their data, as far as the manifests show it. */
  readonly dataStorages?: readonly StoredData[];
  /** Those with clients that wait for no replica. */
  readonly storesWithAsyncClients?: readonly string[];
  /** The settings that keep an application from waiting for a replica, although it is set up for that. */
  readonly asyncSettings?: readonly { readonly of: string; readonly settings: readonly string[] }[];
  /** The applications that wait for some replicas. */
  readonly syncStores?: readonly SyncStore[];
  readonly storage?: Model["storage"];
  /** The applications that have standby clusters, each with the centres of those at the start. */
  readonly standbyStores?: readonly StandbyStore[];
}

export interface SyncStore {
  readonly of: string;
  readonly mode: "sync" | "semiSync";
  /** The number of replicas that confirm each write. */
  readonly replicas: number;
  /** Whether every replica confirms each write. */
  readonly waitsForAll: boolean;
  /** Set for a storage product that has no other mode. */
  readonly isFixed?: true;
}

export interface StandbyStore {
  readonly of: string;
  readonly centres: readonly string[];
  /** `impossible` if the application cannot wait for another cluster, and `archive` if a standby does not stream. */
  readonly sync: "on" | "off" | "impossible" | "placed" | "archive";
}

export function storeTraitsOf(model: Model): StoreTraits {
  const asyncSettings = (model.applications ?? []).flatMap(({ name, asyncSettings: settings }) =>
    settings ? { of: name, settings } : [],
  );
  return {
    asyncOnlyStores: model.applications?.flatMap(({ name, isAsyncOnly }) => (isAsyncOnly ? name : [])) ?? [],
    quorumStores:
      model.applications?.flatMap(({ name, serves, replication }) =>
        serves === "primary" && replication.confirmations !== "majority" ? [] : name,
      ) ?? [],
    storesWithAsyncClients:
      model.applications?.flatMap((application) => (application.unreplicatedUs ? application.name : [])) ??
      [],
    ...(asyncSettings.length > 0 && { asyncSettings }),
    dataStorages: dataStoragesOf(model),
    syncStores: syncStoresOf(model),
    ...(model.storage && { storage: model.storage }),
    ...((model.clusters ?? model.placedStores) && {
      standbyStores: [...standbyStoresOf(model), ...placedStandbysOf(model)],
    }),
  };
}

function syncStoresOf(model: Model): SyncStore[] {
  return storeRulesOf(model).flatMap(
    ({ name, members, replication: { confirmations, timeoutUs } }): SyncStore | [] => {
      if (confirmations === 0 || confirmations === "majority") return [];
      const copies = members.reduce(
        (sum, { role, replicas }) => sum + (ROLES[role].holdsData ? replicas : 0),
        0,
      );
      return {
        of: name,
        mode: Number.isFinite(timeoutUs) ? "semiSync" : "sync",
        replicas: confirmations,
        waitsForAll: confirmations >= copies - 1,
        ...(model.storage?.some(({ of, isShared }) => of === name && !isShared) && { isFixed: true }),
      };
    },
  );
}

function placedStandbysOf({ placedStores = [], topology }: Model): StandbyStore[] {
  return placedStores.flatMap(({ name, standby }): StandbyStore | [] => {
    const centres = standby?.centres.flatMap((id) => topology.centres[id]?.name ?? []);
    return centres ? { of: name, centres, sync: "placed" } : [];
  });
}

function standbyStoresOf({ applications = [], topology }: Model): StandbyStore[] {
  return applications.flatMap(({ name, acrossClusters, serves, isAsyncOnly }): StandbyStore | [] => {
    if (acrossClusters === undefined) return [];
    const { primary, mode } = acrossClusters;
    const centres = topology.centres.flatMap((centre) => (centre.cluster === primary ? [] : centre.name));
    const sync = serves === "quorum" || isAsyncOnly ? "impossible" : mode === "sync" ? "on" : "off";
    return { of: name, centres, sync: acrossClusters.readsArchive ? "archive" : sync };
  });
}
