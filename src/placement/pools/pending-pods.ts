/** Decides which Pending pods count against a plan, and says why the scheduler rejects them. */

import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import { podSelection } from "../../base/name-pattern.ts";
import type { Pod } from "../../kube/api/pods.ts";
import type { Service } from "../../kube/api/services.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { workloadKindOf } from "../../kube/rules/workload-kinds.ts";
import { pendingReasonsOf } from "../../policies/framework/failure.ts";
import { withObstacles } from "../../policies/framework/obstacles.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { workloadOfPod } from "./demand.ts";

/** A pod that stays Pending. */
export interface PendingPod {
  /** `namespace/name` */
  readonly pod: string;
  readonly message: string;
  /** The rejection reasons of `message` in structured form. They are not written to plan.json. */
  readonly reasons?: PendingReasons | undefined;
}

export interface PendingRuleOptions {
  /**
   * The pods that may stay Pending, as patterns for `podSelection`. In addition, a Job's
   * pods may stay Pending if they have the `seatrial.dev/duration` annotation.
   */
  readonly allowPending?: readonly string[];
  /** Patterns for the pods that may stay Pending only after a loss or a drain. They overrule `allowPending`. */
  readonly allowPendingIfEvicted?: readonly string[];
  /** Their pods may stay Pending only after a loss. `keepingServices` sets it. */
  readonly served?: readonly Service[];
}

/** The annotation that gives the run time of a Job's pods. */
const DURATION = "seatrial.dev/duration";

export class PendingRules {
  readonly #allowPending: ReturnType<typeof podSelection>;
  readonly #ifEvicted: ReturnType<typeof podSelection>;
  readonly #served: readonly Service[];

  constructor({ allowPending = [], allowPendingIfEvicted = [], served = [] }: PendingRuleOptions) {
    this.#ifEvicted = podSelection(allowPendingIfEvicted);
    this.#allowPending = podSelection([...allowPending, ...allowPendingIfEvicted]);
    this.#served = served;
  }

  /** Returns the Pending pods that are not allowed to wait. `isIntact` means that no node is lost or drained. */
  left(cluster: PlacementCluster, isIntact = false): PendingPod[] {
    const pods = [...cluster.pods].filter(
      ({ key, object, info, node }) =>
        node === undefined &&
        !info.terminating &&
        (!this.mayStayPending(key, object) || (isIntact && this.mustRunIfIntact(key, object))),
    );
    return pendingPods(cluster, pods);
  }

  mustRunIfIntact(key: string, pod: Pod): boolean {
    return this.#ifEvicted(key, workloadOfPod(pod)) || this.#served.some((service) => selects(service, pod));
  }

  mayStayPending(key: string, pod: Pod): boolean {
    const { metadata } = pod;
    const ofJob = workloadKindOf(controllerOf(metadata)?.kind ?? "")?.controller === "Job";
    if (ofJob && Object.hasOwn(metadata.annotations, DURATION)) return true;
    return this.#allowPending(key, workloadOfPod(pod));
  }
}

export function selects(
  { metadata, selector = {} }: Service,
  { metadata: { namespace, labels } }: Pod,
): boolean {
  const wanted = Object.entries(selector);
  return (
    namespace === metadata.namespace &&
    wanted.length > 0 &&
    wanted.every(([key, value]) => labels[key] === value)
  );
}

export function pendingPods(cluster: PlacementCluster, pods: readonly PlacedPod[]): PendingPod[] {
  // Pods with the same scheduling requirements (the same shape) are rejected for the same reason, so the
  // reason is cached. Pods with volumes are not cached, because their claims differ.
  const known = new Map<number, Omit<PendingPod, "pod">>();
  return pods.map((pod) => {
    const { shape } = pod.info;
    const refusal = known.get(shape.id) ?? refusalOf(cluster, pod);
    if (shape.volumes.length === 0) known.set(shape.id, refusal);
    return { pod: pod.key, ...refusal };
  });
}

/** The message is empty if the scheduler accepts the pod, which then waits for a gate or for its PodGroup. */
function refusalOf(cluster: PlacementCluster, { info, object }: PlacedPod): Omit<PendingPod, "pod"> {
  const decision = cluster.framework(info)?.schedule(info);
  if (decision?.kind !== "unschedulable") return { message: "" };
  return {
    message: decision.message,
    reasons: withObstacles(pendingReasonsOf(decision), cluster, info, object.spec),
  };
}
