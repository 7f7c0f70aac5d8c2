/** Names of what commands write. */
import { basename, resolve } from "node:path";

/** A name as scenarios have them, from the folder's. */
export function nameOf(folder: string): string {
  const name = basename(resolve(folder))
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    .replace(/^-+|-+$/g, "");
  return name === "" ? "imported" : name.slice(0, 63).replace(/-+$/, "");
}
