/** Finds the workloads whose volumes come from a StorageClass. */
import type { KubernetesObject } from "../api/objects.ts";
import type { StorageClass } from "../api/storage.ts";
import { isScalable, subjectOf } from "./workload-kinds.ts";

/** Returns their subjects. */
export function usersOfClass(
  { metadata, isDefault }: StorageClass,
  objects: readonly KubernetesObject[],
): string[] {
  const isOfClass = (name: string | undefined): boolean =>
    name === undefined ? isDefault : name === metadata.name;
  const claims = new Set(
    objects
      .filter((one) => one.kind === "PersistentVolumeClaim" && isOfClass(one.spec.storageClassName))
      .map(subjectOf),
  );
  return objects
    .filter(isScalable)
    .filter((one) =>
      one.template.spec.volumes.some(({ claimName, volumeClaimTemplate: template }) =>
        template
          ? isOfClass(template.spec.storageClassName)
          : claims.has(`persistentvolumeclaim/${one.metadata.namespace}/${claimName}`),
      ),
    )
    .map(subjectOf);
}
