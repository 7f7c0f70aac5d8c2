/** Assembles the commands, runs one, and maps its outcome to an exit code. */

import { Command, CommanderError } from "commander";
import { withProgram } from "../../base/command-line.ts";
import { PolicyRunError } from "../../base/policy-run-error.ts";
import { VERSION } from "../../base/version.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { addFlagAliases } from "./aliases.ts";
import { COMMANDS } from "./command-table.ts";
import { COMPLETE_COMMAND, completions } from "./completion.ts";
import { EXIT } from "./exit.ts";
import { groupHelp, withExamplesFor } from "./help.ts";
import type { Terminal } from "./terminal.ts";
import { commandFor } from "./terminal.ts";
import { REPEAT_LABEL } from "./terminal-text.ts";

/** Performs a command and resolves to its exit code. */
export type Work = (terminal: Terminal) => Promise<number>;
/** The function that each command calls to run its {@link Work}. */
export type Run = (work: Work) => Promise<void>;

const HELP_FOOTER = `
Examples:
  seatrial run node-failure-defaults        simulate a shipped outage
  seatrial compare gpu-fragmentation        compare scheduling policies
  seatrial init k8s/                        create a scenario from manifests
  seatrial plan FILE --survive anyZone      find how many nodes it needs
  seatrial plan FILE --layouts              find the cheapest design
  seatrial check k8s/                       find what would take a Service down

Exit codes:
  0  success
  1  an objective was missed, or a check failed
  2  invalid input, or a result file could not be written
  3  internal error`;

/**
 * Runs one command line and returns its exit code. Errors are printed and converted to exit codes, so the
 * promise never rejects.
 */
export async function main(args: readonly string[], terminal: Terminal): Promise<number> {
  let code: number = EXIT.success;
  const program = new Command("seatrial");
  const run: Run = async (work) => {
    code = await work(terminal);
  };
  program
    .description(
      "A deterministic simulator of Kubernetes scheduling and high availability across zones and data centres.",
    )
    .version(VERSION)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => terminal.out(withExamplesFor(terminal.program, text.trimEnd())),
      writeErr: (text) => terminal.err(withExamplesFor(terminal.program, text.trimEnd())),
      // Unlike the help, an error quotes the user's words.
      outputError: (text) => terminal.err(text.trimEnd()),
    })
    .showHelpAfterError("(add --help for usage)")
    .addHelpText("after", HELP_FOOTER);
  try {
    await addCommands(program, run, args);
    if (args[0] === COMPLETE_COMMAND) {
      for (const line of completions(program, args.slice(1))) terminal.out(line);
      return code;
    }
    await program.parseAsync(args, { from: "user" });
    return code;
  } catch (error) {
    return exitCodeOf(error, args, terminal);
  }
}

/** Adds every command, and defines those that are among `words`. The others have only a name and a summary. */
export async function addCommands(
  program: Command,
  run: Run,
  words: readonly string[] = Object.keys(COMMANDS),
): Promise<void> {
  for (const [name, { summary, load }] of Object.entries(COMMANDS)) {
    const command = program.command(name).summary(summary);
    if (!words.includes(name)) continue;
    const define = await load();
    define(command, run);
  }
  addFlagAliases(program);
  groupHelp(program);
}

function exitCodeOf(error: unknown, args: readonly string[], terminal: Terminal): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.success : EXIT.badInput;
  if (error instanceof BadInput) {
    const { lines, command = "" } = error;
    for (const line of lines) {
      const start = line.slice(0, line.length - command.length);
      terminal.err(line.endsWith(command) ? start + withProgram(command, terminal.program) : line);
    }
    return EXIT.badInput;
  }
  if ((error as NodeJS.ErrnoException | undefined)?.syscall === "uv_cwd") {
    terminal.err("expected a current folder, but it has been deleted; change to one that exists");
    return EXIT.badInput;
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  const source =
    error instanceof PolicyRunError ? `error in the policy file ${error.file}` : "internal error";
  terminal.err(`${source}: ${text}`);
  terminal.err(`${REPEAT_LABEL}${commandFor(terminal, args)}`);
  return EXIT.internal;
}
