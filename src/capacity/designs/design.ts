/** A design of the search: an arrangement, with its fixes and its nodes. */

import type { Counts } from "../../placement/pools/counts.ts";
import type { Move } from "../../remedies/fixes/change-set.ts";
import type { Arrangement } from "../../scenario/designs/arrangement.ts";

export interface Design extends Arrangement {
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
