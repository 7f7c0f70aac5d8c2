/**
 * `seatrial worst` searches for a short sequence of failures that makes a scenario miss one of its
 * objectives.
 */

import type { Command } from "commander";
import { reasonSentence } from "../../../report/summary/reason-text.ts";
import { searchWorstCase } from "../../experiments/worst.ts";
import { EXIT } from "../exit.ts";
import { addStudyOptions, poolOf, type StudyOptions, wholeNumber } from "../options.ts";
import type { Run } from "../program.ts";
import { commandFor, type Terminal } from "../terminal.ts";

interface Options extends StudyOptions {
  readonly tries: number;
  readonly maxFailures: number;
  readonly out: string;
}

const EXAMPLES = `
Examples:
  # Try 40 single failures, 40 pairs and 40 sets of three
  seatrial worst scenario.yaml

  # Search more widely
  seatrial worst scenario.yaml --tries 200 --max-failures 4

  # Simulate the failures that were found
  seatrial run results/worst.yaml --variant 0`;

export function defineWorstCommand(command: Command, run: Run): void {
  command
    .description(
      "Replaces the scenario's failures with random failure schedules: first single failures, then pairs, and so on. Simplifies the first schedule that breaks an objective, and saves it as a study that you can run.",
    )
    .argument("<file>", "a scenario file, a folder with scenario.yaml, or the name of a shipped scenario");
  addStudyOptions(command)
    .addOption(wholeNumber("--tries <n>", "schedules to try for each number of failures", 1).default(40))
    .addOption(wholeNumber("--max-failures <n>", "largest number of failures in a schedule", 1).default(3))
    .option("--out <file>", "file for the schedule", "results/worst.yaml")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) => run((terminal) => searchAndShow(file, options, terminal)));
}

async function searchAndShow(file: string, options: Options, terminal: Terminal): Promise<number> {
  const result = await searchWorstCase(file, {
    ...options,
    ...poolOf(options),
    onSetAside: terminal.err,
    onBatch: (failures) => {
      if (options.quiet !== true) terminal.status(`worst: schedules of ${failures} failures`);
    },
  });
  terminal.status("");
  switch (result.kind) {
    case "missedWithoutFailure":
      terminal.out(`An objective is missed even without a failure: ${result.detail}.`);
      return EXIT.missed;
    case "notFound":
      for (const { metric, of, under } of result.untested) {
        const reason = under ? "no schedule had only its failures" : "no run produced this metric";
        terminal.err(`warning: ${metric} of ${of}: not evaluated, because ${reason}`);
      }
      terminal.out(
        `None of ${result.tried} schedules of up to ${options.maxFailures} failures breaks an objective.`,
      );
      for (const reason of result.simplifications) terminal.out(reasonSentence(reason));
      return EXIT.success;
    case "found": {
      const { failures, tried, detail } = result;
      const subject =
        failures.length === 1 ? "1 failure breaks" : `${failures.length} failures together break`;
      const lines = [
        `${subject} an objective (${tried} schedules tried):`,
        ...failures.map((failure) => `  ${JSON.stringify(failure)}`),
        `${detail}.`,
        "",
        `To reproduce it: ${commandFor(terminal, ["run", options.out])} --variant 0 --replications 1`,
      ];
      terminal.out(lines.join("\n"));
      return EXIT.missed;
    }
  }
}
