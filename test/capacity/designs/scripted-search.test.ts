/** Tests the search for a design and for its fixes without simulations: a function says how each trial ends. */

import { afterAll, describe, expect, it, vi } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { challenged, challengedChoice } from "../../../src/capacity/designs/challenged-choice.ts";
import { improvedAnswer, improvedNearest } from "../../../src/capacity/designs/improvement.ts";
import { DesignSearch } from "../../../src/capacity/designs/search.ts";
import type { Sizer } from "../../../src/capacity/designs/sizes.ts";
import { conflictIn, tradeOffsOf } from "../../../src/capacity/designs/trade-offs.ts";
import type { DesignTrial } from "../../../src/capacity/designs/trial.ts";
import { LAST_STAGE, type TrialCase, type TrialRunner } from "../../../src/capacity/designs/trial-runner.ts";
import type { DiagnosedNeed } from "../../../src/remedies/fixes/fix.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { partly } from "../../hand-made.ts";
import { PORTAL, rto, searchOf } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Only a grace period above the default can be shortened. */
const controlPlane = {
  price: 0.1,
  etcd: { members: { a: 2, b: 1 } },
  controllerManager: { nodeMonitorGracePeriod: "80s" },
};

/** Today, centre a has three nodes. The RTO must be at most 300s. */
const { basis, goal } = await searchOf(workspace, {
  objectives: [rto("5m", ["anyNode"])],
  spec: { controlPlane },
});

/** What a trial has: the nodes of centre a, and whether two of the known fixes are applied. */
type Tried = { nodes: number; lost: string; stage: string; grace: boolean; tolerations: boolean };

/** Returns the RTO in seconds, or says that a pod stays Pending. */
type Script = (tried: Tried) => number | "pending";

/** Each design is sized to more nodes than the one before it: 3 for today's, and then 10, 20 and so on. */
function scripted(script: Script) {
  const log: Tried[] = [];
  const trialOf = ({ scenario: { spec }, failure, stage }: TrialCase): DesignTrial => {
    const text = JSON.stringify(spec);
    const nodes = spec.topology?.sites?.[0]?.centres[0]?.nodePools?.[0]?.count ?? 0;
    const tried = {
      nodes,
      stage,
      lost: failure.name,
      grace: /GracePeriod":"50s/.test(text),
      tolerations: /Toleration/.test(text),
    };
    log.push(tried);
    const end = script(tried);
    const [value, left] = end === "pending" ? [0, [{}]] : [end, []];
    return partly({
      failure,
      policy: "default",
      findings: { left },
      judged: { verdicts: [], harms: left.map(() => ({ kind: "pending", of: PORTAL })) },
      recovery: { except: [], capacities: [] },
      summary: [
        { policy: "default", metric: "rto", of: PORTAL, unit: "s", n: 1, censored: 0, runs: [{ value }] },
      ],
    });
  };
  const runner = partly<TrialRunner>({
    expectedRuns: () => 0,
    estimate: () => {},
    casesOf: async (staged) =>
      ["a", "b"].map((name) =>
        partly({ ...staged, failure: { name, classes: ["anyNode"] }, rounds: [{}, {}] }),
      ),
    run: async (cases, _, retrials) =>
      cases.map((one) => {
        const trial = trialOf(one);
        const { grace, tolerations } = present(log.at(-1), "it was just tried");
        const lacking = [
          ...(grace ? [] : ["gracePeriod" as const]),
          ...(tolerations ? [] : ["tolerations" as const]),
        ];
        const situation = {
          subject: "",
          model: basis.model,
          run: partly<DiagnosedNeed["run"]>({ causes: [] }),
          failures: [],
        };
        retrials?.set(one, { trial, needs: () => lacking.map((fix) => ({ fix, ...situation })) });
        return trial;
      }),
  });
  const sized = (count: number) => ({ standing: { "a/app": count, "b/app": 1, "far/app": 1 }, added: {} });
  const raised = vi.fn<Sizer["raised"]>(async (_design, _goal, { standing }) =>
    sized((standing["a/app"] ?? 0) + 1),
  );
  const search: DesignSearch = new DesignSearch(
    basis,
    goal,
    partly({
      bound: async () => 0,
      unluckyToday: async () => undefined,
      raised,
      nodes: async (design) => sized(10 * search.designs.indexOf(design)),
    }),
    runner,
  );
  return { search, log, raised, cheapest: () => search.cheapest(goal.objectives, LAST_STAGE) };
}

describe("the search", () => {
  it("simulates no design that is dearer than the first to pass", async () => {
    const { cheapest, log } = scripted(({ nodes }) => (nodes < 20 ? 301 : 300));
    const { all, best } = await cheapest();
    expect(all.slice(0, 4).map(({ result }) => result)).toEqual(["fails", "fails", "passes", "open"]);
    // Six nodes at 1, and three machines of the control plane at 0.1.
    expect([all[0]?.price, best?.stage]).toEqual([6.3, LAST_STAGE]);
    expect(new Set(log.map(({ nodes }) => nodes))).toEqual(new Set([3, 10, 20]));
  });

  it("first tries the failure that rejected another design, and completes the others on request", async () => {
    const { search, cheapest, log } = scripted(({ nodes, lost }) => (nodes < 20 && lost === "b" ? 400 : 60));
    const rejected = present((await cheapest()).all[1], "there is a second design");
    expect(log.filter(({ nodes }) => nodes === 10)).toMatchObject([{ lost: "b", stage: "centres" }]);
    expect(rejected).toMatchObject({ untried: [{ name: "a" }], misses: [{ failure: "b", value: 400 }] });
    expect(await search.completed(rejected, "sites")).toMatchObject({
      result: "fails",
      stage: "sites",
      untried: [],
      misses: [{}, {}],
    });
  });

  it.each([
    [12, 12, 2],
    [21, 21, 11],
  ])("adds at most ten nodes to a design while pods need %d", async (needed, nodes, raises) => {
    const { cheapest, raised } = scripted((tried) => (tried.nodes < needed ? "pending" : 60));
    expect((await cheapest()).best?.nodes?.standing["a/app"]).toBe(nodes);
    expect(raised).toHaveBeenCalledTimes(raises);
  });

  it("adds no nodes to a design that is also too slow", async () => {
    const { cheapest, raised } = scripted(({ lost }) => (lost === "a" ? "pending" : 400));
    expect((await cheapest()).best).toBeUndefined();
    expect(raised).not.toHaveBeenCalled();
  });

  it("prices a looser bound, and one that is a fifth stricter", async () => {
    const { search, cheapest } = scripted(({ nodes }) => ({ 3: 500, 10: 100, 20: 81 })[nodes] ?? 80);
    const best = present((await cheapest()).best, "a design passes");
    expect(await tradeOffsOf(search, best, () => undefined)).toMatchObject([
      { value: 100, looser: { value: 500 }, stricter: { value: 80 } },
    ]);
  });

  it("names the nearest bound if no design passes", async () => {
    const { search } = scripted(({ nodes }) => (nodes === 20 ? 400 : 900));
    expect(await conflictIn(search, () => undefined)).toMatchObject([
      { objective: 0, relaxed: { value: 400 } },
    ]);
  });
});

describe("a placement that refutes", () => {
  const refutingBelow =
    (count: number): Parameters<typeof challengedChoice>[1] =>
    async ({ nodes }) =>
      partly({
        risks: [{ history: (nodes?.standing["a/app"] ?? 0) < count ? "new" : "upgrade", misses: [{}] }],
      });

  it.each([
    [0, ["passes", "open", "open", "open"]],
    [30, ["fails", "fails", "fails", "passes"]],
    [40, ["passes", "fails", "fails", "fails"]],
  ])("the designs below %d nodes leaves %j", async (count, results) => {
    const { all, best } = await challengedChoice(scripted(() => 60).search, refutingBelow(count));
    expect(all.slice(0, 4).map(({ result }) => result)).toEqual(results);
    expect(best).toBe(all[results.indexOf("passes")]);
  });

  it("a design beside the answer makes it fail too", async () => {
    const { search, cheapest } = scripted(() => 60);
    const design = present((await cheapest()).best, "a design passes");
    expect((await challenged(design, search, async () => [])).result).toBe("passes");
    expect((await challenged(design, search, async () => [partly({ misses: [{}] })])).misses).toMatchObject([
      { kind: "placement" },
    ]);
  });
});

describe("the fixes", () => {
  const [GRACE, TOLERATIONS] = [/GracePeriod/, /tolerationSeconds/].map((name) => ({
    summary: expect.stringMatching(name),
  }));

  it.each<[string, Script, unknown[], number | undefined]>([
    ["are only those that help", ({ grace }) => (grace ? 60 : 100), [GRACE], 60],
    [
      "include one that another delay masks",
      ({ grace, tolerations }) => (grace && tolerations ? 60 : 100),
      [GRACE, TOLERATIONS],
      60,
    ],
    [
      "leave out one that does harm",
      ({ grace, tolerations }) => (tolerations ? 200 : grace ? 60 : 100),
      [GRACE],
      60,
    ],
    ["must gain more than a tenth", ({ grace }) => (grace ? 90 : 100), [], undefined],
    [
      "must hold in every stage",
      ({ grace, stage }) => (!grace ? 100 : stage === "network" ? 400 : 60),
      [],
      undefined,
    ],
  ])("of the answer %s", async (_, script, changes, value) => {
    const { search, cheapest } = scripted(script);
    const best = present((await cheapest()).best, "a design passes");
    const found = await improvedAnswer(best, [partly({ stricter: null })], search, basis);
    expect(found?.reached?.values[0]).toBe(value);
    expect(found?.reached ? found.changes : []).toMatchObject(changes);
    expect(
      await improvedAnswer(best, [partly({ stricter: { assessment: best } })], search, basis),
    ).toBeUndefined();
  });

  it.each([
    [200, 1, 300, false],
    [50, 2, 350, true],
  ])(
    "that save %ds are applied to design %d, if none passes without them",
    async (saved, index, value, stillMisses) => {
      const { search, cheapest } = scripted(
        ({ nodes, grace }) => (({ 3: 600, 10: 500, 20: 400 })[nodes] ?? 900) - (grace ? saved : 0),
      );
      const found = await improvedNearest((await cheapest()).all, search, basis);
      expect(found?.base.design).toBe(search.designs[index]);
      expect(found).toMatchObject({ changes: [GRACE], reached: { values: [value] } });
      expect(found?.reached?.misses.length !== 0).toBe(stillMisses);
    },
  );
});
