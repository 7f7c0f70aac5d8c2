/** `seatrial job`: prints a batch job that runs an experiment on many machines. */
import { type Command, Option } from "commander";
import { type ClusterJobOptions, clusterJob } from "../../../analysis/experiments/cluster-job.js";
import { EXIT } from "../exit.js";
import { wholeNumber } from "../options.js";
import type { Run } from "../program.js";

const EXAMPLES = `
Examples:
  # Run 20 shards on Kubernetes
  seatrial job study.yaml --parts 20 > job.yaml

  # Run 20 shards on Slurm
  seatrial job study.yaml --parts 20 --on slurm > study.sh; sbatch study.sh

  # Combine the results after all shards have finished
  seatrial merge results/NAME`;

export function addJobCommand(program: Command, run: Run): void {
  program
    .command("job")
    .summary("print a Kubernetes or Slurm job that runs shards")
    .description(
      "Prints a Kubernetes Indexed Job, with the input files in a ConfigMap, or a Slurm array script. Each task runs one shard and resumes it after a restart.",
    )
    .argument(
      "<file...>",
      "a Scenario (under all its policies), Study or EtcdStudy, or several scenarios as layouts",
    )
    .addOption(wholeNumber("--parts <n>", "number of shards", 1).makeOptionMandatory())
    .addOption(
      new Option("--on <system>", "batch system").choices(["kubernetes", "slurm"]).default("kubernetes"),
    )
    .addOption(wholeNumber("--cpus <n>", "cores for each shard", 1).default(2))
    .option("--memory <quantity>", "memory for each shard", "4Gi")
    .option("--image <image>", "Node.js container image, for Kubernetes", "node:22-slim")
    .option("--claim <name>", "existing volume claim for the results (default: a new one)")
    .option(
      "--files-claim <name>",
      "volume claim that holds the input files, if they are too large for a ConfigMap",
    )
    .addHelpText("after", EXAMPLES)
    .action((files: string[], options: ClusterJobOptions) =>
      run(async (terminal) => {
        terminal.out(await clusterJob(files, options));
        return EXIT.success;
      }),
    );
}
