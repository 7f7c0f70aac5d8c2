/** Inspects one run by simulating it again. The command line and the web page share these functions. */

import type { Micros } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model, PolicyModel } from "../../cluster/model/model.ts";
import { type NodeView, simulateNodeViews } from "../../cluster/node-views/node-views.ts";
import { objectsAt } from "../../cluster/store/objects-at.ts";
import { unknownValue } from "../../experiments/input/bad-input.ts";
import { PlacementCluster } from "../../placement/cluster.ts";
import { loadPolicy } from "../../policies/load.ts";
import { registryWith } from "../../policies/registry.ts";
import { Explainer, type Explanation } from "../explain.ts";

/** One run: a compiled scenario, one of its policies, and a replication. */
export interface InspectedRun {
  readonly model: Model;
  readonly policy: PolicyModel;
  readonly replication: number;
}

/**
 * Simulates the run and returns how a node appears to its kubelet, the node lifecycle controller, the
 * scheduler, the service proxies and the users. There is one row for each time at which any of these views
 * changes.
 */
export async function nodeViews(
  { model, policy, replication }: InspectedRun,
  name: string,
): Promise<NodeView[]> {
  const names = model.topology.nodes.map((node) => node.name);
  if (!names.includes(name)) throw unknownValue(model.name, "a node of the scenario", name, names);
  const own = policy.file === undefined ? [] : [await loadPolicy(policy.file, policy.command)];
  return [...simulateNodeViews(model, policy, names.indexOf(name), replication, registryWith(own))];
}

/** Explains why each pod that is Pending at the given time has not been scheduled, in one cluster after the other. */
export function explainPendingAt(
  { model, policy, replication }: InspectedRun,
  atUs: Micros,
): (Explanation & { readonly cluster?: string })[] {
  return clustersOf(model).flatMap(({ name }, index) => {
    const objects = objectsAt(model, policy, replication, atUs, undefined, index);
    const placed = PlacementCluster.of(objects, { profiles: policy.profiles, volumes: true });
    return new Explainer(placed)
      .explainPending()
      .map((one) => ({ ...one, ...(model.clusters && { cluster: name }) }));
  });
}
