import { BadInput } from "../experiments/input/bad-input.js";
import {
  compileAndValidate,
  type OpenedScenario,
  type ValidatedScenario,
} from "../experiments/input/open-scenario.js";
import type { NodePoolCount } from "../scenario/compile/topology.js";

/** Like {@link compileAndValidate}, but it also applies `--each-failure`. */
export async function compileWithFailures(
  opened: OpenedScenario,
  nodePoolCounts: readonly NodePoolCount[] = [],
): Promise<ValidatedScenario> {
  const { options } = opened;
  if (options.publishedRates === true && options.eachFailure !== true)
    throw new BadInput(["--published-rates: expected --each-failure as well"]);
  const valid = await compileAndValidate(opened, nodePoolCounts);
  if (options.eachFailure !== true) return valid;
  // This module loads the simulator, which the main thread otherwise does not need.
  const { withEachFailure } = await import("./each-failure.js");
  return withEachFailure(valid, opened, (horizon) =>
    compileAndValidate({ ...opened, options: { ...options, horizon } }, nodePoolCounts),
  );
}
