/**
 * Bundles the command, the library and the modules that worker threads load. Reading hundreds of separate modules
 * would cost each command and each worker a third of a second. Dependencies stay outside the bundles.
 */
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("../..", import.meta.url));
const RUNNER = "src/analysis/runner";
const workerModules = readdirSync(`${root}${RUNNER}`).filter((name) =>
  /^(worker|run-.*cell)\.ts$/.test(name),
);

await build({
  absWorkingDir: root,
  // One build for all entry points, so that they share a single copy of each module.
  entryPoints: [
    { in: "src/index.ts", out: "index" },
    { in: "src/app/cli/main.ts", out: "cli/main" },
    ...workerModules.map((name) => ({
      in: `${RUNNER}/${name}`,
      out: `workers/${name.replace(/\.ts$/, "")}`,
    })),
  ],
  outdir: "dist",
  chunkNames: "chunks/[name]-[hash]",
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  packages: "external",
  target: "node20",
  charset: "utf8",
  logLevel: "warning",
});
