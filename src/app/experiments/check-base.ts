/** Turns the base commit of a change into a baseline, by checking it. */

import { isAbsolute, relative, resolve } from "node:path";
import type { CheckReview } from "../../base/check/review.ts";
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";
import { userFiles } from "../../experiments/input/files.ts";
import { expandPaths } from "../../kube/read/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import { baselineOf } from "../../migration/baseline.ts";
import type { Baseline } from "../../scenario/check/baseline.ts";
import type { CheckManifestsOptions } from "./check.ts";

export interface BaseFiles {
  readonly ref: string;
  /** It is undefined before the first commit. */
  readonly commit: string | undefined;
  /** An absolute path in the base is this folder, followed by the same path in the work tree. */
  readonly temporary: string;
  /** The copy of the current folder. */
  readonly cwd: string;
  /** Converts a path of the user to the same one in the base. A relative path starts at `cwd`. */
  pathOf(path: string): string;
}

/** The files exist while `work` runs. */
export type OpenBase = (work: (base: BaseFiles) => Promise<Baseline>) => Promise<Baseline>;

type Check = (paths: readonly string[], options: CheckManifestsOptions) => Promise<CheckReview>;

/** What the base lacks has no findings there, so the comparison errs on the side of failing. */
export async function checkBase(
  { ref, commit, temporary, cwd, pathOf }: BaseFiles,
  paths: readonly string[],
  options: CheckManifestsOptions,
  check: Check,
  warn: Warn,
): Promise<Baseline> {
  if (options.values?.includes("-"))
    throw new BadInput(["--base: expected values in files, got - (standard input)"]);
  const from = userFiles(cwd);
  const origin = { file: ref, commit: commit ?? "" };
  const empty = baselineOf({ findings: [], workers: [] }, origin);
  const present = (paths.length === 0 ? ["."] : paths).filter((path) => {
    const own = pathOf(path);
    const exists = from.list(own) !== undefined || expandPaths([own], from, new Problems()).length > 0;
    if (!exists) warn(`${path}: warning: the base has no such path, so its findings count as new`);
    return exists;
  });
  if (present.length === 0 || commit === undefined) return empty;
  // The sources start at this file, and are compared with the checked paths, so it needs the same form as they have.
  const inBase = options.config && resolve(cwd, pathOf(options.config));
  const config = inBase && (present.some(isAbsolute) ? inBase : relative(cwd, inBase));
  const own = {
    ...options,
    from,
    config: config && from.readFile(config) !== undefined ? config : undefined,
    ...(options.values && { values: options.values.map(pathOf) }),
    openBase: undefined,
    fixes: false,
    strict: false,
  };
  try {
    const review = await check(present.map(pathOf), own).catch((error: unknown) => {
      // The base may know a chosen environment by another name.
      if (!(error instanceof BadInput && own.environment?.length)) throw error;
      return check(present.map(pathOf), { ...own, environment: [] });
    });
    const restored = (_: string, value: unknown) =>
      typeof value === "string" ? value.replaceAll(temporary, "") : value;
    return baselineOf(JSON.parse(JSON.stringify(review, restored)) as CheckReview, origin);
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    const firstError = error.problems.findIndex((problem) => problem?.severity !== "warning");
    const reason = error.lines[firstError]?.replaceAll(temporary, "");
    warn(`--base: warning: the base cannot be checked, so all findings count as new: ${reason}`);
    return empty;
  }
}
