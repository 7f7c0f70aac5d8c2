/**
 * Compares the yearly availability with a long run in which the same failures occur at random. They are frequent, to
 * keep that run short. `SEATRIAL_CASES` multiplies its length and the number of short runs.
 */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { meanInterval } from "../../src/experiments/statistics/statistics.ts";
import { yearlyAvailability } from "../../src/outages/yearly.ts";
import { IN_CENTRE_A, ONE_PER_CENTRE, runsOf, SERVICE, type Setup, scenarioOf } from "./yearly-support.ts";

const SCALE = Number(process.env.SEATRIAL_CASES ?? 1);
/** The long run is divided into batches, whose means are nearly independent. */
const BATCHES = 12;
/** The interval must be narrow enough to reject a wrong value. This is its half-width, relative to its middle. */
const HALF_WIDTH_MAX = 0.2 / Math.sqrt(SCALE);
const HOURS_PER_YEAR = 365 * 24;

interface Case extends Setup {
  readonly failures: readonly object[];
  readonly replications: number;
  readonly batchHours: number;
}

const exponential = (mean: string) => ({ exponential: { mean } });
const uniform = (min: string, max: string) => ({ uniform: { min, max } });

const CASES: Readonly<Record<string, Case>> = {
  "a pod that is replaced unless its node returns first": {
    failures: [
      {
        kind: "power",
        scope: { nodeOf: "deployment/default/app" },
        timeToFailure: uniform("20m", "100m"),
        timeToRepair: exponential("4m"),
      },
    ],
    replications: 12,
    batchHours: 8,
  },
  "a pod that waits for the repair of its centre": {
    pod: IN_CENTRE_A,
    failures: [
      {
        kind: "power",
        scope: { centre: "a" },
        timeToFailure: uniform("1h", "3h"),
        timeToRepair: uniform("10m", "90m"),
      },
    ],
    replications: 3,
    batchHours: 12,
  },
  "a database that fails over when nodes lose power or are isolated": {
    kind: "StatefulSet",
    replicas: 3,
    pod: ONE_PER_CENTRE,
    spec: { applications: { rules: [{ of: "statefulset/default/app", profile: "patroni" }] } },
    // A failover favours nodes that have not failed for long. Only with exponential times are they no more likely to fail.
    failures: [
      {
        kind: "power",
        scope: { eachNode: true },
        timeToFailure: exponential("2h"),
        timeToRepair: { logNormal: { median: "1m", p90: "3m" } },
      },
      { kind: "isolate", scope: { eachNode: true }, timeToFailure: exponential("2h"), timeToRepair: "2m" },
    ],
    replications: 24,
    batchHours: 16,
  },
};

describe("the expected downtime per year", () => {
  it.each(Object.entries(CASES))(
    "lies in the confidence interval of a long run, for %s",
    async (name, setup) => {
      const { failures, replications, batchHours } = setup;
      const rated = failures.map((failure) => ({ ...failure, at: "3m", separateRuns: true }));
      const short = await runsOf(scenarioOf(setup, rated, { replications: SCALE * replications }));
      const hours = present(yearlyAvailability(short)?.services[0], "a Service").downtime.seconds / 3_600;

      // The first batch is the warm-up.
      const batch = `${batchHours}h`;
      const horizon = `${(SCALE * BATCHES + 1) * batchHours}h`;
      const spec = { warmUp: batch, horizon, metrics: { seriesInterval: batch } };
      const { series, metrics } = present((await runsOf(scenarioOf(setup, failures, spec)))[0], "a run");
      const column = series.columns.indexOf("availability/default/app");
      const batches = series.rows
        .slice(1)
        .map((row) => HOURS_PER_YEAR * (1 - present(row[column], "a rate")));
      const { low, high } = present(meanInterval(batches), "an interval");
      const availability = metrics.find(({ metric, of }) => metric === "availability" && of === SERVICE);
      expect(availability?.value).toBeCloseTo(1 - (low + high) / 2 / HOURS_PER_YEAR, 9);

      const text = `${name}: ${hours.toPrecision(4)}h; long run ${low.toPrecision(4)}h to ${high.toPrecision(4)}h`;
      if (process.env.SEATRIAL_CASES !== undefined) console.log(text);
      expect((high - low) / (high + low), text).toBeLessThan(HALF_WIDTH_MAX);
      expect(hours, text).toBeGreaterThan(low);
      expect(hours, text).toBeLessThan(high);
    },
    SCALE * 180_000,
  );
});
