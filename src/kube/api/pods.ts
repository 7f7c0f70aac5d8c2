/** What is true of pods whoever looks at them. */
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Container, Labels, LifecycleHandler, Pod, PodPhase, PodSpec } from "./objects.js";

/** A spec that says nothing but these containers, with the API server's defaults. */
export function emptyPodSpec(containers: readonly Container[] = []): PodSpec {
  return {
    nodeSelector: {},
    tolerations: [],
    containers,
    initContainers: [],
    overhead: {},
    preemptionPolicy: "PreemptLowerPriority",
    schedulerName: "default-scheduler",
    schedulingGates: [],
    topologySpreadConstraints: [],
    hostNetwork: false,
    restartPolicy: "Always",
    terminationGracePeriodSeconds: 30,
    volumes: [],
  };
}

/**
 * The spec with what the scheduler counts of a running pod: the greater of what it asks for and what the kubelet holds,
 * or what is held alone where the node can never grant the resize (resource.PodRequests with UseStatusResources).
 */
export function countedSpec({ spec, status }: Pod): PodSpec {
  const { held, resizeInfeasible = false } = status;
  if (held === undefined || spec.nodeName === undefined) return spec;
  const counted = (container: Container): Container => {
    const amounts = held[container.name];
    if (amounts === undefined) return container;
    const { requests, limits } = container.resources;
    const most = { ...requests };
    for (const [name, amount] of Object.entries(amounts)) {
      const asked = requests[name] ?? 0n;
      most[name] = resizeInfeasible || amount > asked ? amount : asked;
    }
    return { ...container, resources: { requests: most, limits } };
  };
  return {
    ...spec,
    containers: spec.containers.map(counted),
    initContainers: spec.initContainers.map(counted),
  };
}

/** An init container that goes on beside the containers (a restartable one). */
export function isSidecar({ restartPolicy }: Container): boolean {
  return restartPolicy === "Always";
}

export function sidecarsOf({ initContainers }: PodSpec): readonly Container[] {
  return initContainers.length === 0 ? initContainers : initContainers.filter(isSidecar);
}

/** How long the pod may take to end after a deletion that says nothing else. */
export function gracePeriodUs(spec: PodSpec): Micros {
  return spec.terminationGracePeriodSeconds * SECOND;
}

/** It has ended for good (podutil.IsPodTerminal). */
export function isTerminal({ phase }: { readonly phase: PodPhase }): boolean {
  return phase === "Succeeded" || phase === "Failed";
}

/** Whether the pod represents a static pod, which a kubelet runs from a file without a controller or scheduler. */
export function isMirrorPod({ annotations }: { readonly annotations: Labels }): boolean {
  return Object.hasOwn(annotations, "kubernetes.io/config.mirror");
}

const SLEEP = /\bsleep\s+([0-9]+(?:\.[0-9]+)?)([smhd]?)(?![\w.])/g;
const UNIT_SECONDS: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3600, d: 86_400 };

/**
 * How long a container serves on before it is told to end, in seconds: a sleep, or all that a command sleeps
 * (`sh -c "sleep 15 && nginx -s quit"` is 15). What else a command or a request does counts as nothing.
 */
export function preStopSeconds(handler: LifecycleHandler | undefined): number {
  if (handler?.type === "sleep") return handler.seconds;
  if (handler?.type !== "exec") return 0;
  let seconds = 0;
  for (const [, amount = "", unit = ""] of handler.command.join(" ").matchAll(SLEEP)) {
    seconds += Number(amount) * (UNIT_SECONDS[unit] ?? 0);
  }
  return seconds;
}

const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const INT32_MAX = 2 ** 31 - 1;

/** What a ReplicaSet goes by when it scales down; 0 where the annotation is no number (GetDeletionCostFromPodAnnotations). */
export function podDeletionCost(annotations: Labels): number {
  const text = annotations[DELETION_COST] ?? "";
  const cost = /^(?:0|-?[1-9][0-9]{0,9})$/.test(text) ? Number(text) : 0;
  return cost > INT32_MAX || cost < -INT32_MAX - 1 ? 0 : cost;
}
