/**
 * `npm run faults` measures the tests of `npm run verify` by mutation testing. It plants random faults in a temporary
 * copy of the repository, and prints which of them make a test fail.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Command, InvalidArgumentError } from "commander";
import { cpuSeconds } from "./cpu-time.ts";
import { type Fault, faultsIn, sample } from "./faults.ts";
import { type PlantedFault, withSwitches } from "./plant.ts";
import { catchFaults, type Run } from "./search.ts";
import { Suite } from "./suite.ts";
import { wordingIn } from "./wording.ts";
import { changedSince, filesOf, isCommit } from "./working-tree.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

const program = new Command("npm run faults --")
  .description(
    "Plants random faults in a copy of the source, and prints which of them `npm run verify` catches.",
  )
  .argument("[tests...]", "run only the test files whose paths contain one of these")
  .option("--seed <text>", "selects the faults", "1")
  .option("--count <n>", "number of faults", positiveInteger, 100)
  .option("--in <places...>", "folders, files or FILE:LINE from which to draw", ["src"])
  .option("--since <commit>", "draw only from lines that have changed since then, committed or not", commit)
  .option("--no-wording", "draw no fault from code that only words a result")
  .option(
    "--cpu-minutes <n>",
    "start no further test run after so much CPU time (Linux only)",
    positiveInteger,
  )
  .parse();
const {
  seed,
  count,
  since,
  wording,
  cpuMinutes = Number.POSITIVE_INFINITY,
  in: places,
} = program.opts<{
  seed: string;
  count: number;
  since?: string;
  wording: boolean;
  cpuMinutes?: number;
  in: string[];
}>();

const paths = filesOf(ROOT);
const inPlaces = paths.flatMap(possibleFaults);
if (inPlaces.length === 0) program.error(`No fault can be planted in ${places.join(", ")}.`);
const possible = since === undefined ? inPlaces : inPlaces.filter(changedSince(ROOT, since));
if (possible.length === 0)
  program.error(
    `No line of ${places.join(", ")} in which a fault can be planted has changed since ${since}.`,
  );
const faults = sample(possible, seed, count).map((fault, id) => ({ ...fault, id }));
console.log(`Drew ${faults.length} of ${possible.length} possible faults.`);

const copy = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-faults-")));
process.on("exit", () => rmSync(copy, { recursive: true, force: true }));
process.chdir(copy);
buildCopy();

const suite = await Suite.open(program.args);
const files = await suite.record(({ file, reason }) =>
  console.log(`Left out ${file.path}, which fails without a fault: ${reason}`),
);
if (files.length === 0) program.error("No test file passes without a fault.");
console.log(`${files.length} test files pass without a fault.`);
let isStopped = false;
const run: Run = async (targets, on) => {
  isStopped ||= cpuSeconds() >= 60 * cpuMinutes;
  return isStopped ? [] : suite.run(targets, on);
};
const survivors = await catchFaults(faults, files, run, (fault, { file, reason }) =>
  console.log(`caught    ${describe(fault)}\n          by ${file.path}: ${reason}`),
);
await suite.close();
for (const fault of survivors) {
  const affected = files.filter(({ affectedBy }) => affectedBy.has(fault.id)).length;
  const outcome = isStopped ? "undecided" : "survived ";
  console.log(`${outcome} ${describe(fault)}\n          although it affects ${affected} of the test files`);
}
if (isStopped) console.log("The search was stopped, so further tests might catch the undecided faults.");
const minutes = (cpuSeconds() / 60).toFixed(1);
console.log(
  `The tests caught ${faults.length - survivors.length} of ${faults.length} faults in ${minutes} CPU-minutes.`,
);
// Vitest sets the exit code whenever a test fails, which is the purpose here.
process.exitCode = 0;

function possibleFaults(path: string): Fault[] {
  const isWhole = places.some((place) => path === place || path.startsWith(join(place, "/")));
  if (!path.endsWith(".ts") || !(isWhole || places.some((place) => place.startsWith(`${path}:`)))) return [];
  const source = readFileSync(join(ROOT, path), "utf8");
  const isLeftOut = wording ? () => false : wordingIn(path, source);
  const all = faultsIn(path, source).filter((fault) => !isLeftOut(fault));
  return all.filter(({ line }) => isWhole || places.includes(`${path}:${line}`));
}

function buildCopy(): void {
  for (const path of paths) cpSync(join(ROOT, path), path, { verbatimSymlinks: true });
  symlinkSync(join(ROOT, "node_modules"), "node_modules", "junction");
  for (const [path, own] of Map.groupBy(faults, ({ path }) => path))
    writeFileSync(path, withSwitches(readFileSync(path, "utf8"), own));
  // A fault need not be well typed, so the build leaves out the types.
  execFileSync(process.execPath, ["tools/build/main.mjs", "--light"], { stdio: "inherit" });
  // Without this mark, the tests would build again (tools/build/on-demand.mjs).
  writeFileSync("build/finished", "");
}

function describe({ path, line, original, faulty }: PlantedFault): string {
  const change = faulty === "undefined" ? `removed ${original}` : `${original}  ->  ${faulty}`;
  return `${path}:${line}  ${change.replace(/\s*\n\s*/g, " ")}`;
}

function positiveInteger(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("It must be a positive integer.");
  return Number(text);
}

function commit(name: string): string {
  if (!isCommit(ROOT, name))
    throw new InvalidArgumentError("It must be a commit, branch or tag of this repository.");
  return name;
}
