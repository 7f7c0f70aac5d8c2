/**
 * Decides about the output of `kubectl get nodes` that lies in a repository, although the user has not named it.
 *
 * Nothing in such a file shows which environment it describes. For example, the file that was taken for production must not give
 * its three zones to staging. It is therefore used only if there is one environment, or if its path names the chosen one.
 */
import { posix } from "node:path";
import type { Omission } from "../../../base/problem.ts";
import { normalised } from "../../../repository/discovery/scan.ts";
import { remarkOn } from "../../../repository/discovery/unused.ts";
import { mayHaveWorkload } from "../../../repository/exclusions.ts";
import type { RenderedRepository } from "../../../repository/repository.ts";
import { environmentOfPath, isSameEnvironment, testFolderOf } from "../../../scenario/sources/names.ts";
import { isExample } from "../../../scenario/sources/stages.ts";

/** `files` were found below `input`. */
export function unnamedClusterFiles(
  files: readonly string[],
  environment: string,
  { environments, root }: RenderedRepository,
  input: string,
): { readonly paths: readonly string[]; readonly unread: readonly Omission[] } {
  const folder = normalised(input);
  const isOnlyEnvironment =
    environments.filter(({ releases }) => releases.some(mayHaveWorkload)).length === 1;
  const fitting = files.filter((file) => {
    if (isExample(posix.relative(folder, file)) || testFolderOf(file, [folder]) !== undefined) return false;
    const named = environmentOfPath(posix.relative(root, file));
    return named === undefined ? isOnlyEnvironment : isSameEnvironment(named, environment);
  });
  const paths = fitting.length === 1 ? fitting : [];
  const reason = "it may describe another cluster; to use its nodes, pass it to init beside the repository";
  return {
    paths,
    unread: files.filter((file) => !paths.includes(file)).map((file) => remarkOn(file, reason)),
  };
}
