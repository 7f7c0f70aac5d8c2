/** Harm that a met objective must not hide: that of another Service, and that of a smaller loss. The runs are hand-made. */
import { describe, expect, it } from "vitest";
import { judge } from "../../../src/assessment/judgement/judge.ts";
import { calleeOutagesIn, longCalleeOutages } from "../../../src/assessment/judgement/long-outages.ts";
import { mergedOutcomes, outcomesOf } from "../../../src/assessment/judgement/outcomes.ts";
import type { Reason } from "../../../src/assessment/judgement/reasons.ts";
import { recoveryTable } from "../../../src/assessment/judgement/recovery-table.ts";
import { reasonsOfTrials } from "../../../src/assessment/plan/reasons.ts";
import type { FailureSelector } from "../../../src/base/failures/failure-selectors.ts";
import type { FailureTarget } from "../../../src/base/failures/targets.ts";
import type { MetricValue } from "../../../src/base/metrics/replication.ts";
import type { OutageRun } from "../../../src/outages/recovery-time.ts";
import type { FailureOutcome } from "../../../src/outages/types.ts";
import { reasonSentence } from "../../../src/report/summary/reason-text.ts";
import { uncoveredNotes } from "../../../src/report/uncovered-text.ts";
import { classifyFailure, enclosingPlaces } from "../../../src/scenario/failure-classes.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";
import {
  causeRow,
  DB,
  failureModel,
  failureRow,
  type Partly,
  partly,
  QUIET_RUN,
  SERVICE,
  seconds,
  TOPOLOGY,
  trialFacts,
  WEB,
} from "../../hand-made.ts";

const [PAY, PAY_SERVICE] = ["deployment/shop/pay", "service/shop/pay"];
const NODE_OF_A: FailureTarget = { kind: "node", node: 0 };
const NODE_OF_B: FailureTarget = { kind: "node", node: 2 };
const RACK_OF_B: FailureTarget = { kind: "rack", rack: 2 };

function bound(atMost: number, under?: FailureSelector, metric = "rto", of = WEB): Objective {
  return { metric, of, atMost, ...(under && { under: [under] }) };
}

function sourcesOf(targets: readonly FailureTarget[], ...runs: readonly Partial<OutageRun>[]) {
  const failure = failureModel("power", targets, { name: "outage" });
  const facts = {
    name: "outage",
    classified: classifyFailure(failure, TOPOLOGY),
    enclosingPlaces: enclosingPlaces(failure, { topology: TOPOLOGY }),
    settlingUs: seconds(500),
    getsHelp: false,
    untestedStores: [],
  };
  const run = {
    ...QUIET_RUN,
    policy: "default",
    metrics: [],
    failures: [failureRow()],
    backends: { [SERVICE]: [WEB], [PAY_SERVICE]: [PAY] },
  };
  return {
    ...trialFacts({ horizonUs: seconds(1000) }),
    caches: ["statefulset/shop/cache"],
    failures: [facts],
    verdicts: [],
    runs: runs.map((fields, replication) => ({ ...run, replication, ...fields })),
  };
}

function reasonsIn(sources: ReturnType<typeof sourcesOf>, objectives: readonly Objective[]): Reason[] {
  return outcomesOf(sources, "default").flatMap((outcome) => judge(outcome, { objectives }).reasons);
}

const payFails = (rtoSeconds: number) => ({
  failures: [failureRow(), failureRow({ workload: PAY, rtoUs: seconds(rtoSeconds), minShare: 0.7 })],
});
const measured = (value: number, fields: Partial<MetricValue> = {}) => ({
  metrics: [{ metric: "rto", of: WEB, value, unit: "s", ...fields }],
});

describe("another Service that fails for 400s under the loss of a node", () => {
  const sources = sourcesOf([NODE_OF_B], payFails(20), payFails(400));

  it.each<[string, Objective[], number?]>([
    ["an RTO of 180s", [bound(180, "anyNode")], 180],
    ["an RTO for every failure", [bound(180)], 180],
    ["an RTO of just 400s", [bound(400, "anyNode")]],
    ["a second RTO that is longer", [bound(180, "anyNode"), bound(500, "anyNode", "rto", DB)]],
    ["a longer RTO for another failure", [bound(180, "anyNode"), bound(500, "anySite")], 180],
    ["its own RTO for another failure", [bound(180, "anyNode"), bound(500, "anySite", "rto", PAY)], 180],
    ["its own RTO", [bound(180, "anyNode"), bound(100, "anyNode", "rto", "deployment/shop/p*")]],
    [
      "its own bound on requests",
      [bound(180, "anyNode"), bound(9e3, undefined, "requestsLost", PAY_SERVICE)],
    ],
    ["no RTO for that failure", [bound(180, "anyLink"), bound(0, "anyNode", "rpo", DB)]],
  ])("with %s", (_, objectives, allowedSeconds) => {
    const reason = { kind: "longOutage", of: PAY_SERVICE, seconds: 400, allowedSeconds, failure: "outage" };
    expect(reasonsIn(sources, objectives)).toEqual(allowedSeconds ? [reason] : []);
  });

  it("is a reason against a plan too", () => {
    const verdict = { objective: bound(180, "anyNode"), of: WEB, met: true, runs: 1, missedRuns: 0 };
    const outcomes = outcomesOf(
      { ...sources, verdicts: [partly({ ...verdict, policy: "default" })] },
      "default",
    );
    const reasons = reasonsOfTrials(outcomes, undefined);
    expect(reasons).toMatchObject([{ kind: "longOutage", of: PAY_SERVICE }]);
    expect(reasons.map(reasonSentence)).toMatchSnapshot();
  });

  it("is only noted if it has no users", () => {
    const atCallee = { via: PAY_SERVICE, failure: "outage" };
    const causes = [causeRow("nodeFailure", 100, 150, atCallee), causeRow("starting", 150, 500, atCallee)];
    const notesWith = (fields: Partial<OutageRun>, atMost: number) =>
      longCalleeOutages(
        { calleeOutages: calleeOutagesIn(sourcesOf([NODE_OF_B], { causes, ...fields }).runs) },
        [bound(atMost)],
      );
    const withoutUsers = { backends: { [SERVICE]: [WEB] } };
    expect(notesWith(withoutUsers, 180)).toEqual([
      { failure: "outage", of: PAY_SERVICE, neededBy: SERVICE, seconds: 400, isOngoing: false },
    ]);
    expect(notesWith(withoutUsers, 400)).toEqual([]);
    expect(notesWith({}, 180)).toEqual([]);

    const called = sourcesOf([NODE_OF_B], { causes, ...withoutUsers });
    const verdict = { objective: bound(180), policy: "default", of: WEB, met: true, runs: 1, missedRuns: 0 };
    const table = recoveryTable({ ...called, verdicts: [partly(verdict)] }, "default");
    expect(uncoveredNotes(table)).toEqual([expect.stringMatching(/shop\/pay .* 6m 40s/)]);
    expect(reasonsIn(called, [bound(180)])).toEqual([]);
  });

  it.each([
    ["ends before calls fail again on the way back", 600, [900, 905], 100],
    ["is the one after the repair, if that is longer", 600, [900, 1200], 300],
    ["includes a relapse before the repair", 1000, [900, 905], 805],
    ["goes on through the repair", 150, [200, 500], 400],
  ] as const)("at a callee %s", (_, repairedAt, [from, until], expected) => {
    const atCallee = { via: PAY_SERVICE, failure: "outage" };
    const run = partly<OutageRun>({
      failures: [partly({ failure: "outage", endedUs: seconds(repairedAt) })],
      causes: [causeRow("nodeFailure", 100, 200, atCallee), causeRow("starting", from, until, atCallee)],
    });
    expect(calleeOutagesIn([run])).toMatchObject([{ seconds: expected }]);
  });
});

describe("a loss from which web recovers in 400s", () => {
  const reasonsOf = (
    targets: FailureTarget[],
    objectives: Objective[],
    run: Partial<OutageRun> = measured(400),
  ) => reasonsIn(sourcesOf(targets, run), objectives).filter((reason) => reason.kind === "missedForPart");

  it.each<[string, FailureTarget[], Objective[], string?]>([
    ["a node of any centre", [NODE_OF_B], [bound(180, "anyCentre")], "centre b"],
    ["a rack of a named centre", [RACK_OF_B], [bound(180, { centre: "b" })], "centre b"],
    ["a rack of another centre", [RACK_OF_B], [bound(180, { centre: "a" })]],
    ["a node of any rack", [NODE_OF_B], [bound(180, "anyRack")], "rack b-r1"],
    [
      "a centre of a named site",
      [{ kind: "centre", centre: 1 }],
      [bound(180, { site: "metro" })],
      "site metro",
    ],
    ["a node of another site", [NODE_OF_B], [bound(180, { site: "far" })]],
    [
      "a node of a named loss",
      [NODE_OF_B],
      [bound(180, { name: "b", keys: ["power centre:1"] })],
      "centre b",
    ],
    ["the node of a pod", [{ kind: "nodeOf", workload: WEB }], [bound(180, "anyCentre")], "a centre"],
    ["nodes of two centres", [NODE_OF_A, NODE_OF_B], [bound(180, "anyCentre")]],
    ["nodes of one site", [NODE_OF_A, NODE_OF_B], [bound(180, "anySite")], "site metro"],
    ["a whole site", [{ kind: "site", site: 0 }], [bound(180, "anyCentre")]],
    ["a node within the bound", [NODE_OF_B], [bound(400, "anyCentre")]],
    ["a node with its own bound", [NODE_OF_B], [bound(180, "anyCentre"), bound(600, "anyNode")]],
    ["a node whose centre allows it", [NODE_OF_B], [bound(180, "anySite"), bound(600, "anyCentre")]],
    [
      "a node whose site allows it",
      [NODE_OF_B],
      [bound(600, "anySite"), bound(180, "anyCentre")],
      "centre b",
    ],
    ["a node, with a bound on another workload", [NODE_OF_B], [bound(180, "anyCentre", "rto", PAY)]],
  ])("is %s", (_, targets, objectives, place) => {
    expect(reasonsOf(targets, objectives).map((reason) => reason.place)).toEqual(place ? [place] : []);
  });

  it("is not blamed for the outage of a step, or for one that it shares", () => {
    const objectives = [bound(180, "anyCentre")];
    const ofStep = { metrics: [...measured(400).metrics, ...measured(50, { metric: "failureRto" }).metrics] };
    const sharedWith = (...others: string[]) =>
      measured(900, { byFailure: [{ failure: "outage", value: 400, censored: false, sharedWith: others }] });
    expect(reasonsOf([NODE_OF_B], objectives, ofStep)).toEqual([]);
    expect(reasonsOf([NODE_OF_B], objectives, sharedWith("other"))).toEqual([]);
    expect(reasonsOf([NODE_OF_B], objectives, sharedWith())).toMatchObject([{ reached: 400, atMost: 180 }]);
  });

  it("misses an RPO too, unless the store is a cache", () => {
    const objectives = [bound(1, "anyCentre", "rpo", "*")];
    const lossOf = (of: string, value: number, censored = false) =>
      reasonsOf([RACK_OF_B], objectives, measured(value, { metric: "rpo", of, censored }));
    const reasons = [...lossOf(DB, 5), ...lossOf(DB, 0, true)];
    expect(reasons).toMatchObject([{ reached: 5 }, { reached: null }]);
    expect(reasons.map(reasonSentence)).toMatchSnapshot();
    expect([...lossOf(DB, 1), ...lossOf("statefulset/shop/cache", 5)]).toEqual([]);
  });
});

it("a study, which stores each run by itself, finds the same harm", () => {
  const sources = sourcesOf(
    [NODE_OF_B],
    { ...payFails(200), ...measured(500) },
    { ...payFails(400), ...measured(300) },
  );
  const stored = sources.runs.flatMap((run) => outcomesOf({ ...sources, runs: [run] }, "default"));
  const objectives = [bound(180, "anyCentre"), bound(100, "anyNode", "rto", DB), bound(0, undefined, "rpo")];
  const reasons = mergedOutcomes(stored).flatMap((outcome) => judge(outcome, { objectives }).reasons);
  expect(reasons).toMatchObject([{ reached: 500 }, { of: PAY_SERVICE, seconds: 400 }]);
  expect(reasons).toEqual(reasonsIn(sources, objectives));
});

describe("among the failures that nothing covers", () => {
  it("a lasting outage is graver than lost writes, but not than the loss of every copy", () => {
    const reasons: Reason[] = [
      { kind: "dataLoss", of: "some" },
      { kind: "lastingOutage", about: "requests", of: "outage" },
      { kind: "dataLoss", of: "all", isTotal: true },
    ];
    const occurred = [{ name: "cut", classes: ["anyLink" as const] }];
    const { uncovered = [] } = judge(
      { failure: "cut", hasOwnRuns: true, occurred, verdicts: [], reasons },
      { objectives: [bound(180, "anyCentre")] },
    );
    expect(uncovered.map(({ of }) => of)).toEqual(["all", "outage", "some"]);
  });

  it("a lasting outage is listed first, and the only site last", () => {
    const lasting = { course: "untilRepair" } as const;
    const lossOf = (censored: boolean) => ({
      stores: [{ store: DB, rpo: { value: 5, censored }, lostWrites: null }],
    });
    const failures = Object.entries<Partly<FailureOutcome>>({
      site: { ...lasting, ...lossOf(true), losesOnlySite: true },
      harmless: {},
      writes: lossOf(false),
      outage: lasting,
      idle: {},
    }).map(([failure, fields]) =>
      partly<FailureOutcome>({ failure, isUncovered: true, rto: null, stores: [], ...fields }),
    );
    const namesAmong = (count: number) =>
      uncoveredNotes({ policy: "default", failures: failures.slice(0, count) })[0]?.match(/\w+(?= \()/g);
    expect(namesAmong(4)).toEqual(["outage", "writes", "harmless", "site"]);
    expect(namesAmong(5)).toEqual(["outage", "writes", "site"]);
    expect(uncoveredNotes({ policy: "default", failures })[0]).toMatch(/, 2 more, site \([^)]+\)\.$/);
  });
});
