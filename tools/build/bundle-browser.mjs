/**
 * Makes dist/seatrial.html: the simulator as one page. The engine is bundled for a Web Worker, with shims in place of what needs
 * Node.js (src/app/web/shims); the page carries it as text, the shipped scenarios beside it.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = fileURLToPath(new URL("../..", import.meta.url));
const shims = join(root, "src/app/web/shims");

/** Modules by the end of their path, and what stands in their place. */
const SHIMS = [
  [/^node:fs$/, "fs.ts"],
  [/^node:path$/, "path.ts"],
  [/^node:util$/, "util.ts"],
  [/\/policies\/load\.js$/, "policies.ts"],
  [/\/pool\.js$/, "pool.ts"],
];

const withShims = {
  name: "shims",
  setup({ onResolve }) {
    for (const [filter, file] of SHIMS) onResolve({ filter }, () => ({ path: join(shims, file) }));
  },
};

async function bundled(entry, options = {}) {
  const { outputFiles } = await build({
    entryPoints: [join(root, entry)],
    write: false,
    bundle: true,
    minify: true,
    format: "iife",
    platform: "browser",
    target: "es2022",
    charset: "utf8",
    legalComments: "eof",
    logLevel: "warning",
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

/** JSON that no parser of HTML takes for markup. */
function data(id, value) {
  return `<script type="application/json" id="${id}">${JSON.stringify(value).replaceAll("<", "\\u003c")}</script>\n`;
}

const [engine, page] = await Promise.all([
  // zod would try whether it may compile code, which the page forbids.
  bundled("src/app/web/engine.ts", {
    plugins: [withShims],
    banner: { js: "globalThis.__zod_globalConfig = { jitless: true };" },
  }),
  bundled("src/app/web/page/main.ts"),
]);
const scenarios = filesBelow("")
  .sort()
  .map((path) => ({ path, text: readFileSync(join(root, "scenarios", path), "utf8") }));
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
// No request to anywhere, whatever a text in the page says.
const rules =
  "default-src 'none'; script-src 'unsafe-inline' blob:; worker-src blob:; style-src 'unsafe-inline'; img-src data:";
mkdirSync(join(root, "dist"), { recursive: true });
writeFileSync(
  join(root, "dist/seatrial.html"),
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
<noscript>This page is a program: it needs JavaScript, and sends nothing anywhere.</noscript>
<main></main>
${data("engine", engine)}${data("scenarios", scenarios)}<script>${page.replaceAll("</script", "<\\/script")}</script>
</body>
</html>
`,
);
