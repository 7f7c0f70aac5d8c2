/** Names for generated scenarios, derived from paths. */

import { basename, resolve } from "node:path";
import { scenarioName } from "../../scenario/init/name.js";

/** A scenario name made of the last part of a path. */
export function nameOfPath(path: string): string {
  return scenarioName(basename(resolve(path)), "imported");
}

/**
 * Folder and file names that many projects use for their manifests. They do not identify a project, so they
 * are not used as a scenario's name.
 */
const GENERIC = /^(?:\.|-|k8s|kubernetes|manifests?|deploy(?:ment)?s?|release|yaml|base|config)$/i;

/** The name of the first input file or folder, or of its nearest parent if that name is generic. */
export function projectName([first = "."]: readonly string[], out: string): string {
  const path =
    first === "-" ? resolve(out) : resolve(first.replace(/\.(?:ya?ml|json|[ct]sv|txt)(?:\.gz)?$/, ""));
  const segments = path.split(/[/\\]/).filter((segment) => segment !== "");
  return nameOfPath(segments.findLast((segment) => !GENERIC.test(segment) && !/[*?]/.test(segment)) ?? out);
}
