/** Connects a simulated workload with the objects that the user wrote for it, so that a remedy can edit them. */

import { valueAt } from "../../base/units/plain-data.ts";
import type { HorizontalPodAutoscaler } from "../../kube/api/autoscaling.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import type { MeshProxy } from "../../kube/api/meshes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodFault } from "../../kube/api/pod-faults.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { compileLabelSelector, compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import { ANNOTATION_OPERATOR } from "../../kube/api/well-known.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import { type InjectionOptions, meshIn, withMeshProxies } from "../../kube/read/mesh-proxies.ts";
import { type FieldPaths, WORKLOAD_PATHS } from "../../kube/read/operators/field-paths.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { withPodAdditions } from "../../kube/rules/snapshot/pod-additions.ts";
import { presentState } from "../../kube/rules/snapshot/present-state.ts";
import {
  isWorkload,
  podSpecOf,
  scaleTargetOf,
  subjectOf,
  WORKLOAD_KINDS,
} from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import type { FoundApplications } from "../../scenario/applications/find.ts";
import type { ClusterFacts } from "../../scenario/init/facts.ts";
import { manifestKey, type WrittenObject, WrittenObjects } from "./edits.ts";
import { ownerFinder } from "./owners.ts";
import { frozenWorkloads } from "./present-state.ts";

export interface FixTarget {
  readonly workload: WorkloadObject;
  /** `namespace/name`, for messages. */
  readonly name: string;
  /** The workload's manifest or its operator's custom resource. It is undefined if neither can be edited. */
  readonly source: WrittenObject | undefined;
  readonly paths: FieldPaths;
  /** The kind and name of the custom resource that the workload belongs to. */
  readonly manager: string | undefined;
  /** The budgets that select its pods. */
  readonly budgets: readonly PodDisruptionBudget[];
  /** All objects of its namespace. */
  readonly neighbours: readonly KubernetesObject[];
  readonly manifests: Manifests;
  /** What is wrong with its pods in a snapshot. */
  readonly faults: readonly PodFault[];
  /** True if a webhook that is down now rejects its new pods. */
  readonly isFrozen: boolean;
}

/** One version of the input, as written and as read. */
export class Manifests {
  readonly written: WrittenObjects;
  readonly configuration: PodConfiguration;
  readonly applications: FoundApplications;
  readonly #namespaces: ReadonlyMap<string, readonly KubernetesObject[]>;
  readonly #workloads: ReadonlyMap<string, WorkloadObject>;
  readonly #injection: InjectionOptions;
  #injected: ReadonlyMap<string, PodSpec | undefined> | undefined;
  readonly #faults: ReadonlyMap<string, readonly { readonly fault: PodFault }[]>;
  readonly #frozen: ReadonlySet<string>;

  constructor(
    documents: readonly YamlDocument[],
    { given: objects, configuration, applications, own }: ClusterFacts,
  ) {
    this.#injection = { cluster: objects, nativeSidecars: own.cluster.workload?.nativeSidecars };
    this.written = new WrittenObjects(documents);
    this.configuration = configuration ?? new PodConfiguration(KNOWN_PRODUCTS);
    this.applications = applications;
    this.#namespaces = Map.groupBy(objects, ({ metadata }) => metadata.namespace);
    this.#workloads = new Map(objects.filter(isWorkload).map((one) => [subjectOf(one), one]));
    this.#frozen = frozenWorkloads(objects);
    const broken = [...presentState(objects).faults].map(([pod, fault]) => ({ pod, fault }));
    const ownerOf = ownerFinder(broken.length === 0 ? [] : objects);
    this.#faults = Map.groupBy(broken, ({ pod }) => ownerOf(pod));
  }

  /** Returns undefined for a bare pod, and for a controller that a snapshot lacks. */
  target(subject: string): FixTarget | undefined {
    const workload = this.#workloads.get(subject);
    if (workload === undefined) return undefined;
    const { namespace, name } = workload.metadata;
    const neighbours = this.#namespaces.get(namespace) ?? [];
    const budgets = neighbours
      .filter((object) => object.kind === "PodDisruptionBudget")
      .filter(({ selector }) => selector && compileLabelSelector(selector)(workload.template.labels));
    const common = { workload, name: `${namespace}/${name}`, budgets, neighbours, manifests: this };
    const faults = this.#faults.get(subject)?.map(({ fault }) => fault) ?? [];
    return { ...common, faults, isFrozen: this.#frozen.has(subject), ...this.#sourceOf(workload) };
  }

  /** Returns the workload's pod with the proxy that its labels and annotations ask for. */
  injectedSpecOf(workload: WorkloadObject): PodSpec {
    this.#injected ??= new Map(
      withMeshProxies([...this.#workloads.values()], KNOWN_PRODUCTS.meshes, this.#injection).map(
        (workload) => [subjectOf(workload), podSpecOf(workload)],
      ),
    );
    return this.#injected.get(subjectOf(workload)) ?? workload.template.spec;
  }

  /** Returns the proxy that a mesh adds to the workload's pods, also if only the pods of a snapshot show it. */
  meshProxyOf(workload: WorkloadObject): MeshProxy | undefined {
    const neighbours = this.#namespaces.get(workload.metadata.namespace) ?? [];
    if (!neighbours.some((object) => object.kind === "Pod" && meshIn(object.spec, KNOWN_PRODUCTS.meshes)))
      return this.injectedSpecOf(workload).meshProxy;
    const [injected] = withMeshProxies(
      withPodAdditions([workload], neighbours, KNOWN_PRODUCTS.meshes.injectors),
      KNOWN_PRODUCTS.meshes,
      this.#injection,
    );
    return injected && podSpecOf(injected)?.meshProxy;
  }

  /** Returns the workloads that these Services select. */
  backendsOf(services: readonly string[]): string[] {
    return [...this.#workloads].flatMap(([subject, workload]) => {
      const own = servicesOf(workload, this.#namespaces.get(workload.metadata.namespace) ?? []);
      return own.some((service) => services.includes(subjectOf(service))) ? [subject] : [];
    });
  }

  /** Returns the object as the user wrote it, unless a controller would undo an edit. */
  editable(group: string, { kind, metadata }: KubernetesObject): WrittenObject | undefined {
    return controllerOf(metadata) === undefined
      ? this.written.get(manifestKey(group, kind, metadata.namespace, metadata.name))
      : undefined;
  }

  #sourceOf(workload: WorkloadObject): Pick<FixTarget, "source" | "paths" | "manager"> {
    const { namespace, name, annotations } = workload.metadata;
    const owner = controllerOf(workload.metadata);
    if (owner !== undefined) return { source: undefined, paths: {}, manager: `${owner.kind} ${owner.name}` };
    const operator = annotations[ANNOTATION_OPERATOR];
    if (operator === undefined) {
      const source = this.editable(groupOf(WORKLOAD_KINDS[workload.kind].apiVersion), workload);
      return { source, paths: source === undefined ? {} : WORKLOAD_PATHS, manager: undefined };
    }
    // Every operator names its workloads after the resource.
    const prefix = `${operator}/${namespace}/`;
    const [source] = this.written
      .all()
      .filter(({ key }) => key.startsWith(prefix) && name.includes(key.slice(prefix.length)))
      .sort((a, b) => b.key.length - a.key.length);
    const resourceName = source?.key.slice(prefix.length) ?? name;
    const known = KNOWN_PRODUCTS.operatorWithId(operator);
    const paths = source && known?.paths?.(name, resourceName, source.manifest);
    return { source, paths: paths ?? {}, manager: `${operator.split(".")[0]} ${resourceName}` };
  }
}

export function autoscalerOf({ workload, neighbours }: FixTarget): HorizontalPodAutoscaler | undefined {
  return neighbours
    .filter((object) => object.kind === "HorizontalPodAutoscaler")
    .find((autoscaler) => scaleTargetOf(autoscaler) === subjectOf(workload));
}

/** Returns the objects of these kinds in the workload's namespace as they are written, also those that were not read. */
export function writtenBeside({ workload, manifests }: FixTarget, kinds: readonly unknown[]): Mapping[] {
  return manifests.written.all().flatMap(({ manifest }) => {
    const namespace = valueAt(manifest, ["metadata", "namespace"]) || "default";
    return kinds.includes(manifest.kind) && mayBe(namespace, workload.metadata.namespace) ? [manifest] : [];
  });
}

/** Whether a written value is this name, or is no name at all, like a variable that is substituted later. */
export function mayBe(value: unknown, name: string): boolean {
  return value === name || !/^[a-z0-9.-]+$/.test(String(value));
}

export function servicesOf({ template }: WorkloadObject, neighbours: readonly KubernetesObject[]): Service[] {
  return neighbours
    .filter((object) => object.kind === "Service")
    .filter(
      ({ selector = {} }) =>
        Object.keys(selector).length > 0 && compileMatchLabels(selector)(template.labels),
    );
}
