import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { SECOND } from "../../src/base/units/time.ts";
import type { Incident } from "../../src/drill/evidence/incident.ts";
import { exerciseFor, withObservedEnd } from "../../src/drill/evidence/replay.ts";
import { mean } from "../../src/engine/variates.ts";
import { fileSource } from "../../src/kube/read/files.ts";
import { modelFor } from "../../src/outages/exercises.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { ROOT } from "../docs/pages.ts";

const { model } = present(
  loadScenario("docs/examples/disaster.yaml", fileSource(ROOT)).compiled,
  "the example is valid",
);

/** The first nodes of centre a are lost, and are Ready again after these seconds. */
function lossOf(...backSeconds: (number | undefined)[]): Incident {
  const at = (seconds: number) => ({ atUs: seconds * SECOND, source: "" });
  const nodes = backSeconds.map((back, index) => ({
    name: `a-app-${index}`,
    isDrained: false,
    out: at(45),
    back: back ? at(back) : undefined,
  }));
  return {
    nodes,
    beganUs: 0,
    otherNodes: [],
    hasRemovedNodes: false,
    pods: [],
    losses: [],
    stages: [],
    affected: [],
  };
}

it("takes the loss of all nodes of a centre for the loss of that centre", () => {
  expect(exerciseFor(model, lossOf(400, 400, 400)).name).toBe("centre a lost");
  expect(exerciseFor(model, lossOf(400, 400)).name).toBe("2 nodes lost");
});

it("names expired events as a reason why it needs --failure", () => {
  expect(() => exerciseFor({ ...model, failures: [] }, lossOf())).toThrow(/Events expire/);
});

it("lets each node finish its boot when it was seen to return", () => {
  const incident = lossOf(400, 500, undefined);
  const { failures, kubelet } = modelFor(
    model,
    withObservedEnd(exerciseFor(model, incident), incident, model),
  );
  expect(
    failures.map(({ name, repairUs }) => [
      name,
      repairUs && (mean(repairUs) + mean(kubelet.bootUs)) / SECOND,
    ]),
  ).toEqual([
    ["centre a lost", 400],
    ["centre a lost/a-app-1", 500],
    ["centre a lost/a-app-2", undefined],
  ]);
});

it.each([
  [400, undefined, 120],
  [100, undefined, 55],
  [400, 370, 30],
])("boots a node that is back at %i s and was powered at %s s in %i s", (back, powered, boot) => {
  const incident = lossOf(back);
  const { fixedBootUs } = withObservedEnd(
    exerciseFor(model, incident),
    incident,
    model,
    powered && powered * SECOND,
  );
  expect(fixedBootUs).toBe(boot * SECOND);
});
