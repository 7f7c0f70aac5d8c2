/** What the manifests suggest about the cluster that they are for. The results quote only known names, and nothing else of the manifests. */

import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import type { WrittenObjects } from "./edits.ts";

/** The classes that k3s, MicroK8s, OpenEBS and the storage products create for the nodes' own disks. */
const LOCAL_STORAGE_CLASSES = [
  "local-path",
  "microk8s-hostpath",
  "openebs-hostpath",
  ...KNOWN_PRODUCTS.bareMetalClasses,
];
/** The Helm controller of k3s and RKE2, and the products for bare metal. */
const API_GROUPS = ["helm.cattle.io", ...KNOWN_PRODUCTS.bareMetalGroups];

/** Common API versions that were removed in 1.26 or earlier (https://kubernetes.io/docs/reference/using-api/deprecation-guide). */
const REMOVED_VERSIONS = [
  "extensions/v1beta1",
  "apps/v1beta1",
  "apps/v1beta2",
  "batch/v1beta1",
  "policy/v1beta1",
  "autoscaling/v2beta1",
  "autoscaling/v2beta2",
];

export function removedVersionIn(written: WrittenObjects): string | undefined {
  const used = new Set(written.all().map(({ manifest }) => manifest.apiVersion));
  return REMOVED_VERSIONS.find((version) => used.has(version));
}

/**
 * Returns what suggests that the cluster has no cloud provider. The zone label of a node comes from that provider, so
 * its nodes have the label only if their owner has set it (https://kubernetes.io/docs/reference/node/node-labels).
 */
export function signOfSelfHosting(written: WrittenObjects): string | undefined {
  for (const { manifest } of written.all()) {
    const group = groupOf(manifest.apiVersion);
    if (API_GROUPS.includes(group)) return `the API group ${group}`;
    const declared = {
      storageClass: manifest.kind === "StorageClass" && valueAt(manifest, ["metadata", "name"]),
    };
    const storageClass = localStorageClassIn([declared, manifest.spec]);
    if (storageClass !== undefined) return `the storage class ${storageClass}`;
  }
  return undefined;
}

/** Custom resources name a class at any depth, and some call the field `storageClass`. */
function localStorageClassIn(value: unknown): string | undefined {
  if (!isMapping(value) && !Array.isArray(value)) return undefined;
  for (const [key, inner] of Object.entries(value)) {
    const isClass = key === "storageClassName" || key === "storageClass";
    const found = isClass ? LOCAL_STORAGE_CLASSES.find((name) => name === inner) : localStorageClassIn(inner);
    if (found !== undefined) return found;
  }
  return undefined;
}
