/** How a placement of pods came about, and what it puts in one place. The challenge finds these, and the remedies address them. */

/** How a cluster gets a placement. `several` is a series of upgrades, rollouts and losses of nodes and centres. */
export type PlacementHistory =
  | "new"
  | "upgrade"
  | "rollout"
  | "daemonUpdate"
  | "scaleDown"
  | "nodeLoss"
  | "centreLoss"
  | "siteLoss"
  | "several";

/** What etcd or a store had before the loss of a site, and lacks after the way back. `count` of its `size` members are left. */
export type LostRedundancy = { readonly of: string } & (
  | { readonly lacks: "members"; readonly count: number; readonly size: number }
  | { readonly lacks: "synchronousReplication" }
);

export type ReopeningStep = "inService" | "uncordon";

/** The site of the history `siteLoss`. */
export interface RepairedSite {
  readonly site: string;
  /** In the user's terms, such as `site city` or `region eu`. */
  readonly place: string;
  /** The name of the cluster, if there are several. */
  readonly cluster?: string;
  /** The runbook that has the way back, if it runs after every stated loss of the site. */
  readonly runbook?: string;
  /** The workloads that were restarted once the nodes were back. */
  readonly restarted?: readonly string[];
  /** The steps for lack of which nodes of the site still took no pods at the end. */
  readonly forgottenSteps?: readonly ReopeningStep[];
}

/**
 * What a place holds:
 * - `pods`: pods of a workload, and `absent`: none of them
 * - `running`: pods of a workload whose others are Pending, and `pending`: those others, whatever the place
 * - `members`: members of a store, and `shard`: those of one of its shards
 * - `dependency`: a workload, and a `dependent` one that calls it or needs its webhook
 * - `primary`: the primary of a store, or those of its shards
 * - `standby`: a synchronous standby, and `syncCopies`: the primary with all of them
 * - `operator`: the primary, and every pod of the operator that would replace it
 * - `unplaced`: pods for which the other nodes have no free capacity
 * - `preempted`: pods whose replacements preempt those of a DaemonSet, which cannot use another node
 * - `crowded`: pods whose work goes to others that share a node, maybe with a `dependent` workload
 */
export type ExposureKind =
  | "pods"
  | "absent"
  | "running"
  | "pending"
  | "members"
  | "shard"
  | "dependency"
  | "primary"
  | "standby"
  | "syncCopies"
  | "operator"
  | "unplaced"
  | "preempted"
  | "crowded";
