/** Locates files that ship with the package. The caller may run from a bundle or from the source. */
import { existsSync } from "node:fs";
import { assert } from "./assert.ts";

const PACKAGE_ROOT = findPackageRoot();

/** Returns the URL of a file in this package. `path` is relative to the folder that holds package.json. */
export function packageFile(path: string): URL {
  return new URL(path, PACKAGE_ROOT);
}

/** The file that `bin` in package.json names. */
export function commandFile(): URL {
  return packageFile("dist/cli/main.js");
}

/** A file in `dist` that must exist. */
export function builtFile(path: string): URL {
  const file = packageFile(`dist/${path}`);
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
