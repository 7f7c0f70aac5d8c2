/** The metav1 types that all Kubernetes objects share. */
import type { Quantity } from "../../base/units/quantity.ts";

export type Labels = Readonly<Record<string, string>>;
/** Exact quantities by resource name. */
export type ResourceList = Readonly<Record<string, Quantity>>;

export function addResources(sum: Record<string, Quantity>, amounts: ResourceList): void {
  for (const [name, amount] of Object.entries(amounts)) sum[name] = (sum[name] ?? 0n) + amount;
}

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller: boolean;
}

export interface ObjectMeta {
  readonly name: string;
  /** Empty for cluster-scoped kinds. It is "default" if the manifest of a namespaced object has none. */
  readonly namespace: string;
  readonly uid: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  /** The creation time in RFC 3339 format, if the manifest has one. */
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly ownerReferences: readonly OwnerReference[];
}

/** Returns the metadata of an object that Seatrial makes itself. `fields` replaces the empty defaults. */
export function newMetadata(name: string, fields: Partial<Omit<ObjectMeta, "name">> = {}): ObjectMeta {
  return { name, namespace: "", uid: "", labels: {}, annotations: {}, ownerReferences: [], ...fields };
}

export interface LabelSelectorRequirement {
  readonly key: string;
  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
  readonly values: readonly string[];
}

/** A metav1.LabelSelector. An empty selector matches everything, and an undefined one matches nothing. */
export interface LabelSelector {
  readonly matchLabels: Labels;
  readonly matchExpressions: readonly LabelSelectorRequirement[];
}
