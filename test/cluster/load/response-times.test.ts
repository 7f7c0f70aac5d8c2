import { afterEach, describe, expect, it, vi } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { RunOptions } from "../../../src/cluster/model/model.ts";
import { deferredExponential } from "../../../src/cluster/network/rules/durations.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import type { Mapping } from "../fuzz/combinations/draft.ts";
import { compiledOf } from "../scenarios.ts";
import { busyScenario, workloadOf } from "./busy-scenarios.ts";

const WORKLOAD = {
  objects: [...workloadOf("web", 2), ...workloadOf("api", 2)],
  calls: [{ from: "deployment/default/web", to: "default/api" }],
  load: [{ busy: "20%" }],
};

function runOf(options: RunOptions, spec: Mapping = {}) {
  const { model, policies } = compiledOf(busyScenario(WORKLOAD, { horizon: "90s", ...spec }));
  const bins = vi.spyOn(Object.getPrototypeOf(deferredExponential(1)), "bins", "get");
  bins.mockClear();
  const { metrics, digest } = simulate(model, present(policies[0], "there is a policy"), 0, options);
  const times = metrics.filter(({ metric }) => metric.startsWith("responseTime"));
  return { digest, times, binsRead: bins.mock.calls.length };
}

afterEach(() => vi.restoreAllMocks());

describe("a run whose response times are not read", () => {
  it("computes no distribution of a queue, behaves the same, and has the same slowest response", () => {
    const whole = runOf({});
    expect(whole.times).toHaveLength(4);
    expect(whole.binsRead).toBeGreaterThan(0);
    const times = whole.times.filter(({ metric }) => metric === "responseTimeMax");
    expect(runOf({ responseTimes: false })).toEqual({ digest: whole.digest, times, binsRead: 0 });
  });

  it("still measures them for an objective", () => {
    const spec = { objectives: [{ metric: "responseTimeP99", of: "service/default/web", atMost: "1ms" }] };
    const { times } = runOf({ responseTimes: false }, spec);
    expect(times).toHaveLength(4);
    expect(times).toEqual(runOf({}, spec).times);
  });
});
