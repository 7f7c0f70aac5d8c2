/**
 * Time zones for `spec.timeZone` of a CronJob. The data is the IANA database from a pinned version of
 * moment-timezone, which lists transitions up to the year 2499. `Intl` is not used, because its data differs
 * between Node.js versions and browsers. All times are in seconds since 1970-01-01. A local time is
 * represented as the UTC timestamp that has the same date and clock reading.
 */
import { loadTimeZones } from "./lazy-dependencies.js";

/** A period during which a zone has a constant offset. */
interface ZonePeriod {
  /** The end of the period (exclusive). It is Infinity for the last period. */
  readonly untilSeconds: number;
  /** The offset from UTC, which is positive east of Greenwich. */
  readonly offsetSeconds: number;
}

/** The periods of a zone in chronological order. */
export type TimeZone = readonly ZonePeriod[];

export const UTC: TimeZone = [{ untilSeconds: Number.POSITIVE_INFINITY, offsetSeconds: 0 }];

/**
 * The zones that have been unpacked so far, by name. It starts with those that equal UTC and need no data.
 * `Factory` is IANA's placeholder zone, which Go accepts but moment-timezone omits.
 */
const unpackedZones = new Map(["UTC", "Etc/UTC", "Factory"].map((name) => [name, UTC]));

let packedZones: ReadonlyMap<string, string> | undefined;

/** Returns the zone with this name or alias, or undefined. Names are case-sensitive, as in Go's `time.LoadLocation`. */
export function findTimeZone(name: string): TimeZone | undefined {
  const known = unpackedZones.get(name);
  if (known !== undefined) return known;
  const packed = packedZonesByName().get(name);
  if (packed === undefined) return undefined;
  const zone = unpack(packed);
  unpackedZones.set(name, zone);
  return zone;
}

export function timeZoneNames(): string[] {
  return [...packedZonesByName().keys()];
}

export function toLocalTime(zone: TimeZone, utcSeconds: number): number {
  return utcSeconds + offsetAt(zone, utcSeconds);
}

/**
 * Converts a local time to UTC in the same way as Go's `time.Date`. It first treats the local time as UTC to
 * estimate the instant, and then uses the zone's offset at that instant. The method matters for a local time
 * that a daylight saving change skips or repeats.
 */
export function fromLocalTime(zone: TimeZone, localSeconds: number): number {
  return localSeconds - offsetAt(zone, localSeconds - offsetAt(zone, localSeconds));
}

function offsetAt(zone: TimeZone, utcSeconds: number): number {
  let low = 0;
  let high = zone.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (utcSeconds < (zone[middle]?.untilSeconds ?? 0)) high = middle;
    else low = middle + 1;
  }
  return zone[low]?.offsetSeconds ?? 0;
}

function packedZonesByName(): ReadonlyMap<string, string> {
  if (packedZones !== undefined) return packedZones;
  const { zones, links } = loadTimeZones();
  const byName = new Map(zones.map((packed) => [packed.slice(0, packed.indexOf("|")), packed]));
  for (const link of links) {
    const [target = "", alias = ""] = link.split("|");
    const packed = byName.get(target);
    if (packed !== undefined) byName.set(alias, packed);
  }
  packedZones = byName;
  return byName;
}

/**
 * Decodes a zone from moment-timezone's packed format. In that format, offsets are positive west of
 * Greenwich, and each transition time is relative to the previous one.
 */
function unpack(packed: string): TimeZone {
  const [, , offsetList = "", offsetIndices = "", transitionList = ""] = packed.split("|");
  const offsets = offsetList.split(" ").map(parseMinutesAsSeconds);
  const transitions = transitionList.split(" ").map(parseMinutesAsSeconds);
  let untilSeconds = 0;
  return [...offsetIndices].map((digit, index) => {
    untilSeconds += index === offsetIndices.length - 1 ? Number.POSITIVE_INFINITY : (transitions[index] ?? 0);
    return { untilSeconds, offsetSeconds: -(offsets[parseBase60(digit)] ?? 0) };
  });
}

/**
 * Parses a number of minutes from moment-timezone's packed format and returns seconds. The number is in base
 * 60, so the first digit after the point is the seconds.
 */
function parseMinutesAsSeconds(text: string): number {
  const [minutes = "", seconds = ""] = text.replace("-", "").split(".");
  return (text.startsWith("-") ? -1 : 1) * (parseBase60(minutes) * 60 + parseBase60(seconds.slice(0, 1)));
}

const BASE_60_DIGITS = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWX";

function parseBase60(text: string): number {
  return [...text].reduce((value, digit) => value * 60 + BASE_60_DIGITS.indexOf(digit), 0);
}
