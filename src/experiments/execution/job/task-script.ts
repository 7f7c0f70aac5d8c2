/**
 * The shell commands of one task, which are the same for every batch system. A task runs its shard and leaves
 * a marker file. The task that finds the markers of all shards merges them, so no second job has to wait for
 * the first. Each marker is in the folder of its shard, so that it is deleted together with the shard's results.
 */
import { createHash } from "node:crypto";
import { quoted } from "../../../base/shell-word.ts";
import { VERSION } from "../../../base/version.ts";
import type { Experiment } from "../kind.ts";
import type { ClusterJobOptions } from "./options.ts";

export interface TaskSetup {
  /** The shell words that start Seatrial. */
  readonly program: string;
  /** A shell expression for the number of the task's shard, counted from 1. */
  readonly part: string;
  readonly files: readonly string[];
  readonly resultsFolder: string;
}

/** Exit codes 2 and 3 of the script mean that a retry cannot help. */
export function taskScript(
  { head, source }: Experiment,
  { parts, cpus, eachFailure }: ClusterJobOptions,
  { program, part, files, resultsFolder }: TaskSetup,
): string[] {
  // Markers that a job with other inputs left in the same folder must not count.
  const id = createHash("sha256")
    .update(JSON.stringify([head, parts]))
    .digest("hex")
    .slice(0, 12);
  const paths = files.map((file) => quoted(file.startsWith("-") ? `./${file}` : file)).join(" ");
  return [
    `if [ "$(${program} --version)" != ${VERSION} ]; then`,
    `  echo "this job needs Seatrial ${VERSION}, which is not installed here" >&2`,
    "  exit 2",
    "fi",
    `part=${part}`,
    `results=${quoted(resultsFolder)}`,
    `shard="$results/shard-$part-of-${parts}"`,
    `marker=.job-${id}`,
    `merger="$results/.merger-${id}"`,
    "# If this shard still has to run, what earlier jobs recorded is out of date.",
    `[ -e "$shard/$marker" ] || rm -f "$merger" "$shard"/.job-*`,
    `${program} ${source.command} ${paths}${eachFailure ? " --each-failure" : ""} --shard "$part/${parts}" --resume --workers ${cpus} --out "$shard" &`,
    `trap 'kill $!; wait $!; exit 143' TERM`,
    "wait $!",
    "code=$?",
    "trap - TERM",
    "# After exit code 3 the shard is complete, but some of its runs ended in an error.",
    `[ $code = 0 ] || [ $code = 3 ] || exit $code`,
    `touch "$shard/$marker" || exit 1`,
    `set -- "$results"/shard-*-of-${parts}/"$marker"`,
    `[ $# -eq ${parts} ] || exit $code`,
    "# If several tasks finish together, the one that creates this file merges.",
    `(set -C; echo "$part" >"$merger") 2>/dev/null`,
    `[ "$(cat "$merger")" = "$part" ] || exit $code`,
    `${program} merge "$results"/shard-*-of-${parts} --out "$results"`,
    "code=$?",
    "# A missed objective (exit code 1) is a result, and no reason to retry the task.",
    "[ $code = 1 ] || exit $code",
  ];
}

/** An Indexed Job appends up to six characters to its name to form a host name, which may have 63. */
const NAME_LENGTH_MAX = 57;

/** Turns the experiment's name into a DNS label, which is valid for Kubernetes, Slurm and the shell. */
export function jobName({ head }: Experiment): string {
  const label = head.name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, NAME_LENGTH_MAX);
  return label.replace(/^-|-$/g, "") || "seatrial";
}
