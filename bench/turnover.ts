/**
 * Schedules and removes pods on a {@link BigCluster}, measures the time and compares the decisions with a
 * baseline.
 */
import type { Decision } from "../src/policies/framework/decision.ts";
import type { PodInfo } from "../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../src/policies/framework/profile-spec.ts";
import { type BigCluster, outcomeOf } from "./big-cluster.ts";
import { cpuSeconds } from "./measure.ts";

/**
 * Protects the first Turnover and its scheduler from garbage collection. V8 fixes the object size of a class
 * when the seventh instance is created. If all earlier instances have been collected by then, V8 reserves no
 * in-object fields, and objects with many private fields become hash tables. That would make later
 * measurements about 12 % slower.
 */
const kept: Turnover[] = [];

export class Turnover {
  /** Counts all decisions, those that found no node, and those that a baseline decided differently. */
  readonly counters = { decisions: 0, refused: 0, otherwise: 0 };
  readonly #cluster: BigCluster;
  readonly #scheduler: ReturnType<BigCluster["framework"]>;

  constructor(cluster: BigCluster, profile: ProfileSpec, referenceScan = false) {
    this.#cluster = cluster;
    this.#scheduler = cluster.framework(profile, referenceScan);
    if (kept.length === 0) kept.push(this);
  }

  /**
   * Returns the CPU time in µs per decision, including the pod's arrival and another pod's departure. It is a
   * mean, so that rare expensive decisions count.
   */
  timed(decisions: number): number {
    const seconds = cpuSeconds(() => {
      for (let i = 0; i < decisions; i++) {
        const pod = this.#cluster.arrival();
        this.#apply(pod, this.#scheduler.schedule(pod));
      }
    });
    return (seconds * 1e6) / decisions;
  }

  /**
   * Schedules each new pod with both this scheduler and `other`, and counts the decisions that differ. Both
   * must use the same cluster and start their scan at the same node index.
   */
  compare(other: Turnover, decisions: number): void {
    for (let i = 0; i < decisions; i++) {
      const pod = this.#cluster.arrival();
      const decision = this.#scheduler.schedule(pod);
      if (outcomeOf(decision) !== outcomeOf(other.#scheduler.schedule(pod))) this.counters.otherwise++;
      this.#apply(pod, decision);
    }
  }

  /** If the pod was scheduled, binds it and removes a random pod. Otherwise only counts the failure. */
  #apply(pod: PodInfo, decision: Decision): void {
    this.counters.decisions++;
    if (decision.kind !== "scheduled") {
      this.counters.refused++;
      return;
    }
    this.#cluster.place(pod, decision.node);
    this.#cluster.departure();
  }
}
