/** What a pod wants of GPUs, read off its request for thousandths of a GPU. */
import { GPU_MILLI, GPU_MILLI_PER_GPU } from "../../../kube/api/well-known.js";
import type { PodShape, ResourceIds } from "../../framework/types.js";
import { CPU } from "../../framework/types.js";

/** `gpus` cards with `gpuMilli` thousandths free on each; no GPU: both 0. Several cards are always whole ones. */
export interface GpuDemand {
  readonly cpuMilli: number;
  readonly gpus: number;
  /** Of each card, 0..1000. */
  readonly gpuMilli: number;
}

/** Up to 1000 thousandths are a share of one card; above, whole cards. */
export function gpuDemandOf(cpuMilli: number, gpuMilliTotal: number): GpuDemand {
  if (gpuMilliTotal <= GPU_MILLI_PER_GPU) {
    return { cpuMilli, gpus: gpuMilliTotal > 0 ? 1 : 0, gpuMilli: gpuMilliTotal };
  }
  return { cpuMilli, gpus: Math.ceil(gpuMilliTotal / GPU_MILLI_PER_GPU), gpuMilli: GPU_MILLI_PER_GPU };
}

/** A demand with a dense id: equal ones share it. */
export interface KnownDemand extends GpuDemand {
  readonly id: number;
}

/** Demands by shape, each worked out once. */
export class GpuDemands {
  readonly #resources: ResourceIds;
  readonly #byShape: (KnownDemand | undefined)[] = [];
  readonly #byAmounts = new Map<string, KnownDemand>();

  constructor(resources: ResourceIds) {
    this.#resources = resources;
  }

  of(shape: PodShape): KnownDemand {
    const known = this.#byShape[shape.id];
    if (known !== undefined) return known;
    const gpu = this.#resources.idOf(GPU_MILLI);
    const demand = gpuDemandOf(shape.requestOf(CPU), gpu < 0 ? 0 : shape.requestOf(gpu));
    const key = `${demand.cpuMilli}/${demand.gpus}/${demand.gpuMilli}`;
    const found = this.#byAmounts.get(key) ?? { ...demand, id: this.#byAmounts.size };
    this.#byAmounts.set(key, found);
    this.#byShape[shape.id] = found;
    return found;
  }
}
