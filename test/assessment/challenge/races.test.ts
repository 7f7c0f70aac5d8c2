/** Tests how often the search simulates a shortage whose victim depends on the order of the replacements. */
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { type PlaceExposure, type Screening, WEIGHTS } from "../../../src/assessment/challenge/exposures.js";
import type { FailureFamily } from "../../../src/assessment/challenge/failure-families.js";
import { FamilySearch, type PlacementTrial } from "../../../src/assessment/challenge/search.js";
import type { TrialResult } from "../../../src/assessment/challenge/trials.js";

const of = "deployment/default/web";

function search(isRace: boolean, samples: number, losingRun: number, runsMax = Infinity) {
  const exposure: PlaceExposure = {
    key: "web",
    of,
    workloads: [of],
    kind: "unplaced",
    count: 2,
    size: 2,
    amount: 1,
    weight: WEIGHTS.fatal,
    isRace,
  };
  const one = new FamilySearch(
    { aimedAt: () => ({ own: { name: "a lost" } }) } as unknown as FailureFamily,
    { of: () => new Map([["a", [exposure]]]) } as unknown as Screening,
  );
  one.offer(range(samples).map(() => ({ history: "new", clusters: [] })));
  const findings: PlacementTrial[] = [];
  for (let next = one.next(); next !== undefined && findings.length < runsMax; next = one.next()) {
    const misses = findings.length + 1 === losingRun ? [{ failure: "a lost", of }] : [];
    findings.push(one.record(next, { misses, run: {} } as unknown as TrialResult, next.placement, 0));
  }
  return {
    runs: findings.length,
    culprits: findings.flatMap(({ culprits }) => culprits).length,
    untried: one.untried(),
  };
}

describe("the search for placements", () => {
  it.each([
    ["clears a certain shortage by one harmless run", false, 20, 5, 1, 0],
    ["finds a race that only the fifth run loses", true, 20, 5, 5, 1],
    ["clears a race after eight harmless runs", true, 20, 9, 8, 0],
    ["tries each placement of a rare race", true, 3, 9, 3, 0],
  ])("%s", (_, isRace, samples, losingRun, runs, culprits) => {
    expect(search(isRace, samples, losingRun)).toEqual({ runs, culprits, untried: [] });
  });

  it("reports a race as untried if the limit on runs ends its trials early", () => {
    expect(search(true, 20, 5, 4).untried).toContainEqual({ of, failure: "a lost" });
  });
});
