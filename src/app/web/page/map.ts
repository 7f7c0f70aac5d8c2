/** The cluster on a canvas: centres, their racks, a box for each node, a square for each pod. Only what changed is drawn again. */

import { hasTrait } from "../../../base/failures/failure-kinds.js";
import { colourOf } from "../../../report/page/colours.js";
import { elementText, NODE, type Playback, POD, type Stage, type Thing } from "../playback.js";

interface Box {
  readonly thing: Thing;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Sides of a node's box, in px: the largest with which all fit into the height. */
const SIDES = [58, 46, 36, 28, 22, 17, 13, 10, 7];
const HEIGHT_MAX = 600;
/** In boxes up to this side, pods are strips of their colours. */
const STRIPS_SIDE = 13;
const CENTRE_MIN = 230;
const PADDING = 8;
const TITLE = 22;
const GAP = 12;
/** Workloads beyond these share the last colour. */
const COLOURED = 9;

export class ClusterMap {
  readonly canvas: HTMLCanvasElement;
  readonly #playback: Playback;
  readonly #stage: Stage;
  readonly #pen: CanvasRenderingContext2D;
  readonly #peak: number;
  /** By failure. */
  readonly #struck: readonly ReadonlySet<number>[];
  #centres: Box[] = [];
  #racks: Box[] = [];
  #nodes: Box[] = [];
  #side = 0;
  #colours = { text: "", line: "", panel: "", bad: "", lost: "" };
  #now = 0;
  #selected: Thing | undefined;

  constructor(playback: Playback, stage: Stage, onSelect: (thing: Thing) => void) {
    this.#playback = playback;
    this.#stage = stage;
    this.#peak = peakOf(playback);
    this.#struck = playback.failures.map(({ nodes }) => new Set(nodes));
    this.canvas = document.createElement("canvas");
    const pen = this.canvas.getContext("2d");
    if (pen === null) throw new Error("this browser does not support canvas");
    this.#pen = pen;
    this.canvas.addEventListener("click", ({ offsetX, offsetY }) => {
      const thing = this.#thingAt(offsetX, offsetY);
      if (thing !== undefined) onSelect(thing);
    });
    this.canvas.addEventListener("pointermove", ({ offsetX, offsetY }) => {
      const thing = this.#thingAt(offsetX, offsetY);
      this.canvas.title = thing === undefined ? "" : elementText(thing, playback);
    });
  }

  /** Takes the width and the page's colours, and draws all of it. */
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
    this.#pen.setTransform(scale, 0, 0, scale, 0, 0);
    this.drawAll();
  }

  select(thing: Thing | undefined): void {
    this.#selected = thing;
    this.drawAll();
  }

  drawAll(): void {
    const pen = this.#pen;
    pen.clearRect(0, 0, this.canvas.width, this.canvas.height);
    pen.font = "600 13px system-ui, sans-serif";
    pen.textBaseline = "middle";
    for (const { thing, x, y, width, height } of this.#centres) {
      pen.strokeStyle = this.#colours.line;
      pen.lineWidth = 1;
      pen.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
      pen.fillStyle = this.#colours.text;
      pen.fillText(thing.name, x + PADDING, y + TITLE / 2 + 2, width - 2 * PADDING);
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
    const box = boxes.find(({ thing }) => thing.name === name);
    if (box === undefined) return;
    this.#pen.strokeStyle = "#56b4e9";
    this.#pen.lineWidth = 2;
    this.#pen.strokeRect(box.x + 1, box.y + 1, box.width - 2, box.height - 2);
  }

  #drawNode(node: number): void {
    const box = this.#nodes[node];
    if (box === undefined) return;
    const pen = this.#pen;
    const { x, y } = box;
    const side = this.#side - (this.#side > 12 ? 3 : 1);
    const isStruck = this.#playback.failures.some(
      ({ kind, from, to }, index) =>
        !hasTrait(kind, "isMaintenance") &&
        from <= this.#now &&
        this.#now < to &&
        this.#struck[index]?.has(node) === true,
    );
    pen.clearRect(x, y, side, side);
    pen.fillStyle = isStruck ? this.#colours.lost : this.#colours.panel;
    pen.fillRect(x, y, side, side);
    const state = this.#stage.nodeState[node];
    if (state === NODE.absent) {
      pen.clearRect(x, y, side, side);
      return;
    }
    const isLost = state !== NODE.ready;
    pen.strokeStyle = isLost ? this.#colours.bad : this.#colours.line;
    pen.lineWidth = isLost && side > 12 ? 2 : 1;
    pen.strokeRect(x + pen.lineWidth / 2, y + pen.lineWidth / 2, side - pen.lineWidth, side - pen.lineWidth);
    pen.globalAlpha = isStruck ? 0.6 : 1;
    if (this.#side > STRIPS_SIDE) this.#drawPods(node, x + 2, y + 2, side - 4, pen.globalAlpha);
    else this.#drawStrips(node, x + 1, y + 1, side - 2);
    pen.globalAlpha = 1;
  }

  /** As wide as its pods are many, beside the fullest node. */
  #drawStrips(node: number, x: number, y: number, room: number): void {
    const counts = new Uint32Array(COLOURED + 1);
    for (const pod of this.#stage.podsOn[node] ?? []) {
      const colour = Math.min(COLOURED, this.#playback.pods.workload[pod] ?? 0);
      counts[colour] = (counts[colour] ?? 0) + 1;
    }
    let from = x;
    counts.forEach((count, colour) => {
      if (count === 0) return;
      const width = (room * count) / this.#peak;
      this.#pen.fillStyle = colourOf(colour);
      this.#pen.fillRect(from, y, width, room);
      from += width;
    });
  }

  #drawPods(node: number, x: number, y: number, room: number, alpha: number): void {
    const { workload } = this.#playback.pods;
    const pods = this.#stage.podsOn[node] ?? [];
    const perRow = Math.max(2, Math.ceil(Math.sqrt(Math.max(this.#peak, pods.length))));
    const step = Math.min(16, room / perRow);
    const size = step > 4 ? step - 1.5 : step * 0.8;
    const sorted = [...pods].sort((a, b) => (workload[a] ?? 0) - (workload[b] ?? 0) || a - b);
    const pen = this.#pen;
    sorted.forEach((pod, index) => {
      const isServing = this.#stage.podState[pod] === POD.ready;
      pen.globalAlpha = (isServing ? 1 : 0.4) * alpha;
      pen.fillStyle = colourOf(Math.min(COLOURED, workload[pod] ?? 0));
      pen.fillRect(x + (index % perRow) * step, y + Math.floor(index / perRow) * step, size, size);
    });
  }

  /** Places everything; returns the height. */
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
      const inside = racks.get(rack);
      if (inside === undefined) racks.set(rack, [node]);
      else inside.push(node);
    });
    let top = 0;
    let bottom = 0;
    centres.forEach((name, index) => {
      if (index % columns === 0) top = index === 0 ? 0 : bottom + GAP;
      const x = (index % columns) * (centreWidth + GAP);
      let y = top + TITLE;
      for (const [rack, inside] of inCentre.get(name) ?? []) {
        inside.forEach((node, place) => {
          const thing: Thing = { kind: "node", name: nodes[node]?.name ?? "" };
          const left = x + PADDING + (place % perRow) * side;
          this.#nodes[node] = {
            thing,
            x: left,
            y: y + Math.floor(place / perRow) * side,
            width: side,
            height: side,
          };
        });
        const height = Math.ceil(inside.length / perRow) * side;
        const thing: Thing = { kind: "rack", name: rack };
        if (rack !== "")
          this.#racks.push({
            thing,
            x: x + PADDING - 3,
            y: y - 2,
            width: centreWidth - 2 * PADDING + 6,
            height: height + 3,
          });
        y += height + (side > 12 ? 6 : 2);
      }
      this.#centres.push({
        thing: { kind: "centre", name },
        x,
        y: top,
        width: centreWidth,
        height: y - top + 4,
      });
      bottom = Math.max(bottom, y + 4);
    });
    return bottom + 1;
  }

  /** A node; beside it its rack; else the centre. */
  #thingAt(x: number, y: number): Thing | undefined {
    const isIn = (box: Box): boolean =>
      x >= box.x && x < box.x + box.width && y >= box.y && y < box.y + box.height;
    return (this.#nodes.find(isIn) ?? this.#racks.find(isIn) ?? this.#centres.find(isIn))?.thing;
  }
}

/** Most pods that ever stood on one node together. */
function peakOf({ nodes, pods, podSteps }: Playback): number {
  const counts = new Uint32Array(nodes.length);
  const placeOf = new Int32Array(pods.names.length).fill(-1);
  let peak = 1;
  podSteps.pod.forEach((pod, step) => {
    const node = podSteps.node[step] ?? -1;
    const before = placeOf[pod] ?? -1;
    const now = podSteps.state[step] === POD.gone ? -1 : node < 0 ? before : node;
    if (now === before) return;
    if (before >= 0) counts[before] = (counts[before] ?? 1) - 1;
    if (now >= 0) {
      counts[now] = (counts[now] ?? 0) + 1;
      peak = Math.max(peak, counts[now] ?? 0);
    }
    placeOf[pod] = now;
  });
  return peak;
}
