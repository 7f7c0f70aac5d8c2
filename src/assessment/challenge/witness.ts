/**
 * A witness is the user's scenario with one placement and one failure, with which `seatrial run` repeats a finding. This file
 * finds the fields in which it differs, and its file name. witness-scenario.ts makes the whole scenario.
 */

import type { StateName } from "../../base/metrics/cluster-state.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { writtenHorizonUs } from "../../cluster/model/run-length.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { SampledPlacement } from "../../placement/sampling/samples.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { SubjectMiss } from "./risks.ts";
import type { PlacementTrial } from "./search.ts";
import type { FailureTrials } from "./trials.ts";

export const WITNESS_FOLDER = "risks";

const FILE_NAME_LENGTH_MAX = 80;

/** A trial, or what is known of one that was not simulated. */
interface TrialOfFailure extends Pick<PlacementTrial, "failure"> {
  readonly run: Pick<PlacementTrial["run"], "endUs">;
  readonly results: Pick<PlacementTrial["results"], "model">;
}

/** Returns the fields that repeat a trial. A witness with a failure of its own keeps only the `wanted` objectives. */
export function witnessFields(
  files: OpenedScenario,
  trial: PlacementTrial,
  { original, atUs }: FailureTrials,
  wanted: readonly Pick<SubjectMiss, "objective">[],
): ScenarioFields {
  return {
    ...placementFields(files, trial.placement),
    ...failureFields(trial, files, original.objectives, wanted, atUs),
  };
}

/** Returns the fields with which a scenario starts on the placement. The user's entries for other workloads stay. */
export function placementFields(
  { parsed }: OpenedScenario,
  { clusters, seed, runSeed }: SampledPlacement,
): ScenarioFields {
  if (seed !== undefined) return { seed };
  const pods = clusters.flatMap(({ layout }) => layout);
  const podsByWorkload = Map.groupBy(pods, ({ workload }) => workload);
  const sampledEntries = Array.from(podsByWorkload, ([of, podsOfWorkload]) => {
    const roles = clusters.flatMap((cluster) => cluster.roles).filter((entry) => entry.of === of);
    const primaryOn = roles.map(({ primary }) => primary);
    const synchronousOn = roles.flatMap(({ synchronous }) => synchronous);
    return {
      of,
      nodes: podsOfWorkload.map(({ node }) => node),
      exact: true,
      ...(primaryOn.length > 0 && { primaryOn }),
      ...(synchronousOn.length > 0 && { synchronousOn }),
    };
  });
  const writtenEntries = parsed.scenario.spec.workload?.placement ?? [];
  const updated = new Set(clusters.flatMap(({ updatedDaemonSets = [] }) => updatedDaemonSets));
  const updatedEntries = Array.from(updated, (of) => ({ of, updated: true }));
  const keptEntries = writtenEntries.filter(
    ({ of }) => !podsByWorkload.has(fullReference(of)) && !updated.has(fullReference(of)),
  );
  return {
    ...(runSeed !== undefined && { seed: runSeed }),
    workload: { placement: [...keptEntries, ...sampledEntries, ...updatedEntries] },
  };
}

/** Returns the fields besides the placement. A failure without a `scope` cannot be stated alone, so the file's failures stay. */
export function failureFields(
  { failure: { turn, scope }, run, results }: TrialOfFailure,
  files: OpenedScenario,
  compiledObjectives: readonly Objective[],
  wanted: readonly Pick<SubjectMiss, "objective">[],
  atUs: Micros,
): ScenarioFields {
  if (scope === undefined)
    return { replications: 1, horizon: formatDuration(writtenHorizonUs(results.model)) };
  const repair = turn.repairUs?.kind === "constant" && { for: formatDuration(turn.repairUs.value) };
  return {
    replications: 1,
    horizon: formatDuration(run.endUs ?? results.model.horizonUs),
    failures: [{ kind: turn.kind, scope, at: formatDuration(atUs), ...repair }],
    objectives: writtenObjectives(files, compiledObjectives, wanted),
  };
}

/**
 * Returns the wanted objectives as the file has them, but without `under`, because the witness has one failure.
 * `compiledObjectives` has one objective for each of the file's, in the same order.
 */
export function writtenObjectives(
  { parsed }: OpenedScenario,
  compiledObjectives: readonly Objective[],
  wanted: readonly Pick<SubjectMiss, "objective">[],
): NonNullable<ScenarioFields["objectives"]> {
  return (parsed.scenario.spec.objectives ?? [])
    .filter((_, index) => wanted.some(({ objective }) => objective === compiledObjectives[index]))
    .map(({ under: _under, ...written }) => written);
}

/** For example `risks/zk-in-a.yaml` for the place `centre a`. It adds the name to `taken`. */
export function witnessFile(of: string, place: string, taken: Set<string>): string {
  return fileNamed(`${parseSubject(of).name || "pods"}-in-${place.split(" ").at(-1)}`, taken);
}

/** For example `risks/web-unlisted-call.yaml`. It adds the name to `taken`. */
export function doubtFile(of: string, name: SimplificationName, taken: Set<string>): string {
  return fileNamed(`${parseSubject(of).name || "cluster"}-${name.replace(/[A-Z]/g, "-$&")}`, taken);
}

/** For example `risks/web-lowest-scale.yaml`. */
export function stateFile(of: string, name: StateName): string {
  return fileNamed(`${parseSubject(of).name || "cluster"}-${name.replace(/[A-Z]/g, "-$&")}`, new Set());
}

/** Adds a number to a name that is taken. It adds the result to `taken`. */
export function withDistinctFile(wanted: string, taken: Set<string>): string {
  let file = wanted;
  for (let count = 2; taken.has(file); count++) file = wanted.replace(/\.yaml$/, `-${count}.yaml`);
  taken.add(file);
  return file;
}

function fileNamed(words: string, taken: Set<string>): string {
  const stem = words.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  return withDistinctFile(`${WITNESS_FOLDER}/${stem.slice(0, FILE_NAME_LENGTH_MAX)}.yaml`, taken);
}
