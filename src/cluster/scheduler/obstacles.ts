/**
 * Finds everything that keeps a Pending pod from each node.
 *
 * kube-scheduler stops at the first filter that rejects a node, so its message cannot tell which change would help: a
 * node that lacks CPU may also violate a spread constraint. Here every filter runs on every node. The result is only
 * reported, and has no influence on scheduling.
 */
import {
  type Obstacle,
  type PendingReasons,
  pendingReasonSet,
  type SchedulerReason,
  untoleratedTaintReason,
} from "../../base/metrics/pending-reasons.js";
import { MINUTE, type Micros } from "../../base/units/time.js";
import type { PodSpec } from "../../kube/api/pods.js";
import { isTolerated } from "../../kube/api/tolerations.js";
import { codedReasons, type Rejection } from "../../policies/framework/decision.js";
import { compileRequiredNodeAffinity } from "../../policies/framework/node-selector.js";
import type { PodShape } from "../../policies/framework/pod-info.js";
import type { NodeInfo } from "../../policies/framework/view.js";
import type { SchedulerView } from "./scheduler-view.js";
import type { WaitingPod } from "./scheduling-queue.js";

/** The replicas of a workload share one search for this long, as long as the scheduler gives them the same reasons. */
const REUSE_US = MINUTE;

interface Search {
  readonly atUs: Micros;
  readonly key: string;
  readonly obstacles: readonly Obstacle[];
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
      search = { atUs: now, key, obstacles: obstaclesOf(waiting, view) };
      this.#latest.set(pod.shape, search);
    }
    return search.obstacles.length === 0 ? reasons : { ...reasons, obstacles: search.obstacles };
  }
}

/** Returns nothing if PreFilter rejects the pod, or if a node accepts it that is reserved for a nominated pod. */
function obstaclesOf({ pod, record }: WaitingPod, view: SchedulerView): Obstacle[] {
  const { spec } = record.template;
  const selectors = [
    ["nodeSelector", compileRequiredNodeAffinity(spec.nodeSelector, undefined)],
    ["nodeAffinity", compileRequiredNodeAffinity({}, spec.affinity?.nodeAffinity)],
  ] as const;
  const countsTaintedNodes = spec.topologySpreadConstraints.some(
    ({ whenUnsatisfiable, nodeTaintsPolicy }) =>
      whenUnsatisfiable === "DoNotSchedule" && nodeTaintsPolicy === "Ignore",
  );
  const found = new Map<string, Obstacle>();
  for (const [id, rejections] of view.framework(pod).allRejections(pod)) {
    if (rejections.length === 0) return [];
    const node = view.cache.node(id);
    const reasons = reasonsOf(rejections, node, spec);
    const rules = selectors.flatMap(([rule, matches]) => (matches?.(node) === false ? rule : []));
    const key = [...reasons.map(({ reason }) => reason), ...rules].join("\n");
    const nodes = 1 + (found.get(key)?.nodes ?? 0);
    found.set(key, { nodes, reasons, rules, ...(countsTaintedNodes && { countsTaintedNodes }) });
  }
  return [...found.values()];
}

/** The plugin TaintToleration names only the first taint, and since Kubernetes 1.34.3 none. */
function reasonsOf(
  rejections: readonly Rejection[],
  { taints }: NodeInfo,
  { tolerations }: PodSpec,
): SchedulerReason[] {
  return rejections.flatMap((rejection) =>
    rejection.plugin === "TaintToleration"
      ? taints
          .filter((taint) => taint.effect !== "PreferNoSchedule" && !isTolerated(tolerations, taint))
          .map(({ key, value }) => untoleratedTaintReason(key, value))
      : codedReasons(rejection),
  );
}
