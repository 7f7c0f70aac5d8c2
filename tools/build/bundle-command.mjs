/**
 * Bundles the CLI, the library and the modules that worker threads load. Loading hundreds of separate modules
 * would add a third of a second to the start of each command and each worker. The npm dependencies are not
 * bundled.
 */
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("../..", import.meta.url));

await build({
  absWorkingDir: root,
  // One build for all entry points, so that they share a single copy of each module.
  entryPoints: [
    { in: "src/index.ts", out: "index" },
    { in: "src/app/cli/main.ts", out: "cli/main" },
    { in: "src/analysis/runner/worker.ts", out: "workers/worker" },
    { in: "src/analysis/runner/task.ts", out: "workers/task" },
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
