/** Finds the patches, tables and YAML files that a command has written. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseAllDocuments } from "yaml";

export interface WrittenFile {
  /** Without its folder. */
  readonly name: string;
  readonly text: string;
  /** The documents of a YAML file. Other files have none. */
  readonly documents: readonly unknown[];
}

/** Returns those that are in the folder `copy`, where the command ran, and not in `original`. */
export function writtenFiles(original: string, copy: string): WrittenFile[] {
  return readdirSync(copy, { recursive: true, encoding: "utf8" })
    .filter((path) => /\.(?:patch|csv|yaml)$/.test(path) && !existsSync(join(original, path)))
    .sort()
    .map((path) => {
      const text = readFileSync(join(copy, path), "utf8");
      const documents = path.endsWith(".yaml") ? parseAllDocuments(text) : [];
      return { name: basename(path), text, documents: documents.map((document) => document.toJS()) };
    });
}
