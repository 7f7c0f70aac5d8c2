/** Finds the pods that fit on no node even without a failure. It only schedules them, so no time is simulated. */

import { lacksCapacity } from "../../../base/metrics/pending-reasons.ts";
import { countText, listText } from "../../../base/words.ts";
import type { ScenarioModel } from "../../../cluster/model/model.ts";
import { isWorkload, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import { workloadOfPod } from "../../../placement/pools/demand.ts";
import { PlanCluster } from "../../../placement/pools/plan-cluster.ts";
import { shownName } from "./subjects.ts";

/** The form asks after every pause in typing, and more would delay its answer. */
const PODS_AND_NODES_MAX = 3_000;

/** Returns "" if all pods fit, or if only a simulation can tell. */
export function shortageOf({ model, policies: [policy] }: ScenarioModel): string {
  const { objects, topology, clusters, seed } = model;
  const pods = objects
    .filter(isWorkload)
    .reduce((sum, one) => sum + (workloadSize(one) ?? topology.nodes.length), 0);
  const getsNodes = topology.nodes.some(({ joinsAtUs }) => joinsAtUs !== undefined);
  if (policy === undefined || policy.file !== undefined || clusters !== undefined || getsNodes) return "";
  if (pods + topology.nodes.length > PODS_AND_NODES_MAX) return "";
  const cluster = new PlanCluster(model, {
    profiles: policy.profiles,
    seed,
    survive: [],
    keepsFileOrder: true,
  });
  const placed = cluster.place({});
  const left = cluster.left(placed).filter(({ reasons }) => reasons && lacksCapacity(reasons));
  if (left.length === 0) return "";
  const workloads = left.map(({ pod }) =>
    shownName(`service/${workloadOfPod(placed.pod(pod).object)}`, model.displayNames ?? {}),
  );
  return `${countText(left.length, "pod")} of ${listText([...new Set(workloads)])} would stay Pending on these nodes, even without a failure.`;
}
