import { expect, it } from "vitest";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { unappliedObjectivesOf } from "../../src/capacity/unapplied-objectives.ts";
import { withoutFailureNames } from "../../src/capacity/variant.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { openedOf, specOf } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";

const DB = "statefulset/default/db";
const RPO = { metric: "rpo", of: DB, atMost: "0s" };
const PENDING = { metric: "podsPendingAtEnd", atMost: 0 };
const FAILURES = [
  { name: "site-fire", kind: "power", scope: { centre: "a" }, at: "3m", separateRuns: true },
  { name: "site-blackout", kind: "power", scope: { centre: "b" }, at: "3m", for: "4m", separateRuns: true },
];
const BLACKOUT = { metrics: [], failures: ["site-blackout"], advisedLosses: ["anyCentre"] };
const onMetric = (metric: string, loss: Survival) => ({
  metrics: [metric],
  failures: [],
  advisedLosses: [loss],
});

async function unapplied(objective: object, survive: Survival[], failures: object[]) {
  const spec = specOf(app("db", 3, { kind: "StatefulSet" }), {
    applications: { rules: [{ of: DB, profile: "patroni" }] },
    data: [{ of: DB, writes: "10/s" }],
    failures,
    objectives: [objective],
  });
  const { opened } = await openedOf(spec, false);
  return unappliedObjectivesOf(opened, survive);
}

it.each<[object, Survival[], object | undefined]>([
  [RPO, [], onMetric("rpo", "anyCentre")],
  [RPO, ["anyNode"], undefined],
  [PENDING, [], onMetric("podsPendingAtEnd", "anyCentre")],
  [{ metric: "writesStopped", of: DB, atMost: "5s" }, [], onMetric("writesStopped", "anyCentre")],
  [{ metric: "writeLatency", of: DB, atMost: "5ms" }, [], undefined],
  [{ metric: "costBeforeFailure", atMost: 100 }, [], undefined],
  [{ ...RPO, under: "site-fire" }, [], undefined],
  [{ ...RPO, under: ["site-fire", "site-blackout"] }, ["anyCentre"], BLACKOUT],
  [{ ...RPO, under: "site-*" }, ["anyCentre"], BLACKOUT],
])(
  "of a file with failures, a plan for %j that survives %j omits %j",
  async (objective, survive, expected) => {
    expect(await unapplied(objective, survive, FAILURES)).toEqual(expected);
  },
);

it.each<[object, object | undefined]>([
  [RPO, onMetric("rpo", "anyNode")],
  [PENDING, undefined],
])("of a file in which nothing fails, a plan for %j omits %j", async (objective, expected) => {
  expect(await unapplied(objective, [], [])).toEqual(expected);
});

it("calls a repaired failure of each node by the name of its entry", async () => {
  const reboot = {
    name: "reboot",
    kind: "power",
    scope: { eachNode: true },
    at: "3m",
    for: "2m",
    separateRuns: true,
  };
  const found = await unapplied({ ...RPO, under: "reboot" }, ["anyNode"], [reboot]);
  expect(found).toEqual({ metrics: [], failures: ["reboot"], advisedLosses: ["anyNode"] });
});

it("offers no loss in place of an isolated centre", async () => {
  const cut = { name: "cut", kind: "isolate", scope: { centre: "a" }, at: "3m" };
  expect(await unapplied(RPO, [], [cut])).toEqual({ metrics: ["rpo"], failures: [], advisedLosses: [] });
});

it("keeps the loss of a rack with one node a loss of a rack", async () => {
  const nodePools = [{ name: "w", count: 3, allocatable: { cpu: "8", memory: "32Gi" } }];
  const spec = specOf(app("web", 3), {
    topology: { sites: [{ name: "city", centres: [{ name: "a", racks: 3, nodePools }] }] },
    failures: [{ name: "fire", kind: "power", scope: { eachRack: true }, at: "3m", separateRuns: true }],
    objectives: [PENDING, { ...PENDING, under: "fire" }],
  });
  const { opened } = await openedOf(spec, false);
  expect(await unappliedObjectivesOf(opened, [])).toEqual(onMetric("podsPendingAtEnd", "anyRack"));
  expect((await withoutFailureNames(opened)).map(({ under }) => under)).toEqual([undefined, ["anyRack"]]);
});

it.each([
  ["2m", 0, true],
  ["3m", 1, false],
])(
  "a plan says whether it leaves out the objective of init, with a bound of %s",
  async (atMost, count, isSaid) => {
    const text = "objective of recovery within 2m in the worst run";
    const spec = specOf(app("web", 1), {
      objectives: [{ metric: "rto", of: "*", atMost, over: "worst" }],
      assumptions: [{ text, field: "objectives[].atMost", placeholder: "2m" }],
    });
    const { opened } = await setUpPlan((await openedOf(spec, false)).opened);
    const { objectives, assumptions = [] } = opened.parsed.scenario.spec;
    expect([objectives?.length, assumptions.some(({ field }) => field === "plan")]).toEqual([count, isSaid]);
  },
);
