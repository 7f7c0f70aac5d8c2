/** Generates the table of all fixes from the files that define some (src/remedies/fixes/fix.ts). */
import { globSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

const FOLDER = "src/remedies/fixes";

export const FIX_TABLE = `${FOLDER}/table.ts`;

export function fixTable(root: string): string {
  const modules = filesWithFixes(root).map((file) => {
    const path = posix.relative(FOLDER, file);
    const variable = path
      .replace(/\.ts$/, "")
      .replace(/[-/](\w)/g, (_, letter: string) => letter.toUpperCase());
    return { path, variable };
  });
  return [
    `// Generated from the files in ${FOLDER} that export FIXES by npm run docs.`,
    "// biome-ignore-all assist/source/organizeImports: The generator sorts the paths by their characters.",
    ...modules.map(({ path, variable }) => `import { FIXES as ${variable} } from "./${path}";`),
    "",
    "export const FIXES = {",
    ...modules.map(({ variable }) => `  ...${variable},`),
    "};",
    "",
  ].join("\n");
}

/** The other files of the folder hold what the fixes share. */
export function filesWithFixes(root: string): string[] {
  return globSync(`${FOLDER}/**/*.ts`, { cwd: root })
    .map((file) => file.replaceAll("\\", "/"))
    .filter(
      (file) => file !== FIX_TABLE && /^export const FIXES\b/m.test(readFileSync(join(root, file), "utf8")),
    )
    .sort();
}
