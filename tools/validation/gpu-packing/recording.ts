/**
 * Reads recorded runs of the published GPU packing experiment. Each trace has a folder with the pods' arrival
 * order, the nodes' ranks, and a hash of all placements for each policy and seed.
 */
import { readCsv } from "../../../src/kube/read/csv.ts";
import type { Problems } from "../../../src/kube/read/problems.ts";
import type { OpenbNode, OpenbPod } from "../../../src/kube/traces/openb.ts";

/** The contents of one folder's files. */
export interface RecordingFiles {
  readonly arrivalOrder: string;
  readonly nodeRank: string;
  readonly checkpoints: string;
}

/** One recorded run. */
export interface Checkpoint {
  readonly trace: string;
  /** The policy's name in the recording, such as FGD or BestFit. */
  readonly policy: string;
  readonly seed: string;
  readonly scheduled: number;
  readonly unscheduled: number;
  readonly usedGpuMilli: number;
  /**
   * The SHA-256 of all placements, written as one line per pod. A line has the node's row in the node list
   * (-1 if the pod is unschedulable), a colon, and the GPU numbers joined by hyphens, such as `12:0-1`.
   */
  readonly sha256: string;
}

export interface PackingRecording {
  readonly checkpoints: readonly Checkpoint[];
  /** For each seed, the rows of the pod list in order of arrival. */
  readonly orders: ReadonlyMap<string, readonly number[]>;
  /** For each seed, the rank of each node by name. */
  readonly ranks: ReadonlyMap<string, Readonly<Record<string, number>>>;
}

export interface PackingTrace {
  readonly nodes: readonly OpenbNode[];
  readonly pods: readonly OpenbPod[];
}

/** Maps the policy names in recordings to built-in policies. */
export const POLICY_OF: Readonly<Record<string, string>> = {
  FGD: "Fgd",
  BestFit: "FgdBestFit",
  DotProd: "FgdDotProd",
  GpuPacking: "FgdGpuPacking",
  GpuClustering: "FgdGpuClustering",
  Random: "FgdRandom",
};

const CHECKPOINT_COLUMNS = [
  "trace",
  "policy",
  "seed",
  "scheduled",
  "unscheduled",
  "used_gpu_milli",
  "sha256",
] as const;

/** Parses the three CSV files of a recording. `folder` is used only in error messages. */
export function readPackingRecording(
  files: RecordingFiles,
  folder: string,
  problems: Problems,
): PackingRecording {
  const rows = readCsv(files.checkpoints, `${folder}/checkpoints.csv`, CHECKPOINT_COLUMNS, problems);
  const checkpoints = rows.map((row) => ({
    trace: row.text("trace"),
    policy: row.text("policy"),
    seed: row.text("seed"),
    scheduled: row.count("scheduled"),
    unscheduled: row.count("unscheduled"),
    usedGpuMilli: row.count("used_gpu_milli"),
    sha256: row.text("sha256"),
  }));
  const seeds = [...new Set(checkpoints.map(({ seed }) => seed))];
  const columns = seeds.map((seed) => `seed${seed}`);
  const order = readCsv(
    files.arrivalOrder,
    `${folder}/arrival_order.csv`,
    ["position", ...columns],
    problems,
  );
  const rank = readCsv(files.nodeRank, `${folder}/node_rank.csv`, ["sn", ...columns], problems);
  const bySeed = <Value>(make: (column: string) => Value) =>
    new Map(seeds.map((seed) => [seed, make(`seed${seed}`)]));
  return {
    checkpoints,
    // Skip empty cells, because the arrival orders of different seeds have different lengths.
    orders: bySeed((column) =>
      order.flatMap((row) => {
        const at = row.optionalCount(column);
        return at === undefined ? [] : [at];
      }),
    ),
    ranks: bySeed((column) => Object.fromEntries(rank.map((row) => [row.text("sn"), row.count(column)]))),
  };
}
