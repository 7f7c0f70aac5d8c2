/** A challenge, a witness and a margin are all the user's scenario with some other fields. */
import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { Problems } from "../../kube/read/problems.ts";
import { withDerivedScenario } from "../../scenario/scenario.ts";
import type { Scenario, ScenarioFields } from "../../scenario/schema/scenario.ts";
import { stopOnErrors } from "./bad-input.ts";
import { compileOpened, type OpenedScenario, type ValidatedScenario } from "./open-scenario.ts";
import type { ExperimentInputOptions } from "./options.ts";

/** One version of the files, ready to run. */
export type Version = Pick<ValidatedScenario, "compiled" | "objectives">;

/** The fields replace the scenario's own. Those of `workload` are replaced one by one. */
export function withFields({ spec, ...head }: Scenario, fields: ScenarioFields): Scenario {
  return {
    ...head,
    spec: {
      ...spec,
      ...fields,
      ...(fields.horizon !== undefined && { endWithTraces: undefined }),
      ...(fields.workload && { workload: { ...spec.workload, ...fields.workload } }),
    },
  };
}

export function compileWith(
  files: OpenedScenario<ExperimentInputOptions>,
  fields: ScenarioFields,
  horizon?: Micros,
): Version {
  const { horizon: _, ...own } = files.options;
  const options = {
    ...own,
    replications: 1,
    ...(horizon !== undefined && { horizon }),
    ...(fields.seed !== undefined && { seed: String(fields.seed) }),
  };
  const parsed = withDerivedScenario(files.parsed, withFields(files.parsed.scenario, fields));
  const problems = new Problems();
  const version = compileOpened({ ...files, parsed, options }, options.nodes ?? [], problems);
  stopOnErrors(problems);
  return present(version, "a scenario without errors compiles");
}
