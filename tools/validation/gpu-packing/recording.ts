/**
 * Recorded runs of the published GPU packing experiment, a folder a trace: in which order the pods arrived, the nodes'
 * ranks, and for each policy and seed what became of them, as a hash over all placements.
 */
import { readCsv } from "../../../src/kube/read/csv.js";
import type { Problems } from "../../../src/kube/read/problems.js";
import type { OpenbNode, OpenbPod } from "../../../src/kube/traces/openb.js";

/** Texts of one folder's files. */
export interface RecordingFiles {
  readonly arrivalOrder: string;
  readonly nodeRank: string;
  readonly checkpoints: string;
}

/** One recorded run. */
export interface Checkpoint {
  readonly trace: string;
  /** As the recording calls it: FGD, BestFit, ... */
  readonly policy: string;
  readonly seed: string;
  readonly scheduled: number;
  readonly unscheduled: number;
  readonly usedGpuMilli: number;
  /** Of a line a pod: `node row:card-card` and a newline, the row -1 where it fitted nowhere. */
  readonly sha256: string;
}

export interface PackingRecording {
  readonly checkpoints: readonly Checkpoint[];
  /** By seed: rows of the pod list in order of arrival. */
  readonly orders: ReadonlyMap<string, readonly number[]>;
  /** By seed: rank by node name. */
  readonly ranks: ReadonlyMap<string, Readonly<Record<string, number>>>;
}

/** What the experiment is played on. */
export interface PackingTrace {
  readonly nodes: readonly OpenbNode[];
  readonly pods: readonly OpenbPod[];
}

/** Policies of the shelf by their name in recordings. */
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

/** Reads the three tables; `folder` names them in messages. */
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
    // The seeds' sequences are not equally long.
    orders: bySeed((column) =>
      order.flatMap((row) => {
        const at = row.optionalCount(column);
        return at === undefined ? [] : [at];
      }),
    ),
    ranks: bySeed((column) => Object.fromEntries(rank.map((row) => [row.text("sn"), row.count(column)]))),
  };
}
