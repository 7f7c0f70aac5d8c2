import { describe, expect, it } from "vitest";
import { mayHaveFailed, storedOutcomes } from "../../src/assessment/choice/variants/stored-outcomes.ts";
import { withTriedDoubts } from "../../src/assessment/doubts/findings.ts";
import { isMinor } from "../../src/assessment/judgement/judge.ts";
import { migratedChallenge, type StoredChallenge } from "../../src/migration/study-shard.ts";
import { partly, WEB } from "../hand-made.ts";

describe("the shard of a study from an earlier release", () => {
  it("has searched nothing that it does not list, and has simulated its fixes unless it says otherwise", () => {
    const risks = [{ fix: { changes: ["spread"] } }, { fix: { simulated: false } }, { fix: null }];
    expect(migratedChallenge(partly<StoredChallenge>({ findings: { risks } })).findings).toEqual({
      searches: [],
      risks: [
        { needs: [], fix: { changes: ["spread"], simulated: true } },
        { needs: [], fix: { simulated: false } },
        { needs: [], fix: null },
      ],
    });
  });

  it("keeps what it has", () => {
    const findings = { searches: [{ policy: "default" }], risks: [{ needs: [{ subject: WEB }], fix: null }] };
    const challenge = partly<StoredChallenge>({ variant: 1, findings });
    expect(migratedChallenge(challenge)).toEqual(challenge);
  });

  it("has a minor state only where release 0.5.0 wrote measuredBy", () => {
    const state = { kind: "badState", of: WEB, condition: "unscheduled" };
    const outcomeJson = JSON.stringify([{ doubts: [{ ...state, measuredBy: [] }, state] }]);
    expect(storedOutcomes({ outcomeJson })?.[0]?.reasons?.map(isMinor)).toEqual([true, false]);
  });

  it("has the sentence as the id of a reliance and of the doubt that settles it", () => {
    const reliance = { name: "unlistedCall", of: WEB, text: "web does not need db", metrics: ["rto"] };
    const outcomeJson = JSON.stringify([{ doubts: [{ kind: "simplification", ...reliance }] }]);
    const reasons = storedOutcomes({ outcomeJson })?.[0]?.reasons ?? [];
    const reasonsLeft = (use: string) => {
      const settled = [{ policy: "default", name: "unlistedCall" as const, use, failures: ["a"] }];
      const { findings } = migratedChallenge(partly<StoredChallenge>({ findings: { risks: [], settled } }));
      return withTriedDoubts(reasons, findings, "default", "a").length;
    };
    expect([reliance.text, "web does not need rates"].map(reasonsLeft)).toEqual([0, 1]);
  });

  it("gets no outcome for a run that has none, so that run may have had a failure", () => {
    expect([storedOutcomes({}), mayHaveFailed({})]).toEqual([undefined, true]);
  });
});
