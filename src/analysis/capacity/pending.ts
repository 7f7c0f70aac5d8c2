/** What keeps the pods pending that a run's tables show. */
import type { Replication } from "../../base/metrics/replication.js";
import { type BindingConstraint, bindingConstraints } from "../snapshot/binding.js";

/** Of all pods that wait for a node when the runs end, what binds them, most pods first; pods are counted over all runs. */
export function bindingOfRuns(replications: readonly Pick<Replication, "pods">[]): BindingConstraint[] {
  return bindingConstraints(
    replications.flatMap(({ pods }) => pods.filter(({ outcome }) => outcome === "Pending")),
  );
}
