/** The folders in which one build writes its files, so that `dist` does not change until all of them exist. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const parent = fileURLToPath(new URL("../../build", import.meta.url));
mkdirSync(parent, { recursive: true });
const folder = mkdtempSync(join(parent, "staging-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

/**
 * `code` holds what a command loads while it runs. `files` holds what keeps its path in `dist` from build to build.
 * `scratch` is not published.
 */
export const STAGING = {
  code: join(folder, "code"),
  files: join(folder, "files"),
  scratch: join(folder, "scratch"),
};
