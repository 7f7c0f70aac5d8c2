import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Mark, TimeRange } from "../../data/timeline-types.ts";
import { clamp, contains, shifted, timeStep, within, zoomed } from "./axis.ts";
import { type Player, usePlayer } from "./use-player.ts";

/** The page may control the time and the zoom. The timeline keeps whichever it does not. */
export interface NavigationProps {
  /** The position of the cursor. */
  readonly time?: number | undefined;
  /** Without it, nothing follows the time, and so there is no button to play. */
  readonly onTime?: ((seconds: number) => void) | undefined;
  readonly range?: TimeRange | undefined;
  readonly onRange?: ((range: TimeRange) => void) | undefined;
  readonly autoPlay?: boolean | undefined;
  readonly onPlaying?: ((isPlaying: boolean) => void) | undefined;
}

export interface Navigation {
  /** Undefined until the reader places the cursor, unless the page controls it. */
  readonly seconds: number | undefined;
  readonly range: TimeRange;
  readonly opening: TimeRange;
  readonly extent: TimeRange;
  readonly player: Player | undefined;
  seek(seconds: number): void;
  setRange(range: TimeRange): void;
  zoom(factor: number): void;
  /** Moves to the next event (1) or to the previous one (-1). */
  stepToEvent(direction: 1 | -1): void;
  onKeyDown(event: KeyboardEvent): void;
}

/** An arrow key moves the cursor by a round duration of about this fraction of the visible range. */
const KEY_STEPS = 200;

export function useNavigation(
  props: NavigationProps,
  extent: TimeRange,
  opening: TimeRange,
  marks: readonly Mark[],
): Navigation {
  const [ownSeconds, setOwnSeconds] = useState<number>();
  const seconds = props.time ?? ownSeconds;
  const setSeconds = props.onTime ?? setOwnSeconds;
  // A zoom belongs to the opening range from which it was made, so another run opens on its own incident.
  const openingKey = `${opening.from} ${opening.to}`;
  const [own, setOwn] = useState<{ readonly openingKey: string; readonly range: TimeRange }>();
  const { from, to } = within(props.range ?? (own?.openingKey === openingKey ? own.range : opening), extent);
  const range = useMemo(() => ({ from, to }), [from, to]);
  const setRange = (wanted: TimeRange): void => {
    const next = within(wanted, extent);
    setOwn({ openingKey, range: next });
    props.onRange?.(next);
  };
  const now = seconds ?? from;
  const player = usePlayer({
    seconds: now,
    setSeconds,
    range,
    opening,
    extent,
    autoPlay: props.autoPlay === true && props.onTime !== undefined,
    onPlaying: props.onPlaying,
  });

  // The range follows the cursor when that moves, but a zoom may leave the cursor outside.
  // For that reason, a range that the page gives at the start is kept.
  const keepsRange = useRef(props.range !== undefined);
  useEffect(() => {
    const isKept = keepsRange.current;
    keepsRange.current = false;
    if (isKept || seconds === undefined || contains(range, seconds)) return;
    setRange(shifted(range, seconds - from - (to - from) * (seconds > to ? 0.1 : 0.5)));
  }, [seconds]);

  const seek = (wanted: number): void => {
    player.pause();
    setSeconds(clamp(wanted, extent.from, extent.to));
  };
  const zoom = (factor: number): void =>
    setRange(
      zoomed(range, factor, seconds !== undefined && contains(range, seconds) ? seconds : (from + to) / 2),
    );
  const stepToEvent = (direction: 1 | -1): void => {
    // A page may keep the time in whole milliseconds, and the cursor must not come to rest before the event.
    const times = marks.map(({ at }) => Math.ceil(Math.round(at * 1e6) / 1000) / 1000);
    seek(
      direction === 1
        ? (times.find((at) => at > now) ?? extent.to)
        : (times.findLast((at) => at < now) ?? extent.from),
    );
  };
  const step = timeStep(range, KEY_STEPS);
  const move = (steps: number): void => seek(Number(((Math.round(now / step) + steps) * step).toFixed(6)));
  const keys: Readonly<Record<string, (() => void) | undefined>> = {
    ArrowLeft: () => move(-1),
    ArrowDown: () => move(-1),
    ArrowRight: () => move(1),
    ArrowUp: () => move(1),
    PageDown: () => move(-10),
    PageUp: () => move(10),
    Home: () => seek(from),
    End: () => seek(to),
    "+": () => zoom(1 / 2),
    "=": () => zoom(1 / 2),
    "-": () => zoom(2),
    "0": () => setRange(opening),
    n: () => stepToEvent(1),
    p: () => stepToEvent(-1),
    " ": props.onTime && player.toggle,
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const action = event.ctrlKey || event.metaKey || event.altKey ? undefined : keys[event.key];
    if (action === undefined) return;
    event.preventDefault();
    action();
  };
  return {
    seconds,
    range,
    opening,
    extent,
    player: props.onTime && player,
    seek,
    setRange,
    zoom,
    stepToEvent,
    onKeyDown,
  };
}
