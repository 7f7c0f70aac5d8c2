import type { KubernetesObject } from "../../kube/api/objects.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { type ClassedClaim, classedClaimsOf } from "../../policies/framework/claim-classes.ts";
import { VolumeTable } from "../../policies/framework/volumes.ts";

/** Returns the subjects of the workloads that have a claim of the class, among the claims that `counts` accepts. */
export function workloadsOn(
  className: string,
  objects: readonly KubernetesObject[],
  counts: (claim: ClassedClaim) => boolean = () => true,
): string[] {
  const table = VolumeTable.of(objects);
  const existing = objects.filter(({ kind }) => kind === "PersistentVolumeClaim");
  const ordinals = new Set(existing.flatMap(({ metadata }) => /-\d+$/.exec(metadata.name)?.[0] ?? []));
  return objects.flatMap((object) => {
    const spec = podSpecOf(object);
    if (spec === undefined) return [];
    const { namespace, name } = object.metadata;
    // The existing claim of a StatefulSet's pod can have another class than the template.
    const pods = object.kind === "StatefulSet" ? [...ordinals].map((suffix) => name + suffix) : [];
    const claims = [name, ...pods].flatMap((pod) => classedClaimsOf({ namespace, name: pod }, spec, table));
    return claims.some((claim) => claim.className === className && counts(claim)) ? subjectOf(object) : [];
  });
}
