/** The result of `--margins`, as plain data. Its keys and values are released: `--json` and margins.csv have them. */

import type { StateName } from "../../base/metrics/cluster-state.ts";
import type { Objective } from "../../scenario/objectives.ts";

export type InputKind =
  | "people"
  | "restore"
  | "podStart"
  | "nodeStart"
  | "nodeBoot"
  | "newNodes"
  | "nodeDetection"
  | "storeDetection"
  | "storeFailover"
  | "entryDetection"
  | "dnsTtl"
  | "rerouting"
  | "lag"
  | "backupInterval"
  | "notice"
  | "replay"
  | "archiveInterval"
  | "retention"
  | "replicaDelay"
  | "replicaRestore"
  | "busy"
  | "traffic";

/** A quantity of the scenario. Higher values are worse, except for `retention` and `replicaDelay`. */
export interface InputValue {
  readonly input: InputKind;
  /** The store or entry point, or `cluster`. */
  readonly of: string;
  /** The place of the backup in the store's list, if that has several. */
  readonly backup?: number;
  /** Where to change it, below `spec`. */
  readonly field: string;
  /** A `flag` is 1 if something fails, and otherwise 0. */
  readonly unit: "s" | "factor" | "share" | "flag";
  /** The value in the scenario. It is 0 for a load that the scenario does not state. */
  readonly value: number;
  /** Whether the value is a default or a guess, and not the user's. */
  readonly isAssumed: boolean;
}

export interface Margin extends InputValue {
  /** The worst value at which the objective was met in all the runs that it covers. */
  readonly holdsAt: number;
  /** The best value at which it was missed. It is null if no value that was tried misses it. */
  readonly missedAt: number | null;
  /** The failure under which it was missed. */
  readonly failure: string | null;
  /** The fraction of the limit that the scenario uses. If it states no load, it is the fraction of all loads that miss. */
  readonly used: number;
}

export interface ObjectiveMargins {
  readonly objective: Objective;
  /** The tightest comes first. */
  readonly margins: readonly Margin[];
  /** The inputs that took part, but whose margin could not be found. */
  readonly unknown: readonly (InputValue & { readonly reason: string })[];
  /** The states in which the unchanged scenario misses the objective already. The margins hold in all others. */
  readonly exceptStates?: readonly StateName[];
}

export interface Margins {
  /** The objectives that are met, the one with the tightest margin first. */
  readonly objectives: readonly ObjectiveMargins[];
  /** The number of further runs that were simulated. */
  readonly runs: number;
}
