/** The objects of Dynamic Resource Allocation (resource.k8s.io), after API defaulting. */
import type { Quantity } from "../../base/units/quantity.ts";
import type { NodeSelectorTerm } from "./affinity.ts";
import type { ObjectMeta, ResourceList } from "./metadata.ts";
import type { KubernetesObject } from "./objects.ts";
import type { Toleration } from "./tolerations.ts";

/** The label by which a node gets the devices that its node pool declares. */
export const LABEL_DEVICES = "seatrial.dev/devices";
/** Marks a ResourceSlice as a template: each node that it selects has its own copy of the devices. */
export const ANNOTATION_PER_NODE = "seatrial.dev/per-node";
/** The most devices that one claim can hold (AllocationResultsMaxSize). */
export const CLAIM_DEVICES_MAX = 32;

/** The nodes that can use a device or an allocation. If neither field is set, all nodes can. */
export interface NodeSelection {
  readonly nodeName?: string;
  readonly nodeSelector?: readonly NodeSelectorTerm[];
}

export interface DeviceAttribute {
  readonly type: "int" | "bool" | "string" | "version";
  readonly text: string;
}

export interface DeviceCapacity {
  readonly value: Quantity;
  /** What a request consumes of a device that allows multiple allocations. */
  readonly requestPolicy?: {
    readonly default?: Quantity;
    readonly validValues: readonly Quantity[];
    readonly validRange?: { readonly min: Quantity; readonly max?: Quantity; readonly step?: Quantity };
  };
}

/** The keys of `attributes` and `capacity` have the form `domain/name`. */
export interface Device extends NodeSelection {
  readonly name: string;
  readonly attributes: Readonly<Record<string, DeviceAttribute>>;
  readonly capacity: Readonly<Record<string, DeviceCapacity>>;
  /** The taints that prevent an allocation. Those with the effect None are left out. */
  readonly taints?: readonly {
    readonly key: string;
    readonly value: string;
    readonly effect: "NoSchedule" | "NoExecute";
  }[];
  /** What a partition uses of its pool's shared counters, by `counter set/counter`. */
  readonly consumesCounters?: ResourceList;
  readonly allowMultipleAllocations?: true;
}

export interface ResourceSlice extends NodeSelection {
  readonly kind: "ResourceSlice";
  readonly metadata: ObjectMeta;
  readonly driver: string;
  readonly pool: { readonly name: string; readonly generation: number; readonly resourceSliceCount: number };
  readonly devices: readonly Device[];
  /** By `counter set/counter`. */
  readonly sharedCounters?: ResourceList;
}

export interface DeviceClass {
  readonly kind: "DeviceClass";
  readonly metadata: ObjectMeta;
  /** CEL expressions, all of which must be true for a device of the class. */
  readonly selectors: readonly string[];
  readonly extendedResourceName?: string;
}

/** An `exactly` request, or one alternative of a `firstAvailable` request. */
export interface DeviceAlternative {
  /** The name in allocation results: `request`, or `request/alternative`. */
  readonly name: string;
  readonly deviceClassName: string;
  readonly selectors: readonly string[];
  readonly count: number | "All";
  readonly adminAccess?: true;
  readonly tolerations?: readonly Toleration[];
  /** The capacity that each device must provide. A name without a domain is in the driver's domain. */
  readonly capacity?: ResourceList;
}

export interface DeviceRequest {
  readonly name: string;
  /** In order of preference. An `exactly` request has one, with the request's own name. */
  readonly alternatives: readonly DeviceAlternative[];
}

export interface DeviceConstraint {
  readonly type: "matchAttribute" | "distinctAttribute";
  readonly attribute: string;
  /** An empty list means all requests of the claim. */
  readonly requests: readonly string[];
}

export interface DeviceClaimSpec {
  readonly requests: readonly DeviceRequest[];
  readonly constraints: readonly DeviceConstraint[];
}

export interface AllocatedDevice {
  readonly request: string;
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
  readonly adminAccess?: true;
  readonly consumedCapacity?: ResourceList;
}

export interface ResourceClaim {
  readonly kind: "ResourceClaim";
  readonly metadata: ObjectMeta;
  readonly spec: DeviceClaimSpec;
  readonly allocation?: NodeSelection & { readonly devices: readonly AllocatedDevice[] };
  /** The names of the pods in `status.reservedFor`. */
  readonly reservedFor: readonly string[];
}

export interface ResourceClaimTemplate {
  readonly kind: "ResourceClaimTemplate";
  readonly metadata: ObjectMeta;
  readonly spec: DeviceClaimSpec;
}

/** An entry of a pod's `spec.resourceClaims`. It names either a claim or a template. */
export interface PodResourceClaim {
  readonly name: string;
  readonly source: "ResourceClaim" | "ResourceClaimTemplate";
  readonly sourceName: string;
}

export type DeviceObject = DeviceClass | ResourceSlice | ResourceClaim | ResourceClaimTemplate;

export function isDeviceObject(object: KubernetesObject): object is DeviceObject {
  const { kind } = object;
  return (
    kind === "DeviceClass" ||
    kind === "ResourceSlice" ||
    kind === "ResourceClaim" ||
    kind === "ResourceClaimTemplate"
  );
}

/**
 * Whether the object says which devices a cluster has. Without any such object, claims are not checked, because an
 * application's manifests contain its claims but not the driver's objects.
 */
export function describesDevices({ kind }: KubernetesObject): boolean {
  return kind === "DeviceClass" || kind === "ResourceSlice";
}

/** Returns the extended resources that pods can request to get the class's devices. */
export function extendedResourcesOf({ metadata, extendedResourceName }: DeviceClass): string[] {
  const implicit = `deviceclass.resource.kubernetes.io/${metadata.name}`;
  return extendedResourceName === undefined ? [implicit] : [implicit, extendedResourceName];
}

export function isProvidedByDevices(resource: string, objects: readonly KubernetesObject[]): boolean {
  return objects.some(
    (object) => object.kind === "DeviceClass" && extendedResourcesOf(object).includes(resource),
  );
}

export function isPerNode({ metadata }: ResourceSlice): boolean {
  return metadata.annotations[ANNOTATION_PER_NODE] === "true";
}

/** Adds the driver's domain to the name of an attribute or capacity that has none. */
export function qualifiedName(name: string, driver: string): string {
  return name.includes("/") ? name : `${driver}/${name}`;
}

/**
 * Removes the allocation of each claim whose pods are all gone, as kube-controller-manager does. `isGone` gets a
 * pod's `namespace/name`.
 */
export function withClaimsReleased(
  objects: readonly KubernetesObject[],
  isGone: (pod: string) => boolean,
): KubernetesObject[] {
  return objects.map((object) => {
    if (object.kind !== "ResourceClaim" || object.reservedFor.length === 0) return object;
    if (!object.reservedFor.every((pod) => isGone(`${object.metadata.namespace}/${pod}`))) return object;
    const { allocation: _, ...claim } = object;
    return { ...claim, reservedFor: [] };
  });
}
