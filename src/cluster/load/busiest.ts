/** Finds how busy the pods that get requests become, which says how much more the survivors of a failure could carry. */
import type { BusyWorkload } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { PodLoad } from "./load-pods.ts";

/** A level counts only if two samples this far apart have it, so that a burst of retries does not. */
const SAMPLE_INTERVAL_US = 15 * SECOND;

/** A pod that uses less gets no requests, as in a standby cluster. */
const IDLE_CORES = 1e-6;

export class Busiest {
  #found: BusyWorkload | undefined;
  #last = new Map<string, number>();
  #nextUs: Micros;

  constructor(fromUs: Micros) {
    this.#nextUs = fromUs;
  }

  /** It is undefined if no pod with a CPU request has served. */
  get found(): BusyWorkload | undefined {
    return this.#found;
  }

  observe(atUs: Micros, pods: Iterable<Pick<PodLoad, "pod" | "cores" | "requestCores">>): void {
    if (atUs < this.#nextUs) return;
    this.#nextUs = atUs + SAMPLE_INTERVAL_US;
    const totals = new Map<string, { used: number; requested: number }>();
    for (const { pod, cores, requestCores } of pods) {
      if (cores < IDLE_CORES || requestCores === 0) continue;
      const { used = 0, requested = 0 } = totals.get(pod.workload) ?? {};
      totals.set(pod.workload, { used: used + cores, requested: requested + requestCores });
    }
    const levels = new Map(Array.from(totals, ([of, { used, requested }]) => [of, used / requested]));
    for (const [of, level] of levels) {
      const fraction = Math.round(100 * Math.min(level, this.#last.get(of) ?? 0)) / 100;
      if (fraction > (this.#found?.fraction ?? 0)) this.#found = { of, fraction };
    }
    this.#last = levels;
  }
}
