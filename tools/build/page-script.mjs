/** Bundles a page's components, libraries and stylesheets into one script that can be embedded in an HTML file. */
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

export const BROWSER_OPTIONS = {
  absWorkingDir: fileURLToPath(new URL("../..", import.meta.url)),
  write: false,
  bundle: true,
  minify: true,
  format: "iife",
  platform: "browser",
  target: "es2025",
  charset: "utf8",
  legalComments: "eof",
  logLevel: "warning",
};

/** The script adds the stylesheets that its modules import to the document before it runs them. */
export async function pageScript(entry) {
  const { outputFiles } = await build({ ...BROWSER_OPTIONS, entryPoints: [entry], outdir: "dist" });
  const output = (extension) => outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? "";
  const css = JSON.stringify(output(".css"));
  return `document.head.appendChild(document.createElement("style")).textContent=${css};\n${output(".js")}`;
}

/** Embeds JSON in a page. `<` is escaped, so that the HTML parser cannot read any of it as markup. */
export function dataElement(id, value) {
  return `<script type="application/json" id="${id}">${JSON.stringify(value).replaceAll("<", "\\u003c")}</script>\n`;
}
