import { BadInput } from "../experiments/input/bad-input.js";
import {
  compileAndValidate,
  type OpenedScenario,
  type ValidatedScenario,
} from "../experiments/input/open-scenario.js";
import type { NodePoolCount } from "../scenario/compile/topology.js";

/** Like {@link compileAndValidate}, but it also applies `--each-failure` and `--failure`, whose Kubernetes name it returns. */
export async function compileWithFailures(
  opened: OpenedScenario,
  nodePoolCounts: readonly NodePoolCount[] = [],
): Promise<ValidatedScenario & { readonly failure?: string }> {
  const { options } = opened;
  if (options.publishedRates === true && options.eachFailure !== true)
    throw new BadInput(["--published-rates: expected --each-failure as well"]);
  const valid = await compileAndValidate(opened, nodePoolCounts);
  const { eachFailure = false, failure } = options;
  if (!eachFailure && failure === undefined) return valid;
  // These modules load the simulator, which the main thread otherwise does not need.
  const { withEachFailure } = await import("./each-failure.js");
  const withStandard = (omitsMachines: boolean) =>
    withEachFailure(valid, omitsMachines ? { ...opened, omitsMachines } : opened, (horizon) =>
      compileAndValidate({ ...opened, options: { ...options, horizon } }, nodePoolCounts),
    );
  if (failure === undefined) return withStandard(false);
  return (await import("./one-failure.js")).withOneFailure(valid, failure, eachFailure, withStandard);
}
