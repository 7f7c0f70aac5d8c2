/** Rebuilds the package if its source has changed, so that no test runs an outdated build. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

export default function setup(): void {
  const builtMs = statSync(join(ROOT, "build/finished"), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (changedMs() < builtMs && existsSync(join(ROOT, "dist/cli/main.js"))) return;
  console.log("dist is older than src: npm run build");
  execFileSync("npm", ["run", "--silent", "build"], { cwd: ROOT, stdio: "inherit" });
}

/**
 * Returns the time of the last change. Folders are included, because deleting a file only changes its folder.
 */
function changedMs(): number {
  // The shipped scenarios are embedded in the web page.
  const below = ["src", "tools", "bench", "scenarios"].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((path) => join(folder, path)),
  );
  const source = ["src", "package.json", "tsconfig.json", "tsconfig.build.json", ...below];
  return Math.max(...source.map((path) => statSync(join(ROOT, path)).mtimeMs));
}
