/** Finds the workloads that a second replica would not make available, because it would not have their data. */
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { dataStoreKind } from "./data-stores.ts";
import type { FoundApplication } from "./detect.ts";

/**
 * Such a workload has one replica, belongs to no application, and runs a data store or uses a claim that only one node
 * can mount.
 */
export function unreplicatedStores(
  objects: readonly KubernetesObject[],
  found: readonly FoundApplication[],
): Pick<Model, "unreplicatedStores"> {
  const members = new Set(
    found.flatMap((one) => one.members.map(({ workload }) => subjectOf(workload.object))),
  );
  const exclusive = new Set(
    objects
      .filter((object) => object.kind === "PersistentVolumeClaim")
      .filter(({ spec }) => spec.accessModes.every((mode) => mode.startsWith("ReadWriteOnce")))
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
  );
  const stores = objects
    .filter(isScalable)
    .filter(
      ({ metadata, replicas, template: { spec } }) =>
        replicas === 1 &&
        // A cache in a sidecar does not make its pod a data store.
        (dataStoreKind({ containers: spec.containers.slice(0, 1) }) !== undefined ||
          spec.volumes.some(
            ({ claimName }) => claimName && exclusive.has(`${metadata.namespace}/${claimName}`),
          )),
    )
    .map(subjectOf)
    .filter((name) => !members.has(name));
  return stores.length === 0 ? {} : { unreplicatedStores: stores };
}
