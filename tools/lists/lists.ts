/**
 * Generates the modules that list the subjects of `src`. A bundler and a browser cannot read a folder when the program
 * runs, and a list that is written by hand would be one more file to edit for each subject.
 *
 * A product has one file for each stage that needs its knowledge, and each stage has its own list. A command that only
 * reads manifests therefore loads no fixes. For example, src/products/lists/profiles.ts imports `PROFILES` from every
 * src/products/NAME/profiles.ts.
 */
import { globSync } from "node:fs";
import { basename, dirname, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { FIX_TABLE, fixTable } from "./fix-table.ts";
import { NAMES_FILE, SIMPLIFICATION_FILES, simplificationNames } from "./simplification-names.ts";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The files that a product's folder can have for the stages. Each exports its name in capitals. */
export const FACETS = [
  "description",
  "objects",
  "profiles",
  "balancer",
  "storage",
  "signs",
  "mesh",
  "copies",
  "edits",
  "advice",
  "fixes",
] as const;

interface List {
  /** Relative to the repository, like `members`. */
  readonly path: string;
  /** A glob. */
  readonly members: string;
  /** What each member exports. The list exports a record of these under `listExport`. */
  readonly memberExport: string;
  readonly listExport: string;
  keyOf(member: string): string;
}

const PRODUCT_LISTS: readonly List[] = FACETS.map((facet) => ({
  path: `src/products/lists/${facet}.ts`,
  members: `src/products/*/${facet}.ts`,
  memberExport: facet.toUpperCase(),
  listExport: `${facet.toUpperCase()}_BY_PRODUCT`,
  keyOf: (member) => basename(dirname(member)),
}));

const SIMPLIFICATION_LIST: List = {
  path: "src/simplifications/lists/definitions.ts",
  members: SIMPLIFICATION_FILES,
  memberExport: "SIMPLIFICATION",
  listExport: "SIMPLIFICATIONS",
  keyOf: (member) => camelCase(basename(member, ".ts")),
};

/** Returns the text of each list by its path. */
export function generatedLists(): Map<string, string> {
  return new Map([...PRODUCT_LISTS, SIMPLIFICATION_LIST].map((list) => [list.path, moduleOf(list)]))
    .set(FIX_TABLE, fixTable(ROOT))
    .set(NAMES_FILE, simplificationNames(ROOT));
}

function moduleOf({ path, members, memberExport, listExport, keyOf }: List): string {
  const entries = globSync(members, { cwd: ROOT })
    .map((member) => member.replaceAll("\\", "/"))
    .filter((member) => member !== path)
    .sort()
    .map((member) => {
      const key = keyOf(member);
      const from = posix.relative(posix.dirname(path), member);
      return {
        key,
        variable: camelCase(key),
        from: from.startsWith(".") ? from : `./${from}`,
      };
    });
  return [
    `// Generated from ${members} by npm run docs.`,
    ...entries.map(({ variable, from }) => `import { ${memberExport} as ${variable} } from "${from}";`),
    "",
    `export const ${listExport} = {`,
    ...entries.map(({ key, variable }) => (key === variable ? `  ${key},` : `  "${key}": ${variable},`)),
    "};",
    "",
  ].join("\n");
}

function camelCase(name: string): string {
  return name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}
