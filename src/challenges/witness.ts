/** A witness is the user's scenario with one placement and one failure, so that `seatrial run` repeats a finding. */

import { parseSubject } from "../base/metrics/subject.js";
import { formatDuration, type Micros } from "../base/units/time.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import type { Miss, Risk } from "../outages/risks.js";
import type { Objective } from "../scenario/objectives.js";
import type { Scenario, ScenarioFields } from "../scenario/schema/scenario.js";
import type { Finding } from "./search.js";

export const WITNESS_FOLDER = "risks";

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

/** Returns the fields besides the placement. `compiled` has one objective for each of the file's. */
export function failureFields(
  { failure: { own, scope }, run, results }: Finding,
  { parsed }: OpenedScenario,
  compiled: readonly Objective[],
  wanted: readonly Pick<Miss, "objective">[],
  atUs: Micros,
): ScenarioFields {
  if (scope === undefined) return { replications: 1, horizon: formatDuration(results.model.horizonUs) };
  const objectives = (parsed.scenario.spec.objectives ?? []).flatMap(({ under: _, ...written }, index) =>
    wanted.some(({ objective }) => objective === compiled[index]) ? written : [],
  );
  const repair = own.repairUs?.kind === "constant" && { for: formatDuration(own.repairUs.value) };
  return {
    replications: 1,
    horizon: formatDuration(run.endUs ?? results.model.horizonUs),
    failures: [{ kind: own.kind, scope, at: formatDuration(atUs), ...repair }],
    objectives,
  };
}

/** Marks the risk as that of one of several layouts, variants or months, whose witnesses share a folder. */
export function ofCandidate({ witness, ...risk }: Risk, candidate: string, filePrefix: string): Risk {
  const file = witness.file.replace(`${WITNESS_FOLDER}/`, `${WITNESS_FOLDER}/${filePrefix}.`);
  return { ...risk, candidate, witness: { ...witness, file } };
}

const NAME_MAX = 80;

/** For example `risks/zk-in-a.yaml`. It adds the name to `taken`. */
export function witnessFile(of: string, place: string, taken: Set<string>): string {
  const words = `${parseSubject(of).name || "pods"}-in-${place.split(" ").at(-1)}`;
  const stem = `${WITNESS_FOLDER}/${words
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, NAME_MAX)}`;
  let file = `${stem}.yaml`;
  for (let count = 2; taken.has(file); count++) file = `${stem}-${count}.yaml`;
  taken.add(file);
  return file;
}
