import { type OperationHarm, OrdinaryOperation } from "../../../src/assessment/fixes/ordinary-operation.ts";
import { present } from "../../../src/base/assert.ts";
import type { BlockedOperation } from "../../../src/base/operations.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { compiledOf } from "../../cluster/scenarios.ts";

export function clusterWith(
  topology: object,
  objects: readonly object[],
  fields: object = {},
): ScenarioModel {
  const spec = { horizon: "5m", controlPlane: { managed: true }, topology, workload: { objects }, ...fields };
  const head = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "operated" } };
  return compiledOf(JSON.stringify({ ...head, spec }));
}

export async function blockedBetween(
  before: ScenarioModel,
  after: ScenarioModel,
): Promise<BlockedOperation[]> {
  return (await harmsBetween(before, after)).map(({ operation }) => operation);
}

export async function harmsBetween(before: ScenarioModel, after: ScenarioModel): Promise<OperationHarm[]> {
  const [original, changed] = [
    new OrdinaryOperation(before, { workers: 0 }),
    new OrdinaryOperation(after, { workers: 0 }),
  ];
  return present(await changed.harmsAgainst(original), "nothing interrupts it");
}
