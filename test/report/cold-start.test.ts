import { expect, it } from "vitest";
import { resultOf, specOf } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";

it.each([
  ["says so if the start of the cluster misses the objective", [], true],
  [
    "does not blame the start of the cluster for an outage",
    [{ kind: "power", scope: { site: "city" }, at: "1m" }],
    false,
  ],
])("the verdict %s", async (_, failures, isNamed) => {
  const objectives = [{ metric: "availability", of: "service/default/web", atLeast: "99.9%" }];
  const spec = specOf(app("web", 1), { warmUp: undefined, horizon: "3m", objectives, failures });
  const { answer } = await resultOf(spec, { replications: 1 });
  expect(answer.verdict.status).toBe("fail");
  expect(answer.opening?.sentences.join().includes("--warm-up")).toBe(isNamed);
});

it("the verdict asks for a warm-up if a failure meets a Service that has not started", async () => {
  const failures = [{ kind: "power", scope: { centre: "a" }, at: "30s" }];
  const timings = [{ of: "deployment/default/web", listen: "1m" }];
  const spec = specOf(app("web", 3), { warmUp: undefined, horizon: "4m", failures }, { timings });
  const { answer } = await resultOf(spec, { replications: 1 });
  expect(answer.opening?.sentences.join()).toMatch(/already down.*still starting/);
});
