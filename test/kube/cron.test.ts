import { describe, expect, it } from "vitest";
import { parseCron } from "../../src/kube/read/cron.ts";
import { cronMinutes } from "../../src/kube/read/cron-times.ts";

const minuteOf = (text: string) => Date.parse(text) / 60_000;
/** Returns the scheduled times between two dates, as strings. */
function due(schedule: string, from: string, to: string): string[] {
  const parsed = parseCron(schedule);
  if (parsed === undefined) throw new Error(`${schedule} is not a valid schedule`);
  return cronMinutes(parsed, minuteOf(from), minuteOf(to)).map((minute) =>
    new Date(minute * 60_000).toISOString().slice(0, 16),
  );
}

describe("a CronJob schedule", () => {
  it.each([
    [
      "*/15 * * * *",
      "2026-03-02T00:00Z",
      "2026-03-02T01:00Z",
      ["2026-03-02T00:00", "2026-03-02T00:15", "2026-03-02T00:30", "2026-03-02T00:45"],
    ],
    [
      "0 2 * * MON-WED",
      "2026-03-01T00:00Z",
      "2026-03-08T00:00Z",
      ["2026-03-02T02:00", "2026-03-03T02:00", "2026-03-04T02:00"],
    ],
    ["30 5,17 29 2 *", "2027-01-01T00:00Z", "2029-01-01T00:00Z", ["2028-02-29T05:30", "2028-02-29T17:30"]],
    // If both the day of the month and the day of the week are restricted, a date has to match only one of
    // them.
    ["0 0 13 * FRI", "2026-03-10T00:00Z", "2026-03-21T00:00Z", ["2026-03-13T00:00", "2026-03-20T00:00"]],
    // In robfig/cron, `*\/10` counts as restricting the day of the month, so a date may match either day
    // field. `*\/1` does not count.
    [
      "0 0 */10 * 1",
      "2026-03-01T00:00Z",
      "2026-03-12T00:00Z",
      ["2026-03-01T00:00", "2026-03-02T00:00", "2026-03-09T00:00", "2026-03-11T00:00"],
    ],
    ["0 0 */1 * 1", "2026-03-01T00:00Z", "2026-03-12T00:00Z", ["2026-03-02T00:00", "2026-03-09T00:00"]],
    [
      "@monthly",
      "2026-11-15T00:00Z",
      "2027-02-15T00:00Z",
      ["2026-12-01T00:00", "2027-01-01T00:00", "2027-02-01T00:00"],
    ],
    // An `@every` interval counts from the creation of the CronJob, which is the `from` time here.
    ["@every 90m", "2026-03-02T00:10Z", "2026-03-02T04:00Z", ["2026-03-02T01:40", "2026-03-02T03:10"]],
    ["1,,2 0 2 * *", "2026-03-02T00:00Z", "2026-03-03T00:00Z", ["2026-03-02T00:01", "2026-03-02T00:02"]],
    [
      "5/20 1 * * ?",
      "2026-03-02T00:00Z",
      "2026-03-03T00:00Z",
      ["2026-03-02T01:05", "2026-03-02T01:25", "2026-03-02T01:45"],
    ],
  ])("%s, evaluated from %s to %s, fires at %j", (schedule, from, to, expected) => {
    expect(due(schedule, from, to)).toEqual(expected);
  });

  it.each([
    "* * * *",
    "60 * * * *",
    "* * 0 * *",
    "* * * * 7",
    "a * * * *",
    "*/0 * * * *",
    "5-1 * * * *",
    "1-2-3 * * * *",
    "@often",
    "@every now",
    ", * * * *",
  ])("%s is invalid", (schedule) => {
    expect(parseCron(schedule)).toBeUndefined();
  });

  it("follows the calendar over a century", () => {
    const daily = parseCron("0 0 1 * *");
    if (daily === undefined) throw new Error("the schedule is not valid");
    const months = cronMinutes(daily, minuteOf("1999-01-01T00:00Z"), minuteOf("2101-01-01T00:00Z"));
    expect(months).toHaveLength(102 * 12);
    for (const minute of months) expect(new Date(minute * 60_000).getUTCDate()).toBe(1);
  });
});
