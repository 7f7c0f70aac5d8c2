/** The nodes of one centre. They are drawn on a canvas, which acts as a list box for the keyboard and screen readers. */

import { useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { countText } from "../../../base/words.ts";
import { podSelection } from "../../playback/clusters.ts";
import {
  cellAt,
  cellOrigin,
  DETAILED_SIZE_MIN,
  type GridLayout,
  gridLayout,
  type Point,
} from "../../playback/node-layout.ts";
import { type Selection, selectionText } from "../../playback/selection.ts";
import { podPhase } from "../../playback/state.ts";
import { nodeStatus, POD_STATUS } from "../../playback/status.ts";
import { Tooltip } from "../common/controls.tsx";
import { useSize } from "../common/use-size.ts";
import { interiorOf, NodePainter, type Scene } from "./draw-nodes.ts";
import { paletteIn } from "./palette.ts";

export interface NodeGridProps extends Omit<Scene, "layout"> {
  readonly centre: string;
  /** The number of nodes of the largest centre. Nodes have the same size in all centres. */
  readonly mostNodes: number;
  /** Whether the grid takes the height that its nodes need. Otherwise it fills the height that it is given. */
  readonly isStacked: boolean;
  /** Reports whether the nodes are large enough to show their pods. */
  readonly onShowsPods: (showsPods: boolean) => void;
  readonly selection: Selection | undefined;
  readonly onSelect: (selection: Selection | undefined) => void;
}

/** The canvas extends this far beyond the nodes, for the frame of a selected one. */
const MARGIN = 2;
const STACKED_HEIGHT_MAX = 150;
const STACKED_STEP_MAX = 44;
/** A smaller pod is too hard to aim at, so a click on it selects its node. */
const CLICKABLE_POD_SIZE_MIN = 6;

export function NodeGrid(props: NodeGridProps) {
  const { state, nodes, centre, mostNodes, isStacked, selection, onSelect } = props;
  const [box, { width, height }] = useSize();
  const layout = isStacked
    ? gridLayout(mostNodes, width, STACKED_HEIGHT_MAX, STACKED_STEP_MAX)
    : gridLayout(mostNodes, width, height);
  const showsPods = layout.size >= DETAILED_SIZE_MIN;
  useLayoutEffect(() => {
    if (width > 0) props.onShowsPods(showsPods);
  }, [showsPods, width > 0]);
  const usedHeight = width === 0 ? 0 : Math.ceil(Math.ceil(nodes.length / layout.columns) * layout.step);
  const scene = { ...props, layout };
  const canvas = usePainting(scene, width, usedHeight);
  const [pointer, setPointer] = useState<{ readonly at: Point; readonly client: Point }>();
  const optionId = useId();
  const names = state.playback.nodes.name;
  const active = selection?.kind === "node" ? nodes.findIndex((node) => names[node] === selection.name) : -1;
  const hovered = pointer && hitAt(scene, pointer.at);
  const pointOf = (event: MouseEvent): Point => ({ x: event.offsetX - MARGIN, y: event.offsetY - MARGIN });
  return (
    <div class="topology-nodes" ref={box} style={{ "--width": `${width}px`, "--height": `${usedHeight}px` }}>
      <canvas
        ref={canvas}
        role="listbox"
        tabIndex={0}
        aria-label={`Nodes of ${centre}`}
        aria-activedescendant={active < 0 ? undefined : `${optionId}-${active}`}
        onClick={(event) =>
          onSelect(hitAt(scene, pointOf(event))?.selection ?? { kind: "centre", name: centre })
        }
        onPointerMove={(event) => {
          if (event.pointerType === "mouse")
            setPointer({ at: pointOf(event), client: { x: event.clientX, y: event.clientY } });
        }}
        onPointerLeave={() => setPointer(undefined)}
        onKeyDown={(event) => {
          const name = names[nodes[movedIndex(event.key, active, layout, nodes.length)] ?? -1];
          if (name === undefined) return;
          event.preventDefault();
          onSelect({ kind: "node", name });
        }}
      >
        <div
          id={`${optionId}-${active}`}
          role="option"
          tabIndex={-1}
          aria-selected={active >= 0}
          aria-posinset={Math.max(0, active) + 1}
          aria-setsize={nodes.length}
        >
          {active < 0 ? names[nodes[0] ?? -1] : nodeHit(scene, nodes[active] ?? -1).text}
        </div>
      </canvas>
      {pointer && hovered && <Tooltip {...pointer.client}>{hovered.text}</Tooltip>}
    </div>
  );
}

/** Paints the canvas again whenever something that it shows has changed. */
function usePainting(scene: Scene, width: number, height: number) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [themeChanges, setThemeChanges] = useState(0);
  useEffect(() => {
    const query = matchMedia("(prefers-color-scheme: dark)");
    const onChange = (): void => setThemeChanges((count) => count + 1);
    query.addEventListener("change", onChange);
    return () => query.removeEventListener("change", onChange);
  }, []);
  const { state, nodes, layout, colouring, selectedNodes, isPodSelected } = scene;
  const shown = [state.nodes, state.pods, state.applications, nodes, colouring, selectedNodes, isPodSelected];
  useLayoutEffect(() => {
    const pen = canvas.current?.getContext("2d");
    if (!pen || width === 0) return;
    pen.canvas.width = Math.round((width + 2 * MARGIN) * devicePixelRatio);
    pen.canvas.height = Math.round((height + 2 * MARGIN) * devicePixelRatio);
    pen.scale(devicePixelRatio, devicePixelRatio);
    pen.translate(MARGIN, MARGIN);
    new NodePainter(pen, paletteIn(pen.canvas), scene).paint();
  }, [...shown, width, height, layout.step, themeChanges]);
  return canvas;
}

/** Returns the index of the node that a key selects, or -1. */
function movedIndex(key: string, active: number, { columns }: GridLayout, count: number): number {
  const steps: Readonly<Record<string, number>> = {
    ArrowLeft: -1,
    ArrowRight: 1,
    ArrowUp: -columns,
    ArrowDown: columns,
    Enter: 0,
    " ": 0,
  };
  if (key === "Home" || key === "End") return key === "Home" ? 0 : count - 1;
  const step = steps[key];
  if (step === undefined) return -1;
  return active < 0 ? 0 : Math.max(0, Math.min(count - 1, active + step));
}

interface Hit {
  readonly selection: Selection;
  readonly text: string;
}

function hitAt(scene: Scene, point: Point): Hit | undefined {
  const { state, nodes, layout, colouring } = scene;
  const index = cellAt(layout, point);
  const node = nodes[index];
  if (node === undefined) return undefined;
  const interior = typeof colouring === "number" ? undefined : interiorOf(state.playback, layout);
  const pods = state.placement.podsOn(node);
  if (interior === undefined || interior.pods.size < CLICKABLE_POD_SIZE_MIN || pods.length > interior.podsMax)
    return nodeHit(scene, node);
  const corner = cellOrigin(layout, index);
  const inside = {
    x: point.x - corner.x - interior.podsOrigin.x,
    y: point.y - corner.y - interior.podsOrigin.y,
  };
  const pod = pods[cellAt(interior.pods, inside)];
  if (pod === undefined) return nodeHit(scene, node);
  const selection = podSelection(state.playback, pod);
  return {
    selection,
    text: `${selectionText(state.playback, selection)}: ${POD_STATUS[podPhase(state, pod)].text}`,
  };
}

function nodeHit({ state }: Scene, node: number): Hit {
  const name = state.playback.nodes.name[node] ?? "";
  const pods = countText(state.placement.podsOn(node).length, "pod");
  return {
    selection: { kind: "node", name },
    text: `node ${name}: ${nodeStatus(state.nodes.of(node)).text}; ${pods}`,
  };
}
