/** Compares a whole challenge that looks for a FAIL first with its reference, which takes no shortcut and keeps no such order. */
import { describe, expect, it } from "vitest";
import { type AssessOptions, challengeAlone } from "../../../src/assessment/assess.ts";
import type { CertainFail } from "../../../src/assessment/challenge/certain-fail.ts";
import { assessUnderOtherLosses } from "../../../src/assessment/challenge/challenge.ts";
import { KeptSamples } from "../../../src/assessment/challenge/kept-samples.ts";
import { lossesToTry } from "../../../src/assessment/choice/policies/assess-policies.ts";
import { present } from "../../../src/base/assert.ts";
import { app } from "../../outages/company.ts";
import { countWork } from "../../work/count-work.ts";
import { LUCKY } from "../../work/jobs.ts";
import { shopOf } from "../states/shops.ts";
import { limitSamples } from "./few-samples.ts";
import { isCentreLoss, openedOf, rto, specOf, spread, ZONE } from "./support.ts";

limitSamples(12, { afterHistory: 6 });

const WEB = "deployment/default/web";

/** A new cluster has a pod in each of two centres. After the outage of one, both can be in the other. */
const AT_RISK = specOf(
  app("web", 2, { pod: spread("web", ZONE, "ScheduleAnyway") }),
  { horizon: "1h", objectives: [rto(WEB)] },
  { load: [{ of: WEB, busy: "20%" }] },
  { a: 1, b: 1 },
);

/** Six pods carry 1.6 cores at night. At noon it is 4.8, which the four that a centre leaves cannot. */
const AT_THE_PEAK = shopOf([
  { name: "web", replicas: 6, cores: 1.6, shape: { daily: { peak: 3, at: "12h" } } },
]);

async function challengeOf(spec: object, options: Omit<AssessOptions, "workers">) {
  const { opened, version } = await openedOf(spec, true);
  const fails: (CertainFail & { simulations: number })[] = [];
  const { result, ...work } = await countWork((simulationsSoFar) =>
    challengeAlone({ ...version, opened, purpose: "verdict" }, "full", {
      workers: 0,
      isWanted: isCentreLoss,
      ...(!options.unoptimised && {
        onFail: (found) => fails.push({ ...found, simulations: simulationsSoFar() }),
      }),
      ...options,
    }),
  );
  return { record: present(result, "nothing interrupts it"), fails, work };
}

it("finds the same risk after a history, with shorter trials, if nothing fails", async () => {
  const reference = await challengeOf(AT_RISK, { unoptimised: true });
  const fast = await challengeOf(AT_RISK, { endsAtFail: true });
  expect(reference.record.findings.risks.map(({ history }) => history)).toEqual([
    expect.not.stringMatching(/^new$/),
  ]);
  expect(fast.record).toEqual(reference.record);
  expect(fast.fails).toEqual([]);
});

describe.each([
  ["on a placement", LUCKY, { isOfPlacement: true }],
  ["in a state", AT_THE_PEAK, { state: { name: "peak" } }],
])("a FAIL %s", (_, spec, where) => {
  it("is told before the rest is tried, which then finds the same, or is left out", async () => {
    const reference = await challengeOf(spec, { unoptimised: true });
    const [whole, ended] = [await challengeOf(spec, {}), await challengeOf(spec, { endsAtFail: true })];
    expect(whole.record).toEqual(reference.record);

    const first = present(whole.fails[0], "the scenario fails");
    expect(first).toMatchObject({ ...where, missed: { miss: { of: WEB } } });
    expect(first.simulations).toBeLessThan(whole.work.simulations);
    expect(reference.record.chosenRuns).toContainEqual(first.chosen);

    expect(ended.record.chosenRuns).toEqual(reference.record.chosenRuns);
    expect(ended.record.findings.searches).toMatchObject([{ hasEndedAtFail: true }]);
    expect(ended.record.findings.risks.map(({ history }) => history)).toEqual(["new"]);
    expect(ended.work.timelessSchedulingCycles).toBeLessThan(whole.work.timelessSchedulingCycles);
  });
});

it("does not take a miss of the mean on one placement for a FAIL", async () => {
  const spec = { ...LUCKY, objectives: [rto(WEB, { over: "mean" })] };
  const { record, fails } = await challengeOf(spec, { endsAtFail: true });
  expect(record.findings.risks).toMatchObject([{ history: "new" }]);
  expect(record.findings.searches).toEqual([{ policy: "default" }]);
  expect(fails).toEqual([]);
});

it("finds the same under other losses with the samples of the challenge as with new ones", async () => {
  const objects = [...app("other", 4, { cpu: 3 }), ...app("web", 1, { cpu: 5 })];
  const failures = [{ name: "a-lost", kind: "power", scope: { centre: "a" }, at: "3m" }];
  const spec = specOf(
    objects,
    { failures, objectives: [rto(WEB, { atMost: "8m" })] },
    {},
    { a: 1, b: 1, c: 1, d: 1 },
  );
  const { opened, version } = await openedOf(spec, false);
  const subject = { ...version, opened, purpose: "comparison" } as const;
  const both = async (keptSamples: KeptSamples | undefined) => {
    const record = await challengeAlone(subject, "full", { workers: 0, keptSamples });
    const tried = await countWork(() =>
      assessUnderOtherLosses(subject, lossesToTry(version), { workers: 0, keptSamples }),
    );
    return { results: { record, tried: tried.result }, cycles: tried.timelessSchedulingCycles };
  };
  const [fast, reference] = [await both(new KeptSamples()), await both(undefined)];
  expect(reference.results.tried?.trials[0]?.searched.some(({ sampledRuns }) => sampledRuns)).toBe(true);
  expect(fast.results).toEqual(reference.results);
  expect(fast.cycles).toBe(0);
  expect(reference.cycles).toBeGreaterThan(0);
});
