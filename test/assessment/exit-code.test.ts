import { expect, it } from "vitest";
import {
  type ExperimentEnd,
  experimentFails,
  type PlanEnd,
  planFails,
} from "../../src/assessment/exit-code.ts";
import type { Judgement } from "../../src/assessment/judgement/judge.ts";
import { REASONS, type Reason, type ReasonKind } from "../../src/assessment/judgement/reasons.ts";
import { type Partly, partly } from "../hand-made.ts";

const MET: Judgement = { result: "met", reasons: [] };
const because = (kind: ReasonKind): Judgement => ({
  result: REASONS[kind].result,
  reasons: [{ kind, of: "cluster" } as Reason],
});

const UNTESTED = { met: true, runs: 0 };
const ADVISORY = { isAdvisory: true, bestPasses: true };

it.each<[string, Partial<ExperimentEnd>, boolean, boolean]>([
  ["a PASS", { judgement: MET }, false, false],
  ["a shard", {}, false, false],
  ["a missed objective", { judgement: because("objective") }, true, true],
  ["an undecided objective", { judgement: because("runTooShort") }, true, true],
  [
    "an objective without a run",
    { judgement: because("noRun"), verdicts: [{ met: false, runs: 0 }] },
    true,
    true,
  ],
  ["only untested objectives", { judgement: because("unmeasured"), verdicts: [UNTESTED] }, true, true],
  [
    "the same in a part of the runs",
    { judgement: because("unmeasured"), verdicts: [UNTESTED], isPartial: true },
    false,
    false,
  ],
  [
    "one tested objective",
    { judgement: because("unmeasured"), verdicts: [UNTESTED, { met: true, runs: 1 }] },
    false,
    false,
  ],
  ["a failure without harm", { judgement: MET, verdicts: [{ ...UNTESTED, unharmed: true }] }, false, false],
  [
    "no harm to what was down",
    { judgement: because("wasDown"), verdicts: [{ ...UNTESTED, unharmed: true }] },
    true,
    true,
  ],
  ["a risk", { judgement: because("atRisk") }, false, true],
  ["an unfinished challenge", { judgement: because("unchallenged") }, false, true],
  ["uncovered harm", { judgement: because("dataLoss") }, false, false],
  [
    "advice with a miss",
    { judgement: because("objective"), layouts: { ...ADVISORY, bestPasses: false } },
    false,
    true,
  ],
  ["advice after a missed drill", { judgement: because("missedInDrill"), layouts: ADVISORY }, true, true],
  [
    "layouts with --objectives",
    { judgement: because("objective"), layouts: { ...ADVISORY, isAdvisory: false } },
    true,
    true,
  ],
])("%s fails a command, without and with --fail-on-risk", (_, fields, without, withFlag) => {
  const end = { judgement: undefined, verdicts: [], ...fields };
  expect([experimentFails(end, false), experimentFails(end, true)]).toEqual([without, withFlag]);
});

it.each<[Partly<PlanEnd>, boolean, boolean]>([
  [{ isFeasible: true }, false, false],
  [{ isFeasible: false }, true, true],
  [{ isFeasible: true, placements: { inNewCluster: "met", risks: [{}] } }, false, true],
  [{ isFeasible: true, placements: { inNewCluster: "missed", risks: [{}] } }, true, true],
])("the plan %j fails a command, without and with --fail-on-risk", (plan, without, withFlag) => {
  expect([planFails(partly(plan), false), planFails(partly(plan), true)]).toEqual([without, withFlag]);
});
