/** Names for generated scenarios, derived from paths. */

import { basename, resolve } from "node:path";
import { named, scenarioName } from "../../scenario/init/name.ts";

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
export function projectName(paths: readonly string[], out: string): string {
  return nameOfPath(projectSegment(paths, out));
}

/** That same name as it is written, if it has letters that {@link projectName} loses. */
export function projectDisplayName(paths: readonly string[], out: string): string | undefined {
  const text = basename(resolve(projectSegment(paths, out)));
  return /(?![a-z])\p{L}/iu.test(text) ? named(text, "")?.label : undefined;
}

function projectSegment([first = "."]: readonly string[], out: string): string {
  const path =
    first === "-"
      ? resolve(out)
      : resolve(first.replace(/\.(?:ya?ml|json|[ct]sv|txt|xls[xm])(?:\.gz)?$/, ""));
  const segments = path.split(/[/\\]/).filter((segment) => segment !== "");
  return segments.findLast((segment) => !GENERIC.test(segment) && !/[*?]/.test(segment)) ?? out;
}
