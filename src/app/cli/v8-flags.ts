/**
 * Tunes V8's optimising compiler for the command line. A study runs over a thousand functions often enough to have
 * them optimised, again in each worker, and by default that takes a third of the CPU time. The flags below make V8
 * wait longer and inline less. They hold for the whole process, worker threads included, so the library never sets them.
 */
import { setFlagsFromString } from "node:v8";

/**
 * The flags by version of V8, which is fixed for each major version of Node.js. V8 prints an error for a flag that it
 * does not know, so a version gets only flags that were measured on it. Node.js 22 and 24 gained little or nothing.
 */
const FLAGS: Readonly<Record<string, readonly string[]>> = {
  // Node.js 20. Half as much inlining and a budget of 250,000 save 4 % more in `check`, but cost a long run 10 %.
  "11.3": [
    "--max-inlined-bytecode-size-cumulative=300",
    "--interrupt-budget=150000",
    // A plan's integer programs are so small that optimising the solver would take several times as long as they do.
    "--wasm-tiering-budget=1000000000",
  ],
  // Node.js 26. Waiting longer gains nothing here. A larger young generation saves 3 % more, but takes memory in each worker.
  "14.6": [
    "--max-inlined-bytecode-size-cumulative=300",
    // In MiB. A worker's heap would otherwise be collected in full several times while it grows to its working size.
    "--initial-old-space-size=128",
  ],
};

export function tuneV8(): void {
  const userOptions = [...process.execArgv, process.env.NODE_OPTIONS ?? ""].join(" ");
  for (const flag of v8FlagsFor(process.versions.v8, userOptions)) setFlagsFromString(flag);
}

/** Returns the flags for this version of V8, without those that the user's options for Node.js set. */
export function v8FlagsFor(version: string, userOptions: string): string[] {
  const given = new Set(userOptions.split(/\s+/).map(nameOf));
  // V8 aborts if a frozen flag is changed.
  if (given.has("freeze-flags-after-init")) return [];
  const flags = FLAGS[version.split(".", 2).join(".")] ?? [];
  return flags.filter((flag) => !given.has(nameOf(flag)));
}

/** V8 accepts one or two dashes before a name, and underscores within it. */
function nameOf(flag: string): string {
  return flag.replace(/^-+|=.*/g, "").replaceAll("_", "-");
}
