/**
 * Finds the cells of a sheet that can mean two things. Each has already been read in one way. The expected times can
 * refuse that reading, but never choose another, because the model must not confirm itself.
 */
import { sumOf } from "../base/units/lists.ts";
import { HOUR, MINUTE, type Micros } from "../base/units/time.ts";
import type { CsvRow } from "../kube/read/csv.ts";
import { type Expectation, estimateOf } from "./expected.ts";
import { type ClockTime, elapsedUs, type SheetTime } from "./sheet-times.ts";
import { isAmount, isHarm, type Stage } from "./stages.ts";

type Runs = Pick<Expectation, "runs" | "lengthUs">;

export interface Cell<Time = SheetTime> {
  readonly row: CsvRow;
  readonly time: Time;
  readonly stage: Stage;
  /** The last stage before it that has a time. */
  readonly fromId: string;
  /** Its end as it was read, if that is known, and as the model expects it after that stage. */
  readonly atUs: Micros | undefined;
  readonly likelyUs: Micros;
}

/** What row 1 or `--began` says. */
interface Beginning {
  readonly began: ClockTime | undefined;
  /** Whether row 1 is `0s`, as on a stopwatch. */
  readonly startsAtZero: boolean;
}

const OR_UNITS = 'a duration with its unit ("5m"), the time since the beginning ("T+12m")';
const CLEAR = `expected ${OR_UNITS} or a clock time with its date ("2027-03-02 00:05:00"), because this can be`;

/** Returns each such cell with its message. */
export function twoReadings(all: readonly Cell[], beginning: Beginning, runs: Runs): [Cell, string][] {
  const { began } = beginning;
  const clocks = all.filter(
    (cell): cell is Cell<ClockTime> => cell.time.kind === "clock" && cell.atUs !== undefined,
  );
  const named = (cells: readonly Cell[], message: string) =>
    cells.map((cell): [Cell, string] => [cell, message]);
  const always = [
    ...named(
      all.filter(isUnclearFailure),
      'expected a time, or only "failed" if the stage did not end, because this can also mean that it did',
    ),
    ...named(
      stopwatchTimes(all, beginning, runs),
      'expected the time since the beginning as "T+12m", or the time that this stage alone took as "5m", because this can be a duration or the time since the beginning',
    ),
  ];
  if (began === undefined) return always;
  return [
    ...always,
    ...named(
      clocks.filter((cell) => mayBeMinutes(cell, began, runs)),
      `${CLEAR} hours and minutes, or minutes and seconds`,
    ),
    ...named(durationsAmong(clocks, runs), `${CLEAR} a duration or a clock time`),
    ...named(
      all.filter((cell) => mayBeClockTime(cell, began)),
      'expected a clock time with colons ("22:16:00") or a duration in minutes ("90m"), because this can be either',
    ),
    ...named(
      clocks.filter((cell) => mayHaveOtherZone(cell, began)),
      "expected a time zone in both this time and the beginning, or in neither",
    ),
  ];
}

export const HALF_OF_DAY_EXPECTED =
  'expected AM or PM as in the other times, or a duration with its unit ("5m"), because this can be before or after noon';

/** Among times such as 10:15 PM, the time 10:16 can be on either clock. `began` may come from `--began`. */
export function withoutHalfOfDay<Entry extends { readonly time: SheetTime }>(
  entries: readonly Entry[],
  began: ClockTime | undefined,
): Entry[] {
  const times = [began, ...entries.map(({ time }) => time)];
  if (!times.some((time) => time?.kind === "clock" && time.hasHalfOfDay)) return [];
  return entries.filter(
    ({ time }) =>
      time.kind === "clock" &&
      !time.hasHalfOfDay &&
      time.offsetUs === undefined &&
      time.dayUs >= HOUR &&
      time.dayUs < 13 * HOUR,
  );
}

/** For example "failed over at 22:17", "never down", and for an outage "failed for 30s". */
function isUnclearFailure({ row, time, stage }: Cell): boolean {
  const text = row.optionalText("measured").trim().toLowerCase();
  if (time.kind !== "failed") return false;
  if (/^failed[\s-]*(?:over|back)\b/.test(text)) return true;
  if (!isHarm(stage)) return false;
  const isNever = /^never(?!\s+(?:recover|end|return|resum|came|back))/.test(text);
  return /^failed\W+(?:for|until)\b/.test(text) || (isNever && (text !== "never" || isAmount(stage)));
}

function errorUs({ atUs = 0, likelyUs }: Cell): Micros {
  return Math.abs(atUs - likelyUs);
}

/** How far a cell is from the expected length of its stage, if it is a duration of `us`. */
function durationErrorUs({ stage }: Cell, us: Micros, runs: Runs): Micros {
  return Math.abs(us - (estimateOf(runs, stage.id, stage.after)?.medianUs ?? 0));
}

/** Fewer durations with a unit are in ascending order by chance, in a drill that was slow. */
const ASCENDING_DURATIONS_MIN = 3;

/** `4m` is read as a duration, and so is `0:04:00` without a clock time in row 1. A stopwatch that runs on gives ascending times. */
function stopwatchTimes(all: readonly Cell[], { began, startsAtZero }: Beginning, runs: Runs): Cell[] {
  const cells = all.flatMap((cell) => {
    const { time, atUs } = cell;
    const us = time.kind === "duration" ? time.us : time.kind === "clock" && !began ? time.dayUs : undefined;
    return us === undefined || atUs === undefined ? [] : { cell, us, atUs };
  });
  const later = cells
    .filter(({ us, atUs }) => us !== atUs)
    .map(({ cell, us, atUs }) => ({
      cell,
      otherUs: us - (cells.find((one) => one.cell.stage.id === cell.fromId)?.us ?? atUs - us),
    }));
  if (later.some(({ otherUs }) => otherUs < 0)) return [];
  const ownErrorUs = sumOf(later, ({ cell }) => errorUs(cell));
  const otherErrorUs = sumOf(later, ({ cell, otherUs }) => durationErrorUs(cell, otherUs, runs));
  const isUnclear = later.some(({ cell }) => cell.time.kind === "clock")
    ? startsAtZero || otherErrorUs < ownErrorUs
    : later.length >= ASCENDING_DURATIONS_MIN && CLEARLY_WORSE_FACTOR * otherErrorUs < ownErrorUs;
  return isUnclear ? later.map(({ cell }) => cell) : [];
}

/** A reading is refused if it is off by this much more than the other one, and by several times as much. */
const CLEARLY_WORSE_US = 5 * MINUTE;
const CLEARLY_WORSE_FACTOR = 4;

/** A stopwatch shows 2m 34s as `2:34`, which a spreadsheet may save as `2:34:00`. */
function mayBeMinutes(cell: Cell<ClockTime>, began: ClockTime, runs: Runs): boolean {
  const { dayUs, readingsUs, offsetUs, hasSeconds } = cell.time;
  if (dayUs === 0 || dayUs % MINUTE !== 0 || readingsUs.length > 0 || offsetUs !== undefined) return false;
  if (began.dayUs === 0 && began.readingsUs.length === 0 && !hasSeconds) return true;
  const otherUs = Math.min(Math.abs(dayUs / 60 - cell.likelyUs), durationErrorUs(cell, dayUs / 60, runs));
  const isStopwatch = began.dayUs === 0 || !hasSeconds;
  return isStopwatch && errorUs(cell) > Math.max(otherUs + CLEARLY_WORSE_US, CLEARLY_WORSE_FACTOR * otherUs);
}

/** Two durations are in ascending order as often as not. */
const ORDERED_CELLS_MIN = 3;

/**
 * Spreadsheets write both a duration and a clock time as 0:05:00. The sheet must show that it has clock times: by a cell
 * that is no possible duration, or by their order.
 */
function durationsAmong(cells: readonly Cell<ClockTime>[], runs: Runs): readonly Cell[] {
  const excessUs = (cell: Cell<ClockTime>): Micros =>
    errorUs(cell) - durationErrorUs(cell, cell.time.dayUs, runs);
  const possible = cells.filter(({ time }) => fitsAsDuration(time, runs));
  const ordered = cells.filter(({ stage, fromId }) =>
    cells.some((one) => one.fromId === stage.id || one.stage.id === fromId),
  );
  const hasEvidence = possible.length < cells.length || ordered.length >= ORDERED_CELLS_MIN;
  if (!hasEvidence || (cells.every(({ time }) => time.mayBeDuration) && sumOf(cells, excessUs) > 0))
    return cells;
  // One duration among clock times, such as the time without writes.
  return possible.filter((cell) => excessUs(cell) > runs.lengthUs);
}

/** A duration has no hours, or is at most as long as the simulated drill. */
export function fitsAsDuration({ mayBeDuration, dayUs }: ClockTime, { lengthUs }: Runs): boolean {
  return mayBeDuration && (dayUs < HOUR || dayUs <= lengthUs);
}

/** Some countries write a clock time as `22h16m00s`. */
function mayBeClockTime(cell: Cell, began: ClockTime): boolean {
  const { row, time, likelyUs } = cell;
  if (time.kind !== "duration" || !/^\s*\d\d?\s?h\s?\d\d/i.test(row.optionalText("measured"))) return false;
  const clockUs = elapsedUs(began, { ...began, dayUs: time.us, readingsUs: [] }, likelyUs);
  return clockUs >= 0 && Math.abs(clockUs - likelyUs) < Math.abs((cell.atUs ?? time.us) - likelyUs);
}

/** A time without a zone is read in that of the beginning, unless another zone would bring it closer to the model. */
function mayHaveOtherZone(cell: Cell<ClockTime>, began: ClockTime): boolean {
  if (began.offsetUs === undefined) return cell.time.offsetUs !== undefined;
  return cell.time.offsetUs === undefined && errorUs(cell) > HOUR / 2;
}
