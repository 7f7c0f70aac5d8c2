/** Pods of one name whose containers run in two places: the old one goes on, on a node that nobody reaches, and its place is taken. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Micros } from "../../base/units/time.js";
import type { PodRecord } from "../store/records.js";
import { TOLD_MIN_US } from "./waiting-owners.js";

interface Double {
  readonly pod: PodRecord;
  readonly fromUs: Micros;
  untilUs: Micros | null;
}

export class SplitBrains {
  /** By `namespace/name`: those whose containers run. Controllers but StatefulSets give each pod a name of its own. */
  readonly #running = new Map<string, Set<PodRecord>>();
  readonly #doubles: Double[] = [];

  started(pod: PodRecord, now: Micros): void {
    if (pod.owner.kind !== "StatefulSet") return;
    const key = `${pod.namespace}/${pod.name}`;
    const running = this.#running.get(key) ?? new Set();
    this.#running.set(key, running);
    if (running.size === 1 && !running.has(pod)) this.#doubles.push({ pod, fromUs: now, untilUs: null });
    running.add(pod);
  }

  stopped(pod: PodRecord, now: Micros): void {
    const running = this.#running.get(`${pod.namespace}/${pod.name}`);
    if (running?.delete(pod) !== true || running.size > 1) return;
    for (const double of this.#doubles) {
      if (double.untilUs === null && double.pod.name === pod.name && double.pod.namespace === pod.namespace)
        double.untilUs = now;
    }
  }

  rows(horizonUs: Micros): ConditionRow[] {
    return this.#doubles.flatMap(({ pod, fromUs, untilUs }): ConditionRow[] => {
      if ((untilUs ?? horizonUs) - fromUs < TOLD_MIN_US) return [];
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
