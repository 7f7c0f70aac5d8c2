/**
 * Installs the build tools before `npm install --global` builds a Git repository, which is how pre-commit installs a
 * hook. npm passes --global on to the step that should install them (https://github.com/npm/cli/issues/8440).
 */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";

if (process.env.npm_config_global === "true" && !existsSync("node_modules/typescript")) {
  const flags = ["--global=false", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"];
  execFileSync(process.execPath, [process.env.npm_execpath, "ci", ...flags], { stdio: "inherit" });
}
