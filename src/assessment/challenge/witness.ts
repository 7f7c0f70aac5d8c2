/** Finds the fields and the file name of a witness, with which `seatrial run` repeats a finding. */

import { parseSubject } from "../../base/metrics/subject.js";
import type { SimplificationName } from "../../base/simplification-names.js";
import { formatDuration, type Micros } from "../../base/units/time.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { Objective } from "../../scenario/objectives.js";
import type { ScenarioFields } from "../../scenario/schema/scenario.js";
import type { SubjectMiss } from "./risks.js";
import type { PlacementTrial } from "./search.js";

export const WITNESS_FOLDER = "risks";

/** Returns the fields besides the placement. `compiled` has one objective for each of the file's. */
export function failureFields(
  { failure: { own, scope }, run, results }: PlacementTrial,
  files: OpenedScenario,
  compiled: readonly Objective[],
  wanted: readonly Pick<SubjectMiss, "objective">[],
  atUs: Micros,
): ScenarioFields {
  if (scope === undefined) return { replications: 1, horizon: formatDuration(results.model.horizonUs) };
  const objectives = writtenObjectives(files, compiled, wanted);
  const repair = own.repairUs?.kind === "constant" && { for: formatDuration(own.repairUs.value) };
  return {
    replications: 1,
    horizon: formatDuration(run.endUs ?? results.model.horizonUs),
    failures: [{ kind: own.kind, scope, at: formatDuration(atUs), ...repair }],
    objectives,
  };
}

/** Returns the wanted objectives as the file has them, for a witness with one failure. */
export function writtenObjectives(
  { parsed }: OpenedScenario,
  compiled: readonly Objective[],
  wanted: readonly Pick<SubjectMiss, "objective">[],
): NonNullable<ScenarioFields["objectives"]> {
  return (parsed.scenario.spec.objectives ?? []).flatMap(({ under: _, ...written }, index) =>
    wanted.some(({ objective }) => objective === compiled[index]) ? written : [],
  );
}

const NAME_MAX = 80;

/** For example `risks/zk-in-a.yaml`. It adds the name to `taken`. */
export function witnessFile(of: string, place: string, taken: Set<string>): string {
  return fileNamed(`${parseSubject(of).name || "pods"}-in-${place.split(" ").at(-1)}`, taken);
}

/** For example `risks/web-unlisted-call.yaml`. */
export function doubtFile(of: string, name: SimplificationName, taken: Set<string>): string {
  return fileNamed(`${parseSubject(of).name || "cluster"}-${name.replace(/[A-Z]/g, "-$&")}`, taken);
}

function fileNamed(words: string, taken: Set<string>): string {
  const stem = `${WITNESS_FOLDER}/${words
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, NAME_MAX)}`;
  return withDistinctFile(`${stem}.yaml`, taken);
}

/** Adds a number to a name that is taken. It adds the result to `taken`. */
export function withDistinctFile(wanted: string, taken: Set<string>): string {
  let file = wanted;
  for (let count = 2; taken.has(file); count++) file = wanted.replace(/\.yaml$/, `-${count}.yaml`);
  taken.add(file);
  return file;
}
