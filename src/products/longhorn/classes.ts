/** Turns the parameters of Longhorn's StorageClasses, and its settings, into the traits that the simulator knows. */
import { SECOND } from "../../base/units/time.ts";
import type { PodDeletion, StorageClass } from "../../kube/api/storage.ts";
import type { Field } from "../../kube/read/field.ts";
import type { StorageTraits } from "../../kube/read/storage-driver.ts";
import type { DeletionPolicy, LonghornSettings } from "./settings.ts";

export const PRODUCT = "longhorn";

/** Source: handlePodDeletionIfNodeDown in longhorn-manager. */
const POD_DELETION: PodDeletion = {
  ownerKinds: [],
  controller: "longhorn-manager",
  resyncUs: 30 * SECOND,
  resyncStream: "longhorn-resync",
};
const OWNER_KINDS: Readonly<Record<DeletionPolicy, readonly string[]>> = {
  "do-nothing": [],
  "delete-statefulset-pod": ["StatefulSet"],
  "delete-deployment-pod": ["ReplicaSet"],
  "delete-both-statefulset-and-deployment-pod": ["StatefulSet", "ReplicaSet"],
};

/** The `allowedTopologies` of a class restrict its pods, and not the replicas. */
export function traitsOf(provisioner: string, parameters: Field): StorageTraits | undefined {
  if (!/\blonghorn\b/.test(provisioner)) return undefined;
  const text = (key: string): string => String(parameters.at(key).value ?? "");
  const count = Number(/^[1-9]\d*$/.exec(text("numberOfReplicas")) ?? 3);
  const namesPlaces = count > 1 && text("replicaZoneSoftAntiAffinity") === "disabled";
  return {
    replicas: { product: PRODUCT, count, zones: [], namesPlaces },
    // That is certain with `dataLocality: strict-local`, and otherwise the worst case.
    ...(count === 1 && { isOnNodeOfPod: true }),
    podDeletion: POD_DELETION,
    productSettings: serverSettings(text("shareManagerNodeSelector")),
  };
}

/** Returns undefined for a class of another product. */
export function settingsOf({ replicas, productSettings }: StorageClass): LonghornSettings | undefined {
  return replicas?.product === PRODUCT ? productSettings : undefined;
}

/** Overrides some settings of a class. A class of another product stays as it is. */
export function withSettings(storageClass: StorageClass, overrides: LonghornSettings): StorageClass {
  const current = settingsOf(storageClass);
  if (current === undefined) return storageClass;
  const settings = { ...current, ...overrides };
  const { nodeDownPodDeletionPolicy: policy = "do-nothing" } = settings;
  // No deletion frees a volume whose only replica is on the lost node.
  const ownerKinds = storageClass.isOnNodeOfPod ? [] : OWNER_KINDS[policy];
  return { ...storageClass, podDeletion: { ...POD_DELETION, ownerKinds }, productSettings: settings };
}

/** The selector has the form `key:value;key:value`. */
function serverSettings(selector: string): LonghornSettings {
  const pairs = Array.from(selector.matchAll(/([^\s:;]+)\s*:\s*([^\s:;]*)/g), ([, key, value]) => [
    key,
    value,
  ]);
  return pairs.length === 0 ? {} : { shareManagerNodeSelector: Object.fromEntries(pairs) };
}
