import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Level } from "../../../src/base/metrics/level.ts";
import { Quantiles, quantileSorted } from "../../../src/base/metrics/quantiles.ts";
import { SeriesRecorder } from "../../../src/base/metrics/series.ts";
import { Tally } from "../../../src/base/metrics/tally.ts";

describe("a tally", () => {
  it("computes the mean and the extremes", () => {
    const tally = new Tally();
    for (const value of [2, 4, 4, 4, 5, 5, 7, 9]) tally.add(value);
    expect(tally).toMatchObject({ count: 8, mean: 5, min: 2, max: 9 });
  });

  it("has no statistics without values", () => {
    const tally = new Tally();
    expect([tally.count, tally.mean, tally.min, tally.max]).toEqual([0, undefined, undefined, undefined]);
  });
});

describe("a level", () => {
  it("weights each value by its duration", () => {
    const level = new Level();
    level.set(10, 4); // The value is 0 until 10 µs, and then 4.
    level.add(30, -1); // The value drops to 3 at 30 µs.
    expect(level.value).toBe(3);
    expect(level.integral(40)).toBe(4 * 20 + 3 * 10);
    expect(level.mean(40)).toBe(110 / 40);
    expect(level.max).toBe(4);
  });

  it("starts counting at the end of the warm-up, with the value that it has then", () => {
    const level = new Level(100, 7);
    level.set(50, 9);
    level.set(90, 2);
    expect(level.mean(100)).toBeUndefined();
    level.set(150, 6);
    expect(level.integral(160)).toBe(2 * 50 + 6 * 10);
    expect(level.mean(200)).toBe((2 * 50 + 6 * 50) / 100);
    expect(level.max).toBe(6);
  });

  it("ignores a value that lasted for no time", () => {
    const level = new Level();
    level.set(5, 1_000);
    level.set(5, 1);
    expect(level.max).toBe(1);
    expect(level.integral(10)).toBe(5);
  });

  it("rejects times that go backwards", () => {
    const level = new Level();
    level.set(5, 1);
    expect(() => level.set(4, 2)).toThrow("past");
    expect(() => level.integral(4)).toThrow("past");
  });
});

describe("quantiles", () => {
  it("interpolate linearly between the nearest values", () => {
    const quantiles = new Quantiles();
    for (const value of [40, 10, 30, 20]) quantiles.add(value);
    // Quantile p lies at index p × (n − 1) of the sorted values. Here the indexes are 0, 0.75, 1.5, 2.7 and
    // 3.
    expect([0, 0.25, 0.5, 0.9, 1].map((p) => quantiles.quantile(p))).toEqual([10, 17.5, 25, 37, 40]);
    quantiles.add(0);
    expect(quantiles.quantile(0.5)).toBe(20);
  });

  it("are correct for any number of values in any order", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: -1e6, max: 1e6 }), { minLength: 1, maxLength: 300 }),
        (values) => {
          const quantiles = new Quantiles();
          for (const value of values) quantiles.add(value);
          const sorted = [...values].sort((a, b) => a - b);
          expect(quantiles.quantile(0)).toBe(sorted[0]);
          expect(quantiles.quantile(1)).toBe(sorted.at(-1));
          const median = quantiles.quantile(0.5) ?? Number.NaN;
          expect(sorted.filter((value) => value < median).length).toBeLessThanOrEqual(values.length / 2);
          expect(sorted.filter((value) => value > median).length).toBeLessThanOrEqual(values.length / 2);
        },
      ),
    );
  });

  it("are undefined without values, and reject NaN and fractions outside 0 to 1", () => {
    expect(new Quantiles().quantile(0.5)).toBeUndefined();
    expect(() => quantileSorted([1], 1.1)).toThrow("between 0 and 1");
    expect(() => new Quantiles().add(Number.NaN)).toThrow("NaN");
  });
});

describe("a series", () => {
  it("has the time-weighted mean of each column in each interval", () => {
    const series = new SeriesRecorder(10, ["a", "b"]);
    series.set(0, 5, 8); // Column a is 0 until 5 µs, and then 8.
    series.add(0, 27, -6); // Column a drops to 2 at 27 µs.
    series.set(1, 0, 1);
    series.set(1, 20, 3);
    expect(series.table(34)).toEqual({
      intervalUs: 10,
      columns: ["a", "b"],
      rows: [
        [4, 1],
        [8, 1],
        [(8 * 7 + 2 * 3) / 10, 3],
        [2, 3], // The last interval is only 4 µs long.
      ],
    });
  });

  it("has the same integral as a Level, for any sequence of changes", async () => {
    const changes = fc.array(fc.tuple(fc.nat({ max: 40 }), fc.integer({ min: -5, max: 9 })), {
      maxLength: 40,
    });
    await fc.assert(
      fc.property(changes, fc.integer({ min: 1, max: 60 }), (steps, interval) => {
        const level = new Level();
        const series = new SeriesRecorder(interval, ["x"]);
        let now = 0;
        for (const [gap, value] of steps) {
          now += gap;
          level.set(now, value);
          series.set(0, now, value);
        }
        const end = now + 7;
        const { rows } = series.table(end);
        expect(rows).toHaveLength(Math.ceil(end / interval));
        const total = rows.reduce(
          (sum, [mean], i) => sum + (mean ?? 0) * Math.min(interval, end - i * interval),
          0,
        );
        expect(total).toBeCloseTo(level.integral(end), 6);
      }),
    );
  });

  it("rejects unknown columns, duplicate names and times that go backwards", () => {
    expect(() => new SeriesRecorder(10, ["a"]).set(1, 0, 1)).toThrow("no column 1");
    expect(() => new SeriesRecorder(10, ["a", "a"])).toThrow("names");
    expect(() => new SeriesRecorder(0, [])).toThrow("interval");
    const series = new SeriesRecorder(10, ["a"]);
    series.set(0, 7, 1);
    expect(() => series.set(0, 6, 1)).toThrow("past");
  });
});
