import { expect, it } from "vitest";
import { unappliedObjectivesOf } from "../../src/capacity/unapplied-objectives.js";
import type { Survival } from "../../src/outages/survivals.js";
import { openedOf, specOf } from "../assessment/challenge/support.js";
import { app } from "../outages/company.js";

const DB = "statefulset/default/db";
const RPO = { metric: "rpo", of: DB, atMost: "0s" };
const failures = [
  { name: "fire", kind: "power", scope: { centre: "a" }, at: "3m", separateRuns: true },
  { name: "blackout", kind: "power", scope: { centre: "b" }, at: "3m", for: "4m", separateRuns: true },
];

it.each<[object, Survival[], object | undefined]>([
  [RPO, [], { metrics: ["rpo"], failures: [] }],
  [RPO, ["anyNode"], undefined],
  [{ metric: "podsPendingAtEnd", atMost: 0 }, [], undefined],
  [{ ...RPO, under: "fire" }, [], undefined],
  [{ ...RPO, under: ["fire", "blackout"] }, ["anyCentre"], { metrics: [], failures: ["blackout"] }],
])("a plan for %j that survives %j leaves out %j", async (objective, survive, expected) => {
  const spec = specOf(app("db", 3, { kind: "StatefulSet" }), {
    applications: { rules: [{ of: DB, profile: "patroni" }] },
    data: [{ of: DB, writes: "10/s" }],
    failures,
    objectives: [objective],
  });
  const { opened } = await openedOf(spec, false);
  expect(await unappliedObjectivesOf(opened, survive)).toEqual(expected);
});
