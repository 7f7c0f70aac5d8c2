/** Arranges the help: the headings of commands and options, and the program that its examples start. */

import { Command, Help, type Option } from "commander";
import { PROGRAM } from "../../base/command-line.ts";

type Groups = readonly (readonly [heading: string, names: readonly string[]])[];

const COMMAND_GROUPS: Groups = [
  ["Simulate:", ["run", "compare", "plan", "check", "ui"]],
  ["Describe your cluster:", ["init", "snapshot", "import"]],
  ["Study a failure in depth:", ["drill", "worst", "etcd", "views"]],
  ["Analyse a cluster snapshot:", ["explain", "schedule", "isolation", "addresses"]],
  ["Run on many machines:", ["job", "merge"]],
  ["Work with files:", ["validate", "schema", "policies"]],
];

const OPTION_GROUPS: Groups = [
  ["Execution options:", ["--workers", "--heap", "--resume", "--shard", "--check", "--reference-scan"]],
  [
    "Output options:",
    ["--out", "--open", "--output", "--format", "--json", "--quiet", "--details", "--events", "--force"],
  ],
];

/** A shorter list of options is easier to read without headings. */
const UNGROUPED_OPTIONS_MAX = 10;

/** A command that no group names is listed last, under a heading of its own. */
export function groupHelp(program: Command): void {
  program.commandsGroup("Other commands:").helpCommand(true);
  program.configureHelp({
    // The arguments of a command are known only once it is loaded.
    subcommandTerm: (command) =>
      command.parent === program ? command.name() : new Help().subcommandTerm(command),
    groupItems: (all, visible, headingOf) => {
      const order = [...COMMAND_GROUPS, ...OPTION_GROUPS].map(([heading]) => heading);
      const rank = (heading: string): number =>
        heading === "Other commands:" ? order.length : order.indexOf(heading);
      const headings = [...new Set([...all, ...visible].map(headingOf))].sort((a, b) => rank(a) - rank(b));
      return new Map(
        headings.map((heading) => [
          heading,
          inListedOrder(visible.filter((item) => headingOf(item) === heading)),
        ]),
      );
    },
  });
  for (const command of program.commands) {
    command.helpGroup(headingFor(command.name(), COMMAND_GROUPS) ?? "Other commands:");
    command.configureHelp(program.configureHelp());
    if (command.options.filter(({ hidden }) => !hidden).length <= UNGROUPED_OPTIONS_MAX) continue;
    for (const option of command.options) {
      const heading = headingFor(option.long ?? "", OPTION_GROUPS);
      if (heading !== undefined) option.helpGroup(heading);
    }
  }
}

/** Options keep the order in which they were added. */
function inListedOrder<Item extends Command | Option>(items: Item[]): Item[] {
  const names = COMMAND_GROUPS.flatMap(([, own]) => own);
  const rank = (item: Item): number => (item instanceof Command ? names.indexOf(item.name()) : 0);
  return items.sort((a, b) => rank(a) - rank(b));
}

/** An example is indented by two spaces, or follows a pipe. */
const EXAMPLE_START = new RegExp(`(?<=^  |\\| )${PROGRAM}(?= )`, "gm");

export function withExamplesFor(program: string | undefined, help: string): string {
  return help.replace(EXAMPLE_START, (name) => program ?? name);
}

function headingFor(name: string, groups: Groups): string | undefined {
  return groups.find(([, names]) => names.includes(name))?.[0];
}
