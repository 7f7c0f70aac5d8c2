/**
 * Tracks which GPUs of a node each pod uses. Kubernetes counts a node's GPUs as one amount, but a fractional
 * request must fit on a single GPU (Weng et al., USENIX ATC'23). The assignments belong to the scheduler cache, so
 * what fits is the same under every policy. A policy can only choose among the GPUs that fit.
 */
import { GPU_MILLI, GPU_MILLI_PER_GPU } from "../../kube/api/well-known.ts";
import type { PodInfo, PodShape } from "./pod-info.ts";
import type { SchedulerView } from "./view.ts";

/** A demand for `gpus` GPUs with `gpuMilli` thousandths free on each. Both are 0 for a pod without GPUs. */
export interface GpuDemand {
  readonly gpus: number;
  readonly gpuMilli: number;
}

export class GpuCards {
  /** False as long as every pod has used whole GPUs. */
  isShared = false;
  readonly #view: SchedulerView;
  /** By node and pod id. An entry outlives the pod's removal, so that undoing it gives the pod the same GPUs. */
  readonly #assignments = new Map<number, Map<number, readonly number[]>>();
  readonly #free: (readonly number[] | undefined)[] = [];

  constructor(view: SchedulerView) {
    this.#view = view;
  }

  /** Lets the pods of an earlier cache of the same cluster keep their GPUs when they are added to this one. */
  continueFrom(previous: GpuCards): void {
    for (const node of previous.#assignments.keys()) {
      for (const pod of previous.#view.podsOn(node))
        if (pod.shape.gpus > 0) this.reserve(pod, node, previous.of(pod, node));
    }
  }

  /** Returns the indexes of the GPUs that a pod on this node uses. */
  of(pod: PodInfo, node: number): readonly number[] {
    return this.#assignments.get(node)?.get(pod.id) ?? [];
  }

  /** Sets the GPUs that the pod gets when it is added to the node. Without any, it gets the default ones. */
  reserve(pod: PodInfo, node: number, cards: readonly number[]): void {
    this.#assignments.set(node, (this.#assignments.get(node) ?? new Map()).set(pod.id, cards));
  }

  free(node: number): readonly number[] {
    this.#free[node] ??= this.freeWith(this.#view.podsOn(node), node);
    return this.#free[node];
  }

  /** Called after a pod with a GPU request was added to the node or removed from it. */
  podChanged({ shape }: PodInfo, node: number): void {
    this.isShared ||= isFractional(shape, this.#view);
    this.#free[node] = this.#pack(this.#view.podsOn(node), node, true);
  }

  nodeChanged(node: number): void {
    if (node < this.#free.length) this.#free[node] = this.#pack(this.#view.podsOn(node), node, true);
  }

  /** Returns what would be free on each GPU if the node ran these pods. */
  freeWith(pods: readonly PodInfo[], node: number): readonly number[] {
    return this.#pack(pods, node, false);
  }

  /** Pods keep their GPUs. The others, such as nominated pods and those of a snapshot, get the default ones. */
  #pack(pods: readonly PodInfo[], node: number, isKept: boolean): number[] {
    const free = emptyCards(this.#view.allocatable(node, this.#view.resources.idOf(GPU_MILLI)));
    const unassigned: PodInfo[] = [];
    for (const pod of pods) {
      if (isValidChoice(free, pod.shape, this.of(pod, node))) take(free, pod.shape, this.of(pod, node));
      else if (pod.shape.gpus > 0) unassigned.push(pod);
    }
    for (const pod of unassigned) {
      const cards = leastFreeCards(free, pod.shape);
      if (isKept) this.reserve(pod, node, cards);
      take(free, pod.shape, cards);
    }
    return free;
  }
}

/** A request of up to 1000 thousandths goes on a single GPU. A larger one is rounded up to whole GPUs. */
export function gpuDemandOf(gpuMilliTotal: number): GpuDemand {
  return {
    gpus: Math.ceil(gpuMilliTotal / GPU_MILLI_PER_GPU),
    gpuMilli: Math.min(gpuMilliTotal, GPU_MILLI_PER_GPU),
  };
}

export function isFractional(shape: PodShape, { resources }: SchedulerView): boolean {
  return shape.requestOf(resources.idOf(GPU_MILLI)) % GPU_MILLI_PER_GPU !== 0;
}

export function emptyCards(gpuMilliTotal: number): number[] {
  return Array.from({ length: Math.ceil(gpuMilliTotal / GPU_MILLI_PER_GPU) }, (_, card) =>
    Math.min(GPU_MILLI_PER_GPU, gpuMilliTotal - card * GPU_MILLI_PER_GPU),
  );
}

export function take(free: number[], { gpuMilli }: GpuDemand, cards: readonly number[]): void {
  for (const card of cards) free[card] = Math.max(0, (free[card] as number) - gpuMilli);
}

export function fitsCards(free: readonly number[], { gpus, gpuMilli }: GpuDemand): boolean {
  let missing = gpus;
  for (let card = 0; missing > 0 && card < free.length; card++)
    if ((free[card] as number) >= gpuMilli) missing--;
  return missing === 0;
}

export function isValidChoice(free: readonly number[], demand: GpuDemand, cards: readonly number[]): boolean {
  return (
    cards.length === demand.gpus &&
    cards.every(
      (card, index) =>
        Number.isInteger(card) && cards.indexOf(card) === index && (free[card] ?? 0) >= demand.gpuMilli,
    )
  );
}

/**
 * Chooses the fitting GPUs with the least free capacity, and the lowest indexes among equals. If too few fit, as
 * for a pod that bypassed the scheduler, it adds the emptiest of the others. The result is in ascending order.
 */
export function leastFreeCards(free: readonly number[], { gpus, gpuMilli }: GpuDemand): number[] {
  const rank = (left = 0): number => (left >= gpuMilli ? left : 2 * GPU_MILLI_PER_GPU - left);
  return [...free.keys()]
    .sort((a, b) => rank(free[a]) - rank(free[b]))
    .slice(0, gpus)
    .sort((a, b) => a - b);
}
