/**
 * Finds the StorageClasses whose volumes are simulated as better than the input shows, although none of their fields is unknown.
 *
 * For example, a claim names the class `efs-sc`, for which `init` has written a placeholder. If the input has the classes of the
 * cluster and that is not among them, the real claim never binds.
 */

import { present } from "../../base/assert.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isNfsServerPod } from "../../kube/api/provisioners.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import type { Field } from "../../kube/read/field.ts";
import { isOfCluster } from "../../kube/read/manifests.ts";
import { omissionAt } from "../../kube/read/omissions.ts";
import { mayBePlaceholder, missingStorage } from "../../kube/read/storage.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { withoutInlineMarker } from "../compile/objects.ts";
import { nfsProvisioners } from "../evidence/add-ons.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import type { UnreadPart } from "./unread-part.ts";

/** Returns undefined for an object that no manifest describes, such as a stand-in for what a snapshot lacks. */
type ManifestLookup = (subject: string) => Field | undefined;

export function storageClassGaps(input: CompiledInput, manifestOf: ManifestLookup): UnreadPart[] {
  const gapAt = (storageClass: StorageClass, field: string, reason: string, remedy: string): UnreadPart => {
    const subject = subjectOf(storageClass);
    const manifest = present(manifestOf(subject), "the class has a manifest");
    return { ...omissionAt(manifest.at(field), reason), remedy, reaches: [subject] };
  };
  // An entry of spec.storage states the effect.
  const described = new Set(input.spec.storage?.map((entry) => entry.class));
  const classes = input.objects
    .filter((object) => object.kind === "StorageClass")
    .filter((object) => manifestOf(subjectOf(object)) !== undefined && !described.has(object.metadata.name));
  return [
    ...absentFromCluster(classes, input.objects, manifestOf).map((placeholder) =>
      gapAt(
        placeholder,
        "kind",
        `the cluster has no ${placeholder.isDefault ? "default StorageClass" : "such StorageClass"}, so its claims cannot bind, but a placeholder serves them`,
        "let the claims name a class of the cluster, or replace the placeholder with the class that you will create",
      ),
    ),
    ...classes
      // If the input has the pod, its loss is simulated as a doubt (simplifications/lost-add-on.ts).
      .filter(({ provisioner }) => isNfsServerPod(provisioner) && !nfsProvisioners(input).has(provisioner))
      .map((storageClass) =>
        gapAt(
          storageClass,
          "provisioner",
          "one pod in the cluster serves all volumes of the class, and it never fails in the simulation",
          "add the manifests of that NFS server, or move the claims to a replicated file share",
        ),
      ),
  ];
}

/** Returns the placeholders that new claims need, if the input has the cluster's own list of classes. */
function absentFromCluster(
  classes: readonly StorageClass[],
  objects: readonly KubernetesObject[],
  manifestOf: ManifestLookup,
): StorageClass[] {
  const isInline = (object: KubernetesObject): boolean => {
    const file = manifestOf(subjectOf(object))?.file;
    return file !== undefined && file !== withoutInlineMarker(file);
  };
  const placeholders = classes.filter(
    (storageClass) => mayBePlaceholder(storageClass) && isInline(storageClass),
  );
  if (
    placeholders.length === 0 ||
    !objects.some((object) => object.kind === "StorageClass" && isOfCluster(object))
  )
    return [];
  // The volumes of the cluster's own objects exist already, and the class of an inline claim may be a guess too.
  const written = objects.filter((object) => {
    if (object.kind === "StorageClass") return !placeholders.includes(object);
    return object.kind === "PersistentVolume" || !(isOfCluster(object) || isInline(object));
  });
  const needs = missingStorage(written).map(({ missing }) => missing);
  return placeholders.filter(({ metadata, isDefault }) =>
    needs.some((need) =>
      need.kind === "class" ? need.name === metadata.name : need.kind === "defaultClass" && isDefault,
    ),
  );
}
