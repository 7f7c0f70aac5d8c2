import { type FailureSelector, isName } from "../base/failures/failure-selectors.ts";
import type { Micros } from "../base/units/time.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import {
  compileAndValidate,
  type OpenedScenario,
  type ValidatedScenario,
} from "../experiments/input/open-scenario.ts";
import type { NodePoolCount } from "../scenario/compile/topology.ts";
import type { Objective } from "../scenario/objectives.ts";

/**
 * Like {@link compileAndValidate}, but it also decides which failures are tried: those of `--each-failure`, the one of
 * `--failure`, whose Kubernetes name it returns, or else the file's and those that its objectives name. `objectives` replace
 * the scenario's, as those of a study do.
 */
export async function compileWithFailures(
  opened: OpenedScenario,
  nodePoolCounts: readonly NodePoolCount[] = [],
  objectives?: readonly Objective[],
): Promise<ValidatedScenario & { readonly failure?: string }> {
  const { options } = opened;
  if (options.publishedRates === true && options.eachFailure !== true)
    throw new BadInput(["--published-rates: expected --each-failure as well"]);
  const compile = async (horizon?: Micros): Promise<ValidatedScenario> => {
    const changed = horizon === undefined ? opened : { ...opened, options: { ...options, horizon } };
    return { ...(await compileAndValidate(changed, nodePoolCounts)), ...(objectives && { objectives }) };
  };
  const valid = await compile();
  const { eachFailure = false, failure } = options;
  // These modules load the simulator, which the main thread otherwise does not need.
  const withStandard = async (omitsMachines: boolean) =>
    (await import("./each-failure.ts")).withEachFailure(
      valid,
      omitsMachines ? { ...opened, omitsMachines } : opened,
      compile,
    );
  const withMissing = async () => {
    const selectors = mayAddFailures(opened, valid) ? standardSelectorsOf(valid) : [];
    if (selectors.length === 0) return valid;
    return (await import("./missing-failures.ts")).withMissingFailures(valid, opened, selectors, compile);
  };
  if (failure === undefined) return eachFailure ? withStandard(false) : withMissing();
  const { withOneFailure } = await import("./one-failure.ts");
  return withOneFailure(valid, failure, eachFailure, { withStandard, withMissing });
}

/** An ideal control plane notices no failure. */
function mayAddFailures(
  { options, keepsFailures }: OpenedScenario,
  { compiled }: ValidatedScenario,
): boolean {
  return (
    options.challenge !== false && keepsFailures !== true && compiled.model.controlPlane.mode !== "ideal"
  );
}

/** Returns the classes and places for which the scenario requires something. */
function standardSelectorsOf({
  compiled: { model },
  objectives,
}: Pick<ValidatedScenario, "compiled" | "objectives">): FailureSelector[] {
  const selectors = [
    ...objectives.flatMap(({ under = [] }) => under),
    ...(model.requirements?.recoverFrom ?? []),
  ];
  return selectors.filter((selector) => !isName(selector));
}
