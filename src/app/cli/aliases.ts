/** Synonyms of flags, for users who call a centre a zone or a center. They have no entries of their own in the help. */
import { type Command, Option } from "commander";

/** Maps a documented flag to its aliases. The aliases work in every command that has the flag. */
const FLAG_ALIASES: ReadonlyMap<string, readonly string[]> = new Map([
  ["--without-centre", ["--without-zone", "--without-center"]],
]);

/** Adds the aliases of the flags of a command and its subcommands. */
export function addFlagAliases(command: Command): void {
  for (const option of [...command.options]) {
    for (const alias of FLAG_ALIASES.get(option.long ?? "") ?? [])
      command.addOption(new FlagAlias(alias, option));
  }
  for (const subcommand of command.commands) addFlagAliases(subcommand);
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
