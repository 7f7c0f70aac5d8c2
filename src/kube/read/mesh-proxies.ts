/**
 * Does what the admission webhooks of Istio and Linkerd do: it adds the proxy to the pods that ask for one. A pod or
 * template that has the proxy already keeps it. In both cases, `meshProxy` says how the proxy starts and stops.
 * Dapr's sidecar is added here too, so that every command sees the same pods.
 */
import { parseCompactDuration, SECOND } from "../../base/units/time.ts";
import type { Container, Probe } from "../api/containers.ts";
import {
  ISTIO_INJECT,
  ISTIO_PROXY_CONFIG,
  MESHES,
  type Mesh,
  type MeshName,
  type MeshProxy,
} from "../api/meshes.ts";
import type { Labels, ObjectMeta } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isSidecar, type PodSpec, type PodTemplate, preStopSeconds } from "../api/pods.ts";
import { minorOf } from "../api/version.ts";
import { isWorkload, podSpecOf } from "../rules/workload-kinds.ts";
import { withDaprSidecar } from "./dapr-sidecar.ts";
import { injectedContainer } from "./injected-container.ts";
import { istioProxyConfig } from "./proxy-config.ts";

/** Istio injects a native sidecar only if every kubelet has this version (DetectNativeSidecar in pkg/kube/inject). */
const ISTIO_NATIVE_MINOR = 33;
/** The image of a container that only customises the proxy, which the webhook then completes. */
const PLACEHOLDER_IMAGE = "auto";
/** Istio's gateway-injection-template.yaml, with the values of `global.proxy`. */
const GATEWAY_READINESS: Probe = {
  port: 15_021,
  isHttp: true,
  initialDelaySeconds: 0,
  periodSeconds: 15,
  timeoutSeconds: 3,
  successThreshold: 1,
  failureThreshold: 4,
};

export interface InjectionOptions {
  /** The rest of the cluster, with its Namespaces, Nodes and pods. Default: the objects themselves. */
  readonly cluster?: readonly KubernetesObject[];
  /** Replaces what {@link observedNativeSidecars} finds. */
  readonly nativeSidecars?: boolean | undefined;
}

/** An object without a proxy keeps its identity. */
export function withMeshProxies(
  objects: readonly KubernetesObject[],
  { cluster = objects, nativeSidecars }: InjectionOptions = {},
): KubernetesObject[] {
  const namespaces = new Map(
    cluster.filter(({ kind }) => kind === "Namespace").map(({ metadata }) => [metadata.name, metadata]),
  );
  const defaults: Partial<Record<MeshName, boolean>> = {};
  const meshSpecOf = (
    pod: PodTemplate,
    { namespace: name, uid }: ObjectMeta,
    isAdmitted: boolean,
  ): PodSpec => {
    // The pods of a snapshot show whether an annotated workload gets a proxy. Manifests can only show the intent.
    const isIntended = uid === "" && pod.annotations[ISTIO_INJECT] === "true";
    const labels = isIntended ? { "istio-injection": "enabled" } : {};
    const namespace = namespaces.get(name) ?? { name, labels, annotations: {} };
    const mesh = meshIn(pod.spec) ?? (isAdmitted ? undefined : injectingMesh(pod, namespace));
    if (mesh === undefined || pod.spec.meshProxy !== undefined) return pod.spec;
    const isNative = defaults[mesh.name] ?? nativeSidecars ?? observedNativeSidecars(cluster, mesh) ?? true;
    defaults[mesh.name] = isNative;
    // Linkerd's annotations on a namespace apply to its pods (AppendNamespaceAnnotations in pkg/inject).
    const annotations = { ...(mesh.name === "Linkerd" && namespace.annotations), ...pod.annotations };
    return withProxy(pod.spec, mesh, annotations, isNative);
  };
  const specOf = (pod: PodTemplate, metadata: ObjectMeta, isAdmitted = false): PodSpec => {
    const spec = meshSpecOf(pod, metadata, isAdmitted);
    return isAdmitted ? spec : withDaprSidecar({ ...pod, spec });
  };
  return objects.map((object) => {
    const { metadata } = object;
    const { uid, labels, annotations } = metadata;
    if (object.kind === "Pod") {
      const isAdmitted = uid !== "" || object.status.phase !== "Pending";
      const spec = specOf({ labels, annotations, spec: object.spec }, metadata, isAdmitted);
      return spec === object.spec ? object : { ...object, spec };
    }
    if (object.kind === "CronJob") {
      const { jobTemplate } = object;
      const template = { ...jobTemplate.template, spec: specOf(jobTemplate.template, metadata) };
      return template.spec === jobTemplate.template.spec
        ? object
        : { ...object, jobTemplate: { ...jobTemplate, template } };
    }
    if (!isWorkload(object)) return object;
    const spec = specOf(object.template, metadata);
    return spec === object.template.spec ? object : { ...object, template: { ...object.template, spec } };
  });
}

/** Returns the objects of a result of {@link withMeshProxies} that had no proxy before, by their mesh. */
export function newlyInjected(
  before: readonly KubernetesObject[],
  after: readonly KubernetesObject[],
): [Mesh, KubernetesObject[]][] {
  const meshOf = (object: KubernetesObject | undefined): Mesh | undefined => {
    const spec = object && podSpecOf(object);
    return spec && meshIn(spec);
  };
  const changed = after.filter((object, index) => object !== before[index] && !meshOf(before[index]));
  return [...Map.groupBy(changed, meshOf)].flatMap(([mesh, own]) => (mesh ? [[mesh, own]] : []));
}

/** Whether the mesh of a cluster injects native sidecars, or undefined if the objects do not show that. */
export function observedNativeSidecars(
  objects: readonly KubernetesObject[],
  mesh: Mesh,
): boolean | undefined {
  const injected = objects.flatMap((object) => {
    const spec = podSpecOf(object);
    const proxy = spec && proxyIn(spec, mesh);
    if (spec === undefined || proxy === undefined || proxy.image === PLACEHOLDER_IMAGE) return [];
    const { annotations } = isWorkload(object) ? object.template : object.metadata;
    return isGateway(spec, proxy) || nativeChoice(mesh, annotations) !== undefined ? [] : [proxy];
  });
  if (injected.length > 0) return injected.every(isSidecar);
  const isOld = (object: KubernetesObject): boolean => {
    if (object.kind !== "Node")
      return podSpecOf(object)?.containers.some(({ image }) => mesh.oldControlPlane.test(image)) === true;
    const minor = minorOf(object.kubeletVersion ?? "");
    return mesh.name === "Istio" && minor >= 0 && minor < ISTIO_NATIVE_MINOR;
  };
  return objects.some(isOld) ? false : undefined;
}

/** Whether the objects show that a mesh which they use does not inject native sidecars. */
export function injectsRegularContainers(objects: readonly KubernetesObject[]): boolean {
  const meshes = new Set(withMeshProxies(objects).flatMap((one) => podSpecOf(one)?.meshProxy?.mesh ?? []));
  return [...meshes].some((mesh) => observedNativeSidecars(objects, MESHES[mesh]) === false);
}

/** Returns the mesh whose proxy the pod has. */
export function meshIn(spec: PodSpec): Mesh | undefined {
  return [MESHES.Istio, MESHES.Linkerd].find((mesh) => proxyIn(spec, mesh) !== undefined);
}

/** Returns what the annotations of a pod choose, if they do. */
export function nativeChoice({ nativeAnnotations }: Mesh, annotations: Labels): boolean | undefined {
  const choice = nativeAnnotations.map((key) => annotations[key]).find((value) => value !== undefined);
  return choice === undefined ? undefined : choice !== "false";
}

function proxyIn({ containers, initContainers }: PodSpec, { container }: Mesh): Container | undefined {
  const isProxy = ({ name }: Container): boolean => name === container;
  return containers.find(isProxy) ?? initContainers.find(isProxy);
}

function isGateway({ containers }: PodSpec, proxy: Container): boolean {
  return containers.every((container) => container === proxy);
}

type NamespaceMeta = Pick<ObjectMeta, "name" | "labels" | "annotations">;

function injectingMesh(pod: PodTemplate, namespace: NamespaceMeta): Mesh | undefined {
  if (pod.spec.hostNetwork) return undefined;
  if (istioInjects(pod, namespace)) return MESHES.Istio;
  return linkerdInjects(pod, namespace) ? MESHES.Linkerd : undefined;
}

/** IgnoredNamespaces in Istio's pkg/kube/inject, and the namespaceSelector of Linkerd's proxy injector. */
const IGNORED_NAMESPACES: Readonly<Record<MeshName, readonly string[]>> = {
  Istio: ["kube-system", "kube-public", "kube-node-lease", "local-path-storage"],
  Linkerd: ["kube-system", "cert-manager"],
};

export function isExemptFromInjection(namespace: string): boolean {
  return Object.values(IGNORED_NAMESPACES).some((names) => names.includes(namespace));
}

/**
 * The selectors in the chart's mutatingwebhook.yaml see only labels, so the pod's annotation can prevent an injection
 * (injectRequired), but cannot cause one.
 */
function istioInjects({ labels, annotations }: PodTemplate, namespace: NamespaceMeta): boolean {
  const revision = "istio.io/rev";
  if ((labels[ISTIO_INJECT] ?? annotations[ISTIO_INJECT]) === "false") return false;
  if (IGNORED_NAMESPACES.Istio.includes(namespace.name)) return false;
  const injection = namespace.labels["istio-injection"];
  if (injection !== undefined) return injection === "enabled";
  return revision in namespace.labels || revision in labels || labels[ISTIO_INJECT] === "true";
}

/** disabledByAnnotation in pkg/inject/report.go. */
function linkerdInjects({ annotations }: PodTemplate, namespace: NamespaceMeta): boolean {
  if (IGNORED_NAMESPACES.Linkerd.includes(namespace.name)) return false;
  if (namespace.labels["config.linkerd.io/admission-webhooks"] === "disabled") return false;
  const inject = annotations["linkerd.io/inject"] ?? namespace.annotations["linkerd.io/inject"];
  return inject === "enabled" || inject === "ingress";
}

function withProxy(spec: PodSpec, mesh: Mesh, annotations: Labels, isNativeByDefault: boolean): PodSpec {
  const own = proxyIn(spec, mesh);
  const isComplete = own !== undefined && own.image !== PLACEHOLDER_IMAGE;
  const proxy = isComplete ? own : injectedContainer(mesh, annotations, own);
  if (own !== undefined && isGateway(spec, own)) {
    // The proxy of a gateway is the application. It serves while it drains, as if it had a longer preStop hook.
    const seconds = behaviourOf(mesh, annotations, proxy).drainUs / SECOND;
    const injected = !isComplete && { readinessProbe: GATEWAY_READINESS };
    return { ...spec, containers: [{ ...injected, ...proxy, preStop: { type: "sleep", seconds } }] };
  }
  if (isComplete) return { ...spec, meshProxy: behaviourOf(mesh, annotations, proxy) };
  const containers = spec.containers.filter((container) => container !== own);
  const initContainers = spec.initContainers.filter((container) => container !== own);
  if (!(nativeChoice(mesh, annotations) ?? isNativeByDefault)) {
    const meshProxy = behaviourOf(mesh, annotations, proxy);
    return { ...spec, containers: [...containers, proxy], initContainers, meshProxy };
  }
  const sidecar: Container = { ...proxy, restartPolicy: "Always" };
  const meshProxy = behaviourOf(mesh, annotations, sidecar);
  return { ...spec, containers, initContainers: [sidecar, ...initContainers], meshProxy };
}

/** Istio: terminate in pkg/envoy/agent.go. Linkerd: the lifecycle in _proxy.tpl, whose preStop hook is the wait. */
function behaviourOf(mesh: Mesh, annotations: Labels, proxy: Container): MeshProxy {
  const { name } = mesh;
  if (isSidecar(proxy)) return { mesh: name, holdsApplication: true, drainUs: 0, outlivesApplication: true };
  const hookUs = Math.round(preStopSeconds(proxy.preStop) * SECOND);
  if (name === "Linkerd") {
    const waitSeconds = Number(/^\d+$/.exec(annotations[mesh.drainSetting] ?? "")?.[0] ?? 0);
    return {
      mesh: name,
      holdsApplication: annotations["config.linkerd.io/proxy-await"] !== "disabled",
      drainUs: Math.max(hookUs, waitSeconds * SECOND),
      outlivesApplication: false,
    };
  }
  const config = istioProxyConfig(annotations[ISTIO_PROXY_CONFIG]);
  // The proxy then waits for MINIMUM_DRAIN_DURATION, which has the same default, and for its last connection.
  const waitsForConnections = config.proxyMetadata !== undefined;
  const ownUs = waitsForConnections ? undefined : parseCompactDuration(config.terminationDrainDuration ?? "");
  return {
    mesh: name,
    holdsApplication: config.holdApplicationUntilProxyStarts === true,
    drainUs: hookUs + (ownUs ?? mesh.drainUs),
    outlivesApplication: waitsForConnections,
  };
}
