import { describe, expect, it } from "vitest";
import type { FailureRow } from "../../../src/base/metrics/replication.ts";
import { recoveryMetrics } from "../../../src/cluster/results/recovery-time.ts";
import { failureRow, modelWith, seconds, stagesAt, valuesOf, WEB } from "../../hand-made.ts";

const { horizonUs } = modelWith();

describe("the recovery metrics of a workload", () => {
  const capacity = (lostPods: number, full: number | null) => ({
    capacity: { lostPods, missingPods: 0, fullUs: full && seconds(full), spans: [] },
  });
  const metricsOf = (...rows: Partial<FailureRow>[]) => recoveryMetrics(rows.map(failureRow), horizonUs);

  it("have the stages of its worst failure", () => {
    const worst = { rtoUs: seconds(60), stages: stagesAt({ evicted: 45, recovered: 60 }) };
    const equal = { rtoUs: seconds(60), stages: stagesAt({ evicted: 1 }) };
    expect(valuesOf(metricsOf({}, worst, equal))).toEqual({ [`rto ${WEB}`]: 60, [`rto.evicted ${WEB}`]: 45 });
  });

  it.each<[string, Partial<FailureRow>[], number | string | undefined]>([
    ["the longest", [capacity(1, 70), capacity(1, 20)], 70],
    ["a lower bound once pods stay missing", [capacity(1, null), capacity(1, 20)], ">= 900"],
    ["absent if no pod was lost", [capacity(0, 0)], undefined],
    ["absent for arriving pods", [{ ...capacity(1, null), workload: "arrival/jobs" }], undefined],
  ])("have a time to full capacity that is %s", (_, rows, expected) => {
    const found = metricsOf(...rows).filter(({ metric }) => metric === "fullCapacity");
    expect(Object.values(valuesOf(found))).toEqual(expected === undefined ? [] : [expected]);
  });

  it.each<[Partial<FailureRow>, true | undefined]>([
    [{}, undefined],
    [{ scope: "" }, true],
    [{ rtoUs: null, censored: true }, true],
    [capacity(1, 5), undefined],
    [{ rtoUs: 1 }, undefined],
    [{ minShare: 0.995 }, undefined],
  ])("with %j say that it is untouched: %s", (fields, untouched) => {
    expect(metricsOf({ ...capacity(0, 0), rtoUs: 0, minShare: 1, ...fields })[0]?.untouched).toBe(untouched);
  });
});
