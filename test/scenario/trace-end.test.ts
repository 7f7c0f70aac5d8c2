import { describe, expect, it } from "vitest";
import { DAY, HOUR, MINUTE, SECOND } from "../../src/base/units/time.ts";
import { type CompileOverrides, loadScenario } from "../../src/scenario/compile/compile.ts";
import { expectProblems } from "./problems.ts";
import { memory } from "./support.ts";

const HEADER =
  "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time,deletion_time,scheduled_time";

/** The first pod runs from 0 until `lastSeconds`, and the second, which arrives later, for ten seconds. */
function compiled(
  lastSeconds: number,
  fields: string,
  how = "lifetimes: true",
  overrides: CompileOverrides = {},
) {
  const traces = `traces: [{ openb: { nodes: nodes.csv, pods: pods.csv, ${how} } }]`;
  const files = memory({
    "nodes.csv": "sn,cpu_milli,memory_mib,gpu,model\nn1,8000,16384,2,T4\n",
    "pods.csv": `${HEADER}\np1,1000,1024,0,0,,LS,Running,0,${lastSeconds},0\np2,1000,1024,0,0,,LS,Running,100,110,100\n`,
    "s.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: trace }
spec: { horizon: 100d, ${fields}, controlPlane: { mode: ideal }, workload: { ${traces} } }
`,
  });
  return loadScenario("s.yaml", files, overrides);
}

function timesOf(...args: Parameters<typeof compiled>): unknown[] {
  const model = compiled(...args).compiled?.model;
  return [model?.horizonUs, model?.metrics.seriesIntervalUs];
}

describe("endWithTraces", () => {
  it("ends the run in the minute after the last pod, with an interval that suits its length", () => {
    expect(timesOf(610, "endWithTraces: true")).toEqual([11 * MINUTE, 10 * SECOND]);
    expect(timesOf(864_000, "endWithTraces: true")).toEqual([10 * DAY + MINUTE, HOUR]);
    expect(timesOf(610, "endWithTraces: true, metrics: { seriesInterval: 1s }")).toEqual([
      11 * MINUTE,
      SECOND,
    ]);
  });

  it("allows for the longest pod arriving last if the order is random", () => {
    expect(timesOf(610, "endWithTraces: true", "lifetimes: true, shuffled: true")[0]).toBe(12 * MINUTE);
  });

  it("never lengthens the run, and yields to --horizon", () => {
    expect(timesOf(200 * 86_400, "endWithTraces: true")).toEqual([100 * DAY, DAY]);
    expect(timesOf(610, "endWithTraces: true", undefined, { horizonUs: HOUR })[0]).toBe(HOUR);
    expect(timesOf(610, "endWithTraces: false")).toEqual([100 * DAY, 10 * SECOND]);
  });

  it("says so if it has no effect, or leaves no time after the warm-up", () => {
    expectProblems(compiled(610, "endWithTraces: true", "spacing: 1s").problems, [
      { path: "spec.endWithTraces", severity: "warning" },
    ]);
    expectProblems(compiled(610, "endWithTraces: true, warmUp: 1h").problems, [
      { path: "spec.warmUp", mentions: ["11m", "endWithTraces"] },
    ]);
  });
});
