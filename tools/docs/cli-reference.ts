/** Generates the command sections of docs/reference/cli.md from the same definitions that `--help` prints. */
import { type Argument, Command, Help, type Option } from "commander";
import { addCommands } from "../../src/app/cli/program.ts";
import { code, escaped, headingLink, markdownTable } from "./markdown.ts";
import { type NamedRow, SharedRows } from "./shared-rows.ts";

const help = new Help();

export async function cliReference(): Promise<string> {
  const program = new Command("seatrial");
  await addCommands(program, async () => {});
  const shared = new SharedRows<Command>();
  return [commandTable(program), ...program.commands.flatMap((command) => sections(command, 2, shared))].join(
    "\n",
  );
}

/** Returns the Markdown blocks that document a command, followed by the blocks for its subcommands. */
function sections(command: Command, level: number, shared: SharedRows<Command>): string[] {
  const options = command.options.filter(({ hidden }) => !hidden);
  const examples = textAfterHelp(command);
  return [
    `${"#".repeat(level)} ${fullName(command)}\n`,
    `${escaped(command.description())}\n`,
    textBlock(help.commandUsage(command)),
    ...table("Argument", command.registeredArguments.map(argumentRow)),
    ...table("Option", shared.cellsOf(command, options.map(optionRow), linkRow)),
    ...(command.commands.length === 0 ? [] : [commandTable(command)]),
    ...(examples === "" ? [] : [textBlock(examples)]),
    ...command.commands.flatMap((subcommand) => sections(subcommand, level + 1, shared)),
  ];
}

function commandTable({ commands }: Command): string {
  return markdownTable(
    ["Command", "Purpose"],
    commands.map((command) => [
      headingLink(code(command.name()), fullName(command)),
      sentence(help.subcommandDescription(command)),
    ]),
  );
}

function argumentRow(argument: Argument): string[] {
  return [code(argument.name()), sentence(help.argumentDescription(argument))];
}

function optionRow(option: Option): NamedRow {
  const description = `${option.mandatory ? "**Required.** " : ""}${sentence(help.optionDescription(option))}`;
  return {
    name: code(option.long ?? option.flags),
    cells: [code(option.flags), description],
    isAlwaysPrinted: option.mandatory,
  };
}

function linkRow(options: string, earlier: Command): string[] {
  return [options, `As for ${headingLink(code(fullName(earlier)), fullName(earlier))}.`];
}

/**
 * Returns the extra help text of a command, such as its examples. Commander has no getter for the text passed
 * to `addHelpText`, so this function captures the help output with the standard part turned off.
 */
function textAfterHelp(command: Command): string {
  const printed: string[] = [];
  command
    .configureHelp({ formatHelp: () => "" })
    .configureOutput({ writeOut: (text) => printed.push(text) })
    .outputHelp();
  return printed.join("").trim();
}

function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

function table(subject: string, rows: readonly (readonly string[])[]): string[] {
  return rows.length === 0 ? [] : [markdownTable([subject, "Description"], rows)];
}

function textBlock(text: string): string {
  return `\`\`\`text\n${text}\n\`\`\`\n`;
}

/**
 * Turns a help text into a Markdown sentence that ends with a full stop. The first word is capitalised,
 * unless it is a name such as `etcd` or starts a list of literal values.
 */
function sentence(text: string): string {
  const capitalised = text.replace(/^(?!etcd|kube)[a-z](?=[a-z]*[ ;])/, (letter) => letter.toUpperCase());
  return `${escaped(capitalised).replace(/\.$/, "")}.`;
}
