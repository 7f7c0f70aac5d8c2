/**
 * Validation of resource names and quantities (ValidateContainerResourceName in pkg/apis/core/validation, and
 * its callers), PersistentVolumeClaims, PersistentVolumes and StorageClasses.
 */

import { closestOf } from "../../../base/spelling.ts";
import { fromWhole, parseQuantity, type Quantity } from "../../../base/units/quantity.ts";
import type { Field } from "../field.ts";
import { DNS_SUBDOMAIN, expectFormat, QUALIFIED_NAME } from "./names.ts";
import { expectOneOf, expectPresent, itemsOf, presentKeys, type Rules, textOf } from "./rule.ts";

const ONE = fromWhole(1);
const CONTAINER_RESOURCES = ["cpu", "memory", "ephemeral-storage"];
const POD_LEVEL_RESOURCES = ["cpu", "memory"];
/** Common informal resource names, with the name to suggest for each. */
const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  ["mem", "memory"],
  ["ram", "memory"],
  ["gpu", "nvidia.com/gpu"],
  ["disk", "ephemeral-storage"],
]);
const HUGE_PAGES = "hugepages-";
/** The fields of a PersistentVolumeSpec that are not a volume source. */
const NON_SOURCE_FIELDS: ReadonlySet<string> = new Set([
  "accessModes",
  "capacity",
  "claimRef",
  "mountOptions",
  "nodeAffinity",
  "persistentVolumeReclaimPolicy",
  "storageClassName",
  "volumeAttributesClassName",
  "volumeMode",
]);

export const RESOURCE_RULES: Rules = {
  Container: (container) => checkContainerResources(container.at("resources")),
  PodSpec: (spec) => {
    if (spec.at("resources").present) checkPodResources(spec);
  },
  PersistentVolumeClaimSpec: (spec) => {
    const storage = spec.in("resources", "requests", "storage");
    const amount = amountOf(storage);
    if (amount === undefined) {
      if (!storage.present) storage.reportMissing("a storage size");
    } else if (amount === 0n) storage.problem("expected more than 0");
    expectFormat(spec.at("storageClassName").tolerant(), DNS_SUBDOMAIN);
    checkAccessModes(spec.at("accessModes"));
  },
  PersistentVolumeSpec: (spec) => {
    if (!spec.in("capacity", "storage").present)
      spec.in("capacity", "storage").reportMissing("a storage size");
    const kinds = presentKeys(spec).filter((key) => !NON_SOURCE_FIELDS.has(key));
    if (kinds.length === 0) spec.problem("expected a volume source such as csi or nfs", { hideValue: true });
    else expectOneOf(spec, kinds, "a volume source");
    if (spec.at("local").present && !spec.at("nodeAffinity").present)
      spec.at("nodeAffinity").reportMissing("a nodeAffinity for a local volume");
    spec.at("persistentVolumeReclaimPolicy").unlessEmpty().oneOf(["Retain", "Delete", "Recycle"], "Retain");
    checkAccessModes(spec.at("accessModes"));
    expectFormat(spec.at("storageClassName").tolerant(), DNS_SUBDOMAIN);
  },
  StorageClass: (storageClass) => {
    expectPresent(storageClass.at("provisioner"), "a provisioner");
    expectFormat(storageClass.at("provisioner").tolerant(), QUALIFIED_NAME);
    storageClass.at("reclaimPolicy").oneOf(["Delete", "Retain"], "Delete");
  },
};

/** Parses the field as a quantity. Returns undefined if it is missing or invalid. */
export function amountOf(field: Field): Quantity | undefined {
  return field.present ? parseQuantity(String(field.value).trim()) : undefined;
}

export function isWholeAmount(field: Field): boolean {
  return (amountOf(field) ?? 0n) % ONE === 0n;
}

function checkAccessModes(modes: Field): void {
  if (itemsOf(modes).length > 1 && itemsOf(modes).some((mode) => textOf(mode) === "ReadWriteOncePod"))
    modes.problem("ReadWriteOncePod cannot be combined with other access modes", { hideValue: true });
}

/**
 * Validates a container's requests and limits. Extended resources and huge pages cannot be overcommitted, so
 * their request must equal their limit.
 */
function checkContainerResources(resources: Field): void {
  const [requests, limits] = [resources.at("requests"), resources.at("limits")];
  for (const list of [requests, limits]) for (const [name, field] of list.entries()) checkAmount(name, field);
  const names = new Set([...presentKeys(requests), ...presentKeys(limits)]);
  for (const name of names) {
    if (!forbidsOvercommit(name) || !requests.at(name).present) continue;
    // The scheduler reads only the request, and a LimitRange or a webhook can add the limit.
    if (!limits.at(name).present)
      limits
        .at(name)
        .tolerant()
        .problem(`expected a limit equal to the request, because ${name} cannot be overcommitted`);
    else if (amountOf(requests.at(name)) !== amountOf(limits.at(name)))
      requests
        .at(name)
        .problem(`expected a request equal to the limit, because ${name} cannot be overcommitted`);
  }
  const usesPages = [...names].some((name) => name.startsWith(HUGE_PAGES));
  if (usesPages && !names.has("cpu") && !names.has("memory"))
    resources.tolerant().problem("expected cpu or memory in addition to huge pages", { hideValue: true });
}

function forbidsOvercommit(name: string): boolean {
  return !CONTAINER_RESOURCES.includes(name) && isResource(name);
}

/** Returns true for a standard container resource, huge pages, or a name with a domain prefix. */
export function isResource(name: string): boolean {
  return CONTAINER_RESOURCES.includes(name) || name.startsWith(HUGE_PAGES) || name.includes("/");
}

function checkAmount(name: string, field: Field): void {
  if (!isResource(name) || !QUALIFIED_NAME.fits(name)) {
    const suggestion = SHORT_NAMES.get(name.toLowerCase()) ?? closestOf(name, CONTAINER_RESOURCES);
    const message = `expected cpu, memory, ephemeral-storage, hugepages-… or a name with a domain such as nvidia.com/gpu, got "${name}"`;
    field.problem(message, { suggestion, hideValue: true });
  } else if (name.includes("/") && !isWholeAmount(field)) {
    field.problem(`expected a whole number of ${name}`);
  }
}

/**
 * Validates pod-level resources (ValidatePodResourceRequirements). Pod-level requests must cover the sum of
 * the container requests, and no container limit may exceed the pod-level limit.
 */
function checkPodResources(spec: Field): void {
  const resources = spec.at("resources");
  for (const list of [resources.at("requests"), resources.at("limits")]) {
    for (const [name, field] of list.entries()) {
      if (!POD_LEVEL_RESOURCES.includes(name) && !name.startsWith(HUGE_PAGES))
        field.problem(`expected cpu, memory or hugepages-… in pod-level resources, got "${name}"`, {
          hideValue: true,
        });
    }
  }
  const containers = itemsOf(spec.at("containers")).map((container) => container.at("resources"));
  for (const name of POD_LEVEL_RESOURCES) {
    const limit = amountOf(resources.in("limits", name));
    const request = resources.in("requests", name);
    let requested = 0n;
    for (const container of containers) {
      const containerLimit = container.in("limits", name);
      if (limit !== undefined && (amountOf(containerLimit) ?? 0n) > limit)
        containerLimit.problem("expected at most the pod-level limit");
      requested += amountOf(container.in("requests", name)) ?? amountOf(containerLimit) ?? 0n;
    }
    const allowed = amountOf(request) ?? limit;
    if (allowed !== undefined && requested > allowed) {
      const field = request.present ? request : resources.in("limits", name);
      field.problem("expected at least the sum of the containers' requests");
    }
  }
}
