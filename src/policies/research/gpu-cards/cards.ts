/**
 * Which card of a node holds which pod. Kubernetes counts GPUs of a node as one amount; a share of a GPU has to fit on a
 * single card. Pods that somebody else placed are put on cards by the same rule when they are first seen.
 */
import { GPU_MILLI, GPU_MILLI_PER_GPU, GPU_MODEL_LABEL } from "../../../kube/api/well-known.js";
import type { NodeInfo, PodInfo, SchedulerView } from "../../framework/types.js";
import { CPU } from "../../framework/types.js";
import type { GpuDemand, GpuDemands } from "./demand.js";

/** A node as the rules for GPUs see it. */
export interface GpuNode {
  /** Dense id. */
  readonly id: number;
  readonly cpuFreeMilli: number;
  /** Free thousandths of each card. */
  readonly free: readonly number[];
  /** Their sum. */
  readonly freeMilli: number;
  /** "" where its GPUs have none, or there are none. */
  readonly model: string;
  /** Number of pods by how many GPUs they hold: the key is 0.5 for a share of one, 0 for none. */
  readonly hosted: ReadonlyMap<number, number>;
  /** Grows with every change of this node. */
  readonly version: number;
}

/** Which cards a pod gets on a node where it fits, ascending. */
export type ChooseCards = (node: GpuNode, demand: GpuDemand, pod: PodInfo) => readonly number[];

interface Entry extends GpuNode {
  readonly info: NodeInfo;
  cpuFreeMilli: number;
  free: number[];
  freeMilli: number;
  model: string;
  hosted: Map<number, number>;
  version: number;
  podCount: number;
  /** The pod that came last: tells a replaced pod from the one before it. */
  lastPod: number;
  pods: Map<number, readonly number[]>;
}

/** Key of {@link GpuNode.hosted}. */
export function holdingOf({ gpus, gpuMilli }: GpuDemand): number {
  return gpus === 1 && gpuMilli < GPU_MILLI_PER_GPU ? 0.5 : gpus;
}

/** Would the demand fit on the node's cards? CPU and memory are NodeResourcesFit's. */
export function fitsCards(node: GpuNode, { gpus, gpuMilli }: GpuDemand): boolean {
  let missing = gpus;
  for (let card = 0; missing > 0 && card < node.free.length; card++) {
    if ((node.free[card] as number) >= gpuMilli) missing--;
  }
  return missing === 0;
}

/** The fitting cards with the least free first, the lowest index among equals; as many as are asked for, ascending. */
export function leastFreeCards({ free }: GpuNode, { gpus, gpuMilli }: GpuDemand): number[] {
  if (gpus === 1) {
    let best = -1;
    for (let card = 0; card < free.length; card++) {
      const left = free[card] as number;
      if (left >= gpuMilli && (best < 0 || left < (free[best] as number))) best = card;
    }
    return best < 0 ? [] : [best];
  }
  return free
    .map((left, card) => ({ left, card }))
    .filter(({ left }) => left >= gpuMilli)
    .sort((a, b) => a.left - b.left || a.card - b.card)
    .slice(0, gpus)
    .map(({ card }) => card)
    .sort((a, b) => a - b);
}

/** Cards of all nodes, kept in step with a scheduler's view. */
export class GpuCards {
  readonly #demands: GpuDemands;
  readonly #choose: ChooseCards;
  readonly #entries: (Entry | undefined)[] = [];
  #versions = 0;
  #cluster: SchedulerView | undefined;

  constructor(demands: GpuDemands, choose: ChooseCards) {
    this.#demands = demands;
    this.#choose = choose;
  }

  /** The view that is the cluster; all others are trials on top of it (preemption, nominated pods). */
  follow(view: SchedulerView): void {
    this.#cluster = view;
  }

  /** The node as it is in the view now. What a trial adds or removes is not remembered. */
  node(view: SchedulerView, node: number): GpuNode {
    if (view !== this.#cluster) return this.#made(view, node, this.#entries[node]);
    const entry = this.#entries[node];
    const same =
      entry !== undefined &&
      entry.podCount === view.podCount(node) &&
      entry.lastPod === lastOf(view.podsOn(node)) &&
      entry.info === view.node(node);
    if (same) return entry;
    const made = this.#made(view, node, entry);
    this.#entries[node] = made;
    return made;
  }

  /** Cards of a pod on its node; [] where it holds none or is unknown. */
  cardsOf(view: SchedulerView, pod: PodInfo, node: number): readonly number[] {
    return (this.node(view, node) as Entry).pods.get(pod.id) ?? [];
  }

  /** The pods that left give back their cards, those that came get theirs. */
  #made(view: SchedulerView, node: number, before: Entry | undefined): Entry {
    const gpu = view.resources.idOf(GPU_MILLI);
    const cards = gpu < 0 ? 0 : Math.floor(view.allocatable(node, gpu) / GPU_MILLI_PER_GPU);
    const info = view.node(node);
    const entry: Entry = {
      id: node,
      info,
      cpuFreeMilli: view.allocatable(node, CPU),
      free: new Array<number>(cards).fill(GPU_MILLI_PER_GPU),
      freeMilli: cards * GPU_MILLI_PER_GPU,
      model: info.labels[GPU_MODEL_LABEL] ?? "",
      hosted: new Map(),
      version: ++this.#versions,
      podCount: view.podCount(node),
      lastPod: lastOf(view.podsOn(node)),
      pods: new Map(),
    };
    const arrived: PodInfo[] = [];
    for (const pod of view.podsOn(node)) {
      const held = before?.pods.get(pod.id);
      if (held === undefined || held.some((card) => card >= cards)) arrived.push(pod);
      else this.#take(entry, pod, held);
    }
    for (const pod of arrived) this.#take(entry, pod, this.#choose(entry, this.#demands.of(pod.shape), pod));
    return entry;
  }

  #take(entry: Entry, pod: PodInfo, cards: readonly number[]): void {
    const demand = this.#demands.of(pod.shape);
    entry.cpuFreeMilli -= demand.cpuMilli;
    for (const card of cards) {
      entry.free[card] = (entry.free[card] as number) - demand.gpuMilli;
      entry.freeMilli -= demand.gpuMilli;
    }
    const holding = holdingOf(demand);
    entry.hosted.set(holding, (entry.hosted.get(holding) ?? 0) + 1);
    entry.pods.set(pod.id, cards);
  }
}

function lastOf(pods: readonly PodInfo[]): number {
  return pods.length === 0 ? -1 : (pods[pods.length - 1] as PodInfo).id;
}
