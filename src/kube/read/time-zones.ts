/**
 * Time zones for `spec.timeZone` of a CronJob. Their rules come from `Temporal`, and so from the copy of the IANA database
 * in Node.js or the browser. All times are in seconds since 1970-01-01. A local time is represented as the UTC timestamp
 * that has the same date and clock reading.
 */

/** An IANA name that {@link findTimeZone} has returned. */
export type TimeZone = string;

export const UTC: TimeZone = "UTC";

/** `Factory` is IANA's placeholder zone, which Go accepts but `Temporal` does not. */
const NAMES_OF_UTC = new Set([UTC, "Etc/UTC", "Factory"]);

const NANOSECONDS_PER_SECOND = 1_000_000_000;

/** Returns the zone with this name or alias, or undefined. It accepts what Go's `time.LoadLocation` accepts. */
export function findTimeZone(name: string): TimeZone | undefined {
  if (NAMES_OF_UTC.has(name)) return UTC;
  // Unlike Go, Temporal accepts an offset such as +01:00, and ignores case.
  if (/^[+-]/.test(name)) return undefined;
  try {
    return new Temporal.ZonedDateTime(0n, name).timeZoneId === name ? name : undefined;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return undefined;
  }
}

/** Returns one name of each zone. The list differs between runtimes, so it serves only to suggest a spelling. */
export function timeZoneNames(): string[] {
  return [UTC, ...Intl.supportedValuesOf("timeZone")];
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

/** A period during which a zone has a constant offset. */
interface ZonePeriod {
  readonly zone: TimeZone;
  readonly fromSeconds: number;
  /** It is exclusive. */
  readonly untilSeconds: number;
  /** The offset from UTC, which is positive east of Greenwich. */
  readonly offsetSeconds: number;
}

/** A schedule is searched minute by minute, which takes several times as long if each step asks `Temporal`. */
let last: ZonePeriod | undefined;

function offsetAt(zone: TimeZone, utcSeconds: number): number {
  if (zone === UTC) return 0;
  if (last?.zone !== zone || utcSeconds < last.fromSeconds || utcSeconds >= last.untilSeconds)
    last = periodAt(zone, utcSeconds);
  return last.offsetSeconds;
}

function periodAt(zone: TimeZone, utcSeconds: number): ZonePeriod {
  // Half a second later, a transition at that very second counts as the previous one.
  const time = Temporal.Instant.fromEpochMilliseconds(utcSeconds * 1_000 + 500).toZonedDateTimeISO(zone);
  return {
    zone,
    fromSeconds: (time.getTimeZoneTransition("previous")?.epochMilliseconds ?? -Infinity) / 1_000,
    untilSeconds: (time.getTimeZoneTransition("next")?.epochMilliseconds ?? Infinity) / 1_000,
    offsetSeconds: time.offsetNanoseconds / NANOSECONDS_PER_SECOND,
  };
}
