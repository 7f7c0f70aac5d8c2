/** Puts the comparison of a drill into words, and into stages.csv. */

import type { ObjectiveMeasurement } from "../../assessment/judgement/judge.ts";
import { fails } from "../../assessment/label.ts";
import { present } from "../../base/assert.ts";
import { valueText } from "../../base/metrics/metric-text.ts";
import { durationText, secondsText } from "../../base/units/duration-text.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { countText, listText, nameText } from "../../base/words.ts";
import { type ComparedStage, differences } from "../../drill/compare.ts";
import { instantText } from "../../drill/evidence/read.ts";
import { exceeds, type Total } from "../../drill/objectives.ts";
import { printedTimes } from "../../drill/printed-times.ts";
import { counterpartId, isAmount } from "../../drill/stages.ts";
import type { DrillComparison, Prediction } from "../../drill/types.ts";
import { seconds, type Table, type TableCell } from "../../experiments/results/columns.ts";
import { formatProblem } from "../../kube/read/problems.ts";
import { METRIC_NAMES } from "../recovery-text.ts";
import { reasonSentence } from "../summary/reason-text.ts";
import { modelVerdict, timeText } from "./sheet.ts";

export const STAGES_FILE = "stages.csv";

/** First the objectives, and then whether the model agrees. */
export function verdictSentences(comparison: DrillComparison): string[] {
  const { rows, totals, missing, unexpected, judgement } = comparison;
  const useOf = ({ us, objective }: Total): number =>
    objective ? us / (objective.atMost || Number.EPSILON) : 0;
  const isOpen = (one: Total): boolean =>
    one.objective !== undefined && (one.isCutShort ?? one.coarseLine) !== undefined;
  const [total] = totals
    .filter(
      (one) => exceeds(one) || isOpen(one) || (!one.isLowerBound && one.stage.of.startsWith("service/")),
    )
    .sort(
      (a, b) =>
        Number(exceeds(b)) - Number(exceeds(a)) ||
        Number(isOpen(b)) - Number(isOpen(a)) ||
        useOf(b) - useOf(a) ||
        b.us - a.us,
    );
  const [largest] = differences(rows);
  const agreeing = rows.filter(({ result }) => result === "agrees").length;
  const isCut = rows.some(({ result }) => result === "after the undo");
  const agreement =
    agreeing === 0
      ? "No stage was observed, so nothing could be compared."
      : `The model agrees with the ${countText(agreeing, "observed stage")}${isCut ? " before the undo" : ""}${missing.length > 0 ? `, but ${missing.length} more ${missing.length === 1 ? "was" : "were"} not observed` : ""}.`;
  const [unexplained] = unexplainedTexts(comparison);
  const asHeld = unexplained && `The model differs once it uses the measured times: ${unexplained}.`;
  const untested =
    judgement.result === "untested" &&
    !(total && isOpen(total)) &&
    judgement.reasons.find(({ kind }) => kind === "unmeasured");
  const isBlocked = judgement.reasons.some(({ kind }) => kind === "badState");
  const outage = total ? [totalSentence(total, comparison)] : [];
  const untried = [
    ...(isBlocked ? ["The drain did not finish."] : []),
    ...(comparison.skipsRunbook && !(total && isOpen(total))
      ? ["The drill was aborted before its runbook had finished."]
      : []),
  ];
  return [
    ...(total && exceeds(total) ? [] : comparison.misses.slice(0, 1).map((one) => `${missText(one)}.`)),
    ...(total && exceeds(total) ? [...outage, ...untried] : [...untried, ...outage]),
    ...modelMissSentences(comparison),
    largest ? `Largest difference: ${differenceText(largest)}.` : (asHeld ?? agreement),
    ...unboundedWritesSentences(totals),
    ...(unexpected.length > 0 ? [`Hit unexpectedly: ${listText(unexpected.map(nameText), 6)}.`] : []),
    ...(untested ? [reasonSentence(untested)] : []),
  ];
}

/** A drill that has missed no objective, perhaps for lack of a measurement, must not hide that its model misses one. */
export function modelMissSentences({ calibrated, calibrations, judgement }: DrillComparison): string[] {
  const { headline, status } = modelVerdict(calibrated.prediction);
  if (status !== "fail" || fails(judgement)) return [];
  if (calibrations.length === 0) return [`In the model: ${headline}`];
  return calibrated.prediction.exercise.failure ? [`Simulated with the measured times: ${headline}`] : [];
}

/** As in a run, an RTO bounds only failed requests. People may expect it to bound a store's writes too. */
export function unboundedWritesSentences(totals: readonly Total[]): string[] {
  const bounds = totals.flatMap(({ objective }) =>
    objective?.metric === "rto" ? (objective.atMost ?? []) : [],
  );
  const names = totals
    .filter(({ stage, objective }) => stage.kind === "writes" && stage.of !== "etcd/objects" && !objective)
    .filter(({ us }) => bounds.length > 0 && us > Math.max(...bounds) * SECOND)
    .map(({ stage }) => nameText(stage.of));
  return names.length === 0
    ? []
    : [
        `Writes to ${listText(names)} stopped for longer than the RTO objective, which bounds only requests; add one on writesStopped.`,
      ];
}

function totalSentence(total: Total, { prediction, undo }: DrillComparison): string {
  const { stage, us, isLowerBound, isCutShort, coarseLine, objective } = total;
  const bound = objective && secondsText(objective.atMost ?? 0);
  const name = nameText(stage.of);
  if (isCutShort && undo && !exceeds(total))
    return `The failure was undone after ${timeText(undo.atUs)}, so the drill does not show whether ${name} meets its objective of ${bound} by itself.`;
  if (coarseLine !== undefined && !exceeds(total))
    return `${name} took about ${timeText(us)} to recover; without seconds, the times do not show whether it meets its objective of ${bound}.`;
  const expectedUs = expectedTotalUs(total, prediction);
  const time = `${isLowerBound ? "at least " : ""}${durationText(us < Infinity ? us : 0)}`;
  const [measured, endless] =
    stage.kind === "dataLoss"
      ? [us < Infinity ? `lost ${time} of writes` : "lost its data", "a complete loss"]
      : [
          us === Infinity ? "did not recover" : us === 0 ? "had no outage" : `took ${time} to recover`,
          "no recovery",
        ];
  return `${name} ${measured}; the model expected ${expectedUs < Infinity ? durationText(expectedUs) : endless}${bound ? `, and the objective is ${bound}` : ""}.`;
}

export function expectedTotalUs({ stage }: Total, { expectation, objectives }: Prediction): Micros {
  const hasLength = stage.kind === "recovery" && expectation.stages.has(counterpartId(stage));
  return printedTimes(expectation, objectives)(hasLength ? counterpartId(stage) : stage.id).endUs;
}

export function missText(miss: ObjectiveMeasurement): string {
  const { metric, name, bound, measured } = missParts(miss);
  return `A drill missed the ${metric} objective of ${name} (${measured} against ${bound})`;
}

export function missParts({ of, objective, worst, unit }: ObjectiveMeasurement) {
  const { value, censored } = present(worst, "a measured miss has a value");
  const measured =
    value < Infinity ? `${censored ? "at least " : ""}${valueText(value, unit)}` : "no recovery";
  const metric = METRIC_NAMES[objective.metric] ?? objective.metric;
  return { metric, name: nameText(of), bound: valueText(objective.atMost ?? 0, unit), measured };
}

/** The misses for which every run of calibrated.yaml fails, whatever it simulates. */
export function unreproducedTexts({ misses }: DrillComparison): string[] {
  return misses
    .filter(({ isReproduced }) => !isReproduced)
    .map((one) => `${missText(one)}, and the model cannot reproduce that`);
}

/** Names the cells whose missing seconds leave an objective undecided. */
export function coarseWarnings({ totals }: DrillComparison, file: string): string[] {
  return totals.flatMap(({ coarseLine: line, stage }) => {
    const message = `this time has no seconds, so it does not decide the objective of ${nameText(stage.of)}; write the seconds, or a duration`;
    return line === undefined
      ? []
      : formatProblem({ file, line, path: "measured", message, severity: "warning" });
  });
}

function differenceText({ stage, result, measuredUs = 0, expected, from, observed }: ComparedStage): string {
  if (result === "not expected") return `the stage ${stage.text} ended, which it does in no run`;
  if (result === "not reached")
    return `the stage ${stage.text} ${observed?.openAtUs === Infinity ? "failed" : "had not ended"}`;
  const together = from === stage.after ? "" : ", with the stages before it,";
  return `the time ${stage.text}${together} was ${timeText(measuredUs)} instead of ${timeText(expected?.expectedUs ?? 0)}`;
}

/** What still differs in the runs of calibrated.yaml. */
export function unexplainedTexts({ calibrated }: DrillComparison): string[] {
  return [
    ...differences(calibrated.rows).map(differenceText),
    ...calibrated.unexpected.map((of) => `${nameText(of)} was hit`),
  ];
}

export function stageCells(
  row: ComparedStage,
): [stage: string, expected: string, measured: string, result: string] {
  const { stage, expected, measuredUs, differenceUs = 0, result } = row;
  return [
    `${stage.text}${isJoint(row) ? " *" : ""}`,
    expected ? timeText(expected.expectedUs) : "–",
    measuredUs === undefined ? "–" : timeText(measuredUs),
    result === "longer" || result === "shorter" ? `${timeText(Math.abs(differenceUs))} ${result}` : result,
  ];
}

export function jointNotes(rows: readonly ComparedStage[]): string[] {
  return rows.some(isJoint) ? ["* Includes the stages before it that could not be compared."] : [];
}

function isJoint({ stage, from }: ComparedStage): boolean {
  return from !== stage.after;
}

const COLUMNS = [
  "id",
  "stage",
  "of",
  "object",
  "description",
  "since",
  "result",
  "expectedSeconds",
  "measuredSeconds",
  "differenceSeconds",
  "expectedMinSeconds",
  "expectedMaxSeconds",
  "expectedAtSeconds",
  "measuredAtSeconds",
  "time",
  "calibratedSeconds",
  "calibratedAtSeconds",
  "calibratedResult",
  "source",
];

export function stagesTable({
  rows,
  calibrated,
  beganUs,
  unexpected,
}: DrillComparison): Table & { rows: TableCell[][] } {
  const again = new Map(calibrated.rows.map((row) => [row.stage.id, row]));
  const times = (...all: (Micros | undefined)[]) =>
    all.map((us) => seconds(us === undefined ? null : Math.round(us / MILLISECOND) * MILLISECOND));
  const stages = rows.map(
    ({ stage, observed, from, result, expected, expectedAtUs, measuredUs, differenceUs }) => {
      const { atUs, object = "", source = "" } = observed ?? {};
      const later = again.get(stage.id);
      return [
        ...[stage.id, stage.kind, stage.of, object, stage.text, from, result],
        ...times(
          expected?.expectedUs,
          measuredUs,
          differenceUs,
          expected?.minUs,
          expected?.maxUs,
          expectedAtUs,
        ),
        ...times(result === "not observed" ? undefined : atUs),
        beganUs === undefined || atUs === undefined || isAmount(stage) ? "" : instantText(beganUs + atUs),
        ...times(later?.expected?.expectedUs, later?.expectedAtUs),
        later?.result ?? "",
        source,
      ];
    },
  );
  const hits = unexpected.map((of) => {
    const cells: Record<string, string> = {
      id: `hit/${of}`,
      stage: "hit",
      of,
      description: "hit unexpectedly",
      result: "not expected",
    };
    return COLUMNS.map((column) => cells[column] ?? null);
  });
  return {
    file: STAGES_FILE,
    header: COLUMNS,
    rows: [...stages, ...hits],
    about: (cell) => [cell("stage") === "hit" ? nameText(cell("of")) : cell("description")],
  };
}
