/** Where a manifest or a custom resource keeps the settings of a workload, so that a fix can edit them. */
import { valueAt } from "../../../base/units/plain-data.ts";
import type { YamlPath } from "../yaml-document.ts";
import type { Mapping } from "./manifest.ts";

/** The paths of a workload's settings in the object that the user wrote. A setting without a path cannot be edited. */
export interface FieldPaths {
  readonly replicas?: YamlPath;
  /** A complete pod spec, with its containers. */
  readonly pod?: YamlPath;
  /** The mapping that has `topologySpreadConstraints`. */
  readonly spread?: YamlPath;
  /** The mapping that has `nodeSelector`. */
  readonly nodeSelector?: YamlPath;
  /** The mapping that has `nodeAffinity`. */
  readonly affinity?: YamlPath;
}

export const TEMPLATE = ["spec", "template", "spec"];
export const WORKLOAD_PATHS: FieldPaths = {
  replicas: ["spec", "replicas"],
  pod: TEMPLATE,
  ...placementAt(TEMPLATE),
};

/** The paths below a mapping that has the placement fields of a pod spec. */
export function placementAt(path: YamlPath): FieldPaths {
  return { spread: path, nodeSelector: path, affinity: [...path, "affinity"] };
}

/** The paths below a mapping that has `replicas` beside those placement fields. */
export function section(path: YamlPath): FieldPaths {
  return { replicas: [...path, "replicas"], ...placementAt(path) };
}

/** The paths in the wanted item of the list `spec.LIST`. `count` is the name of its field for the replicas. */
export function inItem(
  resource: Mapping,
  list: string,
  count: string,
  placement: (item: YamlPath) => FieldPaths,
  isWanted: (item: Mapping, index: number) => boolean,
): FieldPaths {
  const items = valueAt(resource, ["spec", list]);
  const index = Array.isArray(items) ? items.findIndex(isWanted) : -1;
  return index < 0 ? {} : { replicas: ["spec", list, index, count], ...placement(["spec", list, index]) };
}
