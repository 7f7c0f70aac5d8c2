/** What the simplifications about the nodes that an autoscaler launches share. */

import type { FailureRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { Claim, Use } from "./definition.ts";
import { waitsForPods } from "./run-queries.ts";

export function hasNodeAutoscaler(model: Model): boolean {
  return clustersOf(model).some((cluster) => cluster.model.autoscaling?.nodes !== undefined);
}

/** Returns the first time after `afterUs` at which an autoscaler's new node got its first pod, or Infinity. */
export function newNodeUsedUs({ conditions = [] }: OutageRun, afterUs: Micros): Micros {
  return conditions
    .flatMap(({ facts }) => facts?.firstPodsUs ?? [])
    .filter((us) => us > afterUs)
    .reduce((firstUs, us) => Math.min(firstUs, us), Infinity);
}

/** Without the node, the recoveries that still waited for pods could have taken longer, and more pods could be Pending. */
export function usesOfNewNode(rows: readonly FailureRow[], usedUs: Micros, claim: Claim): Use[] {
  return [...waitsForPods(rows, usedUs, claim), { ...claim, of: "cluster", metrics: ["podsPendingAtEnd"] }];
}
