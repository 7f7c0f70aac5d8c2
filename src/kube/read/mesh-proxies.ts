/**
 * Does what the admission webhook of a mesh does: it adds the proxy to the pods that ask for one. A pod or template that
 * has the proxy already keeps it. In both cases, `meshProxy` says how the proxy starts and stops.
 * Plain sidecars, such as Dapr's, are added here too, so that every command sees the same pods.
 */
import { SECOND } from "../../base/units/time.ts";
import type { Container } from "../api/containers.ts";
import type { MeshProxy, ProxyLifecycle } from "../api/meshes.ts";
import type { Labels, ObjectMeta } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isSidecar, type PodSpec, type PodTemplate, preStopSeconds } from "../api/pods.ts";
import { minorOf } from "../api/version.ts";
import { isWorkload, podSpecOf } from "../rules/workload-kinds.ts";
import { injectedContainer } from "./injected-container.ts";
import type { InjectedSidecar, KnownMeshes, Mesh, NamespaceMeta, PlainSidecar } from "./meshes.ts";

/** The image of a container that only customises the proxy, which the webhook then completes. */
const PLACEHOLDER_IMAGE = "auto";
/** The kubelet starts a native sidecar before the application, and stops it afterwards. */
const NATIVE_LIFECYCLE: ProxyLifecycle = { holdsApplication: true, drainUs: 0, outlivesApplication: true };

export interface InjectionOptions {
  /** The rest of the cluster, with its Namespaces, Nodes and pods. Default: the objects themselves. */
  readonly cluster?: readonly KubernetesObject[];
  /** Replaces what {@link observedNativeSidecars} finds. */
  readonly nativeSidecars?: boolean | undefined;
}

/** An object without a proxy keeps its identity. */
export function withMeshProxies(
  objects: readonly KubernetesObject[],
  meshes: KnownMeshes,
  { cluster = objects, nativeSidecars }: InjectionOptions = {},
): KubernetesObject[] {
  const namespaces = new Map(
    cluster.filter(({ kind }) => kind === "Namespace").map(({ metadata }) => [metadata.name, metadata]),
  );
  const defaults: Partial<Record<string, boolean>> = {};
  const meshSpecOf = (
    pod: PodTemplate,
    { namespace: name, uid }: ObjectMeta,
    isAdmitted: boolean,
  ): PodSpec => {
    // The pods of a snapshot show whether an annotated workload gets a proxy. Manifests can only show the intent.
    const namespace = namespaces.get(name) ?? {
      name,
      labels: uid === "" ? impliedNamespaceLabels(pod, meshes) : {},
      annotations: {},
    };
    const mesh = meshIn(pod.spec, meshes) ?? (isAdmitted ? undefined : injectingMesh(pod, namespace, meshes));
    if (mesh === undefined || pod.spec.meshProxy !== undefined) return pod.spec;
    const isNative = defaults[mesh.name] ?? nativeSidecars ?? observedNativeSidecars(cluster, mesh) ?? true;
    defaults[mesh.name] = isNative;
    const annotations = {
      ...(mesh.inheritsNamespaceAnnotations && namespace.annotations),
      ...pod.annotations,
    };
    return withProxy(pod.spec, mesh, annotations, isNative);
  };
  const specOf = (pod: PodTemplate, metadata: ObjectMeta, isAdmitted = false): PodSpec => {
    const spec = meshSpecOf(pod, metadata, isAdmitted);
    return isAdmitted ? spec : withPlainSidecars(spec, pod.annotations, meshes.plainSidecars);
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
  meshes: KnownMeshes,
): [Mesh, KubernetesObject[]][] {
  const meshOf = (object: KubernetesObject | undefined): Mesh | undefined => {
    const spec = object && podSpecOf(object);
    return spec && meshIn(spec, meshes);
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
    const proxy = spec && sidecarIn(spec, mesh);
    if (spec === undefined || proxy === undefined || proxy.image === PLACEHOLDER_IMAGE) return [];
    const { annotations } = isWorkload(object) ? object.template : object.metadata;
    return isGateway(spec, proxy) || nativeChoice(mesh, annotations) !== undefined ? [] : [proxy];
  });
  if (injected.length > 0) return injected.every(isSidecar);
  const isOld = (object: KubernetesObject): boolean => {
    if (object.kind !== "Node")
      return podSpecOf(object)?.containers.some(({ image }) => mesh.oldControlPlane.test(image)) === true;
    const minor = minorOf(object.kubeletVersion ?? "");
    return mesh.nativeKubeletMinor !== undefined && minor >= 0 && minor < mesh.nativeKubeletMinor;
  };
  return objects.some(isOld) ? false : undefined;
}

/** Whether the objects show that a mesh which they use does not inject native sidecars. */
export function injectsRegularContainers(objects: readonly KubernetesObject[], meshes: KnownMeshes): boolean {
  const used = new Set(withMeshProxies(objects, meshes).map((object) => podSpecOf(object)?.meshProxy?.mesh));
  return meshes.simulated.some(
    (mesh) => used.has(mesh.name) && observedNativeSidecars(objects, mesh) === false,
  );
}

/** Returns the mesh whose proxy the pod has. */
export function meshIn(spec: PodSpec, { simulated }: KnownMeshes): Mesh | undefined {
  return simulated.find((mesh) => sidecarIn(spec, mesh) !== undefined);
}

/** Returns what the annotations of a pod choose, if they do. */
export function nativeChoice({ nativeAnnotations }: Mesh, annotations: Labels): boolean | undefined {
  const choice = nativeAnnotations.map((key) => annotations[key]).find((value) => value !== undefined);
  return choice === undefined ? undefined : choice !== "false";
}

export function sidecarIn(
  { containers, initContainers }: PodSpec,
  { container }: InjectedSidecar,
): Container | undefined {
  const isProxy = ({ name }: Container): boolean => name === container;
  return containers.find(isProxy) ?? initContainers.find(isProxy);
}

function isGateway({ containers }: PodSpec, proxy: Container): boolean {
  return containers.every((container) => container === proxy);
}

function impliedNamespaceLabels(pod: PodTemplate, { simulated }: KnownMeshes): Labels {
  return Object.assign({}, ...simulated.map((mesh) => mesh.impliedNamespaceLabels?.(pod)));
}

function injectingMesh(
  pod: PodTemplate,
  namespace: NamespaceMeta,
  { simulated }: KnownMeshes,
): Mesh | undefined {
  if (pod.spec.hostNetwork) return undefined;
  return simulated.find(
    (mesh) => !mesh.ignoredNamespaces.includes(namespace.name) && mesh.injects(pod, namespace),
  );
}

function withPlainSidecars(spec: PodSpec, annotations: Labels, sidecars: readonly PlainSidecar[]): PodSpec {
  const added = sidecars
    .filter((sidecar) => sidecar.isRequested(annotations) && sidecarIn(spec, sidecar) === undefined)
    .map((sidecar) => injectedContainer(sidecar, annotations));
  return added.length === 0 ? spec : { ...spec, containers: [...spec.containers, ...added] };
}

function withProxy(spec: PodSpec, mesh: Mesh, annotations: Labels, isNativeByDefault: boolean): PodSpec {
  const written = sidecarIn(spec, mesh);
  const isComplete = written !== undefined && written.image !== PLACEHOLDER_IMAGE;
  const proxy = isComplete ? written : injectedContainer(mesh, annotations, written);
  if (written !== undefined && isGateway(spec, written)) {
    // The proxy of a gateway is the application. It serves while it drains, as if it had a longer preStop hook.
    const seconds = behaviourOf(mesh, annotations, proxy).drainUs / SECOND;
    const injected = !isComplete && { readinessProbe: mesh.gatewayReadiness };
    return { ...spec, containers: [{ ...injected, ...proxy, preStop: { type: "sleep", seconds } }] };
  }
  if (isComplete) return { ...spec, meshProxy: behaviourOf(mesh, annotations, proxy) };
  const containers = spec.containers.filter((container) => container !== written);
  const initContainers = spec.initContainers.filter((container) => container !== written);
  if (!(nativeChoice(mesh, annotations) ?? isNativeByDefault)) {
    const meshProxy = behaviourOf(mesh, annotations, proxy);
    return { ...spec, containers: [...containers, proxy], initContainers, meshProxy };
  }
  const sidecar: Container = { ...proxy, restartPolicy: "Always" };
  const meshProxy = behaviourOf(mesh, annotations, sidecar);
  return { ...spec, containers, initContainers: [sidecar, ...initContainers], meshProxy };
}

function behaviourOf(mesh: Mesh, annotations: Labels, proxy: Container): MeshProxy {
  const { name, container, drainSetting } = mesh;
  const lifecycle = isSidecar(proxy)
    ? NATIVE_LIFECYCLE
    : mesh.lifecycle(annotations, Math.round(preStopSeconds(proxy.preStop) * SECOND));
  return { mesh: name, container, drainSetting, ...lifecycle };
}
