/** Chooses what a drill rehearses, and reduces the model to it. */
import { expect, it } from "vitest";
import type { Incident } from "../../src/drill/evidence/incident.ts";
import { exerciseFor } from "../../src/drill/evidence/replay.ts";
import {
  chooseExercise,
  classified,
  modelFor,
  ownExercises,
  repairedAfter,
  sequenceOf,
} from "../../src/outages/exercises.ts";
import { constant, partly, seconds } from "../hand-made.ts";
import { app, company } from "../outages/company.ts";
import { moment } from "./hand-made-stages.ts";

const lost = (name: string, centre: string, fields: object) => ({
  name,
  kind: "power",
  scope: { centre },
  ...fields,
});
const { model } = company(1, app("web", 1), {
  failures: [
    lost("second", "b", { at: "5m" }),
    lost("first", "a", { at: "2m", for: "1m" }),
    lost("apart", "c", { at: "3m", separateRuns: true }),
  ],
  actors: [
    { name: "late", at: "8m", do: [{ cordon: { centre: "a" } }] },
    { name: "early", at: "4m", do: [{ wait: "1s" }] },
    {
      name: "on-call",
      after: "1m",
      when: { unreachable: { location: "a", for: "1m" } },
      do: [{ drain: { centre: "a" } }],
    },
    {
      name: "patch",
      at: "6m",
      do: [{ drain: { centre: "c" } }, { wait: "1s" }, { uncordon: { centre: "c" } }],
    },
  ],
});
const namesOf = (all: readonly { name: string }[]): string[] => all.map(({ name }) => name);

it("offers the failures and the planned drains, or else the first runbook with a fixed time", () => {
  expect(namesOf(ownExercises(model))).toEqual(["second", "first", "apart", "patch"]);
  const only = (count: number) =>
    chooseExercise({ ...model, failures: [], actors: model.actors.slice(0, count) }, undefined);
  expect(only(4)).toEqual({
    name: "patch",
    atUs: seconds(360),
    isDrain: true,
    nodes: ["c-w-0"],
    firstActor: "patch",
  });
  expect(only(3)).toMatchObject({ name: "early", isDrain: false });
  expect([only(4), only(3)].map((one) => classified(one, model).classes)).toEqual([["anyDrain"], []]);
  expect(() => only(0)).toThrow(/the scenario has none\n {2}Standard failures/);
});

it("joins the failures that share their runs, in the order of their times", () => {
  expect(sequenceOf(model)).toMatchObject([
    {
      name: "first+second",
      atUs: seconds(120),
      nodes: ["a-w-0", "b-w-0"],
      failure: { repairUs: constant(seconds(60)) },
    },
  ]);
  expect(sequenceOf({ ...model, failures: model.failures.slice(1) })).toEqual([]);
});

it.each([
  ["first", false, false],
  ["centre a lost", true, false],
  ["node a-w-0 drained", false, true],
])("chooses '%s', which is standard: %s, and a drain: %s", (name, isStandard, isDrain) => {
  expect(chooseExercise(model, name)).toMatchObject({ nodes: ["a-w-0"], isStandard, isDrain });
});

it("lists the choices if the name is missing or misspelt", () => {
  expect(() => chooseExercise(model, undefined)).toThrow(
    /the scenario has 4\n {2}In the scenario: second, first/,
  );
  expect(() => chooseExercise(model, "secnd")).toThrow(
    /got "secnd"; did you mean "second"\?.*node a-w-0 drained.$/s,
  );
});

it("simulates a planned drain only if it is the drill", () => {
  const [first, patch] = [chooseExercise(model, "first"), chooseExercise(model, "patch")];
  expect(namesOf(modelFor(model, first).actors)).toEqual(["late", "early", "on-call"]);
  expect(namesOf(modelFor(model, { ...first, timedActors: [] }).actors)).toEqual(["on-call"]);
  expect(modelFor(model, patch)).toMatchObject({ actors: model.actors, failures: [] });
});

it("extends the runs for a later repair, and never shortens them", () => {
  const first = chooseExercise(model, "first");
  const horizonUs = (repair: number) => modelFor(model, repairedAfter(first, seconds(repair))).horizonUs;
  expect(horizonUs(5000)).toBeGreaterThan(seconds(120 + 5000));
  expect(horizonUs(6000) - horizonUs(5000)).toBe(seconds(1000));
  expect(modelFor({ ...model, horizonUs: seconds(90_000) }, first).horizonUs).toBe(seconds(90_000));
});

it("replays the nodes that were cordoned within two status updates as one kubectl drain", () => {
  const nodes = [
    { name: "a-w-0", isDrained: true, out: moment(2), back: moment(500) },
    { name: "b-w-0", isDrained: true, out: moment(21) },
    { name: "c-w-0", isDrained: true, out: moment(200) },
  ];
  const { name, atUs, timedActors = [] } = exerciseFor(model, partly<Incident>({ nodes }));
  const at = (time: number) => ({ kind: "at", timesUs: [atUs + seconds(time)] });
  expect(name).toBe("3 nodes drained");
  expect(
    timedActors.map((one) => [one.name, one.trigger, one.steps.map(({ kind }) => kind).join(" ")]),
  ).toEqual([
    ["kubectl drain 1", at(0), "cordon drain drain"],
    ["kubectl drain 2", at(200), "cordon drain"],
    ["kubectl uncordon a-w-0", at(500), "uncordon"],
  ]);
  expect(exerciseFor(model, partly<Incident>({ nodes: nodes.slice(0, 1) }))).toMatchObject({
    name: "node a-w-0 drained",
    timedActors: [],
  });
});
