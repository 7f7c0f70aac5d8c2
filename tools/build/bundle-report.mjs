/**
 * Bundles the report's chart script and its libraries into dist/report/page.js, which is embedded in every
 * report.
 */
import { build } from "esbuild";

await build({
  entryPoints: ["src/report/page/main.ts"],
  outfile: "dist/report/page.js",
  bundle: true,
  minify: true,
  format: "iife",
  target: "es2022",
  charset: "utf8",
  legalComments: "eof",
  logLevel: "warning",
});
