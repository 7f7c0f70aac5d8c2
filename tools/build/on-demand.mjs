/**
 * Decides whether a build is needed, and which kind. Several scripts may ask at once. They share the folder
 * `build`, so one script builds while the others wait for its lock.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

/** The shipped scenarios are embedded in the web page. */
const SOURCE_FOLDERS = ["src", "tools/build", "scenarios"];
const SOURCE_FILES = ["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"];
const POLL_MS = 200;
/** No build takes this long, so another process has reused the ID in such a lock. */
const LOCK_AGE_MAX_MS = 15 * 60 * 1000;

/** Calls `build` unless the build in `root` is current. Both functions return whether they succeeded. */
export async function buildOnDemand(root, { light = false, force = false }, build) {
  const [lock, started, completeMark, lightMark] = ["lock", "started", "finished", "finished-light"].map(
    (name) => join(root, "build", name),
  );
  const isNeeded = () => force || !isCurrent(root, light ? [lightMark, completeMark] : [completeMark]);
  if (!isNeeded()) return true;
  mkdirSync(join(root, "build"), { recursive: true });
  while (!tryLock(lock)) await setTimeout(POLL_MS);
  try {
    if (!isNeeded()) return true;
    for (const mark of [completeMark, lightMark]) rmSync(mark, { force: true });
    // The mark keeps the time of the start, so that an edit during the build makes it outdated.
    writeFileSync(started, "");
    if (!(await build())) return false;
    renameSync(started, light ? lightMark : completeMark);
    return true;
  } finally {
    rmSync(lock, { force: true });
  }
}

/**
 * Tells from npm's variables whether `prepare` runs for use in the clone itself. npm also runs it to pack the folder or
 * to install it elsewhere. For a Git URL it runs `npm install` in a temporary clone, with _PACOTE_NO_PREPARE_
 * (pacote, lib/git.js).
 */
export function isUsedInPlace(root, env) {
  const prefix = env.npm_config_local_prefix ?? "";
  return (
    ["ci", "install", "link"].includes(env.npm_command) &&
    // A project that is linked to this clone may rely on the types of an earlier complete build.
    !existsSync(join(root, "build/finished")) &&
    env.npm_config_global !== "true" &&
    env.npm_config_location !== "global" &&
    env._PACOTE_NO_PREPARE_ === undefined &&
    existsSync(prefix) &&
    realpathSync(prefix) === realpathSync(root)
  );
}

function isCurrent(root, marks) {
  const builtMs = Math.max(...marks.map(modifiedMs));
  // Folders are included, because deleting a file only changes its folder.
  const below = SOURCE_FOLDERS.filter((folder) => existsSync(join(root, folder))).flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((path) => join(folder, path)),
  );
  return (
    existsSync(join(root, "dist/cli/main.js")) &&
    [...SOURCE_FILES, ...SOURCE_FOLDERS, ...below].every((path) => modifiedMs(join(root, path)) < builtMs)
  );
}

function tryLock(lock) {
  try {
    writeFileSync(lock, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
    if (isAbandoned(lock)) rmSync(lock, { force: true });
    return false;
  }
}

/** A build that is stopped with Ctrl-C leaves its lock behind. */
function isAbandoned(lock) {
  try {
    if (Date.now() - statSync(lock).mtimeMs > LOCK_AGE_MAX_MS) return true;
    // Signal 0 only tests whether the process exists.
    process.kill(Number(readFileSync(lock, "utf8")), 0);
    return false;
  } catch (error) {
    return error.code === "ESRCH";
  }
}

function modifiedMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
