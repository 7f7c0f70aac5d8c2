/** Checks that today's build keeps the contracts of the releases, or records those of a new one. See README.md. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { observe } from "./observe.mjs";
import { isInHistory } from "./release-files.mjs";
import { currentExport } from "./renamed.mjs";
import { endWarmProcesses } from "./run-command.mjs";

const FOLDER = "tools/released";
const LISTED_MAX = 8;

const { bin, exports } = JSON.parse(readFileSync("package.json", "utf8"));
const { values, positionals } = parseArgs({
  options: { record: { type: "boolean" } },
  allowPositionals: true,
});
const releases = readdirSync(FOLDER).filter((name) => /^[0-9a-f]{7,}$/.test(name));
const chosen = positionals.length > 0 ? positionals : releases;
const errors = [
  ...(values.record && positionals.length !== 1 ? ["--record needs exactly one release"] : []),
  ...chosen.flatMap((commit) => {
    if (!releases.includes(commit)) return `${commit}: expected one of ${releases.join(", ")}`;
    return isInHistory(commit) ? [] : `commit ${commit} is not in this clone; run git fetch --unshallow`;
  }),
];
for (const error of errors) console.error(`released: ${error}`);
if (errors.length > 0) process.exit(2);

for (const commit of chosen) {
  const folder = resolve(FOLDER, commit);
  const { contracts, optional = /^$/ } = await import(pathToFileURL(join(folder, "commands.mjs")));
  const observed = await observe(commit, contracts, join(folder, "stored"), resolve(bin.seatrial));
  const file = join(folder, "contracts.json");
  const library = await libraryNames();
  if (values.record) {
    const recorded = contracts.map(({ command }) => [
      command,
      observed.get(command).items.filter((item) => !optional.test(item)),
    ]);
    writeFileSync(
      file,
      `${JSON.stringify(Object.fromEntries([...recorded, ["library", library]]), null, 1)}\n`,
    );
  }
  observed.set("library", { items: library });
  const promised = JSON.parse(readFileSync(file, "utf8"));
  report(commit, { ...promised, library: promised.library.map(currentExport) }, observed);
}
endWarmProcesses();

/** Returns the exported values and types. */
async function libraryNames() {
  const entry = exports["."];
  const declarations = readFileSync(entry.types, "utf8").replace(/\/\*[\s\S]*?\*\//g, "");
  const types = [...declarations.matchAll(/export (?:type )?\{([^}]*)\}/g)].flatMap(([, list]) =>
    list.split(",").flatMap((item) => item.match(/\w+(?=\s*$)/) ?? []),
  );
  return [...new Set([...Object.keys(await import(pathToFileURL(resolve(entry.default)))), ...types])].sort();
}

function report(commit, recorded, observed) {
  const commands = [...new Set([...Object.keys(recorded), ...observed.keys()])];
  const broken = commands.flatMap((command) => {
    const { fault, items } = observed.get(command) ?? { fault: "commands.mjs no longer has it" };
    if (fault !== undefined) return `${command}: ${fault}`;
    const lost = (recorded[command] ?? []).filter((item) => !items.includes(item));
    return lost.length > 0 ? `${command}: lost ${lost.slice(0, LISTED_MAX).join(", ")}` : [];
  });
  for (const line of broken) console.log(`released: broken: ${line}`);
  console.log(`released ${commit}: ${commands.length - broken.length} of ${commands.length} still work`);
  if (broken.length > 0) process.exitCode = 1;
}
