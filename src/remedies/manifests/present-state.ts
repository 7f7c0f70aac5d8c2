/** Finds the pods of a snapshot that do not serve now, and stay so. */

import type { KubernetesObject } from "../../kube/api/objects.ts";
import { NOT_READY, type PodFault, UNSCHEDULABLE } from "../../kube/api/pod-faults.ts";
import { isTerminal, type Pod } from "../../kube/api/pods.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { isHealthy, presentState } from "../../kube/rules/snapshot/present-state.ts";
import { isScalable, managedBy, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { blockedPodsFinder } from "./blocked-pods.ts";
import { ownerObjectFinder } from "./owners.ts";

/** The reason of a pod that only its node keeps from serving. */
export const NODE_NOT_READY = "NodeNotReady";

export interface BrokenPod extends PodFault {
  readonly pod: Pod;
}

export interface BrokenWorkload {
  /** The topmost controller, or a bare pod. */
  readonly owner: KubernetesObject;
  readonly broken: readonly [BrokenPod, ...BrokenPod[]];
  /** All its pods that have not ended. */
  readonly live: readonly Pod[];
}

export function brokenWorkloads(given: readonly KubernetesObject[]): BrokenWorkload[] {
  const pods = given.filter((object) => object.kind === "Pod");
  const { faults, unscheduled } = presentState(given);
  const down = new Set(given.flatMap((one) => (one.kind === "Node" && !one.ready ? one.metadata.name : [])));
  if (faults.size + unscheduled.size + down.size === 0 && !pods.some(isEvicted)) return [];
  return [...Map.groupBy(pods, ownerObjectFinder(given))].flatMap(([owner, own]) => {
    const live = own.filter(({ status }) => !isTerminal(status));
    const faulty = own.flatMap((pod) => {
      const fault = faults.get(pod);
      return fault === undefined ? [] : { pod, ...fault };
    });
    const stranded = live.filter(({ spec }) => down.has(spec.nodeName ?? ""));
    const lost = [
      ...stranded.map((pod) => ({ pod, reason: NODE_NOT_READY })),
      ...own.filter(isEvicted).map((pod) => ({ pod, reason: pod.status.trouble?.reason ?? "" })),
    ];
    const active = live.filter(
      (pod) => pod.metadata.deletionTimestamp === undefined && !stranded.includes(pod),
    );
    // While other pods have a node, pods-pending says all there is to say.
    const nodeless = active.every((pod) => unscheduled.has(pod) || faults.has(pod))
      ? active.flatMap((pod) => (unscheduled.has(pod) ? { pod, reason: UNSCHEDULABLE } : []))
      : [];
    const [first, ...others] =
      managedBy("Job", owner) === undefined
        ? [...faulty, ...nodeless, ...lost.slice(0, Math.max(0, wantedPods(owner) - active.length))]
        : // Nothing waits for the pod of a Job to be Ready.
          faulty.filter(({ reason }) => reason !== NOT_READY);
    return first === undefined ? [] : { owner, broken: [first, ...others], live };
  });
}

/** Returns a function that tells whether a Service has no pod that answers. */
export function outageTest(
  given: readonly KubernetesObject[],
  workloads: readonly BrokenWorkload[],
): (service: Service) => boolean {
  const reasons = new Map(workloads.flatMap(({ broken }) => broken.map(({ pod, reason }) => [pod, reason])));
  const pods = Map.groupBy(
    given.filter((object) => object.kind === "Pod"),
    ({ metadata }) => metadata.namespace,
  );
  const answers = (pod: Pod, { publishNotReadyAddresses }: Service): boolean =>
    reasons.has(pod) ? publishNotReadyAddresses && reasons.get(pod) === NOT_READY : isHealthy(pod);
  return (service) =>
    !pods.get(service.metadata.namespace)?.some((pod) => selects(service, pod) && answers(pod, service));
}

export function selects({ metadata, selector }: Service, pod: Pod): boolean {
  return (
    selector !== undefined &&
    metadata.namespace === pod.metadata.namespace &&
    compileMatchLabels(selector)(pod.metadata.labels)
  );
}

/**
 * Returns the workloads that get no new pods, because the broken pods take a webhook's Service down. No rollout or
 * other change of their pods can be simulated.
 */
export function frozenWorkloads(objects: readonly KubernetesObject[]): ReadonlySet<string> {
  const workloads = objects.some((object) => "webhooks" in object) ? brokenWorkloads(objects) : [];
  if (workloads.length === 0) return new Set();
  const pods = workloads.flatMap(({ broken }) => broken.map(({ pod }) => pod));
  const down = objects
    .filter((object) => object.kind === "Service")
    .filter((service) => pods.some((pod) => selects(service, pod)))
    .filter(outageTest(objects, workloads));
  return new Set(blockedPodsFinder(objects)(down.map(subjectOf))?.workloads);
}

/** The kubelet gives a reason when it evicts or rejects a pod, and none when its containers end by themselves. */
function isEvicted({ status, spec, metadata }: Pod): boolean {
  const isDeleted = metadata.deletionTimestamp !== undefined;
  return (
    status.phase === "Failed" &&
    status.trouble?.reason !== undefined &&
    spec.restartPolicy === "Always" &&
    !isDeleted
  );
}

/** A lost pod counts only while it is not replaced. The pods of a DaemonSet and static pods belong to their node. */
function wantedPods(owner: KubernetesObject): number {
  if (isScalable(owner)) return owner.replicas;
  return owner.kind === "Pod" && controllerOf(owner.metadata) === undefined ? 1 : 0;
}
