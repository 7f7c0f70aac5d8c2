import { expect, it } from "vitest";
import { patchFiles } from "../../../src/app/experiments/fix-files.ts";
import { reasonsWithOtherSeeds } from "../../../src/assessment/fixes/other-seeds.ts";
import type { FixTrial, FixTrialScope } from "../../../src/assessment/fixes/trials.ts";
import type { Reason } from "../../../src/assessment/judgement/reasons.ts";
import { present } from "../../../src/base/assert.ts";
import type { Improvements } from "../../../src/remedies/improvements/types.ts";
import { solutionNotes } from "../../../src/report/patch-notes.ts";
import { solutionParts } from "../../../src/report/solution-text.ts";
import { fittedLines } from "../../../src/report/terminal/screen.ts";
import { solutionSections } from "../../../src/report/terminal/solution.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { DB, partly, WEB } from "../../hand-made.ts";

const missed = (of: string, failure: string): Reason => ({ kind: "objective", metric: "rto", of, failure });
const trial = (kind: FixTrialScope["kind"], ...reasons: Reason[]): FixTrial =>
  partly({ scope: { kind }, evidence: { flaws: reasons.map((reason) => ({ reason })) } });

it.each<[string, FixTrial[], Reason[]]>([
  [
    "a miss that only they have",
    [trial("ownRuns"), trial("otherSeeds", missed(WEB, "a"))],
    [missed(WEB, "a")],
  ],
  [
    "no miss that has only moved",
    [trial("ownRuns", missed(DB, "a")), trial("otherSeeds", missed(DB, "b"))],
    [],
  ],
  [
    "no miss that the challenge found",
    [trial("otherSeeds", missed(DB, "b")), trial("assessment", missed(DB, "c"))],
    [],
  ],
  [
    "nothing of the own runs that the challenge lacks",
    [trial("ownRuns", missed(DB, "a")), trial("assessment")],
    [],
  ],
])("blames other seeds for %s", (_, trials, expected) => {
  expect(reasonsWithOtherSeeds(trials)).toEqual(expected);
});

it.each([true, false])(
  "prints the command that applies a patch only if it is confirmed: %s",
  (isConfirmed) => {
    const change = {
      text: "web: x",
      edits: [{ file: "a.yaml", line: 1 }],
      costs: [],
      questions: [],
      manualSteps: [],
    };
    const improvements = partly<Improvements>({
      solution: {
        label: "WARN",
        isConfirmed,
        changes: [change],
        patch: {},
        price: 0,
        reached: [],
        byHand: [],
        remaining: [],
      },
      helpful: [{ better: [], worse: [], cost: {} }],
      rejected: [],
    });
    const screen = fittedLines([solutionSections(improvements, { width: 80, folder: "out" }, false)]).map(
      plainText,
    );
    const page = solutionParts(improvements).map(({ text }) => text);
    const notes = present(solutionNotes(partly({ improvements, assumptions: [] })), "there is a solution");
    const patch = { patch: "x", lacksContext: false, restatesLoad: false, described: [] };
    const [top = ""] = patchFiles(patch, "", notes).flatMap(({ chunks }) => [...chunks]);
    for (const text of [screen.join(), page.join(), String(top)])
      expect(text.includes("git apply"), text).toBe(isConfirmed);
  },
);
