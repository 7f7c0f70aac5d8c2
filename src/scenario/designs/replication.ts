/** Turns a design's choice of synchronous replicas into the settings of a store, within its cluster and across clusters. */

import { formatDuration } from "../../base/units/time.ts";
import { canPerform } from "../../cluster/applications/rules/recovery-steps.ts";
import type { ApplicationSettings } from "../schema/applications.ts";
import type { Layout, ReplicationChoice } from "../schema/layouts.ts";
import { type Arrangement, hasOneCluster } from "./arrangement.ts";
import type { DesignInput } from "./input.ts";
import { type DesignStore, replicasIn, type StoreChoice } from "./stores.ts";

interface ReplicationMode {
  /** The number of replicas that confirm a write. */
  readonly confirmations: number;
  /** Whether writes wait for them without a time limit. */
  readonly blocks: boolean;
  readonly promoteAsync: boolean;
  /** It is undefined if the scenario's own setting stays. */
  readonly setting: ApplicationSettings["replication"];
}

/** How the other clusters follow a store in the primary one. */
export interface Following {
  readonly mode: "async" | "sync" | "none";
  readonly promoteAfter: string | undefined;
  readonly standbyReplicas: number;
}

/** The replication within one cluster. */
export function replicationOf(
  choice: StoreChoice,
  design: Arrangement,
  { home }: DesignInput,
): ReplicationMode {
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
  { layout }: Arrangement,
  { home, model }: DesignInput,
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
function confirmationsFor(choice: StoreChoice, home: readonly string[]): number {
  const { centres = [], replication } = choice;
  if (replication === "remote") return replicasIn(choice, home)[1];
  return centres.length > 1 ? replicasIn(choice, centres.slice(0, 1))[1] : 1;
}

/** Returns undefined if the design has one cluster, and for a cache, of which each cluster has its own. */
export function acrossClustersOf(
  choice: StoreChoice,
  design: Arrangement,
  { times }: DesignInput,
): Following | undefined {
  const { application, isPlaced, votes } = choice.store;
  if (hasOneCluster(design) || application.isCache) return undefined;
  const follows = hasLiveStandby(choice.store, design);
  const isHot = design.layout === "hotStandby" || design.layout === "clusterPerCentre";
  const promoteAfter = isHot && follows ? times.promoteAfter : undefined;
  const mode = !follows ? "none" : isSyncAcross(choice, design) ? "sync" : "async";
  // One replica is enough for a standby that confirms nothing and that people promote.
  const isSingle = isPlaced && mode === "async" && !votes && promoteAfter === undefined;
  return {
    mode,
    promoteAfter,
    standbyReplicas:
      (mode !== "none" && choice.store.fixed?.standbyReplicas) || (isSingle ? 1 : choice.replicas),
  };
}

/** A product that cannot promote a standby cluster is restored there from its backup. */
function hasLiveStandby({ application }: DesignStore, { layout }: Pick<Arrangement, "layout">): boolean {
  return layout !== "backups" && canPerform(application, "promoteCluster");
}

/** The nearest standby cluster confirms. With a cluster in each centre, that is another one at home. */
function isSyncAcross(
  { replication }: Pick<StoreChoice, "replication">,
  design: Pick<Arrangement, "layout">,
): boolean {
  return (
    !hasOneCluster(design) && replication === (design.layout === "clusterPerCentre" ? "nearest" : "remote")
  );
}

/** Returns `asToday` if the choice changes nothing, and undefined if the design cannot have it. */
export function effectiveReplication(
  choice: StoreChoice,
  layout: Layout,
  { home, remote }: DesignInput,
): ReplicationChoice | undefined {
  const { store, centres, replicas, replication } = choice;
  if (replication === "asToday") return replication;
  const { serves, isAsyncOnly, isCache, replication: today } = store.application;
  if (isSyncAcross(choice, { layout }))
    return !hasLiveStandby(store, { layout }) || serves === "quorum" || isAsyncOnly || isCache
      ? undefined
      : replication;
  if (!store.choosesSync) return undefined;
  if (replication === "async") return today.confirmations === 0 ? "asToday" : replication;
  if (replicas < 2) return undefined;
  if (replication === "remote" && !centres?.some((centre) => remote.includes(centre))) return undefined;
  const confirmations = confirmationsFor(choice, home);
  if (confirmations === today.confirmations) return "asToday";
  return confirmations === confirmationsFor({ ...choice, replication: "nearest" }, home)
    ? "nearest"
    : replication;
}
