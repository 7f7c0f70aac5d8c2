/** `web` has an objective, and the input does not show who needs `api`. An outage of one of two centres moves both its pods. */
import { describe, expect, it } from "vitest";
import { app } from "../../outages/company.ts";
import { resultOf, rto, specOf, spread, ZONE } from "./support.ts";

async function answerWith(api: readonly object[]) {
  const web = app("web", 4, { pod: spread("web", ZONE, "DoNotSchedule") });
  const more = {
    replications: 2,
    horizon: "15m",
    failures: [{ name: "lost", kind: "power", scope: { eachCentre: true }, at: "3m", separateRuns: true }],
    objectives: [rto("service/default/web")],
  };
  return (await resultOf(specOf([...web, ...api], more, {}, { a: 2, b: 2 }))).answer;
}

describe("an internal Service whose users are unknown", () => {
  it("gives a WARN if its pods can be lost together, but puts no objective at risk", async () => {
    const { verdict, judgement, placements } = await answerWith(app("api", 2));
    expect(verdict.status).toBe("warn");
    expect(placements?.risks).toMatchObject([{ of: "deployment/default/api", count: 2 }]);
    expect(new Set(judgement.reasons.map(({ kind }) => kind))).toEqual(new Set(["internalHarm"]));
  });

  it("has no risk if the scenario's own runs show its outage", async () => {
    const { verdict, placements } = await answerWith(app("api", 1));
    expect([verdict.status, placements?.risks]).toEqual(["warn", []]);
  });

  it("passes if its pods must be spread, also in a rollout", async () => {
    const pod = spread("api", ZONE, "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] });
    const { verdict } = await answerWith(app("api", 2, { pod }));
    expect(verdict.status).toBe("pass");
  });
});
