/**
 * Reads pods and pod templates, with the API server's defaults
 * (k8s.io/kubernetes/pkg/apis/core/v1/defaults.go).
 */

import type { ResourceRequirements } from "../../api/containers.ts";
import type { ResourceList } from "../../api/metadata.ts";
import { isMirrorPod, type Pod, type PodPhase, type PodSpec, type PodTemplate } from "../../api/pods.ts";
import { itemsOf } from "../api-rules/rule.ts";
import type { Field } from "../field.ts";
import { readAffinity, readSpreadConstraint, readToleration } from "./affinity.ts";
import { checkHostPorts, readContainers } from "./containers.ts";
import { readSchedulingGroup } from "./gangs.ts";
import { readMetadata, readResourceList } from "./metadata.ts";
import { readGeneratedClaims, readPodResourceClaims } from "./pod-claims.ts";
import { readPodDiscovery } from "./pod-discovery.ts";
import { readTrouble } from "./pod-health.ts";
import { podSecurityOf } from "./pod-security.ts";
import { podLevelResources } from "./resources.ts";
import { readVolume } from "./volumes.ts";

const PHASES = [
  "Pending",
  "Running",
  "Succeeded",
  "Failed",
  "Unknown",
] as const satisfies readonly PodPhase[];

export function readPod(object: Field): Pod {
  const status = object.at("status");
  const startTime = status.at("startTime").optionalString();
  const nominatedNodeName = status.at("nominatedNodeName").optionalString();
  const disruption = conditionOf(status, "DisruptionTarget");
  const disruptionReason = disruption?.at("reason").optionalString();
  const metadata = readMetadata(object, "namespaced");
  const trouble = readTrouble(object, conditionOf(status, "Ready"), conditionOf(status, "PodScheduled"));
  return {
    kind: "Pod",
    metadata,
    ...(isMirrorPod(metadata) && { staticCommand: commandOf(object.in("spec", "containers").list()[0]) }),
    spec: readPodSpec(object, "Always"),
    status: {
      phase: status.at("phase").oneOf(PHASES, "Pending"),
      ...(startTime === undefined ? {} : { startTime }),
      ...(nominatedNodeName === undefined || nominatedNodeName === "" ? {} : { nominatedNodeName }),
      ...(disruptionReason === undefined ? {} : { disruptionReason }),
      ready: conditionOf(status, "Ready")?.at("status").value === "True",
      ...(trouble && { trouble }),
      ...readResize(status),
      ...readGeneratedClaims(status),
      ...readStartup(status),
    },
  };
}

function commandOf(container: Field | undefined): string[] {
  return [container?.at("command").value, container?.at("args").value]
    .flat()
    .filter((word) => typeof word === "string");
}

function readStartup(status: Field): Pick<Pod["status"], "startup"> {
  const secondsOf = (time: Field | undefined): number => Date.parse(String(time?.value)) / 1000;
  const ready = conditionOf(status, "Ready");
  const containers = status.at("containerStatuses").list();
  if (ready?.at("status").value !== "True" || containers.length === 0) return {};
  const started = Math.max(...containers.map((one) => secondsOf(one.in("state", "running", "startedAt"))));
  const readySeconds = secondsOf(ready.at("lastTransitionTime")) - started;
  // The comparisons are false for a missing time, which is NaN.
  if (!(readySeconds >= 0)) return {};
  const startSeconds = started - secondsOf(conditionOf(status, "PodScheduled")?.at("lastTransitionTime"));
  const isFirstStart = containers.every((one) => Number(one.at("restartCount").value ?? 0) === 0);
  return { startup: { readySeconds, ...(isFirstStart && startSeconds >= 0 && { startSeconds }) } };
}

/**
 * Reads the resources that the kubelet has allocated to each container (status.containerStatuses). They can
 * differ from the spec during an in-place resize.
 */
function readResize(status: Field): Pick<Pod["status"], "held" | "heldByPod" | "resizeInfeasible"> {
  const held: Record<string, ResourceList> = {};
  const containers = [...status.at("initContainerStatuses").list(), ...status.at("containerStatuses").list()];
  for (const container of containers) {
    const name = container.at("name").value;
    const amounts = heldAmounts(container);
    if (typeof name === "string" && Object.keys(amounts).length > 0) held[name] = amounts;
  }
  const pending = conditionOf(status, "PodResizePending");
  return {
    ...(Object.keys(held).length === 0 ? {} : { held }),
    ...(status.at("resources").present && { heldByPod: heldAmounts(status) }),
    ...(pending?.at("reason").value === "Infeasible" ? { resizeInfeasible: true } : {}),
  };
}

/** Returns the larger of the allocated and the actual amounts in the status of a pod or a container. */
function heldAmounts(status: Field): ResourceList {
  const allocated = readResourceList(status.at("allocatedResources"));
  const actual = readResourceList(status.in("resources", "requests"));
  return Object.fromEntries(
    Object.keys({ ...allocated, ...actual }).map((resource) => {
      const [a = 0n, b = 0n] = [allocated[resource], actual[resource]];
      // biome-ignore lint/complexity/useMathMinMax: Math takes no bigint.
      return [resource, a > b ? a : b];
    }),
  );
}

/** Finds the condition of this type in `status.conditions`. */
export function conditionOf(status: Field, type: string): Field | undefined {
  return status
    .at("conditions")
    .list()
    .find((condition) => condition.at("type").value === type);
}

/** Reads a pod template. Its restartPolicy defaults to Always. */
export function readPodTemplate(template: Field): PodTemplate {
  template.requireMapping("a pod template");
  const metadata = template.at("metadata");
  return {
    labels: metadata.at("labels").stringMap(),
    annotations: metadata.at("annotations").stringMap(),
    spec: readPodSpec(template, "Always"),
  };
}

const TERMINATION_GRACE_PERIOD_SECONDS = 30;
const DEFAULT_SCHEDULER = "default-scheduler";

/** `pod` is a Pod or a pod template. */
function readPodSpec(pod: Field, restartPolicy: PodSpec["restartPolicy"]): PodSpec {
  const spec = pod.at("spec");
  spec.requireMapping("a pod's spec");
  const readinessGates = spec
    .at("readinessGates")
    .list()
    .map((gate) => gate.at("conditionType").string());
  const hostNetwork = spec.at("hostNetwork").booleanOr(false);
  const containers = readContainers(spec.at("containers"), hostNetwork);
  if (hostNetwork) checkHostPorts(spec.at("containers"));
  if (containers.length === 0 && spec.present) requireContainers(spec.at("containers"));
  const initContainers = readContainers(spec.at("initContainers"), hostNetwork);
  const nodeName = spec.at("nodeName").optionalString();
  const os = nodeName && spec.in("os", "name").optionalString();
  const affinity = readAffinity(spec.at("affinity"));
  const resources = readPodResources(spec.at("resources"));
  const priority = spec.at("priority").optionalInteger();
  const priorityClassName = spec.at("priorityClassName").optionalString();
  const runtimeClassName = spec.at("runtimeClassName").optionalString();
  const schedulingGroup = readSchedulingGroup(pod);
  const security = podSecurityOf(spec.value);
  const activeDeadlineSeconds = spec.at("activeDeadlineSeconds").optionalInteger();
  return {
    ...(nodeName === undefined || nodeName === "" ? {} : { nodeName }),
    ...(os ? { os } : {}),
    nodeSelector: spec.at("nodeSelector").stringMap(),
    ...(affinity === undefined ? {} : { affinity }),
    tolerations: spec.at("tolerations").list().map(readToleration),
    containers,
    initContainers,
    overhead: readResourceList(spec.at("overhead")),
    ...(resources === undefined
      ? {}
      : { resources: podLevelResources(resources, containers, initContainers) }),
    ...(priority === undefined ? {} : { priority }),
    ...(priorityClassName === undefined || priorityClassName === "" ? {} : { priorityClassName }),
    preemptionPolicy: spec
      .at("preemptionPolicy")
      .oneOf(["PreemptLowerPriority", "Never"], "PreemptLowerPriority"),
    schedulerName: spec.at("schedulerName").stringOr(DEFAULT_SCHEDULER) || DEFAULT_SCHEDULER,
    schedulingGates: spec
      .at("schedulingGates")
      .list()
      .map((gate) => gate.at("name").string()),
    ...(schedulingGroup && { schedulingGroup }),
    topologySpreadConstraints: spec.at("topologySpreadConstraints").list().map(readSpreadConstraint),
    hostNetwork,
    ...readPodDiscovery(spec, hostNetwork),
    ...(readinessGates.length === 0 ? {} : { readinessGates }),
    ...(spec.at("shareProcessNamespace").booleanOr(false) ? { shareProcessNamespace: true } : {}),
    restartPolicy: spec
      .at("restartPolicy")
      .unlessEmpty()
      .oneOf(["Always", "OnFailure", "Never"], restartPolicy),
    terminationGracePeriodSeconds: readGracePeriod(spec.at("terminationGracePeriodSeconds")),
    ...(activeDeadlineSeconds === undefined ? {} : { activeDeadlineSeconds }),
    volumes: spec.at("volumes").list().map(readVolume),
    ...(runtimeClassName === undefined || runtimeClassName === "" ? {} : { runtimeClassName }),
    ...(security === undefined ? {} : { security }),
    ...readRequiredNodeFeatures(spec, hostNetwork),
    ...readPodResourceClaims(spec),
  };
}

/** Infers the kubelet features that the pod needs (k8s.io/component-helpers/nodedeclaredfeatures). */
function readRequiredNodeFeatures(spec: Field, hostNetwork: boolean): Pick<PodSpec, "requiredNodeFeatures"> {
  const restartsAll = [...itemsOf(spec.at("initContainers")), ...itemsOf(spec.at("containers"))]
    .flatMap((container) => itemsOf(container.at("restartPolicyRules")))
    .some((rule) => rule.at("action").value === "RestartAllContainers");
  const features = [
    ...(restartsAll ? ["RestartAllContainersOnContainerExits"] : []),
    ...(hostNetwork && spec.at("hostUsers").value === false ? ["UserNamespacesHostNetworkSupport"] : []),
  ];
  return features.length === 0 ? {} : { requiredNodeFeatures: features };
}

/**
 * Reads terminationGracePeriodSeconds. A negative value becomes one second, as in the API server
 * (podStrategy.CheckGracefulDelete).
 */
function readGracePeriod(field: Field): number {
  const seconds = field.integerOr(TERMINATION_GRACE_PERIOD_SECONDS);
  return seconds < 0 ? 1 : seconds;
}

function requireContainers(containers: Field): void {
  if (containers.present && !Array.isArray(containers.value)) return;
  containers.problem("expected at least one container", { hideValue: !containers.present });
}

function readPodResources(resources: Field): ResourceRequirements | undefined {
  if (!resources.checkMapping()) return undefined;
  return {
    requests: readResourceList(resources.at("requests")),
    limits: readResourceList(resources.at("limits")),
  };
}
