/** Runs the commands of a release against today's build, and lists what each one offers to a user's script. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { extract } from "./release-files.mjs";
import { currentWord, useCurrentExports } from "./renamed.mjs";
import { runCommand } from "./run-command.mjs";

const LANES = 2;
const KEY_DEPTH_MAX = 3;
const QUOTED_CHARACTERS_MAX = 600;

/** Returns `{ fault, items }` for each command. `stored` is the folder of the release's stored files. */
export async function observe(commit, contracts, stored, cli) {
  const work = mkdtempSync(join(tmpdir(), "seatrial-released-"));
  try {
    extract(commit, ["scenarios", "docs/examples"], work);
    useCurrentExports(join(work, "docs/examples"));
    if (existsSync(stored)) cpSync(stored, join(work, "stored"), { recursive: true });
    // Stored programs import the library by its name.
    mkdirSync(join(work, "node_modules"));
    symlinkSync(resolve("."), join(work, "node_modules/seatrial"));
    const observed = new Map();
    const waiting = [...contracts.entries()];
    const lane = async () => {
      while (waiting.length > 0) {
        const [index, contract] = waiting.shift();
        observed.set(
          contract.command,
          await observeOne(contract, join(work, "out", String(index)), work, cli),
        );
      }
    };
    await Promise.all(Array.from({ length: LANES }, lane));
    return observed;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function observeOne({ command, exit, holds }, out, work, cli) {
  const withOut = (word) => word.replace(/^OUT\b/, () => out);
  let stdout = "";
  for (const step of command.split(" && ")) {
    const words = step.split(" ").map(currentWord).map(withOut);
    const result = await runCommand(words, work, cli);
    if (!(exit === undefined ? [0, 1] : [exit]).includes(result.code))
      return { fault: `exit ${result.code}: ${result.stderr.trim().split("\n").at(-1)}`, items: [] };
    stdout = result.stdout;
  }
  try {
    const output = /^[[{]/.test(stdout) ? JSON.parse(stdout) : stdout;
    const read = (file) => readFileSync(resolve(work, withOut(file)), "utf8");
    const items = [...new Set([...keysOf(output), ...filesAndColumnsOf(out)])].sort();
    if (!holds || holds(output, read)) return { fault: undefined, items };
    const printed = stdout.replace(/\s+/g, " ").slice(0, QUOTED_CHARACTERS_MAX);
    return { fault: `its condition is false; it printed: ${printed}`, items };
  } catch (error) {
    return { fault: `its output cannot be read (${error.message})`, items: [] };
  }
}

/** Returns the paths of the keys. A key that is no identifier is a user's name, and is left out. */
function keysOf(value, path = []) {
  if (path.length >= KEY_DEPTH_MAX || value === null || typeof value !== "object") return [];
  if (Array.isArray(value)) return value.flatMap((item) => keysOf(item, path));
  return Object.entries(value)
    .filter(([key]) => /^[a-zA-Z][a-zA-Z0-9]*$/.test(key))
    .flatMap(([key, inner]) => [`key .${[...path, key].join(".")}`, ...keysOf(inner, [...path, key])]);
}

function filesAndColumnsOf(folder) {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => /\.(csv|json|html)$|^(scenario|kustomization)\.yaml$/.test(name))
    .flatMap((name) => {
      const header = name.endsWith(".csv")
        ? readFileSync(join(folder, name), "utf8").split("\n")[0].split(",")
        : [];
      return [`file ${name}`, ...header.map((column) => `column ${name} ${column}`)];
    });
}
