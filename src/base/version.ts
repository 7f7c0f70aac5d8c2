/** The package's version, from its own package.json. */
import { readFileSync } from "node:fs";
import { assert } from "./assert.ts";
import { packageFile } from "./package-files.ts";

export const VERSION: string = readVersion();

function readVersion(): string {
  const file = packageFile("package.json");
  const { version } = JSON.parse(readFileSync(file, "utf8")) as { readonly version?: unknown };
  assert(typeof version === "string", "package.json has a version");
  return version;
}
