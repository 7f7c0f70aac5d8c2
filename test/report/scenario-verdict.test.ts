/** Orders hand-made sentences into a verdict. Each objective's sentence is its metric and status. */
import { describe, expect, it } from "vitest";
import type { Judgement } from "../../src/assessment/judgement/judge.ts";
import type { Reason } from "../../src/assessment/judgement/reasons.ts";
import { type FailureOutcome, REQUIREMENTS } from "../../src/outages/types.ts";
import { scenarioVerdict } from "../../src/report/summary/scenario-verdict.ts";
import type { ObjectiveResult } from "../../src/report/summary/types.ts";
import { DB, type Partly, partly, WEB } from "../hand-made.ts";
import { inputOf, RTO, runOf } from "./hand-made-runs.ts";

type Policy = Partly<Parameters<typeof scenarioVerdict>[2][number]>;
type Failures = Partly<FailureOutcome>[];

const INPUT = inputOf([runOf(0, [{ name: "web", seconds: 5 }])], [RTO]);
const OUTCOME = { kind: "requests", isStated: true, sentences: ["outcome"] } as const;
const objective = (metric: string, status: ObjectiveResult["status"]) => ({
  metric,
  status,
  sentence: `${metric} ${status}`,
});
const [PASSED, WARNED, FAILED] = [
  objective("rto", "pass"),
  objective("rpo", "warn"),
  objective("rto", "fail"),
];
const [MET, MISSED, FREE] = [
  { result: "met", missed: [] },
  { result: "missed", missed: ["rto"] },
  { missed: [], isUncovered: true },
] as const;

/** Each reason is explained by a fact whose sentence is its kind. */
function verdict(
  result: Judgement["result"],
  reasons: Partly<Reason>[],
  objectives: Partly<ObjectiveResult>[],
  policy: Policy = {},
  policies = 1,
) {
  const facts = [
    ...(policy.facts ?? [OUTCOME]),
    ...reasons.flatMap(({ kind }) => (kind ? { reason: kind, sentences: [kind] } : [])),
  ];
  const own = {
    input: INPUT,
    results: { policy: "default" },
    recovery: null,
    causes: [],
    services: [],
    ...policy,
    facts,
  };
  return scenarioVerdict(
    partly({ result, reasons }),
    partly({ sentences: ["choice", "rival", "rest"] }),
    Array(policies).fill(own),
    partly(objectives),
  );
}

describe("a PASS", () => {
  it.each<[string, number, Failures]>([
    ["The requirements are met.", 0, []],
    ["rto pass", 1, []],
    ["rto pass", 1, [MET]],
    ["Both objectives are met.", 2, []],
    ["Both objectives are met.", 2, [MET]],
    ["The objective is met under both failures.", 1, [MET, MET]],
    ["All 3 objectives are met under all 5 failures.", 3, [MET, { ...MET, standsFor: 4 }]],
    ["The objective is met under both covered failures.", 1, [MET, MET, FREE]],
  ])("opens with '%s' (%#)", (text, count, failures) => {
    expect(
      verdict("met", [], Array(count).fill(PASSED), { recovery: { failures } }).opening.sentences[0],
    ).toBe(text);
  });

  it("quotes one objective, and has notes only for what the table of failures lacks", () => {
    const facts = [
      { ...OUTCOME, isFinding: true },
      { isStated: true, sentences: ["plain"] },
      { isStated: true, isFinding: true, sentences: ["finding"] },
    ] as const;
    const result = verdict("met", [], [PASSED, objective("rpo", "pass")], {
      facts,
      recovery: { failures: [MET] },
      underFailures: [],
    });
    expect(result.opening).toEqual({
      sentences: ["Both objectives are met.", "rto pass"],
      reasons: [],
      notes: ["finding"],
    });
    expect(result.verdict.sentences.at(-1)).toBe("rpo pass");
    expect(result.objectives.map(({ isStated }) => isStated)).toEqual([true, undefined]);
  });
});

describe("a FAIL", () => {
  it.each<[string, string, Failures]>([
    ["one failure", "outcome", [MISSED]],
    ["only met ones", "outcome", [MET, MET]],
    ["two missed ones", "Both", [MISSED, MISSED]],
    ["a missed requirement", "All 3", [MISSED, MISSED, { ...MISSED, missed: [REQUIREMENTS] }]],
    ["one met", "other failure", [MISSED, MET]],
    ["two met", "other 2", [MISSED, MET, MET]],
    ["one missed and one undecided", "1 of 3", [MISSED, MET, { ...MISSED, isUndecided: true }]],
    ["two missed and one met", "2 of 3", [MISSED, MISSED, MET]],
    ["one met and one undecided", "1 of 2", [MET, { ...MISSED, isUndecided: true }]],
  ])("follows the missed objective with the count of the failures: %s", (_, count, failures) => {
    const { sentences } = verdict("missed", [], [PASSED, FAILED], { recovery: { failures } }).opening;
    expect(sentences).toEqual(["rto fail", expect.stringContaining(count)]);
    expect(sentences[1]).toMatchSnapshot();
  });

  it("opens with a missed requirement, unless the Service was down before the failure", () => {
    const sentencesWith = (policy: Policy) =>
      verdict("missed", [{ kind: "requirement" }], [FAILED], policy).verdict.sentences;
    expect(sentencesWith({})).toEqual(["requirement", "rto fail", "outcome"]);
    expect(
      sentencesWith({ facts: [{ kind: "alreadyDown", isStated: true, sentences: ["down", "why", "more"] }] }),
    ).toEqual(["down", "why", "requirement", "more", "rto fail"]);
  });
});

describe("a WARN", () => {
  const risky = { ...WARNED, atRisk: true } as const;
  const ofWeb = { ...PASSED, of: "service/shop/web", stated: { of: "service/shop/web" }, reached: "51s" };
  const internal = {
    kind: "internalHarm",
    of: "service/shop/sync",
    reason: { kind: "lastingOutage", about: "requests", of: "service/shop/sync" },
  } as const;

  it("about an internal Service opens with what users see", () => {
    expect(verdict("warn", [internal], [ofWeb]).opening.sentences[0]).toBe(
      "shop/web meets its objective (51s), but an internal Service does not recover.",
    );
  });

  it("is about a gap rather than an internal Service", () => {
    expect(verdict("warn", [{ kind: "unmodelled" }, internal], [ofWeb]).topic.reason?.kind).toBe(
      "unmodelled",
    );
  });

  it("is about the missing source if no Service was simulated", () => {
    const entries = [{ part: "source", standing: "deciding" }] as const;
    const input = { ...INPUT, inventory: { simulated: { services: 0 }, entries } };
    const { opening, topic } = verdict(
      "warn",
      [{ kind: "noRunningPod", of: WEB }, { kind: "unmodelled" }],
      [],
      { input },
    );
    expect([opening.sentences[0], topic.reason?.kind]).toEqual([
      expect.stringContaining("No Service"),
      "unmodelled",
    ]);
  });

  it.each<[string, "atRisk" | "unmeasured", Partly<ObjectiveResult>[]]>([
    ["The objective is met, but at risk.", "atRisk", [PASSED]],
    ["The objective is met, but at risk.", "atRisk", [risky]],
    ["Both objectives are met, but one is at risk.", "atRisk", [PASSED, risky]],
    ["All 3 objectives are met, but 2 are at risk.", "atRisk", [PASSED, risky, risky]],
    ["No requirement is missed, but", "unmeasured", []],
    ["No objective is missed, but", "unmeasured", [PASSED]],
    ["No objective is missed, but", "unmeasured", [WARNED]],
    ["1 of 2 objectives is met and none is missed, but", "unmeasured", [PASSED, WARNED]],
    ["2 of 3 objectives are met and none is missed, but", "unmeasured", [PASSED, PASSED, WARNED]],
  ])("opens with '%s', and then gives its reason (%#)", (text, kind, objectives) => {
    expect(verdict("untested", [{ kind }], objectives).opening.sentences).toEqual([
      expect.stringContaining(text),
      kind,
    ]);
  });

  it.each([
    ["rpo", "rpo warn"],
    ["rto", "unmeasured"],
  ])("about the %s is explained by '%s'", (metric, text) => {
    expect(verdict("untested", [{ kind: "unmeasured", metric }], [PASSED, WARNED]).opening.sentences[1]).toBe(
      text,
    );
  });

  it.each([
    [{}, "dataLoss"],
    [{ of: DB }, "StatefulSet shop/db has Pending pods."],
    [{ failure: "b" }, "Deployment shop/web has Pending pods."],
    [{ condition: "notReplaced" }, "badState"],
  ] as const)(
    "for too little capacity, beside Pending pods with %j, also gives the reason %s",
    (fields, text) => {
      const reasons: Partly<Reason>[] = [
        { kind: "simplification", name: "unlimitedPods", failure: "a", subjects: [WEB] },
        { kind: "badState", condition: "unscheduled", failure: "a", of: WEB, ...fields },
        { kind: "dataLoss" },
      ];
      expect(verdict("untested", reasons, [PASSED]).opening).toMatchObject({
        reasons: [text],
        notes: ["outcome"],
      });
    },
  );

  it.each([
    [0.9, 0.5, "badState"],
    [1, 0.99, "badState"],
    [1, 0.98, "outcome"],
  ])(
    "without objectives, with %d failed requests and a success rate of %d, opens with the %s",
    (failed, success, text) => {
      const policy = {
        input: { ...INPUT, objectives: [] },
        causes: [{ matters: true }],
        services: [success, 1].map((value) => ({
          failedRequests: { worst: { value: failed } },
          lowestSuccess: { worst: { value } },
        })),
      };
      expect(verdict("untested", [{ kind: "badState" }], [], policy).opening.sentences[0]).toBe(text);
    },
  );
});

it("puts a comparison's simplification after its choice, and its doubt after the rival", () => {
  expect(
    verdict("untested", [{ kind: "dataLoss" }, { kind: "simplification" }], [], {}, 2).verdict.sentences,
  ).toEqual(["choice", "simplification", "rival", "dataLoss", "rest"]);
});
