/** Tests the verification of node counts with a fake simulator. Each node has 4 CPUs, and 8 pods request one each. */

import { describe, expect, it } from "vitest";
import type { ExcusableHarm } from "../../src/assessment/plan/loss.ts";
import type { LossCase, TrialLoss } from "../../src/assessment/plan/trials.ts";
import type { LossFindings } from "../../src/capacity/findings.ts";
import type { SimulatorSetup } from "../../src/capacity/loss-simulator.ts";
import { Planner, type PlanTask } from "../../src/capacity/plan.ts";
import { prove } from "../../src/capacity/proof.ts";
import { type Proof, Verifier } from "../../src/capacity/verifier.ts";
import type { Counts } from "../../src/placement/pools/counts.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { DB, type Partly, partly, SERVICE, TOPOLOGY, WEB } from "../hand-made.ts";
import { objectsOf } from "../kube/helpers.ts";
import { workloadOf } from "../small-scenario.ts";

const NAMES = ["a/web", "b/web", "c/web"];
const countsOf = (text: string): Counts =>
  Object.fromEntries(NAMES.map((name, index) => [name, Number(text[index])]));
const textOf = (counts: Counts): string => NAMES.map((name) => counts[name]).join("");

/** Counts are written as one digit for each of the centres a, b and c. */
function plannerOf(now = "110", task: Partial<PlanTask> = {}, prices = [1, 1, 1]): Planner {
  const objects = objectsOf(JSON.stringify(workloadOf("web", 8)));
  const cluster = new PlanCluster(
    { topology: TOPOLOGY, objects },
    { profiles: [defaultProfile()], survive: [] },
  );
  const pools = NAMES.map((name, index) => ({
    name,
    min: 0,
    max: 9,
    price: prices[index] ?? 1,
    group: name,
  }));
  return new Planner(cluster, { pools, ratios: [], now: countsOf(now), ...task });
}

describe("the placement of node counts", () => {
  const limited = (min: number, max: number) => ({
    pools: NAMES.map((name) => ({ name, min, max, price: 1, group: name })),
  });

  it("tries one node fewer once in each pool that is above its minimum", () => {
    const oneLess = plannerOf("111", limited(1, 9)).oneLess(countsOf("212"));
    expect(oneLess.map(({ counts, answer }) => `${textOf(counts)} ${answer.fits}`)).toEqual([
      "112 true",
      "211 true",
    ]);
  });

  it.each([
    ["310", limited(0, 9), { "a/web": 1, "b/web": 0 }],
    ["100", limited(0, 9), { "a/web": 2 }],
    ["500", limited(3, 4), { "a/web": 3 }],
    ["100", limited(0, 1), { "a/web": null }],
  ])("finds the minimum of each pool that has nodes in %s, within its limits", (now, task, expected) => {
    expect(plannerOf(now, task).alone()).toEqual(expected);
  });

  it.each([
    ["110", 2 * 2 + 10],
    ["710", 7 + 10],
  ])("gives a pool without a maximum ample nodes, from %s", (now, max) => {
    expect(plannerOf(now, limited(0, Number.POSITIVE_INFINITY)).space.pools[0]?.max).toBe(max);
  });

  it("rejects counts that break a rule although the pods fit", () => {
    const planner = plannerOf("110", { keepsZones: true });
    expect(planner.answer(countsOf("200"))).toMatchObject({
      fits: false,
      left: [],
      rule: "a node in centre b",
    });
    expect(planner.answer(countsOf("100"))).not.toHaveProperty("rule");
    expect(["110", "011"].map((counts) => planner.fits(countsOf(counts)))).toEqual([true, false]);
  });

  it("remembers its trials, the largest that failed, and the cheapest that passed within the limits", () => {
    const planner = plannerOf("110", limited(0, 2));
    for (const counts of ["000", "100", "222", "300", "220"]) planner.answer(countsOf(counts));
    const improved = (bound: number) =>
      planner.improved({ counts: null, cost: 0, bound, proven: false, tried: 0, worseWithMore: [] });
    expect(planner.trials().map(({ counts }) => textOf(counts))).toEqual(["000", "100", "222", "300", "220"]);
    expect(planner.largestFailure().left).toHaveLength(4);
    expect([improved(3), improved(4)]).toMatchObject([
      { counts: countsOf("220"), cost: 4, proven: false },
      { proven: true },
    ]);
  });
});

describe("the proof of a plan", () => {
  /** Returns the result, and the counts in the order in which they were simulated. */
  async function proofOf(
    start: string,
    passes: (counts: string) => boolean,
    failure: Partly<Proof> | ((counts: string) => Partly<Proof>) = {},
    planner = plannerOf(),
    proven = false,
  ) {
    const tried: string[] = [];
    const verify: Verifier["verify"] = async (counts, _, isQuick) => {
      tried.push(`${textOf(counts)}${isQuick ? " quickly" : ""}`);
      const details = typeof failure === "function" ? failure(textOf(counts)) : failure;
      const proof = partly<Proof>({
        met: passes(textOf(counts)),
        expected: true,
        left: [{ pod: "p" }],
        ...details,
      });
      return { proofs: [proof], otherSeeds: 0, setAside: [], outagesAsToday: [] };
    };
    const result = await prove(
      countsOf(start),
      { proven },
      planner,
      partly<Verifier>({
        verify,
        witness: async () => undefined,
        bottlenecks: async () => [],
        simulator: { simulations: 0, isValid: async () => true },
      }),
    );
    return { ...result, counts: textOf(result.counts), tried };
  }
  const atLeast = (nodes: number) => (counts: string) =>
    [...counts].reduce((sum, digit) => sum + Number(digit), 0) >= nodes;

  it("shows that one node fewer fails in each pool", async () => {
    const { tried, proofs, settled } = await proofOf("110", atLeast(2));
    expect([tried, settled]).toEqual([["110", "010 quickly", "100 quickly"], true]);
    expect(proofs.slice(1)).toMatchObject(
      ["a/web", "b/web"].map((pool) => ({ pool, met: false, expected: false })),
    );
  });

  it("keeps fewer nodes if they pass both the simulation and the placement", async () => {
    expect(await proofOf("210", () => true)).toMatchObject({
      counts: "110",
      tried: ["210", "110", "010 quickly", "100 quickly"],
      proofs: [{ met: true }],
    });
  });

  it.each<[string, Partial<PlanTask>]>([
    ["is at its minimum", { pools: NAMES.map((name) => ({ name, min: 1, max: 9, price: 1 })) }],
    ["is in a ratio", { ratios: [countsOf("111")] }],
    ["is the last of its zone", { keepsZones: true }],
  ])("does not shrink a pool that %s", async (_, task) => {
    expect((await proofOf("111", () => true, {}, plannerOf("111", task))).tried).toEqual(["111"]);
  });

  it("adds twice as many nodes each time, to the smallest pools in use, and then shrinks again", async () => {
    const { tried, counts } = await proofOf("110", atLeast(9));
    expect([tried.slice(0, 5), counts]).toEqual([["110", "210", "220", "330", "550"], "450"]);
  });

  it("starts again with one node when another cluster lacks nodes", async () => {
    const planner = plannerOf();
    planner.poolsFor = (_, clusters) => (clusters?.includes("main") ? [1, 0, 0] : [0, 1, 0]);
    const failure = (counts: string) => ({ clusters: [counts.startsWith("5") ? "dr" : "main"] });
    const { tried } = await proofOf("110", atLeast(7), failure, planner);
    expect(tried.slice(0, 5)).toEqual(["110", "210", "310", "510", "520"]);
  });

  it.each<[string, Partly<Proof>, Planner, string[]]>([
    ["outside the lost centre", { lost: "centre a" }, plannerOf(), ["120", "130"]],
    ["to an emptied zone if no pod is Pending", { left: [] }, plannerOf("111"), ["111", "211"]],
    ["to the cheapest pool, but only the first time", {}, plannerOf("110", {}, [2, 1, 1]), ["120", "220"]],
  ])("adds nodes %s", async (_, failure, planner, expected) => {
    expect((await proofOf("110", atLeast(4), failure, planner)).tried.slice(1, 3)).toEqual(expected);
  });

  it("searches again after an exhaustive search, unless an objective was missed", async () => {
    const second = async (failure: Partly<Proof>) =>
      (await proofOf("200", (counts) => counts !== "200", failure, plannerOf("110", {}, [1, 1.5, 9]), true))
        .tried[1];
    expect([await second({}), await second({ missed: ["rto"] })]).toEqual(["110", "300"]);
  });

  it("gives up at a failure that no nodes would fix, and at the limits, unless today's nodes pass", async () => {
    expect(await proofOf("110", () => false, { hopeless: "why" })).toMatchObject({
      hopeless: "why",
      settled: true,
      tried: ["110"],
    });
    expect(await proofOf("110", () => false)).toMatchObject({ counts: "999", settled: false });
    expect(await proofOf("110", (counts) => counts === "002", {}, plannerOf("002"))).toMatchObject({
      counts: "002",
      settled: true,
    });
  });
});

describe("the simulations of one set of counts", () => {
  const LOSSES = ["a", "b"].map((name) =>
    partly<TrialLoss>({
      name: `centre ${name}`,
      scope: "centre",
      rounds: 1,
      failure: name === "b" ? { standsFor: 2 } : {},
    }),
  );
  const OUTAGE: ExcusableHarm = { kind: "service", of: SERVICE, key: "outage", replication: 3 };
  const MISS: ExcusableHarm = {
    kind: "objective",
    key: "rto",
    replication: 0,
    detail: "too slow",
    objective: { metric: "rto", of: WEB },
    missedBy: [WEB],
    metBy: [],
  };

  /** Returns the verification, and each case that was simulated with the planned nodes as `seed loss`. */
  async function verificationOf(
    found: (one: LossCase) => Partly<LossFindings> | false,
    first?: string,
    isQuick?: boolean,
  ) {
    const verifier = new Verifier(
      plannerOf(),
      partly<SimulatorSetup>({ opened: { parsed: { scenario: { spec: {} } } }, execution: {} }),
    );
    const cases = new Set<string>();
    Object.assign(verifier.simulator, {
      losses: async () => LOSSES,
      isValid: async () => true,
      save: async (_: LossCase, replication: number) => `replay ${replication}`,
      findings: async (one: LossCase) => {
        if (textOf(one.counts) === "200") cases.add(`${one.seed}${one.loss?.name.at(-1) ?? ""}`);
        return partly<LossFindings>({
          replications: 8,
          steps: 1,
          left: [],
          stranded: [],
          harms: [],
          outcomes: [],
          detail: "",
          arrangement: "",
          replicas: new Map(),
          ...found(one),
        });
      },
    });
    const verification = await verifier.verify(countsOf("200"), first, isQuick);
    return { ...verification, cases: [...cases].join(" "), last: verification.proofs.at(-1) };
  }

  it("repeat the losses for each new placement, up to 24 runs without a loss", async () => {
    expect(await verificationOf(({ seed }) => ({ arrangement: `${seed === 2}` }))).toMatchObject({
      cases: "0 0a 0b 1 2 2a 2b",
      otherSeeds: 2,
      proofs: [
        { lost: undefined, met: true, expected: true },
        { lost: "centre a" },
        { lost: "centre b", standsFor: 2 },
      ],
    });
  });

  it("use fewer seeds if the runs are long, and none in a quick check", async () => {
    // The ten runs of a seed take 10/8 of the events of the eight runs without a loss.
    const seedsAt = async (steps: number) => (await verificationOf(() => ({ steps }))).otherSeeds;
    expect([await seedsAt(600_000), await seedsAt(600_001)]).toEqual([1, 0]);
    const quick = await verificationOf(() => false, "centre b", true);
    expect([quick.otherSeeds, ...quick.proofs.map(({ lost }) => lost)]).toEqual([
      0,
      "centre b",
      undefined,
      "centre a",
    ]);
  });

  it.each<[string, Partly<LossFindings>, Partly<Proof>]>([
    [
      "Pending pods",
      {
        lacksPods: true,
        left: [{ pod: "p", workload: DB }],
        replication: 2,
        binding: "cpu",
        harms: [OUTAGE],
      },
      {
        detail: expect.stringMatching(/^1 pod .*Pending/),
        workloads: ["shop/db"],
        binding: "cpu",
        replay: "replay 2",
      },
    ],
    [
      "stranded pods",
      { lacksPods: true, stranded: [[WEB, 2]], replication: 1 },
      { detail: expect.stringMatching(`^2 .*${WEB}`), replay: "replay 1" },
    ],
    [
      "a cause that no nodes fix",
      { lacksPods: true, cause: "no leader", isHopeless: true },
      { detail: "no leader", hopeless: "with centre a lost, no leader", missed: [] },
    ],
    [
      "a new outage",
      { harms: [OUTAGE] },
      {
        detail: expect.stringContaining("shop/web"),
        outages: [{ kind: "service", of: SERVICE }],
        replay: "replay 3",
      },
    ],
    ["a newly missed objective", { harms: [MISS] }, { detail: "too slow", missed: [`rto of ${WEB}`] }],
  ])("stop at %s", async (_, findings, expected) => {
    const { proofs, last } = await verificationOf(
      ({ loss, isToday }) => loss === LOSSES[0] && !isToday && findings,
    );
    expect([proofs.length, last]).toMatchObject([2, { met: false, lost: "centre a", ...expected }]);
    expect(last?.detail).toMatchSnapshot();
    const optional = ["binding", "hopeless", "missed", "outages"].filter(
      (key) => last !== undefined && key in last,
    );
    expect(
      optional.filter(
        (key) => !(key in expected) && !(key === "missed" && findings.replication === undefined),
      ),
    ).toEqual([]);
  });

  it("accept what today's nodes and more nodes have too", async () => {
    expect(await verificationOf(({ loss }) => loss !== undefined && { harms: [OUTAGE, MISS] })).toMatchObject(
      {
        last: { met: true },
        setAside: [MISS, MISS],
        outagesAsToday: [{ of: SERVICE, lost: "centre a" }],
      },
    );
  });
});
