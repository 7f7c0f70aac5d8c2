/** Failure trials with runbooks end at different times. */
import { describe, expect, it } from "vitest";
import { bandOf } from "../../src/report/data/timeline-lines.ts";
import { runTimelineOf } from "../../src/report/data/timeline-run.ts";
import { measuredText } from "../../src/report/recovery-text.ts";
import { conditionRow, failureRow, seconds } from "../hand-made.ts";
import { runOf } from "./hand-made-runs.ts";

describe("the chart of a trial that ended before others", () => {
  it("ends with the trial", () => {
    const run = {
      policy: "default",
      replication: 0,
      failures: [failureRow({ censored: true })],
      conditions: [conditionRow("etcd", "noLeader", 100, null)],
      endUs: seconds(900),
      isSettled: true,
    } as const;
    const { ownExtent, focus, lanes } = runTimelineOf(run, { from: 0, to: 20_000 });
    expect([ownExtent?.to, focus?.to, lanes[0]?.segments[0]?.to]).toEqual([900, 900, 900]);
  });

  it("does not pull the band of all runs down to 0", () => {
    expect(bandOf([[1], [1, 1, 1]]).min.values).toEqual([1]);
  });
});

it("gives the measured time as an upper bound only if a trial was shorter", () => {
  const measured = (...ends: number[]) => {
    const runs = ends.map((end, index) => ({ ...runOf(index, []), endUs: seconds(end) }));
    return measuredText({ horizonUs: seconds(660), warmUpUs: seconds(60), runs });
  };
  expect([measured(660, 660), measured(300, 660)]).toEqual(["10m", "up to 10m"]);
});
