/** Turns a design's choice of synchronous replicas into the settings of a store, within its cluster and across clusters. */

import { formatDuration } from "../../base/units/time.js";
import { canPerform } from "../../cluster/applications/rules/recovery-steps.js";
import { type Following, hasSingleStandby } from "../../scenario/cluster-layouts.js";
import type { ApplicationSettings } from "../../scenario/schema/applications.js";
import type { DesignBasis } from "./basis.js";
import { type Design, hasOneCluster } from "./design.js";
import { type DesignStore, replicasIn, type StoreChoice } from "./stores.js";

interface ReplicationMode {
  /** The number of replicas that confirm a write. */
  readonly confirmations: number;
  /** Whether writes wait for them without a time limit. */
  readonly blocks: boolean;
  readonly promoteAsync: boolean;
  /** It is undefined if the scenario's own setting stays. */
  readonly setting: ApplicationSettings["replication"];
}

/** The replication within one cluster. */
export function replicationOf(choice: StoreChoice, design: Design, { home }: DesignBasis): ReplicationMode {
  const today = choice.store.application.replication;
  const lag = formatDuration(today.lagUs);
  if (choice.replication === "async")
    return { confirmations: 0, blocks: false, promoteAsync: true, setting: { mode: "async", lag } };
  // A standby cluster that confirms the writes is of no use in a failover within the primary one.
  const isAcross = isSyncAcross(choice, design);
  const needsOwn = isAcross && choice.store.choosesSync && today.confirmations === 0 && choice.replicas > 1;
  if (choice.replication === "asToday" || (isAcross && !needsOwn)) {
    const confirmations =
      today.confirmations === "majority" ? Math.floor(choice.replicas / 2) : today.confirmations;
    const blocks = confirmations > 0 && today.confirmations !== "majority" && today.timeoutUs === Infinity;
    return { confirmations, blocks, promoteAsync: today.promoteAsync, setting: undefined };
  }
  const confirmations = confirmationsFor(isAcross ? { ...choice, replication: "nearest" } : choice, home);
  // Without a spare replica, the loss of any of them would stop all writes.
  const blocks = choice.replicas > confirmations + 1;
  const isStrict = today.confirmations !== 0 && !today.promoteAsync;
  const setting = {
    mode: blocks ? "sync" : "semiSync",
    replicas: confirmations,
    lag,
    ...(isStrict && { promoteAsync: false }),
  } as const;
  // The profile decides whether it fails over to a replica that is behind, so a runbook must be ready if it does not.
  return { confirmations, blocks, promoteAsync: false, setting };
}

/**
 * A stretched cluster keeps the primary at home, or where the user prefers it. Returns the centres for that, or
 * undefined if the scenario's own setting stays.
 */
export function movedPrimary(
  { store, centres }: StoreChoice,
  { layout }: Design,
  { home, model }: DesignBasis,
): string[] | undefined {
  const { serves, primaryIn } = store.application;
  const hasReplica = (centre = ""): boolean => centres?.includes(centre) ?? true;
  if (
    layout !== "stretched" ||
    serves === "quorum" ||
    store.isStandalone ||
    primaryIn.some((id) => hasReplica(model.topology.centres[id]?.name))
  )
    return undefined;
  const atHome = home.filter((centre) => hasReplica(centre));
  return atHome.length > 0 && atHome.length !== centres?.length ? atHome : undefined;
}

/** The nearest replicas confirm, so one further away does only if all the nearer ones do too. */
export function confirmationsFor(choice: StoreChoice, home: readonly string[]): number {
  const { centres = [], replication } = choice;
  if (replication === "remote") return replicasIn(choice, home)[1];
  return centres.length > 1 ? replicasIn(choice, centres.slice(0, 1))[1] : 1;
}

/** Returns undefined if the design has one cluster, and for a cache, of which each cluster has its own. */
export function acrossClustersOf(
  choice: StoreChoice,
  design: Design,
  { times }: DesignBasis,
): Following | undefined {
  const { application, isPlaced } = choice.store;
  if (hasOneCluster(design) || application.isCache) return undefined;
  const follows = hasLiveStandby(choice.store, design);
  const isHot = design.layout === "hotStandby" || design.layout === "clusterPerCentre";
  const promoteAfter = isHot && follows ? times.promoteAfter : undefined;
  const mode = !follows ? "none" : isSyncAcross(choice, design) ? "sync" : "async";
  const isSingle = isPlaced && hasSingleStandby(application, { mode, promoteAfter });
  return {
    mode,
    promoteAfter,
    standbyReplicas:
      (mode !== "none" && choice.store.fixed?.standbyReplicas) || (isSingle ? 1 : choice.replicas),
  };
}

/** A product that cannot promote a standby cluster is restored there from its backup. */
export function hasLiveStandby({ application }: DesignStore, { layout }: Pick<Design, "layout">): boolean {
  return layout !== "backups" && canPerform(application, "promoteCluster");
}

/** The nearest standby cluster confirms. With a cluster in each centre, that is another one at home. */
export function isSyncAcross(
  { replication }: Pick<StoreChoice, "replication">,
  design: Pick<Design, "layout">,
): boolean {
  return (
    !hasOneCluster(design) && replication === (design.layout === "clusterPerCentre" ? "nearest" : "remote")
  );
}
