/** Asks each storage product for its settings in a scenario, for the servers that its classes need, and for their risks. */
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { usersOfClass } from "../../kube/rules/storage-class-users.ts";
import { STORAGE_BY_PRODUCT } from "../../products/lists/storage.ts";
import type { Topology } from "../../topology/topology.ts";
import type { ObjectContext } from "../compile/objects.ts";
import type { RiskInput } from "../schema/applications.ts";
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

/** Returns the settings of storage products that are not simulated, once for each workload that has such a volume. */
export function storageRisks(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration,
  topology: Topology,
): (RiskInput & { readonly of: string })[] {
  return objects
    .filter((object) => object.kind === "StorageClass")
    .flatMap((storageClass) => {
      const risks = PRODUCTS.flatMap(
        (product) => product.risksOf?.(storageClass, configuration, topology) ?? [],
      );
      if (risks.length === 0) return [];
      return usersOfClass(storageClass, objects).flatMap((of) => risks.map((risk) => ({ of, ...risk })));
    });
}
