/**
 * Bundles the code that Node.js runs. The commands and the worker threads each get one script with their dependencies,
 * for which V8 can keep a code cache (src/app/cli/start/load-script.ts). The library and the small files that load those
 * scripts are ES modules, which import their dependencies from node_modules.
 */

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { asAscii, withPatternsAsStrings } from "./ascii.mjs";
import { STAGING } from "./staging.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

const NODE_OPTIONS = {
  absWorkingDir: root,
  outdir: STAGING,
  bundle: true,
  platform: "node",
  target: "node26",
  logLevel: "warning",
};

const withImportInHost = {
  name: "import-in-host",
  setup({ onLoad }) {
    onLoad({ filter: /[/\\]src[/\\]base[/\\]import-module\.ts$/ }, () => ({
      contents: "export const importModule = importInHost;",
    }));
  },
};

const files = (await Promise.all([bundleModules(), bundleScripts()])).flat();

// The cache of trial results uses this hash to tell builds apart.
const hash = createHash("sha256");
for (const path of files.sort()) hash.update(readFileSync(path));
writeFileSync(join(STAGING, "code.sha256"), `${hash.digest("hex")}\n`);

/** Returns the files that it has written. */
async function bundleModules() {
  const { metafile } = await build({
    ...NODE_OPTIONS,
    // One build for all entry points, so that they share a single copy of each module.
    entryPoints: [
      { in: "src/index.ts", out: "index" },
      { in: "src/app/cli/main.ts", out: "cli/main" },
      { in: "src/app/cli/v8-flags.ts", out: "cli/v8-flags" },
      { in: "src/app/cli/start/load-script.ts", out: "cli/load-script" },
      { in: "src/app/cli/start/worker-main.ts", out: "workers/worker" },
      { in: "src/experiments/runner/task.ts", out: "workers/task" },
      { in: "src/policies/programs/pipes.ts", out: "workers/pipes" },
    ],
    chunkNames: "chunks/[name]-[hash]",
    splitting: true,
    format: "esm",
    packages: "external",
    charset: "utf8",
    metafile: true,
  });
  return Object.keys(metafile.outputs).map((path) => join(root, path));
}

/** Returns the files that it has written. A module that is imported on demand still runs only then. */
async function bundleScripts() {
  const { outputFiles } = await build({
    ...NODE_OPTIONS,
    entryPoints: [
      { in: "src/app/cli/start/command-script.ts", out: "scripts/command" },
      { in: "src/app/cli/start/worker-script.ts", out: "scripts/worker" },
    ],
    format: "cjs",
    // These two load further files of their packages.
    external: ["jiti", "highs"],
    banner: { js: '(function (module, require, scriptUrl, importInHost) {\n"use strict";' },
    footer: { js: "})" },
    define: { "import.meta.url": "scriptUrl" },
    supported: { "dynamic-import": false },
    logOverride: { "unsupported-dynamic-import": "error" },
    plugins: [withImportInHost, withPatternsAsStrings],
    write: false,
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, asAscii(text));
  }
  return outputFiles.map(({ path }) => path);
}
