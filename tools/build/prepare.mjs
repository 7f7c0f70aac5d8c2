/** npm's `prepare` script. A clone gets a light build, and a package that is installed elsewhere a complete one. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { isUsedInPlace } from "./on-demand.mjs";

// pre-commit installs a hook with `npm install --global` from a Git repository. npm passes --global on to the step that
// should install the build tools (https://github.com/npm/cli/issues/8440).
if (process.env.npm_config_global === "true" && !existsSync("node_modules/typescript")) {
  const flags = ["--global=false", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"];
  execFileSync(process.execPath, [process.env.npm_execpath, "ci", ...flags], { stdio: "inherit" });
}

const args = ["tools/build/ensure.mjs", ...(isUsedInPlace(".", process.env) ? ["--light"] : [])];
process.exitCode = spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 1;
