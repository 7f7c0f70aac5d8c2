/** Reads the name of an environment from the conventions of paths, such as overlays/production or values-prod.yaml. */

import { posix } from "node:path";
import { PRODUCTION } from "../../base/check/production-name.ts";
import { GENERATOR_FILES } from "./file-names.ts";
import { isInside } from "./walk.ts";

/** The folders whose sub-folders are environments. */
export const ENVIRONMENTS_FOLDER = /^(?:overlays?|envs?|environments?|clusters?|stages|instances)$/i;
const STAGE =
  "prod(?:uction)?|prd|live|stag(?:e|ing)|stg|pre-?prod|dev(?:el(?:opment)?)?|qa|uat|integration|sandbox";
const STAGE_WORD = new RegExp(`(?:^|[-_.])(${STAGE})(?:$|[-_.])`, "i");
/** `test` alone is too often the name of an environment. */
const TEST_FOLDER =
  /(?:^|\/)(?:tests|e2e|fixtures|(?:vcr_)?cassettes|starters|__(?:snapshots|fixtures|mocks|tests)__|test\/(?:data|integration|resources))(?=\/)/;
const TEST_FILE = /^(?:run[-_])?(?:tests?|e2e)[-_.]|(?:[_.]tests?|[-_.]e2e)\.\w+$/i;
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

/** Such as overlays/prod-eu, but not overlays/prod-base or apps/production-tools. */
export function isOverlayOfStage(folder: string): boolean {
  const [parent, name] = [posix.basename(posix.dirname(folder)), posix.basename(folder)];
  const isOverlay = ENVIRONMENTS_FOLDER.test(parent) && !/base|common|shared/i.test(name);
  return isStageName(name) || (isOverlay && STAGE_WORD.test(name));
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

/** Returns the folder of test data that has `path` in it. Only the part below the nearest of `checked` counts. */
export function testFolderOf(path: string, checked: readonly string[]): string | undefined {
  const start = checked.toSorted((a, b) => b.length - a.length).find((one) => isInside(path, one)) ?? path;
  const below = `${posix.relative(start, path)}/`;
  const match = TEST_FOLDER.exec(below);
  if (match === null || ENVIRONMENTS_FOLDER.test(posix.basename(below.slice(0, match.index))))
    return undefined;
  return posix.join(start, below.slice(0, match.index + match[0].length));
}

/** For files such as e2e.sh, test.bundle.cue and db_test.jsonnet, but not speed-test.yaml or test-and-deploy.yml. */
export function isTestFile(path: string): boolean {
  const name = posix.basename(path);
  const isFile = GENERATOR_FILES.test(name) || /\.(?:ya?ml|json)$/.test(name);
  return isFile && TEST_FILE.test(name) && !/deploy|release|publish/i.test(name) && !PRODUCTION.test(path);
}

/** `prod` and `production` are one environment. */
export function isSameEnvironment(a = "", b = ""): boolean {
  return a === b || [a, b].every((name) => isStageName(name) && PRODUCTION.test(name));
}
