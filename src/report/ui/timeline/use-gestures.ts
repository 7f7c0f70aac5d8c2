/**
 * The pointer's gestures on the timeline. A click moves the cursor. A drag with the mouse zooms, unless it starts on
 * the cursor or on the axis, where it moves the cursor. One finger moves the cursor, and two fingers zoom and pan.
 */
import { useRef, useState } from "preact/hooks";
import type { TimeRange } from "../../data/timeline-types.ts";
import { secondsAt, shifted, type TimeScale, xOf, zoomed } from "./axis.ts";
import type { Layout } from "./layout.ts";

interface GestureOptions {
  readonly layout: Layout;
  readonly cursorSeconds: number | undefined;
  readonly onSeek: (seconds: number) => void;
  readonly onZoom: (range: TimeRange) => void;
}

/** The pointer's position in the picture (`x`) and in the window. */
export interface Hover {
  readonly x: number;
  readonly clientX: number;
  readonly clientY: number;
}

type Gesture =
  | { readonly kind: "select" | "touch"; readonly startX: number }
  | { readonly kind: "scrub" }
  /** `held` has the time under each finger, which stays under it. */
  | { readonly kind: "pinch"; readonly held: ReadonlyMap<number, number> };

/** A shorter movement, in pixels, is a click. It is also the distance within which the cursor can be grabbed. */
const DRAG_MIN = 5;

export function useGestures({ layout, cursorSeconds, onSeek, onZoom }: GestureOptions) {
  const { scale, axisTop } = layout;
  const [hover, setHover] = useState<Hover>();
  const [selection, setSelection] = useState<TimeRange>();
  const gesture = useRef<Gesture | undefined>(undefined);
  const pointers = useRef(new Map<number, number>()).current;

  const selected = (startX: number, x: number): TimeRange | undefined => {
    const [from, to] = [secondsAt(scale, Math.min(startX, x)), secondsAt(scale, Math.max(startX, x))];
    return Math.abs(x - startX) < DRAG_MIN || from === to ? undefined : { from, to };
  };
  const finish = (event: PointerEvent): void => {
    pointers.delete(event.pointerId);
    gesture.current = undefined;
    setSelection(undefined);
  };

  const handlers = {
    onPointerDown(event: PointerEvent): void {
      const { x, y } = positionOf(event);
      if (event.button !== 0 || x < scale.left - DRAG_MIN) return;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      pointers.set(event.pointerId, x);
      const isOnCursor = cursorSeconds !== undefined && Math.abs(xOf(scale, cursorSeconds) - x) <= DRAG_MIN;
      if (pointers.size > 1) {
        gesture.current = {
          kind: "pinch",
          held: new Map([...pointers].map(([id, at]) => [id, secondsAt(scale, at)])),
        };
      } else if (event.pointerType === "touch") gesture.current = { kind: "touch", startX: x };
      else if (y < axisTop && !isOnCursor) gesture.current = { kind: "select", startX: x };
      else {
        gesture.current = { kind: "scrub" };
        onSeek(secondsAt(scale, x));
      }
    },
    onPointerMove(event: PointerEvent): void {
      const { x } = positionOf(event);
      if (pointers.has(event.pointerId)) pointers.set(event.pointerId, x);
      // A finger that has not moved sideways may be about to scroll the page.
      if (gesture.current?.kind === "touch" && selected(gesture.current.startX, x))
        gesture.current = { kind: "scrub" };
      const { current } = gesture;
      if (current?.kind === "scrub") onSeek(secondsAt(scale, x));
      else if (current?.kind === "select") setSelection(selected(current.startX, x));
      else if (current?.kind === "pinch") onZoom(pinched(scale, current.held, pointers));
      const hasValues = x >= scale.left && x <= scale.right && current?.kind !== "pinch";
      setHover(hasValues ? { x, clientX: event.clientX, clientY: event.clientY } : undefined);
    },
    onPointerUp(event: PointerEvent): void {
      const { current } = gesture;
      if (current?.kind === "select" || current?.kind === "touch") {
        const { x } = positionOf(event);
        const range = current.kind === "select" ? selected(current.startX, x) : undefined;
        if (range === undefined) onSeek(secondsAt(scale, x));
        else onZoom(range);
      }
      finish(event);
    },
    onPointerCancel: finish,
    onPointerLeave: (): void => setHover(undefined),
    /** The plain wheel scrolls the page. Browsers report a pinch on a touchpad as the wheel with Ctrl. */
    onWheel(event: WheelEvent): void {
      const sideways = event.shiftKey ? event.deltaX + event.deltaY : event.deltaX;
      if (event.ctrlKey || event.metaKey) {
        const change = 1 + Math.min(0.5, Math.abs(event.deltaY) / 100);
        onZoom(zoomed(scale, event.deltaY > 0 ? change : 1 / change, secondsAt(scale, positionOf(event).x)));
      } else if (event.shiftKey || Math.abs(sideways) > Math.abs(event.deltaY))
        onZoom(shifted(scale, (sideways * (scale.to - scale.from)) / (scale.right - scale.left)));
      else return;
      event.preventDefault();
    },
  };
  return { hover, selection, handlers };
}

function positionOf({ currentTarget, clientX, clientY }: MouseEvent): { x: number; y: number } {
  const { left, top } = (currentTarget as Element).getBoundingClientRect();
  return { x: clientX - left, y: clientY - top };
}

function pinched(
  scale: TimeScale,
  held: ReadonlyMap<number, number>,
  pointers: ReadonlyMap<number, number>,
): TimeRange {
  const [a, b] = [...held].map(([id, seconds]) => ({ seconds, x: pointers.get(id) ?? 0 }));
  if (a === undefined || b === undefined) return scale;
  const secondsPerPixel = (b.seconds - a.seconds) / (b.x - a.x);
  if (!(secondsPerPixel > 0 && Number.isFinite(secondsPerPixel))) return scale;
  return {
    from: a.seconds + (scale.left - a.x) * secondsPerPixel,
    to: a.seconds + (scale.right - a.x) * secondsPerPixel,
  };
}
