/** Tests the statements on the capacity that a failure leaves. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { Survivors } from "../../src/outages/survivor-types.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { loadRows } from "../../src/report/print/load.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { capacitySentences, loadSentences } from "../../src/report/survivor-text.ts";
import { inputOf, runOf } from "./hand-made-runs.ts";

const WEB = "deployment/default/web";
const summary = summaryOf(inputOf([runOf(0, [{ name: "db", seconds: 60 }])]));
const recovery = present(summary.recovery, "a recovery table");

/** A failure that leaves so many cores for the 20 that web requests. */
function leaving(failure: string, available: number, survivors: Survivors = {}): FailureOutcome {
  return {
    ...present(recovery.failures[0], "an outcome"),
    failure,
    carriedLoad: {
      fraction: available / 20,
      isAssumed: false,
      bottleneck: { resource: "cpu", requested: 20, available, workloads: [WEB] },
      withoutNodes: [],
    },
    survivors,
  };
}

function carrying(fraction: number, survivors: Survivors = {}, failure = "a-lost"): FailureOutcome {
  const fields = { fit: { pending: [] }, load: { kind: "carried" }, ...survivors } as const;
  return { ...leaving(failure, 20, fields), busiest: { of: WEB, fraction } };
}

const sentencesOf = (...failures: FailureOutcome[]) => loadSentences({ recovery: { ...recovery, failures } });
const printedAnswerOf = (outcome: FailureOutcome) => loadRows([outcome])[0]?.[4];

describe("the remaining nodes", () => {
  it("are named under the covered failure that leaves the fewest cores, if those are less than half", () => {
    const [centre, city] = [leaving("a-lost", 15), leaving("city-lost", 5)];
    expect(sentencesOf(centre, city)).toEqual([
      "The remaining nodes have only 5 of the 20 cores that web requests (25 %) under city-lost.",
    ]);
    expect(sentencesOf(centre, { ...city, isUncovered: true })).toEqual([]);
  });

  it.each<[Survivors, RegExp]>([
    [{ fit: { pending: [] } }, /can hold all \w+ workloads\.$/],
    [{ fit: { pending: [], allowsPending: true } }, /can hold all .* may stay Pending/],
    [{ fit: { pending: [WEB], lacking: ["cpu"] } }, /^Pods of web can stay Pending, for lack of cpu\.$/],
    [{ fit: { pending: [WEB] } }, /^Pods of web .* scheduling rules\.$/],
    [{}, /in total\. .* not tested\.$/],
  ])("hold all the workloads only if the placement test says so: %j", (survivors, expected) => {
    const text = capacitySentences(leaving("a-lost", 20, survivors)).join(" ");
    expect(text).toMatch(expected);
    expect(text).toMatchSnapshot();
  });

  it("do not hold all the workloads if a run has a Pending pod", () => {
    const outcome = carrying(0.5);
    const [sentence] = capacitySentences({ ...outcome, capacity: { ...outcome.capacity, pendingPods: 1 } });
    expect(sentence).toMatch(/some pods stayed Pending/);
  });
});

describe("the load on the survivors", () => {
  it.each<[string, FailureOutcome, RegExp, RegExp]>([
    [
      "carried",
      carrying(0.75),
      /^The survivors carry the load in every run; web uses up to 75 %/,
      /^Yes; web/,
    ],
    [
      "close to the requests",
      carrying(1),
      /100 % of its CPU requests, without an overload/,
      /without an overload/,
    ],
    [
      "carried with a few failed requests",
      carrying(0.96, { load: { kind: "carried", failingFraction: 0.007 } }),
      /96 %.* fail 0\.7 % of the requests\.$/,
      /fail 0\.7 %/,
    ],
    [
      "carried, although a pod can stay Pending",
      carrying(0.5, { fit: { pending: [WEB] } }),
      /in every run.* Pods of web can stay Pending/,
      /^Yes, in the simulated runs.* Pods of web can stay Pending/,
    ],
    [
      "carried without the placement test",
      leaving("a-lost", 20, { load: { kind: "carried" } }),
      /carry the load in every run\.$/,
      /^Yes, in the simulated runs\.$/,
    ],
    ["below the peak", carrying(0.2, { peak: "untried" }), /peak .* not tried\.$/, /^Unknown/],
    ["at the peak", carrying(0.6, { peak: "tried" }), /also at the peak; web/, /^Yes, at the peak/],
    ["at risk", { ...carrying(0.5), atRisk: true }, /the load in a new cluster/, /^Yes, in a new cluster/],
    [
      "partly known",
      carrying(0.5, { withoutLoad: ["deployment/default/api"] }),
      /with a load model/,
      /^Unknown.* api/,
    ],
    ["late", { ...carrying(0.5), missed: ["rto"] }, /that reach them/, /^Only after the RTO/],
    [
      "too high until pods are replaced",
      carrying(1, { load: { kind: "overloaded", of: WEB, seconds: 314 } }),
      /do not carry .* at first: .* web .* for 5m 14s\.$/,
      /^Not at first/,
    ],
    [
      "too high for good",
      carrying(1, { load: { kind: "overloaded", of: WEB, seconds: 314, isLasting: true } }),
      /do not carry .*load: .* web stay overloaded\.$/,
      /^No, the pods/,
    ],
    [
      "more than the cores",
      carrying(1, { load: { kind: "tooFewCores" } }),
      /do not carry/,
      /^No, there is more/,
    ],
  ])("is stated alike on the screen and in print if it is %s", (_, outcome, onScreen, inPrint) => {
    expect(sentencesOf(outcome).join(" ")).toMatch(onScreen);
    expect(printedAnswerOf(outcome)).toMatch(inPrint);
    expect([...sentencesOf(outcome), printedAnswerOf(outcome)]).toMatchSnapshot();
  });

  it("is that of the worst covered failure", () => {
    const overloaded = carrying(1, { load: { kind: "overloaded", of: WEB, seconds: 60 } }, "city-lost");
    const others = [carrying(0.6, {}, "node-lost"), carrying(0.75)];
    expect(sentencesOf(...others, overloaded).join()).toMatch(/do not carry .* under city-lost\.$/);
    expect(sentencesOf(...others, { ...overloaded, isUncovered: true }).join()).toMatch(
      /under each covered failure; web uses up to 75 % of its CPU requests under a-lost\.$/,
    );
  });

  it("is not called carried if no Service recovers", () => {
    expect(sentencesOf(carrying(0.1, { load: { kind: "notRecovered" } }))).toEqual([]);
  });
});
