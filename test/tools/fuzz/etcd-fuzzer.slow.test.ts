/** Runs a sample of `npm run fuzz:etcd` and checks that the fuzzer detects every injected bug. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { randomPlan } from "../../../tools/fuzz/generate.ts";
import { BUG_NAMES, type BugName, type FuzzPlan } from "../../../tools/fuzz/plan.ts";
import { executePlan } from "../../../tools/fuzz/run.ts";
import { shrink } from "../../../tools/fuzz/shrink.ts";
import { addResults, EMPTY_RESULT, runBatch } from "../../../tools/fuzz/task.ts";

const RUNS = 20;
const SHRINK_TRIES = 60;

/**
 * For each bug that can be injected, the seeds to try (`from` up to but excluding `to`) and a correctness
 * rule. At least one of these fuzz runs must report a violation of that rule.
 */
const CAUGHT: Readonly<
  Record<BugName, { readonly from: number; readonly to: number; readonly rule: string }>
> = {
  "read-without-index": { from: 1, to: 3, rule: "linearizability" },
  "commit-without-majority": { from: 1, to: 3, rule: "Committed Is Durable" },
  "lost-fsync": { from: 1, to: 4, rule: "Nothing Durable Is Lost" },
  "double-vote": { from: 1, to: 4, rule: "One Vote per Term" },
  "wiped-member": { from: 1, to: 4, rule: "Terms Never Fall" },
  "lease-not-extended": { from: 1, to: 5, rule: "lease-safety" },
  "key-outlives-lease": { from: 1, to: 6, rule: "lease-keys" },
  "watch-skips-after-snapshot": { from: 86, to: 90, rule: "watch-resumable" },
};

function caughtBy(name: BugName): FuzzPlan {
  const { from, to, rule } = CAUGHT[name];
  for (let seed = from; seed < to; seed++) {
    const plan = randomPlan(String(seed), name);
    if (executePlan(plan).finding?.rule === rule) return plan;
  }
  throw new Error(`${name} was not found with seeds ${from} to ${to - 1}`);
}

describe("the etcd fuzzer", () => {
  it(`finds no violation in ${RUNS} runs, each with at least one minute, five faults and 200 operations`, () => {
    const result = runBatch({}, { from: 1, to: 1 + RUNS });
    expect(result.findings).toEqual([]);
    expect(result.undecided).toBe(0);
    expect(result.operationsFewest).toBeGreaterThanOrEqual(200);
    expect(result.simulatedUs).toBeGreaterThanOrEqual(RUNS * 60 * SECOND);
    for (let seed = 1; seed <= RUNS; seed++) {
      const { faults, faultsEndUs } = randomPlan(String(seed));
      expect(faults.length).toBeGreaterThanOrEqual(5);
      expect(faultsEndUs).toBeGreaterThanOrEqual(60 * SECOND);
    }
    for (const transition of [
      "leader elected",
      "snapshot installed",
      "log truncated",
      "member removed",
      "lease expired",
    ])
      expect(result.counts.turns[transition], transition).toBeGreaterThan(0);
  }, 60_000);

  for (const name of BUG_NAMES)
    it(`finds the injected bug "${name}"`, () => {
      expect(caughtBy(name).plant).toBe(name);
    }, 30_000);

  it("shrinks a failing run to a few faults, and the shrunk plan still fails after a JSON round trip", () => {
    const plan = caughtBy("double-vote");
    const rule = CAUGHT["double-vote"].rule;
    const fails = (candidate: FuzzPlan): boolean => executePlan(candidate).finding?.rule === rule;
    const { plan: short } = shrink(plan, fails, SHRINK_TRIES);
    expect(short.faults.length).toBeLessThanOrEqual(2);
    expect(short.model.members.length).toBeLessThan(plan.model.members.length);
    expect(short.clients.length).toBe(0);
    const read = JSON.parse(JSON.stringify(short)) as FuzzPlan;
    expect(executePlan(read).finding).toEqual(executePlan(short).finding);
    expect(shrink(plan, fails, SHRINK_TRIES).plan).toEqual(short);
  }, 60_000);

  it("finds no violation in the same plan without the injected bug", () => {
    const { plant, ...withoutBug } = caughtBy("read-without-index");
    expect(plant).toBe("read-without-index");
    expect(executePlan(withoutBug).finding).toBeUndefined();
  }, 30_000);

  it("gives the same result for a run regardless of its batch", () => {
    const whole = runBatch({}, { from: 11, to: 15 });
    const parts = [3, 0, 2, 1].map((i) => runBatch({}, { from: 11 + i, to: 12 + i }));
    expect(parts.reduce(addResults, EMPTY_RESULT)).toEqual(whole);
  }, 30_000);
});
