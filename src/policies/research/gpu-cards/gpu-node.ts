/** A node and a pod's demand as the published GPU policies see them. */
import { GPU_MILLI_PER_GPU, GPU_MODEL_LABEL } from "../../../kube/api/well-known.ts";
import type { GpuDemand } from "../../framework/gpu-cards.ts";
import type { PodInfo, PodShape } from "../../framework/pod-info.ts";
import { CPU } from "../../framework/resource-ids.ts";
import type { NodeInfo, SchedulerView } from "../../framework/view.ts";

export interface GpuPodDemand extends GpuDemand {
  readonly cpuMilli: number;
}

export interface GpuNode {
  readonly info: NodeInfo;
  readonly pods: readonly PodInfo[];
  readonly cpuFreeMilli: number;
  /** The free capacity of each card, in thousandths of a GPU. */
  readonly free: readonly number[];
  /** The sum of `free`. */
  readonly freeMilli: number;
  /** The GPU model, or "" if the node has no model label. */
  readonly model: string;
}

export function demandOf(shape: PodShape): GpuPodDemand {
  return { cpuMilli: shape.requestOf(CPU), gpus: shape.gpus, gpuMilli: shape.gpuMilli };
}

export function gpuNodeOf(view: SchedulerView, node: number): GpuNode {
  const info = view.node(node);
  const free = view.freeGpuMilli(node);
  return {
    info,
    pods: view.podsOn(node),
    cpuFreeMilli: view.allocatable(node, CPU) - view.requested(node, CPU),
    free,
    freeMilli: free.reduce((sum, left) => sum + left, 0),
    model: info.labels[GPU_MODEL_LABEL] ?? "",
  };
}

/** Returns the number of GPUs that the demand uses, or 0.5 for a fraction of one. */
export function gpuCountKey({ gpus, gpuMilli }: GpuDemand): number {
  return gpus === 1 && gpuMilli < GPU_MILLI_PER_GPU ? 0.5 : gpus;
}
