/** Finds the commit that a pull request is compared with, and fetches what actions/checkout has left out of it. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

/**
 * Returns undefined for other events, and with a warning if the commit is not available. The check then fails on every
 * finding, which is the stricter choice.
 */
export function targetCommit(paths) {
  const { GITHUB_EVENT_NAME: name, GITHUB_EVENT_PATH: file, GITHUB_SHA: merged } = process.env;
  // pull_request_target checks out the target by default, which would be compared with itself.
  if (name !== "pull_request" && name !== "merge_group") return undefined;
  const event = JSON.parse(readFileSync(file, "utf8"));
  const [root, ...others] = new Set(
    (paths.length === 0 ? ["."] : paths).map((path) => workTreeOf(resolve(path))),
  );
  if (root === undefined || others.length > 0) return unavailable("the paths are not in one Git repository");
  const git = (...args) => {
    const { status, stdout } = spawnSync("git", ["-C", root, ...args], { encoding: "utf8" });
    return status === 0 ? stdout.trim() : undefined;
  };
  const head = git("rev-parse", "HEAD");
  if (head === undefined) return unavailable("Git cannot read the repository");
  const parents =
    git("cat-file", "commit", head)
      .split("\n\n")[0]
      .match(/(?<=^parent )\w+$/gm) ?? [];
  // GitHub merges a pull request into the newest commit of its target, which can be newer than the one in the event.
  const isTestMerge = name === "pull_request" && head === merged && parents.length === 2;
  const target = isTestMerge ? parents[0] : (event.pull_request?.base.sha ?? event.merge_group.base_sha);
  const isParent = parents.includes(target);
  const isUsable = () =>
    (isParent ? git("cat-file", "-e", target) : git("merge-base", target, head)) !== undefined;
  if (!isUsable()) {
    const isShallow = git("rev-parse", "--is-shallow-repository") === "true";
    const depth = isShallow ? [isParent ? "--depth=1" : "--unshallow"] : [];
    git(
      "fetch",
      "--no-tags",
      "--no-recurse-submodules",
      ...depth,
      "origin",
      target,
      ...(isParent ? [] : [head]),
    );
  }
  if (!isUsable()) return unavailable("it could not be fetched; set fetch-depth: 0 for actions/checkout");
  // A partial clone has the commit without its files, and fetches them when they are read.
  if (git("config", "remote.origin.promisor") === "true") {
    const base = isParent ? target : git("merge-base", target, head);
    if (spawnSync("git", ["-C", root, "archive", base], { stdio: "ignore" }).status !== 0)
      return unavailable("its files could not be fetched");
  }
  return target;
}

function workTreeOf(path) {
  if (existsSync(join(path, ".git"))) return path;
  return path === dirname(path) ? undefined : workTreeOf(dirname(path));
}

function unavailable(reason) {
  console.log(`::warning::Seatrial does not compare with the target branch, because ${reason}.`);
  return undefined;
}
