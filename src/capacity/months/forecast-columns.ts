/** Decides whether a forecast's column with a name such as `Orders` is the load of all workloads. */
import type { DisplayNames } from "../../base/display-names.ts";
import { closestKnown, meaningsOf } from "../../base/typed-names.ts";

/**
 * Returns the only column that names no workload, unless it could mean something else: a misspelt name, a workload
 * without its namespace, or a rate. `known` has the namespaces, and the workloads as `namespace/name`.
 */
export function generalColumn(
  columns: readonly string[],
  known: ReadonlySet<string>,
  names?: DisplayNames,
): string | undefined {
  const [name, ...others] = columns.filter((one) => !one.includes("/") || PER_TIME.test(one));
  if (name === undefined || others.length > 0 || known.has(name)) return undefined;
  const isAmbiguous =
    /growth|change|increase/.test(name) ||
    workloadNamed(name, known, names) !== undefined ||
    closestKnown(name, [...known], names) !== undefined;
  return isAmbiguous ? undefined : name;
}

/** Returns the workload that a column names without its namespace. */
export function workloadNamed(
  name: string,
  known: ReadonlySet<string>,
  names?: DisplayNames,
): string | undefined {
  const byKubernetesName = [...known].find((candidate) =>
    candidate.endsWith(`/${name.replaceAll(" ", "-")}`),
  );
  return (
    byKubernetesName ??
    meaningsOf(name, known, names).find((candidate) => candidate.includes("/") && !name.includes("/"))
  );
}

/** As in `requests/s` or `Orders (k/day)`. */
const PER_TIME = /\/\s*(?:s|sec|second|min|minute|h|hour|d|day|week|mo|month)\)?$/;
