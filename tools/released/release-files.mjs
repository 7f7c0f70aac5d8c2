/** Reads the files of a released commit from the Git history. */
import { execFileSync } from "node:child_process";

function git(...args) {
  return execFileSync("git", args, { maxBuffer: 1 << 28, stdio: "pipe" });
}

export function isInHistory(commit) {
  try {
    git("cat-file", "-e", `${commit}^{commit}`);
    return true;
  } catch {
    return false;
  }
}

/** Returns the paths that match, ordered by the first group of the pattern. */
export function filesOf(commit, pattern) {
  const keyOf = (path) => pattern.exec(path)[1];
  const paths = git("ls-tree", "-r", "--name-only", commit).toString().split("\n");
  return paths.filter((path) => pattern.test(path)).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

export function textOf(commit, path) {
  return git("show", `${commit}:${path}`).toString();
}

export function extract(commit, paths, folder) {
  execFileSync("tar", ["x", "-C", folder], { input: git("archive", commit, ...paths) });
}
