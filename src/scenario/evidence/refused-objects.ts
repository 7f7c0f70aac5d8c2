/**
 * Finds the manifests of a standby that its API server would refuse, although Seatrial can read them.
 *
 * The main cluster runs, so whatever its manifests need before they are applied evidently happens. An invalid value that only a
 * standby has is different: that object may never have been applied, and without replicas its absence is easy to miss.
 *
 * For example, the standby's overlay gives `web` the variable `PORT: 8080` without quotes. `kubectl apply` fails there.
 */

import type { KubernetesObject } from "../../kube/api/objects.ts";
import { checkObject } from "../../kube/read/api-rules/check.ts";
import type { Field } from "../../kube/read/field.ts";
import { routedServices } from "../../kube/rules/routed-services.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { textIn } from "./manifests.ts";
import type { NeededObject, ProvidedObjects } from "./needed-objects.ts";

/** An object that is refused, and a workload or a Service that does not work without it. */
export interface RefusedObject {
  readonly object: NeededObject;
  readonly of: string;
}

/** `objects` and `provided` are those of the standby. */
export function refusedObjects(
  objects: readonly KubernetesObject[],
  provided: ProvidedObjects,
  inMain: ProvidedObjects,
): RefusedObject[] {
  const isRefused = (object: NeededObject): boolean => {
    const refusals = refusalsOf(object.kind, provided.manifestOf(object));
    const shared = refusals.length === 0 ? [] : refusalsOf(object.kind, inMain.manifestOf(object));
    return refusals.some((refusal) => !shared.includes(refusal));
  };
  return objects.flatMap((read) => {
    const {
      kind,
      metadata: { namespace, name },
    } = read;
    const object = { kind, namespace, name };
    const dependents = dependentsOf(read, provided.manifestOf(object));
    if (dependents.length === 0) return [];
    const configMaps = provided
      .neededBy(kind, namespace, name)
      .filter((needed) => needed.kind === "ConfigMap" && needed.key === undefined);
    return [object, ...configMaps]
      .filter(isRefused)
      .flatMap((refused) => dependents.map((of) => ({ object: refused, of })));
  });
}

/** It is empty for the kinds without which a standby still takes over, such as a PodDisruptionBudget. */
function dependentsOf(object: KubernetesObject, manifest: Field | undefined): string[] {
  if (object.kind === "Service" || object.kind === "Ingress") return routedServices(object) ?? [];
  if (object.kind !== "HorizontalPodAutoscaler")
    return podSpecOf(object) === undefined ? [] : [subjectOf(object)];
  const target = (key: string): string => textIn(manifest, "spec", "scaleTargetRef", key);
  return [
    subjectOf({
      kind: target("kind"),
      metadata: { namespace: object.metadata.namespace, name: target("name") },
    }),
  ];
}

/** Returns a text for each invalid value. It is only compared with those of the other cluster. */
function refusalsOf(kind: string, manifest: Field | undefined): string[] {
  if (manifest === undefined) return [];
  if (kind === "ConfigMap")
    return Object.entries(manifest.at("data").value ?? {}).flatMap(([key, value]) =>
      typeof value === "string" || value === null ? [] : key,
    );
  const { problems } = manifest
    .tolerant()
    .collectProblems((field) => checkObject(field, kind, { isSnapshot: false, toApply: false }));
  return problems.filter(({ warning }) => warning === "invalidValue").map(({ message }) => message);
}
