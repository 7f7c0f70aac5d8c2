/**
 * Decides which pods of a snapshot are broken, and whether their replacements would be too.
 *
 * A container that waits with an error is broken. A pod that is only slow to start or to stop is broken if it has been
 * so for long. A snapshot does not say when it was taken, so its latest timestamp stands for that time.
 */
import type { Node } from "../../api/nodes.ts";
import type { KubernetesObject } from "../../api/objects.ts";
import { isNormalStart, NOT_READY, type PodFault, TERMINATING } from "../../api/pod-faults.ts";
import { isTerminal, type Pod } from "../../api/pods.ts";
import { ANNOTATION_JOINING, ANNOTATION_STUCK, NODE_PRESSURE_TAINTS } from "../../api/well-known.ts";
import { workloadKindOf } from "../workload-kinds.ts";
import { controllerKeyOf, controllerOf, keyOf } from "./controllers.ts";

/** The default `progressDeadlineSeconds`, after which a Deployment also gives up on a pod. */
const START_MAX_SECONDS = 600;
/** An estimate of how long a kubelet may need after the grace period, which `deletionTimestamp` includes. */
const DELETION_MAX_SECONDS = 300;
/** An estimate of how long a new node may need for its network plugin. It usually takes less than a minute. */
const JOIN_MAX_SECONDS = 300;
/** The pods of a StatefulSet or DaemonSet have this label, which tells their templates apart. */
const LABEL_REVISION_HASH = "controller-revision-hash";

export interface SnapshotHealth {
  readonly faults: ReadonlyMap<Pod, PodFault>;
  /** The pods that are Running and have had too little time to become Ready. */
  readonly starting: ReadonlySet<Pod>;
  /** The pods that have waited for a node for long. They have no fault, because the simulated scheduler decides anew. */
  readonly unscheduled: ReadonlySet<Pod>;
  /** The nodes that are too new to be Ready. */
  readonly joining: ReadonlySet<Node>;
}

interface Clock {
  readonly seconds: number;
  /** Kubelets report every 5 minutes. Without such a report, the snapshot can be any time later than `seconds`. */
  readonly isRecent: boolean;
}

/** The pods on a node that is not Ready have no fault of their own, and their status is out of date. */
export function presentState(objects: readonly KubernetesObject[]): SnapshotHealth {
  const pods = objects.filter((object) => object.kind === "Pod");
  const nodes = objects.filter((object) => object.kind === "Node");
  const down = new Set(nodes.flatMap(({ ready, metadata }) => (ready ? [] : metadata.name)));
  const bound = pods.filter(({ spec: { nodeName } }) => nodeName !== undefined && !down.has(nodeName));
  const suspects = bound.filter((pod) => !isHealthy(pod));
  const faults = new Map<Pod, PodFault>();
  const starting = new Set<Pod>();
  const unbound = pods.filter(({ spec }) => spec.nodeName === undefined);
  if (suspects.length + unbound.length + down.size === 0)
    return { faults, starting, unscheduled: new Set(), joining: new Set() };
  const clock = clockOf(pods, nodes);
  const healthy = Map.groupBy(bound.filter(isHealthy), ownerKeyOf);
  for (const pod of suspects) {
    if (pod.metadata.deletionTimestamp !== undefined) {
      if (isStuckTerminating(pod, clock)) faults.set(pod, { reason: TERMINATING });
      continue;
    }
    const siblings = healthy.get(ownerKeyOf(pod)) ?? [];
    const reason = isTerminal(pod.status) ? undefined : reasonOf(pod, siblings, clock);
    if (reason !== undefined) faults.set(pod, { reason, ...recurrence(pod, siblings) });
    else if (pod.status.phase === "Running") starting.add(pod);
  }
  return {
    faults,
    starting,
    unscheduled: new Set(unbound.filter((pod) => isLongUnschedulable(pod, clock))),
    joining: new Set(nodes.filter((node) => isJoining(node, clock))),
  };
}

/** Returns the objects as a simulation starts with them: pods with their faults, and nodes with their pressure taints. */
export function withPresentState(objects: readonly KubernetesObject[]): readonly KubernetesObject[] {
  const { faults, starting } = presentState(objects);
  return objects.map((object) => {
    if (object.kind === "Node") return withPressureTaints(object);
    if (object.kind !== "Pod") return object;
    if (starting.has(object)) return { ...object, status: { ...object.status, phase: "Pending" } };
    const fault = faults.get(object);
    if (fault === undefined) return object;
    // The store would delete a pod that has ended at once.
    const phase = fault.reason === TERMINATING ? "Running" : object.status.phase;
    return { ...object, status: { ...object.status, phase, ready: false, fault } };
  });
}

/** Whether a PodDisruptionBudget counts the pod as healthy (countHealthyPods in pkg/controller/disruption). */
export function isHealthy({ status, metadata }: Pod): boolean {
  return status.ready && !isTerminal(status) && metadata.deletionTimestamp === undefined;
}

/** Returns the conditions, such as DiskPressure, that the node reports or is tainted for. */
export function pressuresOf({ pressures = [], taints }: Node): string[] {
  return Object.entries(NODE_PRESSURE_TAINTS).flatMap(([condition, taint]) =>
    pressures.includes(condition) || taints.some(({ key }) => key === taint) ? condition : [],
  );
}

function withPressureTaints(node: Node): Node {
  const missing = Object.entries(NODE_PRESSURE_TAINTS)
    .filter(
      ([condition, key]) =>
        node.pressures?.includes(condition) && node.taints.every((one) => one.key !== key),
    )
    .map(([, key]) => ({ key, value: "", effect: "NoSchedule" }) as const);
  return missing.length === 0 ? node : { ...node, taints: [...node.taints, ...missing] };
}

/** `siblings` are the Ready pods of the same controller. */
function reasonOf(pod: Pod, siblings: readonly Pod[], clock: Clock): string | undefined {
  const { phase, startTime, trouble: { waiting, unreadySince } = {} } = pod.status;
  if (waiting !== undefined && !isNormalStart(waiting.reason)) return waiting.reason;
  if (phase === "Running") return mayBecomeReady(pod, siblings, clock) ? undefined : NOT_READY;
  const isOverdue = clock.seconds - secondsOf(unreadySince ?? startTime) >= startMaxSeconds(pod);
  return isOverdue || isMarkedStuck(pod) ? (waiting?.reason ?? "Pending") : undefined;
}

function mayBecomeReady(pod: Pod, siblings: readonly Pod[], clock: Clock): boolean {
  const { startTime, trouble: { restarts = 0, ranLong, unreadySince, runningSince } = {} } = pod.status;
  const created = startTime ?? pod.metadata.creationTimestamp;
  const isYoung = (time: string | undefined) => clock.seconds - secondsOf(time) < startMaxSeconds(pod);
  if (!clock.isRecent || !isYoung(unreadySince ?? created) || (restarts > 1 && !ranLong)) return false;
  // A container that has run for long is not starting. One failed probe among Ready pods may pass, but all are an outage.
  return (
    siblings.length > 0 || isYoung(runningSince ?? (restarts === 0 ? created : undefined) ?? unreadySince)
  );
}

function isLongUnschedulable(pod: Pod, clock: Clock): boolean {
  if (isMarkedStuck(pod)) return true;
  if (!pod.status.trouble?.isUnschedulable || pod.metadata.deletionTimestamp !== undefined) return false;
  return !clock.isRecent || clock.seconds - secondsOf(pod.metadata.creationTimestamp) >= START_MAX_SECONDS;
}

function isJoining({ ready, metadata }: Node, clock: Clock): boolean {
  const isNew = clock.isRecent && clock.seconds - secondsOf(metadata.creationTimestamp) < JOIN_MAX_SECONDS;
  return !ready && (isNew || ANNOTATION_JOINING in metadata.annotations);
}

function startMaxSeconds({ spec }: Pod): number {
  const allowed = spec.containers.map(
    ({ startupProbe: startup, readinessProbe }) =>
      (startup ? startup.initialDelaySeconds + startup.periodSeconds * startup.failureThreshold : 0) +
      (readinessProbe?.initialDelaySeconds ?? 0),
  );
  return Math.max(START_MAX_SECONDS, ...allowed);
}

function isStuckTerminating(pod: Pod, clock: Clock): boolean {
  if (isTerminal(pod.status) && pod.spec.restartPolicy !== "Always") return false;
  if (isMarkedStuck(pod) || (!clock.isRecent && pod.status.trouble?.finalizers !== undefined)) return true;
  return clock.seconds - secondsOf(pod.metadata.deletionTimestamp) >= DELETION_MAX_SECONDS;
}

function isMarkedStuck({ metadata }: Pod): boolean {
  return ANNOTATION_STUCK in metadata.annotations;
}

/** A template is broken if none of its pods is Ready. `healthy` are the Ready pods of the same controller. */
function recurrence(pod: Pod, healthy: readonly Pod[]): Pick<PodFault, "recursIn"> {
  const owner = controllerOf(pod.metadata);
  const hashOf = ({ metadata }: Pod) => metadata.labels[LABEL_REVISION_HASH];
  if (owner === undefined || owner.kind === "Node" || healthy.some((one) => hashOf(one) === hashOf(pod)))
    return {};
  // In the middle of a rollout, a StatefulSet gives the pods that it has not reached their old template again.
  const isPartial = healthy.length > 0 && workloadKindOf(owner.kind)?.controller === "StatefulSet";
  return { recursIn: isPartial ? "name" : "template" };
}

function ownerKeyOf(pod: Pod): string {
  return controllerKeyOf(pod.metadata) ?? keyOf(pod);
}

function clockOf(pods: readonly Pod[], nodes: readonly Node[]): Clock {
  const heartbeats = nodes.flatMap(({ ready, heartbeat }) => (ready ? (heartbeat ?? []) : []));
  const others = pods.flatMap(({ metadata, status }) => [
    metadata.creationTimestamp,
    status.startTime,
    status.trouble?.unreadySince,
  ]);
  const times = [...heartbeats, ...others].map(secondsOf).filter(Number.isFinite);
  return {
    seconds: times.reduce((latest, one) => Math.max(latest, one), Number.NEGATIVE_INFINITY),
    isRecent: heartbeats.length > 0,
  };
}

/** A missing time is NaN, with which every comparison is false. */
function secondsOf(time: string | undefined): number {
  return Date.parse(time ?? "") / 1000;
}
