/** A design: a layout, with the places of etcd's members and of the stores' replicas. */

import type { Counts } from "../../placement/pools/counts.js";
import type { Move } from "../../remedies/fixes/change-set.js";
import type { Layout } from "../../scenario/schema/layouts.js";
import type { DesignBasis } from "./basis.js";
import type { StoreChoice } from "./stores.js";

export interface Design {
  readonly layout: Layout | "today";
  /** The members of the primary cluster's etcd in each centre. It is undefined if the design does not choose them. */
  readonly etcd: Counts | undefined;
  readonly stores: readonly StoreChoice[];
  /** Whether the nodes that replace the home site are added by a runbook, instead of standing by. */
  readonly addsNodes: boolean;
  /** No generated design has any. */
  readonly fixes?: readonly Move[] | undefined;
}

export interface DesignNodes {
  /** The nodes that are there all the time, by `centre/pool`. */
  readonly standing: Counts;
  /** Those that a runbook adds when the home site is lost. */
  readonly added: Counts;
  /** Replaces the capacity of the goal, if that has too few pods for the load. */
  readonly capacity?: number;
}

export const TODAY: Design = { layout: "today", etcd: undefined, stores: [], addsNodes: false };

export function hasOneCluster({ layout }: Pick<Design, "layout">): boolean {
  return layout === "homeOnly" || layout === "witness" || layout === "stretched";
}

/** The centres in which the primary cluster has nodes. */
export function primaryCluster(
  { layout }: Pick<Design, "layout">,
  { home, remote }: DesignBasis,
): readonly string[] {
  if (layout === "stretched") return [...home, ...remote];
  return layout === "clusterPerCentre" ? home.slice(0, 1) : home;
}

/** Whether the second cluster is created, with its nodes, only when the home site is lost. */
export function isBuiltLater({ layout, addsNodes }: Design): boolean {
  return layout === "backups" && addsNodes;
}
