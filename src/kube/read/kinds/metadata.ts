/** Readers that all kinds share: metadata, label selectors, resource lists, and integers or percentages. */

import type { Quantity } from "../../../base/units/quantity.ts";
import type { IntOrPercent } from "../../api/int-or-percent.ts";
import type {
  LabelSelector,
  LabelSelectorRequirement,
  ObjectMeta,
  OwnerReference,
  ResourceList,
} from "../../api/metadata.ts";
import { DNS_SUBDOMAIN } from "../api-rules/names.ts";
import type { Field } from "../field.ts";
import { isEncryptedValue } from "../sops.ts";

export type Scope = "cluster" | "namespaced";

/** Reads `metadata`. A namespaced object without a namespace is in "default", as with kubectl. */
export function readMetadata(object: Field, scope: Scope): ObjectMeta {
  const metadata = object.at("metadata");
  const has = metadata.requireMapping("metadata with a name");
  const creationTimestamp = metadata.at("creationTimestamp").optionalString();
  const deletionTimestamp = metadata.at("deletionTimestamp").optionalString();
  return {
    name: has ? readName(metadata, object.at("kind").value) : "",
    namespace: scope === "cluster" ? "" : metadata.at("namespace").stringOr("default") || "default",
    uid: metadata.at("uid").stringOr(""),
    labels: metadata.at("labels").stringMap(),
    annotations: metadata.at("annotations").stringMap(),
    ...(creationTimestamp === undefined ? {} : { creationTimestamp }),
    ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
    ownerReferences: metadata.at("ownerReferences").list().map(readOwnerReference),
  };
}

/**
 * Results do not name the objects of these kinds. Their names only have to equal those that refer to them, which also
 * holds for a name that Flux or kustomize replaces later.
 */
const REFERENCED_KINDS: ReadonlySet<unknown> = new Set([
  "Namespace",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "PriorityClass",
  "RuntimeClass",
  "StorageClass",
]);

function readName(metadata: Field, kind: unknown): string {
  const field = metadata.at("name");
  const generateName = metadata.at("generateName").stringOr("");
  // For generateName, the API server appends five random characters. This code derives the suffix from the
  // object's line number instead, so that runs are reproducible.
  if (!field.present && generateName !== "")
    return `${generateName}${metadata.line().toString(36).padStart(5, "0")}`;
  const name = field.string();
  if (name !== "" && !DNS_SUBDOMAIN.fits(name)) {
    const suggestion = name.toLowerCase().replaceAll(/[_ ]/g, "-");
    const isTolerated = REFERENCED_KINDS.has(kind) && !isEncryptedValue(name);
    (isTolerated ? field.tolerant() : field).problem(`expected ${DNS_SUBDOMAIN.expected}`, {
      suggestion: DNS_SUBDOMAIN.fits(suggestion) ? suggestion : undefined,
    });
  } else if (field.value === "") {
    field.problem("expected a name that is not empty");
  }
  return name;
}

function readOwnerReference(reference: Field): OwnerReference {
  return {
    apiVersion: reference.at("apiVersion").stringOr(""),
    kind: reference.at("kind").string(),
    name: reference.at("name").string(),
    uid: reference.at("uid").stringOr(""),
    controller: reference.at("controller").booleanOr(false),
  };
}

export const SELECTOR_OPERATORS = ["In", "NotIn", "Exists", "DoesNotExist"] as const;

/** Reads a metav1.LabelSelector. Returns undefined if the field is absent. */
export function readLabelSelector(selector: Field): LabelSelector | undefined {
  if (!selector.checkMapping()) return undefined;
  return {
    matchLabels: selector.at("matchLabels").stringMap(),
    matchExpressions: selector.at("matchExpressions").list().map(readRequirement),
  };
}

function readRequirement(requirement: Field): LabelSelectorRequirement {
  const operator = requirement.at("operator").oneOf(SELECTOR_OPERATORS);
  const values = requirement.at("values").strings();
  checkValues(requirement, operator, values);
  return { key: requirement.at("key").string(), operator, values };
}

/**
 * Checks the values of a selector requirement. The operators In and NotIn require values, while Exists and
 * DoesNotExist forbid them.
 */
export function checkValues(requirement: Field, operator: string, values: readonly string[]): void {
  const field = requirement.at("values");
  const needed = operator === "In" || operator === "NotIn";
  const forbidden = operator === "Exists" || operator === "DoesNotExist";
  if (needed && values.length === 0 && !hasItems(field)) {
    field.problem(`expected at least one value for the operator ${operator}`, { hideValue: true });
  }
  if (forbidden && hasItems(field)) field.problem(`expected no values for the operator ${operator}`);
}

function hasItems(field: Field): boolean {
  return Array.isArray(field.value) && field.value.length > 0;
}

const NANO_PER_MILLI = 1_000_000n;

/**
 * Reads a resource list and rounds each quantity up to a whole thousandth (SetDefaults_ResourceList). Invalid
 * quantities are reported and skipped.
 */
export function readResourceList(list: Field): Record<string, Quantity> {
  const amounts: Record<string, Quantity> = {};
  for (const [name, field] of list.entries()) {
    const amount = field.quantity();
    if (amount !== undefined)
      amounts[name] = amount + ((NANO_PER_MILLI - (amount % NANO_PER_MILLI)) % NANO_PER_MILLI);
  }
  return amounts;
}

/** Returns `first`, with its missing resources filled in from `second`. */
export function withDefaults(first: ResourceList, second: ResourceList): ResourceList {
  return { ...second, ...first };
}

/** Reads a non-negative integer or a percentage such as "25%". */
export function readIntOrPercent(field: Field): IntOrPercent | undefined {
  const { value } = field;
  if (!field.present) return undefined;
  if (typeof value === "number" && Number.isInteger(value) && value >= 0) return { absolute: value };
  const percent = typeof value === "string" ? /^([0-9]{1,9})%$/.exec(value) : null;
  if (percent !== null) return { percent: Number(percent[1]) };
  const suggestion = typeof value === "string" && /^[0-9]+$/.test(value) ? value : undefined;
  field.problem('expected a whole number of at least 0 or a percentage such as "25%"', { suggestion });
  return undefined;
}
