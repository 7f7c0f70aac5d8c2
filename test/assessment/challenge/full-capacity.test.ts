/** Tests an objective on the time to full capacity of `web`. Each of the centres a and b has one node with 8 CPUs. */
import { expect, it } from "vitest";
import { FailureTrials } from "../../../src/assessment/challenge/trials.ts";
import { present } from "../../../src/base/assert.ts";
import { seconds } from "../../hand-made.ts";
import { sizedWorkload, workloadOf } from "../../small-scenario.ts";
import { openedOf, resultOf, specOf } from "./support.ts";

const [WEB, API] = ["deployment/default/web", "deployment/default/api"];
const [A, B] = ["a-w-0", "b-w-0"];

function losingA(objects: object[], placement: object[]) {
  const fields = {
    replications: 1,
    horizon: "12m",
    failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
    objectives: [{ metric: "fullCapacity", of: WEB, atMost: "8m", over: "worst" }],
  };
  return specOf(objects, fields, { placement }, { a: 1, b: 1 });
}

it.each([
  ["met by a single run in which it loses no pod", 1, true],
  ["missed by a single run in which its pod never had a node", 9, false],
])("is %s", async (_, cpu, isOpen) => {
  const spec = losingA([sizedWorkload("web", 1, cpu)], cpu === 1 ? [{ of: WEB, nodes: [B] }] : []);
  const { version } = await openedOf(spec, false);
  const trials = new FailureTrials(version, seconds(180), { workers: 0, depth: "full", purpose: "plan" });
  const failure = present(version.compiled.model.failures[0], "there is a failure");
  expect(await trials.baselines.of(failure)).toMatchObject({ isOpen });
});

it("is explained by the Pending pods of web, although another workload has more", async () => {
  const placement = [
    { of: API, nodes: [A, A, A, B, B, B], exact: true },
    { of: WEB, nodes: [A, B], exact: true },
  ];
  const spec = losingA([workloadOf("api", 6), sizedWorkload("web", 2, 5)], placement);
  const { answer } = await resultOf(spec, { challenge: false });
  expect(answer.explanation.cause[0]).toMatch(/^Deployment \S*web has Pending pods/);
});
