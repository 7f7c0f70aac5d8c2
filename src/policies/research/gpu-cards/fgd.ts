import { GPU_MILLI_PER_GPU } from "../../../kube/api/well-known.ts";
import { leastFreeCards } from "../../framework/gpu-cards.ts";
import { Fragmentation, type GpuFree } from "./fragmentation.ts";
import type { GpuNode, GpuPodDemand } from "./gpu-node.ts";
import { defineGpuPolicy } from "./gpu-policy.ts";

/**
 * Fragmentation gradient descent (FGD; Weng et al., USENIX ATC'23). It selects the node and the GPU card
 * where placing the pod adds the least fragmentation. The score is a logistic function of the change in
 * fragmentation, measured in GPUs, and is truncated to an integer from 0 to 100.
 */
export const fgd = defineGpuPolicy({
  name: "Fgd",
  description:
    "Selects the node and GPU where the pod adds the least fragmentation (fragmentation gradient descent, FGD).",
  rule: ({ typicalPods }) => {
    const fragmentation = new Fragmentation(typicalPods);
    return {
      score: (node, demand) => bestPlacement(node, demand, fragmentation).score,
      choose: (node, demand) => bestPlacement(node, demand, fragmentation).cards,
    };
  },
});

interface ScoredCards {
  readonly score: number;
  readonly cards: readonly number[];
}

/**
 * Returns the GPU cards on this node that the pod should use, and the score of that placement. Ties go to the
 * card with the lowest index.
 */
function bestPlacement(node: GpuNode, demand: GpuPodDemand, fragmentation: Fragmentation): ScoredCards {
  const before = fragmentation.of(node);
  const free = [...node.free];
  const shared = demand.gpus === 1 && demand.gpuMilli < GPU_MILLI_PER_GPU;
  if (!shared) {
    const cards = leastFreeCards(node.free, demand);
    for (const card of cards) free[card] = (free[card] as number) - demand.gpuMilli;
    return { score: scoreOf(before, fragmentation.of(afterPlacing(node, free, demand))), cards };
  }
  let score = -1;
  let best = -1;
  for (let card = 0; card < free.length; card++) {
    const left = free[card] as number;
    if (left < demand.gpuMilli || node.free.indexOf(left) < card) continue;
    free[card] = left - demand.gpuMilli;
    const cardScore = scoreOf(before, fragmentation.of(afterPlacing(node, free, demand)));
    free[card] = left;
    if (cardScore > score) {
      score = cardScore;
      best = card;
    }
  }
  return { score, cards: best < 0 ? [] : [best] };
}

function afterPlacing(
  node: GpuNode,
  free: readonly number[],
  { cpuMilli, gpus, gpuMilli }: GpuPodDemand,
): GpuFree {
  return {
    cpuFreeMilli: node.cpuFreeMilli - cpuMilli,
    free,
    freeMilli: node.freeMilli - gpus * gpuMilli,
    model: node.model,
  };
}

/**
 * Converts the change in a node's GPU fragmentation to a score. The score is 50 if fragmentation does not
 * change, higher if it falls and lower if it rises.
 */
function scoreOf(before: number, after: number): number {
  return Math.trunc(100 / (1 + Math.exp((after - before) / GPU_MILLI_PER_GPU)));
}
