/** Reads Nodes, Namespaces, Services, PriorityClasses and PodDisruptionBudgets. */

import type { PodDisruptionBudget, PriorityClass } from "../../api/disruptions.ts";
import type { ResourceList } from "../../api/metadata.ts";
import type { Namespace } from "../../api/namespaces.ts";
import type { ContainerImage, Node } from "../../api/nodes.ts";
import type { Service, ServicePort } from "../../api/services.ts";
import { HIGHEST_USER_DEFINABLE_PRIORITY, NODE_PRESSURE_TAINTS } from "../../api/well-known.ts";
import type { Field } from "../field.ts";
import { readTaint } from "./affinity.ts";
import { readIntOrPercent, readLabelSelector, readMetadata, readResourceList } from "./metadata.ts";
import { conditionOf } from "./pod.ts";

/** Only a kubelet reports resources. A manifest without any sets the labels or taints of a node that exists already. */
export function isNodePatch(object: Field): boolean {
  return !["allocatable", "capacity", "conditions"].some((key) => object.in("status", key).present);
}

/** Reads a Node. If its status has no `allocatable`, its `capacity` is used. */
export function readNode(object: Field): Node {
  const status = object.at("status");
  const capacity = readResourceList(status.at("capacity"));
  const allocatable: ResourceList = status.at("allocatable").present
    ? readResourceList(status.at("allocatable"))
    : capacity;
  const ready = conditionOf(status, "Ready");
  const heartbeat = ready?.at("lastHeartbeatTime").value;
  const pressures = Object.keys(NODE_PRESSURE_TAINTS).filter(
    (type) => conditionOf(status, type)?.at("status").value === "True",
  );
  const providerId = object.in("spec", "providerID").stringOr("");
  const kubeletVersion = status.in("nodeInfo", "kubeletVersion").stringOr("");
  const features = status.at("declaredFeatures");
  const osImage = status.in("nodeInfo", "osImage").stringOr("");
  return {
    kind: "Node",
    metadata: readMetadata(object, "cluster"),
    unschedulable: object.in("spec", "unschedulable").booleanOr(false),
    taints: object.in("spec", "taints").list().map(readTaint),
    allocatable,
    ...(status.at("capacity").present && allocatable !== capacity && { capacity }),
    images: status.at("images").list().map(readImage),
    ready: ready === undefined || ready.at("status").value === "True",
    ...(typeof heartbeat === "string" && { heartbeat }),
    ...(pressures.length > 0 && { pressures }),
    ...(providerId === "" ? {} : { providerId }),
    ...(kubeletVersion === "" ? {} : { kubeletVersion }),
    ...((features.present || kubeletVersion !== "") && { declaredFeatures: features.strings() }),
    ...(osImage === "" ? {} : { osImage }),
  };
}

function readImage(image: Field): ContainerImage {
  return { names: image.at("names").strings(), sizeBytes: image.at("sizeBytes").integerOr(0, { min: 0 }) };
}

export function readNamespace(object: Field): Namespace {
  return { kind: "Namespace", metadata: readMetadata(object, "cluster") };
}

const SERVICE_TYPES = ["ClusterIP", "NodePort", "LoadBalancer", "ExternalName"] as const;
const PORT = { min: 1, max: 65_535 } as const;

export function readService(object: Field): Service {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const selector = spec.at("selector").stringMap();
  const loadBalancerClass = spec.at("loadBalancerClass").value;
  return {
    kind: "Service",
    metadata: readMetadata(object, "namespaced"),
    // An empty selector is the same as none: the Service's endpoints are managed manually.
    ...(Object.keys(selector).length === 0 ? {} : { selector }),
    type: spec.at("type").unlessEmpty().oneOf(SERVICE_TYPES, "ClusterIP"),
    ...(typeof loadBalancerClass === "string" && loadBalancerClass !== "" && { loadBalancerClass }),
    headless: spec.at("clusterIP").stringOr("") === "None",
    publishNotReadyAddresses: spec.at("publishNotReadyAddresses").booleanOr(false),
    ...readRouting(spec, object.in("metadata", "annotations")),
    ports: spec.at("ports").list().map(readServicePort),
  };
}

const DISTRIBUTIONS = ["PreferClose", "PreferSameZone", "PreferSameNode"] as const;

/** The deprecated annotation takes precedence if both are set (hintsEnabled in k8s.io/endpointslice). */
export const HINT_ANNOTATIONS = [
  "service.kubernetes.io/topology-aware-hints",
  "service.kubernetes.io/topology-mode",
];

function readRouting(spec: Field, annotations: Field): Pick<Service, "routing"> {
  const isLocal = (policy: Field) => policy.oneOf(["Cluster", "Local"], "Cluster") === "Local";
  const distribution = spec.at("trafficDistribution");
  const preference =
    distribution.value === undefined ? undefined : distribution.oneOf(DISTRIBUTIONS, "PreferClose");
  const mode = HINT_ANNOTATIONS.map((key) => annotations.at(key).value).find((value) => value !== undefined);
  const isAuto = mode === "Auto" || mode === "auto";
  const routing = {
    externalLocal: isLocal(spec.at("externalTrafficPolicy").unlessEmpty()),
    internalLocal: isLocal(spec.at("internalTrafficPolicy")),
    prefersZone: preference !== undefined && !isAuto,
    ...(preference === "PreferSameNode" && !isAuto ? { prefersNode: true as const } : {}),
    ...(isAuto ? { autoHints: true as const } : {}),
    ...(spec.at("sessionAffinity").value === "ClientIP" ? { sticky: true as const } : {}),
  };
  return Object.values(routing).includes(true) ? { routing } : {};
}

function readServicePort(field: Field): ServicePort {
  const written = field.at("targetPort");
  const target =
    typeof written.value === "string" ? written.value : written.optionalInteger({ min: 0, max: 65_535 });
  const nodePort = field.at("nodePort").value === 0 ? undefined : field.at("nodePort").optionalInteger(PORT);
  const name = field.at("name").stringOr("");
  const appProtocol = field.at("appProtocol").stringOr("");
  return {
    ...(name === "" ? {} : { name }),
    ...(appProtocol === "" ? {} : { appProtocol }),
    port: field.at("port").integer(PORT),
    protocol: field.at("protocol").unlessEmpty().oneOf(["TCP", "UDP", "SCTP"], "TCP"),
    ...(nodePort === undefined ? {} : { nodePort }),
    ...(target === undefined || target === 0 ? {} : { targetPort: target }),
  };
}

const INT32_MIN = -(2 ** 31);

export function readPriorityClass(object: Field): PriorityClass {
  const metadata = readMetadata(object, "cluster");
  const system = metadata.name.startsWith("system-");
  return {
    kind: "PriorityClass",
    metadata,
    // A missing `value` is 0, because the API server decodes it into a Go integer.
    value: object.at("value").integerOr(0, {
      min: INT32_MIN,
      max: system ? 2 ** 31 - 1 : HIGHEST_USER_DEFINABLE_PRIORITY,
    }),
    globalDefault: object.at("globalDefault").booleanOr(false),
    preemptionPolicy: object
      .at("preemptionPolicy")
      .oneOf(["PreemptLowerPriority", "Never"], "PreemptLowerPriority"),
  };
}

export function readPodDisruptionBudget(object: Field): PodDisruptionBudget {
  const spec = object.at("spec");
  const selector = readLabelSelector(spec.at("selector"));
  const minAvailable = readIntOrPercent(spec.at("minAvailable"));
  const maxUnavailable = readIntOrPercent(spec.at("maxUnavailable"));
  if (minAvailable !== undefined && maxUnavailable !== undefined) {
    spec
      .at("maxUnavailable")
      .problem("expected either minAvailable or maxUnavailable, not both", { hideValue: true });
  }
  const disruptionsAllowed = object.in("status", "disruptionsAllowed").optionalInteger({ min: 0 });
  return {
    kind: "PodDisruptionBudget",
    metadata: readMetadata(object, "namespaced"),
    ...(selector === undefined ? {} : { selector }),
    ...(minAvailable === undefined ? {} : { minAvailable }),
    ...(maxUnavailable === undefined ? {} : { maxUnavailable }),
    ...(disruptionsAllowed === undefined ? {} : { disruptionsAllowed }),
    ...(spec.at("unhealthyPodEvictionPolicy").value === "AlwaysAllow"
      ? { unhealthyPodEvictionPolicy: "AlwaysAllow" }
      : {}),
    disruptedPods: object
      .in("status", "disruptedPods")
      .entries()
      .map(([name]) => name),
  };
}
