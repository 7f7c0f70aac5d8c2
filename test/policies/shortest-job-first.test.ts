import { expect, it } from "vitest";
import type { PolicyJob } from "../../src/policies/framework/jobs.ts";
import { shortestJobFirst } from "../../src/policies/research/shortest-job-first.ts";
import { partly } from "../hand-made.ts";

const MODEST = partly<PolicyJob>({ priority: 0, requestedUs: 20, runTimeUs: 15 });
const OVERSTATED = partly<PolicyJob>({ priority: 0, requestedUs: 50, runTimeUs: 5 });
const URGENT = partly<PolicyJob>({ priority: 1, requestedUs: 90, runTimeUs: 90 });

it.each([
  [{}, [URGENT, MODEST, OVERSTATED]],
  [{ times: "actual" }, [URGENT, OVERSTATED, MODEST]],
])("ShortestJobFirst with %j sorts by priority, and then by length", (args, expected) => {
  const { jobRules } = shortestJobFirst.create(args, partly({}));
  expect([OVERSTATED, MODEST, URGENT].sort(jobRules?.queueSort)).toEqual(expected);
});
