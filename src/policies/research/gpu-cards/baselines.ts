/**
 * The baseline policies from the paper on fragmentation gradient descent (FGD; Weng et al., USENIX ATC'23).
 * They are implemented as published, including their choice of GPU card.
 */
import { GPU_MILLI_PER_GPU } from "../../../kube/api/well-known.ts";
import { leastFreeCards } from "../../framework/gpu-cards.ts";
import { type GpuNode, type GpuPodDemand, gpuCountKey } from "./gpu-node.ts";
import { defineGpuPolicy } from "./gpu-policy.ts";

/**
 * The CPU and GPU capacity of the largest node in the paper's trace, in thousandths. The published scores
 * divide by these.
 */
const CPU_MILLI_MAX = 128_000;
const GPU_MILLI_MAX = 8_000;

/**
 * Prefers the node with the least CPU and GPU left after placing the pod. Both amounts are measured as
 * fractions of the largest node in the paper's trace.
 */
export const fgdBestFit = defineGpuPolicy({
  name: "FgdBestFit",
  description:
    "FGD baseline: prefers the node with the least CPU and GPU left, relative to the largest node.",
  rule: () => ({
    score: ({ cpuFreeMilli, freeMilli }, { cpuMilli, gpus, gpuMilli }) =>
      Math.trunc(
        100 *
          (1 -
            ((0.5 * (cpuFreeMilli - cpuMilli)) / CPU_MILLI_MAX +
              (0.5 * (freeMilli - gpus * gpuMilli)) / GPU_MILLI_MAX)),
      ),
  }),
});

/**
 * Prefers the node with the smallest dot product of its free CPU and GPU and the pod's requests. All amounts
 * are measured as fractions of the largest node in the paper's trace.
 */
export const fgdDotProd = defineGpuPolicy({
  name: "FgdDotProd",
  description: "FGD baseline: prefers the smallest dot product of the free and the requested CPU and GPU.",
  rule: () => ({
    score: ({ cpuFreeMilli, freeMilli }, { cpuMilli, gpus, gpuMilli }) =>
      Math.trunc(
        100 *
          (1 -
            ((cpuFreeMilli / CPU_MILLI_MAX) * (cpuMilli / CPU_MILLI_MAX) +
              (freeMilli / GPU_MILLI_MAX) * ((gpus * gpuMilli) / GPU_MILLI_MAX)) /
              2),
      ),
  }),
});

/** Prefers partly used cards, then idle cards on nodes in use, then idle nodes. It ignores CPU. */
export const fgdGpuPacking = defineGpuPolicy({
  name: "FgdGpuPacking",
  description: "FGD baseline: prefers partly used GPUs, then nodes in use, then idle nodes.",
  rule: () => ({ score: packingScore }),
});

const PACKING = { idleNode: 33, idleCard: 50, usedCard: 100 };

function packingScore(node: GpuNode, demand: GpuPodDemand): number {
  if (demand.gpus === 0) return 0;
  const { free } = node;
  const idle = free.filter((left) => left === GPU_MILLI_PER_GPU).length;
  if (idle === free.length) return Math.max(PACKING.idleNode - idle, idle);
  const chosen = leastFreeCards(node.free, demand).map((card) => free[card] as number);
  const idleChosen = chosen.filter((left) => left === GPU_MILLI_PER_GPU).length;
  if (idleChosen > 0) return Math.max(PACKING.idleCard - idleChosen, PACKING.idleNode);
  const tenths = chosen.reduce((sum, left) => sum + Math.trunc(left / 10), 0);
  return Math.max(PACKING.usedCard - Math.trunc(tenths / 10), PACKING.idleCard);
}

/**
 * Prefers nodes whose pods request the same number of GPUs as the incoming pod, and among those the fullest.
 * It ignores CPU.
 */
export const fgdGpuClustering = defineGpuPolicy({
  name: "FgdGpuClustering",
  description: "FGD baseline: places pods next to pods with the same number of GPUs.",
  rule: () => ({ score: clusteringScore }),
});

function clusteringScore({ freeMilli, pods }: GpuNode, demand: GpuPodDemand): number {
  if (demand.gpus === 0) return 0;
  const fullness = Math.trunc((25 * (GPU_MILLI_MAX - freeMilli)) / GPU_MILLI_MAX);
  const kinds = new Set(pods.flatMap(({ shape }) => (shape.gpus === 0 ? [] : gpuCountKey(shape))));
  if (kinds.has(gpuCountKey(demand))) return (kinds.size === 1 ? 75 : 50) + fullness;
  return (kinds.size === 0 ? 25 : 0) + fullness;
}

/** Selects a random feasible node, and a random fitting card on it. */
export const fgdRandom = defineGpuPolicy({
  name: "FgdRandom",
  description: "FGD baseline: selects a random feasible node and a random fitting GPU.",
  anyNode: true,
  rule: ({ randomFor }) => ({
    score: () => 0,
    choose: (node, demand, pod) => {
      if (demand.gpus !== 1 || demand.gpuMilli === GPU_MILLI_PER_GPU)
        return leastFreeCards(node.free, demand);
      const fitting = node.free.flatMap((left, card) => (left >= demand.gpuMilli ? [card] : []));
      const card = fitting[Math.floor(randomFor(pod, 0) * fitting.length)];
      return card === undefined ? [] : [card];
    },
  }),
});
