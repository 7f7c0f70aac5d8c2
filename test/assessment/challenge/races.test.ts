/** Tests how often the search simulates a shortage whose victim depends on the order of the replacements. */
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { culpritsOf } from "../../../src/assessment/challenge/culprits.ts";
import { type PlaceExposure, WEIGHTS } from "../../../src/assessment/challenge/exposures.ts";
import type { FailureFamily } from "../../../src/assessment/challenge/failure-families.ts";
import type { Screening } from "../../../src/assessment/challenge/screening.ts";
import { FamilySearch, type PlacementTrial } from "../../../src/assessment/challenge/search.ts";
import type { TrialResult } from "../../../src/assessment/challenge/trials.ts";
import { placementFields } from "../../../src/assessment/challenge/witness.ts";
import type { OpenedScenario } from "../../../src/experiments/input/open-scenario.ts";
import { partly, QUIET_RUN } from "../../hand-made.ts";

const of = "deployment/default/web";
const FAMILY = { aimedAt: () => ({ turn: { name: "a lost" } }) } as unknown as FailureFamily;

function trialsOf(
  isRace: boolean,
  samples: number,
  losingRun: number,
  runsMax = Infinity,
  daemonRun?: object,
) {
  const exposure: PlaceExposure = {
    key: "web",
    place: "a",
    of,
    workloads: [of],
    kind: daemonRun ? "preempted" : "unplaced",
    count: 2,
    size: 2,
    amount: 1,
    weight: daemonRun ? WEIGHTS.role : WEIGHTS.fatal,
    isRace,
  };
  const familySearch = new FamilySearch(FAMILY, {
    exposuresOf: () => new Map([["a", [exposure]]]),
  } as unknown as Screening);
  familySearch.offer(range(samples).map(() => ({ history: "new", clusters: [] })));
  const trials: PlacementTrial[] = [];
  for (
    let next = familySearch.next();
    next !== undefined && trials.length < runsMax;
    next = familySearch.next()
  ) {
    const misses = trials.length + 1 === losingRun ? [{ failure: "a lost", of }] : [];
    trials.push(
      familySearch.record(
        next,
        { misses, run: { ...QUIET_RUN, ...daemonRun } } as unknown as TrialResult,
        next.placement,
        0,
      ),
    );
  }
  return { trials, familySearch };
}

function search(...parameters: Parameters<typeof trialsOf>) {
  const { trials, familySearch } = trialsOf(...parameters);
  return {
    runs: trials.length,
    culprits: trials.flatMap(({ culprits }) => culprits).length,
    untried: familySearch.untried().map(({ suspect }) => suspect.of),
  };
}

describe("the search for placements", () => {
  it.each([
    ["clears a certain shortage by one harmless run", false, 20, 5, 1, 0],
    ["finds a race that only the fifth run loses", true, 20, 5, 5, 1],
    ["finds a race that only the twentieth run loses", true, 40, 20, 20, 1],
    ["clears a race after 24 harmless runs", true, 40, 25, 24, 0],
    ["tries each placement of a rare race", true, 3, 9, 3, 0],
  ])("%s", (_, isRace, samples, losingRun, runs, culprits) => {
    expect(search(isRace, samples, losingRun)).toEqual({ runs, culprits, untried: [] });
  });

  it.each([
    ["once if that does no harm", [{ of, facts: { pending: {} } }], 1],
    ["eight times if the scheduler finds other victims", [], 8],
  ])("tries the preemption of a DaemonSet's pod %s", (_, conditions, runs) => {
    expect(search(true, 20, 20, Infinity, { conditions })).toEqual({ runs, culprits: 0, untried: [] });
  });

  it("gives each run of a race a seed of its own, which its witness repeats", () => {
    const files = partly<OpenedScenario>({ parsed: { scenario: { spec: {} } } });
    const seedsOf = (isRace: boolean) =>
      trialsOf(isRace, 3, 9).trials.map(({ placement }) => placementFields(files, placement).seed);
    expect(new Set(seedsOf(true)).size).toBe(3);
    expect(seedsOf(false)).toEqual([undefined]);
  });

  it("reports a race as untried if the limit on runs ends its trials early", () => {
    expect(search(true, 20, 5, 4).untried).toContain(of);
  });

  it("gives a race for some pods 24 runs with seeds of their own, from the highest amount down", () => {
    const race = {
      key: "race",
      place: "a",
      of: "cluster",
      kind: "unplaced",
      weight: WEIGHTS.role,
      isRace: true,
    };
    const amounts = range(40).map((index) => (index < 38 ? 1 : 2));
    const exposuresOf = ({ clusters: [amount] }: { clusters: number[] }) =>
      new Map([["a", [{ ...race, amount }]]]);
    const familySearch = new FamilySearch(FAMILY, { exposuresOf } as unknown as Screening);
    familySearch.offer(amounts.map((amount) => ({ history: "new", clusters: [amount as never] })));
    const trials: PlacementTrial[] = [];
    for (let next = familySearch.next(); next !== undefined; next = familySearch.next())
      trials.push(
        familySearch.record(
          next,
          { misses: [], run: QUIET_RUN } as unknown as TrialResult,
          next.placement,
          0,
        ),
      );
    expect(trials.map(({ suspects }) => suspects[0]?.amount)).toEqual([2, 2, ...range(22).map(() => 1)]);
    expect(new Set(trials.map(({ placement }) => placement.runSeed)).size).toBe(24);
    expect(familySearch.untried()).toEqual([]);
  });

  it.each([
    ["some pods once", WEIGHTS.role, 1],
    ["all pods 24 times", WEIGHTS.fatal, 24],
  ])("after a FAIL, tries a race for %s", (_, weight, runs) => {
    const race = { key: "race", place: "a", of, kind: "unplaced", amount: 1, weight, isRace: true };
    const screening = { exposuresOf: () => new Map([["a", [race]]]) } as unknown as Screening;
    const familySearch = new FamilySearch(FAMILY, screening);
    familySearch.offer(range(30).map(() => ({ history: "new", clusters: [] })));
    familySearch.stopRepeatingPartialRaces();
    let count = 0;
    for (let next = familySearch.next(); next !== undefined; next = familySearch.next(), count++)
      familySearch.record(next, { misses: [], run: QUIET_RUN } as unknown as TrialResult, next.placement, 0);
    expect([count, familySearch.untried()]).toEqual([runs, []]);
  });

  it.each([
    ["fullCapacity", "pods"],
    ["availability", "crowded"],
  ])("blames a miss of %s on the exposure %s", (metric, kind) => {
    const suspects = [
      partly<PlaceExposure>({ kind: "crowded", workloads: [of], weight: WEIGHTS.role }),
      partly<PlaceExposure>({ kind: "pods", workloads: [of], weight: WEIGHTS.partial }),
    ];
    const result = { misses: [{ of, objective: { metric } }], run: QUIET_RUN } as unknown as TrialResult;
    expect(culpritsOf(suspects, result, 0)).toMatchObject([{ kind }]);
  });

  it("still tries the most crowded placement after the runs of a race have cleared less crowded ones", () => {
    const common = { place: "a", of, workloads: [of], count: 2, size: 2 };
    const race = { ...common, key: "web", kind: "unplaced", amount: 1, weight: WEIGHTS.fatal, isRace: true };
    const placements = range(4).map((index) => ({ history: "new" as const, clusters: [], seed: `${index}` }));
    const exposuresOf = ({ seed }: { seed: string }) => {
      const amount = Number(seed) + 1;
      const crowded = { ...common, key: "crowded", kind: "crowded", amount, weight: WEIGHTS.role };
      return new Map([["a", amount < 4 ? [race, crowded] : [crowded]]]);
    };
    const familySearch = new FamilySearch(FAMILY, { exposuresOf } as unknown as Screening);
    familySearch.offer(placements);
    for (let next = familySearch.next(); next !== undefined; next = familySearch.next())
      familySearch.record(next, { misses: [], run: QUIET_RUN } as unknown as TrialResult, next.placement, 0);
    expect(familySearch.untried()).toEqual([]);
  });
});
