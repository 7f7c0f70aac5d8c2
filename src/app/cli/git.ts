/**
 * Reads commits with Git's plumbing commands. Unlike `git checkout`, `git worktree` and `git archive`, these run no
 * hook or filter, and they leave the work tree and the index alone.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";

const MODES = { link: "120000", submodule: "160000" };
/** The files that are read at once, which bounds the memory for a large repository. */
const BATCH_COUNT = 2_000;

/** Returns the nearest folder at or above `path` that is the root of a work tree. */
export function workTreeOf(path: string): string | undefined {
  const folder = resolve(path);
  if (existsSync(join(folder, ".git"))) return folder;
  return folder === dirname(folder) ? undefined : workTreeOf(dirname(folder));
}

export function isInside(root: string, path: string): boolean {
  const below = relative(root, path);
  return below.split(sep)[0] !== ".." && !isAbsolute(below);
}

/**
 * Returns the commit at which HEAD left `ref`, so that later commits on `ref` are not taken for part of the change.
 * Returns undefined for HEAD before the first commit.
 */
export function mergeBase(root: string, ref: string): string | undefined {
  const { ok, output, error } = git(root, ["rev-parse", "--is-shallow-repository"]);
  if (!ok) throw new BadInput([`--base: expected a repository that Git can read (${error})`]);
  const isShallow = String(output).trim() === "true";
  const commit = answer(root, "rev-parse", "--verify", "--quiet", `${ref}^{commit}`);
  if (commit === undefined && ref === "HEAD") return undefined;
  const fetch = `git fetch ${isShallow ? "--unshallow " : ""}origin BRANCH:refs/remotes/origin/BRANCH`;
  if (commit === undefined || commit.startsWith("^"))
    throw new BadInput([
      `--base: expected a branch, tag or commit of this clone, got "${ref}"; to use origin/BRANCH, run "${fetch}"`,
    ]);
  // A shallow clone hides the parents of HEAD from merge-base, although the commit names them.
  const [header = ""] = (answer(root, "cat-file", "commit", "HEAD") ?? "").split("\n\n");
  const base = header.includes(`\nparent ${commit}`) ? commit : answer(root, "merge-base", commit, "HEAD");
  if (base !== undefined) return base;
  const advice = isShallow ? '; the clone is shallow, so run "git fetch --unshallow" first' : "";
  throw new BadInput([`--base: expected a commit that shares history with HEAD, got "${ref}"${advice}`]);
}

/** Writes the files of a commit to `target`, with the submodules that are checked out below `root`. Returns their paths. */
export function exportCommit(root: string, commit: string, target: string, warn: Warn): string[] {
  const entries = treeOf(root, commit);
  const blobs = entries.filter(({ mode }) => mode !== MODES.submodule);
  for (const folder of new Set(entries.map(({ path }) => dirname(path))))
    mkdirSync(join(target, folder), { recursive: true });
  const links = new Map<string, string>();
  for (let start = 0; start < blobs.length; start += BATCH_COUNT) {
    const batch = blobs.slice(start, start + BATCH_COUNT);
    const { ok, output } = git(root, ["cat-file", "--batch"], batch.map(({ id }) => `${id}\n`).join(""));
    let offset = 0;
    for (const { mode, path } of batch) {
      const first = output.indexOf("\n", offset) + 1;
      const [, type, size] = output.toString("utf8", offset, first).split(" ");
      if (!ok || type !== "blob") throw incomplete(commit);
      const content = output.subarray(first, first + Number(size));
      offset = first + content.length + 1;
      if (mode === MODES.link) links.set(path, String(content));
      else writeFileSync(join(target, path), content);
    }
  }
  for (const { path, id } of entries.filter(({ mode }) => mode === MODES.submodule)) {
    const folder = join(root, path);
    mkdirSync(join(target, path), { recursive: true });
    if (workTreeOf(folder) !== folder) continue;
    if (git(folder, ["cat-file", "-e", id]).ok) exportCommit(folder, id, join(target, path), warn);
    else warn(`${relative(".", folder)}: warning: the base lacks this submodule; fetch its commit ${id}`);
  }
  // Links come last, so that no file is written through one. One that leaves the repository is no part of the commit.
  for (const [path, text] of links) {
    const folder = dirname(join(root, path));
    const destination = resolve(folder, text);
    if (isInside(root, destination)) symlinkSync(relative(folder, destination) || ".", join(target, path));
  }
  return blobs.map(({ path }) => path);
}

function treeOf(root: string, commit: string): { mode: string; id: string; path: string }[] {
  const { ok, output } = git(root, ["ls-tree", "-r", "-z", "--full-tree", commit]);
  if (!ok) throw incomplete(commit);
  return [...String(output).matchAll(/(\d+) \w+ (\w+)\t([^\0]+)\0/g)]
    .map(([, mode = "", id = "", path = ""]) => ({ mode, id, path }))
    .filter(({ path }) => !path.split(/[/\\]/).some((name) => /^(\.\.|\.git)$/i.test(name)));
}

function incomplete(commit: string): BadInput {
  return new BadInput([
    `--base: expected all files of the commit, but this clone lacks some; in a partial clone, "git archive ${commit} > /dev/null" fetches them`,
  ]);
}

function answer(root: string, ...args: string[]): string | undefined {
  const { ok, output } = git(root, args);
  return ok ? String(output).trim() : undefined;
}

function git(root: string, args: readonly string[], input = "") {
  // In a hook, these variables would make Git ignore the folder.
  const { GIT_DIR, GIT_WORK_TREE, GIT_INDEX_FILE, ...inherited } = process.env;
  // A partial clone fetches missing objects on demand. Older versions of Git only know the second variable.
  const env = { ...inherited, GIT_NO_LAZY_FETCH: "1", GIT_ALLOW_PROTOCOL: "" };
  const flags = ["-C", root, "--no-replace-objects", "-c", "core.fsmonitor="];
  const { error, status, stdout, stderr } = spawnSync("git", [...flags, ...args], {
    env,
    input,
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status === null)
    throw new BadInput([`--base: expected git on the PATH (${error?.message ?? "it was stopped"})`]);
  return { ok: status === 0, output: stdout, error: String(stderr).trim().split("\n")[0] };
}
