/**
 * The rates of requests and writes that `init` invents. A study states each in an assumption without a `placeholder`, because one
 * field cannot name all their places. They are placeholders like any other while some place still has the rate.
 */

import { valueAt } from "../base/units/plain-data.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";

export const DEFAULT_RATE = "10/s";
export const WRITES = "100/s";

export const ABOUT_ENTRIES = "users call the Services that are exposed or have no caller";
export const ABOUT_REQUESTS = `${ABOUT_ENTRIES}, at ${DEFAULT_RATE} from each site`;
export const ABOUT_WRITES = `each store gets writes at ${WRITES}`;

/** Returns the paths that still have the rate which the assumption with this text states. */
export function inventedRates(spec: ScenarioSpec, text: string): YamlPath[] {
  if (text === ABOUT_WRITES)
    return (spec.data ?? []).flatMap(({ writes }, index) =>
      writes === WRITES ? [["data", index, "writes"]] : [],
    );
  if (text !== ABOUT_REQUESTS) return [];
  return (spec.workload?.traffic ?? [])
    .flatMap(({ from = {} }, index) =>
      Object.keys(from).map((site) => ["workload", "traffic", index, "from", site]),
    )
    .filter((path) => valueAt(spec, path) === DEFAULT_RATE);
}
