/** Warns about a claim that several pods need although only one node can use it. */
import type { KubernetesObject } from "../api/objects.ts";
import { isScalable } from "../rules/workload-kinds.ts";
import type { Field } from "./field.ts";

/**
 * The scheduler does not keep such pods on one node, so whether they start is a matter of chance. A workload with a
 * required pod affinity is taken to have dealt with that.
 */
export function warnOfSharedClaims(all: readonly { object: KubernetesObject; field: Field }[]): void {
  const uses = all
    .map(({ object }) => object)
    .filter(isScalable)
    .flatMap((workload) =>
      [...new Set(workload.template.spec.volumes.flatMap(({ claimName }) => claimName ?? []))].map(
        (claim) => ({
          claim: `${workload.metadata.namespace}/${claim}`,
          workload,
        }),
      ),
    );
  const byClaim = Map.groupBy(uses, ({ claim }) => claim);
  for (const { object, field } of all) {
    // A bound claim comes from a running cluster, or names a volume whose kind of storage decides.
    if (object.kind !== "PersistentVolumeClaim" || object.spec.volumeName !== undefined) continue;
    if (object.spec.accessModes.some((mode) => mode !== "ReadWriteOnce")) continue;
    const users = (byClaim.get(`${object.metadata.namespace}/${object.metadata.name}`) ?? [])
      .map(({ workload }) => workload)
      .filter(({ replicas }) => replicas > 0);
    const pods = users.reduce((sum, { replicas }) => sum + replicas, 0);
    if (pods < 2 || users.some(({ template }) => template.spec.affinity?.podAffinity?.required.length))
      continue;
    const names = users.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(" and ");
    const message = `${pods} pods of ${names} use the ReadWriteOnce claim ${object.metadata.name}. If it is a disk, a pod that lands on another node than the first cannot start (Multi-Attach error)`;
    field.in("spec", "accessModes").problem(message, { warning: "weakDesign", hideValue: true });
  }
}
