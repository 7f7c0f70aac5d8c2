/** Pods and pod templates, and the helpers for them that several components share. */

import type { PodRejection } from "../../base/metrics/pod-rejection.ts";
import type { Quantity } from "../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Affinity, PodAffinityTerm, TopologySpreadConstraint } from "./affinity.ts";
import type { Container, LifecycleHandler, ResourceRequirements } from "./containers.ts";
import type { PodResourceClaim } from "./devices.ts";
import type { SchedulingGroup } from "./gangs.ts";
import type { MeshProxy } from "./meshes.ts";
import type { Labels, ObjectMeta, ResourceList } from "./metadata.ts";
import type { PodFault, PodTrouble } from "./pod-faults.ts";
import type { PodSecurity } from "./security.ts";
import type { ClaimTemplate } from "./storage.ts";
import type { Toleration } from "./tolerations.ts";
import { CRITICAL_PRIORITY } from "./well-known.ts";

/**
 * The in-tree disk types that the scheduler's VolumeRestrictions plugin checks, so that pods on one node do
 * not make conflicting mounts of a disk.
 */
export type InTreeDisk =
  | { readonly type: "gcePersistentDisk"; readonly pdName: string; readonly readOnly: boolean }
  | { readonly type: "awsElasticBlockStore"; readonly volumeID: string }
  | { readonly type: "iscsi"; readonly iqn: string; readonly readOnly: boolean }
  | {
      readonly type: "rbd";
      readonly monitors: readonly string[];
      readonly pool: string;
      readonly image: string;
      readonly readOnly: boolean;
    };

export interface Volume {
  readonly name: string;
  /** persistentVolumeClaim.claimName, if the volume is a claim. */
  readonly claimName?: string;
  /**
   * The claim template of a generic ephemeral volume (ephemeral.volumeClaimTemplate). The claim is named
   * after the pod and the volume, and is deleted with the pod.
   */
  readonly ephemeral?: ClaimTemplate;
  /** An entry of a StatefulSet's volumeClaimTemplates. The claim is named after the template and the pod. */
  readonly volumeClaimTemplate?: ClaimTemplate;
  readonly disk?: InTreeDisk;
  /** The reference of an image volume. */
  readonly image?: string;
  /**
   * Set if the data is on the node's disk and is lost with the node: a hostPath, or an emptyDir that is not
   * in memory.
   */
  readonly local?: true;
  /** Set for an emptyDir on the node's disk. */
  readonly emptyDir?: { readonly sizeLimit?: Quantity };
  /** Set for an emptyDir in memory. */
  readonly inMemory?: true;
}

export interface PodSpec {
  readonly nodeName?: string;
  /** `os.name`. It is read only beside `nodeName`, because the scheduler ignores it. */
  readonly os?: string;
  readonly nodeSelector: Labels;
  readonly affinity?: Affinity;
  readonly tolerations: readonly Toleration[];
  readonly containers: readonly Container[];
  readonly initContainers: readonly Container[];
  readonly overhead: ResourceList;
  /** Pod-level resources (spec.resources), if set. */
  readonly resources?: ResourceRequirements;
  /**
   * The pod's priority. Unless the manifest sets it, it is undefined until admission has resolved it from
   * priorityClassName.
   */
  readonly priority?: number;
  readonly priorityClassName?: string;
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
  readonly schedulerName: string;
  readonly schedulingGates: readonly string[];
  readonly schedulingGroup?: SchedulingGroup;
  readonly topologySpreadConstraints: readonly TopologySpreadConstraint[];
  readonly hostNetwork: boolean;
  /** Set unless the kubelet gives the containers the cluster's DNS server. */
  readonly resolver?: PodResolver;
  /** Set by `enableServiceLinks: false`, with which the containers get no variables for Services. */
  readonly withoutServiceLinks?: true;
  /** The condition types of the readiness gates, if there are any. */
  readonly readinessGates?: readonly string[];
  /**
   * If set, the pod's containers share one PID namespace, in which the sandbox (pause) process is PID 1. When
   * that process exits, the kernel kills all the containers.
   */
  readonly shareProcessNamespace?: true;
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  readonly terminationGracePeriodSeconds: number;
  /**
   * This deadline is not enforced in the simulation. It only decides whether the pod matches the Terminating
   * scope of a ResourceQuota.
   */
  readonly activeDeadlineSeconds?: number;
  readonly volumes: readonly Volume[];
  readonly runtimeClassName?: string;
  readonly resourceClaims?: readonly PodResourceClaim[];
  /** The features that the kubelet must declare in order to run the pod. */
  readonly requiredNodeFeatures?: readonly string[];
  /**
   * The strictest Pod Security level that the pod meets. It is undefined for a pod that has no
   * securityContext and meets the baseline level.
   */
  readonly security?: PodSecurity;
  /** Set by `admitObjects` if the API server would not create such a pod. */
  readonly rejection?: PodRejection;
  /** Set by `withMeshProxies` if one of the containers is the proxy of a service mesh. */
  readonly meshProxy?: MeshProxy;
}

export type PodPhase = "Pending" | "Running" | "Succeeded" | "Failed" | "Unknown";

export interface Pod {
  readonly kind: "Pod";
  readonly metadata: ObjectMeta;
  readonly spec: PodSpec;
  /**
   * The `nodeName` with which the pod and its replacements are created, in a cluster in which no time passes.
   * `spec.nodeName` is then set only if the node's kubelet has admitted the pod.
   */
  readonly requestedNode?: string;
  /** The pod's status, as read from a cluster snapshot. A pod from a plain manifest is Pending. */
  readonly status: {
    readonly phase: PodPhase;
    readonly startTime?: string;
    readonly nominatedNodeName?: string;
    /** The reason of the DisruptionTarget condition, if present. */
    readonly disruptionReason?: string;
    readonly ready: boolean;
    readonly trouble?: PodTrouble;
    /** Only `withPresentState` sets it, because it depends on the other objects of the snapshot. */
    readonly fault?: PodFault;
    /**
     * The requests that the kubelet has reserved, by container name. They differ from the spec during an
     * in-place resize. Each value is the larger of the allocated and the actual amount in the container's
     * status.
     */
    readonly held?: Readonly<Record<string, ResourceList>>;
    /** Like `held`, for pod-level resources. */
    readonly heldByPod?: ResourceList;
    /**
     * The names of the ResourceClaims that were made for the pod, by the entry of `spec.resourceClaims`. The key ""
     * stands for the claim for extended resources.
     */
    readonly generatedClaims?: Readonly<Record<string, string>>;
    /** True if the node can never grant the requested resize. */
    readonly resizeInfeasible?: boolean;
    /** How long a Ready pod took to start, according to its timestamps. */
    readonly startup?: {
      /** From binding until the last container ran. It is undefined if a container has restarted since. */
      readonly startSeconds?: number;
      /** From then until the pod last became Ready. */
      readonly readySeconds: number;
    };
  };
  /** The command line of a static pod's first container, which holds a control-plane component's flags. */
  readonly staticCommand?: readonly string[];
}

export interface PodTemplate {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: PodSpec;
}

/** Returns a spec with these containers and the API server's defaults for everything else. */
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
 * Returns the pod's spec with the resource requests that the scheduler counts during an in-place resize. Each
 * request is the larger of the value in the spec and the value that the kubelet has reserved. If the resize
 * is infeasible, only the kubelet's value counts (resource.PodRequests with UseStatusResources).
 */
export function countedSpec({ spec, status }: Pod): PodSpec {
  const { held, heldByPod, resizeInfeasible = false } = status;
  if ((held ?? heldByPod) === undefined || spec.nodeName === undefined) return spec;
  const counted = (container: Container): Container => {
    const amounts = held?.[container.name];
    if (amounts === undefined) return container;
    const { requests, limits } = container.resources;
    const effective = { ...requests };
    for (const [name, amount] of Object.entries(amounts)) {
      const requested = requests[name] ?? 0n;
      effective[name] = resizeInfeasible || amount > requested ? amount : requested;
    }
    return { ...container, resources: { requests: effective, limits } };
  };
  const { resources } = spec;
  const podLevel = Object.entries(resources?.requests ?? {}).map(([name, requested]) => {
    const amount = heldByPod?.[name] ?? requested;
    return [name, resizeInfeasible || amount > requested ? amount : requested] as const;
  });
  return {
    ...spec,
    ...(resources && { resources: { ...resources, requests: Object.fromEntries(podLevel) } }),
    containers: spec.containers.map(counted),
    initContainers: spec.initContainers.map(counted),
  };
}

/** Whether an init container is a sidecar, which keeps running alongside the regular containers. */
export function isSidecar({ restartPolicy }: Container): boolean {
  return restartPolicy === "Always";
}

export function sidecarsOf({ initContainers }: PodSpec): readonly Container[] {
  return initContainers.length === 0 ? initContainers : initContainers.filter(isSidecar);
}

/** Returns the required and the preferred terms of the pod's affinity and anti-affinity to other pods. */
export function podAffinityTermsOf({ affinity }: PodSpec): PodAffinityTerm[] {
  return [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((rules) => [
    ...(rules?.required ?? []),
    ...(rules?.preferred ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
}

/** Returns the grace period of a deletion that does not override it. */
export function gracePeriodUs(spec: PodSpec): Micros {
  return spec.terminationGracePeriodSeconds * SECOND;
}

/** Whether the pod is in a terminal phase (podutil.IsPodTerminal). */
export function isTerminal({ phase }: { readonly phase: PodPhase }): boolean {
  return phase === "Succeeded" || phase === "Failed";
}

/** Whether the pod represents a static pod, which a kubelet runs from a file without a controller or scheduler. */
export function isMirrorPod({ annotations }: { readonly annotations: Labels }): boolean {
  return Object.hasOwn(annotations, "kubernetes.io/config.mirror");
}

/** The kubelet neither evicts nor refuses such a pod under node pressure (IsCriticalPod in pkg/kubelet/types). */
export function isCriticalPod(pod: Pick<PodTemplate, "annotations" | "spec">): boolean {
  return isMirrorPod(pod) || (pod.spec.priority ?? 0) >= CRITICAL_PRIORITY;
}

const SLEEP = /\bsleep\s+([0-9]+(?:\.[0-9]+)?)([smhd]?)(?![\w.])/g;
const UNIT_SECONDS: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3600, d: 86_400 };

/**
 * Estimates how long a preStop hook delays SIGTERM, in seconds. It counts a sleep action, or the sum of the
 * `sleep` calls in a command (15 for `sh -c "sleep 15 && nginx -s quit"`). Other commands and HTTP requests
 * count as 0.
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

/**
 * Returns the value of the pod-deletion-cost annotation, or 0 if it is missing or invalid
 * (GetDeletionCostFromPodAnnotations). A ReplicaSet that scales down prefers to delete pods with a lower
 * cost.
 */
export function podDeletionCost(annotations: Labels): number {
  const text = annotations[DELETION_COST] ?? "";
  const cost = /^(?:0|-?[1-9][0-9]{0,9})$/.test(text) ? Number(text) : 0;
  return cost > INT32_MAX || cost < -INT32_MAX - 1 ? 0 : cost;
}

/** Returns a new pod as it is before the kubelet of the node that it names, if any, has admitted it. */
export function beforeKubeletAdmission(pod: Pod): Pod {
  if (pod.spec.nodeName === undefined) return pod;
  const { nodeName, ...spec } = pod.spec;
  return { ...pod, spec, requestedNode: nodeName };
}

/** The name servers of a pod that does not get the cluster's DNS server from its kubelet. */
export interface PodResolver {
  /** The `dnsPolicy`. `ClusterFirst` occurs only with hostNetwork, and then means `Default`, the node's resolver. */
  readonly policy: "ClusterFirst" | "Default" | "None";
  /** Those of `dnsConfig`. Unless the policy is `None`, they come after the node's. */
  readonly nameservers: readonly string[];
  /** The first labels of the names in `hostAliases`, which need no lookup. */
  readonly aliases: readonly string[];
}
