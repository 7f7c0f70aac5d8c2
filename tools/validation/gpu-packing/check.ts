/** Recorded runs of the GPU packing experiment, played again and compared placement by placement. */
import { createHash } from "node:crypto";
import { GPU_MILLI_PER_GPU } from "../../../src/kube/api/well-known.js";
import { gpuMilliInUse, type PackedPod, packPods } from "./packing-run.js";
import { type Checkpoint, type PackingRecording, type PackingTrace, POLICY_OF } from "./recording.js";

export interface CheckedRun extends Checkpoint {
  readonly ours: { readonly scheduled: number; readonly usedGpuMilli: number; readonly sha256: string };
  /** Every pod on the same node and the same cards. */
  readonly equal: boolean;
}

/** Plays one recorded run again. */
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
 * Share of all GPU in use at the end under Random, in percent, mean over `draws` runs that take turns with the recorded
 * orders. The published runs can't be repeated draw by draw.
 */
export function randomAllocation(recording: PackingRecording, trace: PackingTrace, draws: number): number {
  const orders = [...recording.orders.values()];
  const capacity = trace.nodes.reduce((sum, { gpus }) => sum + gpus * GPU_MILLI_PER_GPU, 0);
  let sum = 0;
  for (let draw = 0; draw < draws; draw++) {
    const input = { ...trace, order: orders[draw % orders.length] ?? [], seed: `draw-${draw}` };
    sum += gpuMilliInUse(input, packPods("FgdRandom", input));
  }
  return (100 * sum) / draws / capacity;
}
