/** Limits how often a simulation searches for the obstacles of Pending pods. */
import { type PendingReasons, pendingReasonSet } from "../../base/metrics/pending-reasons.js";
import { MINUTE, type Micros } from "../../base/units/time.js";
import { withObstacles } from "../../policies/framework/obstacles.js";
import type { PodShape } from "../../policies/framework/pod-info.js";
import type { SchedulerView } from "./scheduler-view.js";
import type { WaitingPod } from "./scheduling-queue.js";

/** The replicas of a workload share one search for this long, as long as the scheduler gives them the same reasons. */
const REUSE_US = MINUTE;

interface Search {
  readonly atUs: Micros;
  readonly key: string;
  readonly obstacles: PendingReasons["obstacles"];
}

export class ObstacleFinder {
  readonly #latest = new WeakMap<PodShape, Search>();

  /** Batch pods get no search, because waiting is normal for them and each may have a shape of its own. */
  withObstacles(
    reasons: PendingReasons,
    waiting: WaitingPod,
    view: SchedulerView,
    now: Micros,
  ): PendingReasons {
    const { pod, record } = waiting;
    if (record.owner.kind !== "ReplicaSet" && record.owner.kind !== "StatefulSet") return reasons;
    const key = pendingReasonSet(reasons.filters);
    let search = this.#latest.get(pod.shape);
    if (search?.key !== key || now - search.atUs > REUSE_US) {
      search = {
        atUs: now,
        key,
        obstacles: withObstacles(reasons, view, pod, record.template.spec).obstacles,
      };
      this.#latest.set(pod.shape, search);
    }
    return search.obstacles === undefined ? reasons : { ...reasons, obstacles: search.obstacles };
  }
}
