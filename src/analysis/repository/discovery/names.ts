/** Reads the name of an environment from the conventions of paths, such as overlays/production or values-prod.yaml. */
import { posix } from "node:path";

/** The folders whose sub-folders are environments. */
export const ENVIRONMENTS_FOLDER = /^(?:overlays?|envs?|environments?|clusters?|stages|instances)$/i;
const STAGE =
  "prod(?:uction)?|prd|live|stag(?:e|ing)|stg|pre-?prod|dev(?:el(?:opment)?)?|qa|uat|integration|sandbox";
const STAGE_WORD = new RegExp(`(?:^|[-_.])(${STAGE})(?:$|[-_.])`, "i");
const VALUES_FILE = /^values[-_.](.+)\.ya?ml$|^(.+)[-_.]values\.ya?ml$/i;

/** `path` starts at the root of the repository. */
export function environmentOfPath(path: string): string | undefined {
  const steps = path.replace(/\.(?:ya?ml|json)$/, "").split("/");
  const parent = steps.findLastIndex((step) => ENVIRONMENTS_FOLDER.test(step));
  const named = parent < 0 ? undefined : steps[parent + 1];
  return (
    (named === "values" ? undefined : named) ??
    steps.flatMap((step) => STAGE_WORD.exec(step)?.[1] ?? []).at(-1)
  );
}

export function isStageName(name: string): boolean {
  return STAGE_WORD.exec(name)?.[1] === name;
}

export function environmentOfValues(file: string): string | undefined {
  const [, suffix, prefix] = VALUES_FILE.exec(posix.basename(file)) ?? [];
  const inFolder = /(?:^|\/)values\/([^/]+)\.ya?ml$/.exec(file)?.[1];
  return suffix ?? environmentOfPath(posix.dirname(file)) ?? prefix ?? environmentOfPath(file) ?? inFolder;
}

/** Such a file may hold the values of a chart, but also the settings of any other program. */
export function isOfEnvironment(path: string): boolean {
  return /\.ya?ml$/.test(path) && environmentOfPath(path) !== undefined;
}

export function isValuesFile(path: string): boolean {
  const name = posix.basename(path);
  if (!/\.ya?ml$/.test(name)) return false;
  const folder = posix.basename(posix.dirname(path));
  return (
    /^values\.ya?ml$/.test(name) ||
    VALUES_FILE.test(name) ||
    folder === "values" ||
    ENVIRONMENTS_FOLDER.test(folder)
  );
}
