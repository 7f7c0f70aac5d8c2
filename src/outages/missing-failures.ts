/**
 * Adds the standard failures that an objective names and the file does not list.
 *
 * An objective for `anyCentre` is about every centre, so the loss of one cannot stand for the others. Each missing failure
 * is added as `--each-failure` would try it: alone in runs of its own, never repaired, and until the cluster has settled.
 * It tests only the objectives that name it. The file's own runs keep their failures, their length and their results.
 *
 * For example, a file loses centre a, and has an RTO for `anyCentre` and an availability without `under`. Its two runs become
 * six: two each for the loss of a, b and c. The RTO must hold in all six, and the availability in the first two.
 */

import { type FailureSelector, isName, selects } from "../base/failures/failure-selectors.ts";
import { NORMAL_OPERATION } from "../base/failures/occurrence-names.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { listText } from "../base/words.ts";
import { nodesOf } from "../cluster/failures/failure-targets.ts";
import { settlingUs, withoutRunbooks } from "../cluster/horizon/settling.ts";
import { type FailureModel, statedDuration } from "../cluster/model/failures.ts";
import type { Model } from "../cluster/model/model.ts";
import { mean } from "../engine/variates.ts";
import type { OpenedScenario, ValidatedScenario } from "../experiments/input/open-scenario.ts";
import { DATA_METRICS } from "../experiments/runner/objectives.ts";
import { separateFailuresOf } from "../experiments/statistics/failure-runs.ts";
import { classifyFailure } from "../scenario/failure-classes.ts";
import type { Objective } from "../scenario/objectives.ts";
import type { Topology } from "../topology/topology.ts";
import { drainsLike, failuresToTry, fittingHorizonUs, injectionUs, keyOf } from "./each-failure.ts";
import { standardFailures } from "./standard-failures.ts";

/** `recompile` compiles the scenario again with another horizon. */
export async function withMissingFailures(
  valid: ValidatedScenario,
  { options }: OpenedScenario,
  selectors: readonly FailureSelector[],
  recompile: (horizonUs: Micros) => Promise<ValidatedScenario>,
): Promise<ValidatedScenario> {
  const { model: written, replications, policies } = valid.compiled;
  const atUs = injectionUs(written);
  const rounds = Math.ceil(replications / Math.max(1, separateFailuresOf(written).length));
  const listed = written.failures.filter((failure) =>
    isConclusive(failure, valid, options.horizon ?? Infinity),
  );
  const isMissing = missingTest(listed, selectors, written.topology);
  // Without the file's failures, no standard one gets their rates.
  const standard = await failuresToTry(
    { model: { ...written, failures: [] }, policies },
    { atUs, rounds, omitsMachines: !machineFailures(written.topology).some(isMissing) },
  );
  const added = [...standard, ...drainsLike(standard)].filter(isMissing);
  if (added.length === 0) return valid;

  const length = options.horizon === undefined ? lengthFor(written, atUs) : written;
  const { compiled } = length.horizonUs === written.horizonUs ? valid : await recompile(length.horizonUs);
  const failures = [
    ...inTurns(written, valid.objectives),
    ...added.map((failure): FailureModel => ({ ...failure, isAdded: true })),
  ];
  return {
    ...valid,
    compiled: {
      ...compiled,
      model: { ...compiled.model, failures, ...(length.earlyEnd && { earlyEnd: length.earlyEnd }) },
      replications: rounds * separateFailuresOf({ failures }).length,
      wantedReplications: valid.compiled.wantedReplications ?? replications,
      countsRounds: true,
    },
  };
}

/** Whether the model has every standard failure that the selector names, however long it lasts. */
export function listsEvery(selector: FailureSelector, model: Model): boolean {
  const ofPlaces = standardFailures(model, [], () => []).filter(({ isRedundant }) => !isRedundant);
  const isMissing = missingTest(model.failures, [selector], model.topology);
  return ![...ofPlaces, ...machineFailures(model.topology)].some(isMissing);
}

type PlacedFailure = Pick<FailureModel, "kind" | "targets" | "targetByRound">;

/** Returns a test of whether the selectors ask for a failure that is not among those `listed`. */
function missingTest(
  listed: readonly FailureModel[],
  selectors: readonly FailureSelector[],
  topology: Topology,
): (failure: PlacedFailure) => boolean {
  const keys = new Set(listed.map((failure) => placeKey(failure, topology)));
  return (failure) => {
    const classified = classify(failure, topology);
    if (!selectors.some((selector) => selects(selector, classified))) return false;
    const byRound = [...(failure.targetByRound?.values() ?? [])].flat().map((target) => [target]);
    return [failure.targets, ...byRound].some(
      (targets) => !keys.has(placeKey({ kind: failure.kind, targets }, topology)),
    );
  };
}

/**
 * Whether a listed failure shows as much as the standard one would. A repair or the end of the run can hide its harm, so it must
 * last until the cluster has settled. A recovery time or a loss of data is the exception, because the judgement notices if that was
 * still open. Only a repair within the bound could hide a miss then. `longestUs` is the latest end that an added run could have.
 */
function isConclusive(
  failure: FailureModel,
  { compiled: { model }, objectives }: ValidatedScenario,
  longestUs: Micros,
): boolean {
  const { occurrence } = failure;
  const atUs = occurrence.kind === "at" ? occurrence.timesUs[0] : undefined;
  if (atUs === undefined || atUs >= model.horizonUs) return false;
  const duration = statedDuration(failure);
  const untilRepairUs = duration === undefined ? Infinity : mean(duration);

  const classified = classifyFailure(failure, model.topology);
  const isNamedBy = (selectors: readonly FailureSelector[] = []): boolean =>
    selectors.some((selector) => !isName(selector) && selects(selector, classified));
  const naming = objectives.filter(({ under }) => isNamedBy(under));
  const outlasts = ({ metric, atMost = 0 }: Objective): boolean =>
    DATA_METRICS.includes(metric) || (metric === "rto" && untilRepairUs > atMost * SECOND);
  if (!isNamedBy(model.requirements?.recoverFrom) && naming.every(outlasts)) return true;
  const lastsUs = Math.min(untilRepairUs, model.horizonUs - atUs);
  return lastsUs >= Math.min(settlingUs(model, failure), longestUs - atUs);
}

/** It is the same for two ways to write one failure, such as the loss of a site and of its only centre. */
function placeKey(failure: PlacedFailure, topology: Topology): string {
  const { centre, site, cluster } = classify(failure, topology);
  if ((centre ?? site ?? cluster) !== undefined) return JSON.stringify([failure.kind, centre, site, cluster]);
  const isOfNodes = failure.targets.every(({ kind }) => kind === "node" || kind === "rack");
  if (!isOfNodes) return keyOf(failure);
  return JSON.stringify([failure.kind, failure.targets.flatMap((target) => nodesOf(topology, target))]);
}

function classify({ kind, targets }: PlacedFailure, topology: Topology) {
  return classifyFailure({ name: "", kind, targets, occurrence: { kind: "at", timesUs: [] } }, topology);
}

/** Finding the equivalent machines takes a simulation, which is needless unless one of these failures is missing. */
function machineFailures({ nodes, racks }: Topology): PlacedFailure[] {
  const nodeTargets = nodes.flatMap(({ id, isAdded }): FailureTarget | [] =>
    isAdded ? [] : { kind: "node", node: id },
  );
  const rackTargets = racks.map(({ id }): FailureTarget => ({ kind: "rack", rack: id }));
  return [
    ...[...nodeTargets, ...rackTargets].map((target) => ({ kind: "power" as const, targets: [target] })),
    ...nodeTargets.map((target) => ({ kind: "drain" as const, targets: [target] })),
  ];
}

/** Gives the added failures the length that they have with `--each-failure`. */
function lengthFor(model: Model, atUs: Micros): Pick<Model, "horizonUs" | "earlyEnd"> {
  const horizonUs = Math.max(model.horizonUs, atUs + settlingUs(model));
  // A run with `finishJobs` has an end of its own.
  if (model.finishJobs === true) return { horizonUs };
  const unaided = withoutRunbooks(model);
  const fromUs = fittingHorizonUs(unaided, atUs);
  return { horizonUs, earlyEnd: { fromUs, quietUs: settlingUs(unaided), writtenUs: model.horizonUs } };
}

/** Gives the file's own runs a turn beside the added failures. Without failures, only an objective without `under` needs them. */
function inTurns({ failures }: Model, objectives: readonly Objective[]): readonly FailureModel[] {
  if (failures.some(({ separateRuns }) => separateRuns)) return failures;
  if (failures.length === 1) return failures.map((failure) => ({ ...failure, separateRuns: true }));
  if (failures.length === 0 && objectives.every(({ under }) => under !== undefined)) return [];
  const names = failures.map(({ name }) => name);
  const turn: FailureModel = {
    name: names.length === 0 ? NORMAL_OPERATION : listText(names, 2),
    kind: "power",
    targets: [],
    occurrence: { kind: "at", timesUs: [] },
    separateRuns: true,
    isEmptyTurn: true,
  };
  return [turn, ...failures];
}
