import { expect, it } from "vitest";
import type { PolicyNeed } from "../../src/assessment/choice/policies/policy-needs.ts";
import { needCaveats, needClause, weaknessSentence } from "../../src/report/summary/challenge-text.ts";
import { type Partly, partly, SERVICE } from "../hand-made.ts";

it.each([
  ["rto", 120, 30, ["2m", "30s"]],
  ["rto", null, null, []],
  ["rpo", 5, 1, ["5s", "1s"]],
  ["rpo", null, null, []],
  ["failing", 2 / 3, 0.25, ["67 %", "25 %"]],
  ["pendingPods", 3, 1, ["3", "1"]],
  ["objective", 1, 0, []],
] as const)("a weakness in %s states %s against %s", (measure, value, rivalValue, figures) => {
  const sentence = weaknessSentence({
    name: "packed",
    rival: "default",
    rivalValue,
    harm: { measure, of: SERVICE, metric: "rto", value },
  });
  expect(sentence.match(/\d+(?:[ms]| %)?/g) ?? []).toEqual(figures);
  expect(sentence).toMatchSnapshot();
});

const need = (fields: Partly<PolicyNeed>) =>
  partly<PolicyNeed>({ policy: "default", survive: ["anyNode"], nodes: 5, folder: "plan", ...fields });

it.each<[Partly<PolicyNeed>, number | null, RegExp]>([
  [{}, 7, /^survives .* on 5 nodes, against 7 nodes with default$/],
  [{ isUnconfirmed: true }, 5, /^is planned to survive .* on 5 nodes, as default does$/],
  [{ price: { text: "$90", perMonth: 90 } }, null, /on 5 nodes for \$90 a month$/],
  [{ price: { text: "9", perMonth: null } }, null, /on 5 nodes for 9$/],
])("a need with %j is compared with %s nodes", (fields, nodes, text) => {
  expect(needClause(need(fields), need({ nodes }), undefined)).toMatch(text);
});

it.each([
  [{ caveat: "A drain is blocked." }, "A drain is blocked."],
  [{ isUnconfirmed: true }, "(plan)"],
  [{ isUnconfirmed: true, nodes: null }, "(plan)"],
])("a need with %j has a caveat", (fields, value) => {
  const caveats = needCaveats(need(fields));
  expect(caveats).toEqual([expect.stringContaining(value)]);
  expect(caveats[0]).toMatchSnapshot();
});
