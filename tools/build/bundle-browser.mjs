/**
 * Builds dist/seatrial.html, the simulator as a single web page. The engine is bundled for a Web Worker, with
 * shims (src/app/web/shims) replacing the modules that need Node.js. The page embeds that bundle and the
 * shipped scenarios as text.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { deflateSync, strToU8 } from "fflate";
import { BROWSER_OPTIONS, pageScript } from "./page-script.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const shims = join(root, "src/app/web/shims");

/** Patterns of import paths, each with the shim that replaces the module. */
const SHIMS = [
  [/^node:fs$/, "fs.ts"],
  [/^node:path$/, "path.ts"],
  [/^node:util$/, "util.ts"],
  [/\/policies\/load\.js$/, "policies.ts"],
  [/\/pool\.js$/, "pool.ts"],
  [/\/lazy-dependencies\.js$/, "lazy-dependencies.ts"],
];

const withShims = {
  name: "shims",
  setup({ onResolve }) {
    for (const [filter, file] of SHIMS) onResolve({ filter }, () => ({ path: join(shims, file) }));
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

/** Embeds JSON in the page. `<` is escaped, so that the HTML parser cannot read any of it as markup. */
function data(id, value) {
  return `<script type="application/json" id="${id}">${JSON.stringify(value).replaceAll("<", "\\u003c")}</script>\n`;
}

/** Compression shrinks the time zone data from 730 kB to about 50 kB. */
function deflatedTimeZones() {
  const path = fileURLToPath(import.meta.resolve("moment-timezone/data/packed/latest.json"));
  const { zones, links } = JSON.parse(readFileSync(path, "utf8"));
  return Buffer.from(deflateSync(strToU8(JSON.stringify({ zones, links })), { level: 9 })).toString("base64");
}

const [engine, page] = await Promise.all([
  // Without this setting zod probes for `eval`, which the page's Content-Security-Policy forbids.
  bundled("src/app/web/engine.ts", {
    plugins: [withShims],
    define: { DEFLATED_TIME_ZONES: JSON.stringify(deflatedTimeZones()) },
    banner: { js: "globalThis.__zod_globalConfig = { jitless: true };" },
  }),
  pageScript("src/app/web/page/main.ts"),
]);
const scenarios = filesBelow("")
  .sort()
  .map((path) => ({ path, text: readFileSync(join(root, "scenarios", path), "utf8") }));
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
// This Content-Security-Policy forbids the page to make network requests, whatever the loaded files contain.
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
