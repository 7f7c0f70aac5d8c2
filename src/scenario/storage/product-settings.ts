/** Asks each storage product for its settings in a scenario, and for the servers that its classes need. */
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { STORAGE_BY_PRODUCT } from "../../products/lists/storage.ts";
import type { Topology } from "../../topology/topology.ts";
import type { ObjectContext } from "../compile/objects.ts";
import type { ScenarioFields, ScenarioSpec } from "../schema/scenario.ts";
import type { ClusterObjects } from "./compile.ts";

const PRODUCTS = Object.values(STORAGE_BY_PRODUCT);
const SETTINGS = PRODUCTS.flatMap(({ scenarioSettings }) => scenarioSettings ?? []);

export function withStorageSettings(
  objects: readonly KubernetesObject[],
  spec: ScenarioSpec,
): readonly KubernetesObject[] {
  return objects.map((object) =>
    object.kind === "StorageClass"
      ? SETTINGS.reduce((storageClass, settings) => settings.appliedTo(storageClass, spec), object)
      : object,
  );
}

/** States the global settings of each storage product, for a scenario that gets only the simulated objects. */
export function storageSettingsOf(objects: readonly KubernetesObject[]): ScenarioFields[] {
  const classes = objects.filter((object) => object.kind === "StorageClass");
  return SETTINGS.map((settings) => settings.fieldsFor(classes));
}

export function compileProductClasses(
  spec: ScenarioSpec,
  clusters: readonly ClusterObjects[],
  topology: Topology,
  context: ObjectContext,
): Pick<Model, "shareManagers"> {
  const shareManagers = clusters.flatMap(({ cluster = 0, objects }) => {
    const classContext = { ...context, spec, topology, cluster, objects };
    return objects
      .filter((object) => object.kind === "StorageClass")
      .flatMap((storageClass) =>
        PRODUCTS.flatMap((product) => product.compileClass?.(storageClass, classContext) ?? []),
      );
  });
  return shareManagers.length === 0 ? {} : { shareManagers };
}
