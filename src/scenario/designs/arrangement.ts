/**
 * The generator of designs, which `init --sites` and `plan --layouts` share. It turns an arrangement into the fields of a
 * scenario (`fields.ts`): the clusters, the places and the replication of the stores, the entry points and the runbooks.
 * It never chooses nodes. `init` keeps those of its study, and a plan searches for the fewest.
 *
 * For example, take a warm standby for the centres a and b at home and c elsewhere, with three replicas of Patroni. It gets
 * a cluster in a and b, and one in c with a quarter of each Deployment and one replica. Global DNS prefers the first. The
 * runbook for the home site fences Patroni there, scales the second cluster up and promotes its replica.
 */

import type { FailureSelector } from "../../base/failures/failure-selectors.ts";
import type { Layout } from "../schema/layouts.ts";
import type { DesignInput } from "./input.ts";
import type { StoreChoice } from "./stores.ts";

/** The number of etcd members in each centre. */
export type EtcdMembers = Readonly<Record<string, number>>;

/** A layout, with the places of etcd's members and of the stores' replicas. */
export interface Arrangement {
  readonly layout: Layout | "today";
  /** The members of the primary cluster's etcd. It is undefined if the design does not choose them. */
  readonly etcd: EtcdMembers | undefined;
  readonly stores: readonly StoreChoice[];
  /** Whether the nodes that replace the home site are added by a runbook, instead of standing by. */
  readonly addsNodes: boolean;
  /**
   * Whether people promote a replica wherever a failover depends on its lag or on a restored etcd. A generated study sets
   * it, because its runbooks must still work when the user has replaced the placeholders.
   */
  readonly promotesByHand?: boolean;
}

export interface LostPlace {
  /** The site if it is lost as a whole, and otherwise the centre. */
  readonly location: string;
  readonly centres: readonly string[];
  /** The site or centre that takes over. Default: the nearest centre that is left. */
  readonly successor?: string;
  /** Whether the primaries of the stores run there. Default: they may run anywhere at home. */
  readonly hasPrimaries?: boolean;
}

/** What a design must recover from. */
export interface DesignGoal {
  readonly places: readonly (LostPlace & {
    /** It is set if the place is a whole site. */
    readonly site?: string | undefined;
    /** Whether a design must recover from this loss, or from the isolation of this centre. */
    readonly needsRecovery: boolean;
  })[];
  /** The failures after which a design must run all its pods again. */
  readonly recovered: readonly FailureSelector[];
  /** The fraction of the load that must fit on the remaining nodes when the home site is lost. */
  readonly capacity: number;
}

export function hasOneCluster({ layout }: Pick<Arrangement, "layout">): boolean {
  return layout === "homeOnly" || layout === "witness" || layout === "stretched";
}

/** The centres in which the primary cluster has nodes. */
export function primaryCluster(
  { layout }: Pick<Arrangement, "layout">,
  { home, remote }: DesignInput,
): readonly string[] {
  if (layout === "stretched") return [...home, ...remote];
  return layout === "clusterPerCentre" ? home.slice(0, 1) : home;
}

/** Whether the second cluster is created, with its nodes, only when the home site is lost. */
export function isBuiltLater({ layout, addsNodes }: Arrangement): boolean {
  return layout === "backups" && addsNodes;
}

export function recoversHome({ homeSite }: DesignInput, { places }: DesignGoal): boolean {
  return places.some(({ site, needsRecovery }) => site === homeSite && needsRecovery);
}

/** Gives the centres a member each in turn. */
export function inTurn(members: number, centres: readonly string[]): EtcdMembers {
  const countAt = (index: number): number => Math.ceil((members - index) / centres.length);
  return Object.fromEntries(centres.slice(0, members).map((centre, index) => [centre, countAt(index)]));
}
