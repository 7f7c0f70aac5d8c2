import { describe, expect, it } from "vitest";
import { canChallenge, lacksFixedTimes } from "../../src/assessment/challenge/scope.ts";
import {
  type Excused,
  plannedRequirements,
  requiredSurvivals,
} from "../../src/capacity/plan-requirements.ts";
import { poolPlacement } from "../../src/capacity/pool-placement.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import type { Version } from "../../src/experiments/input/derived-scenario.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import type { Objective } from "../../src/scenario/objectives.ts";
import type { ScenarioSpec } from "../../src/scenario/schema/scenario.ts";
import { type Partly, partly, SERVICE } from "../hand-made.ts";
import { app, company } from "../outages/company.ts";
import { demandWith } from "./demands.ts";

const OBJECTS = [...app("web", 1), ...app("batch", 1)];
const LOSS = { name: "outage", kind: "power", scope: { centre: "a" }, at: "2m" };
const SCENARIO = company(1, OBJECTS, { failures: [LOSS] });

describe("the requirements of planned.yaml", () => {
  /** The plan reserves capacity for web, and none for batch. */
  function requirementsOf(
    spec: Partly<ScenarioSpec>,
    survive: Survival[],
    excused?: Excused[],
    racks: object[] = [],
  ) {
    const part = {
      objects: SCENARIO.model.objects,
      demand: () => demandWith({}, [{ name: "default/web", cpu: 1 }]),
    };
    return plannedRequirements(
      partly({
        opened: { parsed: { scenario: { spec } } },
        cluster: { survive, parts: [part] },
        model: { topology: { racks } },
      }),
      excused,
    );
  }

  it("name a rack's loss only if there are racks", () => {
    expect(requirementsOf({}, ["anyNode", "anyRack"], [])).toEqual({ recoverFrom: ["anyNode"] });
    expect(requirementsOf({}, ["anyRack"], [], [{}])).toEqual({ recoverFrom: ["anyRack"] });
  });

  it("excuse no outage under a loss from which the user requires a recovery", () => {
    const excused: Excused[] = [
      { kind: "service", of: SERVICE, under: "anyNode" },
      { kind: "service", of: SERVICE, under: "anyCentre" },
    ];
    expect(
      requirementsOf({ requirements: { recoverFrom: ["anyNode"] } }, ["anyNode", "anyCentre"], excused),
    ).toEqual({
      recoverFrom: ["anyNode", "anyCentre"],
      except: [{ of: SERVICE, harms: ["service"], under: ["anyCentre"] }],
    });
    expect(requirementsOf({ requirements: {} }, ["anyNode"], excused)).toEqual({});
  });

  it("promise nothing about outages that were not simulated", () => {
    const workload = { traffic: [{}] };
    expect(requirementsOf({ workload }, ["anyNode"]).except).toEqual([
      { of: "*", harms: ["service", "quorum", "data", "down"], under: ["anyNode"] },
    ]);
    expect(requirementsOf({ workload }, []).except).toEqual([{ of: "*", harms: ["down"] }]);
    expect(requirementsOf({ workload, requirements: {} }, []).except).toBeUndefined();
    expect(requirementsOf({}, []).except).toBeUndefined();
  });

  it("let a workload without reserved capacity wait even if nothing is lost", () => {
    const plan = { allowPending: ["default/batch-*"] };
    expect(requirementsOf({ plan }, [], [])).toEqual({
      ...plan,
      recoverFrom: [],
      except: [{ of: "deployment/default/batch", harms: ["pending"] }],
    });
    expect(requirementsOf({ plan }, ["anyNode"], [])).toEqual({ ...plan, recoverFrom: ["anyNode"] });
  });
});

it.each<[NonNullable<ScenarioSpec["requirements"]>, Survival[] | undefined]>([
  [{}, undefined],
  [{ recoverFrom: ["anySite"] }, ["anySite"]],
  [{ recoverFrom: ["anyNode", "anySite"], capacityWithout: { city: "50%" } }, ["anyNode"]],
])("with the requirements %j, a plan survives %j", (requirements, expected) => {
  expect(requiredSurvivals(partly({ requirements }))).toEqual(expected);
});

describe("the placement for one pool", () => {
  const NONE_PENDING: Objective = { metric: "podsPendingAtEnd", of: "cluster", atMost: 0 };

  it.each<[object | undefined, Objective[], boolean]>([
    [undefined, [], false],
    [undefined, [{ metric: "rto", of: "cluster", atMost: 0 }, NONE_PENDING], true],
    [
      undefined,
      [
        { ...NONE_PENDING, metric: "rto" },
        { ...NONE_PENDING, atMost: 1 },
        { ...NONE_PENDING, of: SERVICE },
        { ...NONE_PENDING, under: ["anyNode"] },
      ],
      false,
    ],
    [{ recoverFrom: ["anyCentre"] }, [], true],
    [{ recoverFrom: ["anyNode"] }, [], false],
    [{ capacity: "50%" }, [], false],
    [{ except: [{ of: "*", harms: ["pending"] }] }, [], false],
  ])(
    "with the requirements %j and the objectives %j needs a node for every pod: %s",
    async (requirements, objectives, isStrict) => {
      const placement = await poolPlacement(
        company(1, OBJECTS, { failures: [LOSS], requirements }),
        objectives,
      );
      expect(placement?.all.losses({})).toMatchObject([{ name: "centre a", nodes: ["a-w-0"] }]);
      expect(placement?.strict.losses({})).toHaveLength(Number(isStrict));
    },
  );

  it.each([{ for: "1m" }, { kind: "isolate" }])(
    "takes a failure with %j for no lasting loss",
    async (fields) => {
      const placement = await poolPlacement(company(1, OBJECTS, { failures: [{ ...LOSS, ...fields }] }), []);
      expect(placement?.all.losses({})).toEqual([]);
    },
  );

  it.each<Partly<Model>>([
    { actors: [{}] },
    { arrivals: [{}] },
    { rollouts: [{}] },
    { autoscaling: { nodes: { autoscaler: {} } } },
  ])("cannot follow a run with %j", async (fields) => {
    expect(
      await poolPlacement(
        { ...SCENARIO, model: { ...SCENARIO.model, ...partly<Partial<Model>>(fields) } },
        [],
      ),
    ).toBeUndefined();
  });
});

describe("a failure with random times", () => {
  const fixed = SCENARIO.model;
  const random: Model = {
    ...fixed,
    failures: fixed.failures.map((one) => ({ ...one, occurrence: partly({}) })),
  };
  const versions = [fixed, random].map((model) =>
    partly<Version>({ compiled: { model, evidence: {} }, objectives: [] }),
  );

  it("cannot be challenged, which leaves a gap", () => {
    expect(versions.map(canChallenge)).toEqual([true, false]);
    expect(versions.map(lacksFixedTimes)).toEqual([false, true]);
  });
});
