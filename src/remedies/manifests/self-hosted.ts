/**
 * Recognises a cluster that runs without a cloud provider. The zone label of a node comes from that provider, so such
 * nodes have it only if their owner has set it (https://kubernetes.io/docs/reference/node/node-labels).
 */
import { isMapping } from "../../base/units/plain-data.js";
import { groupOf } from "../../kube/read/unmodelled.js";
import type { WrittenObjects } from "./edits.js";

/** The classes that k3s, Longhorn, MicroK8s and OpenEBS create for the nodes' own disks. */
const LOCAL_STORAGE_CLASSES = ["local-path", "longhorn", "microk8s-hostpath", "openebs-hostpath"];
/** The Helm controller of k3s and RKE2, and the load balancer for bare metal. */
const API_GROUPS = ["helm.cattle.io", "metallb.io"];

/** Returns what suggests it, for a message. It is never other text of the input. */
export function signOfSelfHosting(written: WrittenObjects): string | undefined {
  for (const { manifest } of written.all()) {
    const group = groupOf(manifest.apiVersion);
    if (API_GROUPS.includes(group)) return `the API group ${group}`;
    const storageClass = localStorageClassIn(manifest.spec);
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
