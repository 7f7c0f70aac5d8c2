/** Compares a challenge with its reference, which makes every paired run and finds every shortage. */
import { expect, it } from "vitest";
import { challengePlacements } from "../../../src/assessment/challenge/placements.ts";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { app } from "../../outages/company.ts";
import { countWork } from "../../work/count-work.ts";
import { RUNBOOK } from "../../work/jobs.ts";
import { isCentreLoss, openedOf, rto, specOf } from "./support.ts";

async function bothChallengesOf(spec: object) {
  const { opened, version } = await openedOf(spec, true);
  const { model, policies } = version.compiled;
  const policy = present(policies[0], "a scenario has a policy");
  const runs = model.failures.map((failure, index) =>
    isCentreLoss(failure) ? simulate(model, policy, index) : undefined,
  );
  const options = { workers: 0, isWanted: isCentreLoss, known: (index: number) => runs[index] };
  const challenge = (unoptimised: boolean) =>
    countWork(() =>
      challengePlacements(opened, version, { ...options, depth: "full", purpose: "comparison", unoptimised }),
    );
  return [await challenge(false), await challenge(true)] as const;
}

it("finds the same risks, fixes and chosen runs under load and a runbook, with fewer simulations", async () => {
  const [fast, reference] = await bothChallengesOf(RUNBOOK);
  expect(reference.result?.risks).not.toEqual([]);
  expect(fast.result).toEqual(reference.result);
  expect(fast.simulations).toBeLessThan(reference.simulations);
});

it.each([
  [
    "an objective for one centre",
    [rto("deployment/default/web", { atMost: "8m", under: [{ centre: "a" }] })],
  ],
  ["no objective, where only counting skips losses", []],
])("finds the same shortages with %s", async (_, objectives) => {
  const objects = [...app("other", 4, { cpu: 3 }), ...app("web", 1, { cpu: 5 })];
  const spec = specOf(objects, { objectives }, {}, { a: 1, b: 1, c: 1, d: 1 });
  const [fast, reference] = await bothChallengesOf(spec);
  expect(reference.result?.simulations).toBeGreaterThan(0);
  expect(fast.result).toEqual(reference.result);
  expect(fast.timelessSchedulingCycles).toBeLessThan(reference.timelessSchedulingCycles);
});
