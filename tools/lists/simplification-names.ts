/**
 * Generates the names of the simplifications and of their kinds of warning. The scenario's schema and the readers need them,
 * and must not load the definitions. These in turn load the schema, so they are read as text.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const SIMPLIFICATION_FILES = "src/simplifications/*.ts";
export const NAMES_FILE = "src/base/simplification-names.ts";

export function simplificationNames(root: string): string {
  const definitions = globSync(SIMPLIFICATION_FILES, { cwd: root })
    .sort()
    .map((file) => definitionIn(file, readFileSync(join(root, file), "utf8")))
    .sort((a, b) => a.rank - b.rank);
  return [
    `// Generated from ${SIMPLIFICATION_FILES} by npm run docs.`,
    "",
    "/** They are in the order of their ranks. A scenario can accept each by its name. */",
    "export const SIMPLIFICATION_NAMES = [",
    ...definitions.map(({ name }) => `  "${name}",`),
    "] as const;",
    "",
    "export type SimplificationName = (typeof SIMPLIFICATION_NAMES)[number];",
    "",
    "/** The kinds of warning about the input that a simplification takes to the verdict. */",
    "export type SimplifiedWarning =",
    `${definitions.flatMap(({ warnings }) => warnings.map((kind) => `  | "${kind}"`)).join("\n")};`,
    "",
  ].join("\n");
}

function definitionIn(file: string, source: string) {
  const [, name, rank] = /^ {2}name: "(\w+)",\n {2}rank: ([\d.]+),$/m.exec(source) ?? [];
  if (name === undefined)
    throw new Error(`${file}: expected a definition that begins with its name and rank`);
  const warnings = Array.from(source.matchAll(/(\w+): \{\s*about:/g), ([, kind]) => kind);
  return { name, rank: Number(rank), warnings };
}
