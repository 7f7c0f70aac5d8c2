/** Writes sheets for hand-made stages. */
import type { ActorStep } from "../../src/cluster/model/manual-actions.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import type { Stage } from "../../src/drill/stages.ts";
import type { Prediction } from "../../src/drill/types.ts";
import { withPlannedUndo } from "../../src/drill/undo.ts";
import { type Sheet, sheetOf } from "../../src/report/drill/sheet.ts";
import { modelWith, type Partly } from "../hand-made.ts";
import { inputOf, runOf } from "../report/hand-made-runs.ts";
import { expecting, OUTAGE, stage } from "./hand-made-stages.ts";

export const NODES = [
  { kind: "node", node: 0 },
  { kind: "node", node: 1 },
] as const;

const MEMBERS = ["a", "b", "c"].map((name, centre) => ({ name: `etcd-${name}`, centre }));

/** A model with the runbook "dr", and an etcd member and an API server in each centre. */
export function withRunbook(steps: Partly<ActorStep>[], fields: Partly<Model> = {}): Model {
  return modelWith({
    name: "shop",
    actors: [{ name: "dr", trigger: { kind: "at" }, steps }],
    objects: [{ kind: "Deployment", metadata: { namespace: "shop", name: "web" }, replicas: 2 }],
    network: {},
    controlPlane: {
      etcd: { members: MEMBERS },
      apiServers: { instances: [{ name: "api-a", centre: 0 }] },
      controllerManager: { instances: [] },
      scheduler: { instances: [] },
    },
    ...fields,
  });
}

export function sheet(stages: Stage[], fields: Partial<Prediction> = {}): Sheet {
  const { exercise = OUTAGE, expectation = expecting(stages) } = fields;
  const base = { exercise, model: withRunbook([]), objectives: [], results: inputOf([runOf(0, [])]) };
  return sheetOf({ ...base, ...fields, expectation: withPlannedUndo(expectation, exercise) });
}

/** The sheet of a runbook whose steps take a minute each, from row 2 on. */
export function sheetOfSteps(
  steps: Partly<ActorStep>[],
  fields: Partly<Model> = {},
  others: Stage[] = [],
): Sheet {
  const stages = steps.map((_, index) =>
    stage("step", "dr", 60 * (index + 1), { index, ...(index > 0 && { after: `step/dr#${index}` }) }),
  );
  return sheet([...stages, ...others], { model: withRunbook(steps, fields) });
}
