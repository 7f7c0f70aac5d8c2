import { describe, expect, it } from "vitest";
import { combined, judge } from "../../../src/assessment/judgement/judge.ts";
import { judgeOutcomes, mergedOutcomes, outcomesOf } from "../../../src/assessment/judgement/outcomes.ts";
import { REASONS, RESULTS, type Reason } from "../../../src/assessment/judgement/reasons.ts";
import { recoveryTable } from "../../../src/assessment/judgement/recovery-table.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import type { TrialFacts } from "../../../src/outages/trial-facts.ts";
import { warningSentences } from "../../../src/report/summary/named-reasons.ts";
import { summaryOf } from "../../../src/report/summary/summary.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";
import { trialFacts } from "../../hand-made.ts";
import { inputOf, LOST_WRITES, RTO, type Run, runOf } from "../../report/hand-made-runs.ts";
import { judgeRuns } from "./judge-runs.ts";

const FACTS = trialFacts({ graceUs: 50 * SECOND });
const WEB: Objective = { ...RTO, of: "statefulset/shop/web" };
const RPO: Objective = { metric: "rpo", of: "*", atMost: 5 };

const verdictsOf = (runs: readonly Run[], objectives: readonly Objective[]) =>
  evaluateObjectives(objectives, ["default"], summarise(["default"], runs).rows);

function judged(
  runs: readonly Run[],
  objectives: readonly Objective[],
  facts: Partial<TrialFacts> = {},
): string[] {
  const sources = { ...FACTS, ...facts, runs, verdicts: verdictsOf(runs, objectives) };
  const { result, reasons } = judgeRuns(sources, "default", { objectives });
  return [result, ...reasons.map(({ kind }) => kind)];
}

const web = (seconds: number, replication = 0): Run => runOf(replication, [{ name: "web", seconds }]);
const losing = (run: Run): Run => ({ ...run, metrics: [...run.metrics, ...LOST_WRITES] });
const withFailure = (run: Run, fields: Partial<Run["failures"][number]>): Run => ({
  ...run,
  failures: run.failures.map((row) => ({ ...row, ...fields })),
});

describe("the judgement", () => {
  it("ranks no reason above one with a worse result", () => {
    const ranks = Object.values(REASONS).map(({ result }) => RESULTS.indexOf(result));
    expect(ranks).toEqual(ranks.toSorted((a, b) => a - b));
  });

  const other = runOf(0, [
    { name: "web", seconds: 9 },
    { name: "db", seconds: 9 },
  ]);
  const open = runOf(0, [{ name: "web", seconds: 100, isLasting: true }]);
  it.each([
    ["a recovery in time", [web(60)], [WEB], ["met"]],
    ["a late recovery", [web(300)], [WEB], ["missed", "objective"]],
    ["a run that ends within the bound", [open], [WEB], ["undecided", "runTooShort", "openOutage"]],
    ["one bad run within a good mean", [web(300), web(10, 1)], [WEB], ["warn", "missedRuns"]],
    ["the outage of a Service without an objective", [other], [WEB], ["warn", "uncoveredOutage"]],
    ["the same without any objective", [other], [], ["none"]],
    ["lost writes without any objective", [losing(web(9))], [], ["warn", "dataLoss"]],
    ["lost writes within their objective", [losing(web(9))], [WEB, RPO], ["met"]],
    ["an objective on data, where there is none", [web(9)], [WEB, RPO], ["untested", "unmeasured"]],
    ["a failure that hit its target without harm", [web(0)], [WEB], ["met"]],
    [
      "a failure that found no target",
      [withFailure(web(0), { scope: "" })],
      [WEB],
      ["untested", "didNotOccur"],
    ],
    [
      "a failure just before the end",
      [withFailure(web(0), { atUs: 19.5 * MINUTE })],
      [WEB],
      ["untested", "lateFailure"],
    ],
  ])("covers %s", (_, runs, objectives, expected) => {
    expect(judged(runs, objectives)).toEqual(expected);
  });

  it("gives each Service the result of its own objectives, and the failure the worst", () => {
    const runs = [
      runOf(0, [
        { name: "web", seconds: 300 },
        { name: "admin", seconds: 9 },
      ]),
    ];
    const table = recoveryTable({ ...FACTS, runs, verdicts: verdictsOf(runs, [WEB]) }, "default");
    expect(table?.failures).toMatchObject([
      {
        result: "missed",
        rows: [
          { of: "service/shop/web", result: "missed" },
          { of: "service/shop/admin", result: "none" },
        ],
      },
    ]);
  });

  const declared = (name: string) => ({ name, settlingUs: 15 * MINUTE, getsHelp: false, untestedStores: [] });

  it("lets no harmless failure hide one that came late or never", () => {
    const late = withFailure(web(0), { failure: "late", atUs: 19.9 * MINUTE });
    const both = { ...late, failures: [...web(0).failures, ...late.failures] };
    const available: Objective = { metric: "availability", of: "*", atLeast: 0.9 };
    for (const objective of [WEB, available])
      expect(judged([both], [objective])).toEqual(["untested", "lateFailure"]);
    const table = recoveryTable({ ...FACTS, runs: [both], verdicts: verdictsOf([both], [WEB]) }, "default");
    expect(table?.failures[0]?.result).toBe("warn");
    expect(judged([web(9)], [WEB], { failures: [declared("never")] })).toEqual(["untested", "didNotOccur"]);
    const failures = [{ ...declared("rare"), isRandom: true } as const];
    expect([0, 9].map((seconds) => judged([web(seconds)], [WEB], { failures })[0])).toEqual([
      "untested",
      "met",
    ]);
  });

  it.each([
    ["notReady", "untested"],
    ["power", "met"],
  ] as const)(
    "takes a run that ends before the eviction, under a harmless %s failure, as %s",
    (kind, expected) => {
      const waiting = {
        of: WEB.of,
        condition: "notReplaced",
        cause: "tolerated",
        unit: "pods",
        amount: 1,
        detail: "",
      } as const;
      const run = {
        ...withFailure(web(0), { kind, atUs: 17 * MINUTE }),
        conditions: [{ ...waiting, fromUs: 17 * MINUTE, untilUs: null }],
      };
      expect(judged([run], [WEB], { failures: [declared("outage")] })[0]).toBe(expected);
    },
  );

  it.each([
    [3, ["met"]],
    [6, ["warn", "uncoveredOutage"]],
  ])("holds an outage of %i minutes that no failure caused to the bound of the RTO", (minutes, expected) => {
    const outage = {
      of: "service/shop/web",
      attribution: "anyway",
      minShare: 0,
      ongoing: false,
      failures: [],
    } as const;
    const run = { ...web(9), outages: [{ ...outage, fromUs: 5 * MINUTE, untilUs: (5 + minutes) * MINUTE }] };
    expect(judged([run], [WEB])).toEqual(expected);
  });

  it.each(["none", "warn", "missed"] as const)(
    "names the doubt about the chosen candidate under the result %s",
    (result) => {
      const reasons = ["first", "best"].map(
        (candidate): Reason => ({ kind: "lastingOutage", about: "requests", of: WEB.of, candidate }),
      );
      expect(warningSentences({ result, reasons }, ["best"])).toEqual([
        expect.stringMatching(/^With best, shop\/web /),
      ]);
    },
  );

  it("counts a simplification only against an objective that it can flatter", () => {
    const doubt = {
      kind: "simplification",
      of: WEB.of,
      metrics: ["rto"],
      subjects: [WEB.of],
    } as unknown as Reason;
    const resultFor = (objective: Objective) =>
      judge({ verdicts: [], reasons: [doubt] }, { objectives: [objective] }).result;
    const others: Objective[] = [RPO, { ...RTO, of: "statefulset/shop/db" }, { ...WEB, under: ["anyLink"] }];
    expect([RTO, ...others].map(resultFor)).toEqual(["warn", "met", "met", "met"]);
  });

  it.each([
    [179, "warn"],
    [180, "met"],
  ])("judges an RTO of %is by the worst value that a simplification hides", (atMost, result) => {
    const doubt: Reason = {
      kind: "simplification",
      name: "holdTimer",
      id: "",
      of: WEB.of,
      metrics: ["rto"],
      worstSeconds: 180,
      text: "",
      field: "",
    };
    expect(judge({ verdicts: [], reasons: [doubt] }, { objectives: [{ ...WEB, atMost }] }).result).toBe(
      result,
    );
  });

  it.each([
    [0.0001, true],
    [0.3, false],
  ])("counts %f failed requests as none: %s", (value, met) => {
    const subject = { metric: "requestsLost", of: "service/shop/web" } as const;
    const run: Run = { ...web(0), metrics: [{ ...subject, value, unit: "requests", censored: false }] };
    expect(verdictsOf([run], [{ ...subject, atMost: 0 }])).toMatchObject([{ met }]);
  });

  it("is the same whether the runs are reduced together or one by one", () => {
    const runs = [web(9), losing(web(300, 1)), withFailure(web(0, 2), { scope: "" })];
    const verdicts = verdictsOf(runs, [WEB]);
    const single = runs.flatMap((run) => outcomesOf({ ...FACTS, runs: [run], verdicts: [] }, "default"));
    const merged = judgeOutcomes(mergedOutcomes(single), verdicts, { objectives: [WEB] });
    expect(merged).toEqual(judgeRuns({ ...FACTS, runs, verdicts }, "default", { objectives: [WEB] }));
    expect(combined([{ result: "met", reasons: [] }, merged]).result).toBe("warn");
  });

  it("says that an objective is met if the failure did no harm", () => {
    const runs = [web(0)];
    const { verdict, objectives } = summaryOf(inputOf(runs, [], { objectives: verdictsOf(runs, [WEB]) }));
    expect([verdict.status, objectives[0]?.outcome]).toEqual(["pass", "met (not affected)"]);
  });
});

describe("a required recovery without objectives", () => {
  const recovery = { allowPending: [], standbys: [], except: [], capacities: [], endlessJobs: [] };
  const judgementOf = (runs: readonly Run[]) =>
    judgeRuns({ ...FACTS, recovery, runs, verdicts: [] }, "default", { objectives: [], recovery });

  it("is met by a run that recovers, and is untested if no run has finished", () => {
    expect(judgementOf([runOf(0, [{ name: "web", seconds: 60, low: 0.5 }])]).result).toBe("met");
    expect(judgementOf([])).toEqual({ result: "untested", reasons: [{ kind: "noRun", of: "cluster" }] });
  });
});

it.each([
  [{ rtoUs: Number.NaN }, "an RTO is a number"],
  [{ rtoUs: -1 }, "is not negative"],
  [{ rtoUs: null, censored: true }, "a censored RTO has a lower bound"],
])("a run with %j stops the judgement, instead of counting as a quick recovery", (fields, message) => {
  expect(() => judged([web(60), withFailure(web(60, 1), fields)], [])).toThrow(message);
});
