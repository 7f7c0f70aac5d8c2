/** Resource names and amounts (pkg/apis/core/validation, ValidateContainerResourceName and its callers), claims, volumes. */
import { fromWhole, parseQuantity, type Quantity } from "../../../base/units/quantity.js";
import type { Field } from "../field.js";
import { closestOf } from "../problems.js";
import { DNS_SUBDOMAIN, expectForm, QUALIFIED_NAME } from "./names.js";
import { expectGiven, expectOneOf, givenIn, itemsOf, type Rules, textOf } from "./rule.js";

const ONE = fromWhole(1);
const OF_CONTAINERS = ["cpu", "memory", "ephemeral-storage"];
const OF_PODS = ["cpu", "memory"];
/** What people call them. */
const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  ["mem", "memory"],
  ["ram", "memory"],
  ["gpu", "nvidia.com/gpu"],
  ["disk", "ephemeral-storage"],
]);
const HUGE_PAGES = "hugepages-";
/** Fields of a PersistentVolumeSpec that are not its storage. */
const NOT_STORAGE: ReadonlySet<string> = new Set([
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
      if (!storage.present) storage.problem("expected an amount of storage, but it is missing");
    } else if (amount === 0n) storage.problem("expected more than 0");
    expectForm(spec.at("storageClassName"), DNS_SUBDOMAIN);
    checkAccessModes(spec.at("accessModes"));
  },
  PersistentVolumeSpec: (spec) => {
    if (!spec.in("capacity", "storage").present)
      spec.in("capacity", "storage").problem("expected an amount of storage, but it is missing");
    const kinds = givenIn(spec).filter((key) => !NOT_STORAGE.has(key));
    if (kinds.length === 0)
      spec.problem("expected where the storage is, e.g. csi or nfs", { hideValue: true });
    else expectOneOf(spec, kinds, "storage");
    if (spec.at("local").present && !spec.at("nodeAffinity").present)
      spec.at("nodeAffinity").problem("expected the nodes that have the local volume, but it is missing");
    spec.at("persistentVolumeReclaimPolicy").oneOf(["Retain", "Delete", "Recycle"], "Retain");
    checkAccessModes(spec.at("accessModes"));
    expectForm(spec.at("storageClassName"), DNS_SUBDOMAIN);
  },
  StorageClass: (storageClass) => {
    expectGiven(storageClass.at("provisioner"), "a provisioner");
    expectForm(storageClass.at("provisioner"), QUALIFIED_NAME);
    storageClass.at("reclaimPolicy").oneOf(["Delete", "Retain"], "Delete");
  },
};

/** undefined where there is none, or nothing that can be read. */
export function amountOf(field: Field): Quantity | undefined {
  return field.present ? parseQuantity(String(field.value).trim()) : undefined;
}

export function isWholeAmount(field: Field): boolean {
  return (amountOf(field) ?? 0n) % ONE === 0n;
}

function checkAccessModes(modes: Field): void {
  if (itemsOf(modes).length > 1 && itemsOf(modes).some((mode) => textOf(mode) === "ReadWriteOncePod"))
    modes.problem("expected ReadWriteOncePod alone", { hideValue: true });
}

/** What a node gives out whole (GPUs, huge pages) cannot be overcommitted: the request is the limit. */
function checkContainerResources(resources: Field): void {
  const [requests, limits] = [resources.at("requests"), resources.at("limits")];
  for (const list of [requests, limits]) for (const [name, field] of list.entries()) checkAmount(name, field);
  const names = new Set([...givenIn(requests), ...givenIn(limits)]);
  for (const name of names) {
    if (!isWhole(name) || !requests.at(name).present) continue;
    if (!limits.at(name).present)
      limits.at(name).problem(`expected the request of ${name} as limit, too: it cannot be overcommitted`);
    else if (amountOf(requests.at(name)) !== amountOf(limits.at(name)))
      requests.at(name).problem("expected the same as its limit: it cannot be overcommitted");
  }
  const usesPages = [...names].some((name) => name.startsWith(HUGE_PAGES));
  if (usesPages && !names.has("cpu") && !names.has("memory"))
    resources.problem("expected cpu or memory beside huge pages", { hideValue: true });
}

function isWhole(name: string): boolean {
  return !OF_CONTAINERS.includes(name) && isResource(name);
}

/** cpu, memory, …, or anything with a domain. */
export function isResource(name: string): boolean {
  return OF_CONTAINERS.includes(name) || name.startsWith(HUGE_PAGES) || name.includes("/");
}

function checkAmount(name: string, field: Field): void {
  if (!isResource(name) || !QUALIFIED_NAME.fits(name)) {
    const suggestion = SHORT_NAMES.get(name.toLowerCase()) ?? closestOf(name, OF_CONTAINERS);
    const message = `expected cpu, memory, ephemeral-storage, hugepages-… or a name with a domain such as nvidia.com/gpu, got "${name}"`;
    field.problem(message, { suggestion, hideValue: true });
  } else if (name.includes("/") && !isWholeAmount(field)) {
    field.problem(`expected a whole number of ${name}`);
  }
}

/** ValidatePodResourceRequirements: the pod as a whole asks for no less than its containers, and limits each of them. */
function checkPodResources(spec: Field): void {
  const resources = spec.at("resources");
  for (const list of [resources.at("requests"), resources.at("limits")]) {
    for (const [name, field] of list.entries()) {
      if (!OF_PODS.includes(name) && !name.startsWith(HUGE_PAGES))
        field.problem(`expected cpu, memory or hugepages-… for a whole pod, got "${name}"`, {
          hideValue: true,
        });
    }
  }
  const containers = itemsOf(spec.at("containers")).map((container) => container.at("resources"));
  for (const name of OF_PODS) {
    const limit = amountOf(resources.in("limits", name));
    const request = resources.in("requests", name);
    let asked = 0n;
    for (const container of containers) {
      const own = container.in("limits", name);
      if (limit !== undefined && (amountOf(own) ?? 0n) > limit)
        own.problem("expected at most the pod's own limit");
      asked += amountOf(container.in("requests", name)) ?? amountOf(own) ?? 0n;
    }
    const allowed = amountOf(request) ?? limit;
    if (allowed !== undefined && asked > allowed) {
      const field = request.present ? request : resources.in("limits", name);
      field.problem("expected at least what its containers request together");
    }
  }
}
