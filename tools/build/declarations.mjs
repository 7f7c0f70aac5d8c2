/** Copies to `dist` the type declarations that the library's entry point refers to, directly or indirectly. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { STAGING } from "./staging.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const RELATIVE_IMPORT = /(?:from |import\()"(\.[^"]+)\.ts"/g;

const modules = new Set(["index"]);
for (const module of modules) {
  const text = readFileSync(join(root, "build/types/src", `${module}.d.ts`), "utf8");
  for (const [, path] of text.matchAll(RELATIVE_IMPORT)) modules.add(join(dirname(module), path));
  const target = join(STAGING, `${module}.d.ts`);
  mkdirSync(dirname(target), { recursive: true });
  // A published declaration refers to others as JavaScript does, so that any project can use it.
  writeFileSync(
    target,
    text.replace(RELATIVE_IMPORT, (found) => found.replace(/ts"$/, 'js"')),
  );
}
