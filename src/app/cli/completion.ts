/** Finds the completions of a command line in the tree of commands, so that no shell script has to list them. */
import { type Command, Help, type Option } from "commander";

/** The hidden command that the completion scripts call, followed by the words up to and including the cursor's. */
export const COMPLETE_COMMAND = "__complete";

const help = new Help();

type Completion = readonly [word: string, description: string];

/** Returns one line for each completion: the word, a tab and a description. With none, the shell offers files. */
export function completions(program: Command, words: readonly string[]): string[] {
  const typed = words.at(-1) ?? "";
  return candidates(program, words.slice(0, -1), typed)
    .filter(([word]) => word.startsWith(typed))
    .map(([word, description]) => `${word}\t${description}`);
}

function candidates(program: Command, before: readonly string[], typed: string): readonly Completion[] {
  let command = program;
  let argumentCount = 0;
  let awaitingValue: Option | undefined;
  for (const word of before) {
    const subcommand = command.commands.find((each) => each.name() === word);
    // Bash passes `--on=slurm` as three words.
    if (word === "=" || (word === "help" && command.commands.length > 0)) continue;
    if (word.startsWith("-")) {
      awaitingValue = command.options.find(
        ({ long, short, required }) => required && [long, short].includes(word),
      );
    } else if (awaitingValue !== undefined) awaitingValue = undefined;
    else if (subcommand !== undefined && argumentCount === 0) command = subcommand;
    else argumentCount++;
  }
  const choices = (values: readonly string[] = []): Completion[] => values.map((value) => [value, ""]);
  if (awaitingValue !== undefined) return choices(awaitingValue.argChoices);
  if (typed.startsWith("-")) {
    return help
      .visibleOptions(command)
      .map((option) => [option.long ?? option.short ?? "", option.description]);
  }
  const subcommands = argumentCount === 0 ? help.visibleCommands(command) : [];
  return [
    ...subcommands.map((each): Completion => [each.name(), help.subcommandDescription(each)]),
    ...choices(command.registeredArguments[argumentCount]?.argChoices),
  ];
}
