/**
 * Time zones of CronJobs (spec.timeZone) by their rules of today, from the tz database: those of the European Union since 1996,
 * of the United States since 2007. Written down here, since what an engine knows of zones differs from one to the next.
 */

interface Zone {
  /** Minutes ahead of UTC in winter. */
  readonly offset: number;
  /** Minutes since 1970 UTC at which summer time begins and ends in a year. */
  readonly summer?: (year: number, offset: number) => readonly [number, number];
}

const HOUR = 60;
const DAY = 1_440;
/** Length of a mean year in minutes. */
const YEAR = 525_949;

/** From the last Sunday of March to that of October, at 1:00 UTC everywhere. */
const EUROPE: Zone["summer"] = (year) => [
  sundayBefore(year, 3) * DAY + HOUR,
  sundayBefore(year, 10) * DAY + HOUR,
];
/** From the second Sunday of March to the first of November, at 2:00 of the clock. */
const AMERICA: Zone["summer"] = (year, offset) => [
  (sundayBefore(year, 2) + 14) * DAY + 2 * HOUR - offset,
  (sundayBefore(year, 10) + 7) * DAY + HOUR - offset,
];

const ZONES: ReadonlyMap<string, Zone> = new Map([
  ...zones(0, EUROPE, "Europe/Dublin Europe/Lisbon Europe/London WET"),
  ...zones(
    60,
    EUROPE,
    "Europe/Amsterdam Europe/Belgrade Europe/Berlin Europe/Brussels Europe/Budapest Europe/Copenhagen Europe/Ljubljana Europe/Luxembourg Europe/Madrid Europe/Oslo Europe/Paris Europe/Prague Europe/Rome Europe/Stockholm Europe/Vienna Europe/Warsaw Europe/Zagreb Europe/Zurich CET MET",
  ),
  ...zones(
    120,
    EUROPE,
    "Europe/Athens Europe/Bucharest Europe/Helsinki Europe/Kyiv Europe/Riga Europe/Sofia Europe/Tallinn Europe/Vilnius EET",
  ),
  ...zones(-300, AMERICA, "America/New_York America/Toronto EST5EDT US/Eastern"),
  ...zones(-360, AMERICA, "America/Chicago CST6CDT US/Central"),
  ...zones(-420, AMERICA, "America/Denver MST7MDT US/Mountain"),
  ...zones(-480, AMERICA, "America/Los_Angeles America/Vancouver PST8PDT US/Pacific"),
  ...zones(0, undefined, "UTC Etc/UTC GMT Etc/GMT Africa/Accra"),
  ...zones(-600, undefined, "Pacific/Honolulu HST"),
  ...zones(-420, undefined, "America/Phoenix MST"),
  ...zones(-360, undefined, "America/Mexico_City"),
  ...zones(-300, undefined, "America/Bogota America/Lima EST"),
  ...zones(-180, undefined, "America/Argentina/Buenos_Aires America/Sao_Paulo"),
  ...zones(60, undefined, "Africa/Lagos"),
  ...zones(120, undefined, "Africa/Johannesburg"),
  ...zones(180, undefined, "Africa/Nairobi Europe/Istanbul Europe/Moscow"),
  ...zones(240, undefined, "Asia/Dubai"),
  ...zones(330, undefined, "Asia/Kolkata"),
  ...zones(420, undefined, "Asia/Bangkok Asia/Ho_Chi_Minh Asia/Jakarta"),
  ...zones(
    480,
    undefined,
    "Asia/Hong_Kong Asia/Kuala_Lumpur Asia/Manila Asia/Shanghai Asia/Singapore Asia/Taipei Australia/Perth",
  ),
  ...zones(540, undefined, "Asia/Seoul Asia/Tokyo"),
  ...zones(600, undefined, "Australia/Brisbane"),
]);

/** What is known, for messages. */
export const ZONES_EXPECTED = `UTC, Etc/GMT+12 to Etc/GMT-14, or one of ${[...ZONES.keys()]
  .filter((name) => name.includes("/") && !name.startsWith("Etc/"))
  .sort()
  .join(", ")}`;

export function isKnownZone(name: string): boolean {
  return zoneOf(name) !== undefined;
}

/** A time in which the zone's clocks are the same minutes ahead of UTC. `from`, `to`: minutes since 1970 UTC. */
export interface ZoneSpan {
  readonly from: number;
  readonly to: number;
  readonly offset: number;
}

/** The time from `from` up to `to` cut where the zone's clocks change; undefined for an unknown zone. */
export function zoneSpans(name: string, from: number, to: number): readonly ZoneSpan[] | undefined {
  const zone = zoneOf(name);
  if (zone === undefined) return undefined;
  const { offset, summer } = zone;
  const spans: ZoneSpan[] = [];
  let at = from;
  const until = (end: number, ahead: number): void => {
    if (Math.min(end, to) <= at) return;
    spans.push({ from: at, to: Math.min(end, to), offset: ahead });
    at = Math.min(end, to);
  };
  if (summer !== undefined) {
    const last = 1971 + Math.floor(to / YEAR);
    for (let year = 1969 + Math.floor(from / YEAR); year <= last; year++) {
      const [begin, end] = summer(year, offset);
      until(begin, offset);
      until(end, offset + HOUR);
    }
  }
  until(to, offset);
  return spans;
}

/** Etc/GMT+5 is five hours behind: its signs are those of POSIX. */
function zoneOf(name: string): Zone | undefined {
  const [, sign, hours = ""] = /^Etc\/GMT([+-])([1-9]|1[0-4])$/.exec(name) ?? [];
  if (sign === undefined) return ZONES.get(name);
  if (sign === "+" && Number(hours) > 12) return undefined;
  return { offset: (sign === "+" ? -1 : 1) * Number(hours) * HOUR };
}

function zones(offset: number, summer: Zone["summer"], names: string): [string, Zone][] {
  return names.split(" ").map((name) => [name, summer === undefined ? { offset } : { offset, summer }]);
}

/** The last Sunday of a month (from 1), in days since 1970. */
function sundayBefore(year: number, month: number): number {
  const last = Date.UTC(year, month, 0) / 86_400_000;
  // 1970-01-01 was a Thursday.
  return last - ((((last + 4) % 7) + 7) % 7);
}
