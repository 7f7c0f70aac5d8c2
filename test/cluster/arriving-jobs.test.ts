import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { specOf, textOf } from "../assessment/challenge/support.ts";
import { compiledOf } from "./scenarios.ts";

it.each([
  [0, 2],
  [1, 3],
])("retries an arriving Job of one pod up to a backoffLimit of %i", (backoffLimit, completed) => {
  const containers = [{ name: "main", image: "report", resources: { requests: { cpu: "8" } } }];
  const template = { spec: { restartPolicy: "Never", containers } };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "report" },
    spec: { backoffLimit, template },
  };
  const arrivals = [{ job: "job.yaml", process: { poisson: "1/s" }, count: 3, duration: "5m" }];
  const failures = [{ kind: "power", scope: { centre: "a" }, at: "2m" }];
  const spec = specOf(
    [],
    { warmUp: "0s", horizon: "20m", failures, workload: { arrivals } },
    {},
    { a: 1, b: 2 },
  );
  const { model, policies } = compiledOf(textOf(spec), { "job.yaml": JSON.stringify(job) });
  const { metrics } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  expect(metrics.find(({ metric }) => metric === "jobsCompleted")?.value).toBe(completed);
});
