import { describe, expect, it } from "vitest";
import { app } from "../outages/company.ts";
import { HOST, resultOf, rto, specOf, spread } from "./challenge/support.ts";
import { atRiskOf, LOSS, luckyWith, WEB } from "./lucky-placement.ts";

describe("a run with the file's own failures", () => {
  it("has the risk of failures that share their runs", async () => {
    const failures = [
      { name: "blip", kind: "crash", scope: { scheduler: "managed" }, at: "4m", for: "5s" },
      LOSS,
    ];
    const result = await resultOf(
      luckyWith({ failures, objectives: [rto(WEB, { over: "mean", under: undefined })] }),
    );
    expect(result.answer.judgement.reasons).toContainEqual(
      expect.objectContaining({ kind: "atRisk", of: WEB }),
    );
    expect(atRiskOf(result)).toMatchObject({ "service/default/web": true });
  });

  it("still searches for the other objectives with failOnRisk", async () => {
    const spec = luckyWith({ objectives: [rto("deployment/default/solo"), rto(WEB)] });
    const result = await resultOf(spec, { failOnRisk: true });
    expect(result.answer.placements?.risks.map(({ of }) => of)).toEqual([WEB]);
    expect(atRiskOf(result)).toEqual({ "service/default/web": false, "service/default/solo": null });
  });
});

describe("a runbook's step", () => {
  const timings = [{ of: WEB, ready: "90s" }];
  const BLIP = { kind: "crash", scope: { scheduler: "managed" }, at: "9m", for: "5s" };

  it.each([
    ["drains a centre", { drain: { centre: "a" } }, []],
    ["drains a centre before an unrelated failure", { drain: { centre: "a" } }, [BLIP]],
  ])("that %s is challenged like a failure", async (_, step, failures) => {
    const objectives = [rto(WEB, { atMost: "1m", under: undefined })];
    const more = {
      seed: "1",
      replications: 1,
      objectives,
      failures,
      actors: [{ name: "ops", at: "3m", do: [step] }],
    };
    const spec = specOf(app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }), more, { timings });
    expect((await resultOf(spec, { challenge: false })).answer.verdict.status).not.toBe("fail");
    const { answer } = await resultOf(spec);
    expect(answer.verdict.status).toBe("fail");
    expect(answer.placements?.risks).toMatchObject([{ of: WEB, count: 2, place: "centre a" }]);
  });
});
