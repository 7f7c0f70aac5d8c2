/** Placeholders for the PriorityClasses and storage objects that the manifests use but do not define. */
import { counted } from "../../../base/text-table.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { DISK_OR_SHARE_PROVISIONER, isZoneLabel } from "../../../kube/api/provisioners.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import { assumedStorage } from "../../../kube/read/storage.ts";
import { SYSTEM_PRIORITY_CLASSES } from "../../../kube/rules/admission.ts";
import { podSpecOf } from "../../../kube/rules/workload-kinds.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution, Guess } from "../part.ts";

/** The value of a PriorityClass that no pod of a snapshot reveals. It only has to be above the default of 0. */
const ASSUMED_PRIORITY = 1000;

const ZONE_REDUNDANT: Guess = {
  text: "AKS's built-in StorageClasses create zone-redundant disks, as they have since 1.29",
  field: "workload.objects",
};

const UNZONED: Guess = {
  text: "PersistentVolumes that are not in the input work in every zone (add one with its nodeAffinity if it is zonal)",
  field: "workload.objects",
};

const FILE_SHARES: Guess = {
  text: "ReadWriteMany claims of an unknown StorageClass are file shares that survive the loss of any zone",
  field: "workload.objects",
  decidesResult: true,
};

const SURVIVING: Guess = {
  text: "volumes without a nodeAffinity, such as those of NFS, survive the loss of any zone",
  field: "workload.objects",
};

export function placeholdersPart({ objects, given, provider }: ClusterFacts): Contribution {
  const placeholders = [...assumedPriorityClasses(given), ...assumedStorage(objects, provider)];
  const surviving = objects.some(isWithoutTopology) ? [SURVIVING] : [];
  if (placeholders.length === 0) return surviving.length === 0 ? {} : { assumptions: surviving };
  const counts = [...Map.groupBy(placeholders, ({ kind }) => String(kind))].map(([kind, { length }]) =>
    counted(length, kind, kind.endsWith("s") ? `${kind}es` : `${kind}s`),
  );
  return {
    spec: { workload: { objects: placeholders } },
    comments: { "workload.objects": "placeholders for objects that the manifests use but do not define" },
    assumptions: [
      { text: `placeholders for ${counts.join(", ")}`, field: "workload.objects" },
      ...(placeholders.some(({ parameters }) => parameters !== undefined) ? [ZONE_REDUNDANT] : []),
      ...(placeholders.some(({ kind }) => kind === "PersistentVolume") ? [UNZONED] : []),
      ...(placeholders.some(({ provisioner }) => provisioner === DISK_OR_SHARE_PROVISIONER)
        ? [FILE_SHARES]
        : []),
      ...surviving,
    ],
  };
}

function isWithoutTopology(object: KubernetesObject): boolean {
  if (object.kind === "StorageClass")
    return object.isNetworkStorage === true && object.allowedTopologies.length === 0;
  return (
    object.kind === "PersistentVolume" &&
    !object.nodeAffinity &&
    !Object.keys(object.metadata.labels).some(isZoneLabel)
  );
}

function assumedPriorityClasses(objects: readonly KubernetesObject[]): Mapping[] {
  const values = new Map<string, number | undefined>();
  for (const { priorityClassName: name, priority } of objects.flatMap((object) => podSpecOf(object) ?? [])) {
    if (name !== undefined && !SYSTEM_PRIORITY_CLASSES.has(name))
      values.set(name, values.get(name) ?? priority);
  }
  for (const { kind, metadata } of objects) if (kind === "PriorityClass") values.delete(metadata.name);
  return [...values].map(([name, value = ASSUMED_PRIORITY]) => ({
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name },
    value,
  }));
}
