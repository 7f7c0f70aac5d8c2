/** Schedules by the clocks of a time zone: what summer time does to them, held to the dates of the tz database. */
import { describe, expect, it } from "vitest";
import { cronMinutesIn, parseCron } from "../../src/kube/read/cron.js";
import { isKnownZone, zoneSpans } from "../../src/kube/read/time-zones.js";
import { complaintsAbout } from "./helpers.js";

const minuteOf = (text: string): number => Date.parse(text) / 60_000;

function runs(schedule: string, zone: string, from: string, to: string): string[] {
  const parsed = parseCron(schedule);
  if (parsed === undefined) throw new Error(`${schedule} is a schedule`);
  return cronMinutesIn(parsed, zone, minuteOf(from), minuteOf(to)).map((minute) =>
    new Date(minute * 60_000).toISOString().slice(0, 16),
  );
}

describe("a schedule in a time zone", () => {
  it("keeps to the clocks on the wall through the year", () => {
    const found = runs("0 2 1 1,7 *", "Europe/Berlin", "2026-01-01T00:00Z", "2026-12-31T00:00Z");
    expect(found).toEqual(["2026-01-01T01:00", "2026-07-01T00:00"]);
    expect(runs("0 9 5 1 *", "Etc/GMT+5", "2026-01-05T00:00Z", "2026-01-06T00:00Z")).toEqual([
      "2026-01-05T14:00",
    ]);
  });

  it("skips what the clocks skip in spring, and comes twice where they show a time twice", () => {
    const spring = ["2026-03-07T12:00Z", "2026-03-09T12:00Z"] as const;
    expect(runs("30 2 * * *", "America/New_York", ...spring)).toEqual(["2026-03-09T06:30"]);
    const autumn = ["2026-11-01T00:00Z", "2026-11-02T00:00Z"] as const;
    expect(runs("30 1 * * *", "America/New_York", ...autumn)).toEqual([
      "2026-11-01T05:30",
      "2026-11-01T06:30",
    ]);
  });

  it("agrees with this Node.js' own time zones on every day of forty years", () => {
    for (const zone of [
      "Europe/London",
      "Europe/Kyiv",
      "America/Los_Angeles",
      "Asia/Kolkata",
      "Asia/Tokyo",
    ]) {
      const words = new Intl.DateTimeFormat("en", {
        timeZone: zone,
        hour: "numeric",
        minute: "numeric",
        hourCycle: "h23",
      });
      const [from, to] = [minuteOf("2010-01-01T00:30Z"), minuteOf("2050-01-01T00:00Z")];
      const spans = zoneSpans(zone, from, to) ?? [];
      expect(spans.at(0)?.from).toBe(from);
      expect(spans.at(-1)?.to).toBe(to);
      const wrong = spans.flatMap((span) =>
        [span.from, span.to - 1].filter((minute) => {
          const local = (((minute + span.offset) % 1_440) + 1_440) % 1_440;
          const text = `${String(Math.floor(local / 60)).padStart(2, "0")}:${String(local % 60).padStart(2, "0")}`;
          return words.format(minute * 60_000) !== text;
        }),
      );
      expect({ zone, wrong }).toEqual({ zone, wrong: [] });
    }
  });

  it("is refused where the zone is not known, by name and place", () => {
    expect(["UTC", "Etc/GMT-14", "Asia/Seoul"].every(isKnownZone)).toBe(true);
    expect(["", "Etc/GMT+13", "Etc/GMT-15", "EEST", "Mars/Olympus"].some(isKnownZone)).toBe(false);
    const text = `apiVersion: batch/v1
kind: CronJob
metadata: { name: a, annotations: { seatrial.dev/duration: 1m } }
spec:
  schedule: "0 2 * * *"
  timeZone: Mars/Olympus
  jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c }] } } } }
`;
    const [told = ""] = complaintsAbout(text);
    expect(told).toMatch(
      /^f\.yaml:6:13: spec\.timeZone: expected a time zone that is known here: UTC, .*, got "Mars\/Olympus"$/,
    );
  });
});
