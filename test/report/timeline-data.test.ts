/** The timeline's data and shapes: what is drawn and exported must be what was simulated. */
import { parse } from "csv-parse/sync";
import { describe, expect, it } from "vitest";
import type { FailureRow } from "../../src/base/metrics/replication.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { timelineOf } from "../../src/report/data/timeline.ts";
import { earlyActivity } from "../../src/report/data/timeline-activity.ts";
import { lanesCsv, seriesCsv } from "../../src/report/data/timeline-csv.ts";
import { downsampled, entryAt, lineOf } from "../../src/report/data/timeline-lines.ts";
import { groupedMarks } from "../../src/report/data/timeline-replay.ts";
import { runTimelineOf, type TimelineRun } from "../../src/report/data/timeline-run.ts";
import type { Line, Segment } from "../../src/report/data/timeline-types.ts";
import { seriesValueText, timeTicks, valueTicks, within, zoomed } from "../../src/report/ui/timeline/axis.ts";
import { boxesOf, cornersOf } from "../../src/report/ui/timeline/shapes.ts";

const CART = "availability/shop/cart";

function run(
  replication: number,
  columns: Record<string, number[]>,
  more: Partial<TimelineRun> = {},
): TimelineRun {
  const values = Object.values(columns);
  const rows = (values[0] ?? []).map((_, row) => values.map((column) => column[row] ?? 0));
  const series = { intervalUs: SECOND, columns: Object.keys(columns), rows };
  return { policy: "default", replication, failures: [], series, ...more };
}

function timeline(runs: TimelineRun[], more = {}) {
  const horizonUs = (runs[0]?.series?.rows.length ?? 0) * SECOND;
  return timelineOf({ name: "test", warmUpUs: SECOND, horizonUs, runs, ...more });
}

function samplesOf(line: Line | undefined, count: number): (number | undefined)[] {
  return Array.from({ length: count }, (_, interval) => line?.values[entryAt(line, interval)]);
}

function noise(seed: number, length: number): number[] {
  const stream = new RandomStreams(`timeline/${seed}`).counted("noise");
  return Array.from({ length }, (_, index) => 0.9 + Math.floor(1000 * stream.uniform(index, 0)) / 10_000);
}

describe("the series of the timeline", () => {
  it("shows a total outage of one run, which a mean would hide", () => {
    const { series } = timeline([
      run(0, { [CART]: [1, 0.67, 1, 1] }),
      run(1, { [CART]: [1, 0, 0, 1] }),
      run(2, { [CART]: [1, 0.5, 1, 1] }),
    ]);
    const { band, runs = [] } = series[0]?.groups[0] ?? {};
    expect(samplesOf(band?.min, 4)).toEqual([1, 0, 0, 1]);
    expect(samplesOf(band?.median, 4)).toEqual([1, 0.5, 1, 1]);
    expect(samplesOf(band?.max, 4)).toEqual([1, 0.67, 1, 1]);
    expect(samplesOf(runs[1]?.line, 4)).toEqual([1, 0, 0, 1]);
  });

  it("opens with the Service that was harmed most after the warm-up", () => {
    const columns = { podsPending: [0, 3, 0], "availability/shop/web": [0, 0.9, 1], [CART]: [1, 0.5, 1] };
    expect(timeline([run(0, columns)]).series.map(({ label, subject }) => [label, subject])).toEqual([
      ["Success rate", "shop/cart"],
      ["Success rate", "shop/web"],
      ["Pending pods", ""],
    ]);
  });

  it("opens with the GPU allocation if no Service was harmed, and leaves out unused resources", () => {
    const columns = {
      podsPending: [0, 3],
      "utilisation/x.io/fpga": [0, 0],
      "utilisation/nvidia.com/gpu": [0, 1],
    };
    expect(timeline([run(0, columns)]).series.map(({ label }) => label)).toEqual([
      "GPU allocation",
      "Pending pods",
    ]);
  });

  it("computes the cost from the sizes and prices of the pools", () => {
    const runs = [run(0, { "nodes/small": [2, 2, 4], "nodes/large": [1, 0, 0] })];
    const [cost] = timeline(runs, { prices: { small: 0.5, large: 3 } }).series;
    expect(cost?.label).toBe("Cost per hour");
    expect(samplesOf(cost?.groups[0]?.runs[0]?.line, 3)).toEqual([4, 1, 2]);
  });

  it("keeps the shown run of many, and has the others in the band", () => {
    const runs = Array.from({ length: 60 }, (_, index) => run(index, { [CART]: [1, index === 50 ? 0 : 1] }));
    const group = timeline(runs, { shown: { policy: "default", replication: 40 } }).series[0]?.groups[0];
    expect(group?.runs.map(({ replication }) => replication).slice(19)).toEqual([19, 40]);
    expect([group?.runCount, group?.band?.min.values]).toEqual([60, [1, 0]]);
  });

  it("limits the size of long, noisy runs, and keeps an outage of one second", () => {
    const runs = [0, 1, 2, 3].map((seed) =>
      run(seed, { [CART]: noise(seed, 20_000).with(12_345 + seed, 0) }),
    );
    const { runs: kept = [], band } = timeline(runs).series[0]?.groups[0] ?? {};
    const lines = [...kept.map(({ line }) => line), ...Object.values(band ?? {})];
    expect(lines.reduce((sum, { starts }) => sum + starts.length, 0)).toBeLessThanOrEqual(50_010);
    expect(kept.map(({ line }) => line.starts[line.values.indexOf(0)])).toEqual([
      12_345, 12_346, 12_347, 12_348,
    ]);
    expect(band?.min.values).toContain(0);
  });
});

describe("downsampling", () => {
  it("keeps only true values, and the extremes of every period", () => {
    for (let seed = 0; seed < 10; seed++) {
      const exact = lineOf(noise(seed, 3000));
      const line = downsampled(exact, 90);
      const [all, drawn] = [samplesOf(exact, 3000), samplesOf(line, 3000)];
      expect(line.starts.length, `seed ${seed}`).toBeLessThanOrEqual(91);
      expect(line.values, `seed ${seed}`).toEqual(line.starts.map((interval) => all[interval]));
      for (let from = 0; from < 3000; from += 100) {
        const [wanted, found] = [all.slice(from, from + 100), drawn.slice(Math.max(0, from - 1), from + 100)];
        expect(found, `seed ${seed}`).toContain(Math.min(...(wanted as number[])));
        expect(found, `seed ${seed}`).toContain(Math.max(...(wanted as number[])));
      }
    }
  });

  it("keeps a short incident in a long run exactly", () => {
    const exact = lineOf(noise(0, 20_000));
    const line = downsampled(exact, 600, { from: 5000, to: 5100 });
    expect(samplesOf(line, 5100).slice(5000)).toEqual(samplesOf(exact, 5100).slice(5000));
  });

  it("draws a few points for each pixel, including the lowest", () => {
    const corners = cornersOf(lineOf(noise(1, 20_000).with(777, 0)), 1, {
      from: 0,
      to: 20_000,
      left: 0,
      right: 100,
    });
    expect(corners.length).toBeLessThanOrEqual(2 * 301);
    expect(corners.find(([, value]) => value === 0)?.[0]).toBeCloseTo(777 / 200);
  });

  it("draws an outage that is far narrower than a pixel on top of its neighbours", () => {
    const segments: Segment[] = [
      { from: 0, to: 500, text: "up", health: "ok" },
      { from: 500, to: 500.1, text: "slow", health: "degraded" },
      { from: 500.1, to: 500.2, text: "out", health: "down" },
      { from: 500.2, to: 1000, text: "up", health: "ok" },
    ];
    const boxes = boxesOf(segments, { from: 0, to: 1000, left: 0, right: 100 });
    expect(boxes.map(({ segment }) => segment.text)).toEqual(["up", "up", "out"]);
    expect(boxes.at(-1)?.width).toBe(3);
  });
});

describe("the lanes of a run", () => {
  const extent = { from: 0, to: 3600 };
  const failure = (workload: string, more: Partial<FailureRow>): FailureRow => ({
    failure: "outage",
    kind: "power",
    scope: "centre/a",
    atUs: 600 * SECOND,
    endedUs: null,
    workload: `deployment/shop/${workload}`,
    stages: {} as FailureRow["stages"],
    rtoUs: null,
    censored: false,
    lostRequests: 0,
    preShare: 1,
    minShare: 0,
    ...more,
  });
  const recovered = failure("web", {
    rtoUs: 75 * SECOND,
    users: [
      { stage: "noticed", fromUs: 0, toUs: 50 * SECOND },
      { stage: "endpointsOut", fromUs: 50 * SECOND, toUs: 75 * SECOND },
    ],
    capacity: { lostPods: 3, missingPods: 1, fullUs: null, spans: [] },
  });
  const backends = {
    "service/shop/web": ["deployment/shop/web"],
    "service/shop/cart": ["deployment/shop/cart"],
  };

  it("opens on the outage, and labels each stage with its duration", () => {
    const { focus, lanes } = runTimelineOf(run(0, {}, { failures: [recovered], backends }), extent);
    expect(focus).toEqual({ from: 591, to: 694 });
    expect(
      lanes.map(({ label, segments }) => [label, segments.map(({ from, to, text }) => [from, to, text])]),
    ).toEqual([
      [
        "Recovery of shop/web",
        [
          [600, 650, "detection 50s"],
          [650, 675, "endpoint removal 25s"],
        ],
      ],
      ["Replicas of shop/web", [[600, 3600, expect.stringContaining("1 of 3")]]],
    ]);
    expect(lanes[1]?.segments[0]?.text).toMatchSnapshot();
  });

  it("shows a workload that never recovered until the end, and ties each lane to its Service", () => {
    const failures = [recovered, failure("cart", { censored: true })];
    const { focus, lanes } = runTimelineOf(run(0, {}, { failures, backends }), extent);
    expect(focus?.to).toBe(3600);
    expect(lanes[0]).toEqual({
      label: "Recovery of shop/cart",
      services: ["", "service/shop/cart"],
      segments: [{ from: 600, to: 3600, text: "did not recover", health: "down" }],
    });
    expect(lanes[1]?.services).toEqual(["service/shop/web"]);
  });
});

describe("the marks of a replay", () => {
  it("join the events of one second, at the time of the last", () => {
    const events = [
      { seconds: 669.086015, text: "a" },
      { seconds: 669.088249, text: "b" },
      { seconds: 671, text: "c" },
    ];
    expect(groupedMarks(events).map(({ at, text }) => [at, text])).toEqual([
      [669.088249, "a; b"],
      [671, "c"],
    ]);
  });
});

describe("the timeline's CSV files", () => {
  it("have a row for each run and interval in the range", () => {
    const [series] = timeline([run(0, { [CART]: [1, 1, 1 / 3, 1] })]).series;
    expect(series && seriesCsv(series, { from: 1.5, to: 3 })).toBe(
      `policy,replication,timeSeconds,${CART}\ndefault,0,1,1\ndefault,0,2,0.333333333\n`,
    );
  });

  it("keep names from becoming formulas", () => {
    const lanes = [{ label: "=SUM(A1)", segments: [{ from: 0, to: 1, text: '@a, "b"' }] }];
    expect(
      parse(lanesCsv(lanes, [{ at: 1, kind: "failure", text: "+cmd" }], { from: 0, to: 2 })).slice(1),
    ).toEqual([
      ["'=SUM(A1)", "0", "1", `'@a, "b"`, ""],
      ["failure", "1", "", "'+cmd", ""],
    ]);
  });
});

describe("the timeline's axes", () => {
  it("open on the start of a run only if nothing changes in its last three quarters", () => {
    const rangeOf = (lastChange: number) =>
      earlyActivity(
        timeline([run(0, { [CART]: Array.from({ length: 101 }, (_, at) => Number(at >= lastChange)) })]),
      );
    expect([0, 11, 40].map(rangeOf)).toEqual([undefined, { from: 1, to: 16 }, undefined]);
  });

  it("show a tiny success rate without an exponent", () => {
    expect([2.76e-13, 0].map((value) => seriesValueText(value, "share"))).toEqual(["< 0.001 %", "0 %"]);
  });

  const extent = { from: 0, to: 100 };

  it("zooms around a fixed time, and stays within the run", () => {
    expect(zoomed({ from: 20, to: 60 }, 1 / 2, 30)).toEqual({ from: 25, to: 45 });
    expect(within({ from: 90, to: 130 }, extent)).toEqual({ from: 60, to: 100 });
    expect(within({ from: -50, to: 500 }, extent)).toEqual(extent);
    expect(within({ from: Number.NaN, to: 5 }, extent)).toEqual(extent);
  });

  it("has ticks at round times", () => {
    expect(timeTicks({ from: 591, to: 694 }, 4)).toEqual([600, 630, 660, 690]);
  });

  it("magnifies a small dip in the success rate, without making it look like an outage", () => {
    expect([0.9995, 0.9, 0.3].map((lowest) => valueTicks(lowest, 1, true, "share")[0])).toEqual([
      0.999, 0.8, 0,
    ]);
  });

  it("never rounds a success rate up to 100 %", () => {
    expect([1, 0.999996, 0.9995, 2 / 3].map((value) => seriesValueText(value, "share"))).toEqual([
      "100 %",
      "99.9996 %",
      "99.95 %",
      "66.7 %",
    ]);
  });
});
