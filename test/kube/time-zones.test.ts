import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { parseCron } from "../../src/kube/read/cron.ts";
import { cronMinutes } from "../../src/kube/read/cron-times.ts";
import { findTimeZone, timeZoneNames, toLocalTime } from "../../src/kube/read/time-zones.ts";
import { expectProblems, messagesFor, problemsIn } from "./helpers.ts";

const minuteOf = (text: string): number => Date.parse(text) / 60_000;

const isKnownZone = (name: string): boolean => findTimeZone(name) !== undefined;

function runs(schedule: string, zone: string, from: string, to: string): string[] {
  const parsed = parseCron(schedule);
  if (parsed === undefined) throw new Error(`${schedule} is not a valid schedule`);
  return cronMinutes(parsed, minuteOf(from), minuteOf(to), present(findTimeZone(zone), zone)).map((minute) =>
    new Date(minute * 60_000).toISOString().slice(0, 16),
  );
}

describe("a schedule in a time zone", () => {
  it("follows local time throughout the year", () => {
    const found = runs("0 2 1 1,7 *", "Europe/Berlin", "2026-01-01T00:00Z", "2026-12-31T00:00Z");
    expect(found).toEqual(["2026-01-01T01:00", "2026-07-01T00:00"]);
    expect(runs("0 9 5 1 *", "Etc/GMT+5", "2026-01-05T00:00Z", "2026-01-06T00:00Z")).toEqual([
      "2026-01-05T14:00",
    ]);
  });

  it("does not fire in the hour skipped in spring, and fires twice in the hour repeated in autumn", () => {
    const spring = ["2026-03-07T12:00Z", "2026-03-09T12:00Z"] as const;
    expect(runs("30 2 * * *", "America/New_York", ...spring)).toEqual(["2026-03-09T06:30"]);
    const autumn = ["2026-11-01T00:00Z", "2026-11-02T00:00Z"] as const;
    expect(runs("30 1 * * *", "America/New_York", ...autumn)).toEqual([
      "2026-11-01T05:30",
      "2026-11-01T06:30",
    ]);
  });

  // The expected times were recorded from robfig/cron v3.
  it.each([
    [
      "Australia/Sydney",
      "30 2 * * *",
      "2024-04-06",
      "2024-04-08",
      ["2024-04-06T15:30", "2024-04-06T16:30", "2024-04-07T16:30"],
    ],
    ["Australia/Sydney", "30 2 * * *", "2024-10-05", "2024-10-07", ["2024-10-06T15:30"]],
    [
      "Australia/Lord_Howe",
      "0 3 * * *",
      "2024-10-04",
      "2024-10-07",
      ["2024-10-04T16:30", "2024-10-06T16:00"],
    ],
    [
      "Australia/Lord_Howe",
      "45 1 * * *",
      "2024-04-06",
      "2024-04-08",
      ["2024-04-06T14:45", "2024-04-06T15:15", "2024-04-07T15:15"],
    ],
    ["America/Santiago", "0 0 * * *", "2024-09-07", "2024-09-10", ["2024-09-07T04:00", "2024-09-09T03:00"]],
    ["America/Santiago", "0 12 * * 6", "2024-09-07", "2024-09-10", ["2024-09-07T16:00", "2024-09-08T15:00"]],
    ["Asia/Kolkata", "0 9 * * *", "2024-01-01", "2024-01-02", ["2024-01-01T03:30"]],
  ])("fires like robfig/cron in %s with the schedule %s from %s", (zone, schedule, from, to, expected) => {
    expect(runs(schedule, zone, `${from}T00:00Z`, `${to}T00:00Z`)).toEqual(expected);
  });

  it("gets past a day that the zone skipped", () => {
    expect(runs("0 0 2 * *", "Pacific/Apia", "2011-12-20T00:00Z", "2012-01-05T00:00Z")).toEqual([
      "2012-01-01T10:00",
    ]);
  });

  it.each([
    "Europe/London",
    "Europe/Kyiv",
    "America/Los_Angeles",
    "America/Santiago",
    "America/St_Johns",
    "US/Eastern",
    "Asia/Kolkata",
    "Asia/Kathmandu",
    "Asia/Tokyo",
    "Australia/Sydney",
    "Australia/Lord_Howe",
    "Pacific/Chatham",
  ])("agrees with Intl on both sides of every transition of %s from 1985 to 2050", (name) => {
    const zone = present(findTimeZone(name), name);
    const format = new Intl.DateTimeFormat("sv", { timeZone: name, dateStyle: "short", timeStyle: "medium" });
    const [from, to] = [minuteOf("1985-01-01T00:00Z") * 60, minuteOf("2050-01-01T00:00Z") * 60];
    const transitions: number[] = [];
    let next = Temporal.Instant.fromEpochMilliseconds(from * 1_000)
      .toZonedDateTimeISO(name)
      .getTimeZoneTransition("next");
    for (; next !== null && next.epochMilliseconds < to * 1_000; next = next.getTimeZoneTransition("next"))
      transitions.push(next.epochMilliseconds / 1_000);
    for (const time of [from, to, ...transitions.flatMap((time) => [time - 1, time])]) {
      const local = new Date(toLocalTime(zone, time) * 1_000).toISOString().slice(0, 19).replace("T", " ");
      expect(local).toBe(format.format(time * 1_000));
    }
  });

  it("can use every zone that it suggests", () => {
    expect(timeZoneNames().filter((name) => !isKnownZone(name))).toEqual([]);
  });

  it("is rejected with the name and position of an unknown zone", () => {
    expect(
      ["UTC", "Etc/GMT-14", "Asia/Seoul", "US/Eastern", "Asia/Calcutta", "Factory"].every(isKnownZone),
    ).toBe(true);
    expect(
      ["", "Etc/GMT+13", "Etc/GMT-15", "EEST", "Local", "asia/seoul", "+01:00", "PST", "Mars/Olympus"].some(
        isKnownZone,
      ),
    ).toBe(false);
    const text = `apiVersion: batch/v1
kind: CronJob
metadata: { name: a, annotations: { seatrial.dev/duration: 1m } }
spec:
  schedule: "0 2 * * *"
  timeZone: Mars/Olympus
  jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c }] } } } }
`;
    expectProblems(problemsIn(text), ["f.yaml:6:13 error spec.timeZone = Mars/Olympus"]);
    expect(messagesFor(text.replace("Mars/Olympus", "Australia/Sidney")).join()).toContain(
      '"Australia/Sydney"',
    );
    expect(messagesFor(text.replace("Mars/Olympus", "Australia/Sydney"))).toEqual([]);
  });
});
