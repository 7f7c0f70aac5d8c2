/**
 * Formats durations for reports and summaries. `parseDuration` reads each of them back. Files are written in
 * Go's syntax instead (see `formatDuration`).
 */
import { DAY, HOUR, MILLISECOND, MINUTE, type Micros, SECOND } from "./time.ts";

/**
 * Formats a duration as `250ms`, `1.25s`, `50s`, `5m`, `6m 27s` or `2h 05m`. It is rounded to whole seconds from 10s
 * on, and to three significant digits below that. A finer `resolutionUs` adds digits, as in `6m 27.3s`.
 */
export function durationText(durationUs: number, resolutionUs: Micros = SECOND): string {
  const sizeUs = Math.abs(durationUs);
  const stepUs = Math.max(1, Math.min(resolutionUs, defaultResolutionUs(sizeUs)));
  // Rounding comes before the choice of units, so that 59.7 s becomes "1m" and not "60s".
  const roundedUs = Math.round(sizeUs / stepUs) * stepUs;
  if (roundedUs === 0) return "0s";
  return `${durationUs < 0 ? "-" : ""}${inUnits(roundedUs)}`;
}

/** The precision with which {@link durationText} shows a duration: whole seconds, or three digits below 10 s. */
export function defaultResolutionUs(sizeUs: number): Micros {
  if (sizeUs >= 10 * SECOND) return SECOND;
  let stepUs = 1;
  while (sizeUs >= 1_000 * stepUs) stepUs *= 10;
  return stepUs;
}

function inUnits(us: Micros): string {
  if (us < MILLISECOND) return `${us}µs`;
  if (us < SECOND) return `${us / MILLISECOND}ms`;
  const parts = [
    { count: Math.floor(us / DAY), unit: "d" },
    { count: Math.floor((us % DAY) / HOUR), unit: "h" },
    { count: Math.floor((us % HOUR) / MINUTE), unit: "m" },
    { count: (us % MINUTE) / SECOND, unit: "s" },
  ];
  const first = parts.findIndex(({ count }) => count > 0);
  const last = parts.findLastIndex(({ count }) => count > 0);
  return parts
    .slice(first, last + 1)
    .map(({ count, unit }, index) => `${index > 0 && count < 10 ? "0" : ""}${count}${unit}`)
    .join(" ");
}

export function secondsText(seconds: number): string {
  return durationText(seconds * SECOND);
}
