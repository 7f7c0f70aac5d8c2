/**
 * Computes when the Jobs of a CronJob are active, if each gets its nodes at once and takes the time that its annotation states.
 *
 * For example, a Job of 50m is due every 30m. With `concurrencyPolicy: Allow`, two overlap for 20m. With `Replace`, each ends
 * after 30m, and with `Forbid`, each starts when the one before has ended.
 */

import { present } from "../../base/assert.ts";
import { MINUTE, parseDuration } from "../../base/units/time.ts";
import { DURATION_ANNOTATION } from "../../kube/api/well-known.ts";
import type { CronJob } from "../../kube/api/workloads.ts";
import { parseCron } from "../../kube/read/cron.ts";
import { cronMinutes } from "../../kube/read/cron-times.ts";
import { findTimeZone } from "../../kube/read/time-zones.ts";

/** The times are in minutes since the Unix epoch. */
export interface CronPeriod {
  readonly dueMinute: number;
  readonly fromMinute: number;
  readonly untilMinute: number;
}

/** Earlier Jobs are not looked for, however long they take. */
const LOOK_BACK_MINUTES_MAX = 7 * 24 * 60;

/** It is reached only by an interval of seconds, whose later Jobs repeat the earlier ones. */
const PERIODS_MAX = 100_000;

/**
 * A schedule with `@every` counts from the creation of its CronJob, which is `from` if it `isNew`. The age of an older one is
 * unknown, so it counts from the Unix epoch.
 */
export function dueMinutes(
  { schedule, timeZone, suspend }: CronJob,
  { from, to, isNew }: { readonly from: number; readonly to: number; readonly isNew: boolean },
  countMax: number,
): number[] {
  const [parsed, zone] = [parseCron(schedule), findTimeZone(timeZone)];
  if (parsed === undefined || zone === undefined || suspend) return [];
  if (isNew || !("everyMinutes" in parsed)) return cronMinutes(parsed, from, to, zone, countMax);
  const lastDueMinute = (Math.ceil(from / parsed.everyMinutes) - 1) * parsed.everyMinutes;
  return cronMinutes(parsed, lastDueMinute, to, zone, countMax);
}

/** Whether the schedule is an interval, such as `@every 6h`. */
export function hasInterval({ schedule }: CronJob): boolean {
  return "everyMinutes" in (parseCron(schedule) ?? {});
}

/** Whether the schedule names days of the month or months, so that one week differs from another. */
export function followsDates({ schedule }: CronJob): boolean {
  const parsed = parseCron(schedule);
  return parsed !== undefined && "days" in parsed && (parsed.days.size < 31 || parsed.months.size < 12);
}

/** The most pods that a Job has at a time. */
export function podCountOf({ parallelism, completions = parallelism }: CronJob["jobTemplate"]): number {
  return Math.min(parallelism, completions);
}

/** The time that a whole Job takes. */
export function jobMinutesOf({ metadata, jobTemplate }: CronJob): number {
  const { parallelism, completions = parallelism, activeDeadlineSeconds = Infinity, template } = jobTemplate;
  const written = template.annotations[DURATION_ANNOTATION] ?? metadata.annotations[DURATION_ANNOTATION];
  const podUs = present(parseDuration(written ?? ""), "only a CronJob with a duration is read");
  const waves = Math.ceil(completions / Math.max(1, parallelism));
  return Math.min((waves * podUs) / MINUTE, activeDeadlineSeconds / 60);
}

/** Returns the Jobs that are due before `to`, and can be active from `from` on, if the CronJob has long existed. */
export function cronPeriods(cronJob: CronJob, from: number, to: number): CronPeriod[] {
  const [minutes, policy] = [jobMinutesOf(cronJob), cronJob.concurrencyPolicy];
  const deadlineMinutes = (cronJob.startingDeadlineSeconds ?? Infinity) / 60;
  // With `Forbid`, a Job can start up to its own length after it was due.
  const earliest = from - Math.min(2 * minutes, LOOK_BACK_MINUTES_MAX);
  const due = dueMinutes(cronJob, { from: earliest, to, isNew: false }, PERIODS_MAX);
  const periods: CronPeriod[] = [];
  for (const [index, dueMinute] of due.entries()) {
    const nextMinute = due[index + 1] ?? Infinity;
    const blockedUntil = policy === "Forbid" ? (periods.at(-1)?.untilMinute ?? dueMinute) : dueMinute;
    const fromMinute = Math.max(dueMinute, blockedUntil);
    if (fromMinute >= nextMinute || fromMinute - dueMinute > deadlineMinutes) continue;
    const untilMinute = Math.min(fromMinute + minutes, policy === "Replace" ? nextMinute : Infinity);
    periods.push({ dueMinute, fromMinute, untilMinute });
  }
  return periods;
}
