/** Reproduces recorded runs of the GPU packing experiment and compares every placement. */
import { createHash } from "node:crypto";
import { GPU_MILLI_PER_GPU } from "../../../src/kube/api/well-known.ts";
import { gpuMilliInUse, type PackedPod, packPods } from "./packing-run.ts";
import { type Checkpoint, type PackingRecording, type PackingTrace, POLICY_OF } from "./recording.ts";

export interface CheckedRun extends Checkpoint {
  readonly ours: { readonly scheduled: number; readonly usedGpuMilli: number; readonly sha256: string };
  /** Whether every pod was placed on the same node and GPUs as in the recording. */
  readonly equal: boolean;
}

export function checkRun(run: Checkpoint, recording: PackingRecording, trace: PackingTrace): CheckedRun {
  const order = recording.orders.get(run.seed) ?? [];
  const input = { ...trace, order, nodeRanks: recording.ranks.get(run.seed) ?? {}, seed: run.seed };
  const placed = packPods(POLICY_OF[run.policy] ?? run.policy, input);
  const ours = {
    scheduled: placed.filter(({ node }) => node >= 0).length,
    usedGpuMilli: gpuMilliInUse(input, placed),
    sha256: hashOf(placed),
  };
  return { ...run, ours, equal: ours.sha256 === run.sha256 };
}

function hashOf(placed: readonly PackedPod[]): string {
  const lines = placed.map(({ node, cards }) => `${node}:${cards.join("-")}\n`);
  return createHash("sha256").update(lines.join("")).digest("hex");
}

/**
 * Returns the mean percentage of GPU capacity that the Random policy has allocated at the end of a run. The
 * `runs` runs cycle through the recorded arrival orders. Only this mean can be compared, because the random
 * numbers of the published runs cannot be reproduced.
 */
export function randomAllocation(recording: PackingRecording, trace: PackingTrace, runs: number): number {
  const orders = [...recording.orders.values()];
  const capacity = trace.nodes.reduce((sum, { gpus }) => sum + gpus * GPU_MILLI_PER_GPU, 0);
  let sum = 0;
  for (let run = 0; run < runs; run++) {
    const input = { ...trace, order: orders[run % orders.length] ?? [], seed: `draw-${run}` };
    sum += gpuMilliInUse(input, packPods("FgdRandom", input));
  }
  return (100 * sum) / runs / capacity;
}
