import { expect, it } from "vitest";
import { resultOf, specOf } from "../assessment/challenge/support.ts";
import { serviceOf, workloadOf } from "../small-scenario.ts";

it.each([
  [false, "pass"],
  [true, "warn"],
])(
  "gives a scenario with an assumption that is unexplained: %s the status %s",
  async (unexplained, status) => {
    const spec = specOf([workloadOf("web", 2), serviceOf("web")], {
      objectives: [{ metric: "availability", of: "cluster", atLeast: "99%" }],
      assumptions: [{ text: "the recovery took 10m", unexplained }],
    });
    expect((await resultOf(spec, { replications: 1 })).answer.verdict.status).toBe(status);
  },
);

it("fails a scenario whose drill has missed an objective, and says that first", async () => {
  const spec = specOf([workloadOf("web", 2), serviceOf("web")], {
    objectives: [{ metric: "availability", of: "cluster", atLeast: "99%" }],
    assumptions: [{ text: "a drill lost data", missed: true }],
  });
  const { verdict, judgement } = (await resultOf(spec, { replications: 1 })).answer;
  expect(verdict).toMatchObject({ status: "fail", headline: "A drill lost data." });
  expect(judgement?.reasons[0]?.kind).toBe("missedInDrill");
});
