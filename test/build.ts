/** Before tests of the built package: builds it where its source has changed since, so that none runs old code. */
import { execFileSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

export default function setup(): void {
  const builtMs = statSync(join(ROOT, "dist/cli/main.js"), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (changedMs() < builtMs) return;
  console.log("dist is older than src: npm run build");
  execFileSync("npm", ["run", "--silent", "build"], { cwd: ROOT, stdio: "inherit" });
}

/** When the source last changed. Folders count too, for the files that went. */
function changedMs(): number {
  // The shipped scenarios are a part of the page.
  const below = ["src", "tools", "scenarios"].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((path) => join(folder, path)),
  );
  const source = ["src", "package.json", "tsconfig.json", "tsconfig.build.json", ...below];
  return Math.max(...source.map((path) => statSync(join(ROOT, path)).mtimeMs));
}
