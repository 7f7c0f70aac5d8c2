import { readFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { doubtsOf } from "../../src/capacity/doubts.js";
import { findPlan } from "../../src/capacity/plan-capacity.js";
import type { JudgedHarm } from "../../src/outages/judgement/harms.js";
import { judge, type ObjectiveMeasurement, type PolicyOutcome } from "../../src/outages/judgement/judge.js";
import type { RequiredRecovery } from "../../src/outages/trial-facts.js";
import { planAnswer } from "../../src/report/plan/answer.js";
import { planOpening } from "../../src/report/plan/opening.js";
import { Workspace } from "../app/cli/harness.js";
import { partly, SERVICE, WEB } from "../hand-made.js";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.js";

describe("a required recovery", () => {
  function resultOf(outcome: Partial<PolicyOutcome>, fields: Partial<RequiredRecovery> = {}) {
    const recovery = {
      allowPending: [],
      standbys: [],
      except: [],
      capacities: [],
      endlessJobs: [],
      ...fields,
    };
    const verdicts = [
      partly<ObjectiveMeasurement>({ objective: { metric: "rto", atMost: 60 }, met: true, value: 5 }),
    ];
    return judge(
      { failure: "a", occurred: [{ name: "a", classes: ["anyCentre"] }], verdicts, ...outcome },
      { objectives: [], recovery },
    ).result;
  }

  const down: JudgedHarm = { kind: "service", of: SERVICE };
  const pending: JudgedHarm = {
    kind: "pending",
    of: WEB,
    pods: 2,
    names: ["shop/web-0", "shop/web-1"],
    cluster: "dr",
  };
  const half: JudgedHarm = { kind: "capacity", of: "cluster", fraction: 0.5 };
  const late: JudgedHarm = {
    kind: "growth",
    of: "cluster",
    steps: [
      { seconds: 0, fraction: 0.5 },
      { seconds: 61, fraction: 1 },
    ],
  };
  const needs = (fraction: number) => ({ capacities: [{ failure: "a", fraction }] });

  it.each<[string, JudgedHarm[], Partial<RequiredRecovery>]>([
    ["missed", [down], {}],
    ["met", [down], { recoverFrom: ["anyNode"] }],
    ["met", [down], { except: [{ of: "service/*" }] }],
    [
      "missed",
      [down],
      { except: [{ of: "*", under: ["anyNode"] }, { of: "*", harms: ["data"] }, { of: WEB }] },
    ],
    ["met", [pending], { allowPending: ["shop/web-*"] }],
    ["missed", [pending], { allowPending: ["shop/web-0"] }],
    ["missed", [pending], { standbys: ["dr"] }],
    ["met", [{ ...pending, isIdle: true }], { standbys: ["dr"] }],
    ["met", [{ ...pending, isCounted: true }, half, late], needs(0.5)],
    ["missed", [pending, half], needs(0.5)],
    ["undecided", [{ ...pending, isOpen: true }], {}],
    ["missed", [pending], needs(0.5)],
    ["missed", [half], { ...needs(0.6), except: [{ of: "*" }] }],
    ["missed", [half], { ...needs(1), allowPending: ["*"] }],
    ["missed", [late], needs(0.6)],
  ])("is %s in case %#", (expected, harms, fields) => {
    expect(resultOf({ harms }, fields)).toBe(expected);
  });

  it("never passes with a stricter capacity what it fails with a looser one", () => {
    const all: JudgedHarm[] = [
      pending,
      { ...pending, isCounted: true },
      half,
      { ...half, fraction: 1 },
      late,
    ];
    for (let subset = 0; subset < 2 ** all.length; subset++)
      for (const fields of [{}, { allowPending: ["*"] }, { except: [{ of: "*" }] }]) {
        const harms = all.filter((_, index) => (subset >> index) & 1);
        const misses = [0, 0.5, 0.6, 0.99, 1].map(
          (part) => resultOf({ harms }, { ...fields, ...needs(part) }) === "missed",
        );
        expect(misses, JSON.stringify([subset, fields])).toEqual(misses.toSorted());
      }
  });

  it.each([
    ["rto", "warn"],
    ["latencyP99", "met"],
  ])("with a simplification that flatters %s is %s", (metric, expected) => {
    expect(
      resultOf({
        doubts: [{ kind: "simplification", name: "", of: WEB, metrics: [metric], text: "", field: "" }],
      }),
    ).toBe(expected);
  });
});

describe("spec.requirements", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  /** Each node holds one pod, although it has the cores for 1.6. */
  function fileWith(
    requirements: object | undefined,
    replicas = 2,
    kind = "Deployment",
    { rollouts, ...spec }: Record<string, unknown> = {},
  ) {
    const containers = [{ name: "web", image: "web", resources: { requests: { cpu: "2500m" } } }];
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    };
    return writeScenario(workspace, { a: [nodePool("app", 1)], b: [nodePool("app", 1)] }, [], {
      horizon: "20m",
      workload: {
        objects: [workloadOf("web", replicas, { containers }, kind), service],
        traffic: [{ service: "default/web", from: { metro: "1/s" } }],
        rollouts,
      },
      failures: [{ kind: "power", scope: { centre: "a" }, at: "2m" }],
      requirements,
      ...spec,
    });
  }

  it.each([
    [{}, 1, "1 pod of web stays Pending"],
    [{ capacity: "60%" }, 1, "only 50 % of the load fits"],
    [{ capacity: "50%" }, 0, "The requirements are met"],
    [{ allowPending: ["default/web-*"] }, 0, "The requirements are met"],
    [{ recoverFrom: ["anyNode"] }, 0, "any node is required, but no such failure occurred"],
    [{ recoverFrom: [{ centre: "c" }] }, 2, "expected a centre"],
    [{ capacityWithout: { city: 0.5 } }, 2, "expected a site"],
    [{ standbys: ["dr"] }, 2, "expected a cluster"],
  ])("%j gives a run the exit code %d", async (requirements, expected, text) => {
    const { code, stdout, stderr } = await workspace.inFolder("run", fileWith(requirements));
    expect([code, (stdout + stderr).replace(/\s+/g, " ")]).toEqual([expected, expect.stringContaining(text)]);
  });

  const rollouts = [{ at: "10m", deployment: "default/web", change: { ready: false } }];
  const power = { kind: "power", scope: { centre: "a" } };

  it.each([
    [[]],
    [[{ kind: "power", scope: { centre: "b" }, at: "2m", for: "10s" }]],
  ])("is missed by a broken rollout beside the failures %j", async (failures) => {
    const file = fileWith({ except: [{ of: "*", harms: ["service"] }] }, 1, "Deployment", {
      rollouts,
      failures,
    });
    const { code, stdout } = await workspace.inFolder("run", file);
    expect([code, stdout]).toEqual([1, expect.stringContaining("web is down")]);
  });

  it("of a plan excuses a rollout that is broken on today's nodes too", async () => {
    const file = fileWith(undefined, 1, "Deployment", { rollouts, failures: [] });
    const plan = await workspace.inFolder("plan", file, "--survive", "anyCentre", "--out", `${file}-plan`);
    const { code } = await workspace.inFolder("run", `${file}-plan/planned.yaml`);
    expect([plan.code, code]).toEqual([0, 0]);
  });

  const late = { kind: "power", scope: { centre: "b" }, timeToFailure: "1130s", timeToRepair: "2m" };
  it.each([
    [[late], 0, "came too late"],
    [[{ ...power, at: "19m" }], 1, "too short"],
    [[late, { ...power, at: "2m" }], 1, "FAIL"],
  ])("does not count a late random failure, but all others: %j", async (failures, expected, text) => {
    const { code, stdout } = await workspace.inFolder("run", fileWith({}, 2, "Deployment", { failures }));
    expect([code, stdout]).toEqual([expected, expect.stringContaining(text)]);
  });

  it.each([{}, { capacity: "60%" }])("%j gets more nodes as its first remedy", async (requirements) => {
    const file = fileWith(requirements);
    const { stdout } = await workspace.inFolder("run", file, "--out", `${file}-out`);
    expect(/Try:.*/.exec(stdout)?.[0]).toContain("Add nodes");
    expect(/"change":"[^"]*/.exec(readFileSync(`${file}-out/report.html`, "utf8"))?.[0]).toContain(
      "Add nodes",
    );
  });

  it("is enough to size one pool", async () => {
    const file = fileWith({});
    const plan = await findPlan(file, { pool: "b/app", max: 3, out: `${file}-plan` }, { workers: 0 });
    expect(plan.report).toMatchObject({ count: 2 });
  });

  it("of a plan has a doubt about the loss of a rack, if there are no racks", async () => {
    const file = fileWith(undefined, 1);
    const options = { survive: ["anyRack", "anyCentre"], out: `${file}-racks` } as const;
    const { report } = await findPlan(file, options, { workers: 0 });
    expect(report.doubts).toContainEqual({ kind: "untriedRecovery", of: "cluster", failures: ["anyRack"] });
  });

  it("gives a plan a warning if it names a failure that the plan does not try", async () => {
    const file = fileWith({ recoverFrom: ["anyCentre", "anyLink"] });
    const { verdict } = planAnswer(await findPlan(file, { out: `${file}-plan` }, { workers: 0 }));
    expect([verdict.status, verdict.detail]).toEqual([
      "warn",
      expect.stringContaining("from any link is required"),
    ]);
  });

  it("keeps a plan from excusing an outage that today's nodes have too", async () => {
    const statusWith = async (requirements?: object) => {
      const file = fileWith(requirements, 1, "StatefulSet");
      return planAnswer(
        await findPlan(file, { survive: ["anyCentre"], max: 1, out: `${file}-plan` }, { workers: 0 }),
      ).verdict.status;
    };
    expect([
      await statusWith(),
      await statusWith({}),
      await statusWith({ except: [{ of: "service/*" }] }),
    ]).toEqual(["warn", "fail", "warn"]);
  });
});

it("a plan knows an objective for some failures in each trial, although each has its own copy", () => {
  const outcomes = ["centre a lost", "centre b lost"].map((failure) =>
    partly<Parameters<typeof doubtsOf>[0][number]>({
      failure,
      occurred: [{ name: failure, classes: ["anyCentre"] }],
      verdicts: [
        {
          objective: { metric: "rto", of: WEB, atMost: 420, under: ["anyCentre"] },
          of: WEB,
          met: true,
          runs: 1,
          missedRuns: 0,
        },
      ],
      doubts: [{ kind: "uncoveredOutage", of: "service/default/web", workloads: [WEB] }],
    }),
  );
  expect(doubtsOf(outcomes, undefined)).toEqual([]);
});

it("a plan names the simplification on which its trials relied, once", () => {
  const doubt = {
    kind: "simplification",
    name: "n",
    of: WEB,
    metrics: ["rto"],
    text: "disks move",
    field: "disks",
  } as const;
  const outcomes = ["centre a lost", "centre b lost"].map((failure) => ({
    failure,
    verdicts: [],
    doubts: [doubt],
  }));
  const doubts = doubtsOf(outcomes, partly<RequiredRecovery>({ except: [] }));
  const wording = { sentences: [], notes: [], sentenceOf: () => undefined };
  expect(planOpening({ result: "warn", reasons: doubts }, {}, wording).warnings).toEqual([
    expect.stringContaining("disks move (disks)"),
  ]);
});

it.each([
  [true, "untested", ["wasDown"]],
  [false, "missed", ["objective"]],
])("a failure during a step's outage, with an RTO objective that is met: %s, is %s", (met, result, kinds) => {
  const objective = { metric: "rto", of: WEB, atMost: 20 };
  const outcome = partly<Parameters<typeof judge>[0]>({
    verdicts: [{ objective, of: WEB, met, runs: 1, missedRuns: Number(!met) }],
    doubts: [{ kind: "wasDown", of: "service/default/web", unlessMissed: [WEB] }],
  });
  const judgement = judge(outcome, { objectives: [] });
  expect([judgement.result, judgement.reasons.map(({ kind }) => kind)]).toEqual([result, kinds]);
});
