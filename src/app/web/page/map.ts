/**
 * Draws the cluster on a canvas: centres and racks, with a box for each node and a square for each pod. Only
 * the nodes that changed are redrawn.
 */

import { hasTrait } from "../../../base/failures/failure-kinds.js";
import { colourOf } from "../../../report/page/colours.js";
import { type ClusterState, elementText, type MapElement, NODE, type Playback, POD } from "../playback.js";

interface Box {
  readonly target: MapElement;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/**
 * Candidate sizes of a node's box, in pixels. The largest one with which the map fits into {@link HEIGHT_MAX}
 * is used.
 */
const SIDES = [58, 46, 36, 28, 22, 17, 13, 10, 7];
const HEIGHT_MAX = 600;
/** A node's box of up to this many pixels shows its pods as coloured strips instead of squares. */
const STRIPS_SIDE = 13;
const CENTRE_MIN = 230;
const PADDING = 8;
const TITLE = 22;
const GAP = 12;
/** The number of workloads that get their own colour. All other workloads share one additional colour. */
const COLOURED = 9;

export class ClusterMap {
  readonly canvas: HTMLCanvasElement;
  readonly #playback: Playback;
  readonly #clusterState: ClusterState;
  readonly #context: CanvasRenderingContext2D;
  readonly #peak: number;
  /** The ids of the affected nodes, for each failure. */
  readonly #affected: readonly ReadonlySet<number>[];
  #centres: Box[] = [];
  #racks: Box[] = [];
  #nodes: Box[] = [];
  #side = 0;
  #colours = { text: "", line: "", panel: "", bad: "", lost: "" };
  #now = 0;
  #selected: MapElement | undefined;

  constructor(playback: Playback, clusterState: ClusterState, onSelect: (target: MapElement) => void) {
    this.#playback = playback;
    this.#clusterState = clusterState;
    this.#peak = peakOf(playback);
    this.#affected = playback.failures.map(({ nodes }) => new Set(nodes));
    this.canvas = document.createElement("canvas");
    const context = this.canvas.getContext("2d");
    if (context === null) throw new Error("this browser does not support canvas");
    this.#context = context;
    this.canvas.addEventListener("click", ({ offsetX, offsetY }) => {
      const target = this.#elementAt(offsetX, offsetY);
      if (target !== undefined) onSelect(target);
    });
    this.canvas.addEventListener("pointermove", ({ offsetX, offsetY }) => {
      const target = this.#elementAt(offsetX, offsetY);
      this.canvas.title = target === undefined ? "" : elementText(target, playback);
    });
  }

  /** Lays the map out for the width, reads the page's current colours, and redraws everything. */
  resize(width: number): void {
    const style = getComputedStyle(document.documentElement);
    const colour = (name: string): string => style.getPropertyValue(`--${name}`).trim();
    this.#colours = {
      text: colour("text"),
      line: colour("line"),
      panel: colour("panel"),
      bad: colour("bad"),
      lost: colour("lost"),
    };
    let height = 0;
    for (const side of SIDES) {
      height = this.#layOut(width, side);
      if (height <= HEIGHT_MAX) break;
    }
    const scale = window.devicePixelRatio || 1;
    this.canvas.width = Math.round(width * scale);
    this.canvas.height = Math.round(height * scale);
    this.canvas.style.width = `${width}px`;
    this.canvas.style.height = `${height}px`;
    this.#context.setTransform(scale, 0, 0, scale, 0, 0);
    this.drawAll();
  }

  select(target: MapElement | undefined): void {
    this.#selected = target;
    this.drawAll();
  }

  drawAll(): void {
    const context = this.#context;
    context.clearRect(0, 0, this.canvas.width, this.canvas.height);
    context.font = "600 13px system-ui, sans-serif";
    context.textBaseline = "middle";
    for (const { target, x, y, width, height } of this.#centres) {
      context.strokeStyle = this.#colours.line;
      context.lineWidth = 1;
      context.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
      context.fillStyle = this.#colours.text;
      context.fillText(target.name, x + PADDING, y + TITLE / 2 + 2, width - 2 * PADDING);
    }
    this.#nodes.forEach((_, node) => {
      this.#drawNode(node);
    });
    this.#markSelected();
  }

  draw(nodes: ReadonlySet<number>, now: number): void {
    this.#now = now;
    for (const node of nodes) this.#drawNode(node);
    if (nodes.size > 0) this.#markSelected();
  }

  #markSelected(): void {
    const { kind, name } = this.#selected ?? {};
    const boxes = { centre: this.#centres, rack: this.#racks, node: this.#nodes, link: [] }[kind ?? "link"];
    const box = boxes.find(({ target }) => target.name === name);
    if (box === undefined) return;
    this.#context.strokeStyle = "#56b4e9";
    this.#context.lineWidth = 2;
    this.#context.strokeRect(box.x + 1, box.y + 1, box.width - 2, box.height - 2);
  }

  #drawNode(node: number): void {
    const box = this.#nodes[node];
    if (box === undefined) return;
    const context = this.#context;
    const { x, y } = box;
    const side = this.#side - (this.#side > 12 ? 3 : 1);
    const isAffected = this.#playback.failures.some(
      ({ kind, from, to }, index) =>
        !hasTrait(kind, "isMaintenance") &&
        from <= this.#now &&
        this.#now < to &&
        this.#affected[index]?.has(node) === true,
    );
    context.clearRect(x, y, side, side);
    context.fillStyle = isAffected ? this.#colours.lost : this.#colours.panel;
    context.fillRect(x, y, side, side);
    const state = this.#clusterState.nodeState[node];
    if (state === NODE.absent) {
      context.clearRect(x, y, side, side);
      return;
    }
    const isNotReady = state !== NODE.ready;
    context.strokeStyle = isNotReady ? this.#colours.bad : this.#colours.line;
    context.lineWidth = isNotReady && side > 12 ? 2 : 1;
    context.strokeRect(
      x + context.lineWidth / 2,
      y + context.lineWidth / 2,
      side - context.lineWidth,
      side - context.lineWidth,
    );
    context.globalAlpha = isAffected ? 0.6 : 1;
    if (this.#side > STRIPS_SIDE) this.#drawPods(node, x + 2, y + 2, side - 4, context.globalAlpha);
    else this.#drawStrips(node, x + 1, y + 1, side - 2);
    context.globalAlpha = 1;
  }

  /**
   * Draws a node's pods as one coloured strip per workload. The width of a strip is proportional to its pod
   * count, on a scale where the highest pod count of any node fills the box.
   */
  #drawStrips(node: number, x: number, y: number, innerSize: number): void {
    const counts = new Uint32Array(COLOURED + 1);
    for (const pod of this.#clusterState.podsOn[node] ?? []) {
      const colour = Math.min(COLOURED, this.#playback.pods.workload[pod] ?? 0);
      counts[colour] = (counts[colour] ?? 0) + 1;
    }
    let from = x;
    counts.forEach((count, colour) => {
      if (count === 0) return;
      const width = (innerSize * count) / this.#peak;
      this.#context.fillStyle = colourOf(colour);
      this.#context.fillRect(from, y, width, innerSize);
      from += width;
    });
  }

  #drawPods(node: number, x: number, y: number, innerSize: number, alpha: number): void {
    const { workload } = this.#playback.pods;
    const pods = this.#clusterState.podsOn[node] ?? [];
    const perRow = Math.max(2, Math.ceil(Math.sqrt(Math.max(this.#peak, pods.length))));
    const step = Math.min(16, innerSize / perRow);
    const size = step > 4 ? step - 1.5 : step * 0.8;
    const sorted = [...pods].sort((a, b) => (workload[a] ?? 0) - (workload[b] ?? 0) || a - b);
    const context = this.#context;
    sorted.forEach((pod, index) => {
      const isServing = this.#clusterState.podState[pod] === POD.ready;
      context.globalAlpha = (isServing ? 1 : 0.4) * alpha;
      context.fillStyle = colourOf(Math.min(COLOURED, workload[pod] ?? 0));
      context.fillRect(x + (index % perRow) * step, y + Math.floor(index / perRow) * step, size, size);
    });
  }

  /** Positions all boxes and returns the total height. */
  #layOut(width: number, side: number): number {
    const { nodes } = this.#playback;
    const centres = [...new Set(nodes.map(({ centre }) => centre))];
    const columns = Math.max(1, Math.min(centres.length, Math.floor((width + GAP) / (CENTRE_MIN + GAP))));
    const centreWidth = Math.floor((width - (columns - 1) * GAP) / columns);
    const perRow = Math.max(1, Math.floor((centreWidth - 2 * PADDING) / side));
    this.#side = side;
    this.#centres = [];
    this.#racks = [];
    this.#nodes = new Array<Box>(nodes.length);
    const inCentre = new Map<string, Map<string, number[]>>();
    nodes.forEach(({ centre, rack }, node) => {
      const racks = inCentre.get(centre) ?? new Map<string, number[]>();
      inCentre.set(centre, racks);
      const rackNodes = racks.get(rack);
      if (rackNodes === undefined) racks.set(rack, [node]);
      else rackNodes.push(node);
    });
    let top = 0;
    let bottom = 0;
    centres.forEach((name, index) => {
      if (index % columns === 0) top = index === 0 ? 0 : bottom + GAP;
      const x = (index % columns) * (centreWidth + GAP);
      let y = top + TITLE;
      for (const [rack, rackNodes] of inCentre.get(name) ?? []) {
        rackNodes.forEach((node, place) => {
          const target: MapElement = { kind: "node", name: nodes[node]?.name ?? "" };
          const left = x + PADDING + (place % perRow) * side;
          this.#nodes[node] = {
            target,
            x: left,
            y: y + Math.floor(place / perRow) * side,
            width: side,
            height: side,
          };
        });
        const height = Math.ceil(rackNodes.length / perRow) * side;
        const target: MapElement = { kind: "rack", name: rack };
        if (rack !== "")
          this.#racks.push({
            target,
            x: x + PADDING - 3,
            y: y - 2,
            width: centreWidth - 2 * PADDING + 6,
            height: height + 3,
          });
        y += height + (side > 12 ? 6 : 2);
      }
      this.#centres.push({
        target: { kind: "centre", name },
        x,
        y: top,
        width: centreWidth,
        height: y - top + 4,
      });
      bottom = Math.max(bottom, y + 4);
    });
    return bottom + 1;
  }

  /** Returns the innermost element at that position: a node, a rack or a centre. */
  #elementAt(x: number, y: number): MapElement | undefined {
    const isIn = (box: Box): boolean =>
      x >= box.x && x < box.x + box.width && y >= box.y && y < box.y + box.height;
    return (this.#nodes.find(isIn) ?? this.#racks.find(isIn) ?? this.#centres.find(isIn))?.target;
  }
}

/** The largest number of pods on any node at any time. */
function peakOf({ nodes, pods, podSteps }: Playback): number {
  const counts = new Uint32Array(nodes.length);
  const nodeOfPod = new Int32Array(pods.names.length).fill(-1);
  let peak = 1;
  podSteps.pod.forEach((pod, step) => {
    const node = podSteps.node[step] ?? -1;
    const before = nodeOfPod[pod] ?? -1;
    const now = podSteps.state[step] === POD.gone ? -1 : node < 0 ? before : node;
    if (now === before) return;
    if (before >= 0) counts[before] = (counts[before] ?? 1) - 1;
    if (now >= 0) {
      counts[now] = (counts[now] ?? 0) + 1;
      peak = Math.max(peak, counts[now] ?? 0);
    }
    nodeOfPod[pod] = now;
  });
  return peak;
}
