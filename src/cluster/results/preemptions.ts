/** Reports the preempted pods and the workloads that preempted them. */
import type { Eviction } from "../../base/metrics/cause-facts.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

/** Returns one row for each workload that had pods preempted. */
export function preemptionRows(
  { pods }: Pick<ClusterStore, "pods">,
  evictions: ReadonlyMap<string, Eviction> = new Map(),
): ConditionRow[] {
  const preempted = pods.filter(({ disruptionReason }) => disruptionReason === "PreemptionByScheduler");
  if (preempted.length === 0) return [];
  const onNodes = Map.groupBy(pods, ({ node }) => node);
  return [...Map.groupBy(preempted, ({ workload }) => workload)].map(([of, victims]): ConditionRow => {
    const times = victims.map(preemptedUs).sort((a, b) => a - b);
    const preemptors = new Set(
      victims.flatMap((pod) => preemptorOf(pod, onNodes.get(pod.node) ?? [])?.workload ?? []),
    );
    return {
      of,
      condition: "preempted",
      cause: null,
      amount: victims.length,
      unit: "pods",
      fromUs: times[0] ?? 0,
      untilUs: times.at(-1) ?? null,
      detail: [...preemptors].join(" "),
      facts: { preemptors: [...preemptors], problem: { kind: "preempted", eviction: evictions.get(of) } },
    };
  });
}

/** A pod without a grace period is removed without first being marked for deletion. */
function preemptedUs({ deletingUs, endedUs }: PodRecord): Micros {
  return deletingUs >= 0 ? deletingUs : endedUs;
}

/**
 * Infers which pod preempted the victim: the first pod of higher priority that was bound to the victim's node
 * after the victim was deleted. `others` are all pods ever bound to that node.
 */
function preemptorOf(victim: PodRecord, others: readonly PodRecord[]): PodRecord | undefined {
  const priorityOf = ({ template }: PodRecord): number => template.spec.priority ?? 0;
  const later = others.filter(
    (pod) => pod.boundUs >= preemptedUs(victim) && priorityOf(pod) > priorityOf(victim),
  );
  return later.reduce<PodRecord | undefined>(
    (first, pod) => (first === undefined || pod.boundUs < first.boundUs ? pod : first),
    undefined,
  );
}
