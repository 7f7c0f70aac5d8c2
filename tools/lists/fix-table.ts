/** Generates the table of all fixes from the files that define some (src/remedies/fixes/fix.ts). */
import { globSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

const FOLDER = "src/remedies/fixes";
const OF_PRODUCTS = "src/products/*/fixes.ts";

export const FIX_TABLE = `${FOLDER}/table.ts`;

export function fixTable(root: string): string {
  const modules = definitionsIn(`${FOLDER}/**/*.ts`, root).map((file) => {
    const path = posix.relative(FOLDER, file);
    const variable = path
      .replace(/\.ts$/, "")
      .replace(/[-/](\w)/g, (_, letter: string) => letter.toUpperCase());
    return { path, variable };
  });
  return [
    `// Generated from the files in ${FOLDER} that export FIXES by npm run docs.`,
    "// biome-ignore-all assist/source/organizeImports: The generator sorts the paths by their characters.",
    'import { FIXES_BY_PRODUCT } from "../../products/lists/fixes.ts";',
    'import { mergedFixes } from "./fix.ts";',
    ...modules.map(({ path, variable }) => `import { FIXES as ${variable} } from "./${path}";`),
    "",
    "export const FIXES = mergedFixes([",
    ...modules.map(({ variable }) => `  ${variable},`),
    "  ...Object.values(FIXES_BY_PRODUCT),",
    "]);",
    "",
  ].join("\n");
}

/** Returns the files that define fixes, with those of the products. */
export function filesWithFixes(root: string): string[] {
  return [`${FOLDER}/**/*.ts`, OF_PRODUCTS].flatMap((glob) => definitionsIn(glob, root));
}

/** The other files hold what the fixes share. */
function definitionsIn(glob: string, root: string): string[] {
  return globSync(glob, { cwd: root })
    .map((file) => file.replaceAll("\\", "/"))
    .filter(
      (file) => file !== FIX_TABLE && /^export const FIXES\b/m.test(readFileSync(join(root, file), "utf8")),
    )
    .sort();
}
