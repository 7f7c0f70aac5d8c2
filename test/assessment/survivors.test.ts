import { describe, expect, it } from "vitest";
import { withSurvivors } from "../../src/assessment/survivors.ts";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { HOUR, MINUTE } from "../../src/base/units/time.ts";
import type { StateLoad } from "../../src/outages/survivor-types.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import { partly, seconds } from "../hand-made.ts";
import { app, company } from "../outages/company.ts";
import { inputOf, type Run, runOf } from "../report/hand-made-runs.ts";

const [WEB, SERVICE] = ["deployment/default/web", "service/default/web"];

function modelOf(shape?: object) {
  const traffic = [{ service: "default/web", from: { city: "10/s" }, shape }];
  return company(1, app("web", 3), {}, { traffic, load: [{ of: WEB, busy: "50%" }] }).model;
}
const CONSTANT = modelOf();

/** The failure begins at 60s. The users send 10 requests a second. */
function survivorsOf(more: Partial<Run>, model = CONSTANT, isLasting = false, stateLoads: StateLoad[] = []) {
  const requests = [{ of: SERVICE, sent: 5400, answered: 5400, failed: 0, waiting: 0 }];
  const run = runOf(0, [{ name: "web", seconds: 50, isLasting }], {
    requests,
  });
  const input = inputOf([run], [], { trialFacts: trialFactsOf({ model, evidence: {} }) });
  const { recovery } = withSurvivors(
    {
      ...input,
      placements: partly({ stateLoads }),
      runs: [{ ...run, backends: { [SERVICE]: [WEB] }, ...more }],
    },
    model,
  );
  return recovery?.[0]?.failures[0]?.survivors;
}

function refused(
  failedRequests: number,
  from: number,
  until: number,
  more: Partial<CauseRow> = {},
): CauseRow {
  const period = { fromUs: seconds(from), untilUs: seconds(until), ongoing: false };
  return partly<CauseRow>({
    kind: "nodeFailure",
    effect: "overload",
    object: WEB,
    of: SERVICE,
    failedRequests,
    ...period,
    ...more,
  });
}

describe("an overload of the survivors", () => {
  it.each<[string, CauseRow[], object]>([
    ["needs a second's worth of requests", [refused(9, 100, 110)], { kind: "carried" }],
    ["is not another cause", [refused(500, 60, 110, { effect: "deadEndpoint" })], { kind: "carried" }],
    ["is not one before the failure", [refused(500, 0, 60)], { kind: "carried" }],
    [
      "lasts while any of its causes does",
      [refused(60, 100, 400), refused(50, 300, 450, { kind: "retryStorm", effect: "direct" })],
      { kind: "overloaded", of: WEB, seconds: 350 },
    ],
    [
      "does not last because of the few requests that a queue always refuses",
      [refused(500, 100, 400), refused(1.5, 400, 600, { ongoing: true })],
      { kind: "overloaded", of: WEB, seconds: 300 },
    ],
    [
      "is only reported while fewer requests fail than in an outage",
      [refused(25, 100, 600, { ongoing: true })],
      { kind: "carried", failingFraction: expect.closeTo(0.005, 3) },
    ],
    [
      "can last until the end",
      [refused(500, 100, 600, { ongoing: true })],
      { kind: "overloaded", of: WEB, seconds: 500, isLasting: true },
    ],
  ])("%s", (_, causes, load) => {
    expect(survivorsOf({ causes })).toEqual({ load });
  });

  it("shows in the response times of users without a timeout", () => {
    const metrics = [measurement("responseTimeMax", SERVICE, 30)];
    expect(survivorsOf({ metrics })?.load).toEqual({ kind: "overloaded", of: SERVICE });
  });

  it("is not ruled out by a run in which requests keep failing", () => {
    expect(survivorsOf({}, CONSTANT, true)?.load).toEqual({ kind: "notRecovered" });
  });

  it("is not ruled out for a workload without a load model", () => {
    const api = "deployment/default/api";
    expect(survivorsOf({ backends: { [SERVICE]: [WEB, api] } })?.withoutLoad).toEqual([api]);
  });
});

it.each([
  [MINUTE, "tried"],
  [12 * HOUR, "untried"],
])("a daily peak at %d µs is %s by a failure at 1m", (atUs, peak) => {
  const model = modelOf({ daily: { peak: 3, at: `${atUs / MINUTE}m` } });
  expect(survivorsOf({}, model)?.peak).toBe(peak);
});

it.each<[Partial<StateLoad>, object]>([
  [{}, { load: { kind: "carried" }, peak: "tried" }],
  [{ isPeak: false }, { load: { kind: "carried" }, peak: "untried" }],
  [{ policy: "other" }, { load: { kind: "carried" }, peak: "untried" }],
  [{ load: { kind: "tooFewCores" } }, { load: { kind: "tooFewCores" }, state: "peak", peak: "tried" }],
])("a run in another state with %j gives %j", (fields, expected) => {
  const model = modelOf({ daily: { peak: 3, at: "12h" } });
  const atPeak = {
    policy: "default",
    failure: "lost",
    state: "peak",
    isPeak: true,
    load: { kind: "carried" },
  } as const;
  expect(survivorsOf({}, model, false, [{ ...atPeak, ...fields }])).toEqual(expected);
});
