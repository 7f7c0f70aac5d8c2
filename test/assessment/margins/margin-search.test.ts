/** Tests the search for margins without simulations: a function gives the RPO of each run at each lag. */
import { describe, expect, it } from "vitest";
import { findMargins } from "../../../src/assessment/margins/search.ts";
import type { MarginStates } from "../../../src/assessment/margins/states.ts";
import { scenarioWithWorseInput } from "../../../src/assessment/margins/worse-scenario.ts";
import type { StateName } from "../../../src/base/metrics/cluster-state.ts";
import type { CompactRun } from "../../../src/base/metrics/replication.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { constant, failureRow, partly, QUIET_RUN } from "../../hand-made.ts";
import { app, company } from "../../outages/company.ts";
import { openedOf, specOf } from "../challenge/support.ts";

const WEB = "deployment/default/web";
const LOSS = { kind: "power", scope: { centre: "a" }, at: "3m" };

describe("the margin of a lag of 10s", () => {
  const data = [{ of: WEB, writes: "10/s", copies: [{ from: "a", to: "b", mode: "async", lag: "10s" }] }];
  const failures = [0, 1, 2, 3, 4, 5].map((run) => ({ ...LOSS, name: `loss-${run}`, separateRuns: true }));
  const compiled = company(1, app("web", 1), { data, failures, replications: failures.length });

  async function search(
    rpoAt: (lag: number, run: number) => number,
    bounds = [100],
    lagFactors: readonly (readonly [StateName, number])[] = [],
  ) {
    const runAt = (lag: number, replication: number): CompactRun =>
      partly({
        ...QUIET_RUN,
        policy: compiled.policies[0]?.name ?? "",
        replication,
        metrics: [{ metric: "rpo", of: WEB, unit: "s", value: rpoAt(lag, replication) }],
        failures: [failureRow({ failure: `loss-${replication}` })],
        series: { columns: [], rows: [] },
      });
    const tried: { value: number; runs: readonly number[]; mayLengthen: boolean }[] = [];
    const objectives = bounds.map((atMost) => ({ metric: "rpo", of: WEB, atMost, runsFraction: 1 }));
    const original = { compiled, objectives, runs: failures.map((_, run) => runAt(10, run)) };
    const states: MarginStates = {
      exist: lagFactors.length > 0,
      simulate: async (worse, runs) =>
        lagFactors.map(([name, factor]) => ({
          name,
          samples: runs.map((run) => ({ ...runAt(factor * (worse?.value ?? 10), run), distortions: [] })),
        })),
    };
    const found = await findMargins(
      { ...original, spec: partly({}), states },
      async ({ value, mayLengthen }, runs) => {
        tried.push({ value, runs, mayLengthen });
        return runs.map((run) => ({ ...runAt(value, run), distortions: [] }));
      },
    );
    return { found, tried, margin: found[0]?.margins[0] };
  }

  it("is searched in the run with the least to spare, and confirmed in batches", async () => {
    const { tried, margin } = await search((lag, run) => lag + 2 * run);
    expect(tried[0]).toEqual({ value: 90, runs: [5], mayLengthen: true });
    expect(tried.filter(({ runs }) => runs.length > 1)).toMatchObject([
      { value: 90, runs: [5, 4, 3, 2] },
      { value: 90, runs: [1, 0] },
    ]);
    // The next value is higher by 4.5 % of the margin of 80s.
    expect(margin).toMatchObject({
      input: "lag",
      holdsAt: 90,
      missedAt: 93,
      failure: "loss-5",
      used: 0.1111,
    });
  });

  it("continues in the worst run that the confirmation finds, although it lost nothing before", async () => {
    const { tried, margin } = await search((lag, run) => (run < 4 ? lag : run * (lag - 10)));
    expect(tried.find(({ value }) => value < 100)?.runs).toEqual([5]);
    expect(margin?.failure).toBe("loss-5");
    expect(margin?.holdsAt).toBeGreaterThan(29);
    expect(margin?.holdsAt).toBeLessThanOrEqual(30);
  });

  it("holds in the worst of the other states, except those that miss the objective already", async () => {
    const { found, margin } = await search(
      (lag) => lag,
      [100],
      [
        ["lowestScale", 2],
        ["peak", 4],
        ["minReplicas", 20],
      ],
    );
    expect(margin?.holdsAt).toBeGreaterThan(24);
    expect(margin?.holdsAt).toBeLessThanOrEqual(25);
    expect(found[0]?.exceptStates).toEqual(["minReplicas"]);
  });

  it("ends at twice the bound if the lag changes nothing", async () => {
    expect((await search(() => 10)).margin).toMatchObject({
      holdsAt: 10 + 200,
      missedAt: null,
      failure: null,
    });
  });

  it("aims at no loss of more than three days", async () => {
    expect((await search(() => 10, [1e9])).margin?.holdsAt).toBe(10 + 2 * 3 * 86_400);
  });

  it("needs no confirmation if there is nothing to spare", async () => {
    const { tried, margin } = await search((lag) => lag, [10]);
    expect(margin).toMatchObject({ holdsAt: 10, missedAt: 10.1, used: 1 });
    expect(tried).toHaveLength(1);
  });

  it("is given only for objectives that are met, the tightest first", async () => {
    const { found } = await search((lag) => Math.min(lag, 150), [200, 100, 5, 20]);
    expect(found.map(({ objective }) => objective.atMost)).toEqual([20, 100, 200]);
  });

  it("is unknown if the changed scenario is invalid, but hides no other error", async () => {
    const throwing = (error: Error) => (lag: number) => {
      if (lag > 10) throw error;
      return lag;
    };
    const { found } = await search(throwing(new BadInput(["too long", "second line"])));
    expect(found).toMatchObject([{ margins: [], unknown: [{ input: "lag", reason: "too long" }] }]);
    await expect(search(throwing(new Error("bug")))).rejects.toThrow("bug");
  });
});

describe("the length of a run with a worse input", async () => {
  const { opened, version } = await openedOf(
    specOf(app("web", 1), { failures: [LOSS], horizon: "1h" }),
    false,
  );

  /** Returns the horizon, the earliest end and the quiet time before it, in minutes. They were 60, 20 and 5. */
  function minutesWith(before: Partial<Model>, after: Partial<Model>, mayLengthen = true): number[] {
    const model = {
      ...version.compiled.model,
      earlyEnd: { fromUs: 20 * MINUTE, quietUs: 5 * MINUTE },
      ...before,
    };
    const inModel = (own: Model): Model => ({ ...own, ...after });
    const { horizonUs, earlyEnd } = scenarioWithWorseInput(
      opened,
      { ...version.compiled, model },
      { input: partly({ inModel }), value: 1, mayLengthen },
    ).model;
    return [horizonUs, earlyEnd?.fromUs, earlyEnd?.quietUs].map((us = 0) => us / MINUTE);
  }

  const holding = (minutes: number) => ({
    metrics: { ...version.compiled.model.metrics, recoveryHoldUs: minutes * MINUTE },
  });

  it("grows with the time to settle, and never shrinks", () => {
    expect(minutesWith(holding(20), holding(27))).toEqual([67, 27, 12]);
    expect(minutesWith(holding(27), holding(20))).toEqual([60, 20, 5]);
  });

  it("grows by the delay of the last manual action", () => {
    const taking = (us: number) =>
      partly<Partial<Model>>({
        actors: [
          {
            trigger: { kind: "at", timesUs: [0, us] },
            afterUs: constant(us),
            steps: [
              { kind: "wait", forUs: us },
              { kind: "drain", takesUs: constant(us) },
            ],
          },
        ],
      });
    expect(minutesWith(taking(MINUTE), taking(3 * MINUTE))).toEqual([60 + 4 * 2, 20 + 4 * 2, 5]);
  });

  it("leaves at least 15 minutes after the last failure that occurs", () => {
    const failures = version.compiled.model.failures.map((one) => ({
      ...one,
      occurrence: { kind: "at" as const, timesUs: [3, 55, 60].map((at) => at * MINUTE) },
    }));
    expect(minutesWith({ failures }, {})).toEqual([55 + 15, 20, 5]);
  });

  it("stays if the metric depends on it, or if failures have random times", () => {
    expect(minutesWith(holding(20), holding(27), false)).toEqual([60, 20, 5]);
    expect(minutesWith({ ...holding(20), failures: [partly({ occurrence: {} })] }, holding(27))).toEqual([
      60, 20, 5,
    ]);
  });
});
