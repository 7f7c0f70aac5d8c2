import { fileURLToPath } from "node:url";
import { commandFile } from "../../../base/package-files.ts";
import { quoted } from "../../../base/shell-word.ts";
import { parseQuantity, wholeValue } from "../../../base/units/quantity.ts";
import type { Experiment } from "../kind.ts";
import type { ClusterJobOptions } from "./options.ts";
import { jobName, taskScript } from "./task-script.ts";

/**
 * Returns the Slurm array script. It uses the file paths as the user gave them, because sbatch runs the
 * script in the folder from which it was submitted. The tasks run this installation of Seatrial.
 */
export function slurmScript(
  names: readonly string[],
  experiment: Experiment,
  options: ClusterJobOptions,
): string {
  const { parts, cpus, memory } = options;
  const mebibytes = Math.ceil(wholeValue(parseQuantity(memory) ?? 0n) / 2 ** 20);
  return [
    "#!/bin/sh",
    `#SBATCH --job-name=${jobName(experiment)}`,
    `#SBATCH --array=1-${parts}`,
    `#SBATCH --cpus-per-task=${cpus}`,
    `#SBATCH --mem=${mebibytes}M`,
    "#SBATCH --requeue",
    "#SBATCH --open-mode=append",
    "# Slurm does not restart a shard that was killed. To repeat shard 2, run: sbatch --array=2 THIS_FILE",
    "# Every compute node needs Node.js and access to this file.",
    `seatrial=${quoted(fileURLToPath(commandFile()))}`,
    ...taskScript(experiment, options, {
      program: 'node "$seatrial"',
      part: "$SLURM_ARRAY_TASK_ID",
      files: names,
      resultsFolder: `results/${experiment.head.name}`,
    }),
  ].join("\n");
}
