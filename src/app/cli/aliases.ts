/** Other spellings of commands and flags. They work like the documented ones, but the help does not list them. */
import { type Command, Option } from "commander";

/** Maps each command alias to the command that it runs. */
export const COMMAND_ALIASES: ReadonlyMap<string, string> = new Map([["believe", "views"]]);

/** Maps a documented flag to its aliases. The aliases work in every command that has the flag. */
export const FLAG_ALIASES: ReadonlyMap<string, readonly string[]> = new Map([
  ["--fraction", ["--share"]],
  ["--max-failures", ["--most"]],
  ["--reference-scan", ["--literal-scan"]],
  ["--without-centre", ["--without-zone", "--without-center"]],
]);

/** Replaces a command alias with the documented name, also after `help`. */
export function withDocumentedCommand(args: readonly string[]): readonly string[] {
  const position = args[0] === "help" ? 1 : 0;
  const command = COMMAND_ALIASES.get(args[position] ?? "");
  return command === undefined ? args : args.with(position, command);
}

/** Adds the aliases of the flags of a command and its subcommands. */
export function addFlagAliases(command: Command, aliases = FLAG_ALIASES): void {
  for (const option of [...command.options]) {
    for (const alias of aliases.get(option.long ?? "") ?? []) command.addOption(new FlagAlias(alias, option));
  }
  for (const subcommand of command.commands) addFlagAliases(subcommand, aliases);
}

/**
 * A hidden alias of a documented flag. It parses its value in the same way and stores it under the documented
 * flag's name.
 */
class FlagAlias extends Option {
  readonly #documented: Option;

  constructor(alias: string, documented: Option) {
    super(documented.flags.replace(documented.long ?? "", alias));
    this.#documented = documented;
    if (documented.parseArg !== undefined) this.argParser(documented.parseArg);
    this.hideHelp();
  }

  override attributeName(): string {
    return this.#documented.attributeName();
  }
}
