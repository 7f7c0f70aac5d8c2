import { describe, expect, it } from "vitest";
import type { LossTrial } from "../../../src/assessment/choice/loss-trials.ts";
import {
  type Contender,
  givenWeaknessOf,
  luckOf,
  weaknessOf,
} from "../../../src/assessment/choice/weakness.ts";
import type { FailureOutcome, RecoveryRow } from "../../../src/outages/types.ts";
import { DB, type Partly, partly, SERVICE, WEB } from "../../hand-made.ts";

function outcome(row: Partly<RecoveryRow> = {}, fields: Partly<FailureOutcome> = {}): FailureOutcome {
  return partly({
    rows: [{ of: SERVICE, missed: [], ...row }],
    missed: [],
    stores: [],
    capacity: { workloads: [] },
    ...fields,
  });
}

function recoversIn(value: number): FailureOutcome[] {
  return [outcome({ rto: { course: "recovers", value } })];
}

function contender(trial: Partial<LossTrial>, given: FailureOutcome[] = []): Contender {
  return partly({ given, trials: [{ others: [], originals: [], searched: [], ...trial }] });
}

describe("a policy's weakness", () => {
  const unharmed = contender({ others: [outcome()] });
  const pending = (of: string) => outcome({}, { capacity: { workloads: [{ of, pendingPods: 3 }] } });

  it.each<[string, FailureOutcome, object]>([
    ["a slow recovery", outcome({ rto: { course: "recovers", value: 300 } }), { measure: "rto", value: 300 }],
    ["no recovery", outcome({ rto: { course: "untilRepair", value: 300 } }), { measure: "rto", value: null }],
    ["a Service that was down before", outcome({ wasDown: true }), { measure: "rto", value: null }],
    ["failing requests", outcome({ failing: 0.5, peakFailing: 0.5 }), { measure: "failing", value: 0.5 }],
    ["a risk", outcome({ atRisk: true }), { measure: "risk", value: 1 }],
    ["a missed objective", outcome({ missed: ["rto"] }), { measure: "objective", value: 1 }],
    [
      "lost writes",
      outcome({}, { stores: [{ store: DB, rpo: { value: 30 } }] }),
      { measure: "rpo", value: 30 },
    ],
    [
      "the loss of all data",
      outcome({}, { stores: [{ store: DB, rpo: { value: 30, censored: true } }] }),
      { measure: "rpo", value: null },
    ],
    ["Pending pods", pending(WEB), { measure: "pendingPods", value: 3 }],
  ])("can be %s", (_, harmed, harm) => {
    const expected = { harm: { ...harm, isSampled: false }, rivalValue: 0 };
    expect(weaknessOf(contender({ others: [harmed] }), unharmed)).toMatchObject(expected);
    expect(givenWeaknessOf(contender({}, [harmed]), unharmed)).toMatchObject(expected);
  });

  it("compares the peaks of the failing requests, and not those of the slowest runs", () => {
    const failing = (slowest: number, peak: number) =>
      contender({ others: [outcome({ failing: slowest, peakFailing: peak })] });
    expect(weaknessOf(failing(1, 1), failing(0.33, 1))).toBeUndefined();
    expect(weaknessOf(failing(0.33, 1), failing(0.33, 0.5))).toMatchObject({
      harm: { value: 1 },
      rivalValue: 0.5,
    });
  });

  it("is no harm that the rival has under the scenario's own loss of that kind", () => {
    const rival = contender({ others: recoversIn(40), originals: recoversIn(300) });
    expect(weaknessOf(contender({ others: recoversIn(300) }), rival)).toBeUndefined();
  });

  it("says so if the rival is worse than its compared value on a sampled placement", () => {
    const against = (searched: number) =>
      weaknessOf(
        contender({ others: recoversIn(300) }),
        contender({ others: recoversIn(40), searched: recoversIn(searched) }),
      );
    expect(against(300)).toMatchObject({ rivalValue: 40, isRivalWorseElsewhere: true });
    expect(against(40)).not.toHaveProperty("isRivalWorseElsewhere");
  });

  it("is no risk if the rival misses the objective anyway", () => {
    const rival = contender({ others: [outcome({ missed: ["rto"] })] });
    expect(weaknessOf(contender({ others: [outcome({ atRisk: true })] }), rival)).toBeUndefined();
  });

  it("is a risk although both miss an objective under another failure", () => {
    const shared = outcome({ missed: ["rpo"] }, { failure: "site" });
    const own = contender({ others: [shared, outcome({ atRisk: true }, { failure: "centre" })] });
    expect(weaknessOf(own, contender({ others: [shared] }))?.harm.measure).toBe("risk");
  });

  it("is neither a lost cache nor the queue of an arrival stream", () => {
    const cache = outcome({}, { stores: [{ store: DB, isCache: true, rpo: { value: 30 } }] });
    expect(weaknessOf(contender({ others: [cache, pending("arrival/jobs")] }), unharmed)).toBeUndefined();
  });

  it("is excused by a rare placement of the rival only if it is rare too", () => {
    const rarely = contender({ others: recoversIn(40), searched: recoversIn(300) });
    expect(weaknessOf(rarely, rarely)).toBeUndefined();
    expect(weaknessOf(contender({ others: recoversIn(300) }), rarely)).toMatchObject({ rivalValue: 40 });
    expect(weaknessOf(rarely, contender({ others: recoversIn(40) }))?.harm).toMatchObject({
      value: 300,
      isSampled: true,
    });
  });
});

it("takes a lead for luck only if it vanishes when another place fails", () => {
  const failing = (fraction: number) => [outcome({ failing: fraction, peakFailing: fraction })];
  const rival = contender({}, failing(0.2));
  expect(luckOf(contender({ others: failing(0.2) }, failing(0)), rival)).toMatchObject({
    isLuck: true,
    rivalValue: 0.2,
  });
  expect(luckOf(contender({ others: failing(0.1) }, failing(0)), rival)).toBeUndefined();
});
