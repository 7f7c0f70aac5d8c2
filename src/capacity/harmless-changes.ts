/** Tests the changed manifests of a plan's second answer in ordinary operation, as `run --try-fixes` tests its changes. */
import { OrdinaryOperation } from "../assessment/fixes/ordinary-operation.js";
import { withFields } from "../experiments/input/derived-scenario.js";
import { compileAndValidate } from "../experiments/input/open-scenario.js";
import { type PlanHooks, poolOf } from "./plan-options.js";
import type { SavingTask, Sized } from "./saving-changes.js";
import type { PlanSetup } from "./setup.js";
import { withCounts, withScenario } from "./variant.js";

/** Both versions get the nodes of the first plan, so that only the changes differ. An interrupted test counts as failed. */
export function harmlessnessTest({ setup, counts }: Sized, execution: PlanHooks): SavingTask["isHarmless"] {
  const operationOf = async ({ opened }: PlanSetup): Promise<OrdinaryOperation> => {
    const scenario = withFields(withCounts(opened.parsed.scenario, counts), { failures: [], objectives: [] });
    const { compiled } = await compileAndValidate(withScenario(opened, scenario));
    return new OrdinaryOperation(compiled, poolOf(execution));
  };
  let original: OrdinaryOperation | undefined;
  return async (changed) => {
    original ??= await operationOf(setup);
    const harms = await (await operationOf(changed)).harmsAgainst(original);
    return harms?.length === 0;
  };
}
