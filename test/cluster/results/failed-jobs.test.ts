import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { summaryOf } from "../../../src/report/summary/summary.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { inputOf } from "../../report/hand-made-runs.ts";
import { memory, messages } from "../../scenario/support.ts";

const jobSpec = (fields: string): string =>
  `{ parallelism: 3, completions: 3, ${fields}, template: { spec: { restartPolicy: Never, containers: [{ name: c, image: work }] } } }`;
const META = "metadata: { name: work, annotations: { seatrial.dev/duration: 8m } }";
const job = (fields: string): string =>
  `{ apiVersion: batch/v1, kind: Job, ${META}, spec: ${jobSpec(fields)} }`;
const onDisruption = (action: string): string =>
  `podFailurePolicy: { rules: [{ action: ${action}, onPodConditions: [{ type: DisruptionTarget }] }] }`;

/** The only node is drained after 2 and after 12 minutes, which evicts every pod. */
function runOf(object: string) {
  const scenario = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: jobs }
spec:
  horizon: 25m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload: { objects: [${object}] }
  failures: [{ kind: drain, scope: { node: a-w-0 }, at: [2m, 12m], for: 1m }]
`;
  const compiled = loadScenario("s.yaml", memory({ "s.yaml": scenario }));
  const policy = compiled.compiled?.policies[0];
  if (compiled.compiled === undefined || policy === undefined) throw new Error(messages(compiled).join("\n"));
  return simulate(compiled.compiled.model, policy, 0);
}

const failuresOf = (object: string) =>
  runOf(object).conditions?.filter(({ condition }) => condition === "jobFailed");

describe("a Job that fails", () => {
  it.each([
    ["disruptions", "backoffLimit: 2"],
    ["activeDeadline", "activeDeadlineSeconds: 60"],
    ["failurePolicy", onDisruption("FailJob")],
  ])("is reported with the cause %s", (cause, fields) => {
    expect(failuresOf(job(fields))).toMatchObject([{ of: "job/default/work", cause, amount: 1 }]);
  });

  it("is not reported if its podFailurePolicy ignores the evictions", () => {
    expect(failuresOf(job(`backoffLimit: 2, ${onDisruption("Ignore")}`))).toEqual([]);
  });

  it("is counted with the other runs of its CronJob, unless the CronJob replaced it", () => {
    const cronJob = (schedule: string, fields: string): string =>
      `{ apiVersion: batch/v1, kind: CronJob, ${META}, spec: { ${schedule}, jobTemplate: { spec: ${jobSpec(fields)} } } }`;
    const [row, ...others] = failuresOf(cronJob('schedule: "1,11 * * * *"', "backoffLimit: 2")) ?? [];
    expect([row, others]).toMatchObject([
      { of: "cronjob/default/work", cause: "disruptions", amount: 2 },
      [],
    ]);
    expect((row?.untilUs ?? 0) - (row?.fromUs ?? 0)).toBeCloseTo(10 * MINUTE, -8);
    expect(
      failuresOf(cronJob('schedule: "*/5 * * * *", concurrencyPolicy: Replace', "backoffLimit: 9")),
    ).toEqual([]);
  });

  it("is in the verdict, and turns a PASS into a WARN", () => {
    const objective = { metric: "podsPendingAtEnd", of: "cluster", atMost: 5 };
    const { verdict } = summaryOf(inputOf([runOf(job("backoffLimit: 2"))], [objective]));
    expect(verdict.status).toBe("warn");
    expect(verdict.detail).toMatch(/^Job work .*2m.*backoffLimit/);
    expect([verdict.headline, verdict.detail?.split(". ")[0]]).toMatchSnapshot();
  });
});
