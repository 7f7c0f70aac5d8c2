/**
 * `ensure.mjs [--light] [--force]` builds the package unless the build is current. A light build has the command, the
 * library and the web page. A complete build adds the types and the page's opening result.
 */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { buildOnDemand } from "./on-demand.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const { values } = parseArgs({ options: { light: { type: "boolean" }, force: { type: "boolean" } } });
const steps = values.light
  ? [["tools/build/main.mjs", "--light"]]
  : [["node_modules/typescript/bin/tsc", "-p", "tsconfig.build.json"], ["tools/build/main.mjs"]];

const isBuilt = await buildOnDemand(root, values, () => {
  // Standard output belongs to the script that needs the build, which may print JSON.
  console.error(values.light ? "Building the command" : "Building the command and its types");
  const options = { cwd: root, stdio: ["ignore", process.stderr, process.stderr] };
  return steps.every((args) => spawnSync(process.execPath, args, options).status === 0);
});
if (!isBuilt) process.exitCode = 1;
