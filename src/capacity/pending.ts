/** Finds the constraints that keep pods Pending, from the tables of finished runs. */

import type { Replication } from "../base/metrics/replication.ts";
import { type BindingConstraint, constraintsOf } from "../report/phrases/constraints.ts";

/**
 * Returns the constraints that keep pods Pending at the end of the runs, counting pods over all runs. The runs need the
 * option `pendingReasons`.
 */
export function bindingOfRuns(replications: readonly Pick<Replication, "pods">[]): BindingConstraint[] {
  return constraintsOf(
    replications.flatMap(({ pods }) => pods.filter(({ outcome }) => outcome === "Pending")),
  );
}
