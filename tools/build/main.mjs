/** Writes `dist`, the published part of the package. Without `--light`, it needs the declarations that `tsc` writes to `build`. */
import { fileURLToPath } from "node:url";
import { writeCodeCaches } from "./code-cache.mjs";
import { publish } from "./publish.mjs";
import { STAGING } from "./staging.mjs";

const isLight = process.argv.includes("--light");
await Promise.all([
  import("./bundle-command.mjs"),
  import("./bundle-report.mjs"),
  import("./bundle-browser.mjs"),
  import(isLight ? "./source-types.mjs" : "./declarations.mjs"),
]);
if (!isLight) await import("./opening-result.mjs");
writeCodeCaches(publish(STAGING, fileURLToPath(new URL("../../dist", import.meta.url))));
