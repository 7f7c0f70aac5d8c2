/**
 * Draws the nodes of one centre on a canvas.
 *
 * A large node shows its pods and a bar for each resource. A small one is a single square that is filled from the
 * bottom as far as its fullest resource. At either size, an unhealthy node differs in shape as well as in colour.
 */

import {
  BAR_STEP,
  cellOrigin,
  colouredWorkloads,
  DETAILED_SIZE_MIN,
  type GridLayout,
  mostPodsOnNode,
  type NodeInterior,
  nodeInterior,
  type Point,
} from "../../playback/node-layout.ts";
import type { Playback } from "../../playback/playback.ts";
import { shownResources } from "../../playback/resources.ts";
import type { ClusterState } from "../../playback/state.ts";
import { podPhase } from "../../playback/state.ts";
import { NODE_LOOKS, type NodeLook, nodeLook, POD_STATUS } from "../../playback/status.ts";
import type { Palette } from "./palette.ts";

/** A number is the index of the resource whose utilisation is shown. */
export type Colouring = "health" | "workload" | number;

export interface Scene {
  readonly state: ClusterState;
  readonly nodes: readonly number[];
  readonly layout: GridLayout;
  readonly colouring: Colouring;
  /** The nodes that get a frame. */
  readonly selectedNodes: ReadonlySet<number>;
  /** If it is set, all other pods are drawn faintly. */
  readonly isPodSelected: ((pod: number) => boolean) | undefined;
}

export function interiorOf(playback: Playback, { size }: GridLayout): NodeInterior | undefined {
  if (size < DETAILED_SIZE_MIN) return undefined;
  return nodeInterior(size, shownResources(playback).length, mostPodsOnNode(playback));
}

export class NodePainter {
  readonly #pen: CanvasRenderingContext2D;
  readonly #colours: Palette;
  readonly #scene: Scene;
  readonly #size: number;
  readonly #primaries: ReadonlySet<number>;
  readonly #resources: readonly number[];
  readonly #workloadColours: ReadonlyMap<number, string | undefined>;

  constructor(pen: CanvasRenderingContext2D, colours: Palette, scene: Scene) {
    const { playback, applications } = scene.state;
    this.#pen = pen;
    this.#colours = colours;
    this.#scene = scene;
    this.#size = scene.layout.size;
    this.#primaries = new Set(playback.applications.map((_, id) => applications.of(id)));
    this.#resources = shownResources(playback).map(({ index }) => index);
    this.#workloadColours = new Map(
      colouredWorkloads(playback).map((id, rank) => [id, colours.series[rank]]),
    );
  }

  paint(): void {
    const { state, nodes, layout, selectedNodes } = this.#scene;
    const interior = interiorOf(state.playback, layout);
    for (const [index, node] of nodes.entries()) {
      const look = nodeLook(state.nodes.of(node));
      const at = cellOrigin(layout, index);
      if (look === "absent") this.#outline(at, this.#colours.border, 1, [2, 2]);
      else if (interior === undefined) this.#smallNode(node, look, at);
      else this.#largeNode(node, look, at, interior);
    }
    for (const [index, node] of nodes.entries())
      if (selectedNodes.has(node)) this.#outline(cellOrigin(layout, index), this.#colours.accent, 2, [], 2);
  }

  #smallNode(node: number, look: NodeLook, at: Point): void {
    const { state, colouring, isPodSelected } = this.#scene;
    const [colours, size] = [this.#colours, this.#size];
    const { health } = NODE_LOOKS[look];
    if (look !== "ready") {
      this.#box(at, size, size, colours[`${health}-fill`]);
      const isHollow = size >= 3 && (look === "lost" || look === "cordoned");
      if (isHollow) this.#box({ x: at.x + 1, y: at.y + 1 }, size - 2, size - 2, colours.surface);
      if (size >= 8) this.#mark(look, at);
    } else if (isPodSelected !== undefined)
      this.#box(
        at,
        size,
        size,
        state.placement.podsOn(node).some(isPodSelected) ? colours.accent : colours.border,
      );
    else if (typeof colouring === "number") this.#shade(node, colouring, at);
    else if (colouring === "workload") this.#box(at, size, size, this.#mainWorkloadColour(node));
    else {
      const height = Math.round(size * Math.min(1, this.#fullest(node)));
      this.#box(at, size, size - height, colours["ok-pale"]);
      this.#box({ x: at.x, y: at.y + size - height }, size, height, colours["ok-fill"]);
      if (state.placement.hasFailedPod[node] === 1)
        this.#box(at, Math.ceil(size / 2), Math.ceil(size / 2), colours["down-fill"]);
    }
  }

  /** Returns the colour of the workload that has the most pods on the node. */
  #mainWorkloadColour(node: number): string {
    const { playback, placement } = this.#scene.state;
    const workloads = placement.podsOn(node).map((pod) => playback.pods.workload[pod] ?? -1);
    let [main, most] = [-1, 0];
    for (const workload of this.#workloadColours.keys()) {
      const count = workloads.reduce((sum, one) => (one === workload ? sum + 1 : sum), 0);
      if (count > most) [main, most] = [workload, count];
    }
    return (
      this.#workloadColours.get(main) ?? this.#colours[workloads.length === 0 ? "border" : "unknown-fill"]
    );
  }

  #largeNode(node: number, look: NodeLook, at: Point, interior: NodeInterior): void {
    const { state, colouring } = this.#scene;
    const [pen, colours, size] = [this.#pen, this.#colours, this.#size];
    const { health } = NODE_LOOKS[look];
    pen.beginPath();
    pen.roundRect(at.x, at.y, size, size, 4);
    pen.fillStyle = look === "ready" ? colours.surface : colours[`${health}-soft`];
    pen.fill();
    if (typeof colouring === "number" && look === "ready") this.#shade(node, colouring, at, true);
    const border = look === "ready" ? colours["border-strong"] : colours[`${health}-fill`];
    this.#outline(at, border, look === "ready" ? 1 : 1.5, look === "stale" ? [3, 2] : []);
    if (typeof colouring === "number" && look === "ready") this.#percentage(node, colouring, at);
    else {
      if (interior.nameHeight > 0) this.#name(node, at, interior);
      this.#pods(state.placement.podsOn(node), at, interior);
      this.#bars(node, at, interior);
    }
    this.#mark(look, at);
  }

  #pods(pods: readonly number[], corner: Point, interior: NodeInterior): void {
    const { state, isPodSelected } = this.#scene;
    const [pen, { size }] = [this.#pen, interior.pods];
    const origin = { x: corner.x + interior.podsOrigin.x, y: corner.y + interior.podsOrigin.y };
    if (pods.length > interior.podsMax) {
      this.#podBand(pods, origin, interior.podsWidth, interior.podsHeight - 1);
      return;
    }
    for (const [index, pod] of pods.entries()) {
      const offset = cellOrigin(interior.pods, index);
      const at = { x: origin.x + offset.x, y: origin.y + offset.y };
      pen.globalAlpha = isPodSelected?.(pod) === false ? 0.18 : 1;
      if (this.#primaries.has(pod)) this.#star(at, size, this.#colours.text);
      else {
        this.#box(at, size, size, this.#podColour(pod));
        // A pod that does not serve is hollow.
        if (size >= 4 && podPhase(state, pod) !== "ready")
          this.#box({ x: at.x + 1.25, y: at.y + 1.25 }, size - 2.5, size - 2.5, this.#colours.surface);
      }
    }
    pen.globalAlpha = 1;
  }

  /** Divides an area among the colours of the pods. */
  #podBand(pods: readonly number[], at: Point, width: number, height: number): void {
    const counts = new Map<string, number>();
    for (const pod of pods) {
      const colour = this.#scene.isPodSelected?.(pod) === false ? this.#colours.border : this.#podColour(pod);
      counts.set(colour, (counts.get(colour) ?? 0) + 1);
    }
    let { x } = at;
    for (const [colour, count] of counts) {
      this.#box({ x, y: at.y }, (width * count) / pods.length, height, colour);
      x += (width * count) / pods.length;
    }
  }

  #podColour(pod: number): string {
    const { state, colouring } = this.#scene;
    if (colouring !== "workload") return this.#colours[`${POD_STATUS[podPhase(state, pod)].health}-fill`];
    return (
      this.#workloadColours.get(state.playback.pods.workload[pod] ?? -1) ?? this.#colours["unknown-fill"]
    );
  }

  #bars(node: number, at: Point, { bars, padding, podsWidth }: NodeInterior): void {
    const offered = this.#resources.filter(
      (resource) => this.#scene.state.placement.allocatable(node, resource) > 0,
    );
    const fills =
      bars === 1 ? [this.#fullest(node)] : offered.slice(0, bars).map((one) => this.#fill(node, one));
    for (const [row, fill] of fills.entries()) {
      const start = {
        x: at.x + padding,
        y: at.y + this.#size - padding - (fills.length - row) * BAR_STEP + 1,
      };
      this.#box(start, podsWidth, BAR_STEP - 1, this.#colours.border);
      this.#box(start, podsWidth * Math.min(1, fill), BAR_STEP - 1, this.#colours.muted);
    }
  }

  /** `isRounded` means that the pen's current path is the node's outline. */
  #shade(node: number, resource: number, at: Point, isRounded = false): void {
    const { globalAlpha } = this.#pen;
    const isOffered = this.#scene.state.placement.allocatable(node, resource) > 0;
    this.#pen.globalAlpha *= isOffered ? 0.1 + 0.9 * Math.min(1, this.#fill(node, resource)) : 1;
    const colour = isOffered ? this.#colours.accent : this.#colours["unknown-soft"];
    if (isRounded) {
      this.#pen.fillStyle = colour;
      this.#pen.fill();
    } else this.#box(at, this.#size, this.#size, colour);
    this.#pen.globalAlpha = globalAlpha;
  }

  #percentage(node: number, resource: number, at: Point): void {
    const [pen, size, fill] = [this.#pen, this.#size, this.#fill(node, resource)];
    const isOffered = this.#scene.state.placement.allocatable(node, resource) > 0;
    pen.font = `600 ${size >= 40 ? 13 : 10}px system-ui, sans-serif`;
    pen.textAlign = "center";
    pen.textBaseline = "middle";
    pen.fillStyle = fill > 0.6 ? this.#colours.surface : this.#colours.text;
    pen.fillText(isOffered ? String(Math.round(100 * fill)) : "–", at.x + size / 2, at.y + size / 2 + 1);
  }

  /** Names in one centre differ at their end, so a long name loses its first parts. */
  #name(node: number, at: Point, { padding, podsWidth }: NodeInterior): void {
    const pen = this.#pen;
    pen.font = "10px system-ui, sans-serif";
    pen.textAlign = "left";
    pen.textBaseline = "top";
    pen.fillStyle = this.#colours.muted;
    const { nodes, centres } = this.#scene.state.playback;
    const prefix = `${centres[nodes.centre[node] ?? -1]?.name}-`;
    const name = nodes.name[node] ?? "";
    let text = name.slice(name.startsWith(prefix) ? prefix.length : 0).replace(/\..*/, "");
    while (text.length > 1 && pen.measureText(text).width > podsWidth)
      text = text.replace(/^(?:[^-]*-|.)/, "");
    pen.fillText(text, at.x + padding, at.y + padding);
  }

  /** Crosses out a NotReady node, and strikes through a cordoned one. */
  #mark(look: NodeLook, { x, y }: Point): void {
    if (look === "ready" || look === "stale") return;
    const [pen, far] = [this.#pen, this.#size - 2];
    pen.beginPath();
    pen.moveTo(x + 2, y + far);
    pen.lineTo(x + far, y + 2);
    if (look !== "cordoned") {
      pen.moveTo(x + 2, y + 2);
      pen.lineTo(x + far, y + far);
    }
    pen.strokeStyle = this.#colours[NODE_LOOKS[look].health];
    pen.lineWidth = 1;
    pen.stroke();
  }

  #star({ x, y }: Point, size: number, colour: string): void {
    const pen = this.#pen;
    pen.font = `${size + 4}px system-ui, sans-serif`;
    pen.textAlign = "center";
    pen.textBaseline = "middle";
    pen.fillStyle = colour;
    pen.fillText("★", x + size / 2, y + size / 2 + 0.5);
  }

  #outline(at: Point, colour: string, width: number, dashes: number[], outset = 0): void {
    const [pen, inset] = [this.#pen, width / 2 - outset];
    pen.beginPath();
    pen.roundRect(
      at.x + inset,
      at.y + inset,
      this.#size - 2 * inset,
      this.#size - 2 * inset,
      this.#size < DETAILED_SIZE_MIN ? 0 : 4,
    );
    pen.strokeStyle = colour;
    pen.lineWidth = width;
    pen.setLineDash(dashes);
    pen.stroke();
    pen.setLineDash([]);
  }

  #box({ x, y }: Point, width: number, height: number, colour: string): void {
    this.#pen.fillStyle = colour;
    this.#pen.fillRect(x, y, width, height);
  }

  #fill(node: number, resource: number): number {
    const { placement } = this.#scene.state;
    return placement.requested(node, resource) / Math.max(1, placement.allocatable(node, resource));
  }

  #fullest(node: number): number {
    return this.#resources.reduce((most, resource) => Math.max(most, this.#fill(node, resource)), 0);
  }
}
