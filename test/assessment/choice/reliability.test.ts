/** Tests when the choice of a policy or a variant gets a warning, and what is held against a layout. */
import { describe, expect, it } from "vitest";
import { shortfallOf } from "../../../src/assessment/choice/layouts/layout-outcomes.ts";
import type { PolicyChoice } from "../../../src/assessment/choice/policies/policy-choice.ts";
import { isConfirmed } from "../../../src/assessment/choice/policies/policy-gain.ts";
import { isChoiceUnreliable } from "../../../src/assessment/choice/policies/policy-reliability.ts";
import type { VariantChoice } from "../../../src/assessment/choice/variants/variant-choice.ts";
import { judgeChoice } from "../../../src/assessment/choice/variants/variant-reliability.ts";
import type { ScenarioResults } from "../../../src/assessment/scenario-results.ts";
import type { RankedRow } from "../../../src/base/metrics/ranking.ts";
import type { Tuning } from "../../../src/experiments/results/tuning.ts";
import type { FailureOutcome } from "../../../src/outages/types.ts";
import { type Partly, partly } from "../../hand-made.ts";

describe("the choice of a policy", () => {
  const merit = { metric: "availability", of: "cluster" };
  const rankings = (significant: boolean) => [
    {
      ...merit,
      rows: [
        { name: "new", difference: { significant } },
        { name: "old", isBaseline: true },
      ],
    },
  ];
  const recovers = (policy: string, value: number) =>
    ({ policy, slowest: { rto: { course: "recovers", value } } }) as const;
  const slower = { figures: [recovers("new", 400), recovers("old", 40)] };

  it.each<[string, Partly<PolicyChoice>, Partly<ScenarioResults>, boolean]>([
    ["a significant gain", {}, {}, false],
    ["a gain that may be chance", {}, { rankings: rankings(false) }, true],
    ["a weakness under another loss", { challenge: { weakness: {} } }, {}, true],
    ["an unfinished challenge", { challenge: { untried: {} } }, {}, true],
    ["unconfirmed nodes", { figures: [{ need: { result: "not enough" } }] }, {}, true],
    ["a lenient policy", {}, { lenientPolicies: [{}] }, true],
    ["fairness by delay", { isFairByDelay: true }, {}, true],
    ["a rival that leads by doing less", { steps: [{ merit: "work", removed: ["old"] }] }, {}, true],
    ["knowledge of the run times", { clairvoyant: "new" }, {}, true],
    ["a slower recovery", slower, {}, true],
    [
      "a slower recovery within its objective",
      slower,
      { objectives: [{ objective: { metric: "rto" } }] },
      false,
    ],
    ["a tie", { ...slower, steps: [] }, {}, false],
    ["no policy that passes", { passes: false, risk: {} }, {}, false],
  ])("with %s", (_, fields, results, isUnreliable) => {
    const choice = partly<PolicyChoice>({
      chosen: ["new"],
      passes: true,
      steps: [{ merit, removed: ["old"] }],
      figures: [],
      ...fields,
    });
    expect(isChoiceUnreliable(choice, partly({ rankings: rankings(true), objectives: [], ...results }))).toBe(
      isUnreliable,
    );
  });

  it.each<[Partly<RankedRow>, Partly<RankedRow>, boolean]>([
    [{}, { mean: null, isBaseline: true }, true],
    [{ isBaseline: true }, { difference: { significant: true } }, true],
    [{ isBaseline: true }, { difference: { significant: false } }, false],
    [{}, { isBehindBest: false, isAlwaysBehind: true }, false],
    [{}, { isBehindBest: true, isAlwaysBehind: true }, true],
  ])("%j over %j is confirmed: %s", (best, rival, expected) => {
    expect(isConfirmed(partly({ best, rival }))).toBe(expected);
  });
});

const HELD = { outcome: "held", exported: {}, lenientPolicies: [], otherChanges: [] } as const;

it.each<[Partly<VariantChoice>, Partly<Tuning>, string]>([
  [{}, HELD, "met"],
  [{ risk: {} }, HELD, "warn"],
  [{ lessSafe: [{ name: "new" }] }, HELD, "warn"],
  [{ lessSafe: [{ name: "old" }] }, HELD, "met"],
  [{}, { ...HELD, isRepeated: true }, "warn"],
  [{}, { ...HELD, lenientPolicies: [{}] }, "warn"],
  [{}, { outcome: "notRun" }, "warn"],
  [{}, { outcome: "notHeld", baseline: { name: "old" } }, "warn"],
  [{ chosen: ["new", "old"] }, { outcome: "notHeld", baseline: { name: "old" } }, "met"],
  [{ risk: {} }, { outcome: "noWinner" }, "warn"],
  [{ risk: {}, steps: [] }, { outcome: "noWinner" }, "met"],
])("the choice of a variant with %j after %j gives %s", (fields, tuning, result) => {
  const choice = partly<VariantChoice>({ chosen: ["new"], passes: true, steps: [{}], ...fields });
  expect(judgeChoice({ result: "met", reasons: [] }, choice, partly<Tuning>(tuning), []).result).toBe(result);
});

it.each<[string | null, Partly<FailureOutcome>]>([
  ["notRun", { didNotOccur: true, wasDown: true }],
  ["wasDown", { wasDown: true }],
  ["untilRepair", { rows: [{ rto: { course: "unknown" } }, { rto: { course: "untilRepair" } }] }],
  ["unknown", { quorums: [{ lostFor: { course: "unknown" } }] }],
  ["noPrimary", { quorums: [{ cause: "notPromoted", lostFor: { course: "untilRepair" } }] }],
  [
    "noQuorum",
    {
      quorums: [
        { cause: "notPromoted", lostFor: { course: "recovers" } },
        { lostFor: { course: "untilRepair" } },
      ],
    },
  ],
  ["manual", { rto: { end: "operator" }, capacity: { pendingPods: 1 } }],
  ["dataLoss", { stores: [{ rpo: { value: 2 }, lostWrites: null }] }],
  ["pending", { capacity: { pendingPods: 1 } }],
  ["noTraffic", { rto: null }],
  [null, {}],
])("a layout's worst shortfall is %s with %j", (shortfall, fields) => {
  expect(
    shortfallOf(
      partly<FailureOutcome>({
        rto: {},
        rows: [],
        quorums: [],
        stores: [],
        capacity: { pendingPods: 0 },
        ...fields,
      }),
    ),
  ).toBe(shortfall);
});
