/** Pods that schedulers deleted to make room for more important ones, and for whose. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** One row for each workload that lost some. */
export function preemptionRows({ pods }: Pick<ClusterStore, "pods">): ConditionRow[] {
  const preempted = pods.filter(({ disruptionReason }) => disruptionReason === "PreemptionByScheduler");
  if (preempted.length === 0) return [];
  const onNodes = groupsOf(pods, ({ node }) => node);
  return [...groupsOf(preempted, ({ workload }) => workload)].map(([of, own]): ConditionRow => {
    const times = own
      .map((pod) => (pod.deletingUs >= 0 ? pod.deletingUs : pod.endedUs))
      .sort((a, b) => a - b);
    const whose = new Set(
      own.flatMap((pod) => successorOf(pod, onNodes.get(pod.node) ?? [])?.workload ?? []),
    );
    return {
      of,
      condition: "preempted",
      cause: null,
      amount: own.length,
      unit: "pods",
      fromUs: times[0] ?? 0,
      untilUs: times.at(-1) ?? null,
      detail: [...whose].join(" "),
      facts: { preemptors: [...whose] },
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

/** Whoever was bound to its node next and is more important; `others`: all that were ever bound there. */
function successorOf(victim: PodRecord, others: readonly PodRecord[]): PodRecord | undefined {
  const importance = ({ template }: PodRecord): number => template.spec.priority ?? 0;
  const later = others.filter(
    (pod) => pod.boundUs >= victim.deletingUs && importance(pod) > importance(victim),
  );
  return later.reduce<PodRecord | undefined>(
    (first, pod) => (first === undefined || pod.boundUs < first.boundUs ? pod : first),
    undefined,
  );
}
