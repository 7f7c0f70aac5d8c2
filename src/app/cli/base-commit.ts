/**
 * Prepares `check --base`. The commit is exported below a temporary folder at the absolute path of the work tree, so
 * that a relative path means the same in both, wherever the current folder is.
 */
import { cpSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { valueAt } from "../../base/units/plain-data.ts";
import { CONFIG_NAMES } from "../../check/open-check.ts";
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";
import { isSystemError } from "../../experiments/results/system-errors.ts";
import { fileSource } from "../../kube/read/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { remotesOf } from "../../repository/checkout.ts";
import { TemporaryFolder } from "../../repository/render/temporary-folder.ts";
import type { OpenBase } from "../experiments/check-base.ts";
import { exportCommit, isInside, mergeBase, workTreeOf } from "./git.ts";

/** Throws `BadInput` if the paths cannot be compared with `ref`. */
export function baseCommit(ref: string, paths: readonly string[], warn: Warn): OpenBase {
  if (!/^[^-]/.test(ref)) throw new BadInput([`--base: expected a branch, tag or commit, got "${ref}"`]);
  if (paths.includes("-"))
    throw new BadInput([
      "--base: expected files in a Git repository, got - (standard input); use --baseline",
    ]);
  const [first = "."] = paths;
  const root = workTreeOf(first);
  const outside = paths.find((path) => root !== undefined && !isInside(root, path));
  if (root === undefined || outside !== undefined)
    throw new BadInput([
      `--base: expected paths in one Git repository, got "${outside ?? first}"; use --baseline`,
    ]);
  const commit = mergeBase(root, ref);
  return async (work) => {
    const folder = new TemporaryFolder("seatrial-base-");
    const temporary = folder.path;
    const copyOf = (path: string): string => join(temporary, resolve(path).replace(/^(\w):/, "$1"));
    const pathOf = (path: string): string => {
      // Settings and values from outside the repository apply to both versions.
      if (!isInside(root, path) && statSync(path, { throwIfNoEntry: false })?.isFile())
        cpSync(path, copyOf(path), { dereference: true });
      return isAbsolute(path) ? copyOf(path) : path;
    };
    try {
      // The .git folder marks the root, and its remotes say which Argo CD and Flux sources are this repository.
      mkdirSync(join(copyOf(root), ".git"), { recursive: true });
      const remotes = remotesOf(root).map((url) => `url = ${url.replace(/\/\/[^/]*@/, "//")}\n`);
      writeFileSync(join(copyOf(root), ".git", "config"), remotes.join(""));
      const files = commit === undefined ? [] : exportCommit(root, commit, copyOf(root), warn);
      for (const file of files.filter((one) => /(^|\/)Chart\.yaml$/.test(one)))
        copyDependencies(dirname(join(root, file)), dirname(join(copyOf(root), file)));
      mkdirSync(copyOf("."), { recursive: true });
      for (const name of CONFIG_NAMES) pathOf(name);
      return await work({ ref, commit, temporary, cwd: copyOf("."), pathOf });
    } catch (error) {
      if (!isSystemError(error)) throw error;
      const reason = error.message.replaceAll(temporary, "");
      throw new BadInput([`--base: the commit could not be written to a temporary folder (${reason})`]);
    } finally {
      folder.remove();
    }
  };
}

/**
 * Git usually ignores the archives that `helm dependency build` downloads. The base gets those of the dependencies
 * that it declares in the same way. An archive of a local chart is left out, because it holds the change.
 */
function copyDependencies(chart: string, base: string): void {
  const now = new Set(dependenciesOf(chart).map((one) => JSON.stringify(one)));
  const changed = dependenciesOf(base).filter((one) => !now.has(JSON.stringify(one)));
  const [own, downloaded] = [base, chart].map((folder) => fileSource(folder).list("charts") ?? []);
  for (const { name, repository } of dependenciesOf(base)) {
    if (!repository || `${repository}`.startsWith("file:") || changed.some((one) => one.name === name))
      continue;
    const isArchive = (file: string): boolean => file.replace(/-v?\d+\.\d+\.\d+.*\.tgz$/, "") === name;
    const archive = downloaded?.find(isArchive);
    if (archive !== undefined && !own?.some((file) => isArchive(file) || file === `${name}/`))
      cpSync(join(chart, "charts", archive), join(base, "charts", archive), { verbatimSymlinks: true });
  }
}

/** Chart.lock has the exact version where Chart.yaml may have a range. */
function dependenciesOf(chart: string) {
  return ["Chart.yaml", "Chart.lock"].flatMap((file) => {
    const [document] = readYaml(fileSource(chart).readFile(file) ?? "", file, new Problems());
    const list = valueAt(document?.data, ["dependencies"]);
    return (Array.isArray(list) ? list : []).map((entry: unknown) => {
      const [name, version, repository] = ["name", "version", "repository"].map((key) =>
        String(valueAt(entry, [key]) ?? ""),
      );
      return { name, version, repository };
    });
  });
}
