/** Decides whether a forecast's column with a name such as `Orders` is the load of all workloads. */
import { closestOf } from "../../base/spelling.js";

/**
 * Returns the only column that names no workload, unless it could mean something else: a misspelt name, a workload
 * without its namespace, or a rate. `known` has the namespaces, and the workloads as `namespace/name`.
 */
export function generalColumn(columns: readonly string[], known: ReadonlySet<string>): string | undefined {
  const [name, ...others] = columns.filter((one) => !one.includes("/") || PER_TIME.test(one));
  if (name === undefined || others.length > 0 || known.has(name)) return undefined;
  const isAmbiguous =
    /growth|change|increase/.test(name) ||
    workloadNamed(name, known) !== undefined ||
    closestOf(name, [...known]) !== undefined;
  return isAmbiguous ? undefined : name;
}

export function workloadNamed(name: string, known: ReadonlySet<string>): string | undefined {
  return [...known].find((one) => one.endsWith(`/${name.replaceAll(" ", "-")}`));
}

/** As in `requests/s` or `Orders (k/day)`. */
const PER_TIME = /\/\s*(?:s|sec|second|min|minute|h|hour|d|day|week|mo|month)\)?$/;
