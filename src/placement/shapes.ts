/**
 * Compiles the pods of a snapshot into shapes. A shape is the part of a pod that matters for scheduling,
 * including the selectors for its default spread constraints. Pods with the same scheduling requirements
 * share one shape.
 */

import type { Container } from "../kube/api/containers.ts";
import type { LabelSelector, ObjectMeta, ResourceList } from "../kube/api/metadata.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { countedSpec, type Pod, type PodSpec } from "../kube/api/pods.ts";
import { compileLabelSelector, compileMatchLabels } from "../kube/api/selectors.ts";
import { controllerKeyOf } from "../kube/rules/snapshot/controllers.ts";
import { managedBy } from "../kube/rules/workload-kinds.ts";
import type { LabelPredicate, PodShape } from "../policies/framework/pod-info.ts";
import { PodShapes } from "../policies/framework/pod-shapes.ts";
import type { ResourceTable } from "../policies/framework/resources.ts";

export class ShapesByContent {
  readonly #compiler: PodShapes;
  readonly #selectors: SpreadSelectors;
  readonly #byKey = new Map<string, PodShape>();
  /**
   * Caches the shape of each Pod object, because the search for fixes (sandbox.ts) removes and adds the same
   * pods many times.
   */
  readonly #byObject = new WeakMap<Pod, PodShape>();
  /**
   * Caches shapes by `PodSpec` object, which all pods created from one template share. The inner map is keyed
   * by namespace, labels and owner.
   */
  readonly #bySpec = new WeakMap<PodSpec, Map<string, PodShape>>();

  constructor(resources: ResourceTable, objects: readonly KubernetesObject[]) {
    this.#compiler = new PodShapes(resources, objects);
    this.#selectors = new SpreadSelectors(objects);
  }

  /** Returns the pod's shape. For a bound pod, the shape only matters for its effect on other pods. */
  of(pod: Pod): PodShape {
    return this.#byObject.getOrInsertComputed(pod, () => this.#ofTemplate(pod) ?? this.#ofAlike(pod));
  }

  /**
   * Looks up the shape through the `PodSpec` object that the pods of one template share. Returns undefined if
   * the pod has volumes, is bound to a node or is being resized, because its shape then depends on more than
   * its spec, labels and controller.
   */
  #ofTemplate(pod: Pod): PodShape | undefined {
    const { spec, metadata, status } = pod;
    if (
      spec.volumes.length > 0 ||
      (spec.nodeName ?? pod.requestedNode) !== undefined ||
      status.held !== undefined
    )
      return undefined;
    const shapes = this.#bySpec.getOrInsertComputed(spec, () => new Map());
    const key = JSON.stringify([metadata.namespace, metadata.labels, controllerKeyOf(metadata)]);
    return shapes.getOrInsertComputed(key, () => this.#ofAlike(pod));
  }

  #ofAlike(pod: Pod): PodShape {
    const key = this.#keyOf(pod);
    return this.#byKey.getOrInsertComputed(key, () => this.#compile(pod));
  }

  /** Like {@link of}, but skips the search for an identical shape. Use it for one-off pods. */
  ofSingle(pod: Pod): PodShape {
    return this.#byObject.getOrInsertComputed(pod, () => this.#compile(pod));
  }

  #compile(pod: Pod): PodShape {
    const { namespace, labels } = pod.metadata;
    const { nodeName, ...spec } = countedSpec(pod);
    const selectors = nodeName === undefined ? this.#selectors.of(pod.metadata) : [];
    return this.#compiler.compile(
      namespace,
      labels,
      pod.requestedNode === undefined ? spec : asKubeletSeesIt(spec, pod.requestedNode),
      selectors.map(({ matches }) => matches),
    );
  }

  /**
   * Returns the key under which pods with the same scheduling requirements share a shape. The selectors for
   * default spread constraints are included only if the pod is not yet scheduled.
   */
  #keyOf(pod: Pod): string {
    const { namespace, labels } = pod.metadata;
    const pin = pod.requestedNode === undefined ? "" : `|${pod.requestedNode}|${pod.spec.os}`;
    const key = `${keyOf(namespace, labels, countedSpec(pod))}${claimsKey(pod)}${pin}`;
    if (pod.spec.nodeName !== undefined) return key;
    return `${key}|${this.#selectors
      .of(pod.metadata)
      .map(({ key }) => key)
      .join()}`;
  }
}

/** A kubelet ignores NoSchedule taints and the preemption policy. */
function asKubeletSeesIt(spec: PodSpec, nodeName: string): PodSpec {
  const tolerations = [
    ...spec.tolerations,
    { key: "", operator: "Exists", value: "", effect: "NoSchedule" } as const,
  ];
  return { ...spec, nodeName, tolerations, preemptionPolicy: "PreemptLowerPriority" };
}

/**
 * Serialises the fields that determine a pod's shape (its compiled scheduling requirements), for use as a
 * cache key. Volume names such as `kube-api-access-x7k2p` are left out, because they differ between otherwise
 * identical pods. The fields are listed explicitly for speed, since this runs for every pod of a large
 * snapshot.
 */
function keyOf(namespace: string, labels: ObjectMeta["labels"], spec: PodSpec): string {
  const { resources, overhead, containers, initContainers } = spec;
  return JSON.stringify([
    namespace,
    labels,
    containers.map(containerKey),
    initContainers.map(containerKey),
    amountsKey(overhead),
    resources === undefined ? null : amountsKey(resources.requests),
    spec.nodeSelector,
    spec.affinity,
    spec.tolerations,
    spec.priority,
    spec.preemptionPolicy,
    spec.schedulerName,
    spec.schedulingGates,
    spec.schedulingGroup,
    spec.topologySpreadConstraints,
    spec.hostNetwork,
    spec.resourceClaims,
    spec.requiredNodeFeatures,
  ]);
}

/**
 * Returns the part of the cache key that describes the pod's volume claims and disks. It includes the pod's
 * name if a claim's name is derived from it, as for an ephemeral volume.
 */
function claimsKey({ metadata, spec }: Pod): string {
  const sources = spec.volumes.filter((volume) => Object.keys(volume).length > 1);
  if (sources.length === 0) return "";
  const exact = (_: string, value: unknown): unknown => (typeof value === "bigint" ? String(value) : value);
  const shared = sources.every((volume) => Object.keys(volume).every((key) => SHARED_SOURCES.includes(key)));
  return `|${shared ? "" : metadata.name}|${JSON.stringify(sources, exact)}`;
}

/** The volume fields whose meaning does not depend on the pod's name. */
const SHARED_SOURCES: readonly string[] = ["name", "claimName", "disk", "image"];

function containerKey({ image, resources, ports, restartPolicy }: Container): unknown {
  return [image, amountsKey(resources.requests), ports, restartPolicy];
}

function amountsKey(amounts: ResourceList): string {
  let key = "";
  for (const [name, amount] of Object.entries(amounts)) key += `${name}=${amount};`;
  return key;
}

interface SpreadSelector {
  readonly key: string;
  readonly matches: LabelPredicate;
}

/** Finds the selectors of a pod's Services and of its ReplicaSet or StatefulSet, for the default spread constraints. */
class SpreadSelectors {
  readonly #services = new Map<string, { readonly key: string; readonly matches: LabelPredicate }[]>();
  readonly #owners = new Map<string, LabelSelector>();

  constructor(objects: readonly KubernetesObject[]) {
    for (const object of objects) {
      if (object.kind === "Service") this.#addService(object);
      const owner = managedBy("ReplicaSet", object) ?? managedBy("StatefulSet", object);
      if (owner === undefined) continue;
      this.#owners.set(`${owner.kind}/${owner.metadata.namespace}/${owner.metadata.name}`, owner.selector);
    }
  }

  of(metadata: ObjectMeta): SpreadSelector[] {
    const parts =
      this.#services.get(metadata.namespace)?.filter(({ matches }) => matches(metadata.labels)) ?? [];
    const selector = this.#owners.get(controllerKeyOf(metadata) ?? "");
    if (selector !== undefined) {
      parts.push({ key: JSON.stringify(selector), matches: compileLabelSelector(selector) });
    }
    return parts;
  }

  #addService({ metadata, selector }: Extract<KubernetesObject, { kind: "Service" }>): void {
    if (selector === undefined || Object.keys(selector).length === 0) return;
    const services = this.#services.getOrInsert(metadata.namespace, []);
    services.push({ key: JSON.stringify(selector), matches: compileMatchLabels(selector) });
  }
}
