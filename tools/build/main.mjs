/** Writes `dist`, the published part of the package: bundles and type declarations. It runs after `tsc` has written `build`. */
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { publish } from "./publish.mjs";
import { STAGING } from "./staging.mjs";

await Promise.all([
  import("./bundle-command.mjs"),
  import("./bundle-report.mjs"),
  import("./bundle-browser.mjs"),
  import("./declarations.mjs"),
]);
await import("./opening-result.mjs");
publish(STAGING, fileURLToPath(new URL("../../dist", import.meta.url)));

// test/build.ts reads this file's modification time to see whether the build is current.
writeFileSync(new URL("../../build/finished", import.meta.url), `${new Date().toISOString()}\n`);
