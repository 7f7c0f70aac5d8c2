/**
 * Builds dist/seatrial.html, the simulator as a single web page. The engine is bundled for a Web Worker, with
 * shims (src/app/web/shims) replacing the modules that need Node.js. The page embeds that bundle and the
 * shipped scenarios as text.
 */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { BROWSER_OPTIONS, dataElement, pageScript } from "./page-script.mjs";
import { STAGING } from "./staging.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const shims = join(root, "src/app/web/shims");

/** Patterns of import paths, each with the shim that replaces the module. */
const SHIMS = [
  [/^node:path$/, "path.ts"],
  [/^node:zlib$/, "zlib.ts"],
  [/^node:(?:crypto|os|url|util|v8)$/, "node.ts"],
  [/\/(?:package-files|base\/version)\.ts$/, "package.ts"],
  [/\/policies\/load\.ts$/, "policies.ts"],
  [/\/policy-plans\.ts$/, "policy-plans.ts"],
  [/\/pool\.ts$/, "pool.ts"],
  [/\/checkout\.ts$/, "checkout.ts"],
  [/\/lazy-dependencies\.ts$/, "lazy-dependencies.ts"],
  [/\/xlsx-thread\.ts$/, "xlsx-thread.ts"],
];

/** Modules that write results are in the bundle too. They may import any function of node:fs, but never call it there. */
const FS_MODULE = `export * from "./fs.ts";
export { ${Object.keys(await import("node:fs"))
  .filter((name) => /^[a-z]+[A-Z]/.test(name) && name !== "existsSync" && name !== "statSync")
  .map((name) => `unavailable as ${name}`)} } from "./unavailable.ts";`;

const withShims = {
  name: "shims",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:fs$/ }, ({ path }) => ({ path, namespace: "fs" }));
    onLoad({ filter: /^/, namespace: "fs" }, () => ({ contents: FS_MODULE, resolveDir: shims }));
    for (const [filter, file] of SHIMS) onResolve({ filter }, () => ({ path: join(shims, file) }));
    // esbuild adds "use strict" only to files that it has resolved itself. If a shim could be reached in both ways, the
    // faster import would decide, and two builds of the same source would differ.
    onResolve({ filter: /^\.(?:\/shims)?\/[\w-]+\.ts$/ }, ({ path, resolveDir }) => {
      const file = join(resolveDir, path);
      return dirname(file) === shims ? { path: file } : undefined;
    });
    // Two modules are called files.ts, so this one is identified by its whole path.
    onResolve({ filter: /\/files\.ts$/ }, ({ path, resolveDir }) =>
      join(resolveDir, path) === join(root, "src/experiments/input/files.ts")
        ? { path: join(shims, "user-files.ts") }
        : undefined,
    );
  },
};

async function bundled(entry, options) {
  const { outputFiles } = await build({
    ...BROWSER_OPTIONS,
    entryPoints: [entry],
    ...options,
  });
  return outputFiles[0].text;
}

function filesBelow(folder) {
  return readdirSync(join(root, "scenarios", folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder === "" ? entry.name : `${folder}/${entry.name}`;
    return entry.isDirectory() ? filesBelow(path) : [path];
  });
}

const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const [engine, page] = await Promise.all([
  // Without this setting zod probes for `eval`, which the page's Content-Security-Policy forbids.
  bundled("src/app/web/engine.ts", {
    plugins: [withShims],
    alias: { "csv-stringify/sync": "csv-stringify/browser/esm/sync" },
    define: { PACKAGE_VERSION: JSON.stringify(version) },
    banner: { js: "globalThis.__zod_globalConfig = { jitless: true };" },
  }),
  pageScript("src/app/web/page/main.tsx"),
]);
const scenarios = filesBelow("")
  .sort()
  .map((path) => ({ path, text: readFileSync(join(root, "scenarios", path), "utf8") }));
// This Content-Security-Policy forbids the page to make network requests, whatever the loaded files contain.
const rules =
  "default-src 'none'; script-src 'unsafe-inline' blob:; worker-src blob:; style-src 'unsafe-inline'; img-src data:";
writeFileSync(
  join(STAGING, "seatrial.html"),
  `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${rules}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Seatrial</title>
</head>
<body data-version="${version}">
<noscript>This page runs the simulator in your browser, so it needs JavaScript. It makes no network requests.</noscript>
<div id="app"></div>
${dataElement("engine", engine)}${dataElement("scenarios", scenarios)}<script>${page.replaceAll("</script", "<\\/script")}</script>
</body>
</html>
`,
);
