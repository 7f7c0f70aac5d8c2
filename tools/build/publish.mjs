/**
 * Moves a finished build into `dist` without disturbing the commands that run from there.
 *
 * A command loads chunks, worker threads and the report's script long after it has started, and they must come from its
 * own build. The code of each build therefore gets a folder in `dist/builds`, named after its hash. The entry points
 * only import from that folder, and are replaced last. Each file is replaced by a rename, and only if it differs, so
 * builds need no lock, and a repeated build changes nothing.
 */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, sep } from "node:path";

/** A replaced build is kept for this long, and the most recent ones for longer, because a study can run for days. */
const KEPT_MS = 24 * 60 * 60 * 1000;
const KEPT_BUILDS = 5;

/** `code` and `files` are the folders of staging.mjs. Returns the folder of the published code. */
export function publish({ code, files }, dist) {
  const id = hashOf(code);
  const pointer = join(dist, "current-build");
  const previous = existsSync(pointer) ? readFileSync(pointer, "utf8").trim() : id;
  writeEntryPoints(files, id);
  const names = new Set([...filesBelow(files), ".npmignore"]);
  const obsolete = existsSync(dist) ? filesBelow(dist, "builds").filter((name) => !names.has(name)) : [];
  writeNpmIgnore(files, id, obsolete);
  moveChanged(code, join(dist, "builds", id));
  moveChanged(files, dist);
  // The modification time of a build's folder records when it was last the current build.
  const replaced = join(dist, "builds", previous);
  if (previous !== id && existsSync(replaced)) utimesSync(replaced, new Date(), new Date());
  removeOldBuilds(join(dist, "builds"), id);
  removeOldFiles(dist, obsolete);
  return join(dist, "builds", id);
}

function writeEntryPoints(folder, id) {
  const texts = {
    "cli/main.js": `#!/usr/bin/env node\nimport "../builds/${id}/cli/main.js";\n`,
    "index.js": `export * from "./builds/${id}/index.js";\n`,
    "workers/task.js": `export * from "../builds/${id}/workers/task.js";\n`,
    // Modules that are not bundled, as in tests, find the build here (src/base/package-files.ts).
    "current-build": `${id}\n`,
  };
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: text.startsWith("#!") ? 0o777 : 0o666 });
  }
}

/** Makes `npm pack` leave out the replaced builds, and the files that only they wrote. */
function writeNpmIgnore(folder, id, obsolete) {
  const lines = ["/builds/*", `!/builds/${id}`, ...obsolete.map((name) => `/${name.replaceAll(sep, "/")}`)];
  writeFileSync(join(folder, ".npmignore"), `${lines.join("\n")}\n`);
}

function moveChanged(from, to) {
  for (const name of filesBelow(from)) {
    const [source, target] = [join(from, name), join(to, name)];
    if (existsSync(target) && readFileSync(target).equals(readFileSync(source))) continue;
    mkdirSync(dirname(target), { recursive: true });
    renameSync(source, target);
  }
}

function removeOldBuilds(folder, current) {
  const replaced = readdirSync(folder)
    .filter((id) => id !== current)
    .map((id) => join(folder, id))
    .sort((a, b) => modifiedMs(b) - modifiedMs(a));
  for (const path of replaced.slice(KEPT_BUILDS).filter(isOld))
    rmSync(path, { recursive: true, force: true });
}

/** Removes what only earlier builds wrote, such as the declarations of a deleted module. */
function removeOldFiles(dist, obsolete) {
  for (const path of obsolete.map((name) => join(dist, name)).filter(isOld)) rmSync(path, { force: true });
}

function isOld(path) {
  return Date.now() - modifiedMs(path) > KEPT_MS;
}

/** Another build may have removed the file. */
function modifiedMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

function hashOf(folder) {
  const hash = createHash("sha256");
  for (const name of filesBelow(folder))
    hash.update(name.replaceAll(sep, "/")).update(readFileSync(join(folder, name)));
  return hash.digest("hex").slice(0, 12);
}

/** Returns sorted paths relative to `folder`, without those below its entry `skipped`. */
function filesBelow(folder, skipped) {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== skipped)
    .flatMap((entry) =>
      entry.isDirectory()
        ? filesBelow(join(folder, entry.name)).map((name) => join(entry.name, name))
        : entry.name,
    )
    .sort();
}
