/** Lists and reads the repository's Markdown files. Paths are relative to its root. */
import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));

const GENERATED_FOLDERS = ["node_modules", "dist", "build", "results", ".git"];

export function markdownFiles(folder = "."): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (entry.isDirectory()) return GENERATED_FOLDERS.includes(path) ? [] : markdownFiles(path);
    return path.endsWith(".md") ? [path] : [];
  });
}

const CONCEPTS_WITH_EXAMPLES = ["applications", "etcd", "recovery", "scheduling", "traffic"];

/** The pages whose commands the tests run. */
export const GUIDES = [
  "README.md",
  "docs/tutorial.md",
  ...markdownFiles("docs/how-to"),
  ...CONCEPTS_WITH_EXAMPLES.map((name) => `docs/concepts/${name}.md`),
];

export function readPage(page: string): string {
  return readFileSync(join(ROOT, page), "utf8");
}

/** Returns the first capture group of every match of `pattern`. */
export function captures(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, group = ""]) => group);
}

/** Returns the text of the pages that describe the output files, one after the other. */
export function outputReference(): string {
  const pages = markdownFiles("docs/reference").filter((page) => posix.basename(page).startsWith("output-"));
  return pages.map(readPage).join("\n");
}
