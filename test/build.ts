/** Completes or repeats the build if necessary, so that no test runs an outdated build. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

export default function setup(): void {
  const script = fileURLToPath(new URL("../tools/build/ensure.mjs", import.meta.url));
  execFileSync(process.execPath, [script], { stdio: "inherit" });
}
