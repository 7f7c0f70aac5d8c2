/** The entry point of the script that holds all commands. */
import { thisInvocation } from "../invocation.js";
import { main } from "../program.js";
import { processTerminal } from "../terminal.js";

/** Resolves to the exit code. */
export function runCommand(args: readonly string[]): Promise<number> {
  return main(args, processTerminal(process, thisInvocation()));
}
