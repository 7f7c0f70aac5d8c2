/**
 * Lists the Jobs among which job-times.ts searches.
 *
 * Listing every Job of several years would be slow for a CronJob that is due each minute. Only the first two months are
 * therefore complete. After them come the next dates of each schedule that names dates, with the other Jobs of those times.
 *
 * For example, `closing` is due on the first day of each quarter, and `backup` on Sundays. From 5 January 2026 on, the first
 * Job of `closing` is on 1 April, and the two first meet on 1 October 2028.
 */

import type { CronJob } from "../../kube/api/workloads.ts";
import {
  type CronPeriod,
  cronPeriods,
  dueMinutes,
  followsDates,
  jobMinutesOf,
} from "../../scenario/compile/cron-periods.ts";

/** The times are in minutes since the Unix epoch. */
interface SearchedDates {
  readonly from: number;
  readonly to: number;
}

export const DAY_MINUTES = 24 * 60;

/** It includes every weekly and monthly schedule. */
const COMPLETE_MINUTES = 62 * DAY_MINUTES;

/** A day of the month falls on each day of the week within this many months. */
const LATER_DATES_MAX = 14;

/** It includes a 29 February. */
const SEARCHED_MINUTES = 4 * 366 * DAY_MINUTES;

/** Returns a function that lists the periods of one of the CronJobs, in the order of time. */
export function jobCalendar(cronJobs: readonly CronJob[], start: number): (cronJob: CronJob) => CronPeriod[] {
  const spans = [
    { from: start, to: start + COMPLETE_MINUTES },
    ...cronJobs.filter(followsDates).flatMap((cronJob) => laterDates(cronJob, start)),
  ].sort((a, b) => a.from - b.from);
  return (cronJob) => {
    const periods: CronPeriod[] = [];
    for (const { from, to } of spans)
      for (const period of cronPeriods(cronJob, from, to))
        if (period.dueMinute > (periods.at(-1)?.dueMinute ?? -Infinity)) periods.push(period);
    return periods;
  };
}

/** Each span begins with a Job, and lasts a day or as long as that Job. */
function laterDates(cronJob: CronJob, start: number): SearchedDates[] {
  const spans: SearchedDates[] = [];
  while (spans.length < LATER_DATES_MAX) {
    const from = spans.at(-1)?.to ?? start + COMPLETE_MINUTES;
    const [due] = dueMinutes(cronJob, { from, to: start + SEARCHED_MINUTES, isNew: false }, 1);
    if (due === undefined) break;
    spans.push({ from: due, to: due + Math.max(DAY_MINUTES, jobMinutesOf(cronJob)) });
  }
  return spans;
}
