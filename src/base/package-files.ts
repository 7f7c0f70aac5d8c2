/** Locates files that ship with the package. The caller may run from a bundle, from compiled modules or from source. */
import { existsSync, readFileSync } from "node:fs";
import { assert } from "./assert.js";

const PACKAGE_ROOT = findPackageRoot();

/** Returns the URL of a file in this package. `path` is relative to the folder that holds package.json. */
export function packageFile(path: string): URL {
  return new URL(path, PACKAGE_ROOT);
}

/** The file that `bin` in package.json names. */
export function commandFile(): URL {
  return packageFile("dist/cli/main.js");
}

/** A file of the build that is running, even if a later build has replaced it in `dist` (tools/build/publish.mjs). */
export function builtFile(path: string): URL {
  const builds = packageFile("dist/builds/").href;
  const id = import.meta.url.startsWith(builds)
    ? import.meta.url.slice(builds.length).split("/")[0]
    : readFileSync(existing(packageFile("dist/current-build")), "utf8").trim();
  return existing(new URL(`${id}/${path}`, builds));
}

function existing(file: URL): URL {
  assert(existsSync(file), `${file.pathname} is missing: the package is not built (npm run build)`);
  return file;
}

function findPackageRoot(): URL {
  let folder = new URL(".", import.meta.url);
  while (!existsSync(new URL("package.json", folder))) {
    const parent = new URL("..", folder);
    assert(parent.href !== folder.href, `no package.json above ${import.meta.url}`);
    folder = parent;
  }
  return folder;
}
