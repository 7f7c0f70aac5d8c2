/** Tests which placements the search simulates and what it blames, on hand-made exposures and results. */
import { describe, expect, it } from "vitest";
import type { OwnRunBaseline, OwnRunBaselines } from "../../../src/assessment/challenge/baselines.ts";
import { type PlaceExposure, WEIGHTS } from "../../../src/assessment/challenge/exposures.ts";
import type { FailureFamily } from "../../../src/assessment/challenge/failure-families.ts";
import { familiesToTry } from "../../../src/assessment/challenge/passes.ts";
import { FamilySearch } from "../../../src/assessment/challenge/search.ts";
import type { TrialResult } from "../../../src/assessment/challenge/trials.ts";
import { witnessFile } from "../../../src/assessment/challenge/witness.ts";
import { distinctMisses } from "../../../src/assessment/challenge/witnessed-risks.ts";
import { present } from "../../../src/base/assert.ts";
import type { SampledPlacement } from "../../../src/placement/sampling/samples.ts";
import { causeRow, failureModel, type Partly, partly, QUIET_RUN, SERVICE, seconds } from "../../hand-made.ts";

/** The amount of each subject's exposure. */
type Amounts = Partial<Record<keyof typeof WEIGHT_OF, number>>;

const WEIGHT_OF = { web: WEIGHTS.fatal, cart: WEIGHTS.fatal, db: WEIGHTS.role, batch: WEIGHTS.partial };
const FAILURE = { turn: failureModel("power", []), targets: [], scope: undefined };

function searchOf(offered: readonly Amounts[], own: readonly Amounts[] = [], inAll = false) {
  const exposures = new Map<SampledPlacement, PlaceExposure[]>();
  const placementOf = (amounts: Record<string, number>): SampledPlacement => {
    const placement: SampledPlacement = { history: "new", clusters: [] };
    const all = Object.entries(WEIGHT_OF).map(([of, weight]) =>
      partly<PlaceExposure>({ key: of, of, workloads: [of], weight, amount: amounts[of] ?? 0 }),
    );
    exposures.set(placement, all.filter(({ amount }) => amount > 0).reverse());
    return placement;
  };
  const search = new FamilySearch(
    partly({ aimedAt: () => FAILURE }),
    partly({ exposuresOf: (placement) => new Map([["a", exposures.get(placement) ?? []]]) }),
  );
  const placements = offered.map(placementOf);
  search.clear(own.map(placementOf), inAll);
  search.offer(placements);
  const step = (result: Partly<TrialResult> = {}, actual?: Amounts) => {
    const next = present(search.next(), "a placement is left");
    const { culprits } = search.record(
      next,
      partly({ run: QUIET_RUN, misses: [], ...result }),
      actual ? placementOf(actual) : next.placement,
      seconds(100),
    );
    return { index: placements.indexOf(next.placement), blamed: culprits.map(({ of }) => of) };
  };
  return { search, step };
}

const [MET, MISSED, UNBOUNDED] = [
  { isBounded: true, isOpen: true },
  { isBounded: true, isOpen: false },
  { isBounded: false, isOpen: false },
];

it.each<[string, (Partly<OwnRunBaseline> | undefined)[], boolean, boolean]>([
  ["meets an objective", [MET], true, true],
  ["misses every objective already", [MISSED], false, false],
  ["has no objective", [UNBOUNDED], true, false],
  ["has not been simulated", [undefined], true, true],
  ["has one of several failures that meets an objective", [MISSED, MET], true, true],
])("a family that %s is tried in a new cluster or after its history", async (_, baselines, ...expected) => {
  const family = partly<FailureFamily>({ failures: baselines.map(() => failureModel("power", [])) });
  const known = partly<OwnRunBaselines>({
    ifKnown: async (failure) => baselines[family.failures.indexOf(failure)] as OwnRunBaseline | undefined,
  });
  const kept = [
    await familiesToTry([family], known, "inNewCluster"),
    await familiesToTry([family], known, "afterHistory"),
  ];
  expect(kept.map(({ length }) => length > 0)).toEqual(expected);
});

describe("the search", () => {
  it.each<[string, Amounts[], string[], number[]]>([
    ["clears milder placements by the worst", [{ web: 1 }, { web: 3 }, { web: 2 }], [], [1]],
    ["clears several suspects in one run", [{ web: 1 }, { db: 1 }, { web: 1, db: 1 }], [], [2]],
    ["starts with the most dangerous", [{ batch: 9 }, { db: 5 }, { web: 1 }], [], [2, 1, 0]],
    ["does not repeat a miss", [{ web: 1 }, { web: 1 }], ["web"], [0]],
    [
      "tries a masked suspect without the culprit",
      [{ web: 1, db: 1 }, { web: 1, db: 1 }, { db: 1 }],
      ["web"],
      [0, 2],
    ],
    ["does not try a minor masked suspect again", [{ web: 1, batch: 1 }, { batch: 1 }], ["web"], [0]],
  ])("%s", (_, offered, missed, order) => {
    const { search, step } = searchOf(offered);
    expect(order.map(() => step({ misses: missed.map((of) => ({ of })) }).index)).toEqual(order);
    expect([search.next(), search.untried()]).toEqual([undefined, []]);
  });

  it.each([false, true])("tries what only some of the own runs had if all must have it (%s)", (inAll) => {
    expect(searchOf([{ web: 1 }], [{ web: 1 }, {}], inAll).search.next() !== undefined).toBe(inAll);
  });

  it("reports a serious suspect as untried after two runs that had another placement", () => {
    const { search, step } = searchOf([{ db: 1, batch: 1 }, { db: 1, batch: 1 }, { db: 1 }]);
    step({}, {});
    step({}, {});
    expect(search.next()).toBeUndefined();
    expect(search.untried()).toMatchObject(
      new Array(3).fill({ suspect: { of: "db" }, candidate: { place: "a" } }),
    );
    search.drop(FAILURE);
    expect(search.untried()).toEqual([]);
  });
});

describe("a missed RTO of 60s after a failure at 100s is blamed on", () => {
  const cause = (object: string, until: number, fields = {}) =>
    causeRow("nodeFailure", 100, until, { object, ...fields });

  it.each([
    ["what outlasts the bound", [cause("web", 160), cause("db", 161)], ["db"]],
    ["what lasts until the end", [cause("db", 120, { ongoing: true })], ["db"]],
    ["each serious cause", [cause("batch", 200), cause("db", 200), cause("web", 200)], ["web", "db"]],
    ["a minor cause if there is no other", [cause("batch", 200)], ["batch"]],
    ["the backends of a callee", [cause("service/shop/db", 200)], ["db"]],
    [
      "the heaviest suspect if the Service has no cause",
      [cause("db", 200, { of: "service/shop/db" })],
      ["web"],
    ],
  ])("%s", (_, causes, expected) => {
    const run = { causes, backends: { "service/shop/db": ["db"] } };
    const misses = [{ of: SERVICE, objective: { metric: "rto", atMost: 60 } }];
    expect(searchOf([{ web: 1, db: 1, batch: 1 }]).step({ run, misses }).blamed).toEqual(expected);
  });
});

it.each([
  ["new", { needsHistory: true }],
  ["upgrade", {}],
] as const)("a risk with the history %s lists each miss once", (history, mark) => {
  const [web, db] = [
    { failure: "power", of: "web" },
    { failure: "power", of: "db" },
  ];
  expect(
    distinctMisses([
      { misses: [web], placement: { history } },
      { misses: [web, db], placement: { history: "upgrade" } },
    ]),
  ).toEqual([web, { ...db, ...mark }]);
});

it("witnesses of the same name get different files", () => {
  const taken = new Set<string>();
  expect(
    ["shop", "test", "demo"].map((namespace) =>
      witnessFile(`deployment/${namespace}/web`, "zone EU_1", taken),
    ),
  ).toEqual(["risks/web-in-eu-1.yaml", "risks/web-in-eu-1-2.yaml", "risks/web-in-eu-1-3.yaml"]);
});
