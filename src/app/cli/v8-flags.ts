/**
 * Tunes V8's optimising compiler for the command line. A study runs over a thousand functions often enough to have
 * them optimised, again in each worker, and by default that takes a third of the CPU time. The flags below make V8
 * inline less. They hold for the whole process, worker threads included, so the library never sets them.
 */
import { setFlagsFromString } from "node:v8";

/** The V8 of Node.js 26. V8 prints an error for a flag that it does not know, so a later version gets none. */
const MEASURED_VERSION = "14.6.";

/** Waiting longer before optimising gains nothing. A larger young generation saves 3 % more, but takes memory in each worker. */
const FLAGS = [
  "--max-inlined-bytecode-size-cumulative=300",
  // In MiB. A worker's heap would otherwise be collected in full several times while it grows to its working size.
  "--initial-old-space-size=128",
];

export function tuneV8(): void {
  const userOptions = [...process.execArgv, process.env.NODE_OPTIONS ?? ""].join(" ");
  for (const flag of v8FlagsFor(process.versions.v8, userOptions)) setFlagsFromString(flag);
}

/** Returns the flags for this version of V8, without those that the user's options for Node.js set. */
export function v8FlagsFor(version: string, userOptions: string): string[] {
  if (!version.startsWith(MEASURED_VERSION)) return [];
  const given = new Set(userOptions.split(/\s+/).map(nameOf));
  // V8 aborts if a frozen flag is changed.
  if (given.has("freeze-flags-after-init")) return [];
  return FLAGS.filter((flag) => !given.has(nameOf(flag)));
}

/** V8 accepts one or two dashes before a name, and underscores within it. */
function nameOf(flag: string): string {
  return flag.replace(/^-+|=.*/g, "").replaceAll("_", "-");
}
