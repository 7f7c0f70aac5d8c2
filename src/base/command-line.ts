/**
 * The commands that Seatrial suggests. They start with `seatrial`, so that result files and JSON are the same on every
 * machine. Only text for a terminal names the program differently, if the user's shell would not find it.
 */
import { quoted } from "./shell-word.ts";

export const PROGRAM = "seatrial";

/** Returns the shell command that runs Seatrial with `args`. */
export function commandLine(args: readonly string[]): string {
  return [PROGRAM, ...args].map(quoted).join(" ");
}

/** Makes a result of {@link commandLine} start with `program`, which is shell text such as `node dist/cli/main.js`. */
export function withProgram(command: string, program = PROGRAM): string {
  return command.startsWith(`${PROGRAM} `) ? program + command.slice(PROGRAM.length) : command;
}
