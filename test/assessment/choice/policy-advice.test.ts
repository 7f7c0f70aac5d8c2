/** Tests when the winner of a comparison is recommended. */
import { expect, it } from "vitest";
import {
  policyAdviceOf,
  recommendedPolicies,
} from "../../../src/assessment/choice/policies/policy-advice.ts";
import type { PolicyChoice } from "../../../src/assessment/choice/policies/policy-choice.ts";
import type { ScenarioResults } from "../../../src/assessment/scenario-results.ts";
import { type Partly, partly } from "../../hand-made.ts";

const NODES = { metric: "nodesUsed", of: "cluster" };
const ROWS = [
  { name: "packed", mean: 1, difference: { significant: true } },
  { name: "similar", mean: 1.2 },
  { name: "close", mean: 2 },
  { name: "old", mean: 6, isBaseline: true },
  { name: "spread", mean: 9, isBehindBest: true },
];

it.each<[string, Partly<PolicyChoice>, Partly<ScenarioResults>, string, string[]]>([
  ["a confirmed gain", {}, {}, "gain", ["packed"]],
  ["means that look equal", { chosen: ["packed", "similar", "close"] }, {}, "gain", ["packed", "similar"]],
  [
    "a tied baseline",
    { chosen: ["packed", "old"], steps: [{ merit: NODES, removed: ["spread"] }] },
    {},
    "gain",
    [],
  ],
  ["Pending pods in some runs", { risk: {} }, {}, "gain", []],
  ["fairness by delay", { isFairByDelay: true }, {}, "gain", []],
  [
    "a rival's fault",
    { steps: [{ merit: "recovery", removed: ["old"] }] },
    { rankings: [] },
    "fault",
    ["packed"],
  ],
  ["a lenient winner", {}, { lenientPolicies: [{ policy: "packed" }] }, "none", []],
  ["a tie", { steps: [] }, {}, "none", []],
  ["no policy that passes", { passes: false }, {}, "nearest", []],
])("advises with %s", (_, fields, results, ground, recommended) => {
  const choice = partly<PolicyChoice>({
    chosen: ["packed"],
    passes: true,
    steps: [{ merit: NODES, removed: ["old"] }],
    ...fields,
  });
  const compared = partly<ScenarioResults>({ rankings: [{ ...NODES, rows: ROWS }], ...results });
  const advice = policyAdviceOf(choice, compared, ({ mean }) => `${mean?.toFixed(0)}`);
  expect([advice.ground, recommendedPolicies(choice, advice)]).toEqual([ground, recommended]);
});
