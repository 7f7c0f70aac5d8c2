/** Lists the pods that have no working node when a failure is repaired, which the end of the run no longer shows. */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import { isActive } from "../controllers/pods.ts";
import { nodesOf } from "../failures/failure-targets.ts";
import type { Model } from "../model/model.ts";
import type { ClusterStore } from "../store/store.ts";
import { isRejected } from "./scheduled-load.ts";

export function podsAtRepair(
  { requirements, failures, topology, clusters }: Model,
  store: ClusterStore,
  failure: number,
  targets: readonly FailureTarget[],
  now: Micros,
): ConditionRow[] {
  const kind = failures[failure]?.kind;
  if (!requirements || !kind || !hasTrait(kind, "disruptsPods")) return [];
  const lost = new Set(hasTrait(kind, "stopsNodes") ? targets.flatMap((one) => nodesOf(topology, one)) : []);
  const waiting = [...store.livePods].filter(
    (pod) => isActive(pod) && (isRejected(pod) || (lost.has(pod.node) && pod.owner.kind === "ReplicaSet")),
  );
  const groups = Map.groupBy(waiting, ({ workload, cluster, node }) => [workload, cluster, node < 0].join());
  return Array.from(groups.values(), (pods) => {
    const cluster = clusters?.[pods[0]?.cluster ?? 0]?.name;
    return {
      of: pods[0]?.workload ?? "",
      ...(cluster !== undefined && { cluster }),
      condition: pods.some(isRejected) ? "unscheduled" : "notReplaced",
      cause: null,
      amount: pods.length,
      unit: "pods",
      fromUs: now,
      untilUs: now,
      detail: "",
      facts: { podNames: pods.map(({ namespace, name }) => `${namespace}/${name}`) },
    };
  });
}
