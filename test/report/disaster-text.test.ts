/** Tests where the capacity that a disaster leaves is stated. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.js";
import type { FailureOutcome } from "../../src/outages/types.js";
import { capacitySentences, disasterCaveats } from "../../src/report/disaster-text.js";
import { summaryOf } from "../../src/report/summary/summary.js";
import { inputOf, runOf } from "./hand-made-runs.js";

const summary = summaryOf(inputOf([runOf(0, [{ name: "db", seconds: 60 }])]));
const recovery = present(summary.recovery, "a recovery table");

/** A failure that leaves so many cores for the 20 that web requests. */
function leaving(
  failure: string,
  available: number,
  { isAssumed = false, hasRunbook = true } = {},
): FailureOutcome {
  const step = {
    runbook: "disaster",
    kind: "fence",
    step: "fence",
    fromSeconds: 0,
    toSeconds: 0,
    isStage: true,
  };
  return {
    ...present(recovery.failures[0], "an outcome"),
    failure,
    carriedLoad: {
      fraction: available / 20,
      isAssumed,
      bottleneck: { resource: "cpu", requested: 20, available, workloads: ["deployment/default/web"] },
      withoutNodes: [],
    },
    timeline: {
      of: "service/shop/db",
      replication: 0,
      stages: [],
      steps: hasRunbook ? [step] : [],
      repairedSeconds: null,
      wayBack: null,
      notTriggered: [],
      calledOff: [],
      undecided: [],
    },
  };
}

const caveatsOf = (...failures: FailureOutcome[]) =>
  disasterCaveats({ ...summary, recovery: { ...recovery, failures } });

describe("the capacity after a disaster", () => {
  it("stands beside the verdict, and not below the timeline, also if the load was simulated", () => {
    const [centre, city] = [leaving("a-lost", 15), leaving("city-lost", 5)];
    expect(caveatsOf(centre, city)).toEqual([
      "The remaining nodes under city-lost have only 5 of the 20 cores that web requests (25 %).",
    ]);
    expect(capacitySentences(city, [centre, city])).toEqual([]);
  });

  it("gives way to an RTO that assumes that too few pods can carry the load", () => {
    expect(caveatsOf(leaving("a-lost", 15, { isAssumed: true }), leaving("city-lost", 5))).toEqual([
      expect.stringContaining("The RTO under a-lost assumes"),
    ]);
  });

  it("is no caveat if everything fits, or if no runbook ran", () => {
    expect(caveatsOf(leaving("a-lost", 15, { hasRunbook: false }), leaving("city-lost", 20))).toEqual([]);
  });
});
