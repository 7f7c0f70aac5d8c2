/**
 * Bundles the CLI, the library and the modules that worker threads load. Loading hundreds of separate modules
 * would add a third of a second to the start of each command and each worker. The npm dependencies are not
 * bundled.
 */

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { STAGING } from "./staging.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

const { metafile } = await build({
  absWorkingDir: root,
  // One build for all entry points, so that they share a single copy of each module.
  entryPoints: [
    { in: "src/index.ts", out: "index" },
    { in: "src/app/cli/main.ts", out: "cli/main" },
    { in: "src/experiments/runner/worker.ts", out: "workers/worker" },
    { in: "src/experiments/runner/task.ts", out: "workers/task" },
    { in: "src/check/trials/task.ts", out: "workers/trials" },
    { in: "src/placement/sampling/task.ts", out: "workers/sampling" },
    { in: "src/placement/pools/task.ts", out: "workers/node-counts" },
    { in: "src/policies/programs/pipes.ts", out: "workers/pipes" },
  ],
  outdir: STAGING.code,
  chunkNames: "chunks/[name]-[hash]",
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  packages: "external",
  // `npm start` must also work on this version (CONTRIBUTING.md).
  target: "node20.19",
  charset: "utf8",
  logLevel: "warning",
  metafile: true,
});

// The cache of trial results uses this hash to tell builds apart.
const hash = createHash("sha256");
for (const path of Object.keys(metafile.outputs).sort()) hash.update(readFileSync(join(root, path)));
writeFileSync(join(STAGING.code, "code.sha256"), `${hash.digest("hex")}\n`);
