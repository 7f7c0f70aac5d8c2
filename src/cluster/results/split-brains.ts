/**
 * Detects StatefulSet pods that run twice under one name: the old pod keeps running on an unreachable node
 * while its replacement starts.
 */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodRecord } from "../store/records.ts";
import { REPORT_MIN_US } from "./waiting-owners.ts";

interface Duplicate {
  readonly pod: PodRecord;
  readonly fromUs: Micros;
  untilUs: Micros | null;
}

export class SplitBrains {
  /** The pods with running containers, by `namespace/name`. Only StatefulSets reuse pod names. */
  readonly #running = new Map<string, Set<PodRecord>>();
  readonly #duplicates: Duplicate[] = [];

  started(pod: PodRecord, now: Micros): void {
    if (pod.owner.kind !== "StatefulSet") return;
    const key = `${pod.namespace}/${pod.name}`;
    const running = this.#running.getOrInsertComputed(key, () => new Set());
    if (running.size === 1 && !running.has(pod)) this.#duplicates.push({ pod, fromUs: now, untilUs: null });
    running.add(pod);
  }

  stopped(pod: PodRecord, now: Micros): void {
    const running = this.#running.get(`${pod.namespace}/${pod.name}`);
    if (running?.delete(pod) !== true || running.size > 1) return;
    for (const duplicate of this.#duplicates) {
      if (
        duplicate.untilUs === null &&
        duplicate.pod.name === pod.name &&
        duplicate.pod.namespace === pod.namespace
      )
        duplicate.untilUs = now;
    }
  }

  rows(horizonUs: Micros): ConditionRow[] {
    return this.#duplicates.flatMap(({ pod, fromUs, untilUs }): ConditionRow[] => {
      if ((untilUs ?? horizonUs) - fromUs < REPORT_MIN_US) return [];
      return [
        {
          of: pod.workload,
          condition: "ranTwice",
          cause: null,
          amount: 1,
          unit: "pods",
          fromUs,
          untilUs,
          detail: pod.name,
        },
      ];
    });
  }
}
