/**
 * Warns of what may keep a workload from serving in one cluster although it serves in the main one.
 *
 * The main cluster shows every day that its pods have what they need. A standby shows that only when it takes over. An object
 * that only the main cluster's manifests have may be created elsewhere, so it is a doubt and not a fact.
 *
 * For example, `web` mounts the ConfigMap `web-config`, and the manifests of the cluster `dr` lack it. The worse reading starts no
 * pod of `web` in `dr` (assessment/doubts). That gives a WARN if an objective needs those pods.
 */

import { present } from "../../base/assert.ts";
import type { WarningKind } from "../../base/warnings.ts";
import { listText, nameText } from "../../base/words.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { enforcedLevels } from "../../kube/rules/admission.ts";
import { isManagedByOperator } from "../../kube/rules/operator-managed.ts";
import { routedServices } from "../../kube/rules/routed-services.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { idOf, type NeededObject, ProvidedObjects } from "../evidence/needed-objects.ts";
import { refusedObjects } from "../evidence/refused-objects.ts";
import { addProblem, type Place } from "../shape.ts";
import type { CompiledCluster } from "./cluster.ts";

/** What a workload or a Service lacks in one cluster. `missing` is "" if it lacks nothing. */
interface Lack {
  readonly of: string;
  readonly missing: string;
  readonly objects?: readonly NeededObject[];
}

/** `names` are those of the clusters, and `place` is the location of `spec`. */
export function warnOfMissingObjects(
  compiled: readonly CompiledCluster[],
  names: readonly string[],
  place: Place,
  problems: Problems,
): void {
  // The main cluster is the first that runs at full size.
  const mainIndex = Math.max(
    0,
    compiled.findIndex(({ operated }) => operated.fullSizes.length === 0),
  );
  const main = present(compiled[mainIndex], "a set has a cluster").written;
  const inMain = new ProvidedObjects(main.manifests);
  const mainLevels = enforcedLevels(main.objects);
  for (const [index, { written }] of compiled.entries()) {
    if (index === mainIndex || !written.complete) continue;
    const cluster = present(names[index], "a cluster has a name");
    const provided = new ProvidedObjects(written.manifests);
    const workloads = written.objects.filter((object) => podSpecOf(object) !== undefined);
    const warn = (
      warning: WarningKind,
      lacks: readonly Lack[],
      text: (missing: string, subjects: string) => string,
    ): void => {
      for (const [missing, group] of Map.groupBy(lacks, ({ missing }) => missing)) {
        if (missing === "") continue;
        const subjects = [...new Set(group.map(({ of }) => of))];
        const message = text(missing, listText(subjects.map(nameText)));
        const objects = group[0]?.objects;
        const doubt = { subjects, clusters: [cluster], lacks: missing, ...(objects && { missing: objects }) };
        addProblem(place, ["clusters", index], { message, warning, doubt }, problems);
      }
    };
    const unlikeMain = `which the manifests of cluster ${cluster} lack, unlike those of ${names[mainIndex]}`;
    warn(
      "missingObject",
      workloads.map((workload) => {
        const objects = missingObjects(workload, provided, inMain);
        return { of: subjectOf(workload), missing: missingText(objects), objects };
      }),
      (missing, subjects) => `the pods of ${subjects} need ${missing}, ${unlikeMain}`,
    );
    warn(
      "missingCertificate",
      written.objects
        .filter(({ kind }) => kind === "Ingress")
        .flatMap((ingress) => {
          const missing = missingText(missingObjects(ingress, provided, inMain));
          return (routedServices(ingress) ?? []).map((of) => ({ of, missing }));
        }),
      (missing, subjects) => `the Ingress of ${subjects} needs ${missing} for TLS, ${unlikeMain}`,
    );
    warn(
      "refusedObject",
      refusedObjects(written.objects, provided, inMain).map(({ object, of }) => ({
        of,
        missing: `a valid ${objectText(object)}`,
      })),
      (missing) =>
        `cluster ${cluster} lacks ${missing}: its API server would refuse a value in that manifest`,
    );

    const levels = enforcedLevels(written.objects);
    const subjects = workloads
      .filter(isManagedByOperator)
      .filter(
        ({ metadata: { namespace } }) =>
          levels.get(namespace)?.level === "restricted" && mainLevels.get(namespace)?.level !== "restricted",
      )
      .map(subjectOf);
    if (subjects.length === 0) continue;
    const message = `this cluster enforces the Pod Security level restricted, unlike ${names[mainIndex]}, and it is unknown whether the operator's pods of ${listText(subjects.map(nameText))} meet it`;
    const doubt = { subjects, clusters: [cluster] };
    addProblem(place, ["clusters", index], { message, warning: "operatorSecurity", doubt }, problems);
  }
}

/**
 * Lists what the workload or Ingress needs and only the main cluster provides. An object can have
 * another name there, such as `db-eu` for `db-us`. It is then one of the same kind that only the main cluster's workload needs.
 */
function missingObjects(
  { kind, metadata }: KubernetesObject,
  provided: ProvidedObjects,
  inMain: ProvidedObjects,
): NeededObject[] {
  const needed = provided.neededBy(kind, metadata.namespace, metadata.name);
  const neededInMain = inMain.neededBy(kind, metadata.namespace, metadata.name);
  const onlyHere = needed.filter((object) => !neededInMain.map(idOf).includes(idOf(object)));
  const onlyInMain = neededInMain.filter((object) => !needed.map(idOf).includes(idOf(object)));
  const hasCounterpart = (object: NeededObject): boolean =>
    onlyHere.includes(object) && onlyInMain.some((other) => other.kind === object.kind && inMain.has(other));
  return (
    needed
      .filter((object) => inMain.has(object) || hasCounterpart(object))
      .filter((object) => !provided.has(object) && !provided.hasOwnerOf(object, inMain))
      // An object that is missing as a whole stands for its entries.
      .filter(({ key, ...whole }) => key === undefined || provided.has(whole))
  );
}

/** It is "" if nothing is missing. */
function missingText(missing: readonly NeededObject[]): string {
  return missing.length === 0 ? "" : listText([...new Set(missing.map(objectText))]);
}

function objectText({ kind, namespace, name, key }: NeededObject): string {
  const object = `${kind} ${namespace === "" ? name : `${namespace}/${name}`}`;
  return key === undefined ? object : `the key ${key} of ${object}`;
}
