/**
 * Keeps the guarantee of a synchronous store in a design with several clusters. The nearest replicas confirm a write. With
 * three replicas over three centres, that is one in another centre. In a cluster of two centres, it is the one beside the
 * primary, so the loss of that centre could lose writes. The design therefore waits for more replicas, or for another cluster.
 *
 * For example, Patroni with three replicas and `sync` gets two in each centre, and waits for two. One of these is in the
 * other centre, and the third is spare, so that the loss of a node stops no writes.
 */

import type { Layout } from "../schema/layouts.ts";
import { primaryCluster } from "./arrangement.ts";
import type { DesignInput } from "./input.ts";
import { effectiveReplication } from "./replication.ts";
import { type DesignStore, type StoreChoice, spreadOver } from "./stores.ts";

/** Returns the choice that changes the store least, and with which the loss of a centre costs no writes if the layout allows it. */
export function guaranteeingChoice(store: DesignStore, layout: Layout, input: DesignInput): StoreChoice {
  const centres = primaryCluster({ layout }, input);
  const unchanged = { store, ...spreadOver(store, centres), replication: "asToday" } as const;
  if (!isSynchronous(store)) return unchanged;
  const wanted =
    centres.length > 1 ? withinCluster(unchanged, centres.length) : acrossClusters(unchanged, layout, input);
  return { ...wanted, replication: effectiveReplication(wanted, layout, input) ?? "asToday" };
}

export function isSynchronous({ choosesSync, replicas, application }: DesignStore): boolean {
  return choosesSync && replicas > 1 && application.replication.confirmations !== 0;
}

/** Whether a replica outside the primary's centre confirms each write, if the replicas are spread evenly. */
export function confirmsElsewhere({ application, replicas }: DesignStore, centreCount: number): boolean {
  const { confirmations } = application.replication;
  return confirmations !== "majority" && confirmations >= Math.ceil(replicas / centreCount);
}

function withinCluster(choice: StoreChoice, centreCount: number): StoreChoice {
  const { store, replicas } = choice;
  if (!store.isPlaced || confirmsElsewhere(store, centreCount)) return choice;
  // Without a spare replica the wait would need a timeout, after which a primary that is cut off accepts writes alone.
  const lacksSpare = replicas <= Math.ceil(replicas / centreCount) + 1;
  const blocks = store.application.replication.timeoutUs === Infinity;
  return { ...choice, replication: "nearest", replicas: lacksSpare && blocks ? replicas + 1 : replicas };
}

/** Writes wait for another cluster without a timeout, so there must be a spare one. They go no further than they do today. */
function acrossClusters(choice: StoreChoice, layout: Layout, { home, remote }: DesignInput): StoreChoice {
  const centreCount = home.length + remote.length;
  const hasSpare = layout === "clusterPerCentre" && centreCount > 2;
  const isNear = home.length > 1 || confirmsElsewhere(choice.store, centreCount);
  return hasSpare && isNear ? { ...choice, replication: "nearest" } : choice;
}
