/** Tests where the capacity that a disaster leaves is stated. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.js";
import type { FailureOutcome } from "../../src/outages/types.js";
import { loadSentences } from "../../src/report/disaster-text.js";
import { summaryOf } from "../../src/report/summary/summary.js";
import { inputOf, runOf } from "./hand-made-runs.js";

const summary = summaryOf(inputOf([runOf(0, [{ name: "db", seconds: 60 }])]));
const recovery = present(summary.recovery, "a recovery table");

/** A failure that leaves so many cores for the 20 that web requests. */
function leaving(failure: string, available: number): FailureOutcome {
  return {
    ...present(recovery.failures[0], "an outcome"),
    failure,
    carriedLoad: {
      fraction: available / 20,
      isAssumed: false,
      bottleneck: { resource: "cpu", requested: 20, available, workloads: ["deployment/default/web"] },
      withoutNodes: [],
    },
  };
}

const sentencesOf = (...failures: FailureOutcome[]) => loadSentences({ recovery: { ...recovery, failures } });

describe("the load on the survivors", () => {
  it("names the covered failure that leaves the fewest cores, if those are less than half", () => {
    const [centre, city] = [leaving("a-lost", 15), leaving("city-lost", 5)];
    expect(sentencesOf(centre, city)).toEqual([
      "The remaining nodes have only 5 of the 20 cores that web requests (25 %) under city-lost.",
    ]);
    expect(sentencesOf(centre, { ...city, isUncovered: true })).toEqual([]);
  });

  it("says how busy the busiest are", () => {
    const busy = (failure: string, fraction: number): FailureOutcome => ({
      ...leaving(failure, 20),
      busiest: { of: "deployment/default/web", fraction },
    });
    expect(sentencesOf(busy("node-lost", 0.6), busy("a-lost", 0.75))).toEqual([
      "The surviving pods of web are up to 75 % busy under a-lost.",
    ]);
  });
});
