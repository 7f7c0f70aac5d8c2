import { useEffect, useRef, useState } from "preact/hooks";
import type { TimeRange } from "../../data/timeline-types.ts";
import { contains } from "./axis.ts";

/** In simulated seconds per real second. */
export const SPEEDS = [1, 3, 10, 30, 60, 300, 1000, 3600];
/** The speed is at first the lowest one at which the opening range plays within this many seconds. */
const PLAY_SECONDS = 40;
/** A tab in the background gets no frames. The replay does not jump ahead when it comes back. */
const FRAME_MS_MAX = 250;

export interface Player {
  readonly isPlaying: boolean;
  readonly speed: number;
  setSpeed(speed: number): void;
  toggle(): void;
  pause(): void;
}

interface PlayerOptions {
  readonly seconds: number;
  readonly setSeconds: (seconds: number) => void;
  readonly range: TimeRange;
  readonly opening: TimeRange;
  readonly extent: TimeRange;
  readonly autoPlay: boolean;
  readonly onPlaying: ((isPlaying: boolean) => void) | undefined;
}

/**
 * Advances the time on every frame. A replay that started by itself stops at the end of the visible range, so that
 * the incident stays on the screen. One that the reader started continues to the end of the run.
 */
export function usePlayer(options: PlayerOptions): Player {
  const { seconds, setSeconds, range, opening, extent, autoPlay } = options;
  const [mode, setMode] = useState<"paused" | "automatic" | "playing">(() =>
    autoPlay && !matchMedia("(prefers-reduced-motion: reduce)").matches ? "automatic" : "paused",
  );
  const [chosenSpeed, setSpeed] = useState<number>();
  const speed =
    chosenSpeed ??
    SPEEDS.find((one) => one * PLAY_SECONDS >= opening.to - opening.from) ??
    Math.max(...SPEEDS);
  const latest = useRef({ ...options, speed });
  latest.current = { ...options, speed };
  const frame = useRef(0);
  const isPlaying = mode !== "paused";

  useEffect(() => {
    if (mode === "paused") return;
    let lastMs: number | undefined;
    const advance = (nowMs: number): void => {
      const now = latest.current;
      const end = mode === "automatic" ? Math.max(now.range.to, now.seconds) : now.extent.to;
      const elapsedMs = Math.min(nowMs - (lastMs ?? nowMs), FRAME_MS_MAX);
      const next = Math.min(end, now.seconds + (now.speed * elapsedMs) / 1000);
      lastMs = nowMs;
      now.setSeconds(next);
      if (next >= end) setMode("paused");
      else frame.current = requestAnimationFrame(advance);
    };
    frame.current = requestAnimationFrame(advance);
    return () => cancelAnimationFrame(frame.current);
  }, [mode]);

  useEffect(() => {
    if (!autoPlay) setMode((now) => (now === "automatic" ? "paused" : now));
  }, [autoPlay]);

  const reported = useRef(false);
  useEffect(() => {
    if (reported.current !== isPlaying) latest.current.onPlaying?.(isPlaying);
    reported.current = isPlaying;
  }, [isPlaying]);

  const pause = (): void => {
    // The effect is cleaned up only after the next frame, which would move the time once more.
    cancelAnimationFrame(frame.current);
    setMode("paused");
  };
  const play = (): void => {
    if (seconds >= extent.to) setSeconds(opening.from);
    else if (!contains(range, seconds)) setSeconds(range.from);
    setMode("playing");
  };
  return { isPlaying, speed, setSpeed, pause, toggle: isPlaying ? pause : play };
}
