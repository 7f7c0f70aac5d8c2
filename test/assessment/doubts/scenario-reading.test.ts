import { expect, it } from "vitest";
import { ScenarioReading } from "../../../src/assessment/doubts/scenario-reading.ts";
import { present } from "../../../src/base/assert.ts";
import { partly } from "../../hand-made.ts";
import { app } from "../../outages/company.ts";
import { openedOf, specOf } from "../challenge/support.ts";

it("repeats a witness only if the reading has the pods that it places", async () => {
  const failures = [{ name: "a", kind: "power", scope: { centre: "a" }, at: "20s" }];
  const spec = specOf(app("web", 1), { warmUp: "10s", horizon: "30s", failures }, {}, { a: 1, b: 1 });
  const { opened, version } = await openedOf(spec, false);
  const reading = new ScenarioReading(opened, version, { workers: 0, depth: "full", purpose: "verdict" });
  const failure = present(version.compiled.model.failures[0], "the scenario has a failure");
  const witnessed = (name: string) => {
    const placement = [{ of: `deployment/default/${name}`, nodes: ["a-w-0"] }];
    return reading.repeatWitness(partly({ witness: { fields: { workload: { placement } } } }), failure);
  };
  expect((await witnessed("web"))?.runs).toHaveLength(1);
  expect(await witnessed("absent")).toBeUndefined();
});
