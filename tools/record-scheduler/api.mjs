/** Builds the API paths of Kubernetes objects and trims API responses for recording. */

/**
 * The kinds of object that the recorder handles, as [kind, API path, plural, namespaced]. They are listed in
 * creation order and deleted in reverse order.
 */
export const KINDS = [
  ["Node", "/api/v1", "nodes", false],
  ["StorageClass", "/apis/storage.k8s.io/v1", "storageclasses", false],
  ["CSIDriver", "/apis/storage.k8s.io/v1", "csidrivers", false],
  ["CSINode", "/apis/storage.k8s.io/v1", "csinodes", false],
  ["CSIStorageCapacity", "/apis/storage.k8s.io/v1", "csistoragecapacities", true],
  ["VolumeAttachment", "/apis/storage.k8s.io/v1", "volumeattachments", false],
  ["PersistentVolume", "/api/v1", "persistentvolumes", false],
  ["PersistentVolumeClaim", "/api/v1", "persistentvolumeclaims", true],
  ["Service", "/api/v1", "services", true],
  ["ReplicationController", "/api/v1", "replicationcontrollers", true],
  ["ReplicaSet", "/apis/apps/v1", "replicasets", true],
  ["StatefulSet", "/apis/apps/v1", "statefulsets", true],
  ["PodDisruptionBudget", "/apis/policy/v1", "poddisruptionbudgets", true],
  ["Pod", "/api/v1", "pods", true],
].map(([kind, group, plural, namespaced]) => ({ kind, group, plural, namespaced }));

export function keyOf({ kind, metadata: { namespace, name } }) {
  return namespace === undefined ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;
}

/** Returns the path of the collection, or of the object if a name is given. */
export function pathOf({ kind, metadata: { namespace = "default" } }, name) {
  const { group, plural, namespaced } = KINDS.find((known) => known.kind === kind);
  const collection = namespaced ? `${group}/namespaces/${namespace}/${plural}` : `${group}/${plural}`;
  return name === undefined ? collection : `${collection}/${name}`;
}

/** Fields that the scheduler ignores. They are removed at any depth. */
const NOISE = new Set([
  "managedFields",
  "resourceVersion",
  "generation",
  "observedGeneration",
  "lastTransitionTime",
  "lastProbeTime",

  "terminationMessagePath",
  "terminationMessagePolicy",
  "imagePullPolicy",
  "dnsPolicy",
  "securityContext",
  "enableServiceLinks",
  "capacity",
  "daemonEndpoints",
  "nodeInfo",
  "qosClass",
  "lastPhaseTransitionTime",
]);

/**
 * Returns a copy of the object without the fields that the scheduler ignores. Each UID is replaced by a short
 * ID, and `uids` keeps that mapping for one test case.
 */
export function shortened(object, uids) {
  const hasCapacity = object.kind === "PersistentVolume" || object.kind === "CSIStorageCapacity";
  const text = JSON.stringify(object, (key, value) =>
    NOISE.has(key) && !(hasCapacity && key === "capacity") ? undefined : value,
  );
  return JSON.parse(
    text.replace(/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, (uid) => {
      const known = uids.get(uid) ?? `u${uids.size + 1}`;
      uids.set(uid, known);
      return known;
    }),
  );
}
