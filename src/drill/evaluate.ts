/** Compares the records of a drill with the model, calibrates the model, and compares them again. */

import { isMissed, type ObjectiveMeasurement } from "../assessment/judgement/judge.ts";
import { judgeResults } from "../assessment/judgement/judge-scenario.ts";
import type { Reason } from "../assessment/judgement/reasons.ts";
import { fails } from "../assessment/label.ts";
import { areObjectivesAssumed } from "../assessment/scenario-results.ts";
import { durationText } from "../base/units/duration-text.ts";
import { MINUTE, type Micros } from "../base/units/time.ts";
import { listText } from "../base/words.ts";
import type { Model } from "../cluster/model/model.ts";
import { mean } from "../engine/variates.ts";
import { stopOnErrors } from "../experiments/input/bad-input.ts";
import type { ValidatedScenario } from "../experiments/input/open-scenario.ts";
import { chooseExercise, type Exercise, repairedAfter } from "../outages/exercises.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";
import { type Calibration, calibrationsOf, confirmationsOf } from "./calibrate.ts";
import { type ComparedStage, compareStages, differences } from "./compare.ts";
import { firstSignUs, type Incident, incidentIn } from "./evidence/incident.ts";
import { exerciseFor, hasNodes, NO_NODE_NOTE, withObservedEnd } from "./evidence/replay.ts";
import { estimateOf } from "./expected.ts";
import { sheetObservations } from "./measured.ts";
import { judgeDrill, measuredVerdicts, timesWithoutPods, totalsOf } from "./objectives.ts";
import { type PredictOptions, predict } from "./predict.ts";
import type { Records } from "./records.ts";
import { sheetStages } from "./sheet-stages.ts";
import { BEGIN, counterpartId, isClusterStage, isFailoverStage, type Observation } from "./stages.ts";
import type { DrillComparison, Prediction } from "./types.ts";
import { comparedUntil, skipsSteps, type Undo, undoOf } from "./undo.ts";

export interface DrilledScenario {
  readonly spec: ScenarioSpec;
  readonly valid: ValidatedScenario;
  /** Reads back the text of calibrated.yaml, as `seatrial run` would. */
  calibratedWith(calibrations: readonly Calibration[]): Promise<ValidatedScenario>;
}

interface Situation {
  readonly exercise: Exercise;
  readonly incident?: Incident;
  /** Without a known beginning: the time from it until the cluster's first sign, as the model has it. */
  readonly assumedLeadUs?: Micros;
}

export async function evaluateDrill(
  { spec, valid, calibratedWith }: DrilledScenario,
  records: Records,
  options: PredictOptions,
): Promise<DrillComparison> {
  const { sheet, evidence, known } = records;
  const { model } = valid.compiled;
  const situation = await situationOf(valid, records, options);
  const { exercise, incident, assumedLeadUs = 0 } = situation;
  // The expected times of a sheet stay as they were printed.
  const prediction = await predict(
    valid,
    incident && !sheet ? withObservedEnd(exercise, incident, model) : exercise,
    options,
  );
  const { expectation, objectives, results } = prediction;
  const observations = observationsOf(records, situation, prediction);
  const repairUs = observations.find(({ id }) => id === "repair")?.atUs;
  const repaired = repairUs === undefined ? exercise : repairedAfter(exercise, repairUs);
  const observedEnd = incident ? withObservedEnd(repaired, incident, model, repairUs) : repaired;
  const seenRepair = incident?.nodes.some(({ back }) => back) ? observedEnd.failure?.repairUs : undefined;
  const undo = sheet && undoOf(expectation, observations, seenRepair && mean(seenRepair));
  const asHeld = undo?.isEarly ? exercise : observedEnd;
  const compare = (one: Prediction) => comparedWith(one, observations, situation, undo);
  const { rows, unexpected } = compare(prediction);

  const sources = { spec, model, exercise, expectation, rows, evidence, incident, known };
  const proposed = calibrationsOf(sources);
  const { calibrations, calibrated } = await confirmed(proposed, async (chosen) => {
    const isSame = chosen.length === 0 && (!sheet || asHeld === exercise);
    return compare(isSame ? prediction : await predict(await calibratedWith(chosen), asHeld, options));
  });

  const withoutPods = timesWithoutPods(
    incident ?? { losses: [], pods: [] },
    expectation.podCounts,
    assumedLeadUs,
  );
  const totals = totalsOf(expectation, observations, objectives, withoutPods, undo);
  const measured = measuredVerdicts(totals, objectives, expectation, model);
  const missing = missingAmong(rows, incident !== undefined);
  const skipsRunbook =
    undo !== undefined && skipsSteps(undo, new Map(observations.map((one) => [one.id, one])), expectation);
  const reasons: Reason[] = [
    ...(skipsRunbook ? [{ kind: "unobservedStage", of: "runbook" } as const] : []),
    ...missing.map(({ stage }): Reason => ({ kind: "unobservedStage", of: stage.id })),
    ...[
      // Only the second comparison simulates the drill as it was held, for example with a later repair.
      ...new Set([...differences(rows), ...differences(calibrated.rows)].map(({ stage }) => stage.id)),
      ...new Set([...unexpected, ...calibrated.unexpected]),
      ...(fails(judgeResults(calibrated.prediction.results)) ? ["cluster"] : []),
    ].map((of): Reason => ({ kind: "differsFromDrill", of })),
    ...rows.flatMap(({ stage, observed, result }): Reason | [] =>
      stage.kind === "drained" && observed?.openAtUs === Infinity && result !== "after the undo"
        ? { kind: "badState", of: "cluster", condition: "drain" }
        : [],
    ),
  ];
  const judgement = judgeDrill(measured, reasons, { objectives, areAssumed: areObjectivesAssumed(results) });
  const [beganUs, notes] = [incident?.beganUs ?? records.beganUs, notesOn(situation, model)];
  return {
    prediction,
    beganUs,
    rows,
    missing,
    unexpected,
    totals,
    undo,
    skipsRunbook,
    misses: measured.verdicts
      .filter(isMissed)
      .map((one) => ({ ...one, isReproduced: reproduces(calibrated.prediction, one, model) })),
    calibrations,
    confirmations: confirmationsOf(sources),
    calibrated,
    notes,
    judgement,
  };
}

/** A sheet's rows for Kubernetes are optional, unless it has no others or the cluster's events are given. */
function missingAmong(rows: readonly ComparedStage[], hasEvents: boolean): ComparedStage[] {
  const observed = new Set(rows.flatMap(({ observed }) => observed?.id ?? []));
  const required = rows.filter(
    ({ stage }) =>
      !isFailoverStage(stage) && !stage.isPlanned && (stage.kind !== "drained" || stage.atUs === undefined),
  );
  const needsCluster = hasEvents || required.every(({ stage }) => isClusterStage(stage));
  return required.filter(
    ({ stage, result }) =>
      result === "not observed" &&
      !observed.has(counterpartId(stage)) &&
      (needsCluster || !isClusterStage(stage)),
  );
}

/** Whether the calibrated study has the drill's failure, and misses the same objective in every run of it. */
function reproduces(
  { results, exercise }: Prediction,
  { objective, of }: ObjectiveMeasurement,
  { failures }: Model,
): boolean {
  const isStudied =
    exercise.isStandard === true || failures.some(({ name }) => name === exercise.failure?.name);
  return (
    isStudied &&
    results.objectives.some(
      (one) =>
        one.of === of &&
        one.objective.metric === objective.metric &&
        one.objective.atMost === objective.atMost &&
        one.runs > 0 &&
        one.missedRuns === one.runs,
    )
  );
}

/** Drops the calibrations that do not reproduce the stage which they claim to explain. */
async function confirmed(
  calibrations: readonly Calibration[],
  simulate: (chosen: readonly Calibration[]) => Promise<DrillComparison["calibrated"]>,
): Promise<Pick<DrillComparison, "calibrations" | "calibrated">> {
  const calibrated = await simulate(calibrations);
  const kept = calibrations.filter(({ explains }) =>
    calibrated.rows.every(({ stage, result }) => stage.id !== explains || result === "agrees"),
  );
  return kept.length < calibrations.length ? confirmed(kept, simulate) : { calibrations, calibrated };
}

async function situationOf(
  valid: ValidatedScenario,
  records: Records,
  options: PredictOptions,
): Promise<Situation> {
  const { model } = valid.compiled;
  const { failure, sheet, evidence, known, beganUs } = records;
  const chosen = (): Exercise => chooseExercise(model, failure, sheet?.failure && sheet.file);
  if (evidence.length === 0) return { exercise: chosen() };
  const named = failure === undefined && !sheet ? undefined : chosen();
  const signUs = beganUs ?? firstSignUs(evidence, known);
  const incident = incidentIn(evidence, known, signUs, named?.nodes);
  const exercise = named ?? exerciseFor(model, incident);
  if (beganUs !== undefined) return { exercise, incident };
  if (exercise.isDrain) return { exercise, incident, assumedLeadUs: 0 };
  const assumedLeadUs =
    estimateOf((await predict(valid, exercise, options)).expectation, "detection")?.medianUs ?? 0;
  return {
    exercise,
    incident: incidentIn(evidence, known, signUs - assumedLeadUs, named?.nodes),
    assumedLeadUs,
  };
}

/** The cluster's timestamps take precedence over a person's. */
function observationsOf(
  { sheet, began, problems }: Records,
  { incident }: Situation,
  { expectation }: Prediction,
) {
  const written = sheet ? sheetObservations(sheet, expectation, began) : [];
  stopOnErrors(problems);
  const byId = new Map(written.map((one) => [one.id, one]));
  for (const one of incident?.stages ?? [])
    if (one.atUs !== undefined || !byId.has(one.id)) byId.set(one.id, one);
  return [...byId.values()];
}

function comparedWith(
  prediction: Prediction,
  observations: readonly Observation[],
  { incident, assumedLeadUs }: Situation,
  undo: Undo | undefined,
): DrillComparison["calibrated"] {
  const { expectation, objectives, exercise } = prediction;
  const { stages, runs, affected } = expectation;
  const onSheet = sheetStages(expectation, objectives).filter(
    ({ kind }) => kind !== "repair" || exercise.fixedBootUs === undefined,
  );
  const inEveryRun = [...stages.values()].filter(
    (one) => isClusterStage(one) && runs.every((run) => run.has(one.id)),
  );
  const wanted = incident
    ? [...incident.stages, ...inEveryRun, ...onSheet.filter((one) => !isClusterStage(one))]
    : onSheet;
  const rows = comparedUntil(undo, compareStages(expectation, observations, wanted), expectation).map(
    (row) => {
      // The model must not be confirmed by a time that was taken from it.
      const { measuredUs: _, differenceUs: __, ...rest } = row;
      const isAssumed = assumedLeadUs && row.stage.kind === "detection" && row.from === BEGIN;
      return isAssumed ? { ...rest, result: "not observed" as const } : row;
    },
  );
  const services = differences(rows).filter(
    ({ stage, expected }) =>
      stage.of.startsWith("service/") && stage.after === BEGIN && expected?.maxUs === 0,
  );
  const workloads = incident?.affected.filter((workload) => !affected.has(workload)) ?? [];
  return { prediction, rows, unexpected: [...workloads, ...services.map(({ stage }) => stage.of)] };
}

/** A first sign that comes later than this more likely means a wrong time zone than a slow cluster. */
const FIRST_SIGN_MAX_US = 14 * MINUTE;

function notesOn({ exercise, incident, assumedLeadUs }: Situation, { topology }: Model): string[] {
  if (incident === undefined) return [];
  const { nodes, otherNodes } = incident;
  const [first] = nodes;
  const names = (list: typeof nodes): string => listText(list.map(({ name }) => name));
  const shown = `The cluster shows the ${first?.isDrained ? "drain" : "loss"} of ${names(nodes)}`;
  const isKnown = topology.nodes.some(({ name }) => name === first?.name);
  const isOther =
    exercise.nodes.length > 0 && !(hasNodes(exercise, nodes) && exercise.isDrain === first?.isDrained);
  return [
    !first && NO_NODE_NOTE,
    exercise.timedActors &&
      `${shown}. The scenario has no such failure, so it was simulated from the evidence.`,
    first &&
      isOther &&
      (isKnown
        ? `${shown}, but "${exercise.name}" affects ${listText(exercise.nodes)}.`
        : `${shown}. The scenario has other names for its nodes, so its pods may be placed differently.`),
    otherNodes.length > 0 && `Not simulated: the separate loss or drain of ${names(otherNodes)}.`,
    assumedLeadUs !== undefined &&
      `Without --began, the times count from ${assumedLeadUs > 0 ? `an assumed ${durationText(assumedLeadUs)} before ` : ""}the cluster's first sign of the failure.`,
    first &&
      !assumedLeadUs &&
      first.out.atUs > FIRST_SIGN_MAX_US &&
      `The cluster's first sign is ${durationText(first.out.atUs)} after the beginning. Check --began and its time zone.`,
  ].filter((note) => typeof note === "string");
}
