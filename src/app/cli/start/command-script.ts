/** The entry point of the script that holds all commands. */
import { thisInvocation } from "../invocation.ts";
import { main } from "../program.ts";
import { processTerminal } from "../terminal.ts";

/** Resolves to the exit code. */
export function runCommand(args: readonly string[]): Promise<number> {
  return main(args, processTerminal(process, thisInvocation()));
}
