import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/** Returns the file at `path`, or the JSON files in that folder. If there is none, it adds a message to `errors`. */
export function filesIn(path: string, errors: string[]): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile()) return [path];
  const names = stats?.isDirectory() ? readdirSync(path).filter((name) => name.endsWith(".json")) : [];
  if (names.length === 0) errors.push(`${path}: expected a JSON file, or a folder with JSON files`);
  return names.sort().map((name) => join(path, name));
}
