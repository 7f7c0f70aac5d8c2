import { expect } from "vitest";
import type { Replication } from "../../src/base/metrics/replication.ts";
import type { Model, PolicyModel } from "../../src/cluster/model/model.ts";
import { runModel, tablesOf } from "../../src/cluster/simulate.ts";
import { canShareWarmUp, WarmUp } from "../../src/cluster/warm-up.ts";
import { registryWith } from "../../src/policies/registry.ts";

const OPTIONS = { events: true };
/** Whole microseconds times a round rate can lie exactly between two roundings, where the last bit would decide. */
const ROUNDING_OFFSET = Math.SQRT2 * 1e-8;

export function warmUpOf(model: Model, policy: PolicyModel): WarmUp | undefined {
  return canShareWarmUp(model, policy, OPTIONS)
    ? WarmUp.of(model, policy, 0, OPTIONS, registryWith())
    : undefined;
}

/** Compares every table, event and digest with those of a run that has its own warm-up. */
export function expectSameRun(
  model: Model,
  policy: PolicyModel,
  warmUp: WarmUp | undefined,
  label = "",
): void {
  const runFrom = (start?: WarmUp): Replication =>
    tablesOf(runModel(model, policy, 0, OPTIONS, registryWith(), undefined, start), model, 0);
  const [shared, full] = [runFrom(warmUp), runFrom()];
  expect(shared.steps, label).toBeLessThan(full.steps);
  expect(comparable(shared), label).toEqual(comparable(full));
}

/** Sums over the pods are formed in another order, which can change their last bits. */
function comparable({ steps: _, etcdSteps: __, ...run }: Replication): unknown {
  const rounded = (_key: string, value: unknown) =>
    typeof value === "number" ? Number((value + ROUNDING_OFFSET).toFixed(6)) : value;
  return JSON.parse(JSON.stringify(run, rounded));
}
