/**
 * Writes `dist`, the published part of the package. Without `--light`, it needs the declarations that `tsc` writes to
 * `build/types`. ensure.mjs lets only one build run at a time.
 */
import { mkdirSync, renameSync, rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { writeCodeCaches } from "./code-cache.mjs";
import { SCRATCH, STAGING } from "./staging.mjs";

const DIST = fileURLToPath(new URL("../../dist", import.meta.url));

for (const folder of [STAGING, SCRATCH]) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
}
const isLight = process.argv.includes("--light");
await Promise.all([
  import("./bundle-command.mjs"),
  import("./bundle-report.mjs"),
  import("./bundle-browser.mjs"),
  import(isLight ? "./source-types.mjs" : "./declarations.mjs"),
]);
if (!isLight) await import("./opening-result.mjs");
rmSync(DIST, { recursive: true, force: true });
renameSync(STAGING, DIST);
writeCodeCaches(DIST);
