/**
 * Gives pod templates what admission added to their pods. Injected proxies, the requests that a VerticalPodAutoscaler
 * sets and the node selector of a namespace exist only in the pods of a snapshot, but every replacement gets them again.
 *
 * A pod is compared with the template of its own controller, so the pods of an old ReplicaSet add nothing that their
 * template explains. Of pods that differ, the largest request counts, and no request is lowered.
 */
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { Container, ResourceRequirements } from "../../api/containers.ts";
import type { Injectors } from "../../api/meshes.ts";
import type { ResourceList } from "../../api/metadata.ts";
import type { KubernetesObject } from "../../api/objects.ts";
import { countedSpec, isSidecar, isTerminal, type PodSpec } from "../../api/pods.ts";
import { ANNOTATION_POD_ADDITIONS, NODE_TAINT_PREFIX } from "../../api/well-known.ts";
import { Problems } from "../../read/problems.ts";
import { ADMISSION_INPUT_KINDS, admitObjects, DEFAULT_ADMISSION } from "../admission.ts";
import { isWorkload } from "../workload-kinds.ts";
import { isEdited } from "./complete.ts";
import { controllerKeyOf, keyOf, missingControllers } from "./controllers.ts";
import { topControllers } from "./workloads.ts";

/** What one pod has beyond its template. */
type Additions = Pick<
  PodSpec,
  "containers" | "initContainers" | "overhead" | "resources" | "nodeSelector" | "tolerations" | "security"
>;

/** Returns `objects` with the additions that the pods of `snapshot` show. An unchanged object keeps its identity. */
export function withPodAdditions(
  objects: readonly KubernetesObject[],
  snapshot: readonly KubernetesObject[],
  injectors: Injectors,
): readonly KubernetesObject[] {
  const additions = objects.some(isWorkload)
    ? additionsByWorkload(snapshot, injectors)
    : new Map<string, never>();
  if (additions.size === 0) return objects;
  const controllerAbove = topControllers(objects);
  return objects.map((object) => {
    if (!isWorkload(object)) return object;
    const { template, metadata } = object;
    const own = additions.get(keyOf(controllerAbove(object) ?? object)) ?? [];
    const spec = own.reduce(withRequests, withConstraints(template.spec, own));
    if (isDeepEqual(spec, template.spec)) return object;
    const annotations = { ...metadata.annotations, [ANNOTATION_POD_ADDITIONS]: "true" };
    return { ...object, metadata: { ...metadata, annotations }, template: { ...template, spec } };
  });
}

/** Returns the `namespace/name` of the workloads whose template was changed, without their ReplicaSets. */
export function workloadsWithAdditions(objects: readonly KubernetesObject[]): string[] {
  const controllerAbove = topControllers(objects);
  return objects
    .filter((one) => ANNOTATION_POD_ADDITIONS in one.metadata.annotations && !controllerAbove(one))
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
}

/** The keys are those of the topmost controllers. */
function additionsByWorkload(
  snapshot: readonly KubernetesObject[],
  injectors: Injectors,
): Map<string, Additions[]> {
  const pods = snapshot.filter((object) => object.kind === "Pod");
  if (pods.length === 0) return new Map();
  const { added, adopt } = missingControllers(snapshot);
  // The pods of an unknown controller need not be alike, and each is replaced by a copy of itself.
  const standIns = added.filter((one) => one.kind === "DaemonSet" || one.metadata.ownerReferences.length > 0);
  const inputs = snapshot.filter((one) => isWorkload(one) || ADMISSION_INPUT_KINDS.includes(one.kind));
  // What the built-in plugins add is applied to every template anyway.
  const admitted = admitObjects([...inputs, ...standIns], { ...DEFAULT_ADMISSION, file: "" }, new Problems());
  const owners = new Map(admitted.filter(isWorkload).map((owner) => [keyOf(owner), owner]));
  const controllerAbove = topControllers(admitted);
  const rebuilt = new Set(standIns.map(keyOf));
  const found = pods.flatMap((pod) => {
    const owner = owners.get(controllerKeyOf(adopt(pod).metadata) ?? "");
    if (owner === undefined) return [];
    const top = controllerAbove(owner) ?? owner;
    const all = additionsOf(countedSpec(pod), owner.template.spec, injectors);
    const isTemplateKnown = !isEdited(top) || (owner !== top && !rebuilt.has(keyOf(owner)));
    const additions = isTemplateKnown ? all : onlyInjected(all, owner.template.spec);
    return { key: keyOf(top), additions, isLive: !isTerminal(pod.status) };
  });
  return new Map(
    [...Map.groupBy(found, ({ key }) => key)].map(([key, all]) => {
      const live = all.filter(({ isLive }) => isLive);
      return [key, (live.length > 0 ? live : all).map(({ additions }) => additions)];
    }),
  );
}

function additionsOf(pod: PodSpec, template: PodSpec, injectors: Injectors): Additions {
  const changed = (list: "containers" | "initContainers"): Container[] =>
    pod[list].flatMap(({ name, image, resources, ports, restartPolicy, preStop }) => {
      const own = template[list].find((container) => container.name === name);
      const raised = own === undefined ? resources : raisedIn(resources, own.resources);
      if (raised === undefined) return [];
      const hostPorts = ports.filter(({ hostPort }) => hostPort > 0);
      return {
        name,
        image,
        resources: raised,
        ports: hostPorts,
        ...(restartPolicy && { restartPolicy }),
        // A mesh-wide setting can delay the proxy's exit with a hook.
        ...(preStop && injectors.has(name) && { preStop }),
      };
    });
  const resources = pod.resources && raisedIn(pod.resources, template.resources ?? NO_RESOURCES);
  const isOfTemplate = Object.entries(template.nodeSelector).every(
    ([key, is]) => pod.nodeSelector[key] === is,
  );
  const labels = Object.entries(pod.nodeSelector).filter(([key]) => !(key in template.nodeSelector));
  return {
    containers: changed("containers"),
    initContainers: changed("initContainers"),
    overhead: above(pod.overhead, template.overhead),
    ...(resources && { resources }),
    ...(pod.security && { security: pod.security }),
    nodeSelector: isOfTemplate ? Object.fromEntries(labels) : {},
    // The tolerations of node conditions are those of the API server and of the DaemonSet controller.
    tolerations: pod.tolerations.filter(
      (one) => !one.key.startsWith(NODE_TAINT_PREFIX) && !includes(template.tolerations, one),
    ),
  };
}

/** The other differences from an edited template may be the edit itself. */
function onlyInjected({ containers, initContainers }: Additions, template: PodSpec): Additions {
  const names = [...template.containers, ...template.initContainers].map(({ name }) => name);
  const isInjected = ({ name }: Container): boolean => !names.includes(name);
  const injected = {
    containers: containers.filter(isInjected),
    initContainers: initContainers.filter(isInjected),
  };
  return { ...injected, overhead: {}, nodeSelector: {}, tolerations: [] };
}

/** A node selector or a toleration that only some pods have is not the work of admission. */
function withConstraints(spec: PodSpec, [first, ...others]: readonly Additions[]): PodSpec {
  const labels = Object.entries(first?.nodeSelector ?? {}).filter(([key, value]) =>
    others.every(({ nodeSelector }) => nodeSelector[key] === value),
  );
  const tolerations = (first?.tolerations ?? []).filter(
    (one) => !includes(spec.tolerations, one) && others.every((other) => includes(other.tolerations, one)),
  );
  // A mutating webhook can add the securityContext that the namespace requires.
  const isHardened =
    spec.security?.level !== "restricted" &&
    [first, ...others].every((pod) => pod?.security?.level === "restricted");
  return {
    ...spec,
    ...(isHardened && { security: { level: "restricted" } }),
    nodeSelector: { ...Object.fromEntries(labels), ...spec.nodeSelector },
    tolerations: [...spec.tolerations, ...tolerations],
  };
}

function withRequests(spec: PodSpec, pod: Additions): PodSpec {
  const raised = (own: readonly Container[], seen: readonly Container[]): Container[] =>
    own.map((container) => {
      const other = seen.find(({ name }) => name === container.name);
      return other ? { ...container, resources: larger(container.resources, other.resources) } : container;
    });
  const names = [...spec.containers, ...spec.initContainers].map(({ name }) => name);
  const isNew = ({ name }: Container): boolean => !names.includes(name);
  const injected = pod.initContainers.filter(isNew);
  return {
    ...spec,
    containers: [...raised(spec.containers, pod.containers), ...pod.containers.filter(isNew)],
    // A sidecar also runs beside each later init container, so this order requests the most.
    initContainers: [
      ...injected.filter(isSidecar),
      ...raised(spec.initContainers, pod.initContainers),
      ...injected.filter((container) => !isSidecar(container)),
    ],
    overhead: { ...spec.overhead, ...above(pod.overhead, spec.overhead) },
    ...(pod.resources && { resources: larger(spec.resources ?? NO_RESOURCES, pod.resources) }),
  };
}

const NO_RESOURCES: ResourceRequirements = { requests: {}, limits: {} };

/** Returns the requests that are above the template's, with their limits, or undefined if there are none. */
function raisedIn(
  pod: ResourceRequirements,
  template: ResourceRequirements,
): ResourceRequirements | undefined {
  const requests = above(pod.requests, template.requests);
  const limits = Object.fromEntries(Object.entries(pod.limits).filter(([name]) => name in requests));
  return Object.keys(requests).length === 0 ? undefined : { requests, limits };
}

function larger(own: ResourceRequirements, other: ResourceRequirements): ResourceRequirements {
  const requests = { ...own.requests, ...above(other.requests, own.requests) };
  const limits = { ...own.limits, ...above(other.limits, own.limits) };
  // The API server rejects a request above its limit.
  const exceeded = Object.entries(above(requests, limits)).filter(([name]) => name in limits);
  return { requests, limits: { ...limits, ...Object.fromEntries(exceeded) } };
}

function above(amounts: ResourceList, base: ResourceList): ResourceList {
  return Object.fromEntries(Object.entries(amounts).filter(([name, amount]) => amount > (base[name] ?? 0n)));
}

function includes<Item>(items: readonly Item[], item: Item): boolean {
  return items.some((other) => isDeepEqual(other, item));
}
