/**
 * In a cycle of imports that carry values, the order of evaluation depends on the entry point, so a module can see
 * an uninitialised binding. `import type` is erased by the compiler and `import()` runs later, so neither counts.
 */
import { describe, expect, it } from "vitest";
import { parse, SOURCES, type SourceFile, valueImports } from "./sources.ts";

describe("the imports of src", () => {
  it("form no cycle that carries values", () => {
    expect(valueCycles(SOURCES)).toEqual([]);
  });
});

describe("the cycle check", () => {
  const cyclesWith = (lastImport: string): string[] =>
    valueCycles([
      parse("a.ts", 'import { b } from "./x/b.ts";'),
      parse("x/b.ts", 'export { c } from "./c.ts";'),
      parse("x/c.ts", lastImport),
    ]);

  it.each([
    'import { a } from "../a.ts";',
    'import {\n  type A,\n  a,\n} from "../a.ts";',
    // With verbatimModuleSyntax, this form still loads the module.
    'import { type A } from "../a.ts";',
    'import type { A } from "../a.ts";\nimport { a } from "../a.ts";',
    'import "../a.ts";',
  ])("finds a cycle that is closed by %j", (text) => {
    expect(cyclesWith(text)).toEqual(["a.ts -> x/b.ts -> x/c.ts -> a.ts"]);
  });

  it.each([
    'import type { A } from "../a.ts";',
    'export type {\n  A,\n} from "../a.ts";',
    'const { a } = await import("../a.ts");',
  ])("ignores %j", (text) => {
    expect(cyclesWith(text)).toEqual([]);
  });
});

/** Returns one cycle for each back edge of a depth-first search. */
function valueCycles(files: readonly SourceFile[]): string[] {
  const imports = new Map(files.map((file) => [file.path, valueImports(file)]));
  const visited = new Set<string>();
  const visit = (path: string, importers: readonly string[]): string[] => {
    if (importers.includes(path)) return [[...importers.slice(importers.indexOf(path)), path].join(" -> ")];
    if (visited.has(path)) return [];
    visited.add(path);
    return (imports.get(path) ?? []).flatMap((target) => visit(target, [...importers, path]));
  };
  return files.flatMap(({ path }) => visit(path, []));
}
