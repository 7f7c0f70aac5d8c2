import { expect, it } from "vitest";
import type { ReportedRisk } from "../../src/assessment/challenge/reported-risks.ts";
import { fixesLoss, riskClause, riskFixText, riskGroups } from "../../src/report/risk-text.ts";
import { DB, type Partly, partly, WEB } from "../hand-made.ts";

const FIX = {
  simulated: true,
  changes: ["spread"],
  edits: [
    { file: "db.yaml", line: 3, path: ["spec"] },
    { file: "db.yaml", line: 9, path: ["spec"] },
  ],
};

function risk(fields: Partly<ReportedRisk> = {}): ReportedRisk {
  return partly({
    policy: "default",
    of: DB,
    history: "new",
    kind: "pods",
    count: 2,
    size: 2,
    place: "zone a",
    fix: FIX,
    ...fields,
  });
}

it.each<[Partly<ReportedRisk>, RegExp]>([
  [{ kind: "members", size: 3 }, /2 of 3 members .*shop\/db.* zone a/],
  [{ count: 3, size: 3, place: "node n" }, /all 3 pods .*shop\/db.* node n/],
  [{ kind: "primary", count: 1, size: 1 }, /primary .*shop\/db.* zone a/],
  [{ kind: "unplaced" }, /both .*shop\/db.* zone a/],
  [{ kind: "unplaced", of: "cluster" }, /2 pods .*zone a/],
])("describes a risk with %j", (fields, values) => {
  const clause = riskClause(risk(fields));
  expect(clause).toMatch(values);
  expect(clause).toMatchSnapshot();
});

it.each([
  [false, false, "Try for shop/db: spread (db.yaml:3)."],
  [false, true, "Try for shop/db: spread (db.yaml:3). --try-fixes tests it."],
  [true, true, "Fix for shop/db: spread (db.yaml:3)."],
])("words a fix with simulated: %s, in a command with --try-fixes: %s", (simulated, hasTryFixes, text) => {
  expect(riskGroups([risk({ fix: { ...FIX, simulated } })], false, hasTryFixes)[0]?.fix).toBe(text);
});

it.each([
  [
    "one fix",
    [risk(), risk({ of: WEB })],
    [/^With default, .*; shop\/web is at risk too\. Fix for shop\/db and shop\/web: spread \(db.yaml:3\)\.$/],
  ],
  [
    "two variants",
    [risk({ candidate: "x" }), risk({ candidate: "y", policy: "packed" })],
    [/^With x and y, .* zone a\. Fix/],
  ],
  ["two policies", [risk(), risk({ policy: "packed" })], [/^With default, /, /^With packed, /]],
  [
    "no fix",
    [risk({ fix: null }), risk({ of: WEB, kind: "pending", fix: null })],
    [/the risk of shop\/db\.$/, /priority/],
  ],
])("groups risks with %s", (_, risks, texts) => {
  const groups = riskGroups(risks, true).map(({ sentence, fix }) => `${sentence} ${fix}`);
  expect(groups).toEqual(texts.map((text) => expect.stringMatching(text)));
  expect(groups).toMatchSnapshot();
});

const MISS = { of: DB, failure: "outage", objective: { metric: "rpo" } };

it.each<[Partly<ReportedRisk>, boolean]>([
  [{}, true],
  [{ fix: null }, false],
  [{ history: "upgrade" }, false],
  [
    {
      misses: [
        { ...MISS, of: WEB },
        { ...MISS, failure: "other" },
        { ...MISS, objective: { metric: "rto" } },
      ],
    },
    false,
  ],
])("a risk with %j has the fix for a loss of data: %s", (fields, expected) => {
  expect(fixesLoss(partly({ risks: [risk({ misses: [MISS], ...fields })] }), DB, "outage")).toBe(expected);
});

it("does not advise keeping pods apart that are evenly spread", () => {
  expect(riskFixText(risk({ fix: null }), []).remedy).toMatch(/apart/);
  expect(riskFixText(risk({ fix: null, count: 1, isEvenlySpread: true }), [])).toEqual({});
});
