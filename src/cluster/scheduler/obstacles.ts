/** Limits how often a simulation searches for the obstacles of Pending pods. */
import { type PendingReasons, pendingReasonSet } from "../../base/metrics/pending-reasons.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { withObstacles } from "../../policies/framework/obstacles.ts";
import type { PodShape } from "../../policies/framework/pod-info.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import type { WaitingPod } from "./scheduling-queue.ts";

/**
 * The replicas of a workload share one search for as long as the scheduler gives them the same reasons. It is repeated
 * after this time, and then after twice as long each time, because it visits every node.
 */
const FIRST_REUSE_US = MINUTE;

interface Search {
  readonly untilUs: Micros;
  readonly reuseUs: Micros;
  readonly obstacles: PendingReasons["obstacles"];
}

export class ObstacleFinder {
  /** By the set of the scheduler's reasons. */
  readonly #searches = new WeakMap<PodShape, Map<string, Search>>();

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
    const searches = this.#searches.get(pod.shape) ?? new Map<string, Search>();
    let search = searches.get(key);
    if (search === undefined || now > search.untilUs) {
      const reuseUs = search === undefined ? FIRST_REUSE_US : 2 * search.reuseUs;
      const { obstacles } = withObstacles(reasons, view, pod, record.template.spec);
      search = { untilUs: now + reuseUs, reuseUs, obstacles };
      this.#searches.set(pod.shape, searches.set(key, search));
    }
    return search.obstacles === undefined ? reasons : { ...reasons, obstacles: search.obstacles };
  }
}
