/** Reads the files of `src` and their imports for the architecture tests. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, normalize, relative } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const src = join(ROOT, "src");

export interface SourceFile {
  /** Relative to src, with slashes. */
  readonly path: string;
  readonly text: string;
  /** Without comments and string contents. */
  readonly code: string;
  readonly imports: readonly string[];
}

export const SOURCES: readonly SourceFile[] = listSources(src);

function listSources(folder: string): SourceFile[] {
  return readdirSync(folder, { withFileTypes: true })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return listSources(path);
      if (!/\.tsx?$/.test(entry.name)) return [];
      return [parse(relative(src, path).replaceAll("\\", "/"), readFileSync(path, "utf8"))];
    });
}

export function parse(path: string, text: string): SourceFile {
  const imports = [
    ...text.matchAll(
      /(?:^|\n)\s*(?:import|export)\b[^;'"]*?from\s*"([^"]+)"|\bimport\(\s*"([^"]+)"|(?:^|\n)\s*import\s*"([^"]+)"/g,
    ),
  ].map((found) => found[1] ?? found[2] ?? found[3] ?? "");
  const code = text
    .replace(/\/\*[\s\S]*?\*\//g, "")
    .replace(/(^|[^:"'`\\])\/\/[^\n]*/g, "$1")
    .replace(/"(?:[^"\\\n]|\\.)*"/g, '""');
  return { path, text, code, imports };
}

/** Modules of src that the file imports, as paths relative to src. */
export function localImports(file: SourceFile): string[] {
  return file.imports
    .filter((name) => name.startsWith(".") && !name.endsWith(".css"))
    .map((name) => normalize(join(dirname(file.path), name)).replaceAll("\\", "/"));
}

/** Those of {@link localImports} that are loaded together with the file, which excludes types and `import()`. */
export function valueImports({ path, text }: SourceFile): string[] {
  const notLoaded = /^(?:import|export) type [^;"=]*from "[^"]+";|\bimport\(\s*"[^"]+"/gm;
  return [...new Set(localImports(parse(path, text.replace(notLoaded, ""))))];
}

/** Returns a list of src/products with the files of that folder that it imports, directly or not. */
export function productFilesOf(list: string): string[] {
  const reached = new Set([list]);
  for (const path of reached) {
    const imports = SOURCES.filter((file) => file.path === path).flatMap(localImports);
    for (const target of imports) if (target.startsWith("products/")) reached.add(target);
  }
  return [...reached];
}
