/** Placeholders for the PriorityClasses and storage objects that the manifests use but do not define. */

import { counted } from "../../../base/text-table.ts";
import { valueAt } from "../../../base/units/plain-data.ts";
import { listText, nameText } from "../../../base/words.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import {
  DISK_OR_SHARE_PROVISIONER,
  hasUnnamedNfsServer,
  isSharedFileSystem,
  isZoneLabel,
} from "../../../kube/api/provisioners.ts";
import type { AccessMode } from "../../../kube/api/storage.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import {
  assumedStorage,
  hasDisksByDefault,
  missingClaims,
  unboundClaimsOf,
} from "../../../kube/read/storage.ts";
import { SYSTEM_PRIORITY_CLASSES } from "../../../kube/rules/admission.ts";
import { usersOfClass } from "../../../kube/rules/storage-class-users.ts";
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

export function placeholdersPart(facts: ClusterFacts): Contribution {
  return placeholdersWith("ReadWriteOnce", facts);
}

/** For `check`, which must not blame a rollout or a second pod for an access mode that it has guessed. */
export function lenientPlaceholdersPart(facts: ClusterFacts): Contribution {
  return placeholdersWith("ReadWriteMany", facts);
}

function placeholdersWith(diskAccess: AccessMode, { objects, given, provider }: ClusterFacts): Contribution {
  const placeholders = [...assumedPriorityClasses(given), ...assumedStorage(objects, provider, diskAccess)];
  const surviving = survivalGuesses(objects);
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
      ...(hasClaimOnGuessedShare(objects, placeholders) ? [FILE_SHARES] : []),
      ...missingClaimGuesses(objects),
      ...surviving,
    ],
  };
}

function hasClaimOnGuessedShare(
  objects: readonly KubernetesObject[],
  placeholders: readonly Mapping[],
): boolean {
  const claims = objects.flatMap(unboundClaimsOf).filter(isSharedFileSystem);
  return placeholders
    .filter(({ provisioner }) => provisioner === DISK_OR_SHARE_PROVISIONER)
    .some(({ metadata }) => {
      const isDefault = valueAt(metadata, ["annotations"]) !== undefined;
      return claims.some(({ storageClassName }) =>
        storageClassName === undefined ? isDefault : storageClassName === valueAt(metadata, ["name"]),
      );
    });
}

function missingClaimGuesses(objects: readonly KubernetesObject[]): Guess[] {
  // Any other default class decides itself what its volumes are.
  if (!hasDisksByDefault(objects)) return [];
  return Array.from(
    Map.groupBy(missingClaims(objects), ({ isShare }) => isShare),
    ([isShare, claims]) => {
      const names = listText(
        claims.map(({ namespace, name }) => nameText(`persistentvolumeclaim/${namespace}/${name}`)),
      );
      const text = isShare
        ? `missing claims that several pods mount (${names}) are file shares that survive the loss of any zone`
        : `missing claims that one pod mounts (${names}) are disks`;
      return { text, field: "workload.objects", decidesResult: true };
    },
  );
}

/** A provider's file shares have copies or are a gap (kube/read/storage-parameters.ts), but a plain NFS server may be one machine. */
function survivalGuesses(objects: readonly KubernetesObject[]): Guess[] {
  const surviving = objects.filter(isWithoutTopology);
  const isOnUnknownServer = (object: KubernetesObject): boolean =>
    object.kind === "StorageClass"
      ? hasUnnamedNfsServer(object.provisioner) && usersOfClass(object, objects).length > 0
      : object.kind === "PersistentVolume" && object.csi === undefined;
  if (surviving.length === 0) return [];
  return [surviving.some(isOnUnknownServer) ? { ...SURVIVING, decidesResult: true } : SURVIVING];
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
