/** `seatrial etcd` simulates the variants of an EtcdStudy and prints their results side by side. */
import type { Command } from "commander";
import type { EtcdStudyOptions } from "../../../experiments/input/open-etcd-study.ts";
import { openEtcdExperiment } from "../../experiments/etcd.ts";
import { runAndShow } from "../experiment.ts";
import {
  addExecutionOptions,
  addWorkerOptions,
  type ExecutionOptions,
  positiveDuration,
  REPLICATIONS_MAX,
  wholeNumber,
} from "../options.ts";
import type { Run } from "../program.ts";

const EXAMPLES = `
Examples:
  # Run a shipped study
  seatrial etcd etcd-layouts

  # Use more replications, and choose the results folder
  seatrial etcd study.yaml --replications 100 --out results/hundred

  # Run the first of four shards
  seatrial etcd study.yaml --replications 100 --shard 1/4 --resume

  # Repeat one run of one variant
  seatrial etcd study.yaml --variant "preVote=false" --replication 3`;

export function defineEtcdCommand(command: Command, run: Run): void {
  command
    .description(
      "Simulates an etcd cluster with its clients and failures for every variant of the study. Prints the variants side by side and writes CSV files.",
    )
    .argument("<file>", "a file of kind EtcdStudy, or the name of a shipped one")
    .option("--variant <name>", "run only this variant, given by its name or counted from 0")
    .option("--seed <text>", "random seed, in place of the study's")
    .addOption(
      wholeNumber("--replications <n>", "runs of each variant, in place of the study's", 1, REPLICATIONS_MAX),
    )
    .addOption(
      wholeNumber("--replication <n>", "run only this replication, counted from 0", 0).conflicts(
        "replications",
      ),
    )
    .option("--horizon <duration>", "length of each run including the warm-up, e.g. 20m", positiveDuration);
  addExecutionOptions(addWorkerOptions(command))
    .option("--details", "print all tables instead of one screen")
    .option("--json", "print the results as JSON instead of a table")
    .option("--quiet", "print only errors")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: EtcdStudyOptions & ExecutionOptions) =>
      run((terminal) => runAndShow(() => openEtcdExperiment(file, options), options, terminal)),
    );
}
