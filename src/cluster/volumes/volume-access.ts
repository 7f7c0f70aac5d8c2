/** Decides whether the nodes of a centre can use a replicated volume, and what their writes wait for. */
import type { StorageFault } from "../../base/metrics/storage-faults.ts";
import type { Centre } from "../../topology/topology.ts";
import type { PlacedStore } from "../applications/placed-store.ts";
import { allOf, confirmedAfter, inSequence, type WritePlan } from "../applications/rules/write-plan.ts";
import type { StorageModel } from "../model/storage.ts";

export interface Volume {
  readonly store: PlacedStore;
  readonly access: StorageModel["access"];
}

/** Returns why the store serves no centre, if that is so. */
export function outageOf(store: PlacedStore, centres: readonly Centre[]): StorageFault | undefined {
  const { model, application, state } = store;
  if (state.outage === undefined) return undefined;
  const of = model.name;
  const { condition, cause } = state.outage;
  const { started, primary, heartbeats } = application.members;
  if (centres.every(({ id }) => store.failureCounts.get(id))) return { of, reason: "crashed" };
  if (!started.some(({ holdsData }) => holdsData)) return { of, reason: "noReplica" };
  if (cause === "failover" || cause === "manualFailover" || cause === "restoring")
    return { of, reason: "failover" };
  if (cause === "noSyncReplica")
    return { of, reason: model.replication.timeoutUs === Infinity ? "blockedMirror" : "failover" };
  const survivors = primary.running.filter(({ holdsData }) => holdsData);
  if (condition !== "noQuorum" || survivors.length === 0) return { of, reason: "notPromoted" };
  const third = centres.find(
    ({ id }) =>
      ![...model.centres, ...model.witnesses].includes(id) &&
      survivors.some(({ node }) => heartbeats.connects(node, id)),
  );
  const isPair = model.centres.length === 2 && model.witnesses.length <= 1;
  return { of, reason: "noQuorum", ...(isPair && third && { witnessIn: third.name }) };
}

/** The store must be serving. The nodes beside a standby have no path to the replicas in another site. */
export function isUsableIn(centre: number, volume: Volume): boolean {
  return reachesPrimary(centre, volume) || replicaApart(centre, volume) !== undefined;
}

/** Returns the centre of the replica that an engine in this centre continues with, if it has lost the primary. */
export function replicaApart(centre: number, volume: Volume): number | undefined {
  const { model, application, state } = volume.store;
  if (
    volume.access !== "anyReplica" ||
    !model.centres.includes(state.centre) ||
    reachesPrimary(centre, volume)
  )
    return undefined;
  const { started, heartbeats } = application.members;
  const reached = started
    .filter(({ holdsData, needsRebuild, cluster }) => holdsData && !needsRebuild && cluster === 0)
    .map(({ node }) => node)
    .filter((one) => heartbeats.connects(centre, one));
  return reached.includes(centre) ? centre : reached[0];
}

function reachesPrimary(centre: number, { store, access }: Volume): boolean {
  const { usable, centre: primary } = store.state;
  if (usable.includes(centre)) return true;
  const { centres } = store.model;
  const hasPath =
    access === "anywhere" ||
    access === "anyReplica" ||
    (access === "replicaCentres" && centres.includes(centre) && centres.includes(primary));
  return hasPath && store.application.members.heartbeats.connects(centre, primary);
}

/** A replica accepts the writes of its own centre. Those of any other go to the primary first. */
export function writePlanIn(centre: number, volume: Volume): WritePlan | undefined {
  const apart = replicaApart(centre, volume);
  if (apart !== undefined) return apart === centre ? undefined : confirmedAfter([allOf(centre, [apart])]);
  const { usable, centre: primary, plan } = volume.store.state;
  const isLocal = centre === primary || (plan !== undefined && usable.includes(centre));
  return isLocal ? plan : inSequence(confirmedAfter([allOf(centre, [primary])]), plan);
}
