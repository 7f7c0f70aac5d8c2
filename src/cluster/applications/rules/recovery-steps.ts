/**
 * Chooses the steps that recover a store from a loss. Generated runbooks, advice and fixes all take their steps from here,
 * so none of them names a step that is missing from the product's table of procedures.
 */
import { type ApplicationModel, hasOneCopy, ROLES } from "./model.ts";
import { isDocumented, type ProcedureName, procedureOf, restoresAlone } from "./procedures.ts";

/** What a loss leaves of a store. */
export interface StoreLoss {
  /**
   * What the survivors cannot replace by themselves. With `cluster`, only a standby cluster is left, and with `data`,
   * only one without data.
   */
  readonly lacks?: "primary" | "quorum" | "cluster" | "data" | undefined;
  /** Whether writes normally wait for a replica, and whether too few of them are left for that. */
  readonly writes?: "synchronous" | "blocked" | undefined;
  /** Set if the place in which the primary belongs survives, so that no switchover has to take it back. */
  readonly keepsHome?: boolean;
  /** Whether a backup survives. */
  readonly hasBackup?: boolean;
  /** Set if the lost members must be stopped even if nothing is lacking. */
  readonly needsFence?: boolean;
}

export type Takeover = "promoteReplica" | "forceQuorum" | "restoreData";

export interface Recovery {
  readonly steps: readonly ("fence" | Takeover | "relaxReplication")[];
  /** The steps after the repair. It is empty if the product documents no way to let fenced members in again. */
  readonly wayBack: readonly ("rebuildReplica" | "relaxReplication" | "switchover" | "restoreReplication")[];
}

/** Returns undefined if the store has no documented recovery from this loss. */
export function recoverySteps(store: ApplicationModel, loss: StoreLoss): Recovery | undefined {
  const takeover = takeoverOf(store, loss);
  const relaxes = loss.writes === "blocked";
  if ((loss.lacks && !takeover) || (relaxes && !canPerform(store, "relaxReplication"))) return undefined;
  const steps: Recovery["steps"] = [
    ...(takeover || loss.needsFence ? (["fence"] as const) : []),
    ...(takeover ? [takeover] : []),
    ...(relaxes ? (["relaxReplication"] as const) : []),
  ];
  return { steps, wayBack: wayBackOf(store, loss, steps) };
}

/**
 * A procedure with a risk is a last resort, which only the user can choose. A rule that the user wrote has no product and
 * no table, so every step acts as that rule suggests.
 */
export function canPerform(store: ApplicationModel, name: ProcedureName): boolean {
  if (store.shards !== undefined) return false;
  return store.procedures === undefined || (isDocumented(store, name) && !procedureOf(store, name).risk);
}

/** The replicas of some charts are a workload of their own, which the primary's Service never selects. */
export function hasPromotableReplica({ members, acrossClusters }: ApplicationModel): boolean {
  const leaders = members.reduce((sum, { role, replicas }) => sum + (ROLES[role].canLead ? replicas : 0), 0);
  return leaders > 1 || acrossClusters !== undefined;
}

function takeoverOf(store: ApplicationModel, { lacks, hasBackup }: StoreLoss): Takeover | undefined {
  const promotes = canPerform(store, "promoteReplica") && hasPromotableReplica(store);
  const restores = hasBackup === true && canPerform(store, "restoreData");
  switch (lacks) {
    case undefined:
      return undefined;
    case "primary":
      return promotes ? "promoteReplica" : undefined;
    case "quorum":
      if (canPerform(store, "forceQuorum")) return "forceQuorum";
      // Sentinel promotes a replica on request, even without a quorum.
      if (
        promotes &&
        store.serves === "primary" &&
        !procedureOf(store, "promoteReplica").requires.includes("quorum")
      )
        return "promoteReplica";
      // The members of a store without a leader each hold a part of the data, so one restored member does not replace it.
      return restores && restoresAlone(store) && store.serves !== "quorum" ? "restoreData" : undefined;
    case "cluster":
      return canPerform(store, "promoteCluster") ? "promoteReplica" : undefined;
    case "data":
      return restores ? "restoreData" : undefined;
  }
}

function wayBackOf(
  store: ApplicationModel,
  { lacks, writes, keepsHome }: StoreLoss,
  steps: Recovery["steps"],
): Recovery["wayBack"] {
  const isFenced = steps.includes("fence");
  if (hasOneCopy(store) || (isFenced && !canPerform(store, "rebuildReplica"))) return [];
  const isAcross = lacks === "cluster" || lacks === "data";
  const switchover = isAcross ? "switchoverCluster" : "switchover";
  // Within one cluster, it does not matter where the members of a quorum have their leader.
  const hasHome = store.serves === "primary" || (isAcross && store.serves === "majority");
  const switches = lacks !== undefined && hasHome && !keepsHome && canPerform(store, switchover);
  // In synchronous mode, Patroni switches over only to the standby that it has chosen.
  const relaxes =
    switches &&
    writes === "synchronous" &&
    procedureOf(store, switchover).requires.includes("synchronousStandby");
  return [
    ...(isFenced ? (["rebuildReplica"] as const) : []),
    ...(relaxes ? (["relaxReplication"] as const) : []),
    ...(switches ? (["switchover"] as const) : []),
    ...((relaxes || writes === "blocked") && canPerform(store, "restoreReplication")
      ? (["restoreReplication"] as const)
      : []),
  ];
}
