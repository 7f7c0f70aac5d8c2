/** Where the nodes of a centre, and the pods of a node, are drawn. All lengths are in CSS pixels. */
import { forEachChange } from "./lanes.ts";
import { isBound, oncePerPlayback } from "./state.ts";

export interface GridLayout {
  readonly columns: number;
  /** The distance from one cell to the next. */
  readonly step: number;
  /** The side of a cell. */
  readonly size: number;
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

const STEP_MAX = 96;
/** A smaller node shows only its state and its fill, and not its pods. */
export const DETAILED_SIZE_MIN = 22;

/** Returns the largest square cells of which `count` fit the area. */
export function gridLayout(count: number, width: number, height: number, stepMax = STEP_MAX): GridLayout {
  const fits = (step: number): boolean => Math.floor(width / step) * Math.floor(height / step) >= count;
  let step = stepMax;
  while (step > 1 && !fits(step)) step--;
  while (step > 1 / 16 && !fits(step)) step /= 2;
  const gap = step >= 26 ? 4 : step >= 12 ? 2 : step >= 4 ? 1 : 0;
  return { columns: Math.max(1, Math.floor(width / step)), step, size: step - gap };
}

export function cellOrigin({ columns, step }: GridLayout, index: number): Point {
  return { x: (index % columns) * step, y: Math.floor(index / columns) * step };
}

/** Returns the index of the cell at a point, or -1. The index can exceed the number of cells in use. */
export function cellAt({ columns, step }: GridLayout, { x, y }: Point): number {
  const column = Math.floor(x / step);
  return x < 0 || y < 0 || column >= columns ? -1 : Math.floor(y / step) * columns + column;
}

/** The parts of a node that is large enough to show its pods, relative to the node's corner. */
export interface NodeInterior {
  readonly padding: number;
  /** The height of the node's name, which is 0 if it does not fit. */
  readonly nameHeight: number;
  /** The number of resources that get a bar. */
  readonly bars: number;
  readonly podsOrigin: Point;
  readonly podsWidth: number;
  readonly podsHeight: number;
  readonly pods: GridLayout;
  /** A node with more pods shows their proportions instead. */
  readonly podsMax: number;
}

export const BAR_STEP = 4;
const POD_STEP_MIN = 3;
const POD_STEP_MAX = 16;

export function nodeInterior(size: number, resources: number, mostPods: number): NodeInterior {
  const padding = size >= 40 ? 4 : 3;
  const nameHeight = size >= 54 ? 12 : 0;
  const bars = Math.min(resources, size >= 54 ? 3 : size >= 32 ? 2 : 1);
  const podsWidth = size - 2 * padding;
  const podsHeight = podsWidth - nameHeight - bars * BAR_STEP;
  // The last pod of a row or column needs no gap after it.
  const fitting = gridLayout(mostPods, podsWidth + 1, podsHeight + 1).step;
  const step = Math.max(POD_STEP_MIN, Math.min(POD_STEP_MAX, Math.floor(size / 4), fitting));
  const columns = Math.floor((podsWidth + 1) / step);
  return {
    padding,
    nameHeight,
    bars,
    podsOrigin: { x: padding, y: padding + nameHeight },
    podsWidth,
    podsHeight,
    pods: { columns, step, size: step - (step >= 9 ? 2 : 1) },
    podsMax: columns * Math.floor((podsHeight + 1) / step),
  };
}

/** The most pods that any node has at one time. Sizing pods by it keeps their size constant during a playback. */
export const mostPodsOnNode = oncePerPlayback(({ changes, pods, nodes }) => {
  const counts = new Int32Array(nodes.name.length);
  let most = 1;
  forEachChange(changes.pods, (_, pod, now, before) => {
    const node = pods.node[pod] ?? -1;
    if (node < 0) return;
    counts[node] = (counts[node] ?? 0) + Number(isBound(now)) - Number(isBound(before));
    most = Math.max(most, counts[node] ?? 0);
  });
  return most;
});

/** The workloads that get their own colour: those with the most pods. */
export const colouredWorkloads = oncePerPlayback(({ workloads, pods }): readonly number[] => {
  const counts = workloads.map(() => 0);
  for (const workload of pods.workload) counts[workload] = (counts[workload] ?? 0) + 1;
  return [...counts.keys()]
    .filter((workload) => counts[workload] !== 0)
    .sort((a, b) => (counts[b] ?? 0) - (counts[a] ?? 0) || a - b)
    .slice(0, 8);
});
