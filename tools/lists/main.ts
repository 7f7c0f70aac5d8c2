/** Writes the generated lists of `src`. `npm run docs` runs this first, because the manual is generated from them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { generatedLists, ROOT } from "./lists.ts";

for (const [path, text] of generatedLists()) {
  mkdirSync(dirname(join(ROOT, path)), { recursive: true });
  writeFileSync(join(ROOT, path), text);
}
