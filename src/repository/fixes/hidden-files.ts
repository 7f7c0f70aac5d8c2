/**
 * Asks Git which files it does not store as plain text. An edit of an ignored file would make the next local run pass, but
 * could not be committed, so production would stay as it is.
 */
import { resolve } from "node:path";
import { askGit } from "../render/programs.ts";
import { remembered } from "../render/repository-files.ts";

/** Returns a subject and a verb, such as "Git ignores", or undefined for a plain file. */
export type HiddenBy = (file: string) => string | undefined;

/** `folders` are those that the user has named. All paths start at `cwd`. */
export function hiddenFiles(root: string, folders: readonly string[], cwd: string): HiddenBy {
  const ask = (question: readonly string[], path: string): string =>
    askGit(resolve(cwd, root), [...question, "--", resolve(cwd, path)]);
  const isIgnored = remembered((path: string) => ask(["check-ignore"], path) !== "");
  return remembered((file: string) => {
    // In a scratch folder, every file is ignored, and none is meant to be committed.
    if (isIgnored(file)) return folders.every(isIgnored) ? undefined : "Git ignores";
    return /: git-crypt\S*$/m.test(ask(["check-attr", "filter"], file)) ? "git-crypt encrypts" : undefined;
  });
}
