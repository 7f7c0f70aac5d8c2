/** Reports the preempted pods and the workloads that preempted them. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** Returns one row for each workload that had pods preempted. */
export function preemptionRows({ pods }: Pick<ClusterStore, "pods">): ConditionRow[] {
  const preempted = pods.filter(({ disruptionReason }) => disruptionReason === "PreemptionByScheduler");
  if (preempted.length === 0) return [];
  const onNodes = groupsOf(pods, ({ node }) => node);
  return [...groupsOf(preempted, ({ workload }) => workload)].map(([of, victims]): ConditionRow => {
    const times = victims
      .map((pod) => (pod.deletingUs >= 0 ? pod.deletingUs : pod.endedUs))
      .sort((a, b) => a - b);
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
      facts: { preemptors: [...preemptors] },
    };
  });
}

function groupsOf<Key>(
  pods: readonly PodRecord[],
  keyOf: (pod: PodRecord) => Key,
): ReadonlyMap<Key, readonly PodRecord[]> {
  const groups = new Map<Key, PodRecord[]>();
  for (const pod of pods) {
    const group = groups.get(keyOf(pod));
    if (group === undefined) groups.set(keyOf(pod), [pod]);
    else group.push(pod);
  }
  return groups;
}

/**
 * Infers which pod preempted the victim: the first pod of higher priority that was bound to the victim's node
 * after the victim was deleted. `others` are all pods ever bound to that node.
 */
function preemptorOf(victim: PodRecord, others: readonly PodRecord[]): PodRecord | undefined {
  const priorityOf = ({ template }: PodRecord): number => template.spec.priority ?? 0;
  const later = others.filter(
    (pod) => pod.boundUs >= victim.deletingUs && priorityOf(pod) > priorityOf(victim),
  );
  return later.reduce<PodRecord | undefined>(
    (first, pod) => (first === undefined || pod.boundUs < first.boundUs ? pod : first),
    undefined,
  );
}
